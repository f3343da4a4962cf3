//! The trait that defines an actor.

use std::future::poll_fn;
use std::task::Poll;

use crate::{Context, Failure, Upid};

/// An actor: private state that handles the events in its mailbox one at a time.
///
/// Events from one sender are handled in the order they were sent. A handler that blocks occupies a thread. To
/// wait, prefer an [async handler](crate::AsyncHandler), which holds back later events, or [`Context::spawn`], which
/// delivers the result as another event.
///
/// The hooks run in this order: [`initialize`](Process::initialize), [`on_start`](Process::on_start), the
/// events, [`on_stop`](Process::on_stop), [`finalize`](Process::finalize).
///
/// An actor runs until it [terminates itself](Context::terminate), is [terminated](crate::Pid::terminate)
/// through a handle, or its node shuts down. Dropping every [`Pid`](crate::Pid) does not stop it. A panic in
/// a handler terminates only the actor that panicked.
#[doc(alias = "actor")]
pub trait Process: Sized + Send + 'static {
    /// The prefix of generated ids. For example, `slave` produces `slave(1)`, `slave(2)` and so on.
    const ID_PREFIX: &'static str = "process";

    /// Whether the actor follows tokio's rule, which lets it run on the thread of a task that asks it.
    ///
    /// Set it to `false` if a handler calls `block_on`, `blocking_send` or `blocking_lock`, which otherwise panic, or uses a
    /// crate that does, such as `postgres` or `reqwest::blocking`. Each ask from a tokio task then switches threads. Other
    /// blocking [needs no setting](crate::runtime#blocking).
    #[doc(alias("inline", "block_on", "blocking"))]
    const RUN_ON_CALLER_THREAD: bool = true;

    /// Whether the actor answers its [deferred replies](crate::Pid::ask_future), such as long polls, in its stop hooks.
    /// A graceful shutdown then runs those hooks at once, and does not wait for the replies first.
    #[doc(alias = "long poll")]
    const REPLIES_WHEN_STOPPING: bool = false;

    /// Whether a failure or a panic of the actor is reported by [`Node::essential_failure`](crate::Node::essential_failure),
    /// unless it is supervised. Clear it for an actor that serves one request, or whose owner handles its exit.
    const IS_ESSENTIAL: bool = true;

    /// Called before the first event. Install message handlers, routes and links here.
    fn initialize(&mut self, _cx: &mut Context<Self>) {}

    /// Starts the actor asynchronously, for example by connecting to a database. Events wait until it returns.
    ///
    /// ```
    /// use libprocess::{Context, Failure, Node, Process};
    ///
    /// struct Settings(String);
    ///
    /// impl Process for Settings {
    ///     async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
    ///         self.0 = tokio::fs::read_to_string("/no/such/file").await?;
    ///         Ok(())
    ///     }
    /// }
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// assert!(node.spawn(Settings(String::new())).started().await.is_err());
    /// # }).unwrap();
    /// ```
    ///
    /// # Errors
    ///
    /// An error fails the actor, and is reported by [`Pid::started`](crate::Pid::started).
    #[doc(alias = "pre_start")]
    fn on_start(&mut self, _cx: &mut Context<Self>) -> impl Future<Output = Result<(), Failure>> + Send {
        // Unlike an `async` block, this future has no size, so boxing it does not allocate.
        poll_fn(|_| Poll::Ready(Ok(())))
    }

    /// Called once per link when a linked process has terminated or the connection to it has broken.
    fn exited(&mut self, _cx: &mut Context<Self>, _pid: &Upid) {}

    /// Called when a graceful shutdown is [requested](crate::Pid::shutdown), for example by a
    /// [supervisor](crate::supervision) that is stopping or restarting. All messages queued before the
    /// request have been handled.
    ///
    /// The default implementation [terminates](Context::terminate) the actor. To finish outstanding work
    /// first, start it here and terminate when it completes. A supervisor terminates a child that exceeds its
    /// shutdown timeout.
    fn shutdown(&mut self, cx: &mut Context<Self>) {
        cx.terminate();
    }

    /// Stops the actor asynchronously, for example by flushing a buffer. It runs after the last event of an actor
    /// that was shut down gracefully or terminated itself, while its [tasks](Context::spawn) are still running.
    ///
    /// It does not run after a failure or a panic, and [`Pid::terminate`](crate::Pid::terminate) skips or cancels
    /// it. Put cleanup that must always happen in [`finalize`](Process::finalize).
    ///
    /// # Errors
    ///
    /// An error becomes the actor's exit reason.
    #[doc(alias = "post_stop")]
    fn on_stop(&mut self, _cx: &mut Context<Self>) -> impl Future<Output = Result<(), Failure>> + Send {
        poll_fn(|_| Poll::Ready(Ok(())))
    }

    /// Called after the last event, before linked actors are notified. It also runs after a panic, even one
    /// in [`initialize`](Process::initialize), but not if the node's tokio runtime has shut down.
    fn finalize(&mut self, _cx: &mut Context<Self>) {}
}
