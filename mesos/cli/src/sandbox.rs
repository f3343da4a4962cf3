//! Remote access to a task's sandbox through its agent.

use std::time::Duration;

use anyhow::{Context as _, bail};
use futures::stream::{self, StreamExt, TryStreamExt};
use libprocess::http::ClientResponse;
use mesos_api::v1::{AgentId, ExecutorId, FileInfo, FrameworkId, Task, agent, master};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use crate::api::Api;
use crate::args::SandboxArgs;
use crate::short_id::is_id_or_short;

/// Number of bytes requested per read, which is the most that an agent returns.
const READ_BYTES: u64 = 64 << 10;

/// Maximum number of concurrent reads of one file.
const READS_MAX: usize = 8;

/// Interval between checks for whether an executor has exited.
const EXIT_POLL_INTERVAL: Duration = Duration::from_millis(10);

/// A directory on an agent.
#[derive(Clone)]
pub(crate) struct Sandbox {
    agent: Api,
    /// The virtual path under which the agent serves the directory.
    directory: String,
    /// The executor that owns the sandbox, if any.
    executor: Option<(FrameworkId, ExecutorId)>,
}

impl Sandbox {
    /// Locates an executor's latest sandbox, looking up its agent on the master.
    pub(crate) async fn of(
        master: &Api,
        agent: &AgentId,
        framework: &FrameworkId,
        executor: &ExecutorId,
    ) -> anyhow::Result<Self> {
        let response = master.call_master(master::Call::get_agents()).await?;
        let mut agents = response.get_agents.unwrap_or_default().agents.into_iter();
        let row = agents.find(|row| row.agent_info.id.as_ref() == Some(agent));
        let row =
            row.with_context(|| format!("agent '{agent}' is not registered: its files cannot be read"))?;
        Ok(Self::new(master.agent(&row)?, framework, executor))
    }

    /// Returns the sandbox of an executor on `agent`.
    pub(crate) fn new(agent: Api, framework: &FrameworkId, executor: &ExecutorId) -> Self {
        let directory = format!("/framework/{framework}/executor/{executor}/latest");
        Self { agent, directory, executor: Some((framework.clone(), executor.clone())) }
    }

    /// Returns the directory that `agent` serves under this virtual path.
    pub(crate) fn at(agent: Api, directory: String) -> Self {
        Self { agent, directory, executor: None }
    }

    /// Locates the sandbox of the task given on the command line.
    pub(crate) async fn find(place: &SandboxArgs) -> anyhow::Result<Self> {
        let master = Api::master(&place.master).await?;
        let task = find_task(&master, place, true).await?;
        let executor = task.executor_id.unwrap_or_else(|| ExecutorId { value: task.task_id.value.clone() });
        let sandbox = Self::of(&master, &task.agent_id, &task.framework_id, &executor).await?;
        let containers = task.statuses.iter().filter_map(|status| status.container_status.as_ref());
        if containers.filter_map(|status| status.container_id.as_ref()).any(|id| id.parent.is_some()) {
            return Ok(sandbox.of_member(&task.task_id.value));
        }
        Ok(sandbox)
    }

    /// Returns the directory that a task of a group has within its executor's sandbox.
    pub(crate) fn of_member(self, task: &str) -> Self {
        Self { directory: self.join(&format!("tasks/{task}")), ..self }
    }

    /// Builds the call that lists a directory in the sandbox.
    pub(crate) fn list_call(&self, path: &str) -> agent::Call {
        let list_files = agent::call::ListFiles { path: self.join(path) };
        agent::Call::list_files(list_files)
    }

    pub(crate) fn agent(&self) -> &Api {
        &self.agent
    }

    pub(crate) async fn list(&self, path: &str) -> anyhow::Result<Vec<FileInfo>> {
        let response = self.agent.call_agent(&self.list_call(path)).await?;
        Ok(response.list_files.unwrap_or_default().file_infos)
    }

    /// Returns the directory entry of a file, or `None` if the path is missing or a directory.
    pub(crate) async fn file(&self, path: &str) -> anyhow::Result<Option<FileInfo>> {
        let path = path.trim_matches('/');
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        let files = self.list(directory).await?;
        let named = |file: &FileInfo| file.path.rsplit('/').next() == Some(name) && !is_directory(file);
        Ok(files.into_iter().find(named))
    }

    /// Returns one chunk of a file starting at `offset`, and the file's size. The chunk is empty at end of
    /// file.
    pub(crate) async fn read(&self, path: &str, offset: u64) -> anyhow::Result<(Vec<u8>, u64)> {
        let read_file = agent::call::ReadFile { path: self.join(path), offset, length: Some(READ_BYTES) };
        let call = agent::Call::read_file(read_file);
        let response = self.agent.call_agent(&call).await?.read_file.unwrap_or_default();
        Ok((response.data, response.size))
    }

    /// Like [`Self::read`], but uses concurrent reads to return up to `bytes_max` bytes.
    pub(crate) async fn read_ahead(
        &self,
        path: &str,
        offset: u64,
        bytes_max: u64,
    ) -> anyhow::Result<(Vec<u8>, u64)> {
        let (mut data, size) = self.read(path, offset).await?;
        let end = size.min(offset.saturating_add(bytes_max));
        let next = offset + data.len() as u64;
        let offsets = (0..).map(|n| next + n * READ_BYTES).take_while(|offset| *offset < end);
        let reads = stream::iter(offsets).map(|offset| async move {
            let read = self.read(path, offset).await;
            read.map(|(data, _)| (offset, data))
        });
        let mut reads = reads.buffered(READS_MAX);
        while let Some((at, more)) = reads.try_next().await? {
            // A short read leaves a gap, so stop there.
            if at != offset + data.len() as u64 {
                break;
            }
            data.extend(more);
        }
        data.truncate(usize::try_from(bytes_max).unwrap_or(usize::MAX));
        Ok((data, size))
    }

    /// Starts a streaming download of a file's current contents. It is unaffected if the file is renamed or
    /// removed.
    pub(crate) async fn download(&self, path: &str) -> anyhow::Result<ClientResponse> {
        let path = self.join(path);
        let path = utf8_percent_encode(&path, NON_ALPHANUMERIC);
        self.agent.get(&format!("/files/download?path={path}")).await
    }

    /// Waits until the executor has exited, after which nothing more is written.
    pub(crate) async fn exited(&self) -> anyhow::Result<()> {
        let Some((framework, executor)) = &self.executor else { return Ok(()) };
        loop {
            let response = self.agent.call_agent(&agent::Call::get_executors()).await?;
            let live = response.get_executors.unwrap_or_default().executors;
            if !live.iter().any(|live| {
                live.executor_info.executor_id == *executor
                    && live.executor_info.framework_id.as_ref() == Some(framework)
            }) {
                return Ok(());
            }
            tokio::time::sleep(EXIT_POLL_INTERVAL).await;
        }
    }

    fn join(&self, path: &str) -> String {
        let path = path.trim_matches('/');
        if path.is_empty() { self.directory.clone() } else { format!("{}/{path}", self.directory) }
    }
}

/// Returns whether an entry is a directory.
pub(crate) fn is_directory(file: &FileInfo) -> bool {
    file.mode() & 0o170_000 == 0o040_000
}

pub(crate) async fn find_task(
    master: &Api,
    place: &SandboxArgs,
    includes_completed: bool,
) -> anyhow::Result<Task> {
    let tasks = master.call_master(master::Call::get_tasks()).await?.get_tasks.unwrap_or_default();
    // The full or short ID of a completed task must not select another task as a prefix.
    let is_exact = |task: &Task| is_id_or_short(&place.task, &task.task_id.value);
    let is_active = tasks.tasks.iter().any(is_exact);
    let completed =
        tasks.completed_tasks.into_iter().filter(|task| includes_completed || !is_active && is_exact(task));
    let all = tasks.tasks.into_iter().chain(tasks.unreachable_tasks).chain(completed);
    let mut found: Vec<Task> = all
        .filter(|task| task.task_id.value.starts_with(&place.task) || is_exact(task))
        .filter(|task| place.framework.as_ref().is_none_or(|id| is_id_or_short(id, &task.framework_id.value)))
        .collect();
    if found.iter().any(|task| task.task_id.value == place.task) {
        found.retain(|task| task.task_id.value == place.task);
    } else if found.iter().any(is_exact) {
        found.retain(is_exact);
    }
    match found.len() {
        0 => {
            bail!("no task matches the ID or prefix '{}': run 'mesos tasks --all' to list tasks", place.task)
        }
        1 => Ok(found.remove(0)),
        _ => {
            let names: Vec<_> = found
                .iter()
                .take(5)
                .map(|task| format!("{} of {}", task.task_id, task.framework_id))
                .collect();
            let more = if found.len() > names.len() { ", ..." } else { "" };
            bail!(
                "'{}' matches {} tasks; use a longer ID prefix or --framework: {}{more}",
                place.task,
                found.len(),
                names.join(", ")
            )
        }
    }
}
