//! Hardware and software performance counters for a cgroup.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::path::Path;

use nix::errno::Errno;

use crate::KernelError;

const HARDWARE: u32 = 0;
const SOFTWARE: u32 = 1;
const CACHE: u32 = 3;

/// Encodes a cache event from the cache, the operation, and whether to count misses instead of accesses.
const fn cache(cache: u64, operation: u64, miss: u64) -> u64 {
    cache | operation << 8 | miss << 16
}

/// The supported events by their `perf list` names, each with the kernel's type and number.
const EVENTS: [(&str, u32, u64); 34] = [
    ("cycles", HARDWARE, 0),
    ("instructions", HARDWARE, 1),
    ("cache-references", HARDWARE, 2),
    ("cache-misses", HARDWARE, 3),
    ("branches", HARDWARE, 4),
    ("branch-misses", HARDWARE, 5),
    ("bus-cycles", HARDWARE, 6),
    ("stalled-cycles-frontend", HARDWARE, 7),
    ("stalled-cycles-backend", HARDWARE, 8),
    ("ref-cycles", HARDWARE, 9),
    ("cpu-clock", SOFTWARE, 0),
    ("task-clock", SOFTWARE, 1),
    ("page-faults", SOFTWARE, 2),
    ("context-switches", SOFTWARE, 3),
    ("cpu-migrations", SOFTWARE, 4),
    ("minor-faults", SOFTWARE, 5),
    ("major-faults", SOFTWARE, 6),
    ("alignment-faults", SOFTWARE, 7),
    ("emulation-faults", SOFTWARE, 8),
    ("L1-dcache-loads", CACHE, cache(0, 0, 0)),
    ("L1-dcache-load-misses", CACHE, cache(0, 0, 1)),
    ("L1-dcache-stores", CACHE, cache(0, 1, 0)),
    ("L1-dcache-store-misses", CACHE, cache(0, 1, 1)),
    ("L1-icache-loads", CACHE, cache(1, 0, 0)),
    ("L1-icache-load-misses", CACHE, cache(1, 0, 1)),
    ("LLC-loads", CACHE, cache(2, 0, 0)),
    ("LLC-load-misses", CACHE, cache(2, 0, 1)),
    ("LLC-stores", CACHE, cache(2, 1, 0)),
    ("LLC-store-misses", CACHE, cache(2, 1, 1)),
    ("dTLB-loads", CACHE, cache(3, 0, 0)),
    ("dTLB-load-misses", CACHE, cache(3, 0, 1)),
    ("dTLB-stores", CACHE, cache(3, 1, 0)),
    ("dTLB-store-misses", CACHE, cache(3, 1, 1)),
    ("iTLB-loads", CACHE, cache(4, 0, 0)),
];

/// The first version of the kernel's `struct perf_event_attr`.
#[repr(C)]
#[derive(Default)]
struct Attributes {
    kind: u32,
    size: u32,
    config: u64,
    sample_period: u64,
    sample_type: u64,
    read_format: u64,
    flags: u64,
    wakeup_events: u32,
    breakpoint_type: u32,
    breakpoint: u64,
}

const OF_CGROUP: libc::c_ulong = 1 << 2;
const CLOSE_ON_EXEC: libc::c_ulong = 1 << 3;

/// The read format that adds the enabled and running times to the count.
const WITH_TIMES: u64 = 1 | 2;

/// A set of performance counters, which count until dropped.
#[derive(Debug)]
pub struct Counters {
    counters: Vec<(String, File)>,
}

/// Returns the names of the supported events. A given host may not be able to count all of them.
pub fn events() -> impl Iterator<Item = &'static str> {
    EVENTS.iter().map(|(name, _, _)| *name)
}

impl Counters {
    /// Starts counting `events` for the processes in a cgroup. `cgroup` is its directory in the `perf_event`
    /// hierarchy or the v2 hierarchy.
    ///
    /// # Errors
    ///
    /// Fails if an event is unknown or unsupported on this host, or the caller is not root.
    pub fn of_cgroup<'a>(
        cgroup: &Path,
        events: impl IntoIterator<Item = &'a str>,
    ) -> Result<Self, KernelError> {
        let directory = File::open(cgroup).map_err(KernelError::at("open", cgroup))?;
        let online_cpus = online_cpus().map_err(KernelError::at("open perf counters for", cgroup))?;
        let mut counters = Vec::new();
        for name in events {
            let failed = |cause: io::Error| {
                let cause = io::Error::new(cause.kind(), format!("event '{name}': {cause}"));
                KernelError::new("open perf counters for", cgroup, cause)
            };
            let found = EVENTS.iter().find(|(known, _, _)| *known == name);
            let (_, kind, config) = found.ok_or_else(|| failed(io::Error::other("unknown event")))?;
            for cpu in &online_cpus {
                let counter = open(*kind, *config, &directory, *cpu).map_err(failed)?;
                counters.push((name.to_owned(), counter));
            }
        }
        Ok(Self { counters })
    }

    /// Returns the current count of each event. If there are more events than hardware counters, each count
    /// is extrapolated from the time during which it was running.
    ///
    /// # Errors
    ///
    /// Fails if a counter cannot be read.
    pub fn read(&mut self) -> io::Result<BTreeMap<String, u64>> {
        let mut sums = BTreeMap::new();
        for (name, counter) in &mut self.counters {
            let mut bytes = [0; 24];
            counter.read_exact(&mut bytes)?;
            let number = |at: usize| {
                let part = bytes.get(at..at + 8).and_then(|part| part.try_into().ok());
                u64::from_ne_bytes(part.unwrap_or_default())
            };
            let (count, time_enabled, time_running) = (number(0), number(8), number(16));
            let whole = if time_running == 0 {
                0
            } else {
                u128::from(count) * u128::from(time_enabled) / u128::from(time_running)
            };
            let sum = sums.entry(name.clone()).or_insert(0u64);
            *sum = sum.saturating_add(u64::try_from(whole).unwrap_or(u64::MAX));
        }
        Ok(sums)
    }
}

/// Returns the online CPUs, parsed from a list such as `0-3,5`.
fn online_cpus() -> io::Result<Vec<i32>> {
    let text = std::fs::read_to_string("/sys/devices/system/cpu/online")?;
    let range = |part: &str| {
        let (first, last) = part.split_once('-').unwrap_or((part, part));
        Some(first.parse().ok()?..=last.parse().ok()?)
    };
    Ok(text.trim().split(',').filter_map(range).flatten().collect())
}

fn open(kind: u32, config: u64, cgroup: &File, cpu: i32) -> io::Result<File> {
    let size = size_of::<Attributes>() as u32;
    let attributes = Attributes { kind, size, config, read_format: WITH_TIMES, ..Attributes::default() };
    // SAFETY: `attributes` is the structure that this call expects, states its own size, and outlives the
    // call.
    let result = unsafe {
        libc::syscall(
            libc::SYS_perf_event_open,
            &attributes,
            cgroup.as_raw_fd(),
            cpu,
            -1,
            OF_CGROUP | CLOSE_ON_EXEC,
        )
    };
    let descriptor = Errno::result(result)? as i32;
    // SAFETY: the call has just created this descriptor, and nothing else owns it.
    Ok(File::from(unsafe { OwnedFd::from_raw_fd(descriptor) }))
}
