//! The quorum of the masters, and the state of their log replicas.

use std::collections::BTreeMap;
use std::net::IpAddr;

use mesos_auth::Role;

use super::{GRANT_ACCESS, UPGRADE};
use crate::commands::doctor::cluster::{Cluster, Daemon};
use crate::commands::doctor::finding::{CLUSTER, Finding};

pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let mut findings = Vec::from_iter(cluster.with_role(Role::Master).filter_map(|it| replica(cluster, it)));
    match &cluster.discovery_error {
        Some(reason) => findings.push(Finding::unchecked(
            CLUSTER,
            "the other masters and the quorum",
            reason,
            "pass the masters' zk:// URL as --master, from a machine that can reach ZooKeeper",
        )),
        None => findings.extend(quorum(cluster)),
    }
    findings
}

fn replica(cluster: &Cluster, master: &Daemon) -> Option<Finding> {
    if master.metrics()?.log_recovered? == 0.0 {
        return Some(Finding::error(
            "replica-not-voting",
            &master.name,
            "its log replica has not recovered, and does not count toward the quorum",
            "start the other masters and check that all can connect to each other; a new cluster needs \
             all of them once",
        ));
    }
    // A single replica cannot be stale, and without a leader there is no reference.
    if cluster.with_role(Role::Master).count() == 1 || cluster.leader.is_err() {
        return None;
    }
    let (Some(last), Some(learned)) = (master.metrics()?.last_position, master.learned_position()) else {
        let reason = "it does not report its position";
        return Some(Finding::unchecked(&master.name, "the log replica", reason, UPGRADE));
    };
    let leading = cluster.leader_position()?;
    if last < leading {
        return Some(Finding::error(
            "replica-stale",
            &master.name,
            format!("its log replica ends at position {last}, and the leader's at {leading}"),
            "write to the registry, for example with 'mesos weights set'; if the replica stays behind, \
             check that the leader can connect to it",
        ));
    }
    (learned < leading).then(|| {
        Finding::warning(
            "replica-incomplete",
            &master.name,
            format!("its log replica votes, but has missed entries after position {learned}"),
            "it fetches them when it becomes the leader; to fetch them now, and only while all other \
             masters vote, stop it, move its replicated_log directory away and start it",
        )
    })
}

fn quorum(cluster: &Cluster) -> Option<Finding> {
    let masters: Vec<&Daemon> = cluster.with_role(Role::Master).collect();
    let reached: Vec<&Daemon> = masters.iter().copied().filter(|it| it.observation.is_some()).collect();
    if reached.iter().any(|master| master.settings().is_none() || master.metrics().is_none()) {
        let reason = "the flags or metrics of a master are unavailable";
        return Some(Finding::unchecked(CLUSTER, "the quorum", reason, GRANT_ACCESS));
    }
    // If no master responds, other findings report that.
    let quorum = reached.iter().map(|master| quorum_flag(master)).max()?;
    // A master with an in-memory registry has no replica, and can always take over.
    let voting = reached.iter().filter(|it| it.metrics().is_some_and(|it| it.log_recovered != Some(0.0)));
    let mut machines: Vec<Option<IpAddr>> = voting.map(|master| master.ip).collect();
    machines.extend(cluster.spare_replicas.iter().map(|replica| Some(replica.ip())));

    let has_log = reached.iter().any(|it| it.metrics().is_some_and(|it| it.log_recovered.is_some()));
    let replicas = masters.len() + cluster.spare_replicas.len();
    if has_log && replicas >= quorum.saturating_mul(2) {
        return Some(Finding::error(
            "quorum-not-majority",
            CLUSTER,
            format!("a quorum of {quorum} is not a majority of {replicas} replicas, so writes can be lost"),
            "stop the replicas that do not belong to the cluster, or raise --quorum on all masters",
        ));
    }
    tolerance(quorum, &machines)
}

fn quorum_flag(master: &Daemon) -> usize {
    master.flag("quorum").and_then(|quorum| quorum.parse().ok()).unwrap_or(1)
}

/// Judges whether the quorum survives one failure. `machines` has the address of each voting replica.
fn tolerance(quorum: usize, machines: &[Option<IpAddr>]) -> Option<Finding> {
    const RESTORE: &str = "start or repair the missing masters, and do not stop any other until they vote";
    let voting = machines.len();
    let counts = format!("the quorum is {quorum} and the number of voting replicas is {voting}");
    if voting < quorum {
        let problem = format!("{counts}, so the registry cannot be written");
        return Some(Finding::error("quorum-lost", CLUSTER, problem, RESTORE));
    }
    if voting == 1 {
        return Some(Finding::warning(
            "single-master",
            CLUSTER,
            "it has one master, and no task can start while that is down",
            "run three masters with --zk and --quorum=2",
        ));
    }
    if voting == quorum {
        let problem = format!("{counts}, so one more failure stops the cluster");
        return Some(Finding::error("quorum-at-risk", CLUSTER, problem, RESTORE));
    }
    let mut per_machine = BTreeMap::<IpAddr, usize>::new();
    for ip in machines.iter().flatten() {
        *per_machine.entry(*ip).or_default() += 1;
    }
    let (ip, count) = per_machine.into_iter().find(|(_, count)| voting - count < quorum)?;
    Some(Finding::warning(
        "quorum-on-one-machine",
        CLUSTER,
        format!("{count} of {voting} replicas run on {ip}, so the failure of that machine ends the quorum"),
        "run each master on its own machine",
    ))
}
