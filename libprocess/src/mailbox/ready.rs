//! Type-erased run queue entries: runnable actors and futures.

use std::any::TypeId;
use std::mem::ManuallyDrop;
use std::ptr::NonNull;
use std::sync::Arc;

use async_task::Runnable;

use super::{Cell, Turn};

/// The interface for running an actor, implemented by the state that its handles share.
pub(crate) trait Drive<B>: Send + Sync + Sized + 'static {
    /// The runtime that the actor runs on.
    type Place: Host;

    /// Handles a limited number of queued messages. A returned turn goes to the back of the run queue.
    fn run(turn: Turn<Self, B>) -> Option<Turn<Self, B>>;

    /// Terminates an actor that will not be run again.
    fn end(turn: Turn<Self, B>);

    /// Returns the runtime that the actor belongs to.
    fn place(&self) -> &Arc<Self::Place>;
}

/// A runtime that hosts actors and futures.
pub(crate) trait Host: Send + Sync + Sized + 'static {
    /// Polls a future that belongs to this runtime.
    fn poll(&self, future: Runnable<Arc<Self>>);
}

/// A run queue entry: the type-erased turn of an actor, or a runnable future.
///
/// Dropping it terminates the actor or cancels the future.
///
/// It consists of two plain words so that it is passed in registers. An enum would be passed in memory,
/// written word by word and read as a whole, which stalls the CPU.
pub(crate) struct Ready<L: Host> {
    /// An owning pointer to the type that `kind` was created for.
    at: NonNull<()>,
    kind: &'static Kind<L>,
}

// SAFETY: this is either a turn whose body is `Send` or a `Runnable` whose metadata is `Send` and `Sync`.
// Both are `Send`.
unsafe impl<L: Host> Send for Ready<L> {}

/// The vtable of a [`Ready`]. `run` and `end` take ownership of the pointer.
struct Kind<L: Host> {
    run: unsafe fn(NonNull<()>, &L) -> Option<Ready<L>>,
    end: unsafe fn(NonNull<()>),
    place: unsafe fn(NonNull<()>) -> *const Arc<L>,
    /// The type of an actor's body.
    body: Option<TypeId>,
}

/// # Safety
///
/// `at` must have been created from a turn of these types, and must not be used afterward.
unsafe fn turn<S, B>(at: NonNull<()>) -> Turn<S, B> {
    // SAFETY: guaranteed by the caller.
    Turn(unsafe { Arc::from_raw(at.cast().as_ptr()) })
}

impl<S: Drive<B>, B: Send + 'static> From<Turn<S, B>> for Ready<S::Place> {
    #[inline]
    fn from(own: Turn<S, B>) -> Self {
        let kind = &const {
            Kind {
                // SAFETY: this is the pointer created below, and the call consumes it.
                run: |at, _| S::run(unsafe { turn(at) }).map(Self::from),
                // SAFETY: as above.
                end: |at| S::end(unsafe { turn(at) }),
                // SAFETY: this is the pointer created below, which keeps the cell alive.
                place: |at| unsafe { at.cast::<Cell<S, B>>().as_ref() }.shared.place(),
                body: Some(TypeId::of::<B>()),
            }
        };
        // SAFETY: an `Arc` pointer is never null.
        let at = unsafe { NonNull::new_unchecked(Arc::into_raw(own.into_cell()).cast_mut()) };
        Self { at: at.cast(), kind }
    }
}

impl<L: Host> From<Runnable<Arc<L>>> for Ready<L> {
    #[inline]
    fn from(future: Runnable<Arc<L>>) -> Self {
        let kind = &const {
            Kind {
                run: |at, place: &L| {
                    // SAFETY: this is the pointer created below, and the call consumes it.
                    place.poll(unsafe { Runnable::from_raw(at) });
                    None
                },
                // SAFETY: as above.
                end: |at| drop(unsafe { Runnable::<Arc<L>>::from_raw(at) }),
                // SAFETY: this is the pointer created below, and it retains ownership. The metadata lives in
                // the task, not in this temporary handle.
                place: |at| ManuallyDrop::new(unsafe { Runnable::<Arc<L>>::from_raw(at) }).metadata(),
                body: None,
            }
        };
        Self { at: future.into_raw(), kind }
    }
}

impl<L: Host> Ready<L> {
    /// Runs the entry. A returned entry goes to the back of the run queue. The caller supplies the runtime,
    /// because cloning it for each run would contend on its reference count.
    #[inline]
    pub(crate) fn run(self, place: &L) -> Option<Self> {
        let ready = ManuallyDrop::new(self);
        // SAFETY: `kind` matches `at`, and neither is used afterward.
        unsafe { (ready.kind.run)(ready.at, place) }
    }

    /// Returns the runtime that the entry belongs to.
    #[inline]
    pub(crate) fn place(&self) -> &Arc<L> {
        // SAFETY: `kind` matches `at`, and the runtime handle lives as long as the object that `at` owns.
        unsafe { &*(self.kind.place)(self.at) }
    }

    /// Returns the address of the actor's cell, which is unique while the actor lives, or `None` for a
    /// future.
    #[inline]
    pub(crate) fn actor(&self) -> Option<usize> {
        self.kind.body.map(|_| self.at.addr().get())
    }

    /// Returns the type of the actor's body, or `None` for a future.
    #[inline]
    pub(crate) fn body_type(&self) -> Option<TypeId> {
        self.kind.body
    }
}

impl<L: Host> Drop for Ready<L> {
    fn drop(&mut self) {
        // SAFETY: as in `run`.
        unsafe { (self.kind.end)(self.at) }
    }
}
