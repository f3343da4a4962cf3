//! The layout of an agent's work directory.

use std::borrow::Cow;
use std::path::{Path, PathBuf};

use mesos_api::v1::{self, resource::disk_info::source};
use mesos_resources::Resource;
use stout::path::Style;

pub(crate) const TASK_INFO: &str = "task.info";
pub(crate) const TASK_UPDATES: &str = "task.updates";

/// The maximum length of an ID that is used as a directory name.
pub const ID_BYTES_MAX: usize = 255;

/// The name of the symlinks to the latest run and the latest agent.
pub const LATEST: &str = "latest";

/// The error for an invalid ID.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("invalid ID '{id}': {problem}")]
pub struct InvalidId {
    /// The invalid ID.
    pub id: String,
    /// The rule that it violates.
    pub problem: &'static str,
}

/// Validates an untrusted ID before it is used in a path.
///
/// # Errors
///
/// Fails if the ID is empty, too long, `.` or `..`, or contains a path separator or a control character.
pub fn check_id(id: &str) -> Result<(), InvalidId> {
    let problem = if id.is_empty() {
        "must not be empty"
    } else if id.len() > ID_BYTES_MAX {
        "must not be longer than 255 bytes"
    } else if id == "." || id == ".." {
        "must not be '.' or '..'"
    } else if id.chars().any(|c| c.is_control() || c == '/' || c == '\\') {
        "must not contain path separators or control characters"
    } else {
        return Ok(());
    };
    Err(InvalidId { id: id.to_owned(), problem })
}

/// The IDs that identify one run of an executor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RunId<'a> {
    /// The agent ID.
    pub agent: &'a str,
    /// The framework ID.
    pub framework: &'a str,
    /// The executor ID.
    pub executor: &'a str,
    /// The container ID of the run.
    pub container: &'a str,
}

/// The paths of an agent's directories and files.
///
/// There are two parallel trees: sandboxes under `slaves/`, and checkpoints under `meta/slaves/`. Existing
/// tools depend on both, so the names match Apache Mesos.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Layout {
    work_dir: PathBuf,
}

impl Layout {
    /// Creates the layout rooted at `work_dir`.
    pub fn new(work_dir: impl Into<PathBuf>) -> Self {
        Layout { work_dir: work_dir.into() }
    }

    /// Returns the work directory.
    pub fn work_dir(&self) -> &Path {
        &self.work_dir
    }

    /// Returns the root directory of the checkpoints.
    pub fn meta(&self) -> PathBuf {
        self.work_dir.join("meta")
    }

    /// Returns the roots of the sandbox tree and the checkpoint tree.
    fn roots(&self) -> [PathBuf; 2] {
        [self.work_dir.clone(), self.meta()]
    }

    /// Returns the file with the ID of the boot during which the checkpoints were written.
    pub fn boot_id(&self) -> PathBuf {
        self.meta().join("boot_id")
    }

    /// Returns the file with the UUID of the latest DESTROY operation that the agent has received.
    pub fn latest_destroy(&self) -> PathBuf {
        self.meta().join("latest_destroy")
    }

    /// Returns the file that lists the volumes whose sizes are not enforced.
    pub fn inherited_volumes(&self) -> PathBuf {
        self.meta().join("inherited_volumes.json")
    }

    /// Returns the file with the committed reservations and volumes.
    pub fn resources_info(&self) -> PathBuf {
        self.meta().join("resources/resources.info")
    }

    /// Returns the file with the reservations and volumes that are being committed.
    pub fn resources_target(&self) -> PathBuf {
        self.meta().join("resources/resources.target")
    }

    /// Returns the sandbox root for all agents that have used this work directory.
    pub fn agents(&self) -> PathBuf {
        self.work_dir.join("slaves")
    }

    /// Returns the symlink to the agent that the next start recovers.
    pub fn latest_agent(&self) -> PathBuf {
        self.meta().join("slaves").join(LATEST)
    }

    /// Returns the sandbox directory of an agent.
    pub fn agent(&self, agent: &str) -> PathBuf {
        agent_in(&self.work_dir, agent)
    }

    /// Returns the checkpoint directory of an agent.
    pub fn agent_meta(&self, agent: &str) -> PathBuf {
        agent_in(&self.meta(), agent)
    }

    /// Returns the file with the agent's IP address. Apache Mesos does not have this file.
    pub fn agent_ip(&self, agent: &str) -> PathBuf {
        self.agent_meta(agent).join("slave.ip")
    }

    /// Returns the file with the `AgentInfo`.
    pub fn agent_info(&self, agent: &str) -> PathBuf {
        self.agent_meta(agent).join("slave.info")
    }

    /// Returns the file with the unacknowledged terminal operations.
    pub fn terminal_operations(&self, agent: &str) -> PathBuf {
        self.agent_meta(agent).join("operations.ended")
    }

    /// Returns the sandbox directory of a framework.
    pub fn framework(&self, agent: &str, framework: &str) -> PathBuf {
        framework_in(&self.work_dir, agent, framework)
    }

    /// Returns the checkpoint directory of a framework.
    pub fn framework_meta(&self, agent: &str, framework: &str) -> PathBuf {
        framework_in(&self.meta(), agent, framework)
    }

    /// Returns the file with the `FrameworkInfo`.
    pub fn framework_info(&self, agent: &str, framework: &str) -> PathBuf {
        self.framework_meta(agent, framework).join("framework.info")
    }

    /// Returns the file with the PID of the framework's scheduler.
    pub fn framework_pid(&self, agent: &str, framework: &str) -> PathBuf {
        self.framework_meta(agent, framework).join("framework.pid")
    }

    /// Returns the directory with the sandboxes of an executor's runs.
    pub fn executor(&self, agent: &str, framework: &str, executor: &str) -> PathBuf {
        executor_in(&self.work_dir, agent, framework, executor)
    }

    /// Returns the checkpoint directory of an executor.
    pub fn executor_meta(&self, agent: &str, framework: &str, executor: &str) -> PathBuf {
        executor_in(&self.meta(), agent, framework, executor)
    }

    /// Returns the file with the `ExecutorInfo`.
    pub fn executor_info(&self, agent: &str, framework: &str, executor: &str) -> PathBuf {
        self.executor_meta(agent, framework, executor).join("executor.info")
    }

    /// Returns the file that records whether the agent generated the executor for a command task.
    pub fn executor_generated(&self, agent: &str, framework: &str, executor: &str) -> PathBuf {
        self.executor_meta(agent, framework, executor).join("executor_generated_for_command_task")
    }

    /// Returns the sandbox of a run.
    pub fn run(&self, id: RunId<'_>) -> PathBuf {
        run_in(&self.work_dir, id)
    }

    /// Returns the checkpoint directory of a run.
    pub fn run_meta(&self, id: RunId<'_>) -> PathBuf {
        run_in(&self.meta(), id)
    }

    /// Returns the symlinks to the latest run in the sandbox tree and the checkpoint tree.
    pub fn latest_runs(&self, agent: &str, framework: &str, executor: &str) -> [PathBuf; 2] {
        self.roots().map(|root| executor_in(&root, agent, framework, executor).join("runs").join(LATEST))
    }

    /// Returns the sentinel file, which exists once the run has terminated and been fully reported.
    pub fn sentinel(&self, id: RunId<'_>) -> PathBuf {
        self.run_meta(id).join("executor.sentinel")
    }

    /// Returns the file with the process ID of the run's container.
    pub fn forked_pid(&self, id: RunId<'_>) -> PathBuf {
        self.run_meta(id).join("pids/forked.pid")
    }

    /// Returns the file with the libprocess PID of a v0 executor.
    pub fn libprocess_pid(&self, id: RunId<'_>) -> PathBuf {
        self.run_meta(id).join("pids/libprocess.pid")
    }

    /// Returns the marker file that exists if the executor uses HTTP.
    pub fn http_marker(&self, id: RunId<'_>) -> PathBuf {
        self.run_meta(id).join("http.marker")
    }

    /// Returns the directory with the task checkpoints of a run.
    pub fn tasks(&self, id: RunId<'_>) -> PathBuf {
        self.run_meta(id).join("tasks")
    }

    /// Returns the file with the `Task`.
    pub fn task_info(&self, id: RunId<'_>, task: &str) -> PathBuf {
        self.tasks(id).join(&*escape(task)).join(TASK_INFO)
    }

    /// Returns the file with a task's status updates and acknowledgements.
    pub fn task_updates(&self, id: RunId<'_>, task: &str) -> PathBuf {
        self.tasks(id).join(&*escape(task)).join(TASK_UPDATES)
    }

    /// Returns the sandbox of a standalone container.
    pub fn container(&self, container: &str) -> PathBuf {
        self.work_dir.join("containers").join(&*escape(container))
    }

    /// Returns the directory of a persistent volume, or `None` if the resource does not have one.
    pub fn volume(&self, volume: &Resource) -> Option<PathBuf> {
        let role = volume.reservation_role()?;
        let id = volume.persistence_id()?;
        check_id(id).ok()?;
        // A role may contain slashes but not spaces, so this mapping is unambiguous.
        let below = |root: &Path| {
            root.join("volumes").join("roles").join(&*escape(&role.replace('/', " "))).join(&*escape(id))
        };
        let Some(disk) = volume.disk().and_then(|disk| disk.source.as_ref()) else {
            return Some(below(&self.work_dir));
        };
        match disk.r#type() {
            source::Type::Path => {
                let root = disk.path.as_ref().and_then(|path| path.root.as_deref())?;
                Some(below(&self.work_dir.join(root)))
            }
            source::Type::Mount => {
                let root = disk.mount.as_ref().and_then(|mount| mount.root.as_deref())?;
                Some(self.work_dir.join(root))
            }
            source::Type::Unknown | source::Type::Block | source::Type::Raw => None,
        }
    }
}

/// Returns the virtual paths of an executor's latest sandbox, in the forms used by different Mesos releases.
pub fn virtual_latest(framework: &str, executor: &str) -> [String; 2] {
    [
        format!("/frameworks/{framework}/executors/{executor}/runs/{LATEST}"),
        format!("/framework/{framework}/executor/{executor}/{LATEST}"),
    ]
}

/// Formats a container ID as its ancestors and itself, root first, joined by dots.
pub fn container_text(id: &v1::ContainerId) -> String {
    match &id.parent {
        Some(parent) => format!("{}.{}", container_text(parent), id.value),
        None => id.value.clone(),
    }
}

/// Returns the directory name for an ID that a framework or an operator chose.
fn escape(id: &str) -> Cow<'_, str> {
    Style::NATIVE.escape(id)
}

/// Returns the ID that a directory name stands for.
pub fn id_of(name: impl AsRef<std::ffi::OsStr>) -> String {
    Style::NATIVE.unescape(&name.as_ref().to_string_lossy()).into_owned()
}

fn agent_in(root: &Path, agent: &str) -> PathBuf {
    root.join("slaves").join(agent)
}

fn framework_in(root: &Path, agent: &str, framework: &str) -> PathBuf {
    agent_in(root, agent).join("frameworks").join(&*escape(framework))
}

fn executor_in(root: &Path, agent: &str, framework: &str, executor: &str) -> PathBuf {
    framework_in(root, agent, framework).join("executors").join(&*escape(executor))
}

fn run_in(root: &Path, id: RunId<'_>) -> PathBuf {
    executor_in(root, id.agent, id.framework, id.executor).join("runs").join(id.container)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(unix)]
    const RUN: RunId<'_> = RunId { agent: "S0", framework: "F", executor: "E", container: "C" };

    #[cfg(unix)]
    #[test]
    fn paths_match_apache_mesos() {
        let layout = Layout::new("/w");
        for (found, expected) in [
            (layout.boot_id(), "/w/meta/boot_id"),
            (layout.latest_agent(), "/w/meta/slaves/latest"),
            (layout.agent_info("S0"), "/w/meta/slaves/S0/slave.info"),
            (layout.framework_pid("S0", "F"), "/w/meta/slaves/S0/frameworks/F/framework.pid"),
            (layout.run(RUN), "/w/slaves/S0/frameworks/F/executors/E/runs/C"),
            (
                layout.task_updates(RUN, "T"),
                "/w/meta/slaves/S0/frameworks/F/executors/E/runs/C/tasks/T/task.updates",
            ),
            (layout.forked_pid(RUN), "/w/meta/slaves/S0/frameworks/F/executors/E/runs/C/pids/forked.pid"),
            (layout.resources_target(), "/w/meta/resources/resources.target"),
        ] {
            assert_eq!(found, Path::new(expected));
        }
    }

    #[test]
    fn ids_that_escape_their_directory_are_rejected() {
        for id in ["", ".", "..", "a/b", "a\\b", "a\nb", &"x".repeat(256)] {
            assert!(check_id(id).is_err(), "{id:?}");
        }
        for id in ["a", "a.b", "...", "a b", &"x".repeat(255)] {
            assert!(check_id(id).is_ok(), "{id:?}");
        }
    }

    #[test]
    fn nested_container_ids_are_joined_by_dots() {
        let parent = v1::ContainerId { value: "a".into(), parent: None };
        let child = v1::ContainerId { value: "b".into(), parent: Some(Box::new(parent)) };
        assert_eq!(container_text(&child), "a.b");
    }
}
