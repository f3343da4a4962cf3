//! An immutable snapshot of the master for read requests.

use std::collections::BTreeSet;
use std::sync::Arc;

use libprocess::Pid;
use mesos_api::v1::MasterInfo;
use mesos_cluster::{Framework, Snapshot};
use mesos_daemon::security::sync::Directory;
use stout::Time;
use tokio::sync::OnceCell;

use crate::authorization::Visibility;
use crate::flags::Flags;
use crate::metrics::Totals;
use crate::renderer::StateRenderer;

/// The properties of a master that never change while it runs.
#[derive(Debug)]
pub(crate) struct Identity {
    /// The master's ID and address.
    pub(crate) info: MasterInfo,
    /// The time at which the master started.
    pub(crate) start_time: Time,
    /// The master's flags.
    pub(crate) flags: Flags,
    /// The roles that frameworks may use, or `None` if any role is allowed.
    pub(crate) role_whitelist: Option<BTreeSet<String>>,
    /// The security directory, under the secure profile.
    pub(crate) security: Option<Arc<Directory>>,
    /// The actor that renders read responses.
    pub(crate) renderer: Pid<StateRenderer>,
}

/// All the state that endpoints expose. A view is immutable, and each change to the cluster produces a new
/// one.
///
/// Taking a view is cheap regardless of cluster size, and using it does not involve the master actor. The
/// request for a view is queued behind earlier events, so a client sees every change that it has been
/// notified of.
#[derive(Debug)]
pub(crate) struct View {
    pub(crate) identity: Arc<Identity>,
    /// A number that increases with each view of this master.
    pub(crate) version: u64,
    leader: Option<Arc<MasterInfo>>,
    /// The time at which this master became the leader, or `None` until its registry is recovered.
    pub(crate) elected_time: Option<Time>,
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) totals: OnceCell<Totals>,
}

impl View {
    pub(crate) fn new(
        identity: Arc<Identity>,
        version: u64,
        leader: Option<Arc<MasterInfo>>,
        elected_time: Option<Time>,
        snapshot: Arc<Snapshot>,
    ) -> Self {
        Self { identity, version, leader, elected_time, snapshot, totals: OnceCell::new() }
    }

    /// Returns the view in which each shared framework is [restricted](Visibility::restrict).
    pub(crate) fn restricted(self: &Arc<Self>, visibility: &Visibility) -> Arc<Self> {
        let mut all = self.snapshot.frameworks.values().chain(self.snapshot.completed_frameworks.values());
        if visibility.every_role() || !all.any(|framework| visibility.is_shared(&framework.info)) {
            return Arc::clone(self);
        }
        let restrict = |framework: &Arc<Framework>| visibility.restrict(framework);
        let mut snapshot = Snapshot::clone(&self.snapshot);
        snapshot.frameworks = snapshot.frameworks.iter().map(|(id, it)| (id.clone(), restrict(it))).collect();
        snapshot.completed_frameworks = snapshot.completed_frameworks.filter_map(|it| Some(restrict(it)));
        let identity = Arc::clone(&self.identity);
        Arc::new(Self::new(
            identity,
            self.version,
            self.leader.clone(),
            self.elected_time,
            Arc::new(snapshot),
        ))
    }

    /// Returns whether the registry has been recovered.
    pub(crate) fn is_recovered(&self) -> bool {
        self.elected_time.is_some()
    }

    /// Returns the current leader, if known.
    pub(crate) fn leader(&self) -> Option<&MasterInfo> {
        self.leader.as_deref()
    }

    /// Returns whether this master is the leader.
    pub(crate) fn is_leader(&self) -> bool {
        self.leader().is_some_and(|leader| leader.id == self.identity.info.id)
    }
}
