//! The local machine as a [`Host`] for external verifiers: finds their executables, creates scratch folders
//! and runs them.

mod child;
mod session;

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use paramcheck_base::limits::Budget;
use paramcheck_files::Mode;
use paramcheck_interface::host::{Finished, Host, HostError, Scratch, Session};

use super::files;
use super::supervisor::leftovers::{self, Leftover, Registration};

/// The machine on which this process runs.
#[derive(Debug)]
pub struct Machine;

impl Host for Machine {
    /// Looks for each name in the folders of `PARAMCHECK_TOOLS`, then in those of `PATH`, then beside this program.
    fn find(&self, names: &[&str]) -> Option<PathBuf> {
        let folders = program_folders();
        let mut paths = names
            .iter()
            .flat_map(|name| folders.iter().map(move |folder| folder.join(format!("{name}{EXE_SUFFIX}"))));
        let found = paths.find(|path| is_program(path))?;
        Some(std::path::absolute(&found).unwrap_or(found))
    }

    fn scratch(&self) -> Result<Box<dyn Scratch>, HostError> {
        let create = paramcheck_files::create_scratch_folder;
        match leftovers::register(create, |path: &PathBuf| Leftover::Folder(path.clone())) {
            Ok((path, registration)) => Ok(Box::new(Folder { path, _removal: registration })),
            Err(error) => Err(HostError::Failed(format!("cannot create a scratch folder: {error}"))),
        }
    }

    fn start(
        &self,
        program: &Path,
        arguments: &[String],
        memory: Option<u64>,
    ) -> Result<Box<dyn Session>, HostError> {
        Ok(Box::new(session::Pipes::start(program, arguments, memory)?))
    }
}

/// Returns the folders in which to look for programs, in order.
fn program_folders() -> Vec<PathBuf> {
    let mut listed = Vec::new();
    for list in ["PARAMCHECK_TOOLS", "PATH"].into_iter().filter_map(std::env::var_os) {
        listed.extend(std::env::split_paths(&list));
    }
    // A Python environment has the programs of its packages next to ours, even if it is not activated.
    let own = std::env::current_exe().ok();
    listed.extend(own.as_deref().and_then(Path::parent).map(Path::to_owned));
    // An empty entry denotes the current folder, which will be the scratch folder when the verifier runs.
    listed.retain(|folder| folder != Path::new(""));

    let mut folders = Vec::new();
    for folder in listed {
        folders.push(folder.clone());
        // On Windows, Python has its programs in `Scripts`, but the wheel of Z3 still uses `bin`.
        if cfg!(windows) && folder.file_name().is_some_and(|name| name.eq_ignore_ascii_case("Scripts")) {
            folders.push(folder.with_file_name("bin"));
        }
    }
    folders
}

fn is_program(path: &Path) -> bool {
    #[cfg(unix)]
    let may_run = |found: std::fs::Metadata| std::os::unix::fs::MetadataExt::mode(&found) & 0o111 != 0;
    #[cfg(not(unix))]
    let may_run = |_| true;
    std::fs::metadata(path).is_ok_and(|found| found.is_file() && may_run(found))
}

struct Folder {
    path: PathBuf,
    _removal: Registration,
}

impl Scratch for Folder {
    fn path(&self) -> &Path {
        &self.path
    }

    fn write(&self, name: &str, text: &str) -> Result<(), HostError> {
        files::write(&self.path.join(name), Mode::Scratch, text)
            .map_err(|error| HostError::Failed(format!("cannot write {name}: {error}")))
    }

    fn contains(&self, name: &str) -> bool {
        self.path.join(name).exists()
    }

    fn run(
        &self,
        program: &Path,
        arguments: &[String],
        memory: Option<u64>,
        budget: &Budget,
    ) -> Result<Finished, HostError> {
        child::run(program, arguments, &self.path, memory, budget)
    }
}
