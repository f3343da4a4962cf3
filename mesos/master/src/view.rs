//! The master at one moment, for those who only read.

use std::collections::BTreeSet;
use std::sync::Arc;

use libprocess::Pid;
use mesos_api::v1::MasterInfo;
use mesos_cluster::Snapshot;
use stout::Time;
use tokio::sync::OnceCell;

use crate::flags::Flags;
use crate::metrics::Totals;
use crate::scribe::Scribe;

/// What a master is from its start to its end.
#[derive(Debug)]
pub(crate) struct Identity {
    /// Who it is.
    pub(crate) info: MasterInfo,
    /// When it started.
    pub(crate) start_time: Time,
    /// Its flags.
    pub(crate) flags: Flags,
    /// The roles that frameworks may have; `None` for any.
    pub(crate) role_whitelist: Option<BTreeSet<String>>,
    /// Writes out what is read of it.
    pub(crate) scribe: Pid<Scribe>,
}

/// Everything that endpoints show. It does not change any more: the next change
/// of the cluster makes another one.
///
/// Taking a view costs the master next to nothing, whatever the size of the cluster,
/// and whoever has one works on it without the master. A reader asks the master
/// for it, behind what came before: so it sees what it was told of.
#[derive(Debug)]
pub(crate) struct View {
    pub(crate) identity: Arc<Identity>,
    /// Counts the views of one master: a later one has a higher number.
    pub(crate) version: u64,
    leader: Option<Arc<MasterInfo>>,
    /// Since when this master leads; `None` until its registry is read.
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

    /// Whether the registry was read.
    pub(crate) fn is_recovered(&self) -> bool {
        self.elected_time.is_some()
    }

    /// The master that leads, as far as is known.
    pub(crate) fn leader(&self) -> Option<&MasterInfo> {
        self.leader.as_deref()
    }

    /// Whether that is this one.
    pub(crate) fn leads(&self) -> bool {
        self.leader().is_some_and(|leader| leader.id == self.identity.info.id)
    }
}
