//! Which supervised starts wait for the code that runs on this thread.

use std::cell::RefCell;
use std::sync::Arc;

use super::Transitions;

thread_local! {
    static STARTING: RefCell<Option<Arc<Lineage>>> = const { RefCell::new(None) };
}

/// The identities of an actor and of its supervisors.
pub(crate) struct Lineage {
    pub(super) identity: usize,
    pub(super) supervisor: Option<Arc<Lineage>>,
}

impl Lineage {
    pub(crate) fn includes(&self, identity: usize) -> bool {
        std::iter::successors(Some(self), |actor| actor.supervisor.as_deref())
            .any(|it| it.identity == identity)
    }
}

/// Returns the lineage of the supervised actor whose start is being polled on this thread.
pub(crate) fn starting() -> Option<Arc<Lineage>> {
    STARTING.try_with(|starting| starting.borrow().clone()).ok().flatten()
}

/// A guard for one poll of a start.
pub(crate) struct Starting(Option<Arc<Lineage>>);

pub(crate) fn enter(transitions: &Transitions) -> Starting {
    Starting(STARTING.replace(transitions.lineage()))
}

impl Drop for Starting {
    fn drop(&mut self) {
        STARTING.set(self.0.take());
    }
}
