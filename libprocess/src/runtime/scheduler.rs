//! The extension point for custom schedulers.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::Work;
use crate::Upid;

/// A custom run queue for a node, which replaces the program's worker threads.
///
/// The scheduler receives every runnable actor and future, including [blocking
/// work](crate::Node::run_blocking), and decides when and on which thread each one runs. A deterministic
/// simulator, for example, derives the order from a seed and runs everything on one thread.
///
/// ```
/// use std::collections::VecDeque;
/// use std::sync::{Arc, Mutex};
///
/// use libprocess::runtime::{Runnable, Scheduler};
/// use libprocess::{Node, Process};
///
/// #[derive(Default)]
/// struct LastFirst(Mutex<VecDeque<Runnable>>);
///
/// impl Scheduler for LastFirst {
///     fn schedule(&self, runnable: Runnable) {
///         self.0.lock().unwrap().push_back(runnable);
///     }
/// }
///
/// struct Greeter;
///
/// impl Process for Greeter {}
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let queue = Arc::new(LastFirst::default());
/// let node = Node::builder().scheduler(queue.clone()).start().await?;
/// let mut answer = node.spawn(Greeter).ask(|_greeter, _cx| "hello");
/// loop {
///     let next = queue.0.lock().unwrap().pop_back();
///     match next {
///         Some(runnable) => runnable.run(),
///         None => break,
///     }
/// }
/// assert_eq!(answer.await, Ok("hello"));
/// # std::io::Result::Ok(()) }).unwrap();
/// ```
pub trait Scheduler: Send + Sync + 'static {
    /// Accepts a runnable actor or future. This can be called from any thread, including from within
    /// [`Runnable::run`].
    fn schedule(&self, runnable: Runnable);

    /// Returns the simulated duration of [blocking work](crate::Node::run_blocking). It is called once per
    /// job, and the job runs when that time has passed. A simulator can use this to model slow disks.
    fn blocking_time(&self) -> Duration {
        Duration::ZERO
    }

    /// Called after a panic has terminated an actor or a background future and has been logged. A test with
    /// assertions inside its actors can use this to fail as well.
    fn panicked(&self, process: Option<&Upid>, text: &str) {
        let _ = (process, text);
    }
}

/// An actor with events to handle, or a future that is ready to be polled.
///
/// Dropping it without running it terminates the actor or cancels the future.
#[must_use = "dropping a `Runnable` terminates its process or cancels its future"]
pub struct Runnable(pub(super) Work);

impl Runnable {
    /// Lets the actor handle a limited number of events, or polls the future. If work remains, it is passed
    /// to the scheduler again. Called outside tokio, it enforces the rule for [blocking](crate::runtime#blocking).
    pub fn run(self) {
        let runtime = Arc::clone(self.0.place());
        let run = || {
            let _entered = runtime.tokio.enter();
            self.0.run(&runtime).map(|more| runtime.schedule(more))
        };
        // A thread cannot enter a second context.
        if tokio::runtime::Handle::try_current().is_ok() {
            run()
        } else {
            runtime.enter(run)
        };
    }
}

impl fmt::Debug for Runnable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Runnable").finish_non_exhaustive()
    }
}
