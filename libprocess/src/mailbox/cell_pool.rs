//! A pool that recycles the allocations of terminated actors.
//!
//! An actor is usually spawned on one thread and freed on another, which makes the allocator take a lock.
//! After many actors terminate, the allocator also returns their pages to the kernel, which later faults them
//! in again one by one. Without the pool, these costs are a quarter of an actor's total lifecycle cost. Each
//! thread therefore collects cells by size, and cells move between threads in batches.

use std::cell::RefCell;
use std::mem::MaybeUninit;
use std::ptr::{self, NonNull};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;

use super::prefetch_for_write;
use super::slab::NODE_BYTES;

const WORD_BYTES: usize = size_of::<usize>();
/// Only cells smaller than this many words are pooled.
const SIZES: usize = 64;
const BATCH_CELLS: usize = 128;
/// The capacity of the global depot. Further batches are freed.
const DEPOT_BYTES_MAX: usize = 16 << 20;
/// The prefetch distance in cells.
const PREFETCH_CELLS: usize = 4;

/// Empty cells of one size.
struct Batch {
    /// Raw pointers to uniquely owned `Arc` allocations whose values have been dropped.
    cells: Vec<NonNull<()>>,
    free: unsafe fn(NonNull<()>),
}

// SAFETY: a batch exclusively owns its memory, which holds no values.
unsafe impl Send for Batch {}

impl Drop for Batch {
    fn drop(&mut self) {
        // SAFETY: `free` was created for this cell size, and the cells are not used afterward.
        self.cells.drain(..).for_each(|cell| unsafe { (self.free)(cell) });
    }
}

thread_local! {
    static OWN: RefCell<[Option<Batch>; SIZES]> = const { RefCell::new([const { None }; SIZES]) };
}

/// Full batches by cell size. `BATCHES` mirrors their counts for lock-free reads, and `BYTES` is their total
/// size.
static DEPOT: Mutex<[Vec<Batch>; SIZES]> = Mutex::new([const { Vec::new() }; SIZES]);
static BATCHES: [AtomicUsize; SIZES] = [const { AtomicUsize::new(0) }; SIZES];
static BYTES: AtomicUsize = AtomicUsize::new(0);

/// Returns the size of `T` in words, if its allocation is interchangeable with others of that size.
const fn size<T>() -> Option<usize> {
    let words = size_of::<T>() / WORD_BYTES;
    if align_of::<T>() == WORD_BYTES && words < SIZES { Some(words) } else { None }
}

/// Like `Arc::new`, but reuses a pooled allocation if possible.
#[inline(always)] // Otherwise the value is built on the stack and copied.
pub(super) fn make<T>(value: T) -> Arc<T> {
    let cell = match const { size::<T>() }.and_then(take) {
        Some(cell) => cell.cast::<T>().as_ptr(),
        None => Arc::into_raw(Arc::<T>::new_uninit()).cast::<T>().cast_mut(),
    };
    // SAFETY: in both cases this is a uniquely owned, uninitialized `Arc` with the size and alignment of `T`.
    unsafe {
        cell.write(value);
        Arc::from_raw(cell)
    }
}

/// Drops `handle`, and pools its allocation if it was the last reference.
pub(crate) fn recycle<T>(mut handle: Arc<T>) {
    let Some(size) = const { size::<T>() }.filter(|_| Arc::get_mut(&mut handle).is_some()) else { return };
    let Some(cell) = NonNull::new(Arc::into_raw(handle).cast_mut()) else { return };
    // SAFETY: the value is uniquely owned and is not used afterward. If its destructor panics, the memory
    // leaks.
    unsafe { ptr::drop_in_place(cell.as_ptr()) };
    // SAFETY: see `Batch::cells`. `MaybeUninit` prevents the value from being dropped again.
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
        free(cell.cast()); // The thread is exiting.
    }
}

fn take(size: usize) -> Option<NonNull<()>> {
    let taken = OWN.try_with(|own| {
        let own = &mut own.borrow_mut()[size];
        if own.as_ref().is_none_or(|batch| batch.cells.is_empty()) {
            *own = Some(withdraw(size)?);
        }
        let cells = &mut own.as_mut()?.cells;
        if let Some(ahead) = cells.iter().nth_back(PREFETCH_CELLS) {
            // The reference counts precede the value.
            let begin = ahead.addr().get() - 2 * WORD_BYTES;
            (0..3).for_each(|line| prefetch_for_write(begin + line * NODE_BYTES));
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

    // Each test uses a cell size that no actor in another test has.

    #[test]
    fn freed_cell_is_reused_for_another_type_of_the_same_size() {
        let held = Arc::new(());
        let first = make((Arc::clone(&held), 1_usize));
        let (at, second) = (Arc::as_ptr(&first).addr(), Arc::clone(&first));
        recycle(first);
        let other = make([2_usize; 2]);
        assert!(Arc::as_ptr(&other).addr() != at && second.1 == 1);
        recycle(second);
        assert_eq!(Arc::strong_count(&held), 1);
        let kept = OWN.with_borrow(|own| own[2].as_ref().map(|batch| batch.cells.len()));
        let third = make([3_usize; 2]);
        assert_eq!((kept, Arc::as_ptr(&third).addr(), *third), (Some(1), at, [3; 2]));
    }

    #[test]
    fn cells_move_between_threads_up_to_the_depot_capacity() {
        const WORDS: usize = SIZES - 1;
        let most = DEPOT_BYTES_MAX / batch_bytes(WORDS) + 1;
        let cells: Vec<_> = (0..2 * most * BATCH_CELLS).map(|number| make([number; WORDS])).collect();
        std::thread::spawn(|| cells.into_iter().for_each(recycle)).join().unwrap();
        let kept = BATCHES[WORDS].load(Ordering::Relaxed);
        assert!((1..=most).contains(&kept), "{kept}");
        let again: Vec<_> = (0..kept * BATCH_CELLS).map(|number| make([number; WORDS])).collect();
        assert_eq!(BATCHES[WORDS].load(Ordering::Relaxed), 0);
        assert!(again.iter().enumerate().all(|(number, cell)| **cell == [number; WORDS]));
    }
}
