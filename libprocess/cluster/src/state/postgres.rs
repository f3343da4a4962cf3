//! The state store in PostgreSQL.

mod address;
mod commit;
mod connection;
mod schema;
mod session;
mod tls;

use std::fmt;
use std::sync::Arc;

use libprocess::Node;

use self::address::Address;
use self::connection::Connector;
use self::session::Session;
use super::sql::Sessions;
use super::{Due, Outcome, Sharing, StateError, StateFuture, StateStore, Write};

/// A state store in PostgreSQL 13 or later, for nodes on several machines. It uses the [common schema](super#schema).
///
/// Each commit is one statement, so a frozen node holds no row lock. It is durable even if the server's default is
/// `synchronous_commit = off`. It survives a failover only if the standby is synchronous.
///
/// The first node creates the tables in the first schema of the search path. After that, a role needs only `SELECT`
/// on `libprocess_meta`, and `SELECT`, `INSERT`, `UPDATE` and `DELETE` on `libprocess_actors`.
///
/// A node uses up to seven connections. One holds an advisory lock that enforces [`Sharing::Alone`], which the server
/// releases when the process ends, or about ten seconds after its machine stops answering. A connection pooler must
/// therefore be in session mode.
///
/// # URLs
///
/// The form is that of libpq: `postgres://USER:PASSWORD@HOST:PORT,HOST:PORT/DATABASE?NAME=VALUE&NAME=VALUE`, in which
/// every part is optional and percent-encoded. The store uses the first host that accepts writes.
///
/// | Parameter | Meaning |
/// |---|---|
/// | `host`, `hostaddr`, `port`, `user`, `password`, `dbname` | As in libpq. A host that starts with `/` is the directory of a Unix socket. The default is `localhost`. |
/// | `sslmode` | `disable`, `allow`, `prefer` (the default), `require`, `verify-ca` or `verify-full`. Only the last authenticates the host. |
/// | `sslrootcert` | A PEM file of the authorities to trust, or `system`. The default is `~/.postgresql/root.crt` if it exists, and otherwise `system` for `verify-full`. |
/// | `sslcert`, `sslkey` | PEM files of a client certificate and its key. |
/// | `search_path` | The schemas in which to look for the tables. Short for `options=-csearch_path%3D...`. |
/// | `connect_timeout` | The seconds after which the next host is tried. The default is 5. |
/// | `options`, `application_name`, `channel_binding`, `sslnegotiation`, `keepalives`, `keepalives_idle`, `keepalives_interval`, `keepalives_count`, `tcp_user_timeout` | As in libpq. |
/// | `target_session_attrs` | `any`, `read-write` or `primary`, which all have the same effect. |
///
/// libpq's environment variables, such as `PGPASSWORD`, supply what the URL omits. `~/.pgpass` is not read.
#[derive(Clone)]
pub struct PostgresStore {
    connector: Arc<Connector>,
    sessions: Arc<Sessions<Session>>,
}

impl PostgresStore {
    /// Creates a store for the database at a [URL](Self#urls). It connects when the node joins its cluster.
    ///
    /// # Errors
    ///
    /// Returns [`StateError::InvalidUrl`] if the URL is malformed or has an unsupported parameter.
    pub fn new(url: impl AsRef<str>) -> Result<Self, StateError> {
        let address = Address::parse(url.as_ref(), |name| std::env::var(name).ok())?;
        Ok(Self { connector: Arc::new(Connector::new(address)), sessions: Arc::new(Sessions::new()) })
    }
}

impl fmt::Debug for PostgresStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("PostgresStore").field(&format_args!("{}", self.connector.address)).finish()
    }
}

impl StateStore for PostgresStore {
    fn open<'a>(&'a self, node: &'a Node, sharing: Sharing) -> StateFuture<'a, String> {
        Box::pin(async move {
            self.close(node);
            let session = Session::open(node, self.connector.clone(), sharing).await?;
            let id = session.id.clone();
            self.sessions.insert(node, session);
            Ok(id)
        })
    }

    fn commit<'a>(&'a self, node: &'a Node, writes: &'a [Write]) -> StateFuture<'a, Vec<Outcome>> {
        Box::pin(async move { self.sessions.get(node)?.commit(node, writes).await })
    }

    fn due<'a>(
        &'a self,
        node: &'a Node,
        after: Option<&'a Due>,
        until: i64,
        limit: usize,
    ) -> StateFuture<'a, Vec<Due>> {
        Box::pin(async move { self.sessions.get(node)?.due(node, after, until, limit).await })
    }

    fn close(&self, node: &Node) {
        self.sessions.remove(node);
    }
}
