//! `explore` and `verify` by several workers: the cluster is joined before the command runs, and left after it.
//!
//! The command itself sees only a [`Job`]. A build without the feature `distributed` knows the options, and says
//! how to get one that has it.

#[cfg(feature = "distributed")]
mod call;
#[cfg(feature = "distributed")]
mod joined;

use paramcheck_nets::explore::cluster::Job;

use super::Failure;
use super::args::cluster::ClusterArguments;
use super::args::explore::ExploreArguments;
use super::args::verify::{VerifyArguments, Wanted};
use super::console::Console;
use super::exit::Exit;
use super::verify::usage;

/// What messages call the options.
const OPTIONS: &str = "--workers, --hosts and --checkpoint";

/// A command that can run on a cluster.
#[derive(Clone, Copy)]
pub(super) enum Command<'a> {
    /// `explore`
    Explore(&'a ExploreArguments),
    /// `verify`
    Verify(&'a VerifyArguments),
}

impl<'a> Command<'a> {
    /// Runs the command, on the cluster that its options describe if they do.
    pub(super) fn run(self, console: &mut Console) -> Result<Exit, Failure> {
        if !self.cluster().is_given() {
            return self.run_on(None, console);
        }
        if let Some(option) = self.conflict() {
            return Err(usage(&format!("{OPTIONS} do not go with {option}")));
        }
        #[cfg(feature = "distributed")]
        return joined::run(self, console);
        #[cfg(not(feature = "distributed"))]
        Err(usage(&format!(
            "{OPTIONS} need a build with the feature `distributed`:\n  \
             cargo install --locked --path . --features distributed"
        )))
    }

    fn run_on(self, job: Option<Job<'_>>, console: &mut Console) -> Result<Exit, Failure> {
        match self {
            Command::Explore(arguments) => super::explore::run(arguments, job, console),
            Command::Verify(arguments) => super::verify::run(arguments, job, console),
        }
    }

    fn cluster(self) -> &'a ClusterArguments {
        match self {
            Command::Explore(arguments) => &arguments.cluster,
            Command::Verify(arguments) => &arguments.cluster,
        }
    }

    fn conflict(self) -> Option<&'static str> {
        match self {
            Command::Verify(VerifyArguments { list: true, .. }) => Some("--list"),
            Command::Verify(VerifyArguments { backend: Wanted::One(_) | Wanted::All, .. }) => {
                Some("another --backend")
            }
            _ => None,
        }
    }
}

/// Says which questions the processes of a job do not share.
pub(super) fn note_alone(
    job: Option<Job<'_>>,
    names: impl IntoIterator<Item = impl AsRef<str>>,
    console: &mut Console,
) {
    let names = itertools::join(names.into_iter().map(|name| format!("`{}`", name.as_ref())), ", ");
    if job.is_some() && !names.is_empty() {
        console.note(&format!("cluster: each process decides {names} alone, in its own memory"));
    }
}
