//! The common interface of unbounded, bounded and supervised mailboxes.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;

use super::{Ask, MailboxFull, Permit, Permits, Refused};
use crate::address::Ticket;
use crate::future::Probe;
use crate::mailbox::Cell;
use crate::pid::{AnyProcess, Shared, tell};
use crate::runner::{Body, Job};
use crate::runtime::{Wakeup, poll_budget};
use crate::{AsyncHandler, Context, DeadLetterReason, Failure, FutureError, Node, Process, Promise, Upid};

/// The part of a mailbox's interface that does not depend on the actor's type.
pub(crate) trait Capacity: Send + Sync {
    /// Returns the name of the actor, for errors.
    fn name(&self) -> String;
    /// Returns the key of a keyed actor, as `Debug` prints it.
    fn key(&self) -> Option<String> {
        None
    }
    /// Returns the number of messages that wait outside any actor's mailbox.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // Only an HTTP endpoint uses it.
    fn backlog(&self) -> usize {
        0
    }
    /// Records that the code on this thread is going to wait for a supervised actor.
    fn note_awaited(&self) {}
    /// Records that the caller has withdrawn a queued ask.
    fn note_withdrawn(&self) {}
    /// Returns `true` if the mailbox will never accept a message again.
    fn is_closed(&self) -> bool;
    /// Returns the semaphore from which each message needs a permit, if there is one.
    fn permits(&self) -> Option<Permits> {
        None
    }
    fn count_refusal(&self) {}
    /// Records an ask for [`watch_asks`](crate::NodeBuilder::watch_asks).
    fn record_ask(&self, _probe: &dyn Fn() -> Option<Probe>) {}
    /// Returns the actor's node. It is unknown for a child that no supervisor has adopted yet.
    fn node(&self) -> Option<Node>;
    /// Calls `f` when such a child is adopted.
    fn on_adoption(&self, _f: Box<dyn FnOnce(&Node) + Send>) {}
    fn consumers(self: Arc<Self>) -> Consumers;
    /// Returns the reason why queued messages were last dropped, if no actor could be started for them.
    fn start_failure(&self) -> Option<Failure> {
        None
    }
}

/// Queues a message, and returns whether it was accepted.
pub(crate) type Push = Box<dyn FnOnce(Option<Permit>) -> bool + Send>;

/// The actors that take messages from a mailbox.
#[derive(Default)]
pub(crate) struct Consumers {
    pub(crate) running: Vec<Arc<dyn AnyProcess>>,
    /// Whether others are going to start, even if none of these makes progress.
    pub(crate) expects_more: bool,
}

impl Consumers {
    pub(crate) fn only(actor: Arc<dyn AnyProcess>) -> Self {
        Self { running: vec![actor], expects_more: false }
    }
}

/// A mailbox that accepts boxed jobs.
pub(crate) trait Sink<P>: Capacity {
    /// Queues a job, which holds its permit until it starts. Returns `false` if the job was dropped.
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool;

    /// Queues an ask that its caller can withdraw.
    fn push_ask(&self, permit: Option<Permit>, ticket: Arc<Ticket>, job: Job<P>) -> bool
    where
        P: Process,
    {
        self.push_job(None, Wakeup::Nearby, ticket.guard(permit, job))
    }
}

impl dyn Capacity {
    /// Reserves space for one message without waiting.
    pub(crate) fn try_reserve(&self) -> Result<Option<Permit>, Refused<()>> {
        self.permits().map(|permits| permits.take().ok_or_else(|| self.refusal())).transpose()
    }

    /// Like `try_reserve`, for a message that becomes a dead letter if there is no space.
    pub(crate) fn reserve_for_tell(&self) -> Option<Option<Permit>> {
        let reason = match self.try_reserve() {
            Ok(permit) => return Some(permit),
            Err(Refused::Full(())) => DeadLetterReason::MailboxFull,
            Err(Refused::Ended) => DeadLetterReason::Terminated,
        };
        let (node, name) = (self.node()?, self.name());
        let to = name.parse().unwrap_or_else(|_| Upid::new(&name, node.address()));
        node.keyed_dead_letter(&to, self.key().as_deref(), reason);
        None
    }

    /// Reserves space for one message, waiting if that is the mailbox's policy.
    pub(crate) async fn reserve(&self) -> Result<Option<Permit>, Refused<()>> {
        let Some(permits) = self.permits() else {
            poll_fn(|cx| poll_budget(cx)).await;
            return Ok(None);
        };
        permits.wait().await.map(Some).ok_or_else(|| self.refusal())
    }

    /// Waits for capacity and queues an ask with `push`. A graceful shutdown waits for it in the meantime.
    pub(crate) async fn deliver(&self, push: Push) -> Result<(), Refused<()>> {
        let push = match self.deliver_now(push) {
            Ok(delivered) => return delivered,
            Err(push) => push,
        };
        let node = self.node();
        let _in_flight = node.as_ref().map(Node::in_flight);
        if push(self.reserve().await?) {
            return Ok(());
        }
        if let Some(node) = &node {
            node.note_abandoned_work();
        }
        Err(Refused::Ended)
    }

    /// Like `deliver`, but returns `push` if the mailbox is full.
    pub(crate) fn deliver_now(&self, push: Push) -> Result<Result<(), Refused<()>>, Push> {
        let permit = match self.permits().map(|permits| permits.take()) {
            Some(None) => return Err(push),
            permit => permit.flatten(),
        };
        Ok(if push(permit) { Ok(()) } else { Err(Refused::Ended) })
    }

    pub(super) fn refusal(&self) -> Refused<()> {
        if self.is_closed() {
            return Refused::Ended;
        }
        self.count_refusal();
        Refused::Full(())
    }

    /// Converts a refusal to the error of an ask.
    pub(crate) fn ask_error(&self, refused: Refused<()>) -> FutureError {
        match refused {
            Refused::Full(()) => FutureError::Failed(MailboxFull(self.name()).into()),
            Refused::Ended => FutureError::Abandoned,
        }
    }
}

impl<P: Process> dyn Sink<P> {
    /// Waits for capacity and queues a job.
    pub(crate) fn send(
        self: Arc<Self>,
        job: Job<P>,
    ) -> Pin<Box<dyn Future<Output = Result<(), Refused<()>>> + Send>> {
        Box::pin(async move {
            let permit = <dyn Capacity>::reserve(&*self).await?;
            if self.push_job(permit, Wakeup::Pool, job) { Ok(()) } else { Err(Refused::Ended) }
        })
    }

    pub(crate) fn tell(&self, job: Job<P>) -> bool {
        <dyn Capacity>::reserve_for_tell(self).is_some_and(|permit| self.push_job(permit, Wakeup::Pool, job))
    }

    /// Like [`Sink::ask_with`], but queues the job at once if there is space.
    pub(crate) fn ask_now<R: Send + 'static>(
        self: Arc<Self>,
        reply: crate::Future<R>,
        job: Job<P>,
    ) -> Ask<R> {
        Ask::begin(Arc::clone(&self) as _, reply, self.pusher(job))
    }

    fn pusher(self: Arc<Self>, job: Job<P>) -> Push {
        Box::new(move |permit| self.push_job(permit, Wakeup::Nearby, job))
    }

    pub(crate) fn ask<R: Send + 'static>(
        self: Arc<Self>,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Ask<R> {
        let (promise, reply) = Promise::reply();
        self.ask_with(reply, Box::new(|body| promise.set_with(|| f(&mut body.process, &mut body.cx))))
    }

    pub(crate) fn ask_async<R: Send + 'static>(self: Arc<Self>, f: impl AsyncHandler<P, R>) -> Ask<R> {
        let (promise, reply) = Promise::reply();
        self.ask_with(reply, Box::new(|body| body.cx.queue_async(Some(promise), f)))
    }

    fn ask_with<R: Send + 'static>(self: Arc<Self>, reply: crate::Future<R>, job: Job<P>) -> Ask<R> {
        Ask::new(Arc::clone(&self) as _, reply, move |permit| self.push_job(permit, Wakeup::Nearby, job))
    }
}

impl<P: Process> Capacity for Cell<Shared, Body<P>> {
    fn name(&self) -> String {
        self.upid().to_string()
    }

    fn is_closed(&self) -> bool {
        Cell::is_closed(self)
    }

    fn record_ask(&self, probe: &dyn Fn() -> Option<Probe>) {
        if let Some(asks) = self.node.asks()
            && let Some(probe) = probe()
        {
            asks.note(self, probe);
        }
    }

    fn node(&self) -> Option<Node> {
        Some(self.node.clone())
    }

    fn consumers(self: Arc<Self>) -> Consumers {
        Consumers::only(self)
    }
}

impl<P: Process> Sink<P> for Cell<Shared, Body<P>> {
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        tell(self, wakeup, move |body: &mut Body<P>| {
            drop(permit);
            job(body);
        })
    }
}
