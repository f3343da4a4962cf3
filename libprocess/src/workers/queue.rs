//! A queue of messages, from which workers take one at a time.
//!
//! The mailbox of a busy worker holds one token. The token takes the next message and queues another token behind
//! it, which the worker reaches when the handler has finished. A worker whose token finds no message is idle.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tracing::warn;

use super::managed::Phase;
use super::roster::{Activity, Roster};
use super::slot::Slot;
use super::{Factory, Lifetime, Managed, QueueGroup};
use crate::address::Ticket;
use crate::bounded::{Backlog, Capacity, Consumers, Entry, Lost, Permit, Permits, Sink};
use crate::pid::{Pushed, RunningStart, push_waking};
use crate::runner::{Body, Job};
use crate::runtime::Wakeup;
use crate::supervision::START_PATIENCE;
use crate::{Context, DeadLetterReason, Failure, Node, Pid, Process, Timer, Upid, trace};

pub(crate) struct WorkQueue<P> {
    own: Weak<Self>,
    pub(super) managed: Arc<Managed<P>>,
    pub(super) factory: Box<dyn Factory<P>>,
    permits: Option<Permits>,
    /// Whether its group has found it stuck, or has been closed.
    pub(super) is_given_up: AtomicBool,
    /// If both are locked, this is locked before the state of `managed`.
    pub(super) state: Mutex<State<P>>,
}

pub(super) struct State<P> {
    pub(super) backlog: Backlog<P>,
    pub(super) roster: Roster<Pid<P>>,
    /// The number of messages that workers have taken.
    pub(super) taken: u64,
    /// The asks without a timeout that have had to wait for a place.
    overflow: Vec<Weak<Ticket>>,
    /// The idle timer, for a queue with one worker.
    pub(super) idle_check: Option<Timer>,
    /// Present while the worker of a key starts.
    pub(super) start: Option<RunningStart>,
    /// The number of workers that have lost their state.
    pub(super) failed_workers: u64,
    /// Whether the stop hook of another key waits for a worker of this one.
    pub(super) is_awaited_by_stop: bool,
    /// Its number among the candidates for eviction.
    idle_number: Option<u64>,
    /// Whether a refusal has been logged since the queue was last empty.
    has_refused: bool,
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
        let state = Mutex::new(State {
            backlog: Backlog::new(bound),
            roster,
            taken: 0,
            overflow: Vec::new(),
            idle_check: None,
            start: None,
            failed_workers: 0,
            is_awaited_by_stop: false,
            idle_number: None,
            has_refused: false,
        });
        let permits = bound.and_then(Permits::new);
        Arc::new_cyclic(|own| Self {
            own: Weak::clone(own),
            managed,
            factory,
            permits,
            is_given_up: AtomicBool::new(false),
            state,
        })
    }

    /// Returns the number of queued messages.
    pub(crate) fn len(&self) -> usize {
        self.state.lock().backlog.len()
    }

    /// Returns the number of those that have not been withdrawn.
    pub(super) fn awaited(&self) -> usize {
        self.state.lock().backlog.awaited()
    }

    /// Returns whether new messages are rejected, and the workers stop after the queued ones.
    pub(super) fn is_closing(&self) -> bool {
        let is_closed_by =
            |group: &QueueGroup<P>| group.is_closed() || self.is_given_up.load(Ordering::Acquire);
        self.managed.is_closed() || self.factory.group().is_some_and(is_closed_by)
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
            self.factory.started(&mut body.cx);
            self.worker_started(slot, &body.cx);
        }
        match step {
            Step::Run(entry) => {
                self.send_token(slot, &body.cx.pid(), Wakeup::Pool);
                entry.start()(body);
            }
            Step::Wait => {}
            Step::Stop => self.stop_after_replies(slot, &body.cx),
        }
    }

    fn worker_started(self: &Arc<Self>, slot: usize, cx: &Context<P>) {
        if let Lifetime::UntilIdleFor(timeout) = self.managed.settings.lifetime {
            self.state.lock().start = None;
            self.managed.stop_progress.note_activity(cx.now());
            return self.check_idle_after(timeout, slot, cx);
        }
        self.end_first_attempt(slot);
    }

    /// A pool has started when a worker runs and each slot has had its first attempt.
    pub(super) fn end_first_attempt(&self, slot: usize) {
        let state = self.state.lock();
        let mut managed = self.managed.state.lock();
        managed.untried.remove(&slot);
        let has_started = managed.untried.is_empty() && state.roster.has_active_worker();
        drop((managed, state));
        if has_started {
            self.managed.notify(|_, cx| cx.shared().track_transitions().finish_start(Ok(())));
        }
    }

    /// Also returns whether this is the worker's first step.
    fn next_step(&self, slot: usize) -> (Step<P>, bool) {
        let mut state = self.state.lock();
        let is_first = state.roster.activity(slot) == Some(Activity::Starting);
        let is_closed = self.managed.is_closed();
        let step = if state.roster.activity(slot) == Some(Activity::Stopping) {
            Step::Wait
        } else if self.managed.is_restarting() || state.backlog.is_empty() && self.is_closing() {
            self.set_activity(&mut state, slot, Activity::Stopping);
            Step::Stop
        } else if let Some(entry) = state.backlog.pop() {
            self.unlist(&mut state);
            state.taken += 1;
            state.roster.note_job(slot);
            state.is_awaited_by_stop &= !state.backlog.is_empty();
            Step::Run(entry)
        } else {
            state.has_refused = false;
            self.set_activity(&mut state, slot, Activity::Idle { since: self.managed.node.now() });
            Step::Wait
        };
        let is_listed = state.idle_number.is_some();
        drop(state);
        if is_listed {
            self.managed.announce_idle();
        } else if is_closed {
            self.managed.note_progress();
        }
        (step, is_first)
    }

    /// Also keeps the list of the candidates for eviction.
    pub(super) fn set_activity(&self, state: &mut State<P>, slot: usize, activity: Activity) {
        state.roster.set_activity(slot, activity);
        self.unlist(state);
        if self.managed.settings.workers_max.is_some() && matches!(activity, Activity::Idle { .. }) {
            state.idle_number = Some(self.managed.list_idle(Weak::clone(&self.own)));
        }
    }

    pub(super) fn unlist(&self, state: &mut State<P>) {
        if let Some(number) = state.idle_number.take() {
            self.managed.unlist_idle(number);
        }
    }

    /// Returns the worker of a queue that has only one.
    pub(super) fn only_worker(&self) -> Option<Pid<P>> {
        self.state.lock().roster.workers().next().cloned()
    }

    /// After a failed start, fails the asks that cannot wait for the next attempt, unless another worker runs. Without
    /// a next attempt, it drops all messages.
    pub(super) fn reject_waiting(&self, failure: &Failure, next_attempt_in: Option<Duration>) {
        let now = self.managed.node.now();
        let can_wait = |ticket: Option<&Ticket>| {
            next_attempt_in.is_some_and(|wait| {
                ticket.is_none_or(|it| it.awaits_attempt(now, now + wait, START_PATIENCE))
            })
        };
        let mut state = self.state.lock();
        if state.roster.has_active_worker() {
            return;
        }
        let lost = state.backlog.take_if(|entry| !can_wait(entry.ticket.as_deref()));
        let overflow: Vec<_> = state.overflow.iter().filter_map(Weak::upgrade).collect();
        drop(state);
        let queued = lost.entries.iter().filter_map(|entry| entry.ticket.as_ref());
        for ticket in queued.chain(overflow.iter().filter(|ticket| !can_wait(Some(ticket)))) {
            ticket.fail_start(failure);
        }
        self.discard(lost);
    }

    /// Reports messages that no worker will handle.
    pub(super) fn discard(&self, lost: Lost<P>) {
        let messages = lost.entries.iter().filter(|entry| !entry.is_withdrawn()).count();
        if messages > 0 && self.managed.is_shutting_down() {
            self.managed.node.note_abandoned_work(&format_args!("the queue of a '{}' actor", P::ID_PREFIX));
            let mut state = self.managed.state.lock();
            // A manager that gives up has counted them.
            if state.phase != Phase::Stopped {
                state.losses.messages += messages;
            }
        }
        (0..messages).for_each(|_| self.dead_letter(DeadLetterReason::Terminated));
    }

    fn dead_letter(&self, reason: DeadLetterReason) {
        let node = &self.managed.node;
        node.keyed_dead_letter(&Upid::new(P::ID_PREFIX, node.address()), self.key().as_deref(), reason);
    }

    fn push(&self, entry: Entry<P>, wakeup: Wakeup) -> bool {
        let Some(this) = self.own.upgrade() else { return false };
        let is_ask = matches!(wakeup, Wakeup::Nearby);
        let would_deadlock = is_ask && self.managed.is_restart_awaiting_caller();
        let enqueued = if would_deadlock { Err(entry) } else { this.enqueue(entry) };
        let Ok(Enqueued { slots, evicted }) = enqueued else {
            self.managed.note_rejected();
            self.dead_letter(DeadLetterReason::Terminated);
            return false;
        };
        if evicted.is_some() {
            self.dead_letter(DeadLetterReason::MailboxFull);
        }
        if is_ask && self.managed.settings.workers_max.is_some() && self.managed.is_in_own_stop_hook() {
            self.state.lock().is_awaited_by_stop = true;
            let queue = Arc::clone(&this);
            self.managed.notify(move |manager, cx| manager.start_awaited(cx, &queue));
        }
        slots.into_iter().for_each(Slot::request_start);
        if is_ask {
            self.managed.note_awaited();
        }
        // Workers that shared the caller's thread would not run in parallel.
        this.wake_worker(if self.managed.settings.size == 1 { wakeup } else { Wakeup::Pool });
        true
    }

    /// Queues a message.
    ///
    /// # Errors
    ///
    /// Returns the message if no worker will ever take it.
    fn enqueue(self: &Arc<Self>, entry: Entry<P>) -> Result<Enqueued<P>, Entry<P>> {
        let mut state = self.state.lock();
        if self.is_closing() {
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

struct Enqueued<P: Process> {
    slots: Vec<Slot<P>>,
    evicted: Option<Entry<P>>,
}

impl<P: Process> Capacity for WorkQueue<P> {
    fn name(&self) -> String {
        self.factory.name()
    }

    fn key(&self) -> Option<String> {
        self.factory.key()
    }

    fn backlog(&self) -> usize {
        self.len()
    }

    fn note_waiting(&self, ticket: &Arc<Ticket>) {
        let overflow = &mut self.state.lock().overflow;
        // The cost is amortized, like that of the growth that this may avoid.
        if overflow.len() == overflow.capacity() {
            overflow.retain(|ticket| ticket.strong_count() > 0);
            overflow.reserve(overflow.len());
        }
        overflow.push(Arc::downgrade(ticket));
    }

    fn note_withdrawn(&self) {
        let removed = self.state.lock().backlog.note_withdrawn();
        drop(removed); // Outside the lock.
    }

    fn is_closed(&self) -> bool {
        if self.managed.is_closed() {
            self.managed.note_rejected();
            return true;
        }
        self.is_closing() || self.managed.has_ended() || self.managed.is_restart_awaiting_caller()
    }

    fn count_refusal(&self) {
        if !std::mem::replace(&mut self.state.lock().has_refused, true) {
            warn!(name = self.name(), "refusing messages because the queue is full");
        }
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
}

impl<P: Process> Sink<P> for WorkQueue<P> {
    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        self.push(Entry { job: trace::job(job), permit, ticket: None }, wakeup)
    }

    fn wants_tickets(&self) -> bool {
        true
    }

    fn push_ask(&self, permit: Option<Permit>, ticket: Arc<Ticket>, job: Job<P>) -> bool {
        ticket.set_queue(Weak::clone(&self.own) as _);
        let job = trace::job(Arc::clone(&ticket).guard(permit, job));
        self.push(Entry { job, permit: None, ticket: Some(ticket) }, Wakeup::Nearby)
    }
}
