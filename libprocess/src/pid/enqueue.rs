//! Queuing of messages, and scheduling of the actor that they wake.
//!
//! | Function | Traced | Dead letter if lost | Used for |
//! |---|---|---|---|
//! | [`tell`], [`push_message`] | yes | yes | messages from users; `tell` also carries the sender's span |
//! | [`notify`] | yes | no | an actor's own timers and callbacks |
//! | [`push`] | no | no | events of the runtime |
//!
//! A function that takes a closure only puts it into an [`Envelope`], because it is compiled for each closure.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::Wake;

use bytes::Bytes;

use super::{ProcessCell, Shared, lineage};
use crate::mailbox::{Cell, Envelope, Turn};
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
fn enqueue<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    message: Envelope<Body<P>>,
) -> Result<Pushed, Envelope<Body<P>>> {
    if matches!(wakeup, Wakeup::Nearby) && lineage::is_in_keyed_hook() {
        cell.note_asked_by_key();
    }
    // The work is registered first, so that a test clock cannot settle between the push and the scheduling.
    cell.node.begin_work();
    match cell.push(message) {
        Ok(Some(turn)) => {
            schedule(cell, turn, wakeup);
            Ok(Pushed::Woke)
        }
        Ok(None) => {
            cell.node.end_work();
            Ok(Pushed::Waits)
        }
        Err(message) => {
            cell.node.end_work();
            Err(message)
        }
    }
}

fn schedule<P: Process>(cell: &Shared, turn: Turn<Shared, Body<P>>, wakeup: Wakeup) {
    cell.note_ready();
    cell.node.runtime().wake(Work::from(turn), wakeup, cell.may_block::<P>());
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
pub(crate) fn push<P: Process, F>(cell: &Cell<Shared, Body<P>>, f: F) -> Result<(), Envelope<Body<P>>>
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    enqueue(cell, Wakeup::Pool, Envelope::new::<false, _>(f)).map(drop)
}

/// Like [`push`], but reports whether the actor was idle. Returns `None` if it has terminated.
pub(crate) fn push_waking<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    f: impl FnOnce(&mut Body<P>) + Send + 'static,
) -> Option<Pushed> {
    enqueue(cell, wakeup, Envelope::new::<false, _>(f)).ok()
}

/// Enqueues a callback of the actor itself.
#[inline]
pub(crate) fn notify<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    f: impl FnOnce(&mut Body<P>) + Send + 'static,
) {
    notify_envelope(cell, Envelope::new::<false, _>(f));
}

#[inline(never)]
fn notify_envelope<P: Process>(cell: &Cell<Shared, Body<P>>, mut message: Envelope<Body<P>>) {
    if trace::enabled() {
        message = traced::<false, P>(trace::sender(), message);
    }
    let _ = enqueue(cell, Wakeup::Pool, message);
}

/// Enqueues a closure. Returns `false` if the actor has terminated.
#[inline]
pub(crate) fn tell<P: Process, F>(cell: &Cell<Shared, Body<P>>, wakeup: Wakeup, f: F) -> bool
where
    F: FnOnce(&mut Body<P>) + Send + 'static,
{
    tell_envelope(cell, wakeup, Envelope::new::<true, _>(f))
}

#[inline]
fn tell_envelope<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    wakeup: Wakeup,
    message: Envelope<Body<P>>,
) -> bool {
    let message = match trace::sender() {
        None => message,
        sender => traced::<true, P>(sender, message),
    };
    let queued = enqueue(cell, wakeup, message).is_ok();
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
    enqueue(cell, wakeup, Envelope::new::<REPORTED, _>(run)).is_ok()
}

#[cold]
#[inline(never)]
fn traced<const REPORTED: bool, P: Process>(
    sender: Option<Box<Origin>>,
    message: Envelope<Body<P>>,
) -> Envelope<Body<P>> {
    Envelope::new::<REPORTED, _>(trace::dispatch(sender, move |body| message.call(body)))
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
    let message = match traced_name {
        None => Envelope::new::<true, _>(handle),
        Some(name) => Envelope::new::<true, _>(trace::message(&name, Box::new(handle))),
    };
    let pushed = enqueue(cell, Wakeup::Pool, message).is_ok();
    if !pushed {
        cell.extra().messages.fetch_sub(1, Ordering::Relaxed);
        cell.dead_letter(DeadLetterReason::Terminated);
    }
    pushed
}
