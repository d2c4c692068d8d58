//! Memory use of this process and of the machine.
//!
//! The figures come from `memory-stats` and `sysinfo`. Only Linux has the others, which no crate reports: the memory
//! that is mapped from files, the memory that counts toward `ulimit`, and the limits of enclosing control groups.

use std::path::Path;
use std::sync::{LazyLock, Mutex};

use sysinfo::{MemoryRefreshKind, System};

use super::lock;

/// Returns the resident memory of this process, in bytes.
pub(in crate::cli) fn resident() -> u64 {
    let now = memory_stats::memory_stats().map(|memory| memory.physical_mem as u64);
    #[cfg(unix)]
    let now = now.or_else(peak_resident);
    now.expect("a process can measure its own memory")
}

/// Returns the peak of [`resident`], which is an upper bound that Linux reports even without `/proc`.
#[cfg(unix)]
fn peak_resident() -> Option<u64> {
    use nix::sys::resource::{UsageWho, getrusage};

    let unit = if cfg!(target_vendor = "apple") { 1 } else { 1024 };
    Some(u64::try_from(getrusage(UsageWho::RUSAGE_SELF).ok()?.max_rss()).ok()? * unit)
}

/// Returns the part of [`resident`] that is mapped from files, in bytes. This is mostly the program's code, so the size
/// of the program is the estimate where the system does not report it.
pub(in crate::cli) fn mapped() -> u64 {
    static PROGRAM: LazyLock<u64> =
        LazyLock::new(|| std::env::current_exe().and_then(std::fs::metadata).map_or(0, |file| file.len()));
    let reported = linux_file("/proc/self/status").and_then(|status| number_in(&status, "RssFile:"));
    reported.map_or_else(|| *PROGRAM, |kib| kib * 1024)
}

/// The soft limits of `ulimit`, in bytes.
#[derive(Clone, Copy, Default)]
struct Ulimits {
    /// The limit on the address space (`ulimit -v`).
    addresses: Option<u64>,
    /// The limit on writable memory (`ulimit -d`).
    data: Option<u64>,
}

impl Ulimits {
    #[cfg(target_os = "linux")]
    fn get() -> Self {
        use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit};

        #[allow(clippy::useless_conversion, reason = "a limit has 32 bits on some targets")]
        let soft = |resource| match getrlimit(resource) {
            Ok((RLIM_INFINITY, _)) | Err(_) => None,
            Ok((soft, _)) => Some(u64::from(soft)),
        };
        Ulimits { addresses: soft(Resource::RLIMIT_AS), data: soft(Resource::RLIMIT_DATA) }
    }

    /// Windows has no such limits, and those of macOS do not apply to the same memory.
    #[cfg(not(target_os = "linux"))]
    fn get() -> Self {
        Ulimits::default()
    }

    fn lowest(self) -> Option<u64> {
        self.addresses.into_iter().chain(self.data).min()
    }
}

static ULIMITS: LazyLock<Ulimits> = LazyLock::new(Ulimits::get);

/// Under `ulimit -v` or `ulimit -d`, restarts the program so that its libraries reserve less virtual memory.
///
/// By default, OxiDD reserves 1 GiB for each stack, and mimalloc as much for each arena. They take these sizes only
/// from the environment, which a running process cannot change without `unsafe`. The user's own values are kept.
#[cfg(target_os = "linux")]
pub fn limit_reservations(arguments: &[std::ffi::OsString]) {
    use std::os::unix::process::CommandExt;

    const MAX_STACK_BYTES: u64 = 1 << 30;
    let Some(limit) = ULIMITS.lowest() else { return };
    let stack = (limit / 32).clamp(paramcheck_base::limits::STACK_BYTES as u64, MAX_STACK_BYTES);

    let mut settings =
        vec![("OXIDD_STACK_SIZE", stack.to_string()), ("MIMALLOC_ARENA_RESERVE", "32MiB".to_owned())];
    settings.retain(|(name, _)| std::env::var_os(name).is_none());
    if !settings.is_empty()
        && let Ok(program) = std::env::current_exe()
        && let [name, rest @ ..] = arguments
    {
        // If this fails, the program goes on with the defaults.
        let _ = std::process::Command::new(program).arg0(name).args(rest).envs(settings).exec();
    }
}

/// The virtual memory of a process under `ulimit -v` or `ulimit -d`, in bytes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Virtual {
    /// The allocated writable memory, whether resident or not.
    pub allocated: u64,
    /// The value of `allocated` at which allocations fail.
    pub capacity: u64,
}

impl Virtual {
    /// Measures the current virtual memory. Returns `None` if neither limit is set.
    pub(super) fn now() -> Option<Self> {
        ULIMITS.lowest()?;
        let status = linux_file("/proc/self/status")?;
        let bytes = |key| number_in(&status, key).map(|kib| kib * 1024);
        let allocated = bytes("VmData:")?;
        // The rest is code and the arenas that `malloc` reserves for threads. With many threads the arenas fill the
        // address space, but they remain available for allocations.
        let rest = bytes("VmSize:")?.saturating_sub(allocated);
        let addresses = ULIMITS.addresses.map(|limit| limit - rest.min(limit / 2));
        Some(Virtual { allocated, capacity: addresses.into_iter().chain(ULIMITS.data).min()? })
    }

    /// Returns the number of bytes that can be allocated before `percent` of the capacity is in use.
    pub(super) fn room_below(self, percent: u64) -> u64 {
        (self.capacity / 100 * percent).saturating_sub(self.allocated)
    }
}

/// Returns the default memory limit in bytes: two thirds of the memory that this process uses or could still
/// get. The limit shrinks when other processes allocate memory, so concurrent runs do not exhaust the
/// machine.
pub(in crate::cli) fn default_limit() -> Option<u64> {
    /// Much of an address space is reserved but never used, so only half of such a limit counts.
    static QUOTA: LazyLock<Option<u64>> = LazyLock::new(|| {
        let limit = ULIMITS.lowest().map(|bytes| bytes / 2);
        limit.into_iter().chain(control_group_limit()).min()
    });
    obtainable().into_iter().chain(*QUOTA).min().map(|bytes| bytes / 3 * 2)
}

/// Returns the part of the machine's memory that this process uses or could still get, in bytes.
fn obtainable() -> Option<u64> {
    static SYSTEM: LazyLock<Option<Mutex<System>>> = LazyLock::new(|| System::new().ok().map(Mutex::new));
    let mut system = lock(SYSTEM.as_ref()?);
    system.refresh_memory_specifics(MemoryRefreshKind::nothing().with_ram());

    let total = system.total_memory();
    // The available memory of macOS includes pages that are in use, even ours.
    let available = match cfg!(target_vendor = "apple") {
        true => total.saturating_sub(system.used_memory()),
        false => system.available_memory(),
    };
    // Zero stands for a figure that the system does not report.
    match (total, available) {
        (0, _) => None,
        (_, 0) => Some(total),
        _ => Some(available + resident()),
    }
}

/// Returns the lowest memory limit among the control groups of this process and their ancestors, in bytes.
/// Containers and batch schedulers set these limits. `sysinfo` misses them if the innermost group has no memory
/// controller.
fn control_group_limit() -> Option<u64> {
    let groups = linux_file("/proc/self/cgroup")?;
    let limit = |line: &str| {
        let (controllers, group) = line.split_once(':')?.1.split_once(":/")?;
        let (root, file) = match controllers {
            "" => ("/sys/fs/cgroup", "memory.max"),
            "memory" => ("/sys/fs/cgroup/memory", "memory.limit_in_bytes"),
            _ => return None,
        };
        Path::new(group)
            .ancestors()
            .filter_map(|group| number_in(&linux_file(Path::new(root).join(group).join(file))?, ""))
            .min()
    };
    groups.lines().filter_map(limit).min()
}

/// Reads a file that the Linux kernel provides. On other systems, the path could name any file.
pub(super) fn linux_file(path: impl AsRef<Path>) -> Option<String> {
    if !cfg!(target_os = "linux") {
        return None;
    }
    std::fs::read_to_string(path).ok()
}

/// Returns the number after `key` in the first line of `text` that starts with `key`.
fn number_in(text: &str, key: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(key))?.split_whitespace().next()?.parse().ok()
}
