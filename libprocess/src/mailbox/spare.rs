//! The memory of actors that have ended, for those that start.
//!
//! Mostly one thread starts an actor and another one ends it, for which an allocator takes a lock; and after many have
//! ended it gives their pages back to the kernel, which hands them out again one by one. Together that was a quarter of
//! what the life of an actor cost. So each thread collects cells by their size, and they go from one to the other in batches.

use std::cell::RefCell;
use std::mem::MaybeUninit;
use std::ptr::{self, NonNull};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;

use super::slab::NODE_BYTES;
use super::will_write;

const WORD_BYTES: usize = size_of::<usize>();
/// Cells of fewer words than this are kept.
const SIZES: usize = 64;
const BATCH_CELLS: usize = 128;
/// So much waits for all threads together; what comes then is freed.
const DEPOT_BYTES_MAX: usize = 16 << 20;
/// The cell that is taken so much later is fetched already.
const AHEAD_CELLS: usize = 4;

/// Empty cells of one size.
struct Batch {
    /// Each is an `Arc` as a pointer, of which there is no other handle, and whose value was dropped.
    cells: Vec<NonNull<()>>,
    free: unsafe fn(NonNull<()>),
}

// SAFETY: it is memory that nobody else has, with nothing in it.
unsafe impl Send for Batch {}

impl Drop for Batch {
    fn drop(&mut self) {
        // SAFETY: the function was made for this size, and the cells are not used any more.
        self.cells.drain(..).for_each(|cell| unsafe { (self.free)(cell) });
    }
}

thread_local! {
    static OWN: RefCell<[Option<Batch>; SIZES]> = const { RefCell::new([const { None }; SIZES]) };
}

/// Full batches by size; how many there are of each, to know without the lock; and their bytes.
static DEPOT: Mutex<[Vec<Batch>; SIZES]> = Mutex::new([const { Vec::new() }; SIZES]);
static BATCHES: [AtomicUsize; SIZES] = [const { AtomicUsize::new(0) }; SIZES];
static BYTES: AtomicUsize = AtomicUsize::new(0);

/// Its words, if its memory can be that of any other type with as many.
const fn size<T>() -> Option<usize> {
    let words = size_of::<T>() / WORD_BYTES;
    if align_of::<T>() == WORD_BYTES && words < SIZES { Some(words) } else { None }
}

/// Like `Arc::new`.
#[inline(always)] // Else the value is put together on the stack, and copied.
pub(super) fn make<T>(value: T) -> Arc<T> {
    let cell = match const { size::<T>() }.and_then(take) {
        Some(cell) => cell.cast::<T>().as_ptr(),
        None => Arc::into_raw(Arc::<T>::new_uninit()).cast::<T>().cast_mut(),
    };
    // SAFETY: either way it is the only handle on an `Arc` with the size and the alignment of `T`, and without a value.
    unsafe {
        cell.write(value);
        Arc::from_raw(cell)
    }
}

/// Like `drop`; the memory is kept if this is the last handle.
pub(crate) fn give_back<T>(mut handle: Arc<T>) {
    let Some(size) = const { size::<T>() }.filter(|_| Arc::get_mut(&mut handle).is_some()) else { return };
    let Some(cell) = NonNull::new(Arc::into_raw(handle).cast_mut()) else { return };
    // SAFETY: nobody else has the value, which is not used any more. After a panic in there the memory is lost.
    unsafe { ptr::drop_in_place(cell.as_ptr()) };
    // SAFETY: as `Batch::cells` says; what may be uninitialized is not dropped.
    let free = |cell: NonNull<()>| drop(unsafe { Arc::from_raw(cell.cast::<MaybeUninit<T>>().as_ptr()) });
    let kept = OWN.try_with(|own| {
        let own = &mut own.borrow_mut()[size];
        if let Some(full) = own.take_if(|batch| batch.cells.len() == BATCH_CELLS) {
            deposit(size, full);
        }
        own.get_or_insert_with(|| Batch { cells: Vec::with_capacity(BATCH_CELLS), free })
            .cells
            .push(cell.cast());
    });
    if kept.is_err() {
        free(cell.cast()); // The thread ends.
    }
}

fn take(size: usize) -> Option<NonNull<()>> {
    let taken = OWN.try_with(|own| {
        let own = &mut own.borrow_mut()[size];
        if own.as_ref().is_none_or(|batch| batch.cells.is_empty()) {
            *own = Some(withdraw(size)?);
        }
        let cells = &mut own.as_mut()?.cells;
        if let Some(ahead) = cells.iter().nth_back(AHEAD_CELLS) {
            // The counts of its handles are before it.
            let begin = ahead.addr().get() - 2 * WORD_BYTES;
            (0..3).for_each(|line| will_write(begin + line * NODE_BYTES));
        }
        cells.pop()
    });
    taken.ok().flatten()
}

const fn batch_bytes(size: usize) -> usize {
    BATCH_CELLS * size * WORD_BYTES
}

#[cold]
fn deposit(size: usize, batch: Batch) {
    if BYTES.load(Ordering::Relaxed) < DEPOT_BYTES_MAX {
        let mut depot = DEPOT.lock();
        depot[size].push(batch);
        BATCHES[size].fetch_add(1, Ordering::Relaxed);
        BYTES.fetch_add(batch_bytes(size), Ordering::Relaxed);
    }
}

#[inline]
fn withdraw(size: usize) -> Option<Batch> {
    if BATCHES[size].load(Ordering::Relaxed) == 0 {
        return None;
    }
    let mut depot = DEPOT.lock();
    let batch = depot[size].pop()?;
    BATCHES[size].fetch_sub(1, Ordering::Relaxed);
    BYTES.fetch_sub(batch_bytes(size), Ordering::Relaxed);
    Some(batch)
}

#[cfg(all(test, not(libprocess_loom)))]
mod tests {
    use super::*;

    // Each test has a size that no actor of another one has.

    #[test]
    fn memory_of_the_last_handle_serves_another_type_of_its_size() {
        let held = Arc::new(());
        let first = make((Arc::clone(&held), 1_usize));
        let (at, second) = (Arc::as_ptr(&first).addr(), Arc::clone(&first));
        give_back(first);
        let other = make([2_usize; 2]);
        assert!(Arc::as_ptr(&other).addr() != at && second.1 == 1);
        give_back(second);
        assert_eq!(Arc::strong_count(&held), 1);
        let kept = OWN.with_borrow(|own| own[2].as_ref().map(|batch| batch.cells.len()));
        let third = make([3_usize; 2]);
        assert_eq!((kept, Arc::as_ptr(&third).addr(), *third), (Some(1), at, [3; 2]));
    }

    #[test]
    fn what_one_thread_gives_back_another_takes_up_to_a_bound() {
        const WORDS: usize = SIZES - 1;
        let most = DEPOT_BYTES_MAX / batch_bytes(WORDS) + 1;
        let cells: Vec<_> = (0..2 * most * BATCH_CELLS).map(|number| make([number; WORDS])).collect();
        std::thread::spawn(|| cells.into_iter().for_each(give_back)).join().unwrap();
        let kept = BATCHES[WORDS].load(Ordering::Relaxed);
        assert!((1..=most).contains(&kept), "{kept}");
        let again: Vec<_> = (0..kept * BATCH_CELLS).map(|number| make([number; WORDS])).collect();
        assert_eq!(BATCHES[WORDS].load(Ordering::Relaxed), 0);
        assert!(again.iter().enumerate().all(|(number, cell)| **cell == [number; WORDS]));
    }
}
