//! Leases as ZooKeeper sessions, and entries as ephemeral nodes.

use std::fmt;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::join_all;
use libprocess::Node;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};
use zookeeper_client::{Acls, Client, CreateMode, CreateOptions, Error, SessionState};

use super::{Entry, Lease, LeaseStore, StoreError, StoreFuture, check_location};

const CONNECTION_TIMEOUT_MIN: Duration = Duration::from_millis(500);

/// A store in ZooKeeper. Requires the `zookeeper` feature.
///
/// The TTL is the session timeout, which the servers limit, by default to between 2 and 20 times their `tickTime`.
/// The servers replace a leader that hangs after `syncLimit` ticks, so choose a TTL of at least four times that.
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

    /// Uses digest authentication. Only this user can then read or change what the store creates.
    #[must_use]
    pub fn credentials(self, user: &str, password: &str) -> Self {
        Self { credentials: Some(format!("{user}:{password}")), ..self }
    }

    fn options(&self, mode: CreateMode) -> CreateOptions<'static> {
        mode.with_acls(if self.credentials.is_some() { Acls::creator_all() } else { Acls::anyone_all() })
    }
}

fn store_error(error: Error) -> StoreError {
    match error {
        Error::SessionExpired | Error::ClientClosed => StoreError::Expired,
        Error::NoAuth | Error::AuthFailed | Error::InvalidAcl | Error::BadArguments(_) => {
            StoreError::Rejected(error.to_string())
        }
        _ => StoreError::Unavailable(error.to_string()),
    }
}

impl LeaseStore for ZooKeeperStore {
    fn grant<'a>(&'a self, _node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        Box::pin(async move {
            let mut connector = Client::connector().with_session_timeout(ttl).with_fail_eagerly();
            // By default, the client stays with a server that hangs until little of the lease is left.
            connector = connector.with_connection_timeout((ttl / 10).max(CONNECTION_TIMEOUT_MIN));
            if let Some(credentials) = &self.credentials {
                connector = connector.with_auth("digest", credentials.as_bytes());
            }
            let client = connector.connect(&self.servers).await.map_err(store_error)?;
            client.mkdir(&self.path, &self.options(CreateMode::Persistent)).await.map_err(store_error)?;
            let (id, ttl) = (client.session_id().0.cast_unsigned(), client.session_timeout());
            let state = Mutex::new(Some(Open { client, expiry: Instant::now() + ttl }));
            let session = Arc::new(Session { store: self.clone(), id, ttl, state });
            tokio::spawn(close_unless_renewed(Arc::downgrade(&session)));
            Ok(session as _)
        })
    }
}

struct Session {
    store: ZooKeeperStore,
    id: u64,
    ttl: Duration,
    state: Mutex<Option<Open>>,
}

struct Open {
    client: Client,
    expiry: Instant,
}

/// The client pings the server on its own, which would keep the lease of a node that has stopped working.
async fn close_unless_renewed(session: Weak<Session>) {
    let next_check = |session: Arc<Session>| {
        let mut state = session.state.lock();
        state.take_if(|open| open.expiry <= Instant::now());
        state.as_ref().map(|open| open.expiry)
    };
    while let Some(expiry) = session.upgrade().and_then(next_check) {
        sleep_until(expiry).await;
    }
}

impl Session {
    fn client(&self) -> Result<Client, StoreError> {
        self.state.lock().as_ref().map(|open| open.client.clone()).ok_or(StoreError::Expired)
    }

    fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.store.path)
    }
}

impl Lease for Session {
    fn id(&self) -> u64 {
        self.id
    }

    fn ttl(&self) -> Duration {
        self.ttl
    }

    fn renew(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            // Unlike a read, this needs the leader, which is what expires sessions.
            self.client()?.sync(&self.store.path).await.map_err(store_error)?;
            self.state.lock().as_mut().ok_or(StoreError::Expired)?.expiry = Instant::now() + self.ttl;
            Ok(())
        })
    }

    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            let options = self.store.options(CreateMode::Ephemeral);
            match self.client()?.create(&self.path(name), value.as_bytes(), &options).await {
                Ok(_) | Err(Error::NodeExists) => Ok(()),
                Err(error) => Err(store_error(error)),
            }
        })
    }

    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            let (client, path) = (self.client()?, self.path(name));
            // Only this session removes its nodes, and its requests are ordered, so the check still holds afterward.
            let stat = client.check_stat(&path).await.map_err(store_error)?;
            if stat.is_none_or(|stat| stat.czxid.cast_unsigned() != revision) {
                return Ok(());
            }
            match client.delete(&path, None).await {
                Ok(()) | Err(Error::NoNode) => Ok(()),
                Err(error) => Err(store_error(error)),
            }
        })
    }

    fn list(&self) -> StoreFuture<'_, Vec<Entry>> {
        Box::pin(async {
            let client = self.client()?;
            client.sync(&self.store.path).await.map_err(store_error)?;
            let names = client.list_children(&self.store.path).await.map_err(store_error)?;
            let paths: Vec<_> = names.iter().map(|name| self.path(name)).collect();
            let nodes = join_all(paths.iter().map(|path| client.get_data(path))).await;
            let mut entries = Vec::new();
            for (name, node) in names.into_iter().zip(nodes) {
                match node {
                    Ok((value, stat)) if stat.ephemeral_owner != 0 => entries.push(Entry {
                        name,
                        value: String::from_utf8_lossy(&value).into_owned(),
                        lease: stat.ephemeral_owner.cast_unsigned(),
                        revision: stat.czxid.cast_unsigned(),
                    }),
                    // It is the path of another cluster, or has just been removed.
                    Ok(_) | Err(Error::NoNode | Error::NoAuth) => {}
                    Err(error) => return Err(store_error(error)),
                }
            }
            Ok(entries)
        })
    }

    fn revoke(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            // Dropping the last client closes the session.
            let Some(mut watcher) = self.state.lock().take().map(|open| open.client.state_watcher()) else {
                return Ok(());
            };
            while !matches!(
                watcher.peek_state(),
                SessionState::Closed | SessionState::Expired | SessionState::AuthFailed
            ) {
                watcher.changed().await;
            }
            Ok(())
        })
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
