//! The process table entry of an actor with a bounded mailbox.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use libprocess_stout::Time;
use parking_lot::Mutex;
use tracing::warn;

use super::gate::{Gate, Pushed};
use super::{Bound, Capacity, Consumers, Permit, Permits, Sink};
use crate::pid::{AnyProcess, ProcessCell, Queued, Shared, push_message, push_token};
use crate::runner::{Body, Job};
use crate::runtime::Wakeup;
use crate::{DeadLetterReason, Future, Node, Process, Upid, trace};

/// The minimum interval between warnings about lost messages.
const WARNING_INTERVAL: Duration = Duration::from_secs(10);

/// An actor and its mailbox limit. The process table holds this wrapper in place of the actor itself.
pub(crate) struct Bounded<P> {
    pub(super) cell: ProcessCell<P>,
    pub(super) bound: Bound,
    pub(super) gate: Gate<P>,
    pub(super) refused: AtomicU64,
    pub(super) dropped: AtomicU64,
    /// The time of the last warning about lost messages.
    warned_at: Mutex<Option<Time>>,
}

impl<P: Process> Bounded<P> {
    pub(crate) fn new(cell: &ProcessCell<P>, bound: Bound) -> Arc<Self> {
        Arc::new(Self {
            cell: Arc::clone(cell),
            bound,
            gate: Gate::new(bound),
            refused: AtomicU64::new(0),
            dropped: AtomicU64::new(0),
            warned_at: Mutex::new(None),
        })
    }

    /// Completes a push under the drop-oldest policy. Returns `false` if the actor has terminated.
    fn push_recent(&self, wakeup: Wakeup, pushed: Pushed<P>) -> bool {
        match pushed {
            Pushed::Evicted(oldest) => {
                drop(oldest);
                self.cell.dead_letter(DeadLetterReason::MailboxFull);
                self.dropped.fetch_add(1, Ordering::Relaxed);
                !self.cell.is_closed()
            }
            Pushed::Queued(token) => {
                let queued = push_token::<true, P>(&self.cell, wakeup, || token.spend());
                if !queued {
                    self.cell.dead_letter(DeadLetterReason::Terminated);
                }
                queued
            }
        }
    }

    fn warn_of_loss(&self) {
        let now = self.cell.node.clock().now();
        {
            let mut warned_at = self.warned_at.lock();
            if warned_at.is_some_and(|last| now < last + WARNING_INTERVAL) {
                return;
            }
            *warned_at = Some(now);
        }
        warn!(
            to = %self.cell.upid(),
            waiting_max = self.bound.waiting_max,
            refused = self.refused.load(Ordering::Relaxed),
            dropped = self.dropped.load(Ordering::Relaxed),
            "dropping messages: the mailbox is full"
        );
    }
}

impl<P: Process> Capacity for Bounded<P> {
    fn name(&self) -> String {
        self.cell.name()
    }

    fn is_closed(&self) -> bool {
        self.cell.is_closed()
    }

    fn permits(&self) -> Option<Permits> {
        match &self.gate {
            Gate::Permits(permits) => Some(permits.clone()),
            Gate::Recent(_) => None,
        }
    }

    fn node(&self) -> Option<Node> {
        Some(self.cell.node.clone())
    }

    fn consumers(self: Arc<Self>) -> Consumers {
        Consumers::only(self)
    }

    fn count_refusal(&self) {
        self.refused.fetch_add(1, Ordering::Relaxed);
    }
}

impl<P: Process> Sink<P> for Bounded<P> {
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        match &self.gate {
            Gate::Permits(_) => self.cell.push_job(permit, wakeup, job),
            Gate::Recent(recent) => self.push_recent(wakeup, recent.push(trace::job(job))),
        }
    }
}

/// A guard that counts one message as queued until it is dropped.
struct QueuedGuard<P: Process>(ProcessCell<P>);

impl<P: Process> Drop for QueuedGuard<P> {
    fn drop(&mut self) {
        self.0.note_message(false);
    }
}

impl<P: Process> AnyProcess for Bounded<P> {
    fn shared(&self) -> &Shared {
        &self.cell
    }

    fn message(&self, from: Upid, name: String, bytes: Bytes) -> bool {
        match &self.gate {
            Gate::Permits(permits) => match permits.take() {
                Some(permit) => push_message(&self.cell, from, name, bytes, permit),
                None => {
                    self.refused.fetch_add(1, Ordering::Relaxed);
                    self.warn_of_loss();
                    self.cell.dead_letter(DeadLetterReason::MailboxFull);
                    // The sender only learns whether the process exists.
                    !self.cell.is_closed()
                }
            },
            Gate::Recent(recent) => {
                self.cell.note_message(true);
                let waiting = QueuedGuard(Arc::clone(&self.cell));
                let traced_name = trace::enabled().then(|| name.clone());
                let job: Job<P> = Box::new(move |body| {
                    drop(waiting);
                    let Body { process, cx } = body;
                    cx.message(process, &from, &name, &bytes);
                });
                let job = match traced_name {
                    None => job,
                    Some(name) => Box::new(trace::message(&name, job)),
                };
                let pushed = recent.push(job);
                let full = matches!(pushed, Pushed::Evicted(_));
                let taken = self.push_recent(Wakeup::Pool, pushed);
                if full {
                    self.warn_of_loss();
                }
                taken
            }
        }
    }

    fn exited(&self, pid: Upid) {
        self.cell.exited(pid);
    }

    #[cfg(feature = "remote")]
    fn request(&self, request: Box<dyn crate::context::NamedRequest>) {
        match <dyn Capacity>::try_reserve(self) {
            Ok(permit) => {
                _ = self.push_job(permit, Wakeup::Nearby, Box::new(|body| body.handle_request(request)))
            }
            Err(_) => request.refuse(crate::context::RequestRefusal::MailboxFull),
        }
    }

    fn terminate(self: Arc<Self>) {
        Arc::clone(&self.cell).terminate();
    }

    fn shutdown(&self) {
        self.cell.shutdown();
    }

    fn drained(&self) -> Future<()> {
        self.cell.drained()
    }

    fn queued(&self) -> Queued {
        self.cell.queued()
    }

    fn handled(&self) -> u64 {
        self.cell.handled()
    }

    fn identity(&self) -> usize {
        self.cell.identity()
    }
}
