//! Failover between the servers of an etcd cluster.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess_grpc::Runtime;
use parking_lot::Mutex;

use super::connection::{Connection, Endpoint};
use super::messages::{Authenticate, Call};
use crate::store::StoreError;

/// While a call takes longer than this, later calls go to the next endpoint.
const SLOW_RESPONSE: Duration = Duration::from_millis(300);

/// Sends calls over one connection, and replaces it when it fails or is slow.
///
/// A replacement helps even with a single endpoint. That may be a balancer in front of a server that hangs, and a
/// server that was restored from a snapshot never answers a call with a token from before.
pub(super) struct Client {
    /// Not empty.
    pub(super) endpoints: Arc<[Endpoint]>,
    pub(super) credentials: Option<Authenticate>,
    current: Mutex<Arc<Choice>>,
}

/// A connection to the endpoint with this index.
struct Choice {
    index: usize,
    connection: Connection,
    has_responded: AtomicBool,
}

impl Choice {
    fn new(endpoints: &[Endpoint], index: usize, credentials: Option<Authenticate>) -> Arc<Self> {
        let connection = Connection::new(&endpoints[index], credentials);
        Arc::new(Self { index, connection, has_responded: AtomicBool::new(false) })
    }
}

impl Client {
    pub(super) fn new(endpoints: Arc<[Endpoint]>, credentials: Option<Authenticate>) -> Arc<Self> {
        let current = Mutex::new(Choice::new(&endpoints, 0, credentials.clone()));
        Arc::new(Self { endpoints, credentials, current })
    }

    /// Tries as many connections as there are endpoints. Every call is safe to repeat: at worst, a grant leaves an
    /// empty lease behind.
    pub(super) async fn call<C: Call>(
        &self,
        runtime: &Runtime,
        request: C,
    ) -> Result<C::Response, StoreError> {
        let mut causes = Vec::new();
        for _ in 0..self.endpoints.len() {
            let choice = Arc::clone(&self.current.lock());
            match self.wait(&choice, choice.connection.call(runtime, &request)).await {
                Err(StoreError::Unavailable(cause)) => {
                    self.move_on(&choice);
                    causes.push(cause);
                }
                outcome => {
                    self.confirm(choice);
                    return outcome;
                }
            }
        }
        // The same outage gives the same error, whichever endpoint came first.
        causes.sort();
        causes.dedup();
        Err(StoreError::Unavailable(causes.join("; ")))
    }

    async fn wait<T>(&self, choice: &Arc<Choice>, response: impl Future<Output = T>) -> T {
        let mut response = pin!(response);
        if let Ok(response) = tokio::time::timeout(SLOW_RESPONSE, &mut response).await {
            return response;
        }
        self.move_on(choice);
        response.await
    }

    /// Does nothing if a concurrent call has already moved on.
    fn move_on(&self, from: &Arc<Choice>) {
        let mut current = self.current.lock();
        if Arc::ptr_eq(&current, from) {
            let index = (from.index + 1) % self.endpoints.len();
            *current = Choice::new(&self.endpoints, index, self.credentials.clone());
        }
    }

    /// Returns to a connection that was only slow, unless its replacement works too. This spares a busy server a
    /// handshake and a login for each call.
    fn confirm(&self, choice: Arc<Choice>) {
        choice.has_responded.store(true, Ordering::Relaxed);
        let mut current = self.current.lock();
        if !current.has_responded.load(Ordering::Relaxed) {
            *current = choice;
        }
    }
}
