//! Writes files atomically: the contents go to a temporary file in the same folder, which is then renamed.

use std::collections::BTreeSet;
use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use crate::{check_output, lock};

/// The prefix and suffix of every temporary file's name.
const PREFIX: &str = ".paramcheck-";
const SUFFIX: &str = ".tmp";
/// The maximum length of a chain of symbolic links, as in Linux.
const MAX_LINKS: usize = 40;

/// The temporary files that currently exist. The lock is held while a file is created or renamed.
static PENDING: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// The policy for a file that already exists at an output path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Fails if anything exists at the path.
    Create,
    /// Like `Create`, but only the user can read the file. Use this mode in a folder that others share.
    Private,
    /// Replaces the file, following symbolic links, unless it is read-only. Pipes, devices and the standard streams
    /// are written directly. Use this mode for a path that the user specified.
    Replace,
    /// Like `Replace`, but the file may be an input. Used by `fmt --write` and by `--update`.
    RewriteInput,
    /// Replaces the file. A symbolic link is replaced rather than followed, because it could lead anywhere.
    /// Use this mode for a name that the program chose.
    Generated,
    /// Like `Generated`, but only the user can read the file, and it is not synced to disk. Use this mode for files
    /// that do not outlive the process.
    Scratch,
}

/// Writes a file atomically, with the contents that `fill` produces. A replaced file keeps its permissions and,
/// where the system allows it, its owner.
///
/// # Errors
/// The path leads to an input ([`IsInput`](crate::IsInput)), `fill` fails, or the file cannot be written. An
/// existing file is then unchanged, and no temporary file remains.
pub fn write(path: &Path, mode: Mode, fill: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
    if mode != Mode::RewriteInput {
        check_output(path)?;
    }
    let mut path = path.to_owned();
    if matches!(mode, Mode::Replace | Mode::RewriteInput) {
        if let Some(mut stream) = open_stream(&path, mode)? {
            return fill(&mut stream);
        }
        path = follow_links(path)?;
        // Renaming needs only a writable folder, so it would override the file's permissions.
        if is_read_only(&path) {
            return Err(io::Error::new(io::ErrorKind::PermissionDenied, "the file is read-only"));
        }
    }
    let mut temporary = temporary_beside(&path, mode)?;
    let filled = fill_like(temporary.as_file_mut(), &path, mode, fill);
    let mut pending = lock(&PENDING);
    pending.remove(temporary.path());
    // After an error, dropping the temporary file deletes it. That must happen before the lock is released.
    filled.and_then(move |()| {
        let renamed = if matches!(mode, Mode::Create | Mode::Private) {
            temporary.persist_noclobber(&path)
        } else {
            temporary.persist(&path)
        };
        renamed.map(drop).map_err(|failure| failure.error)
    })
}

/// Whether `path` is a regular file that this user may not change. One without any write permission is read-only even for root.
pub fn is_read_only(path: &Path) -> bool {
    let Some(metadata) = fs::metadata(path).ok().filter(Metadata::is_file) else { return false };
    #[cfg(unix)]
    if rustix::fs::access(path, rustix::fs::Access::WRITE_OK) == Err(rustix::io::Errno::ACCESS) {
        return true;
    }
    metadata.permissions().readonly()
}

/// Creates a folder in the temporary directory that only the user can enter. The caller deletes it.
///
/// # Errors
/// The folder cannot be created.
pub fn create_scratch_folder() -> io::Result<PathBuf> {
    let mut builder = tempfile::Builder::new();
    // On Windows, each user has a temporary directory of their own.
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
    Ok(builder.prefix("paramcheck-").tempdir()?.keep())
}

/// Creates a temporary file in the folder of `path`, and registers it.
#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix has permission bits"))]
fn temporary_beside(path: &Path, mode: Mode) -> io::Result<tempfile::NamedTempFile> {
    let folder = path.parent().ok_or(io::ErrorKind::InvalidInput)?;
    let mut options = OpenOptions::new();
    options.write(true).create_new(true);
    // A replacement starts out private too: whoever opened it before it inherits its permissions could read it later.
    #[cfg(unix)]
    if matches!(mode, Mode::Private | Mode::Scratch)
        || fs::symlink_metadata(path).is_ok_and(|old| old.is_file())
    {
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    }

    let mut pending = lock(&PENDING);
    let temporary =
        tempfile::Builder::new().prefix(PREFIX).suffix(SUFFIX).make_in(folder, |path| options.open(path))?;
    pending.insert(temporary.path().to_owned());
    Ok(temporary)
}

/// Fills a temporary file, which gets the permissions of the file at `path` if there is one.
fn fill_like(
    file: &mut File,
    path: &Path,
    mode: Mode,
    fill: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    if mode != Mode::Private
        && let Some(old) = fs::symlink_metadata(path).ok().filter(Metadata::is_file)
    {
        inherit(file, &old)?;
    }
    fill(file)?;
    if mode == Mode::Scratch { Ok(()) } else { file.sync_all() }
}

/// Deletes the temporary files of all unfinished writes, and blocks every [`write()`] to a regular file until
/// the returned guard is dropped. A thread that is about to end the process calls this first, so that each
/// output is either complete or untouched. It does not wait for unfinished writes.
#[must_use = "writes continue when the guard is dropped"]
pub fn abandon_writes() -> impl Sized {
    let pending = lock(&PENDING);
    for path in pending.iter() {
        let _ = fs::remove_file(path);
    }
    pending
}

/// Deletes the temporary files that a killed process left in `folder`. No other process may be writing to
/// that folder.
pub fn remove_leftovers(folder: &Path) {
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        let is_temporary =
            entry.file_name().to_str().is_some_and(|name| name.starts_with(PREFIX) && name.ends_with(SUFFIX));
        if is_temporary && check_output(&entry.path()).is_ok() {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// Opens a file for [`File::try_lock`]. Creates it if necessary, but never truncates it.
///
/// # Errors
/// The file cannot be opened for writing, which exclusive locks require on NFS.
pub fn open_lock(path: &Path) -> io::Result<File> {
    OpenOptions::new().append(true).create(true).open(path)
}

/// Opens `path` for direct writing if it is a pipe, a device or a standard stream, which renaming must not
/// replace.
#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix has paths for the standard streams"))]
fn open_stream(path: &Path, mode: Mode) -> io::Result<Option<File>> {
    let Ok(target) = fs::metadata(path) else { return Ok(None) };
    // With `--output /dev/stdout >>log`, renaming would discard the earlier contents of the log.
    #[cfg(unix)]
    if mode == Mode::Replace {
        use crate::input::{duplicate, identity};
        let is_target =
            |file: &File| file.metadata().is_ok_and(|metadata| identity(&metadata) == identity(&target));
        let stream = [duplicate(io::stdout()), duplicate(io::stderr())].into_iter().flatten().find(is_target);
        if stream.is_some() {
            return Ok(stream);
        }
    }
    (!target.is_file()).then(|| OpenOptions::new().write(true).open(path)).transpose()
}

/// Follows a chain of symbolic links and returns the final path, which need not exist.
fn follow_links(mut path: PathBuf) -> io::Result<PathBuf> {
    for _ in 0..MAX_LINKS {
        let Ok(target) = fs::read_link(&path) else { return Ok(path) };
        path.pop();
        path.push(target);
    }
    Err(io::Error::other("too many levels of symbolic links"))
}

fn inherit(file: &File, old: &Metadata) -> io::Result<()> {
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt;
        // Only root may change the owner. This call comes first because it clears some permission bits.
        let _ = std::os::unix::fs::fchown(file, Some(old.uid()), Some(old.gid()));
    }
    file.set_permissions(old.permissions())
}
