//! Which supervised starts and stops wait for the code that runs on this thread.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use super::{AnyProcess, Stage, Transitions};

thread_local! {
    static HOOK: RefCell<Option<(Hook, Arc<Lineage>)>> = const { RefCell::new(None) };
    /// Whether that hook is a keyed actor's. Every ask reads this.
    static IS_KEYED: Cell<bool> = const { Cell::new(false) };
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Hook {
    Start,
    Stop,
}

/// The identities of an actor and of its supervisors.
pub(crate) struct Lineage {
    pub(super) identity: usize,
    pub(super) supervisor: Option<Arc<Lineage>>,
    /// For a keyed actor, a value that is the same for all keys of its `Keyed`.
    pub(crate) keyed: Option<usize>,
}

impl Lineage {
    /// Returns the lineage of a supervisor, which need not have one itself.
    pub(crate) fn of_supervisor(actor: &dyn AnyProcess) -> Arc<Self> {
        let own = actor.shared().transitions().and_then(Transitions::lineage);
        own.unwrap_or_else(|| Arc::new(Self { identity: actor.identity(), supervisor: None, keyed: None }))
    }

    pub(crate) fn identities(&self) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(self), |actor| actor.supervisor.as_deref()).map(|actor| actor.identity)
    }

    pub(crate) fn includes(&self, identity: usize) -> bool {
        self.identities().any(|it| it == identity)
    }

    /// Returns the identity of the top supervisor.
    pub(crate) fn root(&self) -> usize {
        self.identities().last().unwrap_or(self.identity)
    }

    pub(crate) fn supervisor(&self) -> Option<usize> {
        self.identities().nth(1)
    }
}

fn current(wanted: Hook) -> Option<Arc<Lineage>> {
    let (hook, lineage) = HOOK.try_with(|current| current.borrow().clone()).ok().flatten()?;
    (hook == wanted).then_some(lineage)
}

/// Returns the lineage of the supervised actor whose start is being polled on this thread.
pub(crate) fn starting() -> Option<Arc<Lineage>> {
    current(Hook::Start)
}

/// The same for `on_stop`.
pub(crate) fn stopping() -> Option<Arc<Lineage>> {
    current(Hook::Stop)
}

/// Returns whether the start or the stop of a keyed actor is being polled on this thread.
#[inline]
pub(crate) fn is_in_keyed_hook() -> bool {
    IS_KEYED.get()
}

/// A guard for one poll of a hook.
pub(crate) struct Entered {
    outer: Option<(Hook, Arc<Lineage>)>,
    was_keyed: bool,
}

/// Returns `None` if an actor in this stage neither starts nor stops.
pub(crate) fn enter(transitions: &Transitions, stage: Stage) -> Option<Entered> {
    let hook = match stage {
        Stage::New | Stage::Initializing | Stage::Starting => Hook::Start,
        Stage::Stopping => Hook::Stop,
        Stage::Running | Stage::Stopped => return None,
    };
    let lineage = transitions.lineage();
    let was_keyed = IS_KEYED.replace(lineage.as_ref().is_some_and(|it| it.keyed.is_some()));
    Some(Entered { outer: HOOK.replace(lineage.map(|it| (hook, it))), was_keyed })
}

impl Drop for Entered {
    fn drop(&mut self) {
        IS_KEYED.set(self.was_keyed);
        HOOK.set(self.outer.take());
    }
}
