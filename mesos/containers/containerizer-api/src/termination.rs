//! The results of launching and terminating containers, and the input to recovery.

use std::path::PathBuf;

use mesos_api::v1;

/// The result of a successful launch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Launched {
    /// The container is now running.
    New,
    /// A container with this ID already exists, and nothing was changed.
    Already,
}

/// A description of how a container terminated.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Termination {
    /// The command's [wait status](crate::ExitStatus::wait_status): the exit code `<< 8`, or a signal. Unset if the
    /// command never ran or its exit was not observed.
    pub status: Option<i32>,
    /// The state for the container's tasks, if the containerizer destroyed it or failed to start it.
    pub state: Option<v1::TaskState>,
    /// The reason that accompanies `state`.
    pub reason: Option<v1::task_status::Reason>,
    /// A human-readable explanation.
    pub message: Option<String>,
    /// Whether the agent exited during the launch, before the command or any of its setup steps ran.
    pub never_ran: bool,
    /// The exhausted resources, if a limit caused the termination.
    pub limited_resources: Vec<v1::Resource>,
}

impl Termination {
    /// Returns the termination of a container that exceeded its memory limit.
    pub fn out_of_memory(message: String, megabytes: f64) -> Self {
        let memory = v1::Resource {
            name: "mem".to_owned(),
            r#type: v1::value::Type::Scalar.into(),
            scalar: Some(v1::value::Scalar { value: megabytes }),
            ..Default::default()
        };
        Self::limited(v1::task_status::Reason::ContainerLimitationMemory, message, vec![memory])
    }

    /// Returns the termination of a container that exceeded its allocation of some resources.
    pub fn limited(
        reason: v1::task_status::Reason,
        message: String,
        limited_resources: Vec<v1::Resource>,
    ) -> Self {
        let state = Some(v1::TaskState::TaskFailed);
        Self { state, reason: Some(reason), message: Some(message), limited_resources, ..Self::default() }
    }
}

/// A container that the agent checkpointed before it restarted.
#[derive(Debug, Clone, PartialEq)]
pub struct Recovered {
    /// The ID of a root container.
    pub container_id: v1::ContainerId,
    /// The checkpointed pid (`forked.pid`).
    pub pid: u32,
    /// The sandbox directory.
    pub directory: PathBuf,
    /// The allocated resources.
    pub resources: Vec<v1::Resource>,
}

/// A running container whose record in the runtime directory is damaged or missing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostRecord {
    /// The file with the record.
    pub path: PathBuf,
    /// The process that was started for the container.
    pub pid: u32,
    /// Whether the container is recovered without the record. If not, recovery destroys or abandons it.
    pub is_recoverable: bool,
}
