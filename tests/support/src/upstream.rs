//! The models of other projects, which are read from outside the repository.
//!
//! A test names such a model as if it were beside its `expected.toml` in [`FOLDER`]. The file name selects a row of
//! `sources.tsv`, whose hash selects a file below the folder that [`VARIABLE`] names.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;
use std::{env, fs};

use itertools::Itertools;
use sha2::{Digest, Sha256};

use crate::corpus::is_model;
use crate::root;

/// The environment variable that names the folder to search. A relative path starts at the repository's root.
pub const VARIABLE: &str = "PARAMCHECK_UPSTREAM";

/// The folder with the sources and the expected results.
pub const FOLDER: &str = "tests/upstream";

/// The SHA-256 of each model, by its file name.
pub static HASHES: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    let table = fs::read_to_string(root().join(FOLDER).join("sources.tsv")).unwrap();
    let mut hashes = BTreeMap::new();
    for row in table.lines().skip(1) {
        let [name, _source, _commit, _path, hash] = row.split('\t').collect_array().expect(row);
        let previous = hashes.insert(name.to_owned(), hash.to_owned());
        assert!(previous.is_none(), "two models are named {name}");
    }
    hashes
});

/// Whether [`VARIABLE`] is set. A missing model is then a failure.
pub fn is_available() -> bool {
    env::var_os(VARIABLE).is_some()
}

/// Whether a path from the repository's root stands for an upstream model.
pub fn contains(path: &str) -> bool {
    Path::new(path).starts_with(FOLDER) && is_model(path)
}

/// Returns the SHA-256 of a file, in hexadecimal.
pub fn hash(file: &Path) -> String {
    let bytes = fs::read(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).join("")
}

/// Returns the location of the upstream model that `argument` stands for. Any other argument is returned unchanged.
///
/// # Panics
///
/// If [`VARIABLE`] is not set, or its folder lacks the model.
pub fn resolve(argument: &str) -> String {
    static FILES: LazyLock<BTreeMap<String, PathBuf>> =
        LazyLock::new(|| models_by_hash(&root().join(env::var_os(VARIABLE).unwrap())));

    if !contains(argument) {
        return argument.to_owned();
    }

    let name = argument.rsplit('/').next().unwrap();
    assert!(is_available(), "{name} needs {VARIABLE}; see {FOLDER}/README.md");
    let hash = HASHES.get(name).unwrap_or_else(|| panic!("{FOLDER}/sources.tsv does not list {name}"));
    let file = FILES.get(hash).unwrap_or_else(|| panic!("{VARIABLE} lacks {name}; see {FOLDER}/sources.tsv"));
    file.to_str().unwrap().to_owned()
}

/// Hashes the files at or below `folder` that have the extension of an upstream model.
fn models_by_hash(folder: &Path) -> BTreeMap<String, PathBuf> {
    let entries = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut models = BTreeMap::new();
    for entry in entries.map(Result::unwrap) {
        let path = entry.path();
        let has_extension = HASHES.keys().any(|name| Path::new(name).extension() == path.extension());
        if entry.file_type().unwrap().is_dir() {
            models.extend(models_by_hash(&path));
        } else if has_extension && path.is_file() {
            models.insert(hash(&path), path);
        }
    }
    models
}
