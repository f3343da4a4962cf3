//! The trait that executors implement.

use mesos_api::v1::executor::event;
use mesos_api::v1::{KillPolicy, TaskGroupInfo, TaskId, TaskInfo};

use crate::Driver;

/// Runs tasks on behalf of a framework.
///
/// The methods are called one at a time and must not block. Pass slow work to [`Driver::run`] or
/// [`Driver::after`], which call a closure on the executor when it completes.
pub trait Executor: Sized + Send + 'static {
    /// Called when the executor has subscribed, initially or after a disconnection.
    fn subscribed(&mut self, _driver: &Driver<Self>, _subscribed: &event::Subscribed) {}

    /// Called when the connection to the agent breaks. With checkpointing, the driver tries to reconnect
    /// until the recovery timeout. Without it, [`Executor::shutdown`] follows.
    fn disconnected(&mut self, _driver: &Driver<Self>) {}

    /// Starts a task.
    fn launch(&mut self, driver: &Driver<Self>, task: TaskInfo);

    /// Starts a task group. The default implementation shuts the executor down.
    fn launch_group(&mut self, driver: &Driver<Self>, _group: TaskGroupInfo) {
        self.shutdown(driver);
    }

    /// Kills a task.
    fn kill(&mut self, driver: &Driver<Self>, task_id: TaskId, kill_policy: Option<KillPolicy>);

    /// Called when a status update is acknowledged.
    fn acknowledged(&mut self, _driver: &Driver<Self>, _task_id: &TaskId, _uuid: &[u8]) {}

    /// Called with a message from the framework's scheduler.
    fn message(&mut self, _driver: &Driver<Self>, _data: Vec<u8>) {}

    /// Called on an unrecoverable error. [`Executor::shutdown`] follows.
    fn error(&mut self, _driver: &Driver<Self>, _message: &str) {}

    /// Kills all tasks and then [stops](Driver::stop) the driver, within the grace period.
    fn shutdown(&mut self, driver: &Driver<Self>);
}
