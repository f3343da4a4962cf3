//! The start and stop of an actor that a supervisor watches.

use std::sync::Weak;
use std::time::Duration;

use parking_lot::Mutex;
use tracing::warn;

use super::AnyProcess;
use crate::sync::waiters::Waiters;
use crate::{Failure, Future, FutureError, Promise, Timer};

/// Reports the progress of an actor's start, and enforces its shutdown timeout.
#[derive(Default)]
pub(crate) struct Transitions(Mutex<State>);

#[derive(Default)]
struct State {
    start: Start,
    /// Whether the start goes on after `on_start`, until the actor calls [`Transitions::finish_start`].
    is_extended: bool,
    /// Completed by leaving [`Start::Running`].
    on_wait: Option<Promise<()>>,
    on_finish: Waiters<Promise<()>>,
    stop: Stop,
}

#[derive(Default)]
enum Start {
    /// The start has not had to wait for anything so far.
    #[default]
    Running,
    Waiting,
    /// Abandoned if the actor exited first.
    Finished(Result<(), FutureError>),
}

#[derive(Default)]
enum Stop {
    #[default]
    Unlimited,
    Limited {
        timeout: Duration,
        actor: Weak<dyn AnyProcess>,
    },
    Begun(Timer),
}

impl Transitions {
    /// Makes the start last until [`Transitions::finish_start`] is called.
    pub(crate) fn extend_start(&self) {
        self.0.lock().is_extended = true;
    }

    /// Records that the start waits for something asynchronous.
    pub(crate) fn note_waiting(&self) {
        let mut state = self.0.lock();
        if !state.is_extended {
            let waiter = state.enter_waiting();
            drop(state);
            complete(waiter);
        }
    }

    /// Records that `on_start` has succeeded.
    pub(crate) fn note_running(&self) {
        let mut state = self.0.lock();
        if state.is_extended {
            let waiter = state.enter_waiting();
            drop(state);
            complete(waiter);
        } else {
            drop(state);
            self.finish_start(Ok(()));
        }
    }

    /// Sets the outcome of the start, unless it has one.
    pub(crate) fn finish_start(&self, outcome: Result<(), Failure>) {
        self.finish(&outcome.map_err(FutureError::Failed));
    }

    /// Records that the actor has exited.
    pub(super) fn note_exit(&self) {
        let stop = std::mem::take(&mut self.0.lock().stop);
        if let Stop::Begun(deadline) = stop {
            deadline.cancel();
        }
        self.finish(&Err(FutureError::Abandoned));
    }

    fn finish(&self, outcome: &Result<(), FutureError>) {
        let mut state = self.0.lock();
        if matches!(state.start, Start::Finished(_)) {
            return;
        }
        state.start = Start::Finished(outcome.clone());
        let on_wait = state.on_wait.take();
        let on_finish = state.on_finish.take_all();
        drop(state);
        on_finish.for_each(|waiter| waiter.complete(outcome.clone()));
        complete(on_wait);
    }

    /// Returns a future that completes when the start has finished or has to wait. It has one consumer.
    pub(crate) fn start_finished_or_waiting(&self) -> Future<()> {
        let mut state = self.0.lock();
        if !matches!(state.start, Start::Running) {
            return Future::ready(());
        }
        let (promise, future) = Promise::watching();
        state.on_wait = Some(promise);
        future
    }

    /// Returns the outcome of the start, if it has finished.
    pub(crate) fn start_outcome(&self) -> Option<Result<(), FutureError>> {
        match &self.0.lock().start {
            Start::Finished(outcome) => Some(outcome.clone()),
            Start::Running | Start::Waiting => None,
        }
    }

    /// Returns a future of the outcome of the start.
    pub(crate) fn start_finished(&self) -> Future<()> {
        let mut state = self.0.lock();
        if let Start::Finished(outcome) = &state.start {
            return Future::from(outcome.clone());
        }
        let (promise, future) = Promise::watching();
        let canceled = state.on_finish.push(promise);
        drop(state);
        canceled.into_iter().for_each(Promise::discard);
        future
    }

    /// Terminates `actor` if it is still running `timeout` after it has begun to stop.
    pub(crate) fn limit_stop(&self, actor: Weak<dyn AnyProcess>, timeout: Duration) {
        self.0.lock().stop = Stop::Limited { timeout, actor };
    }

    /// Starts the shutdown timeout, unless it is already running.
    pub(crate) fn note_stopping(&self) {
        let mut state = self.0.lock();
        let Stop::Limited { timeout, actor: weak } = &state.stop else { return };
        let (timeout, weak) = (*timeout, Weak::clone(weak));
        let Some(actor) = weak.upgrade() else { return };
        if timeout.is_zero() {
            state.stop = Stop::Unlimited;
            drop(state);
            return actor.terminate();
        }
        let deadline = actor.shared().node.clock().after(timeout, move || terminate_late(&weak, timeout));
        state.stop = Stop::Begun(deadline);
    }
}

impl State {
    fn enter_waiting(&mut self) -> Option<Promise<()>> {
        if matches!(self.start, Start::Running) {
            self.start = Start::Waiting;
        }
        self.on_wait.take()
    }
}

fn complete(waiter: Option<Promise<()>>) {
    if let Some(waiter) = waiter {
        waiter.set(());
    }
}

fn terminate_late(actor: &Weak<dyn AnyProcess>, timeout: Duration) {
    if let Some(actor) = actor.upgrade() {
        warn!(pid = %actor.shared().upid(), ?timeout, "terminating a process that exceeded its shutdown timeout");
        actor.shared().node.note_abandoned_work();
        actor.terminate();
    }
}
