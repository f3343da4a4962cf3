//! The life of one slot of a queue: its worker is started, exits, and is replaced.

use std::sync::Arc;
use std::time::Duration;

use libprocess_stout::Time;
use tracing::{error, warn};

use super::WorkQueue;
use super::managed::{Phase, Registration};
use super::manager::Manager;
use super::stopping::unclean_exit;
use crate::pid::{AnyProcess, ProcessCell, Stage, Supervision, supervise};
use crate::runtime::{Wakeup, construct};
use crate::supervision::{START_PATIENCE, StartFailed};
use crate::{Context, Exit, Failure, Pid, Process, panic};

/// A reserved slot of a queue. It travels to the manager, into the exit hook of the worker, and back. Dropping it
/// vacates the slot, so a slot is never lost with a manager that exits.
pub(super) struct Slot<P: Process> {
    queue: Arc<WorkQueue<P>>,
    index: usize,
    /// The number of consecutive workers that exited without taking a message.
    failed_starts: u32,
    /// When the first of those exited.
    failing_since: Option<Time>,
    /// Dropped after the slot has been vacated, so that the manager outlives any replacement.
    _registration: Registration<P>,
}

impl<P: Process> Slot<P> {
    pub(super) fn new(queue: Arc<WorkQueue<P>>, index: usize, registration: Registration<P>) -> Self {
        Self { queue, index, failed_starts: 0, failing_since: None, _registration: registration }
    }

    pub(super) fn queue(&self) -> &Arc<WorkQueue<P>> {
        &self.queue
    }

    pub(super) fn request_start(self) {
        self.request_start_after(Duration::ZERO);
    }

    fn request_start_after(self, wait: Duration) {
        let managed = Arc::clone(&self.queue.managed);
        managed.tell(move |manager, cx| manager.start_after(cx, wait, self));
    }

    fn needs_worker(&self) -> bool {
        let managed = &self.queue.managed;
        let is_permanent = !managed.settings.is_keyed() && !managed.is_closed();
        is_permanent || self.queue.len() > 0
    }

    pub(super) fn start(self, cx: &Context<Manager<P>>) {
        if !self.needs_worker() {
            return;
        }
        let may_block = !P::RUN_ON_CALLER_THREAD || self.queue.managed.settings.threads.is_some();
        let process = match construct(may_block, || self.queue.factory.create()) {
            Ok(process) => process,
            Err(panic) => return self.exited(Exit::Panicked(panic.into())),
        };
        let managed = &self.queue.managed;
        managed.state.lock().workers += 1;
        if managed.settings.is_keyed() {
            self.queue.state.lock().start = Some(managed.stop_progress.begin_start());
        }
        let cell = cx.node().spawn_generated(process, |cell: &ProcessCell<P>| {
            supervise(&(Arc::clone(cell) as _), self.supervision(cx));
            let group = self.queue.factory.group().map(|group| group.id);
            managed.state.lock().identities.insert(cell.identity(), group);
            self.queue.state.lock().roster.occupy(self.index, Pid { shared: Arc::clone(cell) });
            Arc::clone(cell)
        });
        let worker = Pid { shared: cell };
        self.queue.send_token(self.index, &worker, Wakeup::Pool);
        let cell = Arc::clone(&worker.shared);
        cell.watch(cx.node().next_number(), Box::new(move |exit| self.worker_exited(&worker, exit)));
    }

    fn supervision(&self, cx: &Context<Manager<P>>) -> Supervision {
        let managed = &self.queue.managed;
        Supervision {
            supervisor: cx.shared().transitions().and_then(|transitions| transitions.lineage()),
            keyed: managed.keyed_identity(),
            start_timeout: Some(managed.settings.start_timeout()),
            start_progress: (managed.settings.is_keyed() && managed.settings.start_timeout.is_none())
                .then(|| Arc::clone(&managed.stop_progress)),
            shutdown_timeout: managed.settings.shutdown_timeout(),
            stop_progress: managed.settings.shutdown.is_none().then(|| Arc::clone(&managed.stop_progress)),
            queue: Some(Arc::downgrade(&self.queue) as _),
            threads: managed.settings.threads.clone(),
        }
    }

    fn worker_exited(self, worker: &Pid<P>, mut exit: Exit) {
        let managed = Arc::clone(&self.queue.managed);
        let stage = worker.shared.lifecycle.stage();
        let unclean = unclean_exit(stage, &exit);
        if let Some(cause) = unclean.as_ref().filter(|_| managed.settings.is_keyed()) {
            managed.node.managers().count_unclean_exit();
            if let Err(panic) = panic::catch(|| self.queue.factory.exited_uncleanly(cause)) {
                error!(panic = panic.text(), "the hook for unclean exits panicked");
            }
        }
        if worker.shared.transitions().is_some_and(|it| it.has_start_timed_out()) {
            let timeout = managed.settings.start_timeout();
            exit = Exit::Failed(format!("the start took longer than {timeout:?}").into());
        }
        if unclean.is_some() {
            self.queue.state.lock().failed_workers += 1;
            managed.node.note_abandoned_work(&format_args!("the state of a '{}' actor", P::ID_PREFIX));
        }
        let has_lost_work = unclean.is_some() || worker.shared.has_lost_work();
        if has_lost_work && let Some(group) = self.queue.factory.group() {
            group.note_loss();
        }
        let is_loss = has_lost_work && managed.is_shutting_down();
        let mut state = managed.state.lock();
        state.workers -= 1;
        state.identities.remove(&worker.shared.identity());
        if stage == Stage::Stopped {
            state.progress_at = managed.node.now();
        }
        if is_loss && state.phase != Phase::Stopped {
            state.losses.workers += 1;
        }
        drop(state);
        self.exited(exit);
        if managed.settings.workers_max.is_some() || managed.is_restarting() {
            managed.notify(Manager::advance);
        }
    }

    fn exited(mut self, exit: Exit) {
        let mut state = self.queue.state.lock();
        let has_taken_job = state.roster.remove(self.index);
        self.queue.unlist(&mut state);
        state.start = None;
        let idle_check = state.idle_check.take();
        drop(state);
        if let Some(idle_check) = idle_check {
            idle_check.cancel();
        }
        // The worker may have been woken for a message that it did not take.
        self.queue.wake_worker(Wakeup::Pool);
        if !self.needs_worker() {
            return;
        }
        if !has_taken_job && !self.queue.managed.is_restarting() {
            return self.start_failed(exit);
        }
        self.failed_starts = 0;
        self.failing_since = None;
        if !exit.is_normal() {
            log_restart(&self.queue.factory.name(), &exit);
        }
        self.request_start();
    }

    /// Tells the cause to those who cannot wait for the next attempt, and schedules it.
    fn start_failed(mut self, last: Exit) {
        let queue = Arc::clone(&self.queue);
        let (settings, now) = (&queue.managed.settings, queue.managed.node.now());
        let failure = Failure::from(StartFailed { name: queue.factory.name(), last });
        self.failed_starts = self.failed_starts.saturating_add(1);
        let gives_up = settings.start_attempts.is_some_and(|attempts| self.failed_starts >= attempts);
        let wait = (!gives_up).then(|| settings.backoff.wait(self.failed_starts));
        log_start_failure(&failure, wait);
        queue.reject_waiting(&failure, wait);
        if !settings.is_keyed() {
            let is_overdue = gives_up || now - *self.failing_since.get_or_insert(now) >= START_PATIENCE;
            if is_overdue && !queue.state.lock().roster.has_active_worker() {
                queue.managed.notify(|_, cx| cx.shared().track_transitions().note_overdue(failure));
            }
            queue.end_first_attempt(self.index);
        }
        if let Some(wait) = wait {
            self.request_start_after(wait);
        }
    }
}

impl<P: Process> Drop for Slot<P> {
    fn drop(&mut self) {
        let mut state = self.queue.state.lock();
        state.roster.vacate(self.index);
        if state.backlog.is_empty() {
            return;
        }
        // A message has arrived in the meantime, or the manager has exited.
        let slots = self.queue.reserve_slots(&mut state);
        let lost = state.roster.is_deserted().then(|| state.backlog.take());
        drop(state);
        if let Some(lost) = lost {
            self.queue.discard(lost);
        }
        slots.into_iter().for_each(Self::request_start);
    }
}

fn log_restart(name: &str, exit: &Exit) {
    warn!(name, %exit, "actor exited; restarting it");
}

fn log_start_failure(failure: &Failure, retry_in: Option<Duration>) {
    match retry_in {
        Some(wait) => warn!(%failure, ?wait, "actor failed to start; trying again"),
        None => error!(%failure, "giving up on an actor until its next message"),
    }
}
