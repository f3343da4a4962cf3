//! What is written down, and where.

use std::path::{Path, PathBuf};

use mesos_api::ext::v1::EndedOperations;
use mesos_api::v1::{AgentInfo, Resource, Task};
use mesos_resources::Resources;
use mesos_updates::record;

use crate::{Executor, Framework, Layout, Link, Options, paths::RunId};

/// A file and the content that replaces what it held.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct File {
    /// Where.
    pub path: PathBuf,
    /// What.
    pub content: Vec<u8>,
}

impl File {
    fn new(path: PathBuf, content: Vec<u8>) -> Self {
        File { path, content }
    }
}

/// The description of the agent; its id must be set.
pub fn agent(layout: &Layout, info: &AgentInfo) -> Option<File> {
    let id = info.id.as_ref()?;
    Some(File::new(layout.agent_info(&id.value), record::encode(info)))
}

/// The IP address that master and executors know the agent by.
pub fn agent_ip(layout: &Layout, agent: &str, options: &Options) -> File {
    File::new(layout.agent_ip(agent), options.ip().into())
}

/// Whether this file in the directory of an agent is written with a content, or not at all.
pub fn is_never_empty(path: &Path) -> bool {
    path.extension().is_some_and(|end| end == "info" || end == "pid" || end == "updates")
}

/// What is remembered of a framework: its description, and where its scheduler listens.
///
/// The address is never empty, as an empty file would count as damaged: a scheduler without one
/// is `@0.0.0.0:0`.
pub fn framework(layout: &Layout, agent: &str, framework: &Framework) -> Vec<File> {
    let id = framework.id().value;
    let pid = framework.pid.clone().unwrap_or_else(|| NO_PID.to_owned());
    vec![
        File::new(layout.framework_info(agent, &id), record::encode(&framework.info)),
        File::new(layout.framework_pid(agent, &id), pid.into_bytes()),
    ]
}

/// How a process that does not exist is written.
pub(crate) const NO_PID: &str = "@0.0.0.0:0";

/// What is remembered of an executor.
pub fn executor(layout: &Layout, agent: &str, executor: &Executor) -> Vec<File> {
    let framework = &executor.framework_id.value;
    let generated = if executor.for_command_task { "1" } else { "0" };
    vec![
        File::new(layout.executor_info(agent, framework, executor.id()), record::encode(&executor.info)),
        File::new(layout.executor_generated(agent, framework, executor.id()), generated.into()),
    ]
}

/// What is remembered of a task.
pub fn task(layout: &Layout, run: RunId<'_>, task: &Task) -> File {
    File::new(layout.task_info(run, &task.task_id.value), record::encode(task))
}

/// How an executor is reached after a restart of the agent.
pub fn link(layout: &Layout, run: RunId<'_>, link: &Link) -> Option<File> {
    match link {
        Link::Http(_) | Link::AwaitingHttp => Some(File::new(layout.http_marker(run), Vec::new())),
        Link::Pid(pid) => Some(File::new(layout.libprocess_pid(run), pid.clone().into_bytes())),
        Link::None => None,
    }
}

/// What there is to tell of operations that have ended.
pub(crate) fn ended_operations(layout: &Layout, agent: &str, ended: &EndedOperations) -> File {
    File::new(layout.ended_operations(agent), record::encode(ended))
}

/// The reservations and volumes in force, one record each.
pub fn resources(resources: &Resources) -> Vec<u8> {
    resources.to_protos().iter().flat_map(record::encode::<Resource>).collect()
}

/// Where the copy of a file of reservations and volumes lies.
pub fn copy_path(path: &Path) -> PathBuf {
    let mut copy = path.as_os_str().to_owned();
    copy.push(".copy");
    copy.into()
}

/// The copy by which damage to such a file is found. It is one record, so that it shows when it is cut itself.
pub fn copy(file: &File) -> File {
    File::new(copy_path(&file.path), record::frame(&file.content))
}
