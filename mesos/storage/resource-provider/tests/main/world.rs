//! A minimal agent that runs only a provider manager and passes its reports to the test.

use std::collections::BTreeMap;
use std::os::unix::net::UnixListener;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use libprocess::http::{Reply, Request};
use libprocess::{Context, Future, Node, Process, Promise};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation};
use mesos_api::v1::{
    ContainerId, CsiPluginContainerInfo, OperationStatus, Resource, ResourceProviderId, ResourceProviderInfo,
    Uuid,
};
use mesos_csi_plugin::{LocalPlugin, Options, PublishBy};
use mesos_resource_provider::{Containers, Manager, ProviderState, Report};
use tokio::sync::mpsc;

/// The actor that serves the manager's HTTP endpoint, as an agent does.
struct Agent(Manager);

impl Process for Agent {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let manager = self.0.clone();
        cx.serve("/api/v1/resource_provider", "Resource providers.", move |request: Request| {
            let manager = manager.clone();
            Reply::later(async move { manager.handle_request(request).await })
        });
    }
}

pub(crate) struct World {
    pub(crate) node: Node,
    pub(crate) manager: Manager,
    pub(crate) agent: String,
    pub(crate) directory: tempfile::TempDir,
    reports: mpsc::UnboundedReceiver<Report>,
}

impl World {
    pub(crate) async fn new() -> Self {
        Self::start(tempfile::tempdir().unwrap(), false).await
    }

    /// Restarts the agent with the same ID.
    pub(crate) async fn restart(self) -> Self {
        self.node.shutdown().await;
        Self::start(self.directory, true).await
    }

    /// Returns the metadata directory for the agent's ID.
    pub(crate) fn meta(&self) -> PathBuf {
        self.directory.path().join("work/meta")
    }

    async fn start(directory: tempfile::TempDir, has_run_before: bool) -> Self {
        let node = Node::builder().bind(([127, 0, 0, 1], 0).into()).start().await.unwrap();
        let (sender, reports) = mpsc::unbounded_channel();
        let manager = Manager::start(&node, move |report| drop(sender.send(report)));
        node.spawn_as("agent", Agent(manager.clone())).unwrap();
        let agent = format!("http://{}/agent", node.address());
        let world = Self { node, manager, agent, directory, reports };
        std::fs::create_dir_all(world.meta()).unwrap();
        world.manager.open(world.meta(), has_run_before).await.unwrap().unwrap();
        world
    }

    pub(crate) async fn next(&mut self) -> Report {
        let next = tokio::time::timeout(Duration::from_secs(30), self.reports.recv()).await;
        next.expect("timed out waiting for a report from the manager").unwrap()
    }

    /// Returns the next provider state, skipping any resent status updates.
    pub(crate) async fn state(&mut self) -> ProviderState {
        loop {
            match self.next().await {
                Report::State(state) => return *state,
                Report::Status(..) => {}
                other => panic!("{other:?}"),
            }
        }
    }

    /// Applies an operation, and acknowledges and returns its terminal status.
    pub(crate) async fn apply(&mut self, state: &ProviderState, info: Operation) -> OperationStatus {
        let operation_uuid: Uuid = uuid(rand_byte());
        let id = state.info.id.clone().unwrap();
        let apply = ApplyOperation {
            info,
            operation_uuid: operation_uuid.clone(),
            resource_version_uuid: state.version.clone(),
            ..ApplyOperation::default()
        };
        self.manager.apply(id.clone(), apply);
        self.end(&id, &operation_uuid).await
    }

    /// Waits for an operation's terminal status, and acknowledges and returns it.
    pub(crate) async fn end(&mut self, id: &ResourceProviderId, operation_uuid: &Uuid) -> OperationStatus {
        loop {
            if let Report::Status(_, update) = self.next().await
                && update.operation_uuid == *operation_uuid
            {
                let status_uuid = update.status.uuid.clone().unwrap();
                let operation_uuid = operation_uuid.clone();
                let acknowledged = AcknowledgeOperationStatus { status_uuid, operation_uuid };
                self.manager.acknowledge(id.clone(), acknowledged);
                return update.status;
            }
        }
    }
}

fn rand_byte() -> u8 {
    static NEXT: std::sync::atomic::AtomicU8 = std::sync::atomic::AtomicU8::new(1);
    NEXT.fetch_add(1, std::sync::atomic::Ordering::Relaxed)
}

pub(crate) fn uuid(byte: u8) -> Uuid {
    [byte; 16].into()
}

pub(crate) fn info(json: &str) -> ResourceProviderInfo {
    mesos_api::json::from_slice(json.as_bytes()).unwrap()
}

pub(crate) fn megabytes(resources: &[Resource]) -> f64 {
    resources.iter().filter_map(|resource| resource.scalar.as_ref()).map(|scalar| scalar.value).sum()
}

/// Runs `mesos csi-plugin` in this process instead of in a container.
#[derive(Clone)]
pub(crate) struct InProcess {
    pub(crate) node: Node,
    pub(crate) root: PathBuf,
    running: Arc<Mutex<BTreeMap<String, Running>>>,
    /// The containers that were launched.
    pub(crate) launched: Arc<Mutex<Vec<String>>>,
}

struct Running {
    plugin: Option<LocalPlugin>,
    socket: PathBuf,
    /// A listener that stands in for a hung plugin.
    mute: Option<UnixListener>,
    ended: Promise<()>,
}

impl Running {
    async fn end(self) {
        if let Some(plugin) = self.plugin {
            plugin.stop().await;
        }
        drop(self.mute);
        self.ended.set(());
    }
}

impl InProcess {
    pub(crate) fn new(node: &Node, root: PathBuf) -> Self {
        Self { node: node.clone(), root, running: Arc::default(), launched: Arc::default() }
    }

    /// Makes the plugin accept connections but never respond.
    pub(crate) async fn hang(&self) {
        let plugin = self.running.lock().unwrap().values_mut().find_map(|running| running.plugin.take());
        plugin.unwrap().stop().await;
        for running in self.running.lock().unwrap().values_mut() {
            running.mute = Some(UnixListener::bind(&running.socket).unwrap());
        }
    }

    /// Stops the plugin to simulate a crash.
    pub(crate) async fn crash(&self) {
        let running = std::mem::take(&mut *self.running.lock().unwrap());
        for (_, running) in running {
            running.end().await;
        }
    }
}

impl Containers for InProcess {
    fn launch(
        &self,
        id: &ContainerId,
        info: CsiPluginContainerInfo,
        _: &[PathBuf],
    ) -> Future<Result<(), String>> {
        if self.running.lock().unwrap().contains_key(&id.value) {
            return Future::ready(Ok(()));
        }
        let variables = info.command.unwrap_or_default().environment.unwrap_or_default().variables;
        let endpoint = variables.into_iter().find(|variable| variable.name == "CSI_ENDPOINT");
        let socket = PathBuf::from(endpoint.unwrap().value.unwrap().trim_start_matches("unix://"));
        let (this, id) = (self.clone(), id.value.clone());
        self.node.run(async move {
            std::fs::create_dir_all(&this.root).unwrap();
            let mut options = Options::new(&this.root, "here");
            options.publish_by = PublishBy::Link;
            options.capacity = Some(100 << 20);
            let started = LocalPlugin::start(&this.node, options, &socket).await;
            let plugin = started.map_err(|error| stout::error::chain(&error))?;
            this.launched.lock().unwrap().push(id.clone());
            this.running
                .lock()
                .unwrap()
                .insert(id, Running { plugin: Some(plugin), socket, mute: None, ended: Promise::new() });
            Ok(())
        })
    }

    fn ended(&self, id: &ContainerId) -> Future<()> {
        let running = self.running.lock().unwrap();
        running.get(&id.value).map_or_else(|| Future::ready(()), |running| running.ended.future())
    }

    fn destroy(&self, id: &ContainerId) -> Future<()> {
        let running = self.running.lock().unwrap().remove(&id.value);
        self.node.run(async move {
            if let Some(running) = running {
                running.end().await;
            }
        })
    }
}
