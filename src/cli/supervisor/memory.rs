//! Memory use of this process and of the machine, as reported by Linux. On other systems, it is unknown.

use std::path::Path;
use std::sync::LazyLock;

/// The resident memory of this process, in bytes.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cli) struct Resident {
    /// The total.
    pub total: u64,
    /// The part that is mapped from files.
    pub mapped: u64,
}

impl Resident {
    /// Measures the current resident memory.
    pub(in crate::cli) fn now() -> Option<Self> {
        let status = std::fs::read_to_string("/proc/self/status").ok()?;
        let bytes = |key| number_in(&status, key).map(|kib| kib * 1024);
        // Some kernels report only the total.
        Some(Resident { total: bytes("VmRSS:")?, mapped: bytes("RssFile:").unwrap_or(0) })
    }
}

/// Returns the total resident memory, in bytes.
pub(super) fn resident() -> Option<u64> {
    Some(Resident::now()?.total)
}

/// The soft limit on the address space (`ulimit -v`), in bytes.
static MAX_ADDRESSES: LazyLock<Option<u64>> =
    LazyLock::new(|| number("/proc/self/limits", "Max address space"));
/// The soft limit on writable memory (`ulimit -d`), in bytes.
static MAX_DATA: LazyLock<Option<u64>> = LazyLock::new(|| number("/proc/self/limits", "Max data size"));

/// Under `ulimit -v` or `ulimit -d`, restarts the program so that its libraries reserve less virtual memory.
///
/// By default, OxiDD reserves 1 GiB for each stack, and mimalloc as much for each arena. They take these sizes only
/// from the environment, which a running process cannot change without `unsafe`. The user's own values are kept.
#[cfg(target_os = "linux")]
pub fn limit_reservations(arguments: &[std::ffi::OsString]) {
    use std::os::unix::process::CommandExt;

    const MAX_STACK_BYTES: u64 = 1 << 30;
    let Some(limit) = MAX_ADDRESSES.iter().chain(&*MAX_DATA).min() else { return };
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
        MAX_ADDRESSES.or(*MAX_DATA)?;
        let status = std::fs::read_to_string("/proc/self/status").ok()?;
        let bytes = |key| number_in(&status, key).map(|kib| kib * 1024);
        let allocated = bytes("VmData:")?;
        // The rest is code and the arenas that `malloc` reserves for threads. With many threads the arenas fill the
        // address space, but they remain available for allocations.
        let rest = bytes("VmSize:")?.saturating_sub(allocated);
        let addresses = MAX_ADDRESSES.map(|limit| limit - rest.min(limit / 2));
        Some(Virtual { allocated, capacity: addresses.into_iter().chain(*MAX_DATA).min()? })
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
        let limits = MAX_ADDRESSES.iter().chain(&*MAX_DATA).map(|bytes| bytes / 2);
        limits.chain(control_group_limit()).min()
    });
    let machine =
        number("/proc/meminfo", "MemAvailable:").zip(resident()).map(|(kib, used)| kib * 1024 + used);
    machine.into_iter().chain(*QUOTA).min().map(|bytes| bytes / 3 * 2)
}

/// Returns the lowest memory limit among the control groups of this process and their ancestors, in bytes.
/// Containers and batch schedulers set these limits.
fn control_group_limit() -> Option<u64> {
    let groups = std::fs::read_to_string("/proc/self/cgroup").ok()?;
    let limit = |line: &str| {
        let (controllers, group) = line.split_once(':')?.1.split_once(":/")?;
        let (root, file) = match controllers {
            "" => ("/sys/fs/cgroup", "memory.max"),
            "memory" => ("/sys/fs/cgroup/memory", "memory.limit_in_bytes"),
            _ => return None,
        };
        Path::new(group)
            .ancestors()
            .filter_map(|group| number(Path::new(root).join(group).join(file), ""))
            .min()
    };
    groups.lines().filter_map(limit).min()
}

/// Returns the number after `key` in the first line of the file that starts with `key`.
fn number(path: impl AsRef<Path>, key: &str) -> Option<u64> {
    number_in(&std::fs::read_to_string(path).ok()?, key)
}

/// Like [`number`], but searches `text`.
pub(in crate::cli) fn number_in(text: &str, key: &str) -> Option<u64> {
    text.lines().find_map(|line| line.strip_prefix(key))?.split_whitespace().next()?.parse().ok()
}
