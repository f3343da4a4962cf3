//! A test fixture: a containerizer in a temporary directory.

use std::fs;
use std::future::Future;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{FutureError, Node};
use mesos_api::v1::{CommandInfo, ContainerId};
use mesos_linux_containerizer::{
    ContainerConfig, ContainerError, Containerizer, Helper, Isolation, Launched, Options, PULL,
    StandaloneSandboxes, Termination,
};
use mesos_provisioner::{Provisioner, Puller, Source};
use mesos_testing::Leftovers;
pub(crate) use mesos_testing::{LAUNCH, processes_with, tests};
use tempfile::TempDir;

/// The timeout for a whole test.
const TEST_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) const SANDBOX_AGE_MAX: Duration = Duration::from_secs(24 * 3600);

pub(crate) struct Fixture {
    pub(crate) directory: TempDir,
    pub(crate) node: Node,
    pub(crate) containerizer: Arc<dyn Containerizer>,
    pub(crate) isolation: Isolation,
}

/// Runs a test against a fresh containerizer and checks that no processes are left behind.
pub(crate) fn run<T: Future<Output = Fixture>>(test: impl FnOnce(Fixture) -> T) {
    run_with(Isolation::posix(), test);
}

/// Like [`run`], with the given isolation.
pub(crate) fn run_with<T: Future<Output = Fixture>>(isolation: Isolation, test: impl FnOnce(Fixture) -> T) {
    let directory = TempDir::new().unwrap();
    let guard = Leftovers(directory.path().display().to_string());
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
    runtime.block_on(async {
        let fixture = Fixture::start(directory, helper(), isolation).await;
        fixture.containerizer.recover(Vec::new()).await.unwrap();
        // An emulated machine takes seconds per container.
        let timeout = TEST_TIMEOUT * if std::env::var_os("MESOS_TEST_GUEST").is_some() { 4 } else { 1 };
        let fixture = tokio::time::timeout(timeout, test(fixture)).await.expect("the test timed out");
        for container in fixture.containerizer.containers().await.unwrap() {
            fixture.containerizer.destroy(&container.container_id).await.unwrap();
        }
        fixture.node.shutdown().await;
        drop(fixture.directory);
    });
    drop(runtime);
    assert_eq!(processes_with(&guard.0), Vec::<u32>::new(), "processes were left running");
}

impl Fixture {
    async fn start(directory: TempDir, helper: Helper, isolation: Isolation) -> Self {
        let node = Node::builder().start().await.unwrap();
        let mut options = Options { helper, isolation: isolation.clone(), ..options(directory.path()) };
        if isolation.isolators().contains(&"docker/runtime") {
            options.provisioner = Some(provisioner(&node, directory.path()).await);
        }
        let containerizer = mesos_linux_containerizer::start(&node, options);
        Self { directory, node, containerizer, isolation }
    }

    /// Simulates an agent restart.
    pub(crate) async fn restarted(self) -> Self {
        self.restarted_with(helper()).await
    }

    /// Simulates an agent restart with a different helper for subsequent launches.
    pub(crate) async fn restarted_with(self, helper: Helper) -> Self {
        self.node.shutdown().await;
        Self::start(self.directory, helper, self.isolation).await
    }

    pub(crate) fn sandbox(&self, id: &ContainerId) -> PathBuf {
        match &id.parent {
            Some(parent) => self.sandbox(parent).join("containers").join(&id.value),
            None => self.directory.path().join("sandboxes").join(&id.value),
        }
    }

    pub(crate) fn runtime(&self, id: &ContainerId) -> PathBuf {
        let parent = match &id.parent {
            Some(parent) => self.runtime(parent),
            None => self.directory.path().join("run"),
        };
        parent.join("containers").join(&id.value)
    }

    pub(crate) fn config(&self, id: &ContainerId, command: CommandInfo) -> ContainerConfig {
        ContainerConfig::new(command, self.sandbox(id))
    }

    pub(crate) async fn launch(&self, id: &ContainerId, script: &str) {
        let config = self.config(id, shell(script));
        assert_eq!(self.containerizer.launch(id, config).await, Ok(Launched::New));
    }

    pub(crate) async fn wait(&self, id: &ContainerId) -> Termination {
        self.containerizer.wait(id).await.unwrap().expect("the container should be known")
    }

    /// Launches a container and waits for it to terminate.
    pub(crate) async fn run(&self, id: &ContainerId, script: &str) -> Termination {
        self.launch(id, script).await;
        self.wait(id).await
    }

    pub(crate) fn read(&self, id: &ContainerId, name: &str) -> String {
        fs::read_to_string(self.sandbox(id).join(name)).unwrap_or_default()
    }

    /// Waits until the helper has checkpointed the command's wait status.
    pub(crate) async fn wait_for_status(&self, id: &ContainerId) -> i32 {
        loop {
            let text = fs::read_to_string(self.runtime(id).join("status")).unwrap_or_default();
            if let Ok(status) = text.trim().parse() {
                return status;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }

    /// Waits until the container has written a complete line to a sandbox file.
    pub(crate) async fn wait_for_file(&self, id: &ContainerId, name: &str) -> String {
        loop {
            let text = self.read(id, name);
            if text.ends_with('\n') {
                return text;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    }
}

/// Starts a provisioner that reads images from the `images` directory.
async fn provisioner(node: &Node, directory: &Path) -> Provisioner {
    provisioner_of(node, directory, Source::Directory(directory.join("images"))).await
}

pub(crate) async fn provisioner_of(node: &Node, directory: &Path, source: Source) -> Provisioner {
    let puller = Puller { arguments: vec![LAUNCH.to_owned(), PULL.to_owned()], ..Puller::default() };
    let (store, rootfses) = (directory.join("store"), directory.join("provisioner"));
    let options =
        mesos_provisioner::Options { puller, source, ..mesos_provisioner::Options::new(store, rootfses) };
    loop {
        match Provisioner::start(node, options.clone()).await {
            Ok(provisioner) => return provisioner,
            // The previous provisioner releases the store when its actor terminates.
            Err(error) if error.cause.to_string().contains("another agent") => {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            Err(error) => panic!("{error}"),
        }
    }
}

pub(crate) fn options(directory: &Path) -> Options {
    let sandboxes =
        StandaloneSandboxes { directory: directory.join("sandboxes"), age_max: Arc::new(|| SANDBOX_AGE_MAX) };
    Options {
        helper: helper(),
        standalone_sandboxes: Some(sandboxes),
        cleanup_interval: Duration::from_millis(200),
        ..Options::new(directory.join("run"))
    }
}

fn helper() -> Helper {
    Helper { arguments: vec![LAUNCH.to_owned()], ..Helper::default() }
}

/// Waits until a condition holds.
pub(crate) async fn until(condition: impl Fn() -> bool) {
    while !condition() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

pub(crate) fn shell(script: &str) -> CommandInfo {
    CommandInfo { value: Some(script.into()), ..Default::default() }
}

pub(crate) fn nested(parent: &ContainerId, value: &str) -> ContainerId {
    ContainerId { value: value.into(), parent: Some(Box::new(parent.clone())) }
}

pub(crate) fn exited(code: i32) -> Termination {
    Termination { status: Some(code << 8), ..Termination::default() }
}

pub(crate) fn signalled(signal: i32) -> Termination {
    Termination { status: Some(signal), ..Termination::default() }
}

pub(crate) fn container_error(error: &FutureError) -> &ContainerError {
    ContainerError::of(error).expect("a container error")
}
