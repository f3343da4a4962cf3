//! What follows from whom several daemons admit.

use mesos_auth::Role;
use mesos_daemon::security::closing::Access;
use mesos_daemon::security::gate::Stage;

use crate::commands::doctor::cluster::{Cluster, Daemon, ReleaseChange};
use crate::commands::doctor::finding::{CLUSTER, Finding};
use crate::commands::security::check::abbreviate;
use crate::release::PREVIOUS;

pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let servers = cluster.daemons.iter().filter(|daemon| daemon.role != Role::Agent);
    servers.filter_map(|server| trusted_agents(cluster, server)).chain(rollback(cluster)).collect()
}

fn closed(daemon: &Daemon) -> Option<&Access> {
    daemon.settings()?.access.as_ref().filter(|access| access.stage == Some(Stage::Closed))
}

fn trusted_agents(cluster: &Cluster, server: &Daemon) -> Option<Finding> {
    let networks = closed(server)?.networks();
    let is_trusted = |agent: &&Daemon| agent.ip.is_some_and(|ip| networks.iter().any(|it| it.contains(ip)));
    let agents: Vec<_> =
        cluster.with_role(Role::Agent).filter(is_trusted).map(|it| it.name.as_str()).collect();
    (!agents.is_empty() && !networks.iter().any(|it| it.has_everyone())).then(|| {
        Finding::warning(
            "trusted-agents",
            &server.name,
            format!("it trusts the address of {}, so any task there may do everything", abbreviate(&agents)),
            "let those agents join with a token, and remove them from the trusted networks",
        )
    })
}

/// On one machine, the daemons of the previous release get in as owners.
fn rollback(cluster: &Cluster) -> Option<Finding> {
    let members = cluster.daemons.iter().filter_map(closed).filter(|access| access.has_joined);
    let has_members = members.clone().count() > 1 || members.clone().any(|it| it.role != Some(Role::Master));
    (matches!(cluster.release_change, Some(ReleaseChange::Rollback(_))) && has_members).then(|| {
        Finding::error(
            "rollback-closed",
            CLUSTER,
            format!("its daemons have joined an authority, and would refuse those that go back to release {PREVIOUS}"),
            "run 'mesos security close --undo' on a master's machine, and replace --join by --master or --zk",
        )
    })
}
