//! The kinds of handle to an instance of a child.

use std::sync::Arc;

use crate::bounded::{Bound, Bounded, BoundedPid};
use crate::pid::{AnyProcess, ProcessCell};
use crate::{Address, Node, Pid, Process, SpawnError};

/// A handle to one actor instance: a [`Pid`] or a [`BoundedPid`]. This trait is sealed.
pub trait Handle<P: Process>: sealed::Handle + Address<P> + Clone + Send + Sync + 'static {
    /// The type that describes the mailbox limit.
    type Bound: Copy + Send + Sync + 'static;

    /// Spawns an actor with the given id or a generated one. `before` receives the handle before the actor
    /// runs.
    #[doc(hidden)]
    fn spawn(
        node: &Node,
        id: Option<&str>,
        process: P,
        bound: Self::Bound,
        before: impl Fn(Self),
    ) -> Result<Self, SpawnError>;

    /// Returns a handle that bypasses any mailbox limit.
    fn pid(&self) -> Pid<P>;
}

mod sealed {
    pub trait Handle {}

    impl<P> Handle for crate::Pid<P> {}
    impl<P> Handle for crate::bounded::BoundedPid<P> {}
}

impl<P: Process> Handle<P> for Pid<P> {
    type Bound = ();

    fn spawn(
        node: &Node,
        id: Option<&str>,
        process: P,
        (): (),
        before: impl Fn(Self),
    ) -> Result<Self, SpawnError> {
        let entry = |cell: &ProcessCell<P>| {
            before(Self { shared: Arc::clone(cell) });
            Arc::clone(cell)
        };
        Ok(Self { shared: spawn(node, id, process, entry)? })
    }

    fn pid(&self) -> Pid<P> {
        self.clone()
    }
}

impl<P: Process> Handle<P> for BoundedPid<P> {
    type Bound = Bound;

    fn spawn(
        node: &Node,
        id: Option<&str>,
        process: P,
        bound: Bound,
        before: impl Fn(Self),
    ) -> Result<Self, SpawnError> {
        let entry = |cell: &ProcessCell<P>| {
            let bounded = Bounded::new(cell, bound);
            before(Self { bounded: Arc::clone(&bounded) });
            bounded
        };
        Ok(Self { bounded: spawn(node, id, process, entry)? })
    }

    fn pid(&self) -> Pid<P> {
        self.unbounded()
    }
}

fn spawn<P: Process, E: AnyProcess>(
    node: &Node,
    id: Option<&str>,
    process: P,
    entry: impl Fn(&ProcessCell<P>) -> Arc<E>,
) -> Result<Arc<E>, SpawnError> {
    match id {
        Some(id) => node.spawn_named(id, process, entry),
        None => Ok(node.spawn_generated(process, entry)),
    }
}
