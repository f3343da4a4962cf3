//! What has recently happened to an instance.

use mesos_job_api::spec::is_default;
use mesos_job_api::view::EventKind;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::instance::Instance;
use crate::task::Task;

/// The number of events that an instance keeps.
pub const EVENTS_MAX: usize = 12;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct StoredEvent {
    /// In seconds since the epoch.
    pub(crate) time: i64,
    pub(crate) kind: EventKind,
    pub(crate) task: Box<str>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) message: Box<str>,
    /// Set if the task's output may explain the event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) sandbox: Option<Box<StoredSandbox>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct StoredSandbox {
    pub(crate) agent: String,
    pub(crate) is_group: bool,
    /// The init step or sidecar that has failed.
    pub(crate) member: Option<String>,
}

impl StoredEvent {
    pub(crate) fn new(kind: EventKind, task: &Task, message: &str, now: Time) -> Self {
        Self {
            time: now.as_secs(),
            kind,
            task: task.id.as_str().into(),
            message: message.into(),
            sandbox: None,
        }
    }

    pub(crate) fn with_output(self, task: &Task, member: Option<String>) -> Self {
        let sandbox = StoredSandbox { agent: task.agent.clone(), is_group: task.is_group, member };
        Self { sandbox: Some(Box::new(sandbox)), ..self }
    }
}

/// Why the job server stops a task.
#[derive(Clone, Copy, Debug)]
pub(crate) enum StopReason {
    Unwanted,
    Outdated,
    Broken,
    Duplicate,
    RunEnded,
    MakesRoom,
}

impl StopReason {
    /// `author` has requested the change that is in progress.
    pub(crate) fn describe(self, task: &Task, author: Option<&str>) -> String {
        let (reason, author) = match self {
            Self::Outdated if task.is_evicted => ("it moves to another agent", None),
            Self::Outdated if task.has_outdated_files => ("its files have changed", None),
            Self::Outdated => ("an update or restart replaces it", author),
            Self::Unwanted => ("the job is stopped, or needs fewer instances", author),
            Self::RunEnded => ("its run is canceled or complete", author),
            Self::MakesRoom => ("its successor needs its resources", author),
            Self::Broken => ("it is not healthy", None),
            Self::Duplicate => ("the instance has another task", None),
        };
        let request = author.map(|name| format!(" (requested by {name})")).unwrap_or_default();
        format!("the job server stops it, because {reason}{request}")
    }
}

impl Instance {
    pub(crate) fn record(&mut self, event: StoredEvent) {
        let events = &mut self.edit().events;
        events.drain(..(events.len() + 1).saturating_sub(EVENTS_MAX));
        // Most instances never have more than two.
        events.reserve_exact(1);
        events.push(event);
    }
}
