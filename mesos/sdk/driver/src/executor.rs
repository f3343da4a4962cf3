//! The executor driver.

mod process;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Node, Pid, Upid};
use mesos_api::internal::ExecutorRegisteredMessage;
use mesos_api::v1::{AgentId, AgentInfo, ExecutorId, FrameworkId, TaskId, TaskInfo, TaskStatus};
use parking_lot::Mutex;
use process::ExecutorProcess;

use crate::Status;
use crate::lifecycle::{Events, Lifecycle};

/// The settings that an agent passes to an executor.
#[derive(Clone, Debug)]
pub struct ExecutorConfig {
    agent: Upid,
    agent_id: AgentId,
    framework_id: FrameworkId,
    executor_id: ExecutorId,
    /// How long to wait for a lost agent, if the framework checkpoints.
    recovery_timeout: Option<Duration>,
    /// The time from a shutdown until the process group is killed, unless the agent shares the process.
    shutdown_grace_period: Option<Duration>,
}

impl ExecutorConfig {
    /// Reads the settings through `variable`, which returns the value of an environment variable.
    ///
    /// # Errors
    ///
    /// Names the variable that is missing or invalid.
    pub fn from_variables(variable: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        let required = |name| {
            variable(name)
                .ok_or_else(|| format!("{name} is not set; an executor must be started by an agent"))
        };
        let duration = |name, default: &str| {
            stout::duration::parse(variable(name).as_deref().unwrap_or(default))
                .map_err(|error| format!("invalid {name}: {error}"))
        };
        let checkpoints = variable("MESOS_CHECKPOINT").is_some_and(|value| value == "1");
        let config = Self {
            agent: required("MESOS_SLAVE_PID")?
                .parse()
                .map_err(|error| format!("invalid MESOS_SLAVE_PID: {error}"))?,
            agent_id: required("MESOS_SLAVE_ID")?.into(),
            framework_id: required("MESOS_FRAMEWORK_ID")?.into(),
            executor_id: required("MESOS_EXECUTOR_ID")?.into(),
            recovery_timeout: checkpoints.then_some(duration("MESOS_RECOVERY_TIMEOUT", "15mins")?),
            shutdown_grace_period: variable("MESOS_LOCAL")
                .is_none()
                .then_some(duration("MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "5secs")?),
        };
        required("MESOS_DIRECTORY").map(|_| config)
    }
}

/// An event for an executor.
#[derive(Clone, Debug, PartialEq)]
pub enum ExecutorEvent {
    /// The driver has registered with the agent.
    Registered(Box<ExecutorRegisteredMessage>),
    /// The driver has registered with a restarted agent.
    Reregistered(AgentInfo),
    /// A task to run.
    Launch(Box<TaskInfo>),
    /// A task to kill.
    Kill(TaskId),
    /// A message from the scheduler.
    Message(Vec<u8>),
    /// The executor must end its tasks and exit. Its process group is killed after the grace period.
    Shutdown,
    /// The driver has aborted for this reason.
    Error(String),
}

/// An executor's connection to its agent.
///
/// Each method returns the driver's status, and has no effect in the wrong status.
pub struct ExecutorDriver {
    pid: Mutex<Option<Pid<ExecutorProcess>>>,
    lifecycle: Arc<Lifecycle<ExecutorEvent>>,
}

impl ExecutorDriver {
    /// Creates a driver that has not started.
    #[must_use]
    pub fn new() -> (Self, Events<ExecutorEvent>) {
        let (lifecycle, events) = Lifecycle::new(ExecutorEvent::Error);
        (Self { pid: Mutex::default(), lifecycle }, events)
    }

    /// Starts the driver, which is possible only once. The agent must be able to connect to `node`.
    pub fn start(&self, node: &Node, config: ExecutorConfig) -> Status {
        self.lifecycle.change(Status::DriverNotStarted, Status::DriverRunning, || {
            *self.pid.lock() = Some(node.spawn(ExecutorProcess::new(config, Arc::clone(&self.lifecycle))));
        })
    }

    /// Stops the driver.
    pub fn stop(&self) -> Status {
        self.lifecycle.stop(|| self.with_pid(Pid::terminate_after_queued))
    }

    /// Ends the events.
    pub fn abort(&self) -> Status {
        self.lifecycle.change(Status::DriverRunning, Status::DriverAborted, || ())
    }

    /// Waits until the driver has stopped or aborted, and its last event has been handled.
    pub fn join(&self) -> Status {
        self.lifecycle.join()
    }

    /// Sends a status update, and resends it to a restarted agent until it is acknowledged.
    pub fn send_status_update(&self, status: TaskStatus) -> Status {
        self.lifecycle
            .if_running(|| self.with_pid(|pid| pid.tell(|process, cx| process.send_update(cx, status))))
    }

    /// Sends a message to the scheduler, without any guarantee of delivery.
    pub fn send_framework_message(&self, data: Vec<u8>) -> Status {
        self.lifecycle
            .if_running(|| self.with_pid(|pid| pid.tell(|process, cx| process.send_message(cx, data))))
    }

    fn with_pid(&self, action: impl FnOnce(&Pid<ExecutorProcess>)) {
        if let Some(pid) = &*self.pid.lock() {
            action(pid);
        }
    }
}

impl Drop for ExecutorDriver {
    fn drop(&mut self) {
        self.lifecycle.close();
        self.with_pid(Pid::terminate_after_queued);
    }
}
