//! The addresses of stores.

use std::sync::Arc;

#[cfg(feature = "zookeeper")]
use super::ZooKeeperStore;
#[cfg(feature = "etcd")]
use super::etcd::environment;
use super::{LeaseStore, StoreError};

/// Returns the store at a URL. The path keeps clusters apart.
///
/// | URL | Store |
/// |---|---|
/// | `etcd://HOST:PORT,…/PREFIX` | etcd |
/// | `etcds://HOST:PORT,…/PREFIX` | etcd with TLS |
/// | `zk://HOST:PORT,…/PATH` | ZooKeeper |
///
/// A URL holds no secrets. For etcd, they come from the environment variables that `etcdctl` reads:
///
/// | Variable | Meaning |
/// |---|---|
/// | `ETCDCTL_USER` | `USER:PASSWORD`, or only the user if `ETCDCTL_PASSWORD` is set |
/// | `ETCDCTL_CACERT` | with `etcds://`, a file with the CAs to trust in place of the system's |
/// | `ETCDCTL_CERT`, `ETCDCTL_KEY` | with `etcds://`, the files of the client certificate and its key |
///
/// For ZooKeeper's credentials, use the store's own type.
///
/// # Errors
///
/// Fails if the URL has another form, the engine's Cargo feature is off, the variables are incomplete, or a file cannot
/// be loaded.
pub fn from_url(url: &str) -> Result<Arc<dyn LeaseStore>, StoreError> {
    let invalid = |reason: &str| StoreError::InvalidUrl(reason.to_owned());
    let expected =
        || invalid("expected etcd://HOST:PORT/PREFIX, etcds://HOST:PORT/PREFIX or zk://HOST:PORT/PATH");
    let (scheme, rest) = url.trim().split_once("://").ok_or_else(expected)?;
    let (hosts, path) = rest.split_at(rest.find('/').ok_or_else(expected)?);
    let hosts: Vec<_> = hosts.split(',').map(str::trim).collect();
    check_location(&hosts, path)?;
    match scheme.to_ascii_lowercase().as_str() {
        #[cfg(feature = "etcd")]
        "etcd" => Ok(Arc::new(environment::plain(&hosts, path)?)),
        #[cfg(feature = "etcd")]
        "etcds" => Ok(Arc::new(environment::secure(&hosts, path)?)),
        #[cfg(not(feature = "etcd"))]
        "etcd" | "etcds" => Err(invalid("enable the Cargo feature 'etcd' of libprocess-cluster")),
        #[cfg(feature = "zookeeper")]
        "zk" => Ok(Arc::new(ZooKeeperStore::new(hosts, path)?)),
        #[cfg(not(feature = "zookeeper"))]
        "zk" => Err(invalid("enable the Cargo feature 'zookeeper' of libprocess-cluster")),
        _ => Err(expected()),
    }
}

pub(super) fn check_location(servers: &[impl AsRef<str>], path: &str) -> Result<(), StoreError> {
    let has_port = |server: &str| {
        server.rsplit_once(':').is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok())
    };
    let reason = if servers.iter().any(|server| server.as_ref().contains('@')) {
        "credentials do not belong in the address; use the store's method 'credentials', or ETCDCTL_USER for etcd"
    } else if servers.is_empty() || !servers.iter().all(|server| has_port(server.as_ref())) {
        "each server needs a host and a port"
    } else if path.trim_matches('/').is_empty() {
        "a path must name the cluster, such as /bank"
    } else {
        return Ok(());
    };
    Err(StoreError::InvalidUrl(reason.to_owned()))
}
