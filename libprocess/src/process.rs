//! The trait that defines an actor.

use crate::{Context, Upid};

/// An actor: private state that handles the events in its mailbox one at a time.
///
/// Events from one sender are handled in the order they were sent. Handlers are synchronous and must not
/// block. Pass asynchronous work to [`Context::run`], which delivers the result as another event.
///
/// An actor runs until it [terminates itself](Context::terminate), is [terminated](crate::Pid::terminate)
/// through a handle, or its node shuts down. Dropping every [`Pid`](crate::Pid) does not stop it. A panic in
/// a handler terminates only the actor that panicked.
#[doc(alias = "actor")]
pub trait Process: Sized + Send + 'static {
    /// The prefix of generated ids. For example, `slave` produces `slave(1)`, `slave(2)` and so on.
    const ID_PREFIX: &'static str = "process";

    /// Called before the first event. Install message handlers, routes and links here.
    fn initialize(&mut self, _cx: &mut Context<Self>) {}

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

    /// Called after the last event, before linked actors are notified. It also runs after a panic, even one
    /// in [`initialize`](Process::initialize), but not if the node's tokio runtime has shut down.
    fn finalize(&mut self, _cx: &mut Context<Self>) {}
}
