//! Cleanup of scratch folders and child processes, which must not outlive this process.
//!
//! Their owners normally remove them on drop. The supervisor terminates the process without running
//! destructors, so they are also registered here.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use super::group::Group;
use super::lock;

/// A resource that the operating system does not release when the process exits.
#[derive(Debug)]
pub(in crate::cli) enum Leftover {
    /// A child process with its descendants.
    Processes(Arc<Group>),
    /// A folder with its contents.
    Folder(PathBuf),
}

static ALL: Mutex<Vec<Arc<Leftover>>> = Mutex::new(Vec::new());

impl Leftover {
    /// Kills or deletes the resource. Errors are ignored: either it is already gone, or nothing more can be
    /// done.
    fn remove(&self) {
        match self {
            Leftover::Processes(group) => group.kill(),
            Leftover::Folder(path) => remove_folder(path),
        }
    }
}

/// Deletes a folder. Windows keeps it while a process works in it, and a killed process takes a moment to end.
fn remove_folder(path: &Path) {
    const MAX_ATTEMPTS: usize = 10;
    for _ in 0..MAX_ATTEMPTS {
        if std::fs::remove_dir_all(path).is_ok() || !path.exists() {
            return;
        }
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// A guard that removes a [`Leftover`] when dropped.
pub(in crate::cli) struct Registration(Arc<Leftover>);

impl Drop for Registration {
    fn drop(&mut self) {
        let mut all = lock(&ALL);
        self.0.remove();
        all.retain(|other| !Arc::ptr_eq(other, &self.0));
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
    let leftover = Arc::new(describe(&resource));
    all.push(Arc::clone(&leftover));
    Ok((resource, Registration(leftover)))
}

/// Returns all resources. Nothing can be registered or removed while the returned lock is held.
pub(super) fn freeze() -> MutexGuard<'static, Vec<Arc<Leftover>>> {
    lock(&ALL)
}

/// Removes all resources in reverse order of creation, so a child is killed before its folder is deleted.
/// Nothing can be registered while the returned lock is held.
pub(in crate::cli) fn remove_all() -> MutexGuard<'static, Vec<Arc<Leftover>>> {
    let all = freeze();
    for leftover in all.iter().rev() {
        leftover.remove();
    }
    all
}
