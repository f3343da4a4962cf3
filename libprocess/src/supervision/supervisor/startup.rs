//! Waiting for one child to start before the next.

use std::sync::Arc;
use std::time::Duration;

use super::{Entry, Supervisor};
use crate::pid::AnyProcess;
use crate::pid::lineage::Lineage;
use crate::supervision::child::OnAwaited;
use crate::supervision::plan::Key;
use crate::{Context, Exit, FutureError};

/// How long a supervisor holds back its messages for a child that blocks its thread while it starts.
const HOLD_MAX: Duration = Duration::from_secs(1);

impl Entry {
    pub(super) fn start_outcome(&self) -> Option<Result<(), FutureError>> {
        self.instance.as_ref()?.shared().transitions()?.start_outcome()
    }
}

impl Supervisor {
    /// Continues with the plan once `instance` has started.
    ///
    /// The supervisor handles no message until then, unless the start has to wait. Children that start synchronously
    /// therefore appear to start all at once, and a slow one can still ask its supervisor or be shut down.
    pub(super) fn await_start(
        cx: &mut Context<Self>,
        key: Key,
        generation: u64,
        instance: Arc<dyn AnyProcess>,
    ) {
        cx.queue_async(None, async move |supervisor: &mut Self, cx: &mut Context<Self>| {
            let transitions = instance.shared().track_transitions();
            cx.node().clock().timeout(HOLD_MAX, transitions.start_finished_or_waiting()).await;
            if transitions.start_outcome().is_some() {
                return supervisor.child_started(cx, key, generation);
            }
            let own = cx.weak_pid();
            transitions.start_finished().on_any(move |_| {
                if let Some(own) = own.upgrade() {
                    own.notify(move |supervisor, cx| supervisor.child_started(cx, key, generation));
                }
            });
        });
    }

    /// Returns the callback for when a start awaits this child.
    pub(super) fn on_awaited(cx: &Context<Self>, key: Key) -> OnAwaited {
        let own = cx.weak_pid();
        Arc::new(move |waiter| {
            if let Some(own) = own.upgrade() {
                own.notify(move |supervisor, cx| supervisor.child_awaited(cx, key, &waiter));
            }
        })
    }

    /// Starts a child at once if its turn would come only after a start that waits for it.
    fn child_awaited(&mut self, cx: &mut Context<Self>, key: Key, waiter: &Lineage) {
        let waits = |starting| {
            let instance = self.children.get(&starting).and_then(|entry| entry.instance.as_ref());
            instance.is_some_and(|instance| waiter.includes(instance.identity()))
        };
        if self.plan.starting().any(waits) {
            self.plan.start_early(key);
            self.run(cx);
        }
    }

    fn child_started(&mut self, cx: &mut Context<Self>, key: Key, generation: u64) {
        match self.current(key, generation).and_then(|entry| entry.start_outcome()) {
            Some(Ok(())) => {}
            // A nested supervisor keeps running without one of its children.
            Some(Err(FutureError::Failed(failure))) => self.plan.fail_startup(key, &Exit::Failed(failure)),
            // The child has exited, which is reported separately.
            Some(Err(_)) | None => return,
        }
        self.plan.started(key);
        self.run(cx);
    }
}
