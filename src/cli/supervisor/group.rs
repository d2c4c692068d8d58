//! A child process with all its descendants: a process group on Unix, and a job object on Windows.
//!
//! A group is measured and killed as a whole. It gets no Ctrl-C from the terminal, because the supervisor decides when
//! it ends.

use std::io;
use std::process::{Child, Command};
use std::time::Instant;

use sysinfo::{Pid, ProcessRefreshKind, ProcessesToUpdate, System};

/// The processes that one command has started.
#[derive(Debug)]
pub(in crate::cli) struct Group {
    #[cfg(unix)]
    leader: nix::unistd::Pid,
    /// Windows kills the processes when the job is closed, at the latest when this process ends.
    #[cfg(windows)]
    job: std::sync::Mutex<Option<win32job::Job>>,
}

/// The members of a group at some time.
pub(in crate::cli) struct Census {
    members: Vec<Pid>,
    valid_until: Instant,
}

/// A census lists all processes of the machine. It is valid for this many times as long as that has taken.
const CENSUS_PERIOD: u32 = 100;

impl Group {
    /// Returns the total resident memory in bytes, if the system reports it. It renews the `census` if that is due.
    pub(in crate::cli) fn resident(&self, census: &mut Option<Census>) -> Option<u64> {
        let mut system = System::new().ok()?;
        census.take_if(|census| Instant::now() >= census.valid_until);
        let Census { members, .. } = census.get_or_insert_with(|| {
            let begin = Instant::now();
            let members = self.members(&mut system);
            Census { members, valid_until: Instant::now() + CENSUS_PERIOD * begin.elapsed() }
        });

        let memory = ProcessRefreshKind::nothing().without_tasks().with_memory();
        system.refresh_processes_specifics(ProcessesToUpdate::Some(members), false, memory);

        let processes = members.iter().filter_map(|member| system.process(*member));
        processes.map(sysinfo::Process::memory).reduce(u64::saturating_add)
    }
}

#[cfg(unix)]
impl Group {
    /// Starts `command` in a new group.
    ///
    /// # Errors
    /// The command cannot be started.
    pub(in crate::cli) fn spawn(command: &mut Command) -> io::Result<(Child, Group)> {
        let child = std::os::unix::process::CommandExt::process_group(command, 0).spawn()?;
        let leader = nix::unistd::Pid::from_raw(child.id().cast_signed());
        Ok((child, Group { leader }))
    }

    /// Kills all processes that are still running.
    pub(super) fn kill(&self) {
        self.send(nix::sys::signal::Signal::SIGKILL);
    }

    /// Sends a signal to all processes that are still running.
    pub(super) fn send(&self, signal: nix::sys::signal::Signal) {
        let _ = nix::sys::signal::killpg(self.leader, signal);
    }

    fn members(&self, system: &mut System) -> Vec<Pid> {
        let only_ids = ProcessRefreshKind::nothing().without_tasks();
        system.refresh_processes_specifics(ProcessesToUpdate::All, false, only_ids);

        let is_member = |process: &Pid| {
            let process = nix::unistd::Pid::from_raw(process.as_u32().cast_signed());
            nix::unistd::getpgid(Some(process)) == Ok(self.leader)
        };
        system.processes().keys().copied().filter(is_member).collect()
    }
}

#[cfg(windows)]
impl Group {
    /// Starts `command` in a new group.
    ///
    /// # Errors
    /// The command cannot be started, or cannot be added to a job.
    pub(in crate::cli) fn spawn(command: &mut Command) -> io::Result<(Child, Group)> {
        use std::os::windows::io::AsRawHandle;
        use std::os::windows::process::CommandExt;

        const CREATE_NEW_PROCESS_GROUP: u32 = 0x200;
        let job = win32job::Job::create_with_limit_info(
            win32job::ExtendedLimitInfo::new().limit_kill_on_job_close(),
        )?;
        let mut child = command.creation_flags(CREATE_NEW_PROCESS_GROUP).spawn()?;

        // A child that has already ended cannot be added, and need not be.
        if let Err(error) = job.assign_process(child.as_raw_handle() as isize)
            && child.try_wait()?.is_none()
        {
            let _ = child.kill();
            return Err(error.into());
        }
        Ok((child, Group { job: Some(job).into() }))
    }

    /// Kills all processes that are still running.
    pub(super) fn kill(&self) {
        *super::lock(&self.job) = None;
    }

    fn members(&self, _: &mut System) -> Vec<Pid> {
        let members = super::lock(&self.job).as_ref().and_then(|job| job.query_process_id_list().ok());
        members.into_iter().flatten().map(Pid::from).collect()
    }
}
