//! The asks that the async handler of each actor waits for.

use std::sync::Arc;
use std::task::Poll;

use parking_lot::Mutex;

use crate::Upid;
pub(crate) use crate::future::awaited::current_actor;
use crate::future::awaited::{HandlerPoll, Wait};
use crate::pid::Shared;

/// An actor whose async handlers have waited for asks.
pub(crate) struct Waiter {
    pub(super) identity: usize,
    pub(super) upid: Upid,
    /// If both are locked, this is locked after the state of the detector.
    pub(super) state: Mutex<Waits>,
}

#[derive(Default)]
pub(super) struct Waits {
    /// The waits of the current handler, oldest first.
    pub(super) all: Vec<Wait>,
    /// The number of handlers that have waited and ended. The actor takes no message while this is unchanged.
    pub(super) handlers: u64,
    /// Whether the detector is going to look at this actor.
    pub(super) is_due: bool,
    /// The length at which the waits that are over are removed.
    prune_at: usize,
}

/// Polls an async handler or hook of `actor`, and records the asks that it waits for.
#[inline(always)]
pub(crate) fn in_handler<T>(actor: &Shared, identity: usize, poll: impl FnOnce() -> Poll<T>) -> Poll<T> {
    let handler = HandlerPoll::enter(identity);
    let polled = poll();
    if polled.is_pending() && handler.has_news() {
        publish(actor, identity, &handler);
    }
    polled
}

fn publish(actor: &Shared, identity: usize, handler: &HandlerPoll) {
    let create = || Arc::new(Waiter { identity, upid: actor.upid().clone(), state: Mutex::default() });
    let waiter = actor.waiter().get_or_init(create);
    actor.lifecycle.set_awaits_asks(true);
    let mut waits = waiter.state.lock();
    if waits.all.len() > waits.prune_at {
        waits.all.retain(Wait::is_open);
        waits.prune_at = 2 * waits.all.len();
    }
    handler.move_waits(&mut waits.all);
    let was_due = std::mem::replace(&mut waits.is_due, true);
    drop(waits);
    if !was_due {
        actor.node.deadlocks().watch(&actor.node, waiter);
    }
}

/// Removes the waits of a handler that has ended.
#[inline]
pub(crate) fn end_handler(actor: &Shared) {
    if actor.lifecycle.awaits_asks() {
        end_waits(actor);
    }
}

fn end_waits(actor: &Shared) {
    actor.lifecycle.set_awaits_asks(false);
    let Some(waiter) = actor.waiter().get() else { return };
    let mut waits = waiter.state.lock();
    waits.handlers += 1;
    waits.prune_at = 0;
    let open: Vec<_> = waits.all.drain(..).filter(Wait::is_open).collect();
    waits.all.shrink_to(4);
    let is_due = waits.is_due;
    drop(waits);
    open.iter().for_each(Wait::end); // Outside the lock, because it may drop a reply.
    if !is_due {
        actor.node.deadlocks().forget(waiter);
    }
}
