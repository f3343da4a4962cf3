//! The state store for simulations.

mod table;

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use libprocess::remote::RemotePid;
use libprocess::{Context, Node, Process, Upid};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use self::table::Table;
use super::{Due, Outcome, RowId, Sharing, StateError, StateFuture, StateStore, Write};

const ID: &str = "state-store";

/// A state store that runs on a node of a `libprocess_test::Simulation`. Crash, pause or partition that node for an
/// outage: requests and replies are then lost or late, and a write may take effect although its reply is lost. The
/// rows survive a crash.
///
/// Unlike the real stores, it does not enforce [`Sharing::Alone`].
#[derive(Clone, Default)]
pub struct SimulatedStore(Arc<Mutex<Disk>>);

libprocess::request!(
    /// Runs an operation. Only its number crosses the simulated network, so records need no encoding.
    struct Run(u64) -> () as "libprocess.cluster.RunStateOperation"
);

type Operation = Box<dyn FnOnce(&mut Disk) + Send>;

#[derive(Default)]
struct Disk {
    /// The operations that have been sent and have not arrived, by number.
    sent: BTreeMap<u64, Operation>,
    last_number: u64,
    table: Table,
    /// Empty until a node serves the store.
    id: String,
    address: Option<SocketAddr>,
    refuses_writes: bool,
    commits: u64,
}

impl Disk {
    /// Returns `None` if writes are refused.
    fn commit(&mut self, writes: Vec<Write>) -> Option<Vec<Outcome>> {
        if self.refuses_writes {
            return None;
        }
        self.commits += 1;
        Some(writes.into_iter().map(|write| self.table.apply(write)).collect())
    }
}

struct Server(Arc<Mutex<Disk>>);

impl Process for Server {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|server, _cx, Run(number)| {
            let mut disk = server.0.lock();
            if let Some(operation) = disk.sent.remove(&number) {
                operation(&mut disk);
            }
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
        if disk.id.is_empty() {
            // A random ID would make the simulation differ from run to run.
            let origin = format!("{}{:?}{}", node.address(), node.now(), node.generate_id(ID));
            disk.id = origin.chars().filter(char::is_ascii_digit).collect();
        }
        drop(disk);
        // This fails only if the node already serves the store, or is shutting down.
        let _ = node.spawn_as(ID, Server(self.0.clone()));
    }

    /// Sets whether commits fail as [unavailable](StateError::Unavailable), as they do when a database is full or
    /// read-only.
    pub fn refuse_writes(&self, refuses: bool) {
        self.0.lock().refuses_writes = refuses;
    }

    /// Returns the number of commits that have been applied.
    pub fn commits(&self) -> u64 {
        self.0.lock().commits
    }

    /// Returns the number of rows, including those that are claimed and have no record yet.
    pub fn rows(&self) -> usize {
        self.0.lock().table.len()
    }

    /// Returns the record that was saved last for a key.
    pub fn record(&self, kind: &str, key: &str) -> Option<Bytes> {
        self.0.lock().table.record(&RowId { kind: kind.to_owned(), key: key.to_owned() })
    }

    /// Has the serving node run `operation`, and waits for its reply.
    async fn run<T: Send + 'static>(
        &self,
        node: &Node,
        operation: impl FnOnce(&mut Disk) -> T + Send + 'static,
    ) -> Result<T, StateError> {
        let unavailable = |cause: &dyn fmt::Display| StateError::Unavailable(cause.to_string());
        let (sender, mut result) = oneshot::channel();
        let (address, number) = {
            let disk = &mut *self.0.lock();
            let address = disk.address.ok_or_else(|| unavailable(&"no node serves it"))?;
            disk.last_number += 1;
            disk.sent.insert(disk.last_number, Box::new(|disk| _ = sender.send(operation(disk))));
            (address, disk.last_number)
        };
        let server = RemotePid::new(node, Upid::new(ID, address)).run_to_completion();
        server.ask(&Run(number)).await.map_err(|error| unavailable(&error))?;
        result.try_recv().map_err(|error| unavailable(&error))
    }
}

impl fmt::Debug for SimulatedStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SimulatedStore").field("rows", &self.rows()).finish_non_exhaustive()
    }
}

impl StateStore for SimulatedStore {
    fn open<'a>(&'a self, node: &'a Node, _sharing: Sharing) -> StateFuture<'a, String> {
        Box::pin(self.run(node, |disk| disk.id.clone()))
    }

    fn commit<'a>(&'a self, node: &'a Node, writes: &'a [Write]) -> StateFuture<'a, Vec<Outcome>> {
        Box::pin(async move {
            let writes = writes.to_vec();
            let outcomes = self.run(node, |disk| disk.commit(writes)).await?;
            outcomes.ok_or_else(|| StateError::Unavailable("it refuses writes".to_owned()))
        })
    }

    fn due<'a>(
        &'a self,
        node: &'a Node,
        after: Option<&'a Due>,
        until: i64,
        limit: usize,
    ) -> StateFuture<'a, Vec<Due>> {
        let after = after.cloned();
        Box::pin(self.run(node, move |disk| disk.table.due(after.as_ref(), until, limit)))
    }
}
