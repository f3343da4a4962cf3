//! Asynchronous loops that run on an actor.

use std::ops::ControlFlow;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::runtime::Wakeup;
use crate::{Context, Future, Pid, Process, Promise, repeat};

/// Like [`repeat`], but runs `next` and `body` on an actor. Each call is a separate message, so the actor can
/// handle other events in between. If the actor terminates, the future is abandoned.
///
/// ```
/// use std::ops::ControlFlow;
/// use libprocess::{Future, Node, Process, repeat_on};
///
/// struct Jobs(Vec<&'static str>);
///
/// impl Process for Jobs {}
///
/// # fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # tokio::runtime::Runtime::new()?.block_on(async {
/// let node = Node::builder().start().await?;
/// let jobs = node.spawn(Jobs(vec!["sweep", "cook", "shop"]));
/// let sweep = repeat_on(
///     &jobs,
///     |jobs, _cx| jobs.0.pop().map_or(Future::failed("no jobs left"), Future::ready),
///     |_jobs, _cx, job| match job {
///         "sweep" => ControlFlow::Break(job.len()),
///         _ => ControlFlow::Continue(()),
///     },
/// );
/// assert_eq!(sweep.await?, 5);
/// # Ok(()) })
/// # }
/// ```
pub fn repeat_on<P, T, B, R>(
    pid: &Pid<P>,
    next: impl FnMut(&mut P, &mut Context<P>) -> Future<T> + Send + 'static,
    body: impl FnMut(&mut P, &mut Context<P>, T) -> R + Send + 'static,
) -> Future<B>
where
    P: Process,
    T: Send + 'static,
    B: Send + 'static,
    R: Into<Future<ControlFlow<B>>>,
{
    // The calls never run concurrently; the locks only satisfy the compiler.
    let (next, body) = (Arc::new(Mutex::new(next)), Arc::new(Mutex::new(body)));
    let (here, there) = (pid.clone(), pid.clone());
    repeat(
        move || {
            let next = Arc::clone(&next);
            step(&here, move |process, cx| next.lock()(process, cx))
        },
        move |value| {
            let body = Arc::clone(&body);
            step(&there, move |process, cx| body.lock()(process, cx, value).into())
        },
    )
}

/// Like [`Pid::ask_future`], but a graceful shutdown does not wait for it, because a loop may never end.
fn step<P: Process, T: Send + 'static>(
    pid: &Pid<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Future<T> + Send + 'static,
) -> Future<T> {
    let (promise, future) = Promise::pair();
    pid.enqueue(Wakeup::Nearby, move |process, cx| {
        if !promise.is_canceled() {
            promise.associate(f(process, cx));
        }
    });
    pid.record_ask(&future);
    future
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{FutureError, Node};

    struct Countdown(usize);

    impl Process for Countdown {}

    fn count_down(pid: &Pid<Countdown>) -> Future<&'static str> {
        repeat_on(
            pid,
            |countdown, _cx| {
                countdown.0 -= 1;
                Future::ready(countdown.0)
            },
            |_countdown, _cx, left| match left {
                0 => ControlFlow::Break("lift-off"),
                _ => ControlFlow::Continue(()),
            },
        )
    }

    #[tokio::test]
    async fn loop_on_a_process_does_not_starve_other_events() {
        let node = Node::builder().start().await.unwrap();
        let pid = node.spawn(Countdown(usize::MAX));
        let end = count_down(&pid);
        // This would never run if the loop starved the mailbox.
        pid.tell(|countdown, _cx| countdown.0 = 10);
        assert_eq!(end.await, Ok("lift-off"));
        node.shutdown().await;
    }

    #[tokio::test]
    async fn loop_is_abandoned_with_its_process() {
        let node = Node::builder().start().await.unwrap();
        let pid = node.spawn(Countdown(usize::MAX));
        let end = count_down(&pid);
        pid.terminate();
        assert_eq!(end.await, Err(FutureError::Abandoned));
        node.shutdown().await;
    }
}
