//! Leases in etcd, through its gRPC API.

mod client;
mod connection;
pub(super) mod environment;
mod messages;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use client::Client;
use connection::Endpoint;
use libprocess::Node;
pub use libprocess_grpc::Tls;
use libprocess_grpc::{Channel, ChannelError, Runtime};
use messages::{Authenticate, Call, Grant, KeepAlive, KeyValue, Range, Revoke, Txn};

use super::url::check_location;
use super::{Entry, Lease, LeaseStore, StoreError, StoreFuture};

/// A store in etcd. Requires the `etcd` feature.
///
/// Use etcd 3.4.38, 3.5.23, 3.6.5, or a later release of these or a newer series. Earlier releases work, but can
/// confirm the renewal of a lease that they have revoked. A key can then have two actors for a moment, and only the
/// fencing token protects its state. Before 3.4.31 and 3.5.13, a leader that has stalled can also revoke live leases.
///
/// etcd rounds a TTL up to whole seconds, and has a minimum of about two.
///
/// By default etcd keeps all history, and refuses new entries and leases once it has reached its quota. Start it with
/// `--auto-compaction-retention=1h`. While it is full, those operations fail with [`StoreError::Rejected`], and all
/// others work.
///
/// # Examples
///
/// ```no_run
/// use libprocess_cluster::store::{EtcdStore, Tls};
///
/// let store = EtcdStore::new(["https://etcd-1:2379", "https://etcd-2:2379"], "/bank")?
///     .tls(Tls::new().authorities("ca.pem").identity("bank.pem", "bank.key"))?;
/// # Ok::<(), libprocess_cluster::store::StoreError>(())
/// ```
#[derive(Clone)]
pub struct EtcdStore {
    /// Has no `/` at its end.
    prefix: String,
    client: Arc<Client>,
}

impl EtcdStore {
    /// Creates a store whose keys start with `prefix`, such as `/bank`. Endpoints have the form `http://HOST:PORT` or
    /// `https://HOST:PORT`. The store moves on to the next when one fails or is slow.
    ///
    /// # Errors
    ///
    /// Fails if an endpoint has another form, or the prefix is empty.
    pub fn new(
        endpoints: impl IntoIterator<Item = impl AsRef<str>>,
        prefix: &str,
    ) -> Result<Self, StoreError> {
        let urls: Vec<_> =
            endpoints.into_iter().map(|it| it.as_ref().trim().trim_end_matches('/').to_owned()).collect();
        let servers: Option<Vec<_>> =
            urls.iter().map(|url| url.strip_prefix("http://").or(url.strip_prefix("https://"))).collect();
        let servers = servers.ok_or_else(|| {
            StoreError::InvalidUrl("an endpoint must start with http:// or https://".into())
        })?;
        check_location(&servers, prefix)?;
        let client = Client::new(endpoints_at(&urls, Channel::new)?, None);
        Ok(Self { prefix: prefix.trim_end_matches('/').to_owned(), client })
    }

    /// Sets the CA and the client certificate. By default the store trusts the system's CAs and has no certificate.
    /// Without [credentials](Self::credentials), etcd takes the certificate's common name for the user.
    ///
    /// # Errors
    ///
    /// Fails if an endpoint starts with `http://`, or a file cannot be loaded. The files are read only by this call.
    pub fn tls(self, tls: Tls) -> Result<Self, StoreError> {
        let endpoints = endpoints_at(&self.urls(), |url| Channel::secure(url, tls.clone()))?;
        Ok(Self { client: Client::new(endpoints, self.client.credentials.clone()), ..self })
    }

    /// Logs in as an etcd user, who needs read and write access to the prefix. While etcd has authentication turned
    /// off, the store works without a login, so credentials can be deployed before it is turned on.
    #[must_use]
    pub fn credentials(self, user: &str, password: &str) -> Self {
        let credentials = Authenticate { name: user.to_owned(), password: password.to_owned() };
        Self { client: Client::new(Arc::clone(&self.client.endpoints), Some(credentials)), ..self }
    }

    fn urls(&self) -> Vec<String> {
        self.client.endpoints.iter().map(|endpoint| endpoint.url.clone()).collect()
    }

    fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.prefix)
    }

    /// Returns `None` for a key of another cluster, whose prefix is longer.
    fn entry(&self, pair: &KeyValue) -> Option<Entry> {
        let name = str::from_utf8(&pair.key).ok()?.strip_prefix(&self.prefix)?.strip_prefix('/')?;
        (!name.contains('/')).then(|| Entry {
            name: name.to_owned(),
            value: String::from_utf8_lossy(&pair.value).into_owned(),
            lease: pair.lease,
            revision: pair.create_revision,
        })
    }
}

fn endpoints_at(
    urls: &[String],
    channel_to: impl Fn(&str) -> Result<Channel, ChannelError>,
) -> Result<Arc<[Endpoint]>, StoreError> {
    let endpoint = |url: &String| match channel_to(url) {
        Ok(template) => Ok(Endpoint { url: url.clone(), template }),
        Err(error @ ChannelError::Target { .. }) => Err(StoreError::InvalidUrl(error.to_string())),
        Err(error) => Err(StoreError::InvalidSetting(error.to_string())),
    };
    urls.iter().map(endpoint).collect()
}

impl LeaseStore for EtcdStore {
    fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
        Box::pin(async move {
            let runtime = Runtime::new(node);
            let ttl_seconds =
                i64::try_from(ttl.as_millis().div_ceil(1000)).unwrap_or(i64::MAX).cast_unsigned();
            let granted = self.client.call(&runtime, Grant { ttl_seconds }).await?;
            if granted.id == 0 || granted.ttl_seconds <= 0 {
                return Err(StoreError::Unavailable("the response holds no lease".to_owned()));
            }
            let ttl = Duration::from_secs(granted.ttl_seconds.cast_unsigned());
            Ok(Arc::new(EtcdLease { store: self.clone(), runtime, id: granted.id, ttl }) as _)
        })
    }
}

struct EtcdLease {
    store: EtcdStore,
    runtime: Runtime,
    id: u64,
    ttl: Duration,
}

impl EtcdLease {
    fn call<C: Call>(&self, request: C) -> StoreFuture<'_, C::Response> {
        Box::pin(self.store.client.call(&self.runtime, request))
    }
}

impl Lease for EtcdLease {
    fn id(&self) -> u64 {
        self.id
    }

    fn ttl(&self) -> Duration {
        self.ttl
    }

    fn renew(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            let renewed = self.call(KeepAlive { id: self.id }).await?;
            if renewed.ttl_seconds > 0 { Ok(()) } else { Err(StoreError::Expired) }
        })
    }

    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()> {
        self.call(Txn::create(self.store.key(name), value, self.id))
    }

    fn create_permanent<'a>(&'a self, name: &'a str) -> StoreFuture<'a, ()> {
        self.call(Txn::create(self.store.key(name), "", 0))
    }

    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()> {
        self.call(Txn::delete(self.store.key(name), revision))
    }

    fn list(&self) -> StoreFuture<'_, Vec<Entry>> {
        Box::pin(async {
            // `0` is the character after `/`.
            let range = Range { start: self.store.key(""), end: format!("{}0", self.store.prefix) };
            Ok(self.call(range).await?.pairs.iter().filter_map(|pair| self.store.entry(pair)).collect())
        })
    }

    fn revoke(&self) -> StoreFuture<'_, ()> {
        Box::pin(async {
            match self.call(Revoke { id: self.id }).await {
                Err(StoreError::Expired) => Ok(()),
                outcome => outcome,
            }
        })
    }
}

impl fmt::Debug for EtcdStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EtcdStore")
            .field("endpoints", &self.urls())
            .field("prefix", &self.prefix)
            .finish_non_exhaustive()
    }
}
