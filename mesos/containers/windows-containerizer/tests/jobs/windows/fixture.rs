use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::{CommandInfo, ContainerId};
use mesos_containerizer_api::{ContainerConfig, Containerizer, ExitStatus};
use mesos_windows_containerizer::Options;
use tempfile::TempDir;

pub(super) struct Fixture {
    pub(super) jobs: Arc<dyn Containerizer>,
    _node: Node,
    directory: TempDir,
}

impl Fixture {
    pub(super) async fn new() -> Self {
        Self::with(Options::default()).await
    }

    pub(super) async fn with(options: Options) -> Self {
        let node = Node::builder().local_only().start().await.unwrap();
        Self {
            jobs: mesos_windows_containerizer::start(&node, options),
            _node: node,
            directory: TempDir::new().unwrap(),
        }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join("sand box é").join(name)
    }

    pub(super) fn config(&self, command: CommandInfo) -> ContainerConfig {
        ContainerConfig::new(command, self.path(""))
    }

    pub(super) async fn launch(&self, name: &str, command: CommandInfo) {
        self.jobs.launch(&id(name), self.config(command)).await.unwrap();
    }

    pub(super) async fn wait(&self, name: &str) -> ExitStatus {
        ExitStatus::from_wait_status(self.jobs.wait(&id(name)).await.unwrap().unwrap().status.unwrap())
    }

    /// Runs a command to its end, and returns its status and output.
    pub(super) async fn run(&self, command: CommandInfo) -> (ExitStatus, String) {
        stout::fs::remove_file(self.path("stdout")).unwrap();
        self.launch("a", command).await;
        (self.wait("a").await, std::fs::read_to_string(self.path("stdout")).unwrap())
    }

    /// Waits until a file in the sandbox is not empty.
    pub(super) async fn read(&self, name: &str) -> String {
        for _ in 0..6000 {
            match std::fs::read_to_string(self.path(name)) {
                Ok(text) if !text.is_empty() => return text,
                _ => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        }
        panic!("{name} was not written");
    }
}

/// Parses `parent.child`.
pub(super) fn id(name: &str) -> ContainerId {
    mesos_containerizer_api::Id::from_names(name.split('.').map(str::to_owned).collect()).unwrap().to_wire()
}

pub(super) fn shell(text: &str) -> CommandInfo {
    CommandInfo { value: Some(text.to_owned()), ..CommandInfo::default() }
}

pub(super) fn program(name: &str, arguments: &[&str]) -> CommandInfo {
    let arguments = [name].iter().chain(arguments).map(|argument| (*argument).to_owned()).collect();
    CommandInfo { shell: Some(false), arguments, ..shell(name) }
}

pub(super) fn probe(arguments: &[&str]) -> CommandInfo {
    program(mesos_os::own_executable().to_str().unwrap(), &[&["probe"], arguments].concat())
}

pub(super) fn json<M: mesos_api::Message>(text: &str) -> M {
    mesos_api::json::from_str(text).unwrap()
}
