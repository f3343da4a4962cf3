//! The common interface of unbounded, bounded and supervised mailboxes.

use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;

use super::{Ask, MailboxFull, Permit, Permits, Refused};
use crate::address::Ticket;
use crate::future::awaited::Queue;
use crate::mailbox::Cell;
use crate::pid::{AnyProcess, Shared, tell};
use crate::runner::{Body, Job};
use crate::runtime::{Wakeup, poll_budget};
use crate::{DeadLetterReason, FutureError, Node, Process, Upid};

/// The part of a mailbox's interface that does not depend on the actor's type.
pub(crate) trait Capacity: Queue {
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
    /// Records an ask without a timeout that waits for capacity.
    fn note_waiting(&self, _ticket: &Arc<Ticket>) {}
    /// Records that the caller has withdrawn a queued ask.
    fn note_withdrawn(&self) {}
    /// Returns `true` if the mailbox will never accept a message again.
    fn is_closed(&self) -> bool;
    /// Returns the semaphore from which each message needs a permit, if there is one.
    fn permits(&self) -> Option<Permits> {
        None
    }
    fn count_refusal(&self) {}
    /// Returns the actor's node. It is unknown for a child that no supervisor has adopted yet.
    fn node(&self) -> Option<Node>;
    /// Calls `f` when such a child is adopted.
    fn on_adoption(&self, _f: Box<dyn FnOnce(&Node) + Send>) {}
    fn consumers(self: Arc<Self>) -> Consumers;
}

impl<T: Capacity> Queue for T {
    fn label(&self) -> String {
        self.name()
    }

    fn takers(self: Arc<Self>) -> Vec<usize> {
        let Consumers { running, expects_more } = self.consumers();
        if expects_more { Vec::new() } else { running.iter().map(|actor| actor.identity()).collect() }
    }
}

/// The place for one message, which is `None` if the mailbox needs no permits, or the refusal.
pub(crate) type Reservation = Result<Option<Permit>, Refused<()>>;

/// A message that waits for capacity.
pub(crate) type Sending = Pin<Box<dyn Future<Output = Result<(), Refused<()>>> + Send>>;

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

    /// Returns the mailbox for the next message, if this one only chooses among unbounded others.
    fn choose(&self) -> Option<Arc<dyn Sink<P>>> {
        None
    }

    /// Returns whether an ask without a timeout also goes through [`Sink::push_ask`].
    fn wants_tickets(&self) -> bool {
        false
    }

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
    pub(crate) fn try_reserve(&self) -> Reservation {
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
    pub(crate) async fn reserve(&self) -> Reservation {
        let Some(permits) = self.permits() else {
            poll_fn(|cx| poll_budget(cx)).await;
            return Ok(None);
        };
        if let Some(permit) = permits.wait().await {
            return Ok(Some(permit));
        }
        // A loop that retries at once must let the actor run.
        poll_fn(|cx| poll_budget(cx)).await;
        tokio::task::coop::consume_budget().await;
        Err(self.refusal())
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
            node.note_abandoned_work(&"a message that waited for a place in a mailbox");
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

    /// Returns the error of an ask that this mailbox has rejected.
    pub(super) fn full_error(&self) -> FutureError {
        FutureError::Failed(MailboxFull(self.name()).into())
    }
}

impl<P: Process> dyn Sink<P> {
    /// Waits for capacity and queues a job.
    pub(crate) fn send(self: Arc<Self>, job: Job<P>) -> Sending {
        Box::pin(async move {
            let permit = <dyn Capacity>::reserve(&*self).await?;
            if self.push_job(permit, Wakeup::Pool, job) { Ok(()) } else { Err(Refused::Ended) }
        })
    }

    pub(crate) fn tell(&self, job: Job<P>) -> bool {
        <dyn Capacity>::reserve_for_tell(self).is_some_and(|permit| self.push_job(permit, Wakeup::Pool, job))
    }

    /// Queues a job that completes `reply`, at once if there is space.
    pub(crate) fn ask<R>(self: Arc<Self>, reply: crate::Future<R>, job: Job<P>) -> Ask<R> {
        match self.permits().map(|permits| permits.take()) {
            Some(None) => {
                let ticket = self.wants_tickets().then(Arc::<Ticket>::default);
                if let Some(ticket) = &ticket {
                    self.note_waiting(ticket);
                }
                let (sink, own_ticket) = (Arc::clone(&self), ticket.clone());
                Ask::send(
                    self,
                    reply,
                    ticket,
                    Box::new(move |permit| sink.push_any_ask(permit, own_ticket, job)),
                )
            }
            permit => self.ask_reserved(Ok(permit.flatten()), reply, job),
        }
    }

    /// Like `ask`, in a place that has been reserved or refused.
    pub(crate) fn ask_reserved<R>(
        self: Arc<Self>,
        reserved: Reservation,
        reply: crate::Future<R>,
        job: Job<P>,
    ) -> Ask<R> {
        let sink = self.choose().unwrap_or(self);
        let ticket = sink.wants_tickets().then(Arc::<Ticket>::default);
        let sent = reserved.and_then(|permit| {
            sink.push_any_ask(permit, ticket.clone(), job).then_some(()).ok_or(Refused::Ended)
        });
        Ask::sent(sink, reply, ticket, sent)
    }

    fn push_any_ask(&self, permit: Option<Permit>, ticket: Option<Arc<Ticket>>, job: Job<P>) -> bool {
        match ticket {
            Some(ticket) => self.push_ask(permit, ticket, job),
            None => self.push_job(permit, Wakeup::Nearby, job),
        }
    }
}

impl<P: Process> Capacity for Cell<Shared, Body<P>> {
    fn name(&self) -> String {
        self.upid().to_string()
    }

    fn is_closed(&self) -> bool {
        Cell::is_closed(self)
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
