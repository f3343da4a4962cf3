//! The settings of a node in a cluster.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;

use crate::durable::Storage;
use crate::placement::ShardId;
use crate::state::{Sharing, StateStore};
use crate::store::{LeaseStore, MemoryStore};
use crate::view::Role;
use crate::{Cluster, Error};

const SHARDS_MAX: ShardId = 4096;
const LEASE_TTL_MIN: Duration = Duration::from_millis(100);
const LEASE_TTL_MAX: Duration = Duration::from_secs(3600);

/// The settings of a [`Cluster`].
#[must_use = "a builder does nothing until you call `spawn`"]
pub struct ClusterBuilder {
    store: Option<Arc<dyn LeaseStore>>,
    state_store: Option<Arc<dyn StateStore>>,
    generation: Option<u32>,
    settings: Settings,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Settings {
    pub(crate) role: Role,
    pub(crate) shards: ShardId,
    pub(crate) lease_ttl: Duration,
    pub(crate) stop_timeout: Duration,
    pub(crate) request_bytes_max: usize,
    pub(crate) generation: u32,
}

impl ClusterBuilder {
    pub(crate) fn new() -> Self {
        let settings = Settings {
            role: Role::Member,
            shards: 128,
            lease_ttl: Duration::from_secs(10),
            stop_timeout: Duration::from_secs(300),
            request_bytes_max: 1 << 20,
            generation: 0,
        };
        Self { store: None, state_store: None, generation: None, settings }
    }

    /// Sets the store of the leases. By default the node has a [`MemoryStore`] of its own, and is the only member.
    pub fn store(mut self, store: impl LeaseStore) -> Self {
        self.store = Some(Arc::new(store));
        self
    }

    /// Sets the database of the [durable actors](crate::Durable), which all members must share.
    ///
    /// Without a [lease store](Self::store), the default is the SQLite file `actors.sqlite` in the working directory.
    /// The database is opened only if the node registers a durable kind.
    pub fn state_store(mut self, store: impl StateStore) -> Self {
        self.state_store = Some(Arc::new(store));
        self
    }

    /// Sets the number of shards, from 1 to 4,096, which all nodes must agree on. The default is 128. For an even load,
    /// have at least ten for each member.
    pub fn shards(mut self, shards: u16) -> Self {
        self.settings.shards = shards;
        self
    }

    /// Sets the TTL of the node's lease, from 100 milliseconds to an hour. The default is 10 seconds.
    ///
    /// The keys of a crashed node are unavailable for about this long. A node admits no requests once it has not
    /// reached the store for between half and three quarters of it.
    pub fn lease_ttl(mut self, ttl: Duration) -> Self {
        self.settings.lease_ttl = ttl;
        self
    }

    /// Sets how long a handover waits for one handler. The default is five minutes.
    ///
    /// An actor that is in the same handler for this long counts as stuck, and is terminated without its `on_stop`.
    /// The other keys are served meanwhile. The limit on `on_stop` is a
    /// [setting of each kind](libprocess::keyed::KeyedBuilder::shutdown).
    pub fn stop_timeout(mut self, timeout: Duration) -> Self {
        self.settings.stop_timeout = timeout;
        self
    }

    /// Limits the size of the encoded requests that this node sends and accepts. The default is 1 MiB.
    pub fn max_request_bytes(mut self, bytes: usize) -> Self {
        self.settings.request_bytes_max = bytes;
        self
    }

    /// Makes the node only ask. It owns no shards, is not a [member](Cluster::members), and needs no reachable port.
    pub fn client_only(mut self) -> Self {
        self.settings.role = Role::Client;
        self
    }

    /// Sets the least epoch, which is the most significant part of all [fencing tokens](crate::FencingToken).
    ///
    /// The members raise the epoch on their own, to at least the Unix time in seconds, so tokens keep rising when the
    /// lease store is restored or replaced. You need this only if your database has tokens with a greater epoch, for
    /// example from a clock that was far ahead.
    pub fn token_generation(mut self, generation: u32) -> Self {
        self.generation = Some(generation);
        self
    }

    /// Returns the handle. Register the kinds of actors on it, and then [join](Cluster::join).
    ///
    /// # Errors
    ///
    /// Fails if a setting is out of range, if the node already belongs to a cluster, or if it is shutting down.
    pub fn spawn(self, node: &Node) -> Result<Cluster, Error> {
        let Self { store, state_store, generation, settings } = self;
        if !(1..=SHARDS_MAX).contains(&settings.shards) {
            return Err(Error::InvalidSetting(format!(
                "the number of shards must be from 1 to {SHARDS_MAX}"
            )));
        }
        if !(LEASE_TTL_MIN..=LEASE_TTL_MAX).contains(&settings.lease_ttl) {
            return Err(Error::InvalidSetting(format!(
                "the lease TTL must be from {LEASE_TTL_MIN:?} to {LEASE_TTL_MAX:?}"
            )));
        }
        let generation = generation.unwrap_or(u32::from(store.is_some()));
        let storage =
            Storage::new(state_store, if store.is_some() { Sharing::Members } else { Sharing::Alone });
        let store = store.unwrap_or_else(|| Arc::new(MemoryStore::new()));
        Cluster::spawn(node, store, storage, Settings { generation, ..settings })
    }
}

impl fmt::Debug for ClusterBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ClusterBuilder").field("settings", &self.settings).finish_non_exhaustive()
    }
}
