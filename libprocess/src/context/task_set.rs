//! The lifetime of the tasks that an actor owns.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::future::poll_fn;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, Waker};

use parking_lot::{Mutex, ReentrantMutex};

use crate::Node;
use crate::panic::{self, Panic};
use crate::pid::AnyProcess;
use crate::runtime::{Task, with_budget};

/// A handle to a future, stream, interval or timer that an actor [owns](crate::Context::spawn).
///
/// Dropping the handle does not cancel the task.
#[derive(Clone)]
#[doc(alias("SpawnHandle", "AbortHandle"))]
pub struct TaskHandle(Arc<OwnedTask>);

#[derive(Default)]
struct OwnedTask {
    canceled: AtomicBool,
    waker: Mutex<Option<Waker>>,
    /// Locked during each poll, so that an exiting actor can wait for the poll to return. The lock is reentrant
    /// because a custom scheduler may terminate the actor from within that poll.
    future: ReentrantMutex<RefCell<Option<Task>>>,
}

impl TaskHandle {
    /// Cancels the task, which is dropped at its current `await`. Its callback is not called afterward, even if
    /// a result is already in the mailbox.
    #[doc(alias = "abort")]
    pub fn cancel(&self) {
        self.0.canceled.store(true, Ordering::Release);
        let waker = self.0.waker.lock().take();
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    pub(super) fn is_canceled(&self) -> bool {
        self.0.canceled.load(Ordering::Acquire)
    }

    fn poll(&self, cx: &mut Context<'_>) -> Poll<()> {
        *self.0.waker.lock() = Some(cx.waker().clone());
        let future = self.0.future.lock();
        match &mut *future.borrow_mut() {
            Some(future) if !self.is_canceled() => with_budget(|| future.as_mut().poll(cx)),
            _ => Poll::Ready(()),
        }
    }

    /// Drops the future, after any poll on another thread has returned.
    fn drop_future(&self) {
        let future = self.0.future.lock();
        drop(future.try_borrow_mut().map(|mut future| future.take()));
    }
}

impl fmt::Debug for TaskHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TaskHandle").field("canceled", &self.is_canceled()).finish()
    }
}

/// The running tasks of one actor.
pub(super) struct TaskSet {
    owner: Weak<dyn AnyProcess>,
    state: Mutex<State>,
    /// Held by each task that has an end, unlike a stream or an interval.
    one_offs: Arc<()>,
}

#[derive(Default)]
struct State {
    /// Ordered, so that cancellation is deterministic.
    tasks: BTreeMap<u64, TaskHandle>,
    spawned: u64,
    first_panic: Option<Panic>,
}

impl TaskSet {
    pub(super) fn new(owner: Weak<dyn AnyProcess>) -> Arc<Self> {
        Arc::new(Self { owner, state: Mutex::default(), one_offs: Arc::default() })
    }

    pub(super) fn one_off(&self) -> Arc<()> {
        Arc::clone(&self.one_offs)
    }

    pub(super) fn has_one_offs(&self) -> bool {
        Arc::strong_count(&self.one_offs) > 1
    }

    /// Runs the future that `make` creates from the task's own handle.
    pub(super) fn spawn(self: Arc<Self>, node: &Node, make: impl FnOnce(TaskHandle) -> Task) -> TaskHandle {
        let task = TaskHandle(Arc::default());
        self.start(node, task.clone(), make(task.clone()));
        task
    }

    fn start(self: Arc<Self>, node: &Node, task: TaskHandle, future: Task) {
        task.0.future.lock().replace(Some(future));
        let number = {
            let mut state = self.state.lock();
            state.spawned += 1;
            let number = state.spawned;
            state.tasks.insert(number, task.clone());
            number
        };
        let running = RunningTask { set: self, task, number };
        node.run_task(Box::pin(poll_fn(move |cx| running.poll(cx))));
    }

    /// Calls `f`, and fails the actor if it panics.
    fn guard<R>(&self, f: impl FnOnce() -> R) -> Option<R> {
        let panic = match panic::catch(f) {
            Ok(result) => return Some(result),
            Err(panic) => panic,
        };
        self.state.lock().first_panic.get_or_insert(panic);
        self.owner.upgrade()?.terminate();
        None
    }

    /// Drops all tasks. Returns the first panic of any of them.
    pub(super) fn close(&self) -> Option<Panic> {
        let tasks = std::mem::take(&mut self.state.lock().tasks);
        tasks.values().for_each(TaskHandle::cancel);
        for task in tasks.values() {
            self.guard(|| task.drop_future());
        }
        self.state.lock().first_panic.take()
    }
}

/// Polls a task, and removes it from its set when dropped.
struct RunningTask {
    set: Arc<TaskSet>,
    task: TaskHandle,
    number: u64,
}

impl RunningTask {
    fn poll(&self, cx: &mut Context<'_>) -> Poll<()> {
        let polled = self.set.guard(|| self.task.poll(cx)).unwrap_or(Poll::Ready(()));
        if polled.is_ready() {
            // A test clock waits for the poll, but not for the destructor below.
            self.set.guard(|| self.task.drop_future());
        }
        polled
    }
}

impl Drop for RunningTask {
    fn drop(&mut self) {
        self.set.guard(|| self.task.drop_future());
        self.set.state.lock().tasks.remove(&self.number);
    }
}
