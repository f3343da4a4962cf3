//! Connects to the server that accepts writes.

use std::error::Error as _;
use std::fmt::Display;
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use futures::future::{AbortHandle, FutureExt, abortable};
use libprocess::Node;
use openssl::ssl;
use parking_lot::Mutex;
use postgres_openssl::MakeTlsConnector;
use tokio_postgres::config::{SslMode, SslNegotiation};
use tokio_postgres::{Client, Config, Error};

use super::address::{Address, Server};
use crate::state::StateError;

/// How long loaded certificates are used for new connections before their files are read again.
const CERTIFICATES_AGE_MAX: Duration = Duration::from_secs(60);

/// Overrides the defaults of the server, the database and the role, and returns whether the server is read-only.
///
/// - A stronger `synchronous_commit` is kept, and pinned against a reload of the server's configuration.
/// - The statements rely on the row locks of `read committed`.
/// - They are planned once, perhaps while the table is empty, so the planner may use only plain index scans.
/// - The TCP settings make the server release the locks of a machine that has stopped answering.
const SETTINGS: &str = "
    SELECT count(set_config(name, value, false)), current_setting('transaction_read_only') = 'on'
    FROM (VALUES
        ('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on')),
        ('default_transaction_isolation', 'read committed'),
        ('plan_cache_mode', 'force_generic_plan'),
        ('enable_indexscan', 'on'),
        ('enable_seqscan', 'off'),
        ('enable_bitmapscan', 'off'),
        ('enable_sort', 'off'),
        ('jit', 'off'),
        ('idle_session_timeout', '0'),
        ('tcp_keepalives_idle', '4'),
        ('tcp_keepalives_interval', '2'),
        ('tcp_keepalives_count', '3'),
        ('tcp_user_timeout', '10000')
    ) AS setting (name, value)
    WHERE current_setting(name, true) IS NOT NULL";

/// Makes the server cancel a statement that waits for a lock after its client has given up. Servers before version 14
/// and on some systems refuse it.
const WATCH_CLIENT: &str = "SET client_connection_check_interval = 1000";

/// A connection that closes its socket when it is dropped, even if a statement is still running.
pub(super) struct Connection {
    pub(super) client: Client,
    driver: AbortHandle,
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.driver.abort();
    }
}

pub(super) struct Connector {
    pub(super) address: Address,
    /// The index of the server to try first.
    first: AtomicUsize,
    certificates: Mutex<Option<Certificates>>,
}

struct Certificates {
    connector: MakeTlsConnector,
    loaded_at: Instant,
}

impl Connector {
    pub(super) fn new(address: Address) -> Self {
        Self { address, first: AtomicUsize::new(0), certificates: Mutex::default() }
    }

    pub(super) async fn connect(&self, node: &Node) -> Result<Connection, StateError> {
        let tls = self.tls(node).await?;
        let servers = &self.address.servers;
        let first = self.first.load(Ordering::Relaxed);
        let mut reasons = Vec::new();
        for index in (first..servers.len()).chain(0..first) {
            // If this server hangs until the caller gives up, the next attempt starts behind it.
            self.first.store((index + 1) % servers.len(), Ordering::Relaxed);
            match self.connect_to_server(node, &servers[index], &tls).await {
                Ok(connection) => {
                    self.first.store(index, Ordering::Relaxed);
                    return Ok(connection);
                }
                Err(StateError::Unavailable(reason)) => reasons.push(reason),
                Err(error) => return Err(error),
            }
        }
        Err(StateError::Unavailable(reasons.join("; ")))
    }

    async fn tls(&self, node: &Node) -> Result<MakeTlsConnector, StateError> {
        if let Some(certificates) = &*self.certificates.lock()
            && certificates.loaded_at.elapsed() < CERTIFICATES_AGE_MAX
        {
            return Ok(certificates.connector.clone());
        }
        let settings = self.address.tls.clone();
        let loading = node.run_blocking(move || settings.load());
        let connector = loading.await.map_err(|error| StateError::Unavailable(error.to_string()))??;
        *self.certificates.lock() =
            Some(Certificates { connector: connector.clone(), loaded_at: Instant::now() });
        Ok(connector)
    }

    async fn connect_to_server(
        &self,
        node: &Node,
        server: &Server,
        tls: &MakeTlsConnector,
    ) -> Result<Connection, StateError> {
        let mut failure = unavailable(server, "the host has no address");
        for config in self.configs(server).await? {
            let connecting = log_in(node, server, &config, tls.clone());
            match tokio::time::timeout(self.address.connect_timeout, connecting).await {
                Err(_) => failure = unavailable(server, "the connection has timed out"),
                Ok(Err(error @ StateError::Unavailable(_))) => failure = error,
                Ok(outcome) => return outcome,
            }
        }
        Err(failure)
    }

    /// Returns a configuration for each address of a server.
    async fn configs(&self, server: &Server) -> Result<Vec<Config>, StateError> {
        let mut config = self.address.config.clone();
        config.host(&server.host).port(server.port);
        if server.is_unix_socket() {
            config.ssl_mode(SslMode::Disable).ssl_negotiation(SslNegotiation::Postgres);
            return Ok(vec![config]);
        }
        let ips = match server.ip {
            Some(ip) => vec![ip],
            None => {
                let found = libprocess::resolve(server.to_string()).await;
                found.map_err(|error| unavailable(server, error))?.iter().map(|found| found.ip()).collect()
            }
        };
        Ok(ips.into_iter().map(|ip| config.clone().hostaddr(ip).clone()).collect())
    }
}

async fn log_in(
    node: &Node,
    server: &Server,
    config: &Config,
    tls: MakeTlsConnector,
) -> Result<Connection, StateError> {
    let failed = |error| classify(server, &error);
    let (client, socket) = config.connect(tls).await.map_err(failed)?;
    let (driving, driver) = abortable(socket);
    // An error of the socket also fails the client's statements.
    node.run_io(driving.map(drop));
    let connection = Connection { client, driver };
    let settings = connection.client.query_typed_one(SETTINGS, &[]).await.map_err(failed)?;
    if settings.try_get(1).map_err(failed)? {
        return Err(unavailable(server, "the database is read-only"));
    }
    let _ = connection.client.batch_execute(WATCH_CLIENT).await;
    Ok(connection)
}

fn unavailable(place: impl Display, reason: impl Display) -> StateError {
    StateError::Unavailable(format!("{place}: {reason}"))
}

/// Returns the first two characters of the SQLSTATE, if the server has sent the error.
pub(super) fn class(error: &Error) -> Option<&str> {
    error.code()?.code().get(..2)
}

/// Omits the details of the server's errors, which can quote a row.
pub(super) fn describe(error: &Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(error), _) => format!("{} (SQLSTATE {})", error.message(), error.code().code()),
        (None, Some(cause)) => format!("{error}: {cause}"),
        (None, None) => error.to_string(),
    }
}

pub(super) fn classify(place: impl Display, error: &Error) -> StateError {
    let is_lasting = match class(error) {
        // An unsupported feature, an invalid setting, the credentials, the database, the schema, a table or a privilege.
        Some(class) => matches!(class, "0A" | "22" | "28" | "3D" | "3F" | "42"),
        None => !error.is_closed() && !is_network_error(error),
    };
    let message = format!("{place}: {}", describe(error));
    if is_lasting { StateError::Rejected(message) } else { StateError::Unavailable(message) }
}

fn is_network_error(error: &Error) -> bool {
    let is_cut_handshake = |error: &ssl::Error| match error.ssl_error() {
        Some(stack) => {
            stack.errors().iter().any(|error| error.reason() == Some("unexpected eof while reading"))
        }
        None => true,
    };
    std::iter::successors(error.source(), |&cause| cause.source())
        .any(|cause| cause.is::<io::Error>() || cause.downcast_ref().is_some_and(is_cut_handshake))
}
