//! The driver, which keeps an executor subscribed and delivers its events.

mod session;

use std::future::Future;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use mesos_api::v1::TaskStatus;
use mesos_api::v1::task_status::Source;
use tokio::sync::mpsc;
use uuid::Uuid;

use crate::{CallError, Executor, Options};
use session::Session;

/// An executor's handle for sending calls and scheduling work. Clones refer to the same executor.
pub struct Driver<E> {
    commands: mpsc::UnboundedSender<Command<E>>,
}

impl<E> Clone for Driver<E> {
    fn clone(&self) -> Self {
        Self { commands: self.commands.clone() }
    }
}

type Step<E> = Box<dyn FnOnce(&mut E, &Driver<E>) + Send>;

/// A request to the driver.
enum Command<E> {
    Update(Box<TaskStatus>),
    Message(Vec<u8>),
    Tell(Step<E>),
    Stop,
}

impl<E: Executor> Driver<E> {
    fn new() -> (Self, mpsc::UnboundedReceiver<Command<E>>) {
        // Unbounded is safe: only the executor sends to the channel, and it is drained between the executor's
        // callbacks.
        let (commands, receiver) = mpsc::unbounded_channel();
        (Self { commands }, receiver)
    }

    /// Sends a status update, and resends it on each resubscription until it is acknowledged. Fills in the
    /// UUID and timestamp if they are missing. Returns the UUID.
    pub fn update(&self, mut status: TaskStatus) -> Vec<u8> {
        let uuid = status.uuid.get_or_insert_with(|| Uuid::new_v4().as_bytes().to_vec()).clone();
        status.timestamp.get_or_insert_with(now_secs);
        status.source = Some(Source::Executor as i32);
        self.command(Command::Update(Box::new(status)));
        uuid
    }

    /// Sends a message to the framework's scheduler. Delivery is not guaranteed.
    pub fn message(&self, data: impl Into<Vec<u8>>) {
        self.command(Command::Message(data.into()));
    }

    /// Calls `f` on the executor after the current callback returns.
    pub fn tell(&self, f: impl FnOnce(&mut E, &Self) + Send + 'static) {
        self.command(Command::Tell(Box::new(f)));
    }

    /// Runs `future` in the background, then calls `f` on the executor with its output.
    pub fn run<F>(&self, future: F, f: impl FnOnce(&mut E, &Self, F::Output) + Send + 'static)
    where
        F: Future + Send + 'static,
        F::Output: Send + 'static,
    {
        let driver = self.clone();
        // Boxed, so that tokio's task code is not compiled for each future.
        let task: futures::future::BoxFuture<'static, ()> = Box::pin(async move {
            let output = future.await;
            driver.tell(move |executor, driver| f(executor, driver, output));
        });
        tokio::spawn(task);
    }

    /// Calls `f` on the executor once `duration` has passed.
    pub fn after(&self, duration: Duration, f: impl FnOnce(&mut E, &Self) + Send + 'static) {
        self.run(tokio::time::sleep(duration), |executor, driver, ()| f(executor, driver));
    }

    /// Stops the driver once earlier calls have been sent or cannot be sent.
    pub fn stop(&self) {
        self.command(Command::Stop);
    }

    fn command(&self, command: Command<E>) {
        // A stopped driver ignores commands.
        let _ = self.commands.send(command);
    }
}

impl<E> std::fmt::Debug for Driver<E> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Driver").finish_non_exhaustive()
    }
}

fn now_secs() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64()
}

/// The reason that an executor terminated abnormally.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RunError {
    /// The agent rejected the subscription.
    #[error("failed to subscribe: {0}")]
    Subscription(CallError),
    /// The agent was unavailable for too long.
    #[error("failed to subscribe within {after:?}: {cause}")]
    GaveUp {
        /// The time spent retrying.
        after: Duration,
        /// The error from the last attempt.
        cause: String,
    },
    /// The executor did not shut down within its grace period.
    #[error("the executor did not shut down within {after:?}")]
    Overdue {
        /// The grace period.
        after: Duration,
    },
}

/// Runs an executor until it stops its driver.
///
/// # Errors
///
/// Fails if the executor was shut down because the agent rejected it or stayed unavailable, or if it did not
/// shut down in time.
///
/// # Examples
///
/// An executor whose tasks finish immediately:
///
/// ```no_run
/// use mesos_api::v1::{KillPolicy, TaskId, TaskInfo, TaskState, TaskStatus};
/// use mesos_executor::{Driver, Executor, Options, run};
///
/// struct Idle;
///
/// impl Executor for Idle {
///     fn launch(&mut self, driver: &Driver<Self>, task: TaskInfo) {
///         for state in [TaskState::TaskRunning, TaskState::TaskFinished] {
///             let task_id = task.task_id.clone();
///             driver.update(TaskStatus { task_id, state: state as i32, ..Default::default() });
///         }
///     }
///
///     fn kill(&mut self, _: &Driver<Self>, _: TaskId, _: Option<KillPolicy>) {}
///
///     fn shutdown(&mut self, driver: &Driver<Self>) {
///         driver.stop();
///     }
/// }
///
/// # async fn example() -> Result<(), Box<dyn std::error::Error>> {
/// run(Idle, Options::from_env()?).await?;
/// # Ok(()) }
/// ```
pub async fn run<E: Executor>(executor: E, options: Options) -> Result<(), RunError> {
    let (driver, commands) = Driver::new();
    Session::new(executor, driver, commands, options).run().await
}

#[cfg(test)]
mod tests;
