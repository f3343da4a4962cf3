//! Sending messages through a [`Child`].

use std::sync::Arc;

use super::{Child, Handle, Slot};
use crate::bounded::{Ask, BoundedPid, Capacity, Consumers, Permit, Permits, Refused, Sink};
use crate::future::Probe;
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{AsyncHandler, Context, DeadLetterReason, Future, Node, Pid, Process, Promise};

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

    fn record_ask(&self, probe: &dyn Fn() -> Option<Probe>) {
        if let Some(instance) = self.current() {
            instance.mailbox().0.record_ask(probe);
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

impl<P: Process, H: Handle<P>> Child<P, H> {
    pub(crate) fn sink(&self) -> Arc<dyn Sink<P>> {
        Arc::clone(&self.slot) as _
    }
}

/// Messages go to the current instance. While there is none, they are dropped unless the
/// [mailbox is kept](crate::supervision::ChildSpec::keep_mailbox).
impl<P: Process> Child<P> {
    /// Sends `f` to the child. Returns `false` if it was dropped.
    pub fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> bool {
        match self.direct() {
            Some(pid) => pid.try_tell(f).inspect_err(|_| self.slot.dead_letter()).is_ok(),
            None => {
                self.slot.push_job(None, Wakeup::Pool, Box::new(|body| f(&mut body.process, &mut body.cx)))
            }
        }
    }

    /// Like [`Pid::tell_async`]. Returns `false` if `f` was dropped.
    pub fn tell_async(&self, f: impl AsyncHandler<P, ()>) -> bool {
        self.tell(|_, cx| cx.queue_async(None, f))
    }

    /// [Asks](Pid::ask) the child. The future is abandoned if `f` is dropped or does not return.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Future<R> {
        if let Some(pid) = self.direct() {
            return pid.ask(f);
        }
        let (promise, reply) = Promise::reply();
        self.slot.push_job(
            None,
            Wakeup::Nearby,
            Box::new(|body| promise.set_with(|| f(&mut body.process, &mut body.cx))),
        );
        self.slot.record_ask(&|| reply.probe());
        reply
    }

    /// Like [`Pid::ask_async`].
    pub fn ask_async<R: Send + 'static>(&self, f: impl AsyncHandler<P, R>) -> Future<R> {
        if let Some(pid) = self.direct() {
            return pid.ask_async(f);
        }
        let (promise, reply) = Promise::reply();
        self.slot.push_job(None, Wakeup::Nearby, Box::new(|body| body.cx.queue_async(Some(promise), f)));
        self.slot.record_ask(&|| reply.probe());
        reply
    }

    /// Returns the current instance, unless messages must go through the kept mailbox.
    fn direct(&self) -> Option<Pid<P>> {
        if self.slot.keeps_mailbox() { None } else { self.pid() }
    }
}

/// Messages go to the current instance, within its mailbox limit. While there is none, they are refused unless the
/// [mailbox is kept](crate::supervision::ChildSpec::keep_mailbox).
impl<P: Process> Child<P, BoundedPid<P>> {
    /// Like [`BoundedPid::send`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases, but drops `f` instead of returning it.
    pub fn send<F>(
        &self,
        f: F,
    ) -> impl std::future::Future<Output = Result<(), Refused<()>>> + Send + use<P, F>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        self.sink().send(Box::new(|body| f(&mut body.process, &mut body.cx)))
    }

    /// Like [`BoundedPid::send_async`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases.
    pub fn send_async<F: AsyncHandler<P, ()>>(
        &self,
        f: F,
    ) -> impl std::future::Future<Output = Result<(), Refused<()>>> + Send + use<P, F> {
        self.sink().send(Box::new(|body| body.cx.queue_async(None, f)))
    }

    /// Like [`BoundedPid::ask`].
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Ask<R> {
        self.sink().ask(f)
    }

    /// Like [`BoundedPid::ask_async`].
    pub fn ask_async<R: Send + 'static>(&self, f: impl AsyncHandler<P, R>) -> Ask<R> {
        self.sink().ask_async(f)
    }
}
