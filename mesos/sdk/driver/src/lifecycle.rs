//! The status of a driver, and the queue between its actor and the thread that handles its events.

use std::collections::VecDeque;
use std::sync::Arc;
use std::thread::{self, ThreadId};

use parking_lot::{Condvar, Mutex};

use crate::Status;

/// The number of unhandled events at which a driver fails. The protocol has no backpressure.
const QUEUED_MAX: usize = 1 << 20;

/// An action that follows the handling of an event.
pub(crate) type FollowUp = Option<Box<dyn FnOnce() + Send>>;

pub(crate) struct Lifecycle<E> {
    state: Mutex<State<E>>,
    changed: Condvar,
    error_event: fn(String) -> E,
}

struct State<E> {
    status: Status,
    queue: VecDeque<(E, FollowUp)>,
    /// The error that aborts the driver after the queued events.
    error: Option<String>,
    /// The thread that is handling an event.
    handler: Option<ThreadId>,
}

impl<E> Lifecycle<E> {
    pub(crate) fn new(error_event: fn(String) -> E) -> (Arc<Self>, Events<E>) {
        let state =
            State { status: Status::DriverNotStarted, queue: VecDeque::new(), error: None, handler: None };
        let lifecycle = Arc::new(Self { state: Mutex::new(state), changed: Condvar::new(), error_event });
        (Arc::clone(&lifecycle), Events { lifecycle, follow_up: None })
    }

    /// Sets the status and runs `action` atomically, if the status is `from`. Returns the resulting status.
    pub(crate) fn change(&self, from: Status, to: Status, action: impl FnOnce()) -> Status {
        let mut state = self.state.lock();
        if state.status == from {
            state.status = to;
            action();
            self.changed.notify_all();
        }
        state.status
    }

    pub(crate) fn if_running(&self, action: impl FnOnce()) -> Status {
        let status = self.state.lock().status;
        if status == Status::DriverRunning {
            action();
        }
        status
    }

    /// Stops a running or aborted driver. The result tells the two apart.
    pub(crate) fn stop(&self, action: impl Fn()) -> Status {
        let status = self.change(Status::DriverRunning, Status::DriverStopped, &action);
        self.change(Status::DriverAborted, Status::DriverStopped, action);
        status
    }

    /// Ends the events of a driver that was dropped.
    pub(crate) fn close(&self) {
        self.state.lock().status = Status::DriverStopped;
        self.changed.notify_all();
    }

    pub(crate) fn join(&self) -> Status {
        let mut state = self.state.lock();
        if state.status == Status::DriverRunning {
            let is_other = |handler| handler != thread::current().id();
            self.changed.wait_while(&mut state, |it| {
                it.status == Status::DriverRunning || it.handler.is_some_and(is_other)
            });
        }
        state.status
    }

    pub(crate) fn push(&self, event: E, follow_up: FollowUp) {
        let mut state = self.state.lock();
        if state.queue.len() >= QUEUED_MAX {
            state
                .error
                .get_or_insert_with(|| format!("More than {QUEUED_MAX} events are waiting for a callback"));
        } else if state.status == Status::DriverRunning && state.error.is_none() {
            state.queue.push_back((event, follow_up));
            self.changed.notify_all();
        }
    }

    pub(crate) fn fail(&self, error: String) {
        self.state.lock().error.get_or_insert(error);
        self.changed.notify_all();
    }
}

/// A blocking iterator over a driver's events, which ends when the driver is stopped, aborted or dropped.
///
/// An event counts as handled when the next one is requested.
pub struct Events<E> {
    lifecycle: Arc<Lifecycle<E>>,
    follow_up: FollowUp,
}

impl<E> Iterator for Events<E> {
    type Item = E;

    fn next(&mut self) -> Option<E> {
        let Lifecycle { state, changed, error_event } = &*self.lifecycle;
        if let Some(follow_up) = self.follow_up.take() {
            self.lifecycle.if_running(follow_up);
        }
        let mut state = state.lock();
        state.handler = None;
        let event = loop {
            if matches!(state.status, Status::DriverAborted | Status::DriverStopped) {
                state.queue.clear();
                changed.notify_all();
                return None;
            }
            if let Some((event, follow_up)) = state.queue.pop_front() {
                self.follow_up = follow_up;
                break event;
            }
            if let Some(error) = state.error.take() {
                state.status = Status::DriverAborted;
                break error_event(error);
            }
            changed.wait(&mut state);
        };
        state.handler = Some(thread::current().id());
        Some(event)
    }
}

impl<E> Drop for Events<E> {
    fn drop(&mut self) {
        self.lifecycle.state.lock().handler = None;
        self.lifecycle.changed.notify_all();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use super::*;

    fn running() -> (Arc<Lifecycle<String>>, Events<String>) {
        let (lifecycle, events) = Lifecycle::new(|error| error);
        lifecycle.change(Status::DriverNotStarted, Status::DriverRunning, || ());
        (lifecycle, events)
    }

    #[test]
    fn error_aborts_the_driver_after_the_earlier_events() {
        let (lifecycle, events) = running();
        lifecycle.push("first".to_owned(), None);
        lifecycle.fail("error".to_owned());
        lifecycle.push("late".to_owned(), None);
        let seen: Vec<_> = events.map(|event| (event, lifecycle.if_running(|| ()))).collect();
        assert_eq!(seen, [("first".into(), Status::DriverRunning), ("error".into(), Status::DriverAborted)]);
        assert_eq!([lifecycle.stop(|| ()), lifecycle.join()], [Status::DriverAborted, Status::DriverStopped]);
    }

    #[test]
    fn follow_up_runs_after_the_handler_unless_that_stops_the_driver() {
        let ((lifecycle, mut events), (sender, done)) = (running(), mpsc::channel());
        for number in 0..3 {
            let sender = sender.clone();
            lifecycle.push(String::new(), Some(Box::new(move || sender.send(number).unwrap())));
        }
        events.next();
        assert!(done.try_recv().is_err());
        events.next();
        lifecycle.stop(|| ());
        assert_eq!((events.next(), done.try_iter().collect()), (None, vec![0]));
    }
}
