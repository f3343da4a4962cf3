//! Suspension of a turn while an async handler waits.
//!
//! The cell is the handler's waker, so waiting needs no task and no allocation. A suspended turn is stored in
//! the cell, and the first wakeup takes it. A wakeup during a poll makes the following suspension fail.

use std::mem::ManuallyDrop;
use std::ptr;
use std::sync::Arc;
use std::task::{Wake, Waker};

use super::sync::Ordering;
use super::{BodyRef, Cell, Inbox, Turn};

/// The turn is not suspended, and there has been no wakeup since the last poll began.
pub(super) const ACTIVE: u8 = 0;
const WOKEN: u8 = 1;
/// The cell holds the turn and its reference.
const SUSPENDED: u8 = 2;

impl<S, B> Turn<S, B> {
    /// Releases the thread until the actor is [resumed](Cell::resume). Messages do not resume it.
    ///
    /// # Errors
    ///
    /// Returns the turn if there has been a wakeup since [`Cell::clear_wakeup`].
    pub(crate) fn suspend(self) -> Result<(), Self> {
        let cell = Arc::into_raw(self.into_cell());
        // SAFETY: the reference keeps the cell alive until the exchange succeeds, which hands the reference over
        // and publishes everything that the turn owns. If the exchange fails, this thread still owns both.
        unsafe {
            match (*cell).wakeup.compare_exchange(ACTIVE, SUSPENDED, Ordering::Release, Ordering::Relaxed) {
                Ok(_) => Ok(()),
                Err(_) => Err(Self(Arc::from_raw(cell))),
            }
        }
    }

    /// Calls `f` with the [parts](Turn::parts) and the actor's waker, without touching the reference count.
    #[inline]
    pub(crate) fn with_waker<R>(&mut self, f: impl FnOnce(Inbox<'_, S, B>, BodyRef<'_, B>, &Waker) -> R) -> R
    where
        Cell<S, B>: Wake + Send + Sync + 'static,
    {
        // SAFETY: the copy is never dropped, and the turn keeps the cell alive while it is borrowed.
        let waker = ManuallyDrop::new(Waker::from(unsafe { ptr::read(&self.0) }));
        let (inbox, body) = self.parts();
        f(inbox, body, &waker)
    }
}

impl<S, B> Cell<S, B> {
    /// Consumes earlier wakeups. The holder of the turn calls this before it polls the handler.
    #[inline]
    pub(crate) fn clear_wakeup(&self) {
        // A wakeup that this load misses makes `suspend` fail.
        if self.wakeup.load(Ordering::Relaxed) == WOKEN {
            self.wakeup.swap(ACTIVE, Ordering::Acquire);
        }
    }

    /// Records a wakeup. If this returns a turn, the caller must run or schedule the actor.
    pub(crate) fn resume(self: &Arc<Self>) -> Option<Turn<S, B>> {
        let was_suspended = self.wakeup.swap(WOKEN, Ordering::AcqRel) == SUSPENDED;
        // SAFETY: leaving the suspended state transfers the turn and its reference to this thread.
        was_suspended.then(|| Turn(unsafe { ptr::read(self) }))
    }
}
