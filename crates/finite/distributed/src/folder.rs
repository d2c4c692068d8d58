//! Checkpoints as files.
//!
//! Process `K` uses only `FOLDER/process-K`, so machines may share the folder or have one each. In it,
//! `manifest.json` holds the [`Identity`] of the run, and each `JOB-LEVEL-WORKER.level` holds words followed
//! by a checksum. The checksum also covers the manifest and the file name, so an intact file in the wrong
//! place counts as damaged. A file gets its final name only once it is completely on disk. The files are not
//! opened as inputs, since a resumed run may replace them.

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use paramcheck_base::cluster::{Checkpoints, Shape};
use paramcheck_base::limits::Stop;
use paramcheck_files::Mode;
use xxhash_rust::xxh3::Xxh3;

use crate::words::{self, BLOCK, WORD};
use crate::{Identity, Problem};

const MANIFEST: &str = "manifest.json";
const LEVEL: &str = "level";

/// The checkpoints of one process.
#[derive(Debug)]
pub struct Folder {
    path: PathBuf,
    workers: usize,
    manifest: Vec<u8>,
    /// The number of searches that this run has registered for each job.
    searches: Mutex<BTreeMap<u64, usize>>,
    /// The first file that could not be read or written.
    problem: OnceLock<Problem>,
    /// Held for the duration of the run.
    _lock: File,
}

impl Folder {
    /// Opens and locks this process's subfolder of `folder`, creating it if necessary. Existing checkpoints
    /// are kept.
    ///
    /// # Errors
    /// The folder is not writable or is in use, or it has checkpoints and this run does not resume the run
    /// that wrote them.
    pub fn open(
        folder: &Path,
        mut identity: Identity,
        shape: Shape,
        resumes: bool,
    ) -> Result<Folder, Problem> {
        identity.add("--workers", &shape.workers.to_string());
        identity.add("--process", &shape.process.to_string());
        identity.add("the number of processes", &shape.processes.to_string());

        let path = folder.join(format!("process-{}", shape.process));
        let failed = |error| unwritable(&path, &error);
        let lock = fs::create_dir_all(&path)
            .and_then(|()| paramcheck_files::open_lock(&path.join("lock")))
            .map_err(failed)?;
        // Some shared file systems do not support locks, so other errors are ignored.
        if let Err(TryLockError::WouldBlock) = lock.try_lock() {
            let message = format!("another process is writing checkpoints to `{}`", path.display());
            return Err(Problem::new(message, "wait for that process to finish, or choose another folder"));
        }

        let manifest = serde_json::to_vec_pretty(&identity).map_err(io::Error::from).map_err(failed)?;
        let mut files = fs::read_dir(&path).map_err(failed)?.flatten();
        if !files.any(|file| file.path().extension().is_some_and(|ending| ending == LEVEL)) {
            write_whole(&path.join(MANIFEST), |file| file.write_all(&manifest))?;
        } else if resumes {
            compare(&path.join(MANIFEST), &identity)?;
        } else {
            let message = format!("`{}` contains checkpoints of an earlier run", path.display());
            return Err(Problem::new(message, "continue that run with --resume, or choose another folder"));
        }

        paramcheck_files::remove_leftovers(&path);
        Ok(Folder {
            path,
            workers: shape.workers,
            manifest,
            searches: Mutex::default(),
            problem: OnceLock::new(),
            _lock: lock,
        })
    }

    pub(crate) fn problem(&self) -> Option<&Problem> {
        self.problem.get()
    }

    /// The path of a level's file, and the initial state of its checksum.
    fn file(&self, job: u64, level: usize, worker: usize) -> (PathBuf, Xxh3) {
        let name = format!("{job:016x}-{level}-{worker}.{LEVEL}");
        let mut sum = Xxh3::new();
        sum.update(&self.manifest);
        sum.update(name.as_bytes());
        (self.path.join(name), sum)
    }

    fn fail(&self, problem: Problem) -> Stop {
        self.problem.get_or_init(|| problem);
        Stop::Lost
    }
}

impl Checkpoints for Folder {
    fn register(&self, job: u64) -> usize {
        let mut searches = self.searches.lock().unwrap_or_else(PoisonError::into_inner);
        let count = searches.entry(job).or_default();
        *count += 1;
        *count - 1
    }

    fn levels(&self, job: u64) -> usize {
        let is_kept =
            |&level: &usize| (0..self.workers).all(|worker| self.file(job, level, worker).0.exists());
        (0..).take_while(is_kept).count()
    }

    fn save(
        &self,
        job: u64,
        level: usize,
        worker: usize,
        words: &mut dyn Iterator<Item = &[u64]>,
    ) -> Result<(), Stop> {
        let (path, mut sum) = self.file(job, level, worker);
        let written = write_whole(&path, |file| {
            let mut block = Vec::new();
            for some in words {
                words::append(&mut block, some);
                if block.len() >= BLOCK {
                    sum.update(&block);
                    file.write_all(&block)?;
                    block.clear();
                }
            }
            sum.update(&block);
            words::append(&mut block, &[sum.digest()]);
            file.write_all(&block)
        });
        written.map_err(|problem| self.fail(problem))
    }

    fn load(&self, job: u64, level: usize, worker: usize) -> Result<Vec<u64>, Stop> {
        let (path, sum) = self.file(job, level, worker);
        read_checked(&path, sum).map_err(|error| {
            let message = format!("the checkpoint `{}` is damaged: {error}", path.display());
            self.fail(Problem::new(
                message,
                "remove this file: --resume then continues from the previous level",
            ))
        })
    }
}

fn compare(manifest: &Path, identity: &Identity) -> Result<(), Problem> {
    let name = manifest.display();
    let kept = fs::read(manifest).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)).map_err(|error| {
        Problem::new(format!("`{name}` is damaged: {error}"), "restore it, or start afresh in another folder")
    })?;
    identity.difference(&kept).map_or(Ok(()), |what| {
        let help =
            "resume with the program, model and options of that run, or start afresh in another folder";
        Err(Problem::new(format!("`{name}` belongs to a run that differs in: {what}"), help))
    })
}

fn read_checked(path: &Path, mut sum: Xxh3) -> io::Result<Vec<u64>> {
    let mut file = File::open(path)?;
    let length = (file.metadata()?.len() as usize).saturating_sub(WORD);
    let mut words = Vec::new();
    let mut block = vec![0; BLOCK];
    let mut kept = [0; WORD];
    words.try_reserve_exact(length / WORD)?;
    for start in (0..length).step_by(BLOCK) {
        block.truncate(length - start);
        file.read_exact(&mut block)?;
        sum.update(&block);
        words.extend(words::of(&block));
    }
    let is_sound = file.read_exact(&mut kept).is_ok() && kept == sum.digest().to_le_bytes();
    if is_sound { Ok(words) } else { Err(io::Error::other("its checksum is wrong")) }
}

fn write_whole(path: &Path, fill: impl FnOnce(&mut dyn Write) -> io::Result<()>) -> Result<(), Problem> {
    paramcheck_files::write(path, Mode::Generated, fill).map_err(|error| unwritable(path, &error))
}

fn unwritable(path: &Path, error: &io::Error) -> Problem {
    let (reason, help) = match error.kind() {
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded => {
            ("the disk is full".to_owned(), "free some space or move the folder, then continue with --resume")
        }
        _ => (error.to_string(), "give --checkpoint a writable folder"),
    };
    Problem::new(format!("cannot write `{}`: {reason}", path.display()), help)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_suggests_resuming() {
        let problem = unwritable(Path::new("file"), &ErrorKind::StorageFull.into());
        assert!(problem.message.ends_with("the disk is full") && problem.help.contains("--resume"));
    }
}
