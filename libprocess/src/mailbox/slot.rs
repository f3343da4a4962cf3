//! A single-value slot that only its owner can fill and that other threads can steal from.

use std::marker::PhantomData;
use std::mem::MaybeUninit;
use std::sync::Arc;

use super::sync::{AtomicU8, Ordering, UnsafeCell};

/// The slot is empty, and the owner may write to it.
const EMPTY: u8 = 0;
/// The slot holds a value. The thread that changes this state takes ownership of the value.
const FULL: u8 = 1;
/// A stealer is reading the value.
const STEALING: u8 = 2;

struct Slot<T> {
    state: AtomicU8,
    value: UnsafeCell<MaybeUninit<T>>,
}

// SAFETY: the value moves between threads, and only one thread accesses it at a time: the owner while the
// state is EMPTY, or the thread that changed the state from FULL.
unsafe impl<T: Send> Sync for Slot<T> {}
// SAFETY: as above.
unsafe impl<T: Send> Send for Slot<T> {}

impl<T> Drop for Slot<T> {
    fn drop(&mut self) {
        if self.state.load(Ordering::Acquire) == FULL {
            // SAFETY: access is exclusive during drop, and FULL means that the value is initialized.
            self.value.with_mut(|value| unsafe { (*value).assume_init_drop() });
        }
    }
}

/// The owner's handle, used by one thread at a time.
pub(crate) struct Owner<T> {
    slot: Arc<Slot<T>>,
    _one_thread: PhantomData<*const ()>,
}

// SAFETY: it may move between threads, but it is neither `Sync` nor `Clone`, so only one thread uses it at a
// time.
unsafe impl<T: Send> Send for Owner<T> {}

/// The handle that other threads use to steal the value.
pub(crate) struct Stealer<T>(Arc<Slot<T>>);

/// Creates an empty slot.
pub(crate) fn slot<T: Send>() -> (Owner<T>, Stealer<T>) {
    let slot = Slot { state: AtomicU8::new(EMPTY), value: UnsafeCell::new(MaybeUninit::uninit()) };
    let slot = Arc::new(slot);
    (Owner { slot: Arc::clone(&slot), _one_thread: PhantomData }, Stealer(slot))
}

impl<T> Owner<T> {
    /// Stores a value, or returns it if the slot is not empty.
    #[inline]
    pub(crate) fn put(&self, value: T) -> Result<(), T> {
        // Acquire pairs with the release in `steal`, which has finished reading the previous value.
        if self.slot.state.load(Ordering::Acquire) != EMPTY {
            return Err(value);
        }
        // SAFETY: only the owner, on a single thread, changes the state from EMPTY, so access is exclusive.
        // There is no previous value to leak.
        self.slot.value.with_mut(|place| unsafe { (*place).write(value) });
        self.slot.state.store(FULL, Ordering::Release);
        Ok(())
    }

    /// Takes the value, unless the slot is empty or the value was stolen.
    #[inline]
    pub(crate) fn take(&self) -> Option<T> {
        if self.slot.state.load(Ordering::Relaxed) != FULL {
            return None;
        }
        self.slot.state.compare_exchange(FULL, EMPTY, Ordering::Acquire, Ordering::Relaxed).ok()?;
        // SAFETY: FULL meant that the value is initialized, and the exchange transferred ownership of it.
        // Only the owner, which is this thread, could write another one.
        Some(self.slot.value.with_mut(|place| unsafe { (*place).assume_init_read() }))
    }
}

impl<T> Stealer<T> {
    /// Steals the value, if there is one.
    pub(crate) fn steal(&self) -> Option<T> {
        self.0.state.compare_exchange(FULL, STEALING, Ordering::Acquire, Ordering::Relaxed).ok()?;
        // SAFETY: FULL meant that the value is initialized, and the exchange transferred ownership of it.
        // Nothing writes to the slot while the state is LEAVING.
        let value = self.0.value.with_mut(|place| unsafe { (*place).assume_init_read() });
        self.0.state.store(EMPTY, Ordering::Release);
        Some(value)
    }
}

#[cfg(all(test, not(libprocess_loom)))]
mod tests {
    use super::*;

    #[test]
    fn value_is_taken_once_and_dropped_with_the_slot() {
        let (owner, thief) = slot();
        let value = Arc::new(7);
        assert!(owner.take().is_none());
        owner.put(Arc::clone(&value)).unwrap();
        assert!(owner.put(Arc::new(8)).is_err());
        assert_eq!(thief.steal().as_deref(), Some(&7));
        assert!(owner.take().is_none() && thief.steal().is_none());
        owner.put(Arc::clone(&value)).unwrap();
        assert_eq!(owner.take().as_deref(), Some(&7));
        owner.put(Arc::clone(&value)).unwrap();
        drop((owner, thief));
        assert_eq!(Arc::strong_count(&value), 1);
    }
}
