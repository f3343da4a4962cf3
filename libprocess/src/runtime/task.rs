//! Futures that run in the background: on the workers, or beside the sockets.

use std::collections::HashMap;
use std::future::{Future, poll_fn};
use std::pin::{Pin, pin};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll};

use parking_lot::Mutex;
use tokio::sync::Notify;
use tracing::error;

use super::{Queue, Runtime, Work, worker};
use crate::panic;

/// Background futures are boxed first, so that the task machinery is compiled only once.
pub(crate) type Task = Pin<Box<dyn Future<Output = ()> + Send>>;

/// The futures of a node that run: they end with it.
#[derive(Default)]
pub(crate) struct Tasks {
    running: Arc<Mutex<Running>>,
    /// Tells those that run on tokio of the end.
    closing: Arc<Notify>,
}

#[derive(Default)]
struct Running {
    tasks: HashMap<u64, async_task::Task<(), Arc<Runtime>>>,
    count: u64,
    closed: bool,
}

impl Tasks {
    /// Has a future run in the background. After [`Tasks::close`] it is dropped.
    pub(crate) fn spawn(&self, runtime: &Arc<Runtime>, future: Task) {
        let mut running = self.running.lock();
        if running.closed {
            drop(running); // Before the future, which may hold anything.
            return;
        }
        running.count += 1;
        let number = running.count;
        let entry = Entry { running: Arc::downgrade(&self.running), number };
        let future = Contained(Some(future));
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

    /// Like [`Tasks::spawn`], but on the threads of tokio, unless a scheduler decides what runs when.
    pub(crate) fn spawn_io(&self, runtime: &Arc<Runtime>, mut future: Task) {
        if runtime.is_own() {
            return self.spawn(runtime, future);
        }
        // It hears of every close from now on, also before it is polled.
        let closing = Arc::clone(&self.closing).notified_owned();
        if self.running.lock().closed {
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

    /// Drops all futures, as soon as none of them is being polled.
    pub(crate) fn close(&self) {
        let tasks = {
            let mut running = self.running.lock();
            running.closed = true;
            std::mem::take(&mut running.tasks)
        };
        self.closing.notify_waiters();
        // After the lock: each takes itself off the list. In the order in which they began, so that what
        // that sets off is the same in every run.
        let mut tasks: Vec<_> = tasks.into_iter().collect();
        tasks.sort_unstable_by_key(|(number, _)| *number);
        drop(tasks);
    }
}

/// A future that may panic when it is dropped: `async_task` would end the program.
struct Contained(Option<Task>);

impl Future for Contained {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        match &mut self.0 {
            Some(future) => future.as_mut().poll(cx),
            None => Poll::Ready(()), // It is there until it is dropped.
        }
    }
}

impl Drop for Contained {
    fn drop(&mut self) {
        let future = self.0.take();
        if let Err(panic) = panic::catch(|| drop(future)) {
            error!(panic = panic.text(), "a background future panicked when it was dropped");
        }
    }
}

/// Takes its future off the list when that ends.
struct Entry {
    running: Weak<Mutex<Running>>,
    number: u64,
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
        Queue::Own(scheduler) => {
            let scheduler = Arc::clone(scheduler);
            scheduler.schedule(super::Runnable::new(Work::from(runnable)));
        }
    }
}

/// Polls a future of a runtime. A panic in it is its end.
pub(super) fn run(runnable: async_task::Runnable<Arc<Runtime>>, runtime: &Runtime) {
    if let Err(panic) = panic::catch(|| runnable.run()) {
        let text = panic.text();
        error!("a background future panicked: {text}");
        runtime.panicked(None, text);
    }
}
