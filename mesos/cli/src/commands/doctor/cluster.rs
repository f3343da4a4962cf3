//! Gathers the facts about a cluster.

mod daemon;
mod leader;
mod release_change;
mod targets;
mod zookeeper;

use std::time::Duration;

use futures::StreamExt;
use mesos_auth::Role;

pub(super) use daemon::{ClockOffset, Daemon, Route, Version};
pub(super) use leader::{LeaderError, LeaderView, ListedAgent};
pub(super) use release_change::{Facts, ReleaseChange};
pub(crate) use zookeeper::replicas_in;

use crate::args::Doctor;
use crate::leader::Leader;
use targets::Target;
use zookeeper::Members;

/// Maximum number of daemons that are queried at once.
const CONCURRENCY: usize = 32;

/// Time that a replica gets to learn the writes that were in flight when it was first queried.
const REPLICATION_DELAY: Duration = Duration::from_secs(1);

/// The facts about a cluster.
pub(super) struct Cluster {
    pub(super) leader: Result<LeaderView, LeaderError>,
    /// The masters, starting with the leader if there is one, then the agents and job servers.
    pub(super) daemons: Vec<Daemon>,
    /// Why the list of masters may be incomplete.
    pub(super) discovery_error: Option<String>,
    /// Set before an upgrade to this release, or a rollback.
    pub(super) release_change: Option<ReleaseChange>,
    /// The voting replicas that are not part of a master (`mesos log replica`).
    pub(super) spare_replicas: Vec<std::net::SocketAddr>,
}

impl Cluster {
    pub(super) async fn gather(master: &Leader, args: &Doctor) -> Self {
        let leader = LeaderView::gather(master, args).await;
        let (members, discovery_error) = match Members::discover(master, leader.as_ref().ok(), args).await {
            Ok(members) => (members, None),
            Err(error) => (Members::default(), Some(super::reason(error))),
        };
        let targets = targets::list(master, leader.as_ref().ok(), &members, args).await;
        // The first daemon is queried alone, so that the leader's log position is the oldest measurement.
        let mut daemons = Vec::new();
        for batch in [targets.get(..1), targets.get(1..)].into_iter().flatten() {
            let queries = futures::stream::iter(batch).map(|target| Daemon::gather(target, args));
            daemons.extend(queries.buffered(CONCURRENCY).collect::<Vec<_>>().await);
        }
        let spare_replicas = members.voting_spare_replicas(args).await;
        let mut cluster = Self { leader, daemons, discovery_error, spare_replicas, release_change: None };
        cluster.query_lagging_replicas_again(&targets, args).await;
        cluster.release_change = ReleaseChange::gather(&cluster, master, args).await;
        cluster
    }

    async fn query_lagging_replicas_again(&mut self, targets: &[Target], args: &Doctor) {
        let Some(position) = self.leader_position() else { return };
        let is_lagging = |daemon: &Daemon| daemon.learned_position().is_some_and(|own| own < position);
        if !self.daemons.iter().any(is_lagging) {
            return;
        }
        tokio::time::sleep(REPLICATION_DELAY).await;
        for (daemon, target) in self.daemons.iter_mut().zip(targets) {
            if is_lagging(daemon) {
                *daemon = Daemon::gather(target, args).await;
            }
        }
    }

    pub(super) fn with_role(&self, role: Role) -> impl Iterator<Item = &Daemon> {
        self.daemons.iter().filter(move |daemon| daemon.role == role)
    }

    /// Returns the leading master.
    pub(super) fn leading_daemon(&self) -> Option<&Daemon> {
        self.daemons.first().filter(|_| self.leader.is_ok())
    }

    /// Returns the position up to which the leader has learned the replicated log.
    pub(super) fn leader_position(&self) -> Option<f64> {
        self.leading_daemon()?.learned_position()
    }
}
