//! A ZooKeeper session that ends only when the servers say so, or when its holder gives it up.

use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};
use zookeeper_client::{Client, Connector, Error, SessionInfo, SessionState};

use super::listing::Lister;
use super::{ZooKeeperStore, store_error};
use crate::store::StoreError;

const CONNECTION_TIMEOUT_MIN: Duration = Duration::from_millis(500);

pub(super) struct Session {
    pub(super) store: ZooKeeperStore,
    pub(super) ttl: Duration,
    pub(super) lister: Lister,
    info: SessionInfo,
    /// Locked while it connects or closes. There must be no second client, because dropping one closes the session.
    link: tokio::sync::Mutex<Link>,
    /// One TTL after the last attempt to renew.
    wanted_until: Mutex<Instant>,
}

enum Link {
    Open(Client),
    /// There is no client, but the servers may still have the session.
    Broken,
    Ended,
}

fn connector(store: &ZooKeeperStore, ttl: Duration) -> Connector {
    let connector = Client::connector()
        .with_session_timeout(ttl)
        .with_fail_eagerly()
        // By default, the client stays with a server that hangs until little of the lease is left.
        .with_connection_timeout((ttl / 10).max(CONNECTION_TIMEOUT_MIN));
    match &store.credentials {
        Some(credentials) => connector.with_auth("digest", credentials.as_bytes()),
        None => connector,
    }
}

impl Session {
    pub(super) async fn open(store: &ZooKeeperStore, ttl: Duration) -> Result<Arc<Self>, StoreError> {
        let connected = connector(store, ttl).connect(&store.servers).await;
        let client = connected.map_err(store_error("connect to", &store.servers))?;
        let ttl = client.session_timeout();
        let session = Arc::new(Self {
            store: store.clone(),
            ttl,
            lister: Lister::default(),
            info: client.session().clone(),
            link: Link::Open(client).into(),
            wanted_until: Mutex::new(Instant::now() + ttl),
        });
        tokio::spawn(close_unless_wanted(Arc::downgrade(&session)));
        Ok(session)
    }

    pub(super) fn id(&self) -> u64 {
        self.info.id().0.cast_unsigned()
    }

    /// Keeps the session open for another TTL.
    pub(super) fn keep(&self) {
        *self.wanted_until.lock() = Instant::now() + self.ttl;
    }

    pub(super) async fn client(&self) -> Result<Client, StoreError> {
        self.resume(&mut *self.link.lock().await).await
    }

    /// A client declares its session expired once it has reached no server for a while. But servers that were down
    /// give each session a new timeout when they start, so this asks them.
    async fn resume(&self, link: &mut Link) -> Result<Client, StoreError> {
        match link {
            Link::Open(client) if !client.state().is_terminated() => return Ok(client.clone()),
            Link::Ended => return Err(StoreError::Expired),
            Link::Open(_) | Link::Broken => {}
        }
        let servers = &self.store.servers;
        match connector(&self.store, self.ttl).with_session(self.info.clone()).connect(servers).await {
            Ok(client) => {
                *link = Link::Open(client.clone());
                Ok(client)
            }
            Err(Error::SessionExpired) => {
                *link = Link::Ended;
                Err(StoreError::Expired)
            }
            Err(error) => Err(store_error("connect to", servers)(error)),
        }
    }

    /// Returns once the servers no longer have the session.
    pub(super) async fn close(&self) -> Result<(), StoreError> {
        let mut link = self.link.lock().await;
        loop {
            let mut watcher = match self.resume(&mut link).await {
                Ok(client) => client.state_watcher(),
                Err(StoreError::Expired) => return Ok(()),
                Err(error) => return Err(error),
            };
            // This drops the client.
            *link = Link::Broken;
            while !watcher.peek_state().is_terminated() {
                watcher.changed().await;
            }
            if watcher.peek_state() == SessionState::Closed {
                *link = Link::Ended;
            }
        }
    }
}

/// The client pings the server on its own, which would keep the lease of a node that has stopped working. A node that
/// tries to renew still works, even if no server answers.
async fn close_unless_wanted(session: Weak<Session>) {
    while let Some(session) = session.upgrade() {
        let mut link = session.link.lock().await;
        let wanted_until = *session.wanted_until.lock();
        if wanted_until <= Instant::now() {
            *link = Link::Ended;
            return;
        }
        drop(link);
        drop(session);
        sleep_until(wanted_until).await;
    }
}
