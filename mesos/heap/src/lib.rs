//! Where a program that may be a master has its memory from.
//!
//! A master frees on one thread what another one has allocated, and grows by a gigabyte in a few seconds after a failover:
//! mimalloc, with its large pages, does both far sooner than the system's allocator. But the same binary is the parent of
//! each container, each executor, and the process that pulls an image within a bound on its memory. These are many, and are
//! to reserve nothing.
//!
//! ```
//! #[global_allocator]
//! static HEAP: mesos_heap::Heap = mesos_heap::Heap::new();
//! # fn main() { assert_eq!(vec![7; 1000].len(), 1000); }
//! ```

use std::alloc::{GlobalAlloc, Layout, System};
use std::io::Read;
use std::sync::atomic::{AtomicU8, Ordering};

use mimalloc::MiMalloc;

/// mimalloc in a program that was started as `PROGRAM master` or as `mesos-master`; the system's allocator in any other,
/// and where there is no `/proc` that tells.
#[derive(Debug, Default)]
pub struct Heap {
    /// Once it is [`SYSTEM`] or [`MIMALLOC`] it stays so, and nothing is allocated before.
    choice: AtomicU8,
}

const OPEN: u8 = 0;
const CHOOSING: u8 = 1;
const SYSTEM: u8 = 2;
const MIMALLOC: u8 = 3;

impl Heap {
    /// One that chooses when it is first asked for memory, which is before `main`.
    #[must_use]
    pub const fn new() -> Self {
        Self { choice: AtomicU8::new(OPEN) }
    }

    #[inline]
    fn is_mimalloc(&self) -> bool {
        match self.choice.load(Ordering::Relaxed) {
            MIMALLOC => true,
            SYSTEM => false,
            _ => self.choose(was_started_as_master),
        }
    }

    /// Should somebody need memory meanwhile, even to find out, it is the system's for all.
    #[cold]
    fn choose(&self, is_master: impl FnOnce() -> bool) -> bool {
        let pass = |from, to| self.choice.compare_exchange(from, to, Ordering::Relaxed, Ordering::Relaxed);
        let choice = if pass(OPEN, CHOOSING).is_ok() && is_master() { MIMALLOC } else { SYSTEM };
        pass(CHOOSING, choice).err().unwrap_or(choice) == MIMALLOC
    }
}

/// Without `std::env::args`, which needs memory.
fn was_started_as_master() -> bool {
    let mut line = [0; 4096];
    let read = std::fs::File::open("/proc/self/cmdline").and_then(|mut file| file.read(&mut line));
    read.is_ok_and(|length| names_master(&line[..length]))
}

fn names_master(command_line: &[u8]) -> bool {
    let mut arguments = command_line.split(|byte| *byte == 0);
    arguments.next().is_some_and(|program| program.ends_with(b"mesos-master"))
        || arguments.next() == Some(b"master")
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
    fn master_is_known_by_its_command_line() {
        for (line, is_master) in [
            ("/usr/bin/mesos\0master\0--port=1\0", true),
            ("/usr/sbin/mesos-master\0", true),
            ("mesos\0agent\0master\0", false),
            ("mesos\0--master\0", false),
            ("", false),
        ] {
            assert_eq!(names_master(line.as_bytes()), is_master, "{line:?}");
        }
    }

    #[test]
    fn first_answer_stays() {
        let heap = Heap::new();
        assert!(heap.choose(|| true) && heap.choose(|| false) && heap.is_mimalloc());
        let heap = Heap::new();
        assert!(!heap.choose(|| !heap.is_mimalloc()) && !heap.is_mimalloc());
    }
}
