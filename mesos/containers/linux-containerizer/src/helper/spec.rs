//! The launch description that the agent passes to the helper.

use std::collections::BTreeMap;
use std::path::PathBuf;

use mesos_api::v1::CommandInfo;
use mesos_fetcher::{Cache, FetchOptions};
use serde::{Deserialize, Serialize};

use super::HelperError;
use crate::launch_info::LaunchInfo;
use crate::logger::Copies;
use crate::runtime::ContainerDir;
use crate::{Rotation, WindowSize};

/// The contents of the `launch_info` file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Spec {
    /// A JSON-encoded `CommandInfo`: shell text or argv, and URIs.
    pub(crate) command: String,
    /// The complete environment.
    pub(crate) environment: BTreeMap<String, String>,
    /// The part of it that is from hooks, for nested containers.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) hook_variables: BTreeMap<String, String>,
    /// The destination of fetched URIs and the command's working directory.
    pub(crate) sandbox: PathBuf,
    /// The directory of `stdout` and `stderr`.
    pub(crate) log_directory: PathBuf,
    pub(crate) user: Option<String>,
    #[serde(default)]
    pub(crate) fetcher: FetchOptions,
    #[serde(default)]
    pub(crate) fetcher_cache: Option<Cache>,
    /// The owner of the fetcher cache entries to use.
    #[serde(default)]
    pub(crate) cache_owner: String,
    /// Rotation settings for `stdout` and `stderr`.
    #[serde(default)]
    pub(crate) stdout: Rotation,
    #[serde(default)]
    pub(crate) stderr: Rotation,
    /// The sockets that receive copies of both streams.
    #[serde(default)]
    pub(crate) copies: Copies,
    /// Set if clients can attach to the command's input and output.
    #[serde(default)]
    pub(crate) switchboard: Option<SwitchboardSpec>,
    /// The isolation that the container's first process applies to itself.
    #[serde(default)]
    pub(crate) isolation: LaunchInfo,
    /// The isolation for the task that the command starts, if the task has an image and the command does not.
    /// In that case `user` applies to the task.
    #[serde(default)]
    pub(crate) task: Option<LaunchInfo>,
    /// Whether the command is a proxy process for an external runtime, and so keeps the agent's privileges.
    #[serde(default)]
    pub(crate) stand_in: bool,
    /// Whether processes that outlive a command killed by `SIGTERM` get that signal too, and time to exit.
    #[serde(default)]
    pub(crate) waits_for_orphans: bool,
    /// Whether a missing program fails the launch, and not only the command.
    #[serde(default)]
    pub(crate) requires_program: bool,
    /// The container's [`mesos_os::ProcessList`], in its displayed form.
    #[serde(default)]
    pub(crate) process_list: String,
}

impl Spec {
    /// Returns the isolation of the container's workload: that of the task if it has an image, otherwise that
    /// of the command.
    pub(crate) fn into_workload_isolation(self) -> LaunchInfo {
        self.task.unwrap_or(self.isolation)
    }

    pub(super) fn workload_isolation(&self) -> &LaunchInfo {
        self.task.as_ref().unwrap_or(&self.isolation)
    }

    pub(super) fn read(directory: &ContainerDir) -> Result<Self, HelperError> {
        let path = directory.file(ContainerDir::LAUNCH_INFO);
        let spec = directory.read_json(ContainerDir::LAUNCH_INFO).map_err(HelperError::Spec)?;
        spec.ok_or_else(|| HelperError::Precondition(format!("{} does not exist", path.display())))
    }

    pub(super) fn command(&self) -> Result<CommandInfo, HelperError> {
        mesos_api::json::from_str(&self.command).map_err(HelperError::setup("parse the command"))
    }
}

/// I/O settings of a container that clients can attach to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SwitchboardSpec {
    /// Whether the command's output waits for a reader.
    pub(crate) session: bool,
    /// Whether the container has a terminal.
    pub(crate) terminal: bool,
    pub(crate) window: Option<WindowSize>,
}
