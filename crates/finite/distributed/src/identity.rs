//! The data that must agree among all processes of a run, and between a run and the run that it resumes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufRead, BufReader};

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{Xxh3, xxh3_64};

use crate::Problem;
use crate::words::BLOCK;

/// Hashes of the inputs of a run, keyed by their names in messages, such as "the model" or "--size".
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Identity(BTreeMap<String, u64>);

impl Identity {
    /// The identity of the running executable. Another build may pack or hash states differently.
    ///
    /// # Errors
    /// The executable cannot be read.
    pub fn of_program() -> Result<Identity, Problem> {
        let hash = executable_hash().map_err(|error| {
            let help = "make the executable readable: its hash is compared with other processes and with checkpoints";
            Problem::new(format!("cannot read this program's executable: {error}"), help)
        })?;
        Ok(Identity([("the program".to_owned(), hash)].into()))
    }

    /// Adds the hash of `value` under `name`.
    pub fn add(&mut self, name: &str, value: &str) {
        self.0.insert(name.to_owned(), xxh3_64(value.as_bytes()));
    }

    /// The names of the entries that differ, if any.
    pub(crate) fn difference(&self, other: &Identity) -> Option<String> {
        let names: BTreeSet<&str> = self.0.keys().chain(other.0.keys()).map(String::as_str).collect();
        let names: Vec<_> = names.into_iter().filter(|&name| self.0.get(name) != other.0.get(name)).collect();
        (!names.is_empty()).then(|| names.join(", "))
    }
}

fn executable_hash() -> io::Result<u64> {
    let mut file = BufReader::with_capacity(BLOCK, File::open(std::env::current_exe()?)?);
    let mut hash = Xxh3::new();
    while !file.fill_buf()?.is_empty() {
        hash.update(file.buffer());
        file.consume(file.buffer().len());
    }
    Ok(hash.digest())
}
