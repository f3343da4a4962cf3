//! The graceful stop of a worker: it asks its manager for a turn, and stops when it gets one.

use std::sync::Arc;
use std::time::Duration;

use libprocess_stout::Time;

use super::manager::Manager;
use super::roster::Activity;
use super::{Lifetime, WorkQueue};
use crate::bounded::Entry;
use crate::pid::{AnyProcess, Stage, push};
use crate::runner::Body;
use crate::{Context, Exit, Failure, Future, Pid, Process, Promise, WeakPid};

/// How often a worker that should stop checks whether it has sent its deferred replies.
const REPLY_CHECK_INTERVAL: Duration = Duration::from_millis(10);
/// How long a worker that owes replies is left out of the candidates for eviction.
const EVICTION_RETRY: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// Called off if the worker has had a message since.
    Idle,
    /// Called off if the worker is busy.
    Evicted,
    /// The user has asked for it, or the manager shuts down.
    Requested,
}

pub(super) struct StopRequest<P> {
    pub(super) queue: Arc<WorkQueue<P>>,
    pub(super) worker: Pid<P>,
    pub(super) slot: usize,
    pub(super) cause: Cause,
}

/// The permission to stop. Dropping it lets the next worker do so.
pub(super) struct Turn<P: Process> {
    manager: WeakPid<Manager<P>>,
    /// When the stop began, unless it was called off.
    began: Option<Time>,
}

impl<P: Process> Turn<P> {
    pub(super) fn new(cx: &Context<Manager<P>>) -> Self {
        Self { manager: cx.weak_pid(), began: None }
    }
}

impl<P: Process> Drop for Turn<P> {
    fn drop(&mut self) {
        if let Some(manager) = self.manager.upgrade() {
            let took = self.began.map(|began| manager.node().now() - began);
            manager.notify(move |manager, cx| manager.end_turn(cx, took));
        }
    }
}

impl<P: Process> StopRequest<P> {
    /// Lets a worker that must wait for its turn take messages again, because the running stops may wait for it.
    pub(super) fn resume_until_turn(&self) {
        let (queue, slot) = (Arc::clone(&self.queue), self.slot);
        if self.cause != Cause::Requested || queue.is_closing() || queue.managed.is_restarting() {
            return;
        }
        let resume = move |body: &mut Body<P>| {
            queue.set_activity(&mut queue.state.lock(), slot, Activity::Busy);
            queue.send_token(slot, &body.cx.pid(), crate::runtime::Wakeup::Pool);
        };
        let _ = push(&self.worker.shared, resume);
    }

    pub(super) fn grant(self, mut turn: Turn<P>) {
        let Self { queue, worker, slot, cause } = self;
        let stop = move |body: &mut Body<P>| {
            let cx = &body.cx;
            if queue.confirm_stop(slot, cause, cx) {
                turn.began = Some(cx.now());
                cx.shared().watch(cx.node().next_number(), Box::new(move |_| drop(turn)));
                cx.pid().shutdown();
            }
        };
        let _ = push(&worker.shared, stop);
    }
}

impl<P: Process> WorkQueue<P> {
    fn request_stop(self: &Arc<Self>, slot: usize, cause: Cause, cx: &Context<P>) {
        let request = StopRequest { queue: Arc::clone(self), worker: cx.pid(), slot, cause };
        self.managed.notify(|manager, cx| manager.stop(cx, request));
    }

    /// Returns whether the cause of a stop still holds. If so, further messages wait for the next worker.
    fn confirm_stop(self: &Arc<Self>, slot: usize, cause: Cause, cx: &Context<P>) -> bool {
        let mut state = self.state.lock();
        let activity = state.roster.activity(slot);
        let is_idle = matches!(activity, Some(Activity::Idle { .. }));
        let holds = match cause {
            Cause::Requested => true,
            Cause::Evicted => is_idle && !cx.has_pending_replies(),
            Cause::Idle => self.idle_time_left(activity, cx) == Some(Duration::ZERO),
        };
        if holds {
            // Its start has not failed, even if the message for which it started has been withdrawn.
            state.roster.note_job(slot);
            self.set_activity(&mut state, slot, Activity::Stopping);
        }
        drop(state);
        match cause {
            Cause::Idle if !holds => self.check_idle(slot, cx),
            Cause::Evicted if holds => self.managed.node.managers().count_eviction(),
            Cause::Evicted if is_idle => {
                let queue = Arc::clone(self);
                cx.delay(EVICTION_RETRY, move |_, _| queue.list_again(slot));
            }
            _ => {}
        }
        holds
    }

    fn list_again(&self, slot: usize) {
        let mut state = self.state.lock();
        if let Some(idle @ Activity::Idle { .. }) = state.roster.activity(slot) {
            self.set_activity(&mut state, slot, idle);
            drop(state);
            self.managed.announce_idle();
        }
    }

    /// Returns the time until a worker has been idle for long enough, or `None` if it is already stopping.
    fn idle_time_left(&self, activity: Option<Activity>, cx: &Context<P>) -> Option<Duration> {
        let Lifetime::UntilIdleFor(timeout) = self.managed.settings.lifetime else { return None };
        match activity? {
            Activity::Idle { since } if !cx.has_pending_replies() => {
                Some(timeout.saturating_sub(cx.now() - since))
            }
            Activity::Stopping => None,
            _ => Some(timeout.max(Duration::from_nanos(1))),
        }
    }

    fn check_idle(self: &Arc<Self>, slot: usize, cx: &Context<P>) {
        let activity = self.state.lock().roster.activity(slot);
        match self.idle_time_left(activity, cx) {
            Some(Duration::ZERO) => self.request_stop(slot, Cause::Idle, cx),
            Some(left) => self.check_idle_after(left, slot, cx),
            None => {}
        }
    }

    pub(super) fn check_idle_after(self: &Arc<Self>, wait: Duration, slot: usize, cx: &Context<P>) {
        /// Keeps a busy worker from checking all the time.
        const WAIT_MIN: Duration = Duration::from_millis(1);
        let (queue, worker) = (Arc::downgrade(self), cx.weak_pid());
        let timer = cx.node().clock().after(wait.max(WAIT_MIN), move || {
            if let Some((queue, worker)) = queue.upgrade().zip(worker.upgrade()) {
                let _ = push(&worker.shared, move |body: &mut Body<P>| queue.check_idle(slot, &body.cx));
            }
        });
        self.state.lock().idle_check = Some(timer);
    }

    /// Stops a worker that takes no more messages. Its deferred replies get the patience of the settings, and at most
    /// a quarter of what the shutdown of the node has left.
    pub(super) fn stop_after_replies(self: Arc<Self>, slot: usize, cx: &Context<P>) {
        let patience = self.managed.settings.patience();
        let left = cx.node().stop_deadline().map_or(Duration::MAX, |at| at.max(cx.now()) - cx.now());
        let patience = if P::REPLIES_WHEN_STOPPING { Duration::ZERO } else { patience.min(left / 4) };
        self.await_replies(slot, cx, patience);
    }

    fn await_replies(self: Arc<Self>, slot: usize, cx: &Context<P>, patience: Duration) {
        match patience.checked_sub(REPLY_CHECK_INTERVAL).filter(|_| cx.has_pending_replies()) {
            Some(left) => {
                drop(cx.delay(REPLY_CHECK_INTERVAL, move |_, cx| self.await_replies(slot, cx, left)))
            }
            None => self.request_stop(slot, Cause::Requested, cx),
        }
    }

    /// Stops the worker of a queue that has only one, after the messages that are queued now.
    pub(crate) fn stop(self: &Arc<Self>) -> Future<()> {
        let (promise, stopped) = Promise::pair();
        let mut state = self.state.lock();
        if state.backlog.is_empty() && matches!(state.roster.activity(0), None | Some(Activity::Stopping)) {
            let worker = state.roster.workers().next().cloned();
            drop(state);
            match worker {
                Some(worker) => report_stop(worker.shared, promise),
                None => promise.set(()),
            }
            return stopped;
        }
        let (queue, failed_before) = (Arc::clone(self), state.failed_workers);
        let job = Box::new(move |body: &mut Body<P>| {
            queue.set_activity(&mut queue.state.lock(), 0, Activity::Stopping);
            if queue.state.lock().failed_workers == failed_before {
                report_stop(body.cx.pid().shared, promise);
            } else {
                body.cx.shared().exit().on_any(|_| promise.fail("the actor failed before its stop began"));
            }
            queue.stop_after_replies(0, &body.cx);
        });
        state.backlog.push_unbounded(Entry { job, permit: None, ticket: None });
        drop(state);
        self.wake_worker(crate::runtime::Wakeup::Pool);
        stopped
    }
}

/// Returns why a worker that had started has exited without completing `on_stop`, if it has.
pub(super) fn unclean_exit(stage: Stage, exit: &Exit) -> Option<Exit> {
    match (stage, exit) {
        (Stage::New | Stage::Initializing | Stage::Starting | Stage::Stopped, _) => None,
        (_, Exit::Normal) => Some(Exit::Failed("terminated before `on_stop` had finished".into())),
        (_, exit) => Some(exit.clone()),
    }
}

fn report_stop(worker: Arc<dyn AnyProcess>, promise: Promise<()>) {
    worker.shared().exit().on_any(move |exit| {
        match exit.map(|exit| unclean_exit(worker.shared().lifecycle.stage(), &exit)) {
            Ok(Some(Exit::Failed(failure))) => promise.fail(failure),
            Ok(Some(exit)) => promise.fail(Failure::from(exit)),
            outcome => promise.complete(outcome.map(drop)),
        }
    });
}
