//! Leases as ZooKeeper sessions, and entries as ephemeral nodes.

mod listing;
mod session;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use session::Session;
use zookeeper_client::{Acls, CreateMode, CreateOptions, Error};

use super::url::check_location;
use super::{Entry, Lease, LeaseStore, StoreError, StoreFuture};

/// The data of a permanent entry, which tells it from other persistent nodes.
const PERMANENT: &[u8] = b"libprocess-cluster: permanent entry";

/// A store in ZooKeeper. Requires the `zookeeper` feature.
///
/// The TTL is the session timeout, which the servers limit, by default to between 2 and 20 times their `tickTime`.
/// The servers replace a leader that hangs after `syncLimit` ticks, so choose a TTL of at least four times that.
/// A lease survives an outage of any length if the servers come back with their data.
///
/// ZooKeeper ends a session with one transaction that names all of its nodes, and that must fit into `jute.maxbuffer`.
/// The default of 1 MB allows a member about 10,000 claims: one for each of its shards, and one for each shard and
/// kind that it serves in place of a member without that kind.
#[derive(Clone)]
pub struct ZooKeeperStore {
    servers: String,
    path: String,
    /// `USER:PASSWORD`.
    credentials: Option<String>,
}

impl ZooKeeperStore {
    /// Creates a store below `path`, such as `/bank`, which is created if necessary. Servers have the form `HOST:PORT`.
    ///
    /// # Errors
    ///
    /// Fails if a server has another form, or the path is empty.
    pub fn new(servers: impl IntoIterator<Item = impl AsRef<str>>, path: &str) -> Result<Self, StoreError> {
        let servers: Vec<_> = servers.into_iter().map(|server| server.as_ref().trim().to_owned()).collect();
        check_location(&servers, path)?;
        Ok(Self {
            servers: servers.join(","),
            path: format!("/{}", path.trim_matches('/')),
            credentials: None,
        })
    }

    /// Uses digest authentication. Only this user can then read or change what the store creates, so all nodes of a
    /// cluster need the same credentials. A node that may not read an entry fails with [`StoreError::Rejected`].
    #[must_use]
    pub fn credentials(self, user: &str, password: &str) -> Self {
        Self { credentials: Some(format!("{user}:{password}")), ..self }
    }

    fn options(&self, mode: CreateMode) -> CreateOptions<'static> {
        mode.with_acls(if self.credentials.is_some() { Acls::creator_all() } else { Acls::anyone_all() })
    }
}

/// Only [`Session`] can tell that a lease has expired, because a client also reports that when it gives up.
fn store_error(action: &str, object: &str) -> impl Fn(Error) -> StoreError {
    move |error| {
        let text = format!("failed to {action} {object}: {error}");
        match error {
            Error::NoAuth
            | Error::AuthFailed
            | Error::InvalidAcl
            | Error::QuotaExceeded
            | Error::BadArguments(_) => StoreError::Rejected(text),
            _ => StoreError::Unavailable(text),
        }
    }
}

impl LeaseStore for ZooKeeperStore {
    fn grant<'a>(&'a self, _node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        Box::pin(async move {
            let session = Session::open(self, ttl).await?;
            let client = session.client().await?;
            // Creating a node that exists fails if its parent is read-only.
            if client.check_stat(&self.path).await.map_err(store_error("read", &self.path))?.is_none() {
                let options = self.options(CreateMode::Persistent);
                client.mkdir(&self.path, &options).await.map_err(store_error("create", &self.path))?;
            }
            Ok(session as _)
        })
    }
}

impl Session {
    fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.store.path)
    }

    async fn create_node(&self, name: &str, data: &[u8], mode: CreateMode) -> Result<(), StoreError> {
        let path = self.path(name);
        match self.client().await?.create(&path, data, &self.store.options(mode)).await {
            Ok(_) | Err(Error::NodeExists) => Ok(()),
            Err(error) => Err(store_error("create", &path)(error)),
        }
    }
}

impl Lease for Session {
    fn id(&self) -> u64 {
        Session::id(self)
    }

    fn ttl(&self) -> Duration {
        self.ttl
    }

    fn renew(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            self.keep();
            let path = &self.store.path;
            // Unlike a read, this needs the leader, which is what expires sessions.
            self.client().await?.sync(path).await.map_err(store_error("renew the session for", path))?;
            self.keep();
            // The session may have been closed while the response was on its way.
            self.client().await.map(drop)
        })
    }

    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(self.create_node(name, value.as_bytes(), CreateMode::Ephemeral))
    }

    fn create_permanent<'a>(&'a self, name: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(self.create_node(name, PERMANENT, CreateMode::Persistent))
    }

    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            let client = self.client().await?;
            let path = self.path(name);
            // A delete cannot depend on the revision. Only this session removes its nodes, and its requests are ordered,
            // so the check still holds afterward. A permanent entry may have been removed and created again in between,
            // but whatever has made it obsolete applies to its name.
            let stat = client.check_stat(&path).await.map_err(store_error("read", &path))?;
            if stat.is_none_or(|stat| stat.czxid.cast_unsigned() != revision) {
                return Ok(());
            }
            match client.delete(&path, None).await {
                Ok(()) | Err(Error::NoNode) => Ok(()),
                Err(error) => Err(store_error("remove", &path)(error)),
            }
        })
    }

    fn list(&self) -> StoreFuture<'_, Vec<Entry>> {
        Box::pin(async { self.lister.list(&self.client().await?, &self.store.path).await })
    }

    fn revoke(&self) -> StoreFuture<'_, ()> {
        Box::pin(self.close())
    }
}

impl fmt::Debug for ZooKeeperStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ZooKeeperStore")
            .field("servers", &self.servers)
            .field("path", &self.path)
            .finish_non_exhaustive()
    }
}
