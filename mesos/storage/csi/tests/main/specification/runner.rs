//! Execution of the rows, each with its own plugin and volume manager.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};

use libprocess::{Future, Node};
use libprocess_grpc::Server;
use mesos_api::csi::v1::volume_capability::AccessMode;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_csi::service::{ControllerServer, IdentityServer, NodeServer};
use mesos_csi::{
    Capabilities, Features, Host, Layout, Plugin, PublishOptions, Secrets, Service, VolumeInfo, Volumes,
    VolumesError, VolumesOptions,
};
use mesos_storage::volume::Volume;

use super::plugin::{Mock, Reply};
use crate::world::{fast_retries, mount};

/// One rule of the specification.
#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) rule: &'static str,
    /// The plugin's capabilities, each with the prefix of its service.
    pub(super) plugin: &'static str,
    pub(super) replies: &'static [(&'static str, Reply)],
    /// The actions before those under test, whose calls are not compared. See [`Session::act`].
    pub(super) given: &'static str,
    pub(super) when: &'static str,
    /// The expected calls, without the word `Volume` at their end.
    pub(super) calls: &'static str,
    /// A part of the last action's result.
    pub(super) result: &'static str,
    /// Parts of requests, each with the position of its call.
    pub(super) fields: &'static [(usize, &'static str)],
}

/// An agent whose secret is different for each request.
#[derive(Default)]
struct Agent {
    rotations: AtomicU32,
    in_use: Mutex<BTreeSet<String>>,
}

impl Host for Agent {
    fn secrets(&self) -> Future<Result<Secrets, String>> {
        let rotations = self.rotations.fetch_add(1, Ordering::Relaxed) + 1;
        Future::ready(Ok([("key".to_owned(), rotations.to_string())].into()))
    }

    fn is_in_use(&self, id: &str) -> Future<bool> {
        Future::ready(self.in_use.lock().unwrap().contains(id))
    }
}

struct Session {
    volumes: Volumes,
    agent: Arc<Agent>,
}

impl Session {
    async fn start(node: &Node, directory: &Path, mock: &Mock) -> Result<Self, String> {
        let socket = directory.join("csi.sock");
        let server = Server::builder()
            .add_service(IdentityServer::new(mock.clone()))
            .add_service(ControllerServer::new(mock.clone()))
            .add_service(NodeServer::new(mock.clone()));
        server.bind_unix(&socket, node).await.unwrap();
        let endpoint = format!("unix://{}", socket.display());
        let plugin = Plugin::connect(node, &endpoint, Service::Controller, fast_retries()).await;
        let plugin = plugin.map_err(|error| error.to_string())?;
        let controller = Some(&plugin).filter(|plugin| plugin.has_controller_service());
        let capabilities = match controller {
            Some(controller) => Capabilities::of_controller(controller).await.unwrap(),
            None => Capabilities::without_controller(&plugin),
        };
        let options = VolumesOptions {
            capabilities: capabilities.and_node(&plugin).await.map_err(|error| error.to_string())?,
            controller: plugin.clone(),
            node_service: plugin.clone(),
            layout: Layout::new(directory.join("csi")),
            boot_id: "boot".to_owned(),
            secrets: Secrets::new(),
        };
        let (features, agent) =
            (Features::query(controller, &plugin).await.unwrap(), Arc::<Agent>::default());
        let volumes = Volumes::start_with(node, options, features, agent.clone()).await.unwrap();
        Ok(Self { volumes, agent })
    }

    /// Performs an action, written as `VERB` for the volume `a`, or as `VERB:VOLUME`.
    async fn act(&self, action: &str) -> Result<String, VolumesError> {
        let (verb, id) = action.split_once(':').unwrap_or((action, "a"));
        let (volumes, none, mut capability) = (&self.volumes, BTreeMap::new(), mount());
        let parameters = BTreeMap::from([("tier".to_owned(), "fast".to_owned())]);
        match verb {
            "create" => return Ok(format!("{:?}", volumes.create(id, 100, &capability, &parameters).await?)),
            "restore" => drop(volumes.create_from(Some("s"), id, 100, &capability, &none).await?),
            "create-read-only" => {
                capability.access_mode = Some(AccessMode { mode: Mode::MultiNodeReaderOnly.into() });
                volumes.create(id, 100, &capability, &none).await?;
            }
            "register" => volumes.register(id, Volume::created(capability, none.clone(), none)),
            "adopt" => {
                let info = VolumeInfo { id: id.to_owned(), capacity: 0, context: none };
                volumes.adopt(&info, &capability, &parameters).await?;
            }
            "list" => {
                let ids = |all: Vec<VolumeInfo>| all.into_iter().map(|it| it.id).collect::<Vec<_>>();
                return Ok(format!("{:?}", volumes.try_list().await?.map(ids)));
            }
            "capacity" => return Ok(format!("{:?}", volumes.try_capacity(&capability, &parameters).await?)),
            "publish" => drop(volumes.publish(id).await?),
            "publish-twice-at-once" => drop(tokio::try_join!(volumes.publish(id), volumes.publish(id))?),
            "publish-with-secrets" => {
                let mut options = PublishOptions::default();
                options.stage_secrets = [("stage".to_owned(), "s".to_owned())].into();
                options.publish_secrets = [("publish".to_owned(), "p".to_owned())].into();
                volumes.publish_with(id, &options).await?;
            }
            "use" => drop(self.agent.in_use.lock().unwrap().insert(id.to_owned())),
            "write" => fs::write(volumes.target(id).join("file"), "data").unwrap(),
            "read" => return Ok(format!("{:?}", fs::read_to_string(volumes.target(id).join("file")).ok())),
            "lose-mount" => {
                fs::remove_file(volumes.target(id)).unwrap();
                fs::create_dir(volumes.target(id)).unwrap();
            }
            "wipe" => volumes.wipe(id, None).await?,
            "expand" => volumes.expand(id, 200).await?,
            "snapshot" => drop(volumes.create_snapshot(id, "name").await?),
            "delete-snapshot" => volumes.delete_snapshot("s").await?,
            "delete" => volumes.delete(id, true).await?,
            "forget" => volumes.delete(id, false).await?,
            other => panic!("unknown action '{other}'"),
        }
        Ok(String::new())
    }
}

async fn run(node: Node, row: Row) {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    fs::create_dir(&data).unwrap();
    let mock = Mock::new(row.plugin, row.replies, &data);
    let session = Session::start(&node, directory.path(), &mock).await;
    let mut result = session.as_ref().map(|_| String::new()).map_err(String::clone);
    if row.when != "start" {
        let session = session.unwrap();
        for action in row.given.split_whitespace() {
            session.act(action).await.unwrap_or_else(|error| panic!("{}: {action}: {error}", row.rule));
        }
        mock.requests();
        session.agent.rotations.store(0, Ordering::Relaxed);
        for action in row.when.split_whitespace() {
            result = session.act(action).await.map_err(|error| error.to_string());
        }
    }
    let requests = mock.requests();
    let calls: Vec<_> = requests.iter().map(|(call, _)| call.trim_end_matches("Volume")).collect();
    assert_eq!(calls.join(" "), row.calls, "{}: {result:?}", row.rule);
    let result = result.map_or_else(|error| format!("error: {error}"), |output| format!("ok {output}"));
    assert!(result.contains(row.result), "{}: {result}", row.rule);
    for (position, part) in row.fields {
        assert!(requests[*position].1.contains(part), "{}: {}", row.rule, requests[*position].1);
    }
    assert_eq!(mock.unused_replies(), 0, "{}", row.rule);
}

/// Runs the rows concurrently, because some wait between retries.
pub(super) async fn check(rows: &[Row]) {
    let node = Node::builder().start().await.unwrap();
    let tasks: Vec<_> = rows.iter().map(|row| tokio::spawn(run(node.clone(), *row))).collect();
    let mut failures = 0;
    for task in tasks {
        failures += usize::from(task.await.is_err());
    }
    node.shutdown().await;
    assert_eq!(failures, 0);
}
