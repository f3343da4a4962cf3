//! The actor that creates the workers of its queues, and decides when each may stop.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tracing::warn;

use super::managed::{Losses, Phase};
use super::pacer::Pacer;
use super::slot::Slot;
use super::stopping::{Cause, StopRequest, Turn};
use super::{Managed, WorkQueue};
use crate::pid::Stage;
use crate::supervision::Shutdown;
use crate::{Context, Pid, Process};

/// How long a shutdown paces stops of which none gets ahead.
const SILENCE: Duration = Duration::from_millis(250);
/// The stops that may run for each step that hooks have made in that time, so that a step takes about a second.
const STOPS_PER_STEP: usize = 4;
/// Leaves time for several attempts before a shutdown gives up on the queued messages.
const SHUTDOWN_BACKOFF_MAX: Duration = Duration::from_secs(1);

pub(crate) struct Manager<P> {
    managed: Arc<Managed<P>>,
    /// The queue whose workers start with the manager.
    permanent: Option<Arc<WorkQueue<P>>>,
    /// The slots that wait for another worker to make room, or for the next instance of the manager.
    waiting: VecDeque<(Arc<WorkQueue<P>>, Start<P>)>,
    /// The slots in a backoff, by the number of their timer.
    delayed: BTreeMap<u64, (Arc<WorkQueue<P>>, Retry<P>)>,
    timers: u64,
    stops: Pacer<StopRequest<P>>,
}

/// Starts the worker of a slot. Dropping it gives up the slot.
type Start<P> = Box<dyn FnOnce(&Context<Manager<P>>) + Send>;
/// Like [`Start`], for a slot that must still wait for room.
type Retry<P> = Box<dyn FnOnce(&mut Manager<P>, &mut Context<Manager<P>>) + Send>;

impl<P: Process> Manager<P> {
    pub(super) fn new(managed: Arc<Managed<P>>, permanent: Option<Arc<WorkQueue<P>>>) -> Self {
        let stops = Pacer::new(managed.settings.stops_max);
        Self { managed, permanent, waiting: VecDeque::new(), delayed: BTreeMap::new(), timers: 0, stops }
    }

    /// Starts the worker of a slot after a backoff, which a shutdown cuts short.
    pub(super) fn start_after(&mut self, cx: &mut Context<Self>, wait: Duration, slot: Slot<P>) {
        if wait.is_zero() {
            return self.start(cx, slot);
        }
        let number = self.timers;
        self.timers += 1;
        let queue = Arc::clone(slot.queue());
        self.delayed.insert(number, (queue, Box::new(|manager, cx| manager.start(cx, slot))));
        let wait = if self.managed.is_closed() { wait.min(SHUTDOWN_BACKOFF_MAX) } else { wait };
        cx.spawn_timer(wait, move |manager, cx| {
            if let Some((_, retry)) = manager.delayed.remove(&number) {
                retry(manager, cx);
            }
        });
    }

    fn start(&mut self, cx: &mut Context<Self>, slot: Slot<P>) {
        let queue = Arc::clone(slot.queue());
        let may_exceed_limit = queue.state.lock().is_awaited_by_stop && !self.managed.is_restarting();
        if self.waiting.is_empty() && self.has_room() || may_exceed_limit {
            return slot.start(cx);
        }
        self.waiting.push_back((queue, Box::new(|cx| slot.start(cx))));
        self.advance(cx);
    }

    /// Starts a waiting key beyond the limit, because a stop that would make room waits for it.
    pub(super) fn start_awaited(&mut self, cx: &mut Context<Self>, queue: &Arc<WorkQueue<P>>) {
        let position = self.waiting.iter().position(|(other, _)| Arc::ptr_eq(other, queue));
        if !self.managed.is_restarting()
            && let Some((_, start)) = position.and_then(|position| self.waiting.remove(position))
        {
            start(cx);
        }
    }

    /// Gives up the slots of keys that wait for room or in a backoff, and have no message left.
    pub(super) fn drop_unneeded_starts(&mut self, _cx: &mut Context<Self>) {
        self.waiting.retain(|(queue, _)| queue.len() > 0);
        self.delayed.retain(|_, (queue, _)| queue.len() > 0);
    }

    pub(super) fn stop(&mut self, cx: &mut Context<Self>, request: StopRequest<P>) {
        self.stops.push(request);
        self.advance(cx);
        if let Some(deferred) = self.stops.last_waiting() {
            deferred.resume_until_turn();
        }
    }

    pub(super) fn end_turn(&mut self, cx: &mut Context<Self>, took: Option<Duration>) {
        self.stops.end(took);
        self.advance(cx);
    }

    fn has_room(&self) -> bool {
        let is_below = |limit| self.managed.state.lock().workers < limit;
        !self.managed.is_restarting() && self.managed.settings.workers_max.is_none_or(is_below)
    }

    /// Begins the starts and stops that are due.
    pub(super) fn advance(&mut self, cx: &mut Context<Self>) {
        while !self.waiting.is_empty()
            && self.has_room()
            && let Some((_, start)) = self.waiting.pop_front()
        {
            start(cx);
        }
        self.evict();
        while let Some(request) = self.stops.next() {
            request.grant(Turn::new(cx));
        }
        self.managed.stops_behind.store(self.stops.behind(), Ordering::Relaxed);
        self.terminate_if_drained(cx);
    }

    /// Stops idle workers until each waiting slot has one that makes room for it.
    fn evict(&mut self) {
        while self.waiting.len() > self.stops.len() && !self.managed.is_restarting() {
            let mut state = self.managed.state.lock();
            let Some((_, queue)) = state.idle.pop_first() else {
                state.needs_idle = true;
                return;
            };
            drop(state);
            if let Some(queue) = queue.upgrade()
                && let Some(worker) = queue.only_worker()
            {
                self.stops.push(StopRequest { queue, worker, slot: 0, cause: Cause::Evicted });
            }
        }
    }

    fn terminate_if_drained(&self, cx: &mut Context<Self>) {
        let mut state = self.managed.state.lock();
        match state.phase {
            Phase::Draining if state.queues.is_empty() => state.phase = Phase::Stopped,
            Phase::Restarting if state.workers == 0 => {}
            _ => return,
        }
        cx.terminate();
    }

    fn workers(&self) -> Vec<Pid<P>> {
        let of_queue =
            |queue: &Arc<WorkQueue<P>>| queue.state.lock().roster.workers().cloned().collect::<Vec<_>>();
        self.managed.queues().iter().flat_map(of_queue).collect()
    }

    fn limit_shutdown(&self, cx: &mut Context<Self>) {
        self.check_pace_later(cx);
        let until_deadline = cx.node().stop_deadline().and_then(|at| at.checked_duration_since(cx.now()));
        let explicit = self.managed.settings.shutdown.and_then(Shutdown::timeout);
        if let Some(limit) = until_deadline.into_iter().chain(explicit).min() {
            // A stop that began later would have too little time.
            cx.spawn_timer(limit / 2, Self::begin_all_stops);
        }
        let Some(timeout) = self.managed.settings.shutdown_timeout() else { return };
        self.managed.note_progress();
        if self.managed.settings.is_keyed() {
            self.release_stores_if_stalled(cx, self.managed.settings.patience());
        }
        cx.spawn_timer(timeout, move |manager, cx| manager.check_shutdown(cx, timeout));
    }

    /// Keys that make no progress may be waiting for the stop of an actor that waits for them.
    fn release_stores_if_stalled(&self, cx: &mut Context<Self>, patience: Duration) {
        let progress_at = self.managed.state.lock().progress_at.max(self.managed.stop_progress.active_at());
        match patience.saturating_sub(cx.now() - progress_at.min(cx.now())) {
            Duration::ZERO => cx.node().release_probable_stores(),
            left => {
                drop(cx.spawn_timer(left, move |manager, cx| manager.release_stores_if_stalled(cx, patience)))
            }
        }
    }

    fn check_pace_later(&self, cx: &mut Context<Self>) {
        let before = self.managed.stop_progress.steps();
        cx.spawn_timer(SILENCE, move |manager, cx| {
            manager.check_pace(cx, manager.managed.stop_progress.steps().wrapping_sub(before));
        });
    }

    /// Stops that take long without a shared store gain nothing from pacing. Either none of them gets ahead, or most do.
    fn check_pace(&mut self, cx: &mut Context<Self>, steps: usize) {
        if steps == 0 && self.stops.last_waiting().is_some() {
            return self.begin_all_stops(cx);
        }
        self.stops.widen(steps.saturating_mul(STOPS_PER_STEP));
        self.advance(cx);
        self.check_pace_later(cx);
    }

    fn begin_all_stops(&mut self, cx: &mut Context<Self>) {
        if self.stops.last_waiting().is_some() {
            self.managed.note_progress();
        }
        self.stops.open_window();
        self.advance(cx);
    }

    fn check_shutdown(&mut self, cx: &mut Context<Self>, timeout: Duration) {
        let progress_at = self.managed.state.lock().progress_at;
        let stops = &self.managed.stop_progress;
        if self.managed.settings.shutdown.is_none()
            && let Some(wait) = stops.next_check(progress_at, cx.now(), timeout, stops.running())
        {
            cx.spawn_timer(wait, move |manager, cx| manager.check_shutdown(cx, timeout));
            return;
        }
        warn!(manager = %cx.upid(), "terminating the workers that exceeded the shutdown timeout");
        cx.terminate();
    }

    /// Ends a shutdown, and counts what that loses.
    fn give_up_workers(&self) {
        let is_cut_off =
            |worker: &&Pid<P>| matches!(worker.shared.lifecycle.stage(), Stage::Running | Stage::Stopping);
        let workers = self.workers().iter().filter(is_cut_off).count();
        let messages: usize = self.managed.queues().iter().map(|queue| queue.awaited()).sum();
        let mut state = self.managed.state.lock();
        state.losses.workers += workers;
        state.losses.messages += messages;
        state.phase = Phase::Stopped;
    }
}

impl<P: Process> Process for Manager<P> {
    const ID_PREFIX: &'static str = "workers";
    // It calls the constructor of the workers.
    const RUN_ON_CALLER_THREAD: bool = P::RUN_ON_CALLER_THREAD;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        let mut state = self.managed.state.lock();
        let must_stay_closed = std::mem::take(&mut state.must_stay_closed);
        // A shutdown may have been requested before the first instance started.
        if std::mem::replace(&mut state.phase, Phase::Running) == Phase::Stopped && !must_stay_closed {
            self.managed.is_closed.store(false, Ordering::Release);
        }
        state.instance = Some(cx.weak_pid());
        state.supervisor = cx.shared().transitions().and_then(|it| it.lineage()?.supervisor());
        if !self.managed.is_closed() {
            state.losses = Losses::default();
        }
        state.untried = (0..self.managed.settings.size).collect();
        self.managed.is_restarting.store(false, Ordering::Release);
        drop(state);
        if must_stay_closed {
            cx.pid().shutdown();
        } else if let Some(queue) = self.permanent.as_ref().filter(|_| !self.managed.is_closed()) {
            cx.shared().track_transitions().extend_start();
            queue.start_workers();
        }
    }

    fn shutdown(&mut self, cx: &mut Context<Self>) {
        let has_successor = cx.shared().transitions().is_some_and(|it| it.is_restarting());
        let is_restart = has_successor && !self.managed.is_closed();
        self.managed.state.lock().must_stay_closed = has_successor && !is_restart;
        let phase = if is_restart { Phase::Restarting } else { Phase::Draining };
        self.managed.is_restarting.store(is_restart, Ordering::Release);
        self.managed.is_closed.fetch_or(!is_restart, Ordering::AcqRel);
        let before = std::mem::replace(&mut self.managed.state.lock().phase, phase);
        if before == Phase::Running {
            self.managed.queues().iter().for_each(WorkQueue::wake_all);
            self.limit_shutdown(cx);
            std::mem::take(&mut self.delayed).into_values().for_each(|(_, retry)| retry(self, cx));
        }
        self.advance(cx);
    }

    /// Terminates the workers that remain. Their queued messages wait for the next instance, if there is one.
    fn finalize(&mut self, cx: &mut Context<Self>) {
        let is_draining = self.managed.state.lock().phase == Phase::Draining;
        if is_draining {
            self.give_up_workers();
        }
        if self.managed.shutdown_failure().is_some() {
            cx.shared().note_lost_work();
        }
        self.managed.stops_behind.store(0, Ordering::Relaxed);
        self.workers().iter().for_each(Pid::terminate);
    }
}
