//! Futures, streams, intervals and timers that belong to an actor.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_core::Stream;

use super::{Context, TaskHandle, TaskSet};
use crate::panic::{self, Panic};
use crate::runtime::Task;
use crate::{Process, Promise, WeakPid};

/// The shortest period of an interval, which is the resolution of the system clock's timers.
const PERIOD_MIN: Duration = Duration::from_millis(1);

/// Tasks owned by the actor.
impl<P: Process> Context<P> {
    /// Runs `future` concurrently with the actor's handlers, then calls `f` on the actor with its output.
    ///
    /// The actor owns the task. When the actor exits, the task is dropped before any supervisor or monitor is
    /// notified, so it never overlaps with a restarted actor. If the task panics, the actor fails with that
    /// panic.
    ///
    /// ```
    /// use libprocess::{Exit, Node, Process};
    ///
    /// struct Writer;
    /// impl Process for Writer {}
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let writer = node.spawn(Writer);
    /// writer.tell(|_writer, cx| {
    ///     cx.spawn(async { panic!("driver error") }, |_writer, _cx, ()| ());
    /// });
    /// assert_eq!(writer.exit().await, Ok(Exit::Panicked("driver error".into())));
    /// # }).unwrap();
    /// ```
    pub fn spawn<F>(
        &mut self,
        future: F,
        f: impl FnOnce(&mut P, &mut Context<P>, F::Output) + Send + 'static,
    ) -> TaskHandle
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let unfinished = self.task_set().one_off();
        self.spawn_task(|owner| {
            Box::pin(async move {
                let (_unfinished, output) = (unfinished, future.await);
                owner.notify(move |process, cx| f(process, cx, output));
            })
        })
    }

    /// Like [`Context::spawn`], for `work` on the blocking thread pool. Cancellation skips `work` if it has not
    /// started. Work that has started cannot be interrupted and may outlive the actor.
    pub fn spawn_blocking<T: Send + 'static>(
        &mut self,
        work: impl FnOnce() -> T + Send + 'static,
        f: impl FnOnce(&mut P, &mut Context<P>, T) + Send + 'static,
    ) -> TaskHandle {
        let (promise, result) = Promise::pair();
        self.node().spawn_blocking(Box::new(move || promise.set_with(|| panic::catch(work))));
        let (result, unfinished) = (result.cancel_on_drop(), self.task_set().one_off());
        self.spawn_task(|owner| {
            Box::pin(async move {
                let _unfinished = unfinished;
                match result.await {
                    Ok(Ok(output)) => owner.notify(move |process, cx| f(process, cx, output)),
                    Ok(Err(panic)) => panic.resume(),
                    Err(_) => {} // The runtime is shutting down.
                }
            })
        })
    }

    /// Calls `f` on the actor with each item of `stream`, and with `None` at its end. The next item is read only
    /// after `f` has returned, so a slow actor applies backpressure. The actor [owns](Context::spawn) the stream.
    #[doc(alias("add_stream", "attach_stream"))]
    pub fn spawn_stream<S>(
        &mut self,
        stream: S,
        mut f: impl FnMut(&mut P, &mut Context<P>, Option<S::Item>) + Send + 'static,
    ) -> TaskHandle
    where
        S: Stream + Send + 'static,
        S::Item: Send + 'static,
    {
        self.spawn_task(|owner| {
            Box::pin(async move {
                let mut stream = pin!(stream);
                while let Some(item) = poll_fn(|cx| stream.as_mut().poll_next(cx)).await {
                    let Ok(returned) = owner.call(f, Some(item)).await else { return };
                    f = returned;
                }
                owner.call(f, None);
            })
        })
    }

    /// Calls `f` on the actor after `duration` on the node's clock. The actor [owns](Context::spawn) the timer.
    pub fn spawn_timer(
        &mut self,
        duration: Duration,
        f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    ) -> TaskHandle {
        let elapsed = self.node().clock().sleep(duration).cancel_on_drop();
        self.spawn(elapsed, |process, cx, _| f(process, cx))
    }

    /// Calls `f` on the actor every `period`, which is at least one millisecond, starting one period from now.
    /// At most one tick waits in the mailbox; a busy actor skips the others. The actor [owns](Context::spawn)
    /// the interval.
    #[doc(alias("run_interval", "send_interval"))]
    pub fn spawn_interval(
        &mut self,
        period: Duration,
        mut f: impl FnMut(&mut P, &mut Context<P>) + Send + 'static,
    ) -> TaskHandle {
        let (clock, period) = (self.node().clock().clone(), period.max(PERIOD_MIN));
        let start = clock.now();
        let mut elapsed = clock.sleep(period).cancel_on_drop();
        let mut tick = move |process: &mut P, cx: &mut Context<P>, ()| f(process, cx);
        self.spawn_task(|owner| {
            Box::pin(async move {
                while elapsed.await.is_ok() {
                    let Ok(returned) = owner.call(tick, ()).await else { return };
                    tick = returned;
                    let late =
                        Duration::from_nanos_u128((clock.now() - start).as_nanos() % period.as_nanos());
                    elapsed = clock.sleep(period - late).cancel_on_drop();
                }
            })
        })
    }

    fn spawn_task(&mut self, make: impl FnOnce(Owner<P>) -> Task) -> TaskHandle {
        let pid = self.weak_pid();
        self.task_set().spawn(self.node(), |task| make(Owner { pid, task }))
    }

    fn task_set(&mut self) -> Arc<TaskSet> {
        let owner = Arc::downgrade(&*self.own);
        Arc::clone(self.extra().tasks.get_or_insert_with(|| TaskSet::new(owner)))
    }

    /// Drops the actor's tasks. Returns the first panic of any of them.
    pub(crate) fn cancel_tasks(&mut self) -> Option<Panic> {
        self.extra.as_mut()?.tasks.take()?.close()
    }
}

/// A task's handle to its actor.
struct Owner<P> {
    pid: WeakPid<P>,
    task: TaskHandle,
}

impl<P: Process> Owner<P> {
    /// Runs `f` on the actor, unless the task is canceled first.
    fn notify(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) {
        let Some(pid) = self.pid.upgrade() else { return };
        let task = self.task.clone();
        pid.notify(move |process, cx| {
            if !task.is_canceled() {
                f(process, cx);
            }
        });
    }

    /// Like [`Owner::notify`], but returns `f` afterward.
    fn call<T: Send + 'static, F>(&self, mut f: F, argument: T) -> crate::Future<F>
    where
        F: FnMut(&mut P, &mut Context<P>, T) + Send + 'static,
    {
        let (promise, returned) = Promise::pair();
        self.notify(move |process, cx| {
            f(process, cx, argument);
            promise.set(f);
        });
        returned
    }
}
