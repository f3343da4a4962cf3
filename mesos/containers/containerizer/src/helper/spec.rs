//! What the agent tells the helper.

use std::collections::BTreeMap;
use std::path::PathBuf;

use mesos_api::v1::CommandInfo;
use mesos_fetcher::{Cache, FetchOptions};
use serde::{Deserialize, Serialize};

use crate::launch_info::LaunchInfo;
use crate::logger::Copies;
use crate::runtime::ContainerDir;
use crate::{Rotation, WindowSize};

/// The content of the file `launch_info`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Spec {
    /// The command as the JSON of a `CommandInfo`: shell text or argv, and URIs.
    pub(crate) command: String,
    /// All of the environment.
    pub(crate) environment: BTreeMap<String, String>,
    /// Where URIs go, and where the command starts.
    pub(crate) sandbox: PathBuf,
    /// The directory of `stdout` and `stderr`.
    pub(crate) log_directory: PathBuf,
    pub(crate) user: Option<String>,
    #[serde(default)]
    pub(crate) fetcher: FetchOptions,
    #[serde(default)]
    pub(crate) fetcher_cache: Option<Cache>,
    /// Whose files of the cache it uses.
    #[serde(default)]
    pub(crate) cache_owner: String,
    /// What happens to `stdout` and `stderr` when they are full.
    #[serde(default)]
    pub(crate) stdout: Rotation,
    #[serde(default)]
    pub(crate) stderr: Rotation,
    /// Who gets a copy of both.
    #[serde(default)]
    pub(crate) copies: Copies,
    /// Where somebody may write the input and read the output of the command.
    #[serde(default)]
    pub(crate) switchboard: Option<SwitchboardSpec>,
    /// What its first process does to itself.
    #[serde(default)]
    pub(crate) isolation: LaunchInfo,
    /// What a process does to itself that its command starts, if that has an image and the command has none. The user
    /// is that process's, then.
    #[serde(default)]
    pub(crate) task: Option<LaunchInfo>,
    /// Whether the command keeps the agent's rights, to have somebody else run the container.
    #[serde(default)]
    pub(crate) stand_in: bool,
}

impl Spec {
    /// What holds for the work of the container: its task, if that has an image, or else its command.
    pub(crate) fn into_work(self) -> LaunchInfo {
        self.task.unwrap_or(self.isolation)
    }

    pub(super) fn read(directory: &ContainerDir) -> Result<Self, String> {
        let path = directory.file(ContainerDir::LAUNCH_INFO);
        let spec = directory.read_json(ContainerDir::LAUNCH_INFO).map_err(|error| error.to_string())?;
        spec.ok_or_else(|| format!("there is no {}", path.display()))
    }

    pub(super) fn command(&self) -> Result<CommandInfo, String> {
        mesos_api::json::from_str(&self.command)
            .map_err(|error| format!("failed to read the command: {error}"))
    }
}

/// The input and output of a container that is more than two files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SwitchboardSpec {
    /// Whether the command waits for who reads its output.
    pub(crate) session: bool,
    /// Whether it has a terminal.
    pub(crate) terminal: bool,
    pub(crate) window: Option<WindowSize>,
}
