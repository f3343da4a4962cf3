//! Waiting for one child to start before the next.

use std::sync::Arc;
use std::time::Duration;

use super::{Entry, Supervisor};
use crate::pid::lineage::Lineage;
use crate::pid::{AnyProcess, Start};
use crate::supervision::child::OnAwaited;
use crate::supervision::plan::Key;
use crate::{Context, Exit, FutureError};

/// How long a supervisor holds back its messages for a child that blocks its thread while it starts.
const HOLD_MAX: Duration = Duration::from_secs(1);

impl Entry {
    pub(super) fn has_started(&self) -> bool {
        self.instance.as_ref().and_then(|it| it.shared().transitions()).is_some_and(|it| it.has_started())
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
            supervisor.check_start(cx, key, generation);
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

    /// Acts on the state of a child's start, and does so again whenever that changes.
    fn check_start(&mut self, cx: &mut Context<Self>, key: Key, generation: u64) {
        let Some(instance) = self.current(key, generation).and_then(|entry| entry.instance.clone()) else {
            return;
        };
        let own = cx.weak_pid();
        let check_again = move || {
            if let Some(own) = own.upgrade() {
                own.notify(move |supervisor, cx| supervisor.check_start(cx, key, generation));
            }
        };
        match instance.shared().track_transitions().watch_start(check_again) {
            Start::Running | Start::Waiting => return,
            Start::Overdue(failure) => self.plan.note_overdue(key, &Exit::Failed(failure)),
            Start::Finished(Ok(())) => self.plan.started(key),
            // A nested supervisor keeps running without one of its children.
            Start::Finished(Err(FutureError::Failed(failure))) => {
                self.plan.fail_startup(key, &Exit::Failed(failure));
                self.plan.started(key);
            }
            // The child has exited, which is reported separately.
            Start::Finished(Err(_)) => return,
        }
        self.run(cx);
    }
}
