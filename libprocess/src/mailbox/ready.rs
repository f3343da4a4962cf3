//! Turns of actors of any type, and futures that can go on, for run queues.

use std::mem::ManuallyDrop;
use std::ptr::NonNull;
use std::sync::Arc;

use async_task::Runnable;

use super::{Cell, Turn};

/// How an actor is run; what all its handles share implements it.
pub(crate) trait Drive<B>: Send + Sync + Sized + 'static {
    /// Where it runs.
    type Place: Host;

    /// Has the actor handle what waits, up to a bound. A turn that comes back goes to the end of
    /// the line.
    fn run(turn: Turn<Self, B>) -> Option<Turn<Self, B>>;

    /// Ends an actor that is not to run any more.
    fn end(turn: Turn<Self, B>);

    /// Where it wants to run.
    fn place(&self) -> &Arc<Self::Place>;
}

/// Where actors and futures run.
pub(crate) trait Host: Send + Sync + Sized + 'static {
    /// Polls a future of this place.
    fn poll(&self, future: Runnable<Arc<Self>>);
}

/// What a run queue holds: the turn of an actor whose type does not matter, or a future that can go on.
///
/// Dropping it ends the actor, or the future.
///
/// It is two plain words, which are passed in registers. An enum of the two is passed in memory, written by words and
/// read in one piece, for which the processor waits.
pub(crate) struct Ready<L: Host> {
    /// Owned, as the type for which `kind` was made.
    at: NonNull<()>,
    kind: &'static Kind<L>,
}

// SAFETY: it is a turn whose body is `Send`, or a `Runnable` whose metadata is `Send` and `Sync`; both are.
unsafe impl<L: Host> Send for Ready<L> {}

/// What can be done with the pointer of a [`Ready`]. The first two take over what it owns.
struct Kind<L: Host> {
    run: unsafe fn(NonNull<()>, &L) -> Option<Ready<L>>,
    end: unsafe fn(NonNull<()>),
    place: unsafe fn(NonNull<()>) -> *const Arc<L>,
    is_actor: bool,
}

/// # Safety
///
/// `at` is what has become of a turn of these types, and is not used any more.
unsafe fn turn<S, B>(at: NonNull<()>) -> Turn<S, B> {
    // SAFETY: as the caller says.
    Turn(unsafe { Arc::from_raw(at.cast().as_ptr()) })
}

impl<S: Drive<B>, B: Send + 'static> From<Turn<S, B>> for Ready<S::Place> {
    #[inline]
    fn from(own: Turn<S, B>) -> Self {
        let kind = &const {
            Kind {
                // SAFETY: the pointer is that from below, and is given up.
                run: |at, _| S::run(unsafe { turn(at) }).map(Self::from),
                // SAFETY: as above.
                end: |at| S::end(unsafe { turn(at) }),
                // SAFETY: the pointer is that from below, which keeps the cell alive.
                place: |at| unsafe { at.cast::<Cell<S, B>>().as_ref() }.shared.place(),
                is_actor: true,
            }
        };
        // SAFETY: no `Arc` is at null.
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
                    // SAFETY: the pointer is that from below, and is given up.
                    place.poll(unsafe { Runnable::from_raw(at) });
                    None
                },
                // SAFETY: as above.
                end: |at| drop(unsafe { Runnable::<Arc<L>>::from_raw(at) }),
                // SAFETY: the pointer is that from below, and stays the owner. The metadata is in the task, not in this
                // handle on it.
                place: |at| ManuallyDrop::new(unsafe { Runnable::<Arc<L>>::from_raw(at) }).metadata(),
                is_actor: false,
            }
        };
        Self { at: future.into_raw(), kind }
    }
}

impl<L: Host> Ready<L> {
    /// Has it run at its place; what comes back goes to the end of the line. The caller holds the place: all that runs
    /// would else write to the one count of its handles.
    #[inline]
    pub(crate) fn run(self, place: &L) -> Option<Self> {
        let ready = ManuallyDrop::new(self);
        // SAFETY: the two belong together, and are not used any more.
        unsafe { (ready.kind.run)(ready.at, place) }
    }

    /// Where it wants to run.
    #[inline]
    pub(crate) fn place(&self) -> &Arc<L> {
        // SAFETY: the two belong together; the handle on the place lives as long as what this owns.
        unsafe { &*(self.kind.place)(self.at) }
    }

    /// What distinguishes an actor from all others while it lives: the address of its cell. None for a future.
    #[inline]
    pub(crate) fn actor(&self) -> Option<usize> {
        self.kind.is_actor.then(|| self.at.addr().get())
    }
}

impl<L: Host> Drop for Ready<L> {
    fn drop(&mut self) {
        // SAFETY: as for `run`.
        unsafe { (self.kind.end)(self.at) }
    }
}
