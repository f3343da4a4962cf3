//! Where the registry is kept.

use libprocess::{Node, Pid};
use mesos_coordination::Group;
use mesos_log::{Log, Network};
use mesos_registrar::{InMemoryStorage, Registrar, StateStorage};
use mesos_state::{LogStorage, State};

use crate::flags::Flags;
use crate::process::MasterProcess;

/// Where the replicas of masters find each other, below the place of their election.
const REPLICAS: &str = "log_replicas";

/// Starts the registrar that the flags ask for. Unless it is in memory, masters that elect a leader share it.
pub(crate) fn start(node: &Node, flags: &Flags) -> (Registrar, Option<Log>) {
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
        // Not the servers: those are replaced in the life of a cluster.
        identity: flags.zk.as_ref().map(|url| url.child(REPLICAS).path().to_owned()),
    };
    let network = Network::default();
    let log = Log::start(node, directory, network.clone(), log);
    if let Some(url) = &flags.zk {
        // What is wrong with ZooKeeper concerns the election first.
        let group = Group::start(node, url.child(REPLICAS), flags.zk_session_timeout);
        group.meet(log.upid(), move |replicas| network.set(replicas));
    }
    let storage = StateStorage::new(State::new(LogStorage::new(node, &log)));
    (Registrar::start(node, storage, options), Some(log))
}

/// Ends a master when its replica fails: it could not lead, and nobody would notice that the log has one less.
pub(crate) fn watch(log: &Log, master: &Pid<MasterProcess>) {
    let failed = log.failed();
    master.tell(|_master, cx| {
        cx.run(failed, |master, cx, failed| {
            if let Ok(reason) = failed {
                master.exit(cx, format!("it cannot keep the registry: {reason}"));
            }
        });
    });
}
