//! The engines that keep leases, and the trait for others.
//!
//! A store holds named entries. Each belongs to a lease and disappears with it, apart from one that holds the epoch of
//! the fencing tokens. A node has one lease, with two entries for itself and one for each shard that it claims. It
//! renews the lease and lists the entries four times per TTL, so the load on the store does not depend on the number
//! of keys.

#[cfg(feature = "etcd")]
mod etcd;
mod memory;
mod simulated;
mod table;
mod url;
#[cfg(feature = "zookeeper")]
mod zookeeper;

use std::sync::Arc;
use std::time::Duration;

#[cfg(feature = "etcd")]
pub use etcd::{EtcdStore, Tls};
use futures::future::BoxFuture;
use libprocess::Node;
pub use memory::MemoryStore;
use serde::{Deserialize, Serialize};
pub use simulated::{SimulatedStore, Snapshot};
pub use url::from_url;
#[cfg(feature = "zookeeper")]
pub use zookeeper::ZooKeeperStore;

/// The future of an operation on a store. The caller applies a timeout by dropping it.
pub type StoreFuture<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// An engine that grants leases. One value stands for the entries of one cluster.
///
/// Its futures and those of its leases run on tokio's threads, and must not block.
pub trait LeaseStore: Send + Sync + 'static {
    /// Creates a lease for `node`, which expires unless it is renewed within about `ttl`.
    fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>>;
}

/// A lease, and the operations of its holder. All must be linearizable. One that fails or is dropped may still take
/// effect.
pub trait Lease: Send + Sync + 'static {
    /// Returns a number that no other lease has.
    fn id(&self) -> u64;

    /// Returns the time for which the store keeps the lease after it has received a renewal.
    fn ttl(&self) -> Duration;

    /// Restarts the TTL. Fails with [`StoreError::Expired`] if the lease is gone.
    fn renew(&self) -> StoreFuture<'_, ()>;

    /// Creates an entry of this lease. Does nothing if the name exists.
    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()>;

    /// Creates an entry without a value that outlives all leases, and is listed with the lease 0. Does nothing if the
    /// name exists. By default the entry ends with this lease, and the other members then create the next one.
    fn create_permanent<'a>(&'a self, name: &'a str) -> StoreFuture<'a, ()> {
        self.create(name, "")
    }

    /// Removes an entry of this lease, or a permanent one. Does nothing unless it exists with this revision.
    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()>;

    /// Returns the entries of all leases. Each is current at some time during the call.
    fn list(&self) -> StoreFuture<'_, Vec<Entry>>;

    /// Ends the lease, if it still exists, and removes its entries.
    fn revoke(&self) -> StoreFuture<'_, ()>;
}

/// An entry of a store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// Its name, of lowercase letters, digits and `-`.
    pub name: String,
    /// Its value.
    pub value: String,
    /// The [id](Lease::id) of its lease.
    pub lease: u64,
    /// A number that is greater than that of every entry that was created before it.
    pub revision: u64,
}

/// The failure of an operation on a store.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
#[non_exhaustive]
pub enum StoreError {
    /// The lease has expired or was revoked.
    #[error("the lease has expired")]
    Expired,
    /// The store cannot be reached or has no quorum. A later attempt may succeed.
    #[error("the lease store is unavailable: {0}")]
    Unavailable(String),
    /// The store refuses the request, for example for its credentials. A store that is full fails grants and new
    /// entries with this, and should go on renewing, listing, removing and revoking.
    #[error("the lease store has rejected the request: {0}")]
    Rejected(String),
    /// The address of the store is invalid.
    #[error("invalid address of the lease store: {0}")]
    InvalidUrl(String),
    /// The store's TLS settings or credentials are incomplete, or cannot be loaded.
    #[error("invalid setting of the lease store: {0}")]
    InvalidSetting(String),
}

impl<S: LeaseStore + ?Sized> LeaseStore for Arc<S> {
    fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        S::grant(self, node, ttl)
    }
}
