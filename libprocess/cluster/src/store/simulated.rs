//! The store for simulations.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::remote::{Json, RemotePid, Request};
use libprocess::{Context, Node, Process, Upid};
use parking_lot::Mutex;

use super::table::{Operation, Outcome, Table, TableLease};
use super::{Lease, LeaseStore, StoreError, StoreFuture};

const ID: &str = "lease-store";

/// A store that runs on a node of a `libprocess_test::Simulation`. Crash, pause or partition that node for an outage:
/// requests and replies are then lost or late, as with a real engine. The entries survive a crash.
///
/// The [guide](crate::guide#testing) has an example.
#[derive(Debug, Clone, Default)]
pub struct SimulatedStore(Arc<Mutex<Disk>>);

/// A backup of a [`SimulatedStore`]. The default is that of an empty store.
#[derive(Debug, Clone, Default)]
pub struct Snapshot(Table);

#[derive(Debug, Default)]
struct Disk {
    table: Table,
    address: Option<SocketAddr>,
}

impl Request for Operation {
    const NAME: &'static str = "libprocess.cluster.StoreOperation";
    type Reply = Result<Outcome, StoreError>;
    type Codec = Json;
}

struct Server(SimulatedStore);

impl Process for Server {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|server, cx, operation: Operation| {
            server.0.0.lock().table.apply(operation, cx.now())
        });
    }
}

impl SimulatedStore {
    /// Creates an empty store that no node serves yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Serves the store on `node`. Call it each time that node starts.
    pub fn serve(&self, node: &Node) {
        let mut disk = self.0.lock();
        disk.address = Some(node.address());
        disk.table.extend_leases(node.now());
        // This fails only if the node already serves the store, or is shutting down.
        let _ = node.spawn_as(ID, Server(self.clone()));
    }

    /// Ends all leases before their time, as a jump of the engine's clock does. Until the holders notice, a key can
    /// have two actors, and only its fencing token protects it.
    pub fn expire_leases(&self) {
        self.0.lock().table.end_leases(|_, _| true);
    }

    /// Returns a backup of the leases, the entries and the revision.
    pub fn snapshot(&self) -> Snapshot {
        Snapshot(self.0.lock().table.clone())
    }

    /// Sets the store back to a backup, whose leases each get a full TTL. To replace the store with an empty one, pass
    /// the default. As with [`SimulatedStore::expire_leases`], a key can have two actors until the members notice.
    pub fn restore(&self, snapshot: &Snapshot) {
        self.0.lock().table.restore(&snapshot.0);
    }

    /// Sets whether the store rejects new leases and entries, as a full etcd does. All other operations still work.
    pub fn refuse_writes(&self, refuses: bool) {
        self.0.lock().table.refuses_writes = refuses;
    }

    /// Returns the number of operations so far.
    pub fn operations(&self) -> u64 {
        self.0.lock().table.operations
    }
}

impl LeaseStore for SimulatedStore {
    fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        Box::pin(async move {
            let address = self.0.lock().address;
            let address = address.ok_or_else(|| StoreError::Unavailable("no node serves it".to_owned()))?;
            let server = RemotePid::new(node, Upid::new(ID, address)).run_to_completion();
            let apply = move |operation| -> StoreFuture<'static, Outcome> {
                let asking = server.ask(&operation);
                Box::pin(async { asking.await.map_err(|error| StoreError::Unavailable(error.to_string()))? })
            };
            Ok(Arc::new(TableLease::grant(ttl, apply).await?) as _)
        })
    }
}
