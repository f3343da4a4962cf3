//! Which replicas there are.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use libprocess::Upid;
use tracing::error;

/// The replicas of a log, as far as they are known. Clones are the same set.
///
/// The own replica belongs to it in any case. Whoever finds the others - a list in a flag, a group in ZooKeeper -
/// [sets](Self::set) them, as often as they change. There must never be more than `2 * quorum - 1`, and each under one
/// address; more are logged as an error.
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
    /// The own replica and its quorum, once it has started.
    served: Arc<OnceLock<(Upid, usize)>>,
}

impl Network {
    /// Replaces the set.
    pub fn set(&self, members: impl IntoIterator<Item = Upid>) {
        let members = members.into_iter().collect();
        *self.members.lock().unwrap_or_else(PoisonError::into_inner) = members;
        self.check();
    }

    pub(crate) fn serve(&self, own: Upid, quorum: usize) {
        self.served.get_or_init(|| (own, quorum));
        self.check();
    }

    /// It is no reason to stop: a replica that has moved is known under two addresses for a while.
    fn check(&self) {
        let Some((own, quorum)) = self.served.get() else { return };
        let mut members = self.members();
        members.insert(own.clone());
        if members.len() / 2 >= *quorum {
            let replicas: Vec<String> = members.iter().map(Upid::to_string).collect();
            error!(
                replicas = replicas.join(","),
                "{} replicas are too many for a quorum of {quorum}: two writers may not notice each other, and entries \
                 get lost. Stop those that do not belong to this log, or raise the quorum on all",
                replicas.len()
            );
        }
    }

    /// The replicas that are known.
    #[must_use]
    pub fn members(&self) -> BTreeSet<Upid> {
        self.members.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Whether one of them is at the address, where also what proposes for it is.
    pub(crate) fn has(&self, address: SocketAddr) -> bool {
        let members = self.members.lock().unwrap_or_else(PoisonError::into_inner);
        members.iter().any(|member| member.address() == address)
    }
}
