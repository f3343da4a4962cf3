//! The set of replicas of a log.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use libprocess::Upid;
use tracing::error;

/// The known replicas of a log. Clones share the same set.
///
/// The local replica is always a member. The code that discovers the peers, for example from a flag or a
/// ZooKeeper group, calls [`set`](Self::set) whenever they change. There must be at most `2 * quorum - 1`
/// replicas, each with one address. An excess is logged as an error.
///
/// ```
/// use mesos_log::Network;
///
/// let network = Network::default();
/// network.set(["log-replica(1)@10.0.0.1:5050".parse()?, "log-replica(1)@10.0.0.2:5050".parse()?]);
/// assert_eq!(network.members().len(), 2);
/// # Ok::<(), libprocess::ParseUpidError>(())
/// ```
#[derive(Clone, Debug, Default)]
pub struct Network {
    members: Arc<Mutex<BTreeSet<Upid>>>,
    /// The local replica and its quorum, once it has started.
    served: Arc<OnceLock<(Upid, usize)>>,
}

impl Network {
    /// Replaces the set of replicas.
    pub fn set(&self, members: impl IntoIterator<Item = Upid>) {
        let members = members.into_iter().collect();
        *self.members.lock().unwrap_or_else(PoisonError::into_inner) = members;
        self.check();
    }

    pub(crate) fn serve(&self, own: Upid, quorum: usize) {
        self.served.get_or_init(|| (own, quorum));
        self.check();
    }

    /// Logs an error if there are too many replicas. This is not fatal, because a replica that has moved is
    /// briefly known under two addresses.
    fn check(&self) {
        let Some((own, quorum)) = self.served.get() else { return };
        let mut members = self.members();
        members.insert(own.clone());
        if members.len() / 2 >= *quorum {
            let replicas: Vec<String> = members.iter().map(Upid::to_string).collect();
            error!(
                replicas = replicas.join(","),
                "{} replicas are too many for a quorum of {quorum}: two writers could be active at once \
                 and lose entries. Stop the replicas that do not belong to this log, or raise the quorum \
                 on all replicas",
                replicas.len()
            );
        }
    }

    /// Returns the known replicas.
    #[must_use]
    pub fn members(&self) -> BTreeSet<Upid> {
        self.members.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns whether a replica is at `address`. Its proposers have the same address.
    pub(crate) fn has(&self, address: SocketAddr) -> bool {
        let members = self.members.lock().unwrap_or_else(PoisonError::into_inner);
        members.iter().any(|member| member.address() == address)
    }
}
