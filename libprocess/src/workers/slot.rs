//! The life of one slot of a queue: its worker is started, exits, and is replaced.

use std::sync::Arc;
use std::time::Duration;

use tracing::{error, warn};

use super::managed::{Phase, Registration};
use super::manager::Manager;
use super::stopping::unclean_exit;
use super::{Lifetime, WorkQueue};
use crate::pid::{AnyProcess, ProcessCell, Stage, Supervision, supervise};
use crate::runtime::Wakeup;
use crate::supervision::StartFailed;
use crate::{Context, Exit, Failure, Pid, Process, panic};

/// A reserved slot of a queue. It travels to the manager, into the exit hook of the worker, and back. Dropping it
/// vacates the slot, so a slot is never lost with a manager that exits.
pub(super) struct Slot<P: Process> {
    queue: Arc<WorkQueue<P>>,
    index: usize,
    /// The number of consecutive workers that exited without taking a message.
    failed_starts: u32,
    /// Dropped after the slot has been vacated, so that the manager outlives any replacement.
    _registration: Registration<P>,
}

impl<P: Process> Slot<P> {
    pub(super) fn new(queue: Arc<WorkQueue<P>>, index: usize, registration: Registration<P>) -> Self {
        Self { queue, index, failed_starts: 0, _registration: registration }
    }

    pub(super) fn queue(&self) -> &Arc<WorkQueue<P>> {
        &self.queue
    }

    /// Has the manager start a worker, after a backoff if the last one failed to start.
    pub(super) fn request_start(self) {
        let managed = Arc::clone(&self.queue.managed);
        managed.tell(move |manager, cx| match self.backoff() {
            Duration::ZERO => manager.start(cx, self),
            wait => drop(cx.spawn_timer(wait, move |manager, cx| manager.start(cx, self))),
        });
    }

    fn backoff(&self) -> Duration {
        match self.failed_starts {
            0 => Duration::ZERO,
            failures => self.queue.managed.settings.backoff.wait(failures),
        }
    }

    fn needs_worker(&self) -> bool {
        let managed = &self.queue.managed;
        let is_permanent = managed.settings.lifetime == Lifetime::Permanent && !managed.is_closed();
        is_permanent || self.queue.len() > 0
    }

    pub(super) fn start(self, cx: &Context<Manager<P>>) {
        if !self.needs_worker() {
            return;
        }
        let process = match panic::catch(|| self.queue.factory.create()) {
            Ok(process) => process,
            Err(panic) => return self.exited(Exit::Panicked(panic.text().into())),
        };
        let managed = &self.queue.managed;
        managed.state.lock().workers += 1;
        if managed.settings.lifetime != Lifetime::Permanent {
            self.queue.state.lock().start = Some(managed.stop_progress.begin_start());
        }
        let cell = cx.node().spawn_generated(process, |cell: &ProcessCell<P>| {
            supervise(&(Arc::clone(cell) as _), self.supervision(cx));
            managed.state.lock().identities.insert(cell.identity());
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
            start_timeout: managed.settings.start_timeout,
            shutdown_timeout: managed.settings.shutdown_timeout(),
            stop_progress: managed.settings.shutdown.is_none().then(|| Arc::clone(&managed.stop_progress)),
            queue: Some(Arc::downgrade(&self.queue) as _),
            threads: managed.settings.threads.clone(),
        }
    }

    fn worker_exited(self, worker: &Pid<P>, mut exit: Exit) {
        let managed = Arc::clone(&self.queue.managed);
        let stage = worker.shared.lifecycle.stage();
        let is_keyed = managed.settings.lifetime != Lifetime::Permanent;
        if let Some(cause) = unclean_exit(stage, &exit).filter(|_| is_keyed) {
            managed.node.managers().count_unclean_exit();
            if let Err(panic) = panic::catch(|| self.queue.factory.exited_uncleanly(&cause)) {
                error!(panic = panic.text(), "the hook for unclean exits panicked");
            }
        }
        let has_timed_out = worker.shared.transitions().is_some_and(|it| it.has_start_timed_out());
        if let Some(timeout) = managed.settings.start_timeout.filter(|_| has_timed_out) {
            exit = Exit::Failed(format!("the start took longer than {timeout:?}").into());
        }
        // An actor that terminates itself has chosen not to save.
        let has_failed =
            stage == Stage::Stopping || is_keyed && !exit.is_normal() && unclean_exit(stage, &exit).is_some();
        if has_failed {
            self.queue.state.lock().failed_workers += 1;
            if self.queue.factory.reports_unclean_exits() {
                managed.node.note_abandoned_work();
            }
        }
        let is_shutting_down = managed.is_closed() || managed.node.is_draining();
        let mut state = managed.state.lock();
        state.workers -= 1;
        state.identities.remove(&worker.shared.identity());
        if stage == Stage::Stopped {
            state.progress_at = managed.node.now();
        }
        if has_failed && is_shutting_down && state.phase != Phase::Stopped {
            state.failed_stops += 1;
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
        self.failed_starts =
            if has_taken_job || self.queue.managed.is_restarting() { 0 } else { self.failed_starts + 1 };
        if !self.needs_worker() {
            return;
        }
        if self.failed_starts >= self.queue.managed.settings.start_attempts {
            return self.give_up(exit);
        }
        if !exit.is_normal() {
            log_restart(&self.queue.factory.name(), &exit);
        }
        self.request_start();
    }

    /// Drops the queued messages, unless another worker handles them. The next message tries again.
    fn give_up(self, last: Exit) {
        let failure = Failure::from(StartFailed { name: self.queue.factory.name(), last });
        self.queue.managed.finish_start(Err(failure.clone()));
        let mut state = self.queue.state.lock();
        if state.roster.has_active_worker() {
            drop(state);
            return log_start_failure(&failure, 0);
        }
        let _previous = state.start_failure.replace(failure.clone());
        let lost = state.backlog.take();
        drop(state);
        log_start_failure(&failure, lost.entries.len());
        self.queue.discard(lost);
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

fn log_start_failure(failure: &Failure, dropped_messages: usize) {
    error!(%failure, dropped_messages, "giving up on an actor until its next message");
}
