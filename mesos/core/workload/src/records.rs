//! The paths and contents of checkpoint files.

use std::path::{Path, PathBuf};

use mesos_api::ext::v1::EndedOperations;
use mesos_api::v1::{AgentInfo, Resource, Task};
use mesos_resources::Resources;
use mesos_updates::record;

use crate::paths::{RunId, TASK_INFO, TASK_UPDATES};
use crate::{Executor, Framework, Layout, Link, Options};

/// A file path and the content to replace the file with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct File {
    /// The path of the file.
    pub path: PathBuf,
    /// The new content.
    pub content: Vec<u8>,
}

impl File {
    fn new(path: PathBuf, content: Vec<u8>) -> Self {
        File { path, content }
    }
}

/// Returns the checkpoint of the `AgentInfo`, or `None` if it has no ID.
pub fn agent(layout: &Layout, info: &AgentInfo) -> Option<File> {
    let id = info.id.as_ref()?;
    Some(File::new(layout.agent_info(&id.value), record::encode(info)))
}

/// Returns the checkpoint of the IP address that the master and executors use for the agent.
pub fn agent_ip(layout: &Layout, agent: &str, options: &Options) -> File {
    File::new(layout.agent_ip(agent), options.ip().into())
}

/// Returns whether this checkpoint file always has content if it exists.
pub fn is_never_empty(path: &Path) -> bool {
    path.extension().is_some_and(|end| end == "info" || end == "pid" || end == "updates")
}

/// Returns the checkpoints of a framework: its info and its scheduler's PID.
///
/// The PID is never empty, because an empty file is treated as corrupt. A scheduler without a PID is stored
/// as `@0.0.0.0:0`.
pub fn framework(layout: &Layout, agent: &str, framework: &Framework) -> Vec<File> {
    let id = framework.id().value;
    let pid = framework.pid.clone().unwrap_or_else(|| NO_PID.to_owned());
    vec![
        File::new(layout.framework_info(agent, &id), record::encode(&framework.info)),
        File::new(layout.framework_pid(agent, &id), pid.into_bytes()),
    ]
}

/// The placeholder for a missing PID.
pub(crate) const NO_PID: &str = "@0.0.0.0:0";

/// Returns the checkpoints of an executor.
pub fn executor(layout: &Layout, agent: &str, executor: &Executor) -> Vec<File> {
    let framework = &executor.framework_id.value;
    let generated = if executor.for_command_task { "1" } else { "0" };
    vec![
        File::new(layout.executor_info(agent, framework, executor.id()), record::encode(&executor.info)),
        File::new(layout.executor_generated(agent, framework, executor.id()), generated.into()),
    ]
}

/// Returns the checkpoint of a task.
pub fn task(layout: &Layout, run: RunId<'_>, task: &Task) -> File {
    File::new(layout.task_info(run, &task.task_id.value), record::encode(task))
}

/// Returns the file with the status updates of a task, if `file` is the checkpoint of a task.
pub fn updates_of(file: &File) -> Option<PathBuf> {
    file.path.ends_with(TASK_INFO).then(|| file.path.with_file_name(TASK_UPDATES))
}

/// Returns the checkpoint that records how to reach an executor after an agent restart.
pub fn link(layout: &Layout, run: RunId<'_>, link: &Link) -> Option<File> {
    match link {
        Link::Http(_) | Link::AwaitingHttp => Some(File::new(layout.http_marker(run), Vec::new())),
        Link::Pid(pid) => Some(File::new(layout.libprocess_pid(run), pid.clone().into_bytes())),
        Link::None => None,
    }
}

/// Returns the checkpoint of unacknowledged terminal operations.
pub(crate) fn terminal_operations(layout: &Layout, agent: &str, terminal: &EndedOperations) -> File {
    File::new(layout.terminal_operations(agent), record::encode(terminal))
}

/// Encodes reservations and volumes, one record per resource.
pub fn resources(resources: &Resources) -> Vec<u8> {
    resources.to_protos().iter().flat_map(record::encode::<Resource>).collect()
}

/// Returns the path of the backup copy of a resources file.
pub fn copy_path(path: &Path) -> PathBuf {
    let mut copy = path.as_os_str().to_owned();
    copy.push(".copy");
    copy.into()
}

/// Returns the backup copy used to detect corruption of a resources file. The copy is a single record, so
/// that its own truncation is detectable.
pub fn copy(file: &File) -> File {
    File::new(copy_path(&file.path), record::frame(&file.content))
}
