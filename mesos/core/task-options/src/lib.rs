//! A task under the bundled executors: its [`lifecycle`], and what it can ask of them beyond its `TaskInfo`.
//!
//! The options are init steps, sidecars, files from templates, and options of HTTP checks. Any framework can use
//! them. It gives the task the label [`OPTIONS_LABEL`], and puts [`TaskOptions`] as JSON into its `data`. While the
//! task runs, the framework and the executor exchange the [`messages`] that keep its files current.

#![forbid(unsafe_code)]

pub mod features;
pub mod labels;
pub mod lifecycle;
pub mod messages;
pub mod template;

use std::collections::BTreeMap;

use labels::OPTIONS_LABEL;
use mesos_api::v1::TaskInfo;
use serde::{Deserialize, Serialize};

/// The options of a task. An unknown one is an error, because ignoring it would run something else.
/// A new one must therefore be written only if it is used.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TaskOptions {
    /// The options of its health check.
    pub health_check: HttpOptions,
    /// The options of its check.
    pub check: HttpOptions,
    /// Makes it the main task of its group.
    pub group: Option<Group>,
}

/// The options of an HTTP check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct HttpOptions {
    /// Whether to use HTTPS.
    pub https: bool,
    /// The headers of the request.
    pub headers: BTreeMap<String, String>,
}

/// The order of a task group, and what its tasks share.
///
/// The init steps run one after another, and must exit with 0. Then the main task and the sidecars start. If any of
/// the others ends early, the main task fails. Its terminal status is the last one of the group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Group {
    /// The init steps, in order.
    pub init: Vec<Member>,
    /// The sidecars.
    pub sidecars: Vec<Member>,
    /// The number of empty directories to create, at [`directory_path`].
    pub directories: usize,
    /// The files to render, at [`file_path`].
    pub files: Vec<File>,
}

/// A task of a group besides the main one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Member {
    /// Its name in messages.
    pub name: String,
    /// Its ID.
    pub task_id: String,
    /// Whether a sidecar that exits starts again, instead of failing the main task. Its status then has `healthy` set to
    /// false, until it has run for a while.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub restarts_alone: bool,
}

/// A file whose content comes from a [`template`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    /// Its name in messages.
    pub name: String,
    /// The template.
    pub template: String,
    /// What follows when endpoints change the file.
    pub on_change: OnChange,
    /// Whether `template` is the content itself.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_literal: bool,
    /// Its permissions, if they are not 0644.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<u32>,
    /// What follows when an [`Edit`](messages::Edit) changes the file. Without it, the file cannot be edited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_edit: Option<OnChange>,
}

/// The reaction to a rewritten file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OnChange {
    /// There is none.
    #[default]
    Nothing,
    /// The main task gets the signal with this number.
    Signal(i32),
    /// The executor reports that the task must be replaced.
    Restart,
}

/// The header of an agent's error response to a wait, if the cause is the container and not the agent.
pub const CONTAINER_FAILURE_HEADER: &str = "mesos-container-failure";

/// The directory in the executor's sandbox that holds the group's files and directories.
pub const SHARED_DIRECTORY: &str = "shared";

/// The prefix of the executor's variables that hold the secrets of templates. The agent resolves them.
pub const SECRET_PREFIX: &str = "MESOS_TEMPLATE_SECRET_";

/// Returns the path of a group's file in the executor's sandbox.
pub fn file_path(index: usize) -> String {
    format!("{SHARED_DIRECTORY}/file-{index}")
}

/// Returns the path of a group's directory in the executor's sandbox.
pub fn directory_path(index: usize) -> String {
    format!("{SHARED_DIRECTORY}/directory-{index}")
}

/// A task's `data` does not hold options that this version knows.
#[derive(Debug, thiserror::Error)]
#[error("The task's options are invalid, or need a newer agent: {0}")]
pub struct InvalidOptions(serde_json::Error);

impl TaskOptions {
    /// Returns the options of a task, if it has any.
    ///
    /// # Errors
    ///
    /// Fails if it has the label, but other data.
    pub fn of(task: &TaskInfo) -> Result<Option<Self>, InvalidOptions> {
        if !labels::has(task.labels.as_ref(), OPTIONS_LABEL) {
            return Ok(None);
        }
        serde_json::from_slice(task.data.as_deref().unwrap_or_default()).map(Some).map_err(InvalidOptions)
    }

    /// Adds the options to a task.
    pub fn add_to(&self, task: &mut TaskInfo) {
        labels::add(&mut task.labels, OPTIONS_LABEL, "1");
        task.data = Some(serde_json::to_vec(self).expect("options have only string keys"));
    }
}
