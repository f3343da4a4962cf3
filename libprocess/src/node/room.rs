//! Room for processes that are started by the thousand.

use std::hint::black_box;

use super::Number;
use crate::mailbox::{Cell, will_use};
use crate::pid::Shared;
use crate::runner::Body;

/// Less than what an allocator gives back to the system at once.
const BYTES: usize = 64 << 10;

/// What a process takes beside its cell: the counts of its handles, what the allocator notes, its place in the table.
const BESIDE_BYTES: usize = 56;

/// Has the allocator make room for the next processes in one step, now and then.
///
/// That of glibc grows what a thread has by a page at a time, with a system call each, which takes as long as starting the
/// processes that fit there. Others lose nothing by it. And the kernel hands out pages sooner together than at a fault each.
pub(super) fn make<P>(number: Number) {
    let processes = const { BYTES / (size_of::<Cell<Shared, Body<P>>>() + BESIDE_BYTES) };
    if processes > 0 && number.get().is_multiple_of(processes as u64) {
        will_use(black_box(Vec::<u8>::with_capacity(BYTES)).spare_capacity_mut());
    }
}
