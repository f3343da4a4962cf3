//! The asks that async handlers await, recorded for the deadlock detector.
//!
//! The reply to an ask knows its [`Holder`]. When an async handler polls a pending reply, that becomes a [`Wait`].

use std::cell::{Cell, RefCell};
use std::sync::{Arc, Weak};

use super::discard::{Pending, Upstream};
use super::{Failure, Future};

/// The identity of no actor.
const NOBODY: usize = 0;

thread_local! {
    static HANDLER: Cell<Polling> = const { Cell::new(Polling::of(NOBODY)) };
    /// The waits of the polls in progress, innermost last.
    static WAITS: RefCell<Vec<Wait>> = const { RefCell::new(Vec::new()) };
}

/// One poll of an async handler.
#[derive(Clone, Copy)]
struct Polling {
    actor: usize,
    /// Its number of entries in `WAITS`.
    waits: u32,
    /// Whether it has begun or confirmed a wait.
    has_news: bool,
}

impl Polling {
    const fn of(actor: usize) -> Self {
        Self { actor, waits: 0, has_news: false }
    }
}

/// Returns the identity of the actor whose async handler or hook this thread is polling.
pub(crate) fn current_actor() -> Option<usize> {
    Some(HANDLER.get().actor).filter(|actor| *actor != NOBODY)
}

/// A guard that collects the waits of one poll of an async handler.
pub(crate) struct HandlerPoll {
    outer: Polling,
}

impl HandlerPoll {
    #[inline]
    pub(crate) fn enter(actor: usize) -> Self {
        Self { outer: HANDLER.replace(Polling::of(actor)) }
    }

    /// Returns whether the handler has begun or confirmed a wait.
    #[inline]
    pub(crate) fn has_news(&self) -> bool {
        HANDLER.get().has_news
    }

    /// Moves the waits that the handler has begun to `list`.
    pub(crate) fn move_waits(&self, list: &mut Vec<Wait>) {
        let polling = HANDLER.get();
        HANDLER.set(Polling::of(polling.actor));
        WAITS.with_borrow_mut(|waits| list.extend(waits.drain(waits.len() - polling.waits as usize..)));
    }

    #[cold]
    fn end_waits(&self) {
        let mut waits = Vec::new();
        self.move_waits(&mut waits);
        waits.iter().for_each(Wait::end);
    }
}

impl Drop for HandlerPoll {
    #[inline]
    fn drop(&mut self) {
        if HANDLER.get().waits > 0 {
            self.end_waits();
        }
        HANDLER.set(self.outer);
    }
}

/// A queue from which actors take asks.
pub(crate) trait Queue: Send + Sync {
    /// Returns the name of those actors in errors.
    fn label(&self) -> String;
    /// Returns their identities, or none if another actor is going to start.
    fn takers(self: Arc<Self>) -> Vec<usize>;
}

/// What has to make progress for a future to complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holder {
    /// The ask is in the mailbox of this actor.
    Mailbox(usize),
    /// The ask is in the [`Queue`] that its caller knows, or waits for room there.
    Queue,
    /// The async handler of the ask is running on this actor.
    Handler(usize),
    /// No actor holds it. The future may depend on the one that it forwards discard requests to.
    Upstream,
}

/// The detector's knowledge of whether a handler still awaits a future that it has polled.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Evidence {
    Polled,
    /// The future has been woken for no reason, and the handler has not polled it since.
    Challenged,
    Confirmed,
}

/// The part of a future's state that the detector uses.
pub(super) struct Tracking {
    pub(super) holder: Holder,
    /// The actor whose current handler has polled the future last.
    awaiter: usize,
    evidence: Evidence,
}

/// What a poll means to the detector.
pub(super) enum News {
    Began,
    Confirmed,
}

impl Tracking {
    #[inline]
    pub(super) fn new(holder: Holder) -> Self {
        Self { holder, awaiter: NOBODY, evidence: Evidence::Polled }
    }

    /// Records that this thread has polled the pending future.
    #[inline]
    pub(super) fn note_poll(&mut self) -> Option<News> {
        let actor = HANDLER.get().actor;
        let earlier = std::mem::replace(&mut self.awaiter, actor);
        if actor == NOBODY {
            None
        } else if actor != earlier {
            self.evidence = Evidence::Polled;
            Some(News::Began)
        } else if self.evidence == Evidence::Challenged {
            self.evidence = Evidence::Confirmed;
            Some(News::Confirmed)
        } else {
            None
        }
    }

    /// Records that the async handler on this thread produces the outcome.
    pub(super) fn note_handler(&mut self) {
        self.holder = current_actor().map_or(Holder::Upstream, Holder::Handler);
    }
}

/// Reports a poll to the handler on this thread.
pub(super) fn record(news: News, future: Upstream, queue: Option<Weak<dyn Queue>>) {
    let mut polling = HANDLER.get();
    polling.has_news = true;
    if matches!(news, News::Began) {
        polling.waits += 1;
        WAITS.with_borrow_mut(|waits| waits.push(Wait { awaiter: polling.actor, future, queue }));
    }
    HANDLER.set(polling);
}

/// A pending future that an async handler has polled. It keeps nothing alive.
#[derive(Clone)]
pub(crate) struct Wait {
    awaiter: usize,
    future: Upstream,
    queue: Option<Weak<dyn Queue>>,
}

/// The ask that a [`Wait`] depends on.
pub(crate) struct AwaitedAsk {
    reply: Upstream,
    /// Never [`Holder::Upstream`].
    pub(crate) holder: Holder,
    pub(crate) queue: Option<Arc<dyn Queue>>,
    /// Whether the handler has answered a [challenge](Wait::challenge).
    pub(crate) is_confirmed: bool,
}

impl Wait {
    /// Returns whether both the promise and the future exist.
    pub(crate) fn is_open(&self) -> bool {
        self.future.0.strong_count() >= 2
    }

    /// Calls `f` if the future is pending, and nobody else has polled it since the handler did.
    fn inspect<R>(&self, f: impl FnOnce(Pending<'_>) -> R) -> Option<R> {
        self.future.inspect(|future| (future.tracking.awaiter == self.awaiter).then(|| f(future)))?
    }

    /// Returns `None` if the handler does not wait for an ask, or may have ceased to.
    pub(crate) fn ask(&self) -> Option<AwaitedAsk> {
        // A promise can be associated with its own future, so the chain may be endless.
        const LINKS_MAX: usize = 64;
        let evidence = self.inspect(|future| future.tracking.evidence)?;
        if evidence == Evidence::Challenged || !self.is_open() {
            return None;
        }
        let mut reply = self.future.clone();
        let mut queue = self.queue.as_ref().and_then(Weak::upgrade);
        for _ in 0..LINKS_MAX {
            let (holder, upstream) = reply.inspect(|it| (it.tracking.holder, it.discard.only_upstream()))?;
            if holder != Holder::Upstream {
                return Some(AwaitedAsk {
                    reply,
                    holder,
                    queue,
                    is_confirmed: evidence == Evidence::Confirmed,
                });
            }
            reply = upstream?;
            queue = None;
        }
        None
    }

    /// Wakes the future. A handler that still awaits it polls it again, which confirms the wait.
    pub(crate) fn challenge(&self) {
        let tasks = self.inspect(|future| {
            future.tracking.evidence = Evidence::Challenged;
            future.waiters.tasks()
        });
        tasks.into_iter().flatten().for_each(|task| task.wake());
    }

    /// Makes the next cycle that includes this wait need a challenge of its own.
    pub(crate) fn forget_confirmation(&self) {
        self.inspect(|future| future.tracking.evidence = Evidence::Polled);
    }

    /// Records that the handler has ended. It may have stored the future for another one.
    pub(crate) fn end(&self) {
        self.inspect(|future| future.tracking.awaiter = NOBODY);
    }
}

impl AwaitedAsk {
    pub(crate) fn has_started(&self) -> bool {
        matches!(self.holder, Holder::Handler(_))
    }

    /// Makes the actor skip the ask unless it has started. Returns `false` if the ask has moved on.
    pub(crate) fn withdraw(&self) -> bool {
        let withdraw = |reply: Pending<'_>| (reply.tracking.holder == self.holder).then(|| reply.withdraw());
        self.reply.inspect(withdraw).flatten().is_some()
    }

    pub(crate) fn fail(&self, failure: Failure) {
        if let Some(reply) = self.reply.0.upgrade() {
            reply.fail(failure);
        }
    }
}

impl Upstream {
    /// Records that the handler of this reply has returned a future, so that its actor is free again. A handler
    /// that awaits the reply begins a new wait, because that future may depend on another ask.
    pub(crate) fn note_deferred(&self) {
        let tasks = self.inspect(|reply| {
            let earlier = std::mem::replace(reply.tracking, Tracking::new(Holder::Upstream));
            (earlier.awaiter != NOBODY).then(|| reply.waiters.tasks())
        });
        tasks.flatten().into_iter().flatten().for_each(|task| task.wake());
    }
}

impl<T> Future<T> {
    /// Returns whether a poll would complete. Unlike [`Future::state`], this takes no lock.
    #[inline]
    pub(crate) fn has_ended(&self) -> bool {
        self.shared.as_ref().is_none_or(|shared| shared.has_ended())
    }
}
