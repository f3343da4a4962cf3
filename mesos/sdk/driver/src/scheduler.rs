//! The scheduler driver.

mod calls;
mod messages;
mod process;

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Node, Pid};
use mesos_api::internal::ExitedExecutorMessage;
use mesos_api::v1::scheduler::{Call, OfferConstraints, event};
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo, MasterInfo, Offer, OfferId, TaskStatus};
use mesos_auth::Credential;
use mesos_coordination::MasterAddress;
use process::SchedulerProcess;

use crate::Status;
use crate::lifecycle::{Events, Lifecycle};

/// The settings of a [`SchedulerDriver`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SchedulerConfig {
    /// `host:port`, `master@host:port`, a `zk://` URL, or a `file://` URL of a file that holds one of these.
    pub master: String,
    /// The framework. With an ID, the driver takes over from that framework's current scheduler. An empty
    /// user or hostname is replaced by that of this process.
    pub framework: FrameworkInfo,
    /// The credential for CRAM-MD5 authentication.
    pub credential: Option<Credential>,
    /// Whether the driver acknowledges each status update once it has been handled.
    pub implicit_acknowledgements: bool,
    /// The roles for which offers are suppressed.
    pub suppressed_roles: Vec<String>,
    /// The agents to receive offers from, by role.
    pub offer_constraints: Option<OfferConstraints>,
    /// The longest delay before the first repeated registration. It doubles up to a minute.
    pub registration_backoff_factor: Duration,
    /// The same for authentication.
    pub authentication_backoff_factor: Duration,
    /// The timeout of one authentication attempt.
    pub authentication_timeout: Duration,
}

impl SchedulerConfig {
    /// Creates a configuration with the defaults of Mesos.
    pub fn new(master: impl Into<String>, framework: FrameworkInfo) -> Self {
        Self {
            master: master.into(),
            framework,
            credential: None,
            implicit_acknowledgements: true,
            suppressed_roles: Vec::new(),
            offer_constraints: None,
            registration_backoff_factor: Duration::from_secs(2),
            authentication_backoff_factor: Duration::from_secs(1),
            authentication_timeout: Duration::from_secs(5),
        }
    }
}

/// An event for a scheduler.
#[derive(Clone, Debug, PartialEq)]
pub enum SchedulerEvent {
    /// The driver has registered for the first time.
    Registered(FrameworkId, MasterInfo),
    /// The driver has registered again.
    Reregistered(MasterInfo),
    /// The master is no longer the leader.
    Disconnected,
    /// New offers.
    Offers(Vec<Offer>),
    /// An offer is no longer valid.
    Rescinded(OfferId),
    /// A status update. It has a UUID if it must be acknowledged.
    Update(Box<TaskStatus>),
    /// A message from an executor.
    Message(event::Message),
    /// An agent was lost.
    AgentLost(AgentId),
    /// An executor has exited.
    ExecutorLost(ExitedExecutorMessage),
    /// The driver has aborted for this reason.
    Error(String),
}

/// A scheduler's connection to the leading master. Dropping it sends nothing to the master.
///
/// Each method returns the driver's status, and has no effect in the wrong status.
pub struct SchedulerDriver {
    pid: Pid<SchedulerProcess>,
    lifecycle: Arc<Lifecycle<SchedulerEvent>>,
    master: String,
    implicit_acknowledgements: bool,
}

impl SchedulerDriver {
    /// Creates a driver that has not started. The master must be able to connect to `node`.
    pub fn new(node: &Node, config: SchedulerConfig) -> (Self, Events<SchedulerEvent>) {
        let (lifecycle, events) = Lifecycle::new(SchedulerEvent::Error);
        let (master, implicit_acknowledgements) = (config.master.clone(), config.implicit_acknowledgements);
        let process = || SchedulerProcess::new(config.clone(), Arc::clone(&lifecycle));
        // The master identifies a driver by its PID, which must differ after a restart on the same port.
        let pid = node.spawn_as(&format!("scheduler-{}", uuid::Uuid::new_v4()), process());
        let pid = pid.unwrap_or_else(|_| node.spawn(process()));
        (Self { pid, lifecycle, master, implicit_acknowledgements }, events)
    }

    /// Starts the driver, which is possible only once.
    ///
    /// # Errors
    ///
    /// Aborts the driver and returns the reason if the master's address is invalid.
    pub fn start(&self) -> Result<Status, String> {
        let master = self.master.parse::<MasterAddress>();
        let next = if master.is_ok() { Status::DriverRunning } else { Status::DriverAborted };
        let mut started = Ok(());
        let status = self.lifecycle.change(Status::DriverNotStarted, next, || {
            started = master.map(|master| self.pid.tell(|process, cx| process.detect(cx, master)));
        });
        started.map(|()| status).map_err(|error| format!("Failed to create a master detector: {error}"))
    }

    /// Stops the driver. Without `failover`, the framework is also removed, if the driver is connected.
    pub fn stop(&self, failover: bool) -> Status {
        self.lifecycle.stop(|| self.pid.tell(move |process, cx| process.stop(cx, failover)))
    }

    /// Ends the events, and asks the master to stop sending offers.
    pub fn abort(&self) -> Status {
        self.lifecycle.change(Status::DriverRunning, Status::DriverAborted, || {
            self.pid.tell(|process, cx| process.abort(cx))
        })
    }

    /// Waits until the driver has stopped or aborted, and its last event has been handled.
    pub fn join(&self) -> Status {
        self.lifecycle.join()
    }

    /// Returns the current status.
    pub fn status(&self) -> Status {
        self.lifecycle.if_running(|| ())
    }

    /// Sends a call, whose framework ID is filled in. While the driver is disconnected, the call is dropped
    /// and its tasks are reported as lost, but SUPPRESS, REVIVE and UPDATE_FRAMEWORK take effect later.
    pub fn send(&self, call: Call) -> Status {
        self.lifecycle.if_running(|| self.pid.tell(|process, cx| process.call(cx, call)))
    }

    /// Acknowledges a status update, if it requires that. This aborts a driver with implicit acknowledgements.
    pub fn acknowledge(&self, status: &TaskStatus) -> Status {
        self.lifecycle.if_running(|| {
            if self.implicit_acknowledgements {
                let error = "Cannot acknowledge a status update: implicit acknowledgements are enabled";
                self.pid.tell(|process, cx| process.fail(cx, error.to_owned()));
            } else if let Some(call) = calls::acknowledgement(status) {
                self.send(call);
            }
        })
    }
}

impl Drop for SchedulerDriver {
    fn drop(&mut self) {
        self.lifecycle.close();
        self.pid.terminate_after_queued();
    }
}
