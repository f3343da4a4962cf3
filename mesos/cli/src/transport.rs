//! How the CLI connects to daemons after `mesos login TOKEN`.
//!
//! A closed daemon accepts TLS beside plain text and has an `http` address, so the scheme does not decide.

use std::net::{SocketAddr, ToSocketAddrs};
use std::path::Path;
use std::sync::{Arc, OnceLock};

use anyhow::{Context as _, Result};
use libprocess::Node;
use libprocess::http::{AccessPolicy, Certificate, Client, Reach};
use libprocess::tls::Tls;
use mesos_auth::{Bundle, Role};
use mesos_daemon::network::is_on_this_machine;

static LOGIN: OnceLock<Arc<dyn AccessPolicy>> = OnceLock::new();

#[derive(Debug)]
struct LoginPolicy {
    tls: Tls,
    /// `HOST:PORT` of the daemons that the configuration names.
    named: Vec<String>,
    resolved: OnceLock<Vec<SocketAddr>>,
}

impl LoginPolicy {
    fn names(&self, address: SocketAddr) -> bool {
        let resolve =
            || self.named.iter().flat_map(|it| it.to_socket_addrs().into_iter().flatten()).collect();
        self.resolved.get_or_init(resolve).contains(&address)
    }
}

impl AccessPolicy for LoginPolicy {
    fn tls(&self) -> Option<Tls> {
        Some(self.tls.clone())
    }

    /// Only a connection within this machine may fall back, which keeps the user's own daemons usable.
    fn reach(&self, to: SocketAddr) -> Reach {
        if is_on_this_machine(to.ip()) && !self.names(to) { Reach::Either } else { Reach::Encrypted }
    }

    fn trusted_servers(&self) -> Option<fn(&Certificate) -> bool> {
        Some(|certificate| matches!(Role::of(certificate), Some((Role::Master, _))))
    }
}

/// Makes later connections use the operator's certificate in a directory. Only the first call has an effect.
pub(crate) fn use_login(directory: &Path, named: Vec<String>) -> Result<(), String> {
    // The variables `LIBPROCESS_SSL_*` take precedence.
    if has_login() || libprocess::tls::scheme() == "https" {
        return Ok(());
    }
    let bundle = Bundle::open(directory, Role::Operator)?;
    let tls = Tls::new(bundle.tls_settings()).map_err(|error| error.to_string())?;
    LOGIN.get_or_init(|| Arc::new(LoginPolicy { tls, named, resolved: OnceLock::new() }));
    Ok(())
}

/// Returns whether connections use the certificate of a login.
pub(crate) fn has_login() -> bool {
    LOGIN.get().is_some()
}

/// Returns a client for the cluster's daemons.
pub(crate) fn client() -> Client {
    Client::builder().tls_from_environment().access_policy(LOGIN.get()).build()
}

/// Starts a node whose schedulers connect as [`client`] does.
pub(crate) async fn scheduler_node() -> Result<Node> {
    let builder = match LOGIN.get() {
        Some(policy) => Node::builder().access_policy(Arc::clone(policy)),
        None => Node::builder(),
    };
    builder.start().await.context("cannot listen on the loopback address")
}
