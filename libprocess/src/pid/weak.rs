//! Weak handles.

use std::fmt;
use std::sync::{Arc, Weak};

use super::{Pid, ProcessCell, Shared};
use crate::mailbox::Cell;
use crate::runner::Body;

/// A weak handle to an actor, created by [`Pid::downgrade`].
///
/// No handle keeps an actor running, but a [`Pid`] keeps its node in memory. A weak handle does not, which
/// suits caches and registries that outlive the actor.
#[doc(alias("WeakActorRef", "WeakAddr"))]
pub struct WeakPid<P>(Weak<Cell<Shared, Body<P>>>);

impl<P> WeakPid<P> {
    pub(crate) fn of(cell: &ProcessCell<P>) -> Self {
        Self(Arc::downgrade(cell))
    }

    /// Returns a handle to the actor, or `None` if it has terminated.
    pub fn upgrade(&self) -> Option<Pid<P>> {
        self.0.upgrade().filter(|shared| !shared.is_closed()).map(|shared| Pid { shared })
    }
}

impl<P> Clone for WeakPid<P> {
    fn clone(&self) -> Self {
        Self(Weak::clone(&self.0))
    }
}

impl<P> fmt::Debug for WeakPid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("WeakPid").field(&self.upgrade()).finish()
    }
}
