//! Opens input files, and records every file that the process has read or is going to read.

use std::collections::BTreeMap;
use std::fs::{self, File, Metadata};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use crate::lock;

/// The inputs, each with the path under which it was first named.
static INPUTS: Mutex<BTreeMap<Key, PathBuf>> = Mutex::new(BTreeMap::new());

/// A key that identifies a file.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    /// The device and inode numbers, which are the same for all hard links to a file.
    Identity(u64, u64),
    /// The canonical path, which stays the same when an editor replaces the file during the run.
    Path(PathBuf),
}

/// The error for an output that is also an input.
#[derive(Debug, thiserror::Error)]
#[error("it is an input of this command")]
pub struct IsInput {
    /// The path under which the input was named; `-` for standard input.
    pub input: PathBuf,
}

impl IsInput {
    /// Whether `error` wraps an `IsInput`.
    pub fn caused(error: &io::Error) -> bool {
        error.get_ref().is_some_and(|cause| cause.is::<IsInput>())
    }
}

impl From<IsInput> for io::Error {
    fn from(error: IsInput) -> Self {
        io::Error::other(error)
    }
}

/// Opens a file for reading and records it as an input.
///
/// # Errors
/// The file cannot be opened.
pub fn open(path: &Path) -> io::Result<File> {
    let file = File::open(path)?;
    record(path, Some(path), file.metadata());
    Ok(file)
}

/// Like [`open`], but accepts only a regular file inside `folder` or its subfolders.
///
/// # Errors
/// The file cannot be opened, is not a regular file, or is reached through a symbolic link that leads out of
/// `folder`.
pub fn open_within(folder: &Path, path: &Path) -> io::Result<File> {
    // The user regards the file as an input even if it is rejected below.
    protect(path);
    let folder = folder.canonicalize()?;
    let resolved = path.canonicalize()?;
    let outside = |_| io::Error::other("a symbolic link leads out of the folder");
    let file = open_without_links(&folder, resolved.strip_prefix(&folder).map_err(outside)?)?;
    match file.metadata()?.is_file() {
        true => Ok(file),
        false => Err(io::Error::other("it is not a regular file")),
    }
}

/// Opens the path one component at a time, because a symbolic link may have replaced any component since the
/// path was resolved.
#[cfg(unix)]
pub(crate) fn open_without_links(folder: &Path, relative: &Path) -> io::Result<File> {
    use rustix::fs::{Mode, OFlags, openat};
    // Without NONBLOCK, opening a named pipe waits for a writer.
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    relative
        .iter()
        .try_fold(File::open(folder)?, |parent, name| Ok(openat(&parent, name, flags, Mode::empty())?.into()))
}

#[cfg(not(unix))]
fn open_without_links(folder: &Path, relative: &Path) -> io::Result<File> {
    File::open(folder.join(relative))
}

/// Records a file as an input before it is opened. Does nothing if the file does not exist.
pub fn protect(path: &Path) {
    record(path, Some(path), fs::metadata(path));
}

/// Records the file from which standard input is redirected, if there is one.
pub fn protect_stdin() {
    #[cfg(unix)]
    record(Path::new("-"), None, duplicate(io::stdin()).and_then(|file| file.metadata()));
}

/// Clears the record of inputs. A process that runs a command repeatedly calls this between runs, because the
/// operating system reuses the inodes of deleted files.
pub fn forget_inputs() {
    lock(&INPUTS).clear();
}

/// Checks that writing to `path` would not replace an input. [`write()`](crate::write()) performs the same
/// check; this function lets a command fail before it starts its work.
///
/// # Errors
/// `path` is an input, or a symbolic or hard link to one.
pub fn check_output(path: &Path) -> Result<(), IsInput> {
    let keys = keys(Some(path), fs::metadata(path));
    let inputs = lock(&INPUTS);
    keys.iter().find_map(|key| inputs.get(key)).map_or(Ok(()), |input| Err(IsInput { input: input.clone() }))
}

fn record(name: &Path, path: Option<&Path>, metadata: io::Result<Metadata>) {
    for key in keys(path, metadata) {
        lock(&INPUTS).entry(key).or_insert_with(|| name.to_owned());
    }
}

/// Returns the keys of a file. Only regular files have keys, because a terminal or `/dev/null` may be both
/// read and written.
fn keys(path: Option<&Path>, metadata: io::Result<Metadata>) -> Vec<Key> {
    let Some(metadata) = metadata.ok().filter(Metadata::is_file) else { return Vec::new() };
    let identity = identity(&metadata).map(|(device, inode)| Key::Identity(device, inode));
    identity.into_iter().chain(path.and_then(|path| path.canonicalize().ok()).map(Key::Path)).collect()
}

/// Returns the device and inode numbers.
#[cfg(unix)]
pub(crate) fn identity(metadata: &Metadata) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt;
    Some((metadata.dev(), metadata.ino()))
}

/// Elsewhere, the standard library reports no such numbers.
#[cfg(not(unix))]
fn identity(_: &Metadata) -> Option<(u64, u64)> {
    None
}

/// Returns a second handle to a standard stream.
#[cfg(unix)]
pub(crate) fn duplicate(stream: impl std::os::fd::AsFd) -> io::Result<File> {
    stream.as_fd().try_clone_to_owned().map(File::from)
}
