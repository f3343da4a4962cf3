//! Admission control for bounded mailboxes.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::{Bound, Policy};
use crate::runner::Job;

/// The mechanism that enforces a mailbox's capacity.
pub(super) enum Gate<P> {
    /// Each queued message holds a permit.
    Permits(Permits),
    /// Messages are queued here, and the mailbox holds one token for each.
    Recent(Arc<Recent<P>>),
}

impl<P> Gate<P> {
    pub(super) fn new(bound: Bound) -> Self {
        Permits::new(bound)
            .map_or_else(|| Self::Recent(Arc::new(Recent::new(bound.waiting_max))), Self::Permits)
    }
}

/// A semaphore with one permit per mailbox slot.
#[derive(Clone)]
pub(crate) struct Permits {
    permits: Arc<Semaphore>,
    waits: bool,
}

/// A mailbox slot, released on drop.
pub(crate) struct Permit(#[expect(dead_code, reason = "held only to be dropped")] OwnedSemaphorePermit);

impl Permits {
    /// Returns `None` if the policy is to evict, which needs no permits.
    pub(crate) fn new(bound: Bound) -> Option<Self> {
        let waits = match bound.policy {
            Policy::Wait => true,
            Policy::Refuse => false,
            Policy::DropOldest => return None,
        };
        Some(Self { permits: Arc::new(Semaphore::new(bound.waiting_max.min(Semaphore::MAX_PERMITS))), waits })
    }

    pub(super) fn take(&self) -> Option<Permit> {
        Arc::clone(&self.permits).try_acquire_owned().ok().map(Permit)
    }

    /// Acquires a permit, waiting for one only if the policy is to wait.
    pub(super) async fn wait(&self) -> Option<Permit> {
        if !self.waits {
            return self.take();
        }
        // The semaphore is never closed.
        Arc::clone(&self.permits).acquire_owned().await.ok().map(Permit)
    }
}

/// The most recent messages, oldest first. Each has a token in the mailbox or about to enter it.
pub(super) struct Recent<P> {
    jobs: Mutex<VecDeque<Job<P>>>,
    waiting_max: usize,
}

impl<P> Recent<P> {
    fn new(waiting_max: usize) -> Self {
        Self { jobs: Mutex::default(), waiting_max }
    }

    /// Appends a job, evicting the oldest one if the queue is full.
    pub(super) fn push(self: &Arc<Self>, job: Job<P>) -> Pushed<P> {
        let mut jobs = self.jobs.lock();
        let oldest = if jobs.len() >= self.waiting_max { jobs.pop_front() } else { None };
        jobs.push_back(job);
        match oldest {
            Some(oldest) => Pushed::Evicted(oldest),
            None => Pushed::Queued(Token { recent: Arc::clone(self), spent: false }),
        }
    }

    fn next(&self) -> Option<Job<P>> {
        self.jobs.lock().pop_front()
    }
}

/// The result of appending a job.
pub(super) enum Pushed<P> {
    /// The queue grew; the caller must push this token into the mailbox.
    Queued(Token<P>),
    /// The new job evicted this one and reuses its token.
    Evicted(Job<P>),
}

/// The right to run the oldest job. Dropping an unspent token drops that job.
pub(super) struct Token<P> {
    recent: Arc<Recent<P>>,
    spent: bool,
}

impl<P> Token<P> {
    pub(super) fn spend(mut self) -> Option<Job<P>> {
        self.spent = true;
        self.recent.next()
    }
}

impl<P> Drop for Token<P> {
    fn drop(&mut self) {
        if !self.spent {
            drop(self.recent.next());
        }
    }
}
