//! Setup of the registry's storage.

use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use libprocess::{Future, Node, Pid};
use mesos_coordination::Group;
use mesos_log::{Log, Network};
use mesos_registrar::{InMemoryStorage, Registrar, Stall, StateStorage, Storage, Stored};
use mesos_state::{LogStorage, State};

use crate::flags::Flags;
use crate::process::MasterProcess;

/// The ZooKeeper node, under the election path, where log replicas discover each other.
const REPLICAS: &str = "log_replicas";

/// The file in the replica's directory that distinguishes its cluster from clusters that use the same path in
/// another ZooKeeper ensemble.
const CLUSTER_ID: &str = "cluster_id";

/// Starts the registrar selected by the flags. Unless the registry is in memory, it is replicated among the
/// masters, and the returned future resolves with the reason if the local replica fails.
pub(crate) fn start(node: &Node, flags: &Flags) -> (Registrar, Option<Future<String>>) {
    let options = mesos_registrar::Options {
        fetch_timeout: flags.registry_fetch_timeout,
        store_timeout: flags.registry_store_timeout,
    };
    let Some(directory) = flags.log_directory() else {
        return (Registrar::start(node, InMemoryStorage::default(), options), None);
    };
    let log = mesos_log::Options {
        quorum: flags.quorum.map_or(1, |quorum| quorum as usize),
        auto_initialize: flags.log_auto_initialize,
        metrics_prefix: "registrar/".to_owned(),
        // Use only the path, because ZooKeeper servers get replaced during the life of a cluster.
        identity: flags.zk.as_ref().map(|url| url.child(REPLICAS).path().to_owned()),
    };
    let network = Network::default();
    let file = directory.join(CLUSTER_ID);
    let log = Log::start(node, directory, network.clone(), log);
    let group =
        flags.zk.as_ref().map(|url| Group::start(node, url.child(REPLICAS), flags.zk_session_timeout));
    let state = StateStorage::new(State::new(LogStorage::new(node, &log)));
    let storage = ReplicatedStorage { state, log: log.clone() };
    let (failed, own) = (log.failed(), node.clone());
    let joined = node.run(async move { join(&own, &log, network, group, &file).await });
    let failed = joined.and_then(|joined| joined.map_or_else(Future::ready, |()| failed));
    (Registrar::start(node, storage, options), Some(failed))
}

/// The registry in the replicated log.
struct ReplicatedStorage {
    state: StateStorage,
    log: Log,
}

impl Storage for ReplicatedStorage {
    fn fetch(&self) -> Future<Bytes> {
        self.state.fetch()
    }

    fn store(&self, contents: Bytes) -> Future<Stored> {
        self.state.store(contents)
    }

    fn stall_within(&self, timeout: Duration) -> Option<Stall> {
        self.log.stall_within(timeout).map(|stall| match stall.is_only_replica {
            true => Stall::OfOnlyCopy(stall.to_string()),
            false => Stall::OfReplica(stall.to_string()),
        })
    }
}

/// Joins the replica to its peers. Fails if it belongs to another cluster, because its entries would
/// overwrite theirs.
async fn join(
    node: &Node,
    log: &Log,
    network: Network,
    group: Option<Group>,
    file: &Path,
) -> Result<(), String> {
    let agree = async |proposal: String| match &group {
        Some(group) => group.name(proposal).await.map_err(|error| error.to_string()),
        None => Ok(proposal),
    };
    let own = on_disk(node, file, |file| stout::fs::read_if_exists(file)).await?;
    let own = own.map(|id| String::from_utf8_lossy(&id).trim().to_owned()).filter(|id| !id.is_empty());
    if let Some(own) = &own {
        let theirs = agree(own.clone()).await?;
        if theirs != *own {
            return Err(format!(
                "the local log belongs to cluster {own}, but --zk points to cluster {}; if the log is \
                 from another cluster, move its directory away; if all masters have this log, for example \
                 from a backup, remove {} on each of them",
                theirs.escape_debug(),
                file.display()
            ));
        }
    }
    if let Some(group) = &group {
        group.discover_peers(log.upid(), move |replicas| network.set(replicas));
    }
    // Wait until the replica is voting. By then, peers that have an ID have restored it to a ZooKeeper
    // ensemble that lost it.
    if own.is_none() && log.recovered().await.is_ok() {
        let id = agree(uuid::Uuid::new_v4().to_string()).await?;
        on_disk(node, file, move |file| stout::fs::write_atomic(file, id.as_bytes())).await?;
    }
    Ok(())
}

async fn on_disk<T: Send + 'static>(
    node: &Node,
    file: &Path,
    work: impl FnOnce(&Path) -> std::io::Result<T> + Send + 'static,
) -> Result<T, String> {
    let file = file.to_owned();
    let done = node.run_blocking(move || work(&file)).await;
    done.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
}

/// Terminates the master if its replica fails. It could not become the leader, and the loss of a replica
/// would otherwise go unnoticed.
pub(crate) fn watch(failed: Future<String>, master: &Pid<MasterProcess>) {
    master.tell(|_master, cx| {
        cx.spawn(failed, |master, cx, failed| {
            if let Ok(reason) = failed {
                master.exit(cx, format!("registry storage failed: {reason}"));
            }
        });
    });
}
