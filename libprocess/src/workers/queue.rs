//! A queue of messages, from which workers take one at a time.
//!
//! The mailbox of a busy worker holds one token. The token takes the next message and queues another token behind
//! it, which the worker reaches when the handler has finished. A worker whose token finds no message is idle.

use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;

use super::roster::{Activity, Roster};
use super::slot::Slot;
use super::{Factory, Lifetime, Managed};
use crate::bounded::{Backlog, Capacity, Consumers, Entry, Lost, Permit, Permits, Sink};
use crate::pid::{Pushed, push, push_waking};
use crate::runner::{Body, Job};
use crate::runtime::Wakeup;
use crate::{Context, DeadLetterReason, Failure, Node, Pid, Process, Timer, Upid, trace};

pub(crate) struct WorkQueue<P> {
    own: Weak<Self>,
    pub(super) managed: Arc<Managed<P>>,
    pub(super) factory: Box<dyn Factory<P>>,
    permits: Option<Permits>,
    /// If both are locked, this is locked before the state of `managed`.
    pub(super) state: Mutex<State<P>>,
}

pub(super) struct State<P> {
    pub(super) backlog: Backlog<P>,
    pub(super) roster: Roster<Pid<P>>,
    /// The reason why the backlog was dropped, until a worker starts.
    pub(super) start_failure: Option<Failure>,
    /// The idle timer, for a queue with one worker.
    pub(super) idle_check: Option<Timer>,
}

/// What a worker does when it reaches its token.
enum Step<P> {
    Run(Entry<P>),
    Wait,
    Stop,
}

impl<P: Process> WorkQueue<P> {
    pub(crate) fn new(managed: Arc<Managed<P>>, factory: Box<dyn Factory<P>>) -> Arc<Self> {
        let bound = managed.settings.bound;
        let roster = Roster::new(managed.settings.size);
        let state =
            Mutex::new(State { backlog: Backlog::new(bound), roster, start_failure: None, idle_check: None });
        let permits = bound.and_then(Permits::new);
        Arc::new_cyclic(|own| Self { own: Weak::clone(own), managed, factory, permits, state })
    }

    /// Returns the number of queued messages.
    pub(crate) fn len(&self) -> usize {
        self.state.lock().backlog.len()
    }

    /// Starts a worker in each vacant slot.
    pub(super) fn start_workers(self: &Arc<Self>) {
        let slots = self.reserve_slots(&mut self.state.lock());
        slots.into_iter().for_each(Slot::request_start);
    }

    /// Reserves the vacant slots, unless the manager has stopped. They must not be dropped under the lock.
    pub(super) fn reserve_slots(self: &Arc<Self>, state: &mut State<P>) -> Vec<Slot<P>> {
        let mut slots = Vec::new();
        while state.roster.has_vacancy()
            && let Some(registration) = self.managed.register(self)
            && let Some(index) = state.roster.reserve()
        {
            slots.push(Slot::new(Arc::clone(self), index, registration));
        }
        slots
    }

    /// Wakes an idle worker if a message is queued.
    pub(super) fn wake_worker(self: &Arc<Self>, wakeup: Wakeup) {
        loop {
            let mut state = self.state.lock();
            let idle = if state.backlog.is_empty() { None } else { state.roster.take_idle() };
            drop(state);
            let Some((slot, worker)) = idle else { return };
            // A worker that is handling a timer or one of its own messages may be slow, so wake another one too.
            if self.send_token(slot, &worker, wakeup) == Some(Pushed::Woke) {
                return;
            }
        }
    }

    /// Wakes all idle workers, so that they notice a shutdown.
    pub(super) fn wake_all(self: &Arc<Self>) {
        let mut state = self.state.lock();
        let idle: Vec<_> = std::iter::from_fn(|| state.roster.take_idle()).collect();
        drop(state);
        for (slot, worker) in idle {
            self.send_token(slot, &worker, Wakeup::Pool);
        }
    }

    pub(super) fn send_token(
        self: &Arc<Self>,
        slot: usize,
        worker: &Pid<P>,
        wakeup: Wakeup,
    ) -> Option<Pushed> {
        let queue = Arc::clone(self);
        push_waking(&worker.shared, wakeup, move |body: &mut Body<P>| queue.take_job(slot, body))
    }

    fn take_job(self: Arc<Self>, slot: usize, body: &mut Body<P>) {
        let (step, is_first) = self.next_step(slot);
        if is_first {
            self.worker_started(slot, &body.cx);
        }
        match step {
            Step::Run(entry) => {
                self.send_token(slot, &body.cx.pid(), Wakeup::Pool);
                entry.start()(body);
            }
            Step::Wait => {}
            Step::Stop => {
                let timeout = self.managed.settings.shutdown.timeout().unwrap_or(Duration::MAX);
                stop_after_replies(&body.cx, timeout / 2);
            }
        }
    }

    fn worker_started(self: &Arc<Self>, slot: usize, cx: &Context<P>) {
        if let Lifetime::UntilIdleFor(timeout) = self.managed.settings.lifetime {
            return self.check_idle_after(timeout, slot, cx);
        }
        let all_have_started = self.state.lock().roster.all_have_started();
        if all_have_started {
            self.managed.finish_start(Ok(()));
        }
    }

    /// Also returns whether this is the worker's first step.
    fn next_step(&self, slot: usize) -> (Step<P>, bool) {
        let mut state = self.state.lock();
        let is_first = state.roster.activity(slot) == Some(Activity::Starting);
        let stale_failure = state.start_failure.take();
        let step = if let Some(entry) = state.backlog.pop() {
            state.roster.note_job(slot);
            Step::Run(entry)
        } else if self.managed.is_closed() {
            state.roster.set_activity(slot, Activity::Stopping);
            Step::Stop
        } else {
            state.roster.set_activity(slot, Activity::Idle { since: self.managed.node.now() });
            Step::Wait
        };
        drop(state);
        drop(stale_failure); // Outside the lock, because it can be any error.
        (step, is_first)
    }

    fn check_idle_after(self: &Arc<Self>, wait: Duration, slot: usize, cx: &Context<P>) {
        /// Keeps a busy worker from checking all the time.
        const WAIT_MIN: Duration = Duration::from_millis(1);
        let queue = Arc::downgrade(self);
        let timer = cx.node().clock().after(wait.max(WAIT_MIN), {
            let worker = cx.weak_pid();
            move || {
                if let Some((queue, worker)) = queue.upgrade().zip(worker.upgrade()) {
                    let _ =
                        push(&worker.shared, move |body: &mut Body<P>| queue.stop_if_idle(slot, &body.cx));
                }
            }
        });
        self.state.lock().idle_check = Some(timer);
    }

    fn stop_if_idle(self: &Arc<Self>, slot: usize, cx: &Context<P>) {
        let Lifetime::UntilIdleFor(timeout) = self.managed.settings.lifetime else { return };
        let mut state = self.state.lock();
        let left = match state.roster.activity(slot) {
            Some(Activity::Idle { since }) if !cx.has_pending_replies() => {
                timeout.saturating_sub(cx.now() - since)
            }
            Some(Activity::Stopping) | None => return,
            Some(_) => timeout.max(Duration::from_nanos(1)),
        };
        if left.is_zero() {
            // From here on, messages wait for the next worker.
            state.roster.set_activity(slot, Activity::Stopping);
            drop(state);
            cx.pid().shutdown();
        } else {
            drop(state);
            self.check_idle_after(left, slot, cx);
        }
    }

    /// Reports messages that no worker will handle.
    pub(super) fn discard(&self, lost: Lost<P>) {
        if !lost.entries.is_empty() {
            self.managed.node.note_abandoned_work();
        }
        lost.entries.iter().for_each(|_| self.dead_letter(DeadLetterReason::Terminated));
    }

    fn dead_letter(&self, reason: DeadLetterReason) {
        let node = &self.managed.node;
        node.dead_letter(&Upid::new(P::ID_PREFIX, node.address()), None, reason);
    }

    /// Queues a message.
    ///
    /// # Errors
    ///
    /// Returns the message if no worker will ever take it.
    fn enqueue(self: &Arc<Self>, entry: Entry<P>) -> Result<Enqueued<P>, Entry<P>> {
        let mut state = self.state.lock();
        if self.managed.is_closed() {
            return Err(entry);
        }
        let slots = self.reserve_slots(&mut state);
        if state.roster.is_deserted() {
            return Err(entry);
        }
        let evicted = state.backlog.push(entry);
        state.backlog.hold_shutdown(&self.managed.node);
        Ok(Enqueued { slots, evicted })
    }
}

/// Shuts a worker down once it has sent its deferred replies, or after `patience`.
fn stop_after_replies<P: Process>(cx: &Context<P>, patience: Duration) {
    const INTERVAL: Duration = Duration::from_millis(10);
    match patience.checked_sub(INTERVAL).filter(|_| cx.has_pending_replies()) {
        Some(left) => drop(cx.delay(INTERVAL, move |_, cx| stop_after_replies(cx, left))),
        None => cx.pid().shutdown(),
    }
}

struct Enqueued<P: Process> {
    slots: Vec<Slot<P>>,
    evicted: Option<Entry<P>>,
}

impl<P: Process> Capacity for WorkQueue<P> {
    fn name(&self) -> String {
        self.factory.name()
    }

    fn is_closed(&self) -> bool {
        self.managed.is_closed()
    }

    fn permits(&self) -> Option<Permits> {
        self.permits.clone()
    }

    fn node(&self) -> Option<Node> {
        Some(self.managed.node.clone())
    }

    fn consumers(self: Arc<Self>) -> Consumers {
        let state = self.state.lock();
        let running = state.roster.workers().map(|worker| Arc::clone(&worker.shared) as _).collect();
        Consumers { running, expects_more: !state.roster.is_complete() }
    }

    fn start_failure(&self) -> Option<Failure> {
        self.state.lock().start_failure.clone()
    }
}

impl<P: Process> Sink<P> for WorkQueue<P> {
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        let Some(this) = self.own.upgrade() else { return false };
        let Ok(Enqueued { slots, evicted }) = this.enqueue(Entry { job: trace::job(job), permit }) else {
            self.dead_letter(DeadLetterReason::Terminated);
            return false;
        };
        if evicted.is_some() {
            self.dead_letter(DeadLetterReason::MailboxFull);
        }
        slots.into_iter().for_each(Slot::request_start);
        // Workers that shared the caller's thread would not run in parallel.
        this.wake_worker(if self.managed.settings.size == 1 { wakeup } else { Wakeup::Pool });
        true
    }
}
