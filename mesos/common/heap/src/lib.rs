//! A global allocator that uses mimalloc in the master and the system allocator in all other processes.
//!
//! The master often frees memory on a different thread than the one that allocated it, and can grow by a gigabyte
//! within seconds after a failover. mimalloc, with its large pages, handles both much faster than the system
//! allocator. However, the same binary also runs as the agent, as the parent of each container, as each executor, and
//! as the memory-limited process that pulls an image. These take their memory from the tasks, and must not reserve
//! extra. With its many blocking threads, an agent would hold about twenty times the memory that it uses.
//!
//! ```
//! #[global_allocator]
//! static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();
//! # fn main() { assert_eq!(vec![7; 1000].len(), 1000); }
//! ```

mod os;

use std::alloc::{GlobalAlloc, Layout, System};
use std::ffi::{c_int, c_long};
use std::io::{self, Read};
use std::sync::atomic::{AtomicU8, Ordering};
use std::thread;
use std::time::Duration;

use mimalloc::MiMalloc;

/// An allocator that uses mimalloc if the process was started as `PROGRAM master` or `mesos-master`.
/// It uses the system allocator otherwise, or if `/proc` is unavailable.
#[derive(Debug, Default)]
pub struct Heap {
    /// Never changes once it is [`SYSTEM`] or [`MIMALLOC`], and nothing is allocated before then.
    choice: AtomicU8,
}

const UNDECIDED: u8 = 0;
const CHOOSING: u8 = 1;
const SYSTEM: u8 = 2;
const MIMALLOC: u8 = 3;

/// `mi_option_purge_delay`, for which the crate has no constant.
const PURGE_DELAY: c_int = 15;

/// Delay in milliseconds before mimalloc returns free memory to the OS, unless `MIMALLOC_PURGE_DELAY`
/// overrides it. With the default of one second, a master whose state is polled purges constantly, only to
/// have the same pages zeroed again.
const PURGE_DELAY_MILLIS: c_long = 60_000;

unsafe extern "C" {
    fn mi_option_set_default(option: c_int, value: c_long);
    safe fn mi_option_get(option: c_int) -> c_long;
    safe fn mi_thread_init();
    safe fn mi_collect(force: bool);
}

impl Heap {
    /// Creates an allocator that makes its choice on the first allocation, which happens before `main`.
    #[must_use]
    pub const fn new() -> Self {
        Self { choice: AtomicU8::new(UNDECIDED) }
    }

    /// Makes a daemon return free memory to the OS.
    ///
    /// In a master, it starts a thread that does so every 30 seconds. Otherwise the next thread to allocate does
    /// the purging and stalls for 10 ms or more per gigabyte, and an idle master never releases its memory.
    /// Other daemons return each large block when it is freed.
    ///
    /// # Errors
    ///
    /// Fails if the thread cannot be spawned.
    pub fn purge_in_background(&self) -> io::Result<()> {
        if !self.is_mimalloc() {
            os::return_large_blocks();
            return Ok(());
        }
        let delay = mi_option_get(PURGE_DELAY);
        // A shorter delay means purging almost immediately, and a negative one means never.
        if let Ok(millis @ 1_000..) = u64::try_from(delay) {
            thread::Builder::new().name("heap".to_owned()).spawn(move || {
                loop {
                    // Purge before the delay expires, so that no allocating thread has to.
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
            _ => self.choose(prepare_for_master),
        }
    }

    /// Selects the allocator. Any allocation during the selection, even by `is_master` itself, selects the
    /// system allocator permanently.
    #[cold]
    fn choose(&self, is_master: impl FnOnce() -> bool) -> bool {
        let pass = |from, to| self.choice.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed);
        let choice = if pass(UNDECIDED, CHOOSING).is_ok() && is_master() { MIMALLOC } else { SYSTEM };
        pass(CHOOSING, choice).err().unwrap_or(choice) == MIMALLOC
    }
}

fn purge() {
    // `mi_collect` does nothing on a thread that mimalloc has not initialized.
    mi_thread_init();
    mi_collect(true);
}

/// Returns whether the process is a master, and configures mimalloc if so.
fn prepare_for_master() -> bool {
    // Avoid `std::env::args`, which allocates.
    let mut line = [0; 4096];
    let read = std::fs::File::open("/proc/self/cmdline").and_then(|mut file| file.read(&mut line));
    let is_master = read.is_ok_and(|length| is_master_command(&line[..length]));
    if is_master {
        // SAFETY: the function takes two integers, and nothing uses mimalloc until it has returned.
        unsafe { mi_option_set_default(PURGE_DELAY, PURGE_DELAY_MILLIS) };
    }
    is_master
}

fn is_master_command(command_line: &[u8]) -> bool {
    let mut arguments = command_line.split(|byte| *byte == 0);
    let name = arguments.next().and_then(|program| program.rsplit(|byte| *byte == b'/').next());
    // A helper process has the program name of the agent that started it, followed by a subcommand.
    let command = arguments.next().filter(|first| !first.is_empty() && !first.starts_with(b"-"));
    let command = command.or_else(|| name?.strip_prefix(b"mesos-"));
    command == Some(b"master")
}

// SAFETY: every call is forwarded unchanged, and always to the same allocator.
unsafe impl GlobalAlloc for Heap {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller upholds the `GlobalAlloc` contract.
        unsafe { if self.is_mimalloc() { MiMalloc.alloc(layout) } else { System.alloc(layout) } }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller upholds the `GlobalAlloc` contract.
        unsafe {
            if self.is_mimalloc() { MiMalloc.alloc_zeroed(layout) } else { System.alloc_zeroed(layout) }
        }
    }

    #[inline]
    unsafe fn realloc(&self, at: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller upholds the `GlobalAlloc` contract.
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
        // SAFETY: the caller upholds the `GlobalAlloc` contract.
        unsafe { if self.is_mimalloc() { MiMalloc.dealloc(at, layout) } else { System.dealloc(at, layout) } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn master_is_detected_from_its_command_line() {
        for (line, is_master) in [
            ("/usr/bin/mesos\0master\0--port=1\0", true),
            ("/usr/sbin/mesos-master\0", true),
            ("mesos-slave\0", false),
            ("mesos\0agent\0", false),
            ("mesos\0run\0master\0", false),
            ("mesos-master\0containerizer\0zygote\0", false),
            ("mesos\0--master\0", false),
            ("", false),
        ] {
            assert_eq!(is_master_command(line.as_bytes()), is_master, "{line:?}");
        }
    }

    /// No other option has a default of 1000.
    #[test]
    fn purge_delay_constant_names_the_right_option() {
        assert_eq!(mi_option_get(PURGE_DELAY), 1000);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn purge_releases_memory_freed_by_another_thread() {
        const MIB: usize = 1 << 20;
        let held_mib = || {
            let status = std::fs::read_to_string("/proc/self/status").unwrap();
            let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
            line.trim().trim_end_matches(" kB").parse::<usize>().unwrap() >> 10
        };
        let layout = Layout::array::<u8>(64 * MIB).unwrap();
        // SAFETY: the block is written within its bounds, and freed once with the layout it was allocated
        // with.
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
    fn first_allocator_choice_is_final() {
        let heap = Heap::new();
        assert!(heap.choose(|| true) && heap.choose(|| false) && heap.is_mimalloc());
        let heap = Heap::new();
        assert!(!heap.choose(|| !heap.is_mimalloc()) && !heap.is_mimalloc());
    }
}
