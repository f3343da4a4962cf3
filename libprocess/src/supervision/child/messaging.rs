//! Sending messages through a [`Child`].

use std::sync::Arc;

use super::{Child, Handle, Slot};
use crate::bounded::{Ask, Capacity, Consumers, Permit, Permits, Sink};
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{Address, Context, DeadLetterReason, Node, Process};

impl<P: Process, H: Handle<P>> Capacity for Slot<P, H> {
    fn name(&self) -> String {
        self.name.clone()
    }

    fn is_closed(&self) -> bool {
        self.state.lock().closed
    }

    fn permits(&self) -> Option<Permits> {
        match self.kept.get() {
            Some(kept) => kept.permits.clone(),
            None => self.current()?.mailbox().0.permits(),
        }
    }

    fn node(&self) -> Option<Node> {
        self.state.lock().node.clone()?.upgrade()
    }

    fn on_adoption(&self, f: Box<dyn FnOnce(&Node) + Send>) {
        let mut state = self.state.lock();
        let Some(node) = state.node.clone() else { return state.on_adoption.push(f) };
        drop(state);
        if let Some(node) = node.upgrade() {
            f(&node);
        }
    }

    fn consumers(self: Arc<Self>) -> Consumers {
        self.current().map_or_else(Consumers::default, |instance| Consumers::only(instance.pid().shared))
    }

    fn note_awaited(&self) {
        Slot::note_awaited(self);
    }

    fn count_refusal(&self) {
        if let Some(instance) = self.current() {
            instance.mailbox().0.count_refusal();
        }
    }
}

impl<P: Process, H: Handle<P>> Sink<P> for Slot<P, H> {
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        if matches!(wakeup, Wakeup::Nearby) && self.keeps_mailbox() {
            Slot::note_awaited(self);
        }
        let accepted = match self.kept.get() {
            Some(kept) => kept.push(permit, wakeup, job),
            None => match self.current() {
                Some(instance) => return instance.mailbox().0.push_job(permit, wakeup, job),
                None => false,
            },
        };
        if !accepted {
            self.dead_letter();
        }
        accepted
    }
}

impl<P, H> Slot<P, H> {
    fn dead_letter(&self) {
        let state = self.state.lock();
        let last = state.node.clone().zip(state.last.clone());
        drop(state);
        if let Some((node, to)) = last.and_then(|(node, to)| Some((node.upgrade()?, to))) {
            node.dead_letter(&to, None, DeadLetterReason::Terminated);
        }
    }
}

/// Messages go to the current instance, within its mailbox limit. While there is none, they are dropped unless the
/// [mailbox is kept](crate::supervision::ChildSpec::keep_mailbox). [`Address`] has further ways to send.
impl<P: Process, H: Handle<P>> Child<P, H> {
    /// Sends `f` to the child. Returns `false` if it was dropped.
    pub fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> bool {
        Address::tell(self, f)
    }

    /// Sends `f` to the child, and returns a [future](Ask) of its result.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Ask<R> {
        Address::ask(self, f)
    }

    pub(crate) fn sink(&self) -> Arc<dyn Sink<P>> {
        Arc::clone(&self.slot) as _
    }
}
