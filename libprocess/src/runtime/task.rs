//! Background tasks, which run on the workers or on tokio's threads.

use std::collections::HashMap;
use std::convert::Infallible;
use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::sync::{Arc, Weak, mpsc};
use std::task::{Context, Poll};

use parking_lot::Mutex;
use tokio::sync::Notify;
use tracing::error;

use super::{Queue, Runtime, Work, worker};
use crate::panic;

/// Background futures are boxed first, so that the task machinery is compiled only once.
pub(crate) type Task = Pin<Box<dyn Future<Output = ()> + Send>>;

/// A member of a wait group. The group is the channel's receiver, which disconnects when no member is left.
type Member = mpsc::Sender<Infallible>;

/// The background tasks of a node, which are canceled when it shuts down.
pub(crate) struct Tasks {
    running: Arc<Mutex<Running>>,
    /// Cancels the tasks that run on tokio.
    closing: Arc<Notify>,
}

struct Running {
    tasks: HashMap<u64, async_task::Task<(), Arc<Runtime>>>,
    count: u64,
    /// Cloned for each task. `None` after [`Tasks::close`].
    member: Option<Member>,
}

impl Tasks {
    /// Each task that runs on the workers belongs to the wait group of `member` until it is dropped.
    pub(crate) fn new(member: Member) -> Self {
        let running = Running { tasks: HashMap::new(), count: 0, member: Some(member) };
        Self { running: Arc::new(Mutex::new(running)), closing: Arc::default() }
    }

    /// Joins the wait group of the tasks. Returns `None` after [`Tasks::close`].
    pub(crate) fn member(&self) -> Option<Member> {
        self.running.lock().member.clone()
    }

    /// Spawns a background task. After [`Tasks::close`], the future is dropped instead.
    pub(crate) fn spawn(&self, runtime: &Arc<Runtime>, future: Task) {
        let mut running = self.running.lock();
        let Some(member) = running.member.clone() else {
            drop(running); // Unlock before the future's destructor runs user code.
            return;
        };
        running.count += 1;
        let number = running.count;
        let entry = Entry { running: Arc::downgrade(&self.running), number, _member: member };
        let future = PanicGuard(Some(future));
        let future = async move {
            let _entry = entry;
            future.await;
        };
        let builder = async_task::Builder::new().metadata(Arc::clone(runtime));
        let (runnable, task) = builder.spawn(|_| future, schedule);
        running.tasks.insert(number, task);
        drop(running);
        runnable.schedule();
    }

    /// Like [`Tasks::spawn`], but runs on tokio's threads unless the node has a custom scheduler.
    pub(crate) fn spawn_io(&self, runtime: &Arc<Runtime>, mut future: Task) {
        if runtime.is_own() {
            return self.spawn(runtime, future);
        }
        // This receives every later notification, even before it is first polled.
        let closing = Arc::clone(&self.closing).notified_owned();
        if self.running.lock().member.is_none() {
            return;
        }
        runtime.tokio.spawn(async move {
            let mut closing = pin!(closing);
            poll_fn(|cx| match closing.as_mut().poll(cx) {
                Poll::Ready(()) => Poll::Ready(()),
                Poll::Pending => future.as_mut().poll(cx),
            })
            .await;
        });
    }

    /// Cancels all tasks. A task that is being polled is dropped when the poll returns.
    pub(crate) fn close(&self) {
        let tasks = {
            let mut running = self.running.lock();
            running.member = None;
            std::mem::take(&mut running.tasks)
        };
        self.closing.notify_waiters();
        // Drop the tasks outside the lock, because each one removes itself from the map. Drop them in spawn
        // order, so that the side effects are deterministic.
        let mut tasks: Vec<_> = tasks.into_iter().collect();
        tasks.sort_unstable_by_key(|(number, _)| *number);
        drop(tasks);
    }
}

/// A wrapper that catches a panic in the future's destructor, on which `async_task` would abort the program.
struct PanicGuard(Option<Task>);

impl Future for PanicGuard {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        match &mut self.0 {
            Some(future) => future.as_mut().poll(cx),
            None => Poll::Ready(()), // Unreachable: the future is only taken on drop.
        }
    }
}

impl Drop for PanicGuard {
    fn drop(&mut self) {
        let future = self.0.take();
        if let Err(panic) = panic::catch(|| drop(future)) {
            error!(panic = panic.text(), "background future panicked in its destructor");
        }
    }
}

/// A guard that removes its task from the map when the task finishes.
struct Entry {
    running: Weak<Mutex<Running>>,
    number: u64,
    _member: Member,
}

impl Drop for Entry {
    fn drop(&mut self) {
        let Some(running) = self.running.upgrade() else { return };
        let task = running.lock().tasks.remove(&self.number);
        if let Some(task) = task {
            task.detach();
        }
    }
}

fn schedule(runnable: async_task::Runnable<Arc<Runtime>>) {
    match &runnable.metadata().queue {
        Queue::Pool(pool) => worker::schedule(pool, Work::from(runnable)),
        _ => Arc::clone(runnable.metadata()).schedule(Work::from(runnable)),
    }
}

/// Polls a background task. A panic terminates only that task.
pub(super) fn run(runnable: async_task::Runnable<Arc<Runtime>>, runtime: &Runtime) {
    if let Err(panic) = panic::catch(|| runnable.run()) {
        let text = super::report_of(panic.text());
        error!("background future panicked: {text}");
        runtime.panicked(None, &text);
    }
}
