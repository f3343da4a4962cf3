//! Where a program that may be a daemon has its memory from.
//!
//! Master and agent free on one thread what another one has allocated, and a master grows by a gigabyte in a few seconds
//! after a failover: mimalloc, with its large pages, does both far sooner than the system's allocator. But the same binary is
//! the parent of each container, each executor, and the process that pulls an image within a bound on its memory. These are
//! many, and are to reserve nothing.
//!
//! ```
//! #[global_allocator]
//! static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();
//! # fn main() { assert_eq!(vec![7; 1000].len(), 1000); }
//! ```

use std::alloc::{GlobalAlloc, Layout, System};
use std::ffi::{c_int, c_long};
use std::io::{self, Read};
use std::sync::atomic::{AtomicU8, Ordering};
use std::thread;
use std::time::Duration;

use mimalloc::MiMalloc;

/// mimalloc in a program that was started as `PROGRAM master`, `PROGRAM agent`, or by one of Mesos' names for these; the
/// system's allocator in any other, and where there is no `/proc` that tells.
#[derive(Debug, Default)]
pub struct Heap {
    /// Once it is [`SYSTEM`] or [`MIMALLOC`] it stays so, and nothing is allocated before.
    choice: AtomicU8,
}

const OPEN: u8 = 0;
const CHOOSING: u8 = 1;
const SYSTEM: u8 = 2;
const MIMALLOC: u8 = 3;

/// `mi_option_purge_delay`, which the crate has no name for.
const PURGE_DELAY: c_int = 15;

/// After so many milliseconds mimalloc gives back what is free, unless `MIMALLOC_PURGE_DELAY` says otherwise. With its own one
/// second a master whose state is polled does so all the time, only to have the same pages cleared again.
const PURGE_DELAY_MILLIS: c_long = 60_000;

unsafe extern "C" {
    fn mi_option_set_default(option: c_int, value: c_long);
    safe fn mi_option_get(option: c_int) -> c_long;
    safe fn mi_thread_init();
    safe fn mi_collect(force: bool);
}

impl Heap {
    /// One that chooses when it is first asked for memory, which is before `main`.
    #[must_use]
    pub const fn new() -> Self {
        Self { choice: AtomicU8::new(OPEN) }
    }

    /// Starts a thread that gives free memory back to the system every 30 seconds, if this is a daemon.
    ///
    /// Without it whichever thread allocates next does so, and stands still for 10 ms and more for each gigabyte; and a daemon
    /// that has nothing to do keeps all of it.
    ///
    /// # Errors
    ///
    /// The system gives no thread.
    pub fn purge_in_background(&self) -> io::Result<()> {
        let delay = if self.is_mimalloc() { mi_option_get(PURGE_DELAY) } else { 0 };
        // Else it is to be done nearly at once, or never.
        if let Ok(millis @ 1_000..) = u64::try_from(delay) {
            thread::Builder::new().name("heap".to_owned()).spawn(move || {
                loop {
                    // Before anybody else would.
                    thread::sleep(Duration::from_millis(millis) / 2);
                    purge();
                }
            })?;
        }
        Ok(())
    }

    #[inline]
    fn is_mimalloc(&self) -> bool {
        match self.choice.load(Ordering::Relaxed) {
            MIMALLOC => true,
            SYSTEM => false,
            _ => self.choose(prepare_for_daemon),
        }
    }

    /// Should somebody need memory meanwhile, even to find out, it is the system's for all.
    #[cold]
    fn choose(&self, is_daemon: impl FnOnce() -> bool) -> bool {
        let pass = |from, to| self.choice.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed);
        let choice = if pass(OPEN, CHOOSING).is_ok() && is_daemon() { MIMALLOC } else { SYSTEM };
        pass(CHOOSING, choice).err().unwrap_or(choice) == MIMALLOC
    }
}

fn purge() {
    // For a thread that it does not know it does nothing.
    mi_thread_init();
    mi_collect(true);
}

/// Says whether the program is a daemon, and sets mimalloc up if so.
fn prepare_for_daemon() -> bool {
    // Not `std::env::args`, which needs memory.
    let mut line = [0; 4096];
    let read = std::fs::File::open("/proc/self/cmdline").and_then(|mut file| file.read(&mut line));
    let is_daemon = read.is_ok_and(|length| names_daemon(&line[..length]));
    if is_daemon {
        // SAFETY: it takes two numbers. Nobody uses mimalloc before this has returned.
        unsafe { mi_option_set_default(PURGE_DELAY, PURGE_DELAY_MILLIS) };
    }
    is_daemon
}

fn names_daemon(command_line: &[u8]) -> bool {
    let mut arguments = command_line.split(|byte| *byte == 0);
    let name = arguments.next().and_then(|program| program.rsplit(|byte| *byte == b'/').next());
    // A helper has the name of the agent that has started it, and a command.
    let command = arguments.next().filter(|first| !first.is_empty() && !first.starts_with(b"-"));
    let command = command.or_else(|| name?.strip_prefix(b"mesos-"));
    matches!(command, Some(b"master" | b"agent" | b"slave"))
}

// SAFETY: all calls go to one and the same allocator, unchanged.
unsafe impl GlobalAlloc for Heap {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as the caller says.
        unsafe { if self.is_mimalloc() { MiMalloc.alloc(layout) } else { System.alloc(layout) } }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as the caller says.
        unsafe {
            if self.is_mimalloc() { MiMalloc.alloc_zeroed(layout) } else { System.alloc_zeroed(layout) }
        }
    }

    #[inline]
    unsafe fn realloc(&self, at: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: as the caller says.
        unsafe {
            if self.is_mimalloc() {
                MiMalloc.realloc(at, layout, size)
            } else {
                System.realloc(at, layout, size)
            }
        }
    }

    #[inline]
    unsafe fn dealloc(&self, at: *mut u8, layout: Layout) {
        // SAFETY: as the caller says.
        unsafe { if self.is_mimalloc() { MiMalloc.dealloc(at, layout) } else { System.dealloc(at, layout) } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn daemon_is_known_by_its_command_line() {
        for (line, is_daemon) in [
            ("/usr/bin/mesos\0master\0--port=1\0", true),
            ("/usr/sbin/mesos-master\0", true),
            ("mesos-slave\0", true),
            ("mesos\0agent\0", true),
            ("mesos\0run\0master\0", false),
            ("mesos-master\0containerizer\0zygote\0", false),
            ("mesos\0--master\0", false),
            ("", false),
        ] {
            assert_eq!(names_daemon(line.as_bytes()), is_daemon, "{line:?}");
        }
    }

    /// No other option has this default.
    #[test]
    fn number_of_the_option_is_that_of_the_delay() {
        assert_eq!(mi_option_get(PURGE_DELAY), 1000);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn what_one_thread_has_freed_is_given_back_by_another() {
        const MIB: usize = 1 << 20;
        let held_mib = || {
            let status = std::fs::read_to_string("/proc/self/status").unwrap();
            let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
            line.trim().trim_end_matches(" kB").parse::<usize>().unwrap() >> 10
        };
        let layout = Layout::array::<u8>(64 * MIB).unwrap();
        // SAFETY: the block is written within its size, and freed once, as it was allocated.
        let full = unsafe {
            let block = MiMalloc.alloc(layout);
            assert!(!block.is_null());
            std::hint::black_box(block).write_bytes(1, layout.size());
            let full = held_mib();
            MiMalloc.dealloc(block, layout);
            full
        };
        thread::spawn(purge).join().unwrap();
        assert!(held_mib() + 32 < full, "{} of {full}", held_mib());
    }

    #[test]
    fn first_answer_stays() {
        let heap = Heap::new();
        assert!(heap.choose(|| true) && heap.choose(|| false) && heap.is_mimalloc());
        let heap = Heap::new();
        assert!(!heap.choose(|| !heap.is_mimalloc()) && !heap.is_mimalloc());
    }
}
