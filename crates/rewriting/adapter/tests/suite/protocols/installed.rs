//! The host for the tests that let the strategy run Z3.

use std::path::{Path, PathBuf};

use paramcheck_base::limits::Budget;
use paramcheck_interface::host::{self, Host, HostError, Session};
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::tools::{Scratch, program};

/// Runs the Z3 of the tests.
#[derive(Debug)]
pub(super) struct Installed;

impl Host for Installed {
    fn find(&self, names: &[&str]) -> Option<PathBuf> {
        Some(program(names[0]).get_program().into())
    }

    fn scratch(&self) -> Result<Box<dyn host::Scratch>, HostError> {
        unreachable!("Z3 needs no files")
    }

    fn start(&self, _: &Path, _: &[String], _: Option<u64>) -> Result<Box<dyn Session>, HostError> {
        Ok(Box::new(Installed))
    }
}

/// The scripts are independent, so each can have a process of its own.
impl Session for Installed {
    fn ask(&mut self, script: &str, _: &str, _: &Budget) -> Result<String, HostError> {
        let folder = Scratch::new();
        let path = folder.path().join("queries.smt2");
        std::fs::write(&path, script).unwrap();
        Ok(String::from_utf8(program("z3").arg(path).output_watched().unwrap().stdout).unwrap())
    }
}
