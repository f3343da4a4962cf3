//! Queuing of messages, and scheduling of the actor that they wake.
//!
//! | Function | Traced | Dead letter if lost | Used for |
//! |---|---|---|---|
//! | [`tell`], [`push_message`] | yes | yes | messages from users; `tell` also carries the sender's span |
//! | [`notify`] | yes | no | an actor's own timers and callbacks |
//! | [`push`] | no | no | events of the runtime |

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::Wake;

use bytes::Bytes;

use super::{ProcessCell, Shared};
use crate::mailbox::{Cell, Turn};
use crate::runner::{Body, Job};
use crate::runtime::{Wakeup, Work};
use crate::trace::Origin;
use crate::{DeadLetterReason, Process, Upid, trace};

/// The position of a message that has been queued.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pushed {
    /// The actor was idle, and handles it next.
    Woke,
    /// The actor was busy.
    Waits,
}

#[inline]
fn enqueue<const REPORTED: bool, P: Process, F>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    f: F,
) -> Result<Pushed, F>
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    // The work is registered first, so that a test clock cannot settle between the push and the scheduling.
    cell.node.begin_work();
    match cell.push::<REPORTED, F>(f) {
        Ok(Some(turn)) => {
            schedule(cell, turn, wakeup);
            Ok(Pushed::Woke)
        }
        Ok(None) => {
            cell.node.end_work();
            Ok(Pushed::Waits)
        }
        Err(f) => {
            cell.node.end_work();
            Err(f)
        }
    }
}

/// Separate from [`enqueue`] so that it is compiled once for each process type, not for each closure.
fn schedule<P: Process>(cell: &Shared, turn: Turn<Shared, Body<P>>, wakeup: Wakeup) {
    cell.note_ready();
    cell.node.runtime().wake(Work::from(turn), wakeup, P::RUN_ON_CALLER_THREAD);
}

/// Schedules an actor whose async handler is waiting.
pub(super) fn resume<P: Process>(cell: &ProcessCell<P>, wakeup: Wakeup) {
    cell.node.begin_work();
    match cell.resume() {
        Some(turn) => schedule(cell, turn, wakeup),
        None => cell.node.end_work(),
    }
}

impl<P: Process> Wake for Cell<Shared, Body<P>> {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        resume(self, Wakeup::Nearby);
    }
}

/// Enqueues an event, or returns it if the actor has terminated.
#[inline]
pub(crate) fn push<P: Process, F>(cell: &Cell<Shared, Body<P>>, f: F) -> Result<(), F>
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    enqueue::<false, P, F>(cell, Wakeup::Pool, f).map(drop)
}

/// Like [`push`], but reports whether the actor was idle. Returns `None` if it has terminated.
pub(crate) fn push_waking<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    f: impl FnOnce(&mut Body<P>) + Send + 'static,
) -> Option<Pushed> {
    enqueue::<false, P, _>(cell, wakeup, f).ok()
}

/// Enqueues a callback of the actor itself.
#[inline]
pub(crate) fn notify<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    f: impl FnOnce(&mut Body<P>) + Send + 'static,
) {
    if trace::enabled() {
        enqueue_traced::<false, P>(cell, Wakeup::Pool, trace::sender(), Box::new(f));
    } else {
        let _ = push(cell, f);
    }
}

/// Enqueues a closure. Returns `false` if the actor has terminated.
#[inline]
pub(crate) fn tell<P: Process, F>(cell: &Cell<Shared, Body<P>>, wakeup: Wakeup, f: F) -> bool
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    let queued = match trace::sender() {
        None => enqueue::<true, P, F>(cell, wakeup, f).is_ok(),
        sender => enqueue_traced::<true, P>(cell, wakeup, sender, Box::new(f)),
    };
    if !queued {
        cell.dead_letter(DeadLetterReason::Terminated);
    }
    queued
}

/// Enqueues the token of a job that is held in another queue. Returns `false` if the actor has terminated.
pub(crate) fn push_token<const REPORTED: bool, P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    take: impl FnOnce() -> Option<Job<P>> + Send + 'static,
) -> bool {
    let run = move |body: &mut Body<P>| {
        if let Some(job) = take() {
            job(body);
        }
    };
    enqueue::<REPORTED, P, _>(cell, wakeup, run).is_ok()
}

#[cold]
#[inline(never)]
fn enqueue_traced<const REPORTED: bool, P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    sender: Option<Box<Origin>>,
    job: Job<P>,
) -> bool {
    enqueue::<REPORTED, P, _>(cell, wakeup, trace::dispatch(sender, job)).is_ok()
}

/// Enqueues a wire message. Returns `false` if the actor has terminated. `held` is dropped when the message
/// is dequeued.
pub(crate) fn push_message<P: Process, H: Send + 'static>(
    cell: &Cell<Shared, Body<P>>,
    from: Upid,
    name: String,
    bytes: Bytes,
    held: H,
) -> bool {
    cell.extra().messages.fetch_add(1, Ordering::Relaxed);
    let traced_name = trace::enabled().then(|| name.clone());
    let handle = move |body: &mut Body<P>| {
        drop(held);
        body.cx.shared().extra().messages.fetch_sub(1, Ordering::Relaxed);
        let Body { process, cx } = body;
        cx.message(process, &from, &name, &bytes);
    };
    let pushed = match traced_name {
        None => enqueue::<true, P, _>(cell, Wakeup::Pool, handle).is_ok(),
        Some(name) => {
            enqueue::<true, P, _>(cell, Wakeup::Pool, trace::message(&name, Box::new(handle))).is_ok()
        }
    };
    if !pushed {
        cell.extra().messages.fetch_sub(1, Ordering::Relaxed);
        cell.dead_letter(DeadLetterReason::Terminated);
    }
    pushed
}
