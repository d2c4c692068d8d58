//! Cleanup of scratch folders and child processes, which must not outlive this process.
//!
//! Their owners normally remove them on drop. The supervisor terminates the process without running
//! destructors, so they are also registered here.

use std::io;
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard};

use super::lock;

/// A resource that the operating system does not release when the process exits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Leftover {
    /// A process group, by the id of its leader.
    ProcessGroup(u32),
    /// A folder with its contents.
    Folder(PathBuf),
}

static ALL: Mutex<Vec<Leftover>> = Mutex::new(Vec::new());

impl Leftover {
    /// Kills or deletes the resource. Errors are ignored: either it is already gone, or nothing more can be
    /// done.
    fn remove(&self) {
        match self {
            #[cfg(not(unix))]
            Leftover::ProcessGroup(_) => {}
            #[cfg(unix)]
            Leftover::ProcessGroup(leader) => {
                if let Some(group) = i32::try_from(*leader).ok().and_then(rustix::process::Pid::from_raw) {
                    let _ = rustix::process::kill_process_group(group, rustix::process::Signal::KILL);
                }
            }
            Leftover::Folder(path) => drop(std::fs::remove_dir_all(path)),
        }
    }
}

/// A guard that removes a [`Leftover`] when dropped.
pub(in crate::cli) struct Registration(Leftover);

impl Drop for Registration {
    fn drop(&mut self) {
        let mut all = lock(&ALL);
        self.0.remove();
        all.retain(|other| *other != self.0);
    }
}

/// Creates a resource and registers it. The supervisor cannot terminate the process between the two steps.
///
/// # Errors
/// `create` fails.
pub(in crate::cli) fn register<T>(
    create: impl FnOnce() -> io::Result<T>,
    describe: impl FnOnce(&T) -> Leftover,
) -> io::Result<(T, Registration)> {
    let mut all = lock(&ALL);
    let resource = create()?;
    let leftover = describe(&resource);
    all.push(leftover.clone());
    Ok((resource, Registration(leftover)))
}

/// Removes all resources in reverse order of creation, so a child is killed before its folder is deleted.
/// Nothing can be registered while the returned lock is held.
pub(in crate::cli) fn remove_all() -> MutexGuard<'static, Vec<Leftover>> {
    let all = lock(&ALL);
    all.iter().rev().for_each(Leftover::remove);
    all
}
