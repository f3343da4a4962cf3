//! The connections of one node.

use std::sync::Arc;

use futures::future::try_join;
use libprocess::Node;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio_postgres::{Error, Statement};

use super::commit::Committer;
use super::connection::{Connection, Connector, classify};
use super::schema;
use crate::state::sql::{PageStart, decode_due, describe_exclusion};
use crate::state::{Due, Outcome, Sharing, StateError, Write};

const WORKERS_MAX: usize = 6;

const DUE: &str = "
    SELECT due, kind, key FROM libprocess_actors
    WHERE (due, kind, key) >= ($1, $2, $3) AND due <= $4
    ORDER BY due, kind, key LIMIT $5";

pub(super) struct Session {
    pub(super) id: String,
    connector: Arc<Connector>,
    sharing: Sharing,
    /// Holds the advisory lock and runs nothing else, so that the timeout of a statement does not release the lock.
    lock_holder: tokio::sync::Mutex<Connection>,
    idle: Mutex<Vec<Worker>>,
    permits: Semaphore,
}

/// A connection with its prepared statements.
struct Worker {
    connection: Connection,
    committer: Committer,
    due: Statement,
}

/// A worker in use. Unless it is [returned](Loan::finish), its statement has failed or its caller has given up. It is
/// then closed, and so are the idle ones, which probably lead to the same dead or demoted server.
struct Loan<'a> {
    session: &'a Session,
    has_succeeded: bool,
    _permit: SemaphorePermit<'a>,
}

impl Loan<'_> {
    fn finish<T>(mut self, worker: Worker, result: Result<T, Error>) -> Result<T, StateError> {
        let value = result.map_err(|error| self.session.classify(&error))?;
        self.session.idle.lock().push(worker);
        self.has_succeeded = true;
        Ok(value)
    }
}

impl Drop for Loan<'_> {
    fn drop(&mut self) {
        if !self.has_succeeded {
            self.session.idle.lock().clear();
        }
    }
}

impl Session {
    pub(super) async fn open(
        node: &Node,
        connector: Arc<Connector>,
        sharing: Sharing,
    ) -> Result<Self, StateError> {
        let address = &connector.address;
        let failed = |error| classify(address, &error);
        let connection = connector.connect(node).await?;
        schema::create_if_missing(&connection.client).await.map_err(failed)?;
        let id = schema::read_id(&connection.client, address).await?;
        if !schema::lock(&connection.client, sharing).await.map_err(failed)? {
            return Err(StateError::Rejected(describe_exclusion(address, sharing)));
        }
        let session = Self {
            id,
            connector,
            sharing,
            lock_holder: connection.into(),
            idle: Mutex::default(),
            permits: Semaphore::new(WORKERS_MAX),
        };
        // This reveals a missing column or privilege before the node serves any key.
        session.commit(node, &[]).await?;
        Ok(session)
    }

    pub(super) async fn commit(&self, node: &Node, writes: &[Write]) -> Result<Vec<Outcome>, StateError> {
        let (loan, worker) = self.borrow(node).await?;
        let result = worker.committer.commit(&worker.connection.client, writes).await;
        loan.finish(worker, result)
    }

    pub(super) async fn due(
        &self,
        node: &Node,
        after: Option<&Due>,
        until: i64,
        limit: usize,
    ) -> Result<Vec<Due>, StateError> {
        let (loan, worker) = self.borrow(node).await?;
        let result = worker.due(PageStart::after(after), until, limit).await;
        loan.finish(worker, result)
    }

    async fn borrow(&self, node: &Node) -> Result<(Loan<'_>, Worker), StateError> {
        let permit = self.permits.acquire().await.expect("the semaphore is never closed");
        self.keep_lock(node).await?;
        let idle = {
            let mut idle = self.idle.lock();
            idle.retain(|worker| !worker.connection.client.is_closed());
            idle.pop()
        };
        let worker = match idle {
            Some(worker) => worker,
            None => {
                Worker::prepare(self.reconnect(node).await?).await.map_err(|error| self.classify(&error))?
            }
        };
        Ok((Loan { session: self, has_succeeded: false, _permit: permit }, worker))
    }

    /// Takes the lock again if its connection has closed.
    async fn keep_lock(&self, node: &Node) -> Result<(), StateError> {
        let mut holder = self.lock_holder.lock().await;
        if holder.client.is_closed() {
            let connection = self.reconnect(node).await?;
            if !schema::lock(&connection.client, self.sharing).await.map_err(|error| self.classify(&error))? {
                // The other user may be this node's old connection, which the server has yet to give up.
                return Err(StateError::Unavailable(describe_exclusion(
                    &self.connector.address,
                    self.sharing,
                )));
            }
            *holder = connection;
        }
        Ok(())
    }

    /// Connects to the same database as before.
    async fn reconnect(&self, node: &Node) -> Result<Connection, StateError> {
        let address = &self.connector.address;
        let connection = self.connector.connect(node).await?;
        if schema::read_id(&connection.client, address).await? != self.id {
            let message = format!("{address} is no longer the database that this node has opened");
            return Err(StateError::Rejected(message));
        }
        Ok(connection)
    }

    fn classify(&self, error: &Error) -> StateError {
        classify(&self.connector.address, error)
    }
}

impl Worker {
    async fn prepare(connection: Connection) -> Result<Self, Error> {
        let client = &connection.client;
        let (committer, due) = try_join(Committer::prepare(client), client.prepare(DUE)).await?;
        Ok(Self { connection, committer, due })
    }

    async fn due(&self, start: PageStart<'_>, until: i64, limit: usize) -> Result<Vec<Due>, Error> {
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let client = &self.connection.client;
        let rows = client.query(&self.due, &[&start.at, &start.kind, &start.key, &until, &limit]).await?;
        let decoded =
            rows.iter().map(|row| Ok(decode_due(row.try_get(0)?, row.try_get(1)?, row.try_get(2)?)));
        decoded.filter_map(Result::transpose).collect()
    }
}
