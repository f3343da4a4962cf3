//! The store for nodes in one program.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use libprocess::{Clock, Node};
use parking_lot::Mutex;

use super::table::{Outcome, Table, TableLease};
use super::{Lease, LeaseStore, StoreFuture};

/// A store in this program's memory, which is the default. Nodes that are given clones of it form a cluster.
///
/// Its revisions and the epoch follow the system time, so tokens keep growing across restarts unless that time is set back.
#[derive(Debug, Clone, Default)]
pub struct MemoryStore {
    table: Arc<Mutex<Table>>,
    /// The clock of the first node.
    clock: Arc<OnceLock<Clock>>,
}

impl MemoryStore {
    /// Creates an empty store.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the number of operations so far.
    pub fn operations(&self) -> u64 {
        self.table.lock().operations
    }
}

impl LeaseStore for MemoryStore {
    fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        let (table, clock) =
            (Arc::clone(&self.table), self.clock.get_or_init(|| node.clock().clone()).clone());
        let apply = move |operation| -> StoreFuture<'static, Outcome> {
            Box::pin(std::future::ready(table.lock().apply(operation, clock.now())))
        };
        Box::pin(async move { Ok(Arc::new(TableLease::grant(ttl, apply).await?) as _) })
    }
}
