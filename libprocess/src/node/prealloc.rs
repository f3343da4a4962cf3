//! Heap preallocation for programs that spawn actors by the thousand.

use std::hint::black_box;

use super::Number;
use crate::mailbox::{Cell, prefault};
use crate::pid::Shared;
use crate::runner::Body;

/// The preallocation size, below the threshold at which allocators return memory to the system.
const BYTES: usize = 64 << 10;

/// The per-actor overhead besides its cell: reference counts, allocator metadata and its table slot.
const OVERHEAD_BYTES: usize = 56;

/// Periodically grows the heap in one step for the next batch of actors.
///
/// glibc's allocator grows a thread's arena one page at a time, and each system call takes as long as
/// spawning the actors that fit in the page. The kernel also populates pages faster in bulk than with one
/// fault each. Other allocators are not slowed down by this.
pub(super) fn reserve<P>(number: Number) {
    let processes = const { BYTES / (size_of::<Cell<Shared, Body<P>>>() + OVERHEAD_BYTES) };
    if processes > 0 && number.get().is_multiple_of(processes as u64) {
        prefault(black_box(Vec::<u8>::with_capacity(BYTES)).spare_capacity_mut());
    }
}
