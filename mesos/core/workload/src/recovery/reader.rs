mod evidence;
mod resources;
mod updates;

use std::io;
use std::path::{Path, PathBuf};

use mesos_api::Message;
use mesos_api::v1::{AgentInfo, ExecutorInfo, FrameworkInfo, task_status::Source};
use mesos_resources::format::{HasResources, upgrade_all};
use mesos_updates::checkpoint::Change;
use mesos_updates::record::{self, RecordError};

use self::evidence::{KnownRun, corrupt, undecodable};
use super::{
    CheckpointedAgent, CheckpointedExecutor, CheckpointedFramework, CheckpointedRun, CheckpointedState, Disk,
    Host,
};
use crate::Link;
use crate::paths::{LATEST, Layout, RunId};
use crate::records::{NO_PID, is_never_empty};

/// An error that prevents recovery.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RecoveryError {
    /// A file or directory is unreadable or corrupt.
    #[error("failed to read {what} from '{}'", path.display())]
    Read {
        /// A description of the expected content.
        what: &'static str,
        /// The path of the file or directory.
        path: PathBuf,
        /// The cause. Its kind is [`io::ErrorKind::InvalidData`] if the content is corrupt.
        source: io::Error,
    },
    /// The agent's configuration is incompatible with its checkpointed info.
    #[error("{0}")]
    Incompatible(String),
    /// The checkpointed reservations and volumes do not fit the agent's resources.
    #[error(
        "Checkpointed resources {checkpointed} are incompatible with agent resources {configured}: \
         {reason}. No reconfiguration policy permits this change. Restart the agent with its previous \
         `--resources`, then destroy the volumes and unreserve the resources before changing the flag"
    )]
    Resources {
        /// The checkpointed resources.
        checkpointed: String,
        /// The resources from the command line.
        configured: String,
        /// The cause of the mismatch.
        reason: String,
    },
}

/// What recovery does about an unreadable checkpoint.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnDamage {
    /// It fails.
    Fail,
    /// It goes on if that kills nothing and loses no data, because the file only describes what has ended or can be
    /// reconstructed. Otherwise it fails, as it does if a checkpoint of a running container is missing.
    SetAside,
    /// It counts the error, and skips the state that depends on the file.
    Skip,
}

impl OnDamage {
    /// Returns the policy that `--strict` selects.
    pub fn of_strict_flag(strict: Option<bool>) -> Self {
        match strict {
            Some(true) => OnDamage::Fail,
            None => OnDamage::SetAside,
            Some(false) => OnDamage::Skip,
        }
    }
}

/// Reads all of an agent's checkpoints.
///
/// A missing file was being written when the agent died, and is not an error unless reservations or volumes
/// would be lost. The same applies to an empty file, unless the checkpoints were
/// [written atomically](CheckpointedState::written_atomically).
///
/// # Errors
///
/// Fails on a checkpoint that `on_damage` does not tolerate, or if a directory cannot be listed or a symlink
/// cannot be read.
pub fn read(
    disk: &dyn Disk,
    layout: &Layout,
    host: Host<'_>,
    on_damage: OnDamage,
) -> Result<CheckpointedState, RecoveryError> {
    let found = CheckpointedState::default();
    let mut reader = Reader { disk, layout, host, on_damage, frameworks: None, runs: Vec::new(), found };
    reader.found.resources = reader.resources()?;
    let latest = reader.link("the latest agent", &layout.latest_agent())?;
    if let Some(id) = &latest {
        reader.frameworks = Some(layout.agent_meta(id).join("frameworks"));
        reader.runs = reader.list_runs(id)?;
    }
    reader.found.rebooted = reader.has_rebooted()?;
    reader.found.agent = latest.map(|id| reader.agent(id)).transpose()?;
    Ok(reader.found)
}

struct Reader<'a> {
    disk: &'a dyn Disk,
    layout: &'a Layout,
    host: Host<'a>,
    on_damage: OnDamage,
    /// The directory with the frameworks of the latest agent.
    frameworks: Option<PathBuf>,
    runs: Vec<KnownRun>,
    found: CheckpointedState,
}

impl Reader<'_> {
    /// Rewrites a lost checkpoint whose content is known.
    fn reconstruct(&mut self, what: &'static str, path: PathBuf, content: &str) {
        self.found.warnings.push(format!("reconstructing the lost {what} in '{}'", path.display()));
        self.found.repairs.push((path, Change::Replace(content.into())));
    }

    fn bytes(&mut self, what: &'static str, path: &Path) -> Result<Option<Vec<u8>>, RecoveryError> {
        match self.disk.read(path) {
            Ok(Some(bytes)) if bytes.is_empty() => {
                if self.found.written_atomically && is_never_empty(path) {
                    return self.tolerate(what, path, corrupt("the file is empty"));
                }
                self.found
                    .warnings
                    .push(format!("ignoring empty checkpoint of {what} at '{}'", path.display()));
                Ok(None)
            }
            Ok(bytes) => Ok(bytes),
            Err(error) => self.tolerate(what, path, error),
        }
    }

    fn text(&mut self, what: &'static str, path: &Path) -> Result<Option<String>, RecoveryError> {
        match self.bytes(what, path)?.map(String::from_utf8) {
            None => Ok(None),
            Some(Ok(text)) => Ok(Some(text)),
            Some(Err(_)) => self.tolerate(what, path, corrupt("the file is not valid UTF-8")),
        }
    }

    fn exists(&self, path: &Path) -> bool {
        matches!(self.disk.read(path), Ok(Some(_)))
    }

    fn message<M: Message>(&mut self, what: &'static str, path: &Path) -> Result<Option<M>, RecoveryError> {
        let Some(bytes) = self.bytes(what, path)? else { return Ok(None) };
        match record::decode_one(&bytes) {
            Ok(Some(message)) => Ok(Some(message)),
            // These files are replaced atomically, so a partial one is corrupt.
            Ok(None) => self.tolerate(what, path, corrupt("the file is truncated")),
            Err(error) => self.tolerate(what, path, undecodable(&error)),
        }
    }

    /// Reads a message and upgrades its resources from the format that predates reservation refinement.
    fn upgraded<M: Message + HasResources>(
        &mut self,
        what: &'static str,
        path: &Path,
    ) -> Result<Option<M>, RecoveryError> {
        let mut message = self.message::<M>(what, path)?;
        message.iter_mut().for_each(upgrade_all);
        Ok(message)
    }

    fn list(&self, what: &'static str, path: &Path) -> Result<Vec<String>, RecoveryError> {
        let failed = |source| RecoveryError::Read { what, path: path.to_owned(), source };
        Ok(self.disk.directories(path).map_err(failed)?.iter().map(crate::paths::id_of).collect())
    }

    fn link(&mut self, what: &'static str, path: &Path) -> Result<Option<String>, RecoveryError> {
        let failed = |source| RecoveryError::Read { what, path: path.to_owned(), source };
        self.disk.link(path).map_err(failed)
    }

    fn agent(&mut self, id: String) -> Result<CheckpointedAgent, RecoveryError> {
        let mut agent = CheckpointedAgent { id, ..CheckpointedAgent::default() };
        agent.ip = self.text("the agent's IP address", &self.layout.agent_ip(&agent.id))?;
        self.found.written_atomically = agent.ip.is_some() && !self.found.rebooted;
        let path = self.layout.agent_info(&agent.id);
        agent.info = self.upgraded::<AgentInfo>("agent info", &path)?;
        if agent.info.is_none() {
            self.require_if_running("agent info", &path)?;
        } else {
            let directory = self.layout.agent_meta(&agent.id).join("frameworks");
            for id in self.list("frameworks", &directory)? {
                agent.frameworks.push(self.framework(&agent.id, id)?);
            }
            let path = self.layout.terminal_operations(&agent.id);
            agent.operations = self.message("terminal operations", &path)?.unwrap_or_default();
        }
        Ok(agent)
    }

    fn framework(&mut self, agent: &str, id: String) -> Result<CheckpointedFramework, RecoveryError> {
        let mut framework = CheckpointedFramework { id, ..CheckpointedFramework::default() };
        let path = self.layout.framework_info(agent, &framework.id);
        framework.info = self.message::<FrameworkInfo>("framework info", &path)?;
        if framework.info.is_none() {
            self.require_if_running("framework info", &path)?;
            return Ok(framework);
        }
        let path = self.layout.framework_pid(agent, &framework.id);
        let pid = match self.text("framework pid", &path) {
            // Without the PID, messages reach the scheduler through the master.
            Ok(None) | Err(_) if self.running_process(&path).is_some() => {
                self.reconstruct("framework pid", path, NO_PID);
                Some(NO_PID.to_owned())
            }
            pid => pid?,
        };
        let Some(pid) = pid else { return Ok(framework) };
        framework.pid = Some(pid).filter(|pid| pid != NO_PID && !pid.starts_with('@'));
        let directory = self.layout.framework_meta(agent, &framework.id).join("executors");
        for id in self.list("executors", &directory)? {
            framework.executors.push(self.executor(agent, &framework.id, id)?);
        }
        Ok(framework)
    }

    fn executor(
        &mut self,
        agent: &str,
        framework: &str,
        id: String,
    ) -> Result<CheckpointedExecutor, RecoveryError> {
        let mut executor = CheckpointedExecutor { id, ..CheckpointedExecutor::default() };
        let directory = self.layout.executor_meta(agent, framework, &executor.id).join("runs");
        executor.latest = self.link("the latest run", &directory.join(LATEST))?;
        for container in self.list("runs", &directory)? {
            if container == LATEST {
                continue;
            }
            let run = RunId { agent, framework, executor: &executor.id, container: &container };
            let found = self.run(run)?;
            executor.runs.push(found);
        }
        if !executor.runs.iter().any(|run| executor.latest.as_ref() == Some(&run.id)) {
            self.require_if_running("the latest run", &directory.join(LATEST))?;
        }
        if executor.latest.is_none() {
            return Ok(executor);
        }
        let path = self.layout.executor_info(agent, framework, &executor.id);
        executor.info = self.upgraded::<ExecutorInfo>("executor info", &path)?;
        if executor.info.is_none() {
            self.require_if_running("executor info", &path)?;
        }
        let path = self.layout.executor_generated(agent, framework, &executor.id);
        executor.for_command_task = match self.text("the executor type", &path)? {
            Some(text) => text.trim() == "1",
            None => executor.info.as_ref().is_some_and(looks_generated),
        };
        Ok(executor)
    }

    fn run(&mut self, run: RunId<'_>) -> Result<CheckpointedRun, RecoveryError> {
        let mut found = CheckpointedRun { id: run.container.to_owned(), ..CheckpointedRun::default() };
        found.completed = self.exists(&self.layout.sentinel(run));
        for id in self.list("tasks", &self.layout.tasks(run))? {
            found.tasks.push(self.task(run, id)?);
        }
        if self.found.rebooted {
            return Ok(found);
        }
        let path = self.layout.forked_pid(run);
        found.forked_pid = match self.forked_pid(&path) {
            Ok(None) | Err(_) if let Some(pid) = self.running_process(&path) => {
                self.reconstruct("executor forked pid", path.clone(), &pid.to_string());
                Some(pid)
            }
            pid => pid?,
        };
        if found.forked_pid.is_none() {
            found.never_forked = matches!(self.disk.read(&path), Ok(None));
            return Ok(found);
        }
        if let Some(pid) = self.text("executor libprocess pid", &self.layout.libprocess_pid(run))? {
            found.link = Link::Pid(pid);
        } else if self.exists(&self.layout.http_marker(run)) || has_executor_update(&found) {
            found.link = Link::AwaitingHttp;
        }
        Ok(found)
    }

    fn forked_pid(&mut self, path: &Path) -> Result<Option<u32>, RecoveryError> {
        let Some(text) = self.text("executor forked pid", path)? else { return Ok(None) };
        match text.trim().parse() {
            Ok(pid) => Ok(Some(pid)),
            Err(_) => self.tolerate(
                "executor forked pid",
                path,
                corrupt(&format!("'{text}' is not a valid process ID")),
            ),
        }
    }
}

/// Returns whether the executor of a run has sent an update, which shows that it had subscribed.
fn has_executor_update(run: &CheckpointedRun) -> bool {
    let mut updates = run.tasks.iter().flat_map(|task| &task.records).filter_map(|it| it.update.as_ref());
    updates.any(|update| update.status.source == Some(Source::Executor as i32))
}

/// Returns the records that precede the first corrupt or partial one, their total length in bytes, and the
/// decoding error, if any.
fn readable<M: Message>(mut bytes: &[u8]) -> (Vec<M>, usize, Option<RecordError>) {
    let mut corruption = None;
    loop {
        match record::decode_all(bytes) {
            Ok((records, complete)) => return (records, complete, corruption),
            Err(error) => {
                let end = match error {
                    RecordError::TooLong { offset, .. } | RecordError::Malformed { offset, .. } => offset,
                    _ => 0,
                };
                bytes = bytes.get(..end).unwrap_or_default();
                corruption = Some(error);
            }
        }
    }
}

fn invalid_data(message: String) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, message)
}

/// Guesses whether the agent generated an executor. Agents before 1.5.1 did not checkpoint this.
fn looks_generated(info: &ExecutorInfo) -> bool {
    let program = info.command.as_ref().and_then(|command| command.value.as_deref()).unwrap_or_default();
    program.ends_with("mesos-executor")
        && info.name.as_deref().unwrap_or_default().starts_with("Command Executor")
}
