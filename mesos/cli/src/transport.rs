//! How the CLI proves who it is to closed daemons: with the certificate of `mesos login TOKEN`, or as their owner.
//!
//! A closed daemon accepts TLS beside plain text and has an `http` address, so the scheme does not decide.

use std::net::{SocketAddr, ToSocketAddrs};
use std::path::Path;
use std::sync::{Arc, LazyLock, OnceLock};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use libprocess::Node;
use libprocess::http::header::HeaderValue;
use libprocess::http::{AccessPolicy, Certificate, Client, Reach};
use libprocess::tls::Tls;
use mesos_auth::{Bundle, Role};
use mesos_daemon::network::is_on_this_machine;
use mesos_daemon::security::gate::{self, owner_authorization};
use tokio::sync::Mutex;

use crate::address::Address;
use crate::leader::Leader;
use crate::local_master::LocalMaster;

const SEARCH_INTERVAL: Duration = Duration::from_secs(1);

static OWNER: LazyLock<Arc<OwnerPolicy>> = LazyLock::new(Arc::default);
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
    fn authorization(&self, to: SocketAddr) -> Option<HeaderValue> {
        owner_authorization(to).filter(|_| !self.names(to))
    }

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

/// Lets the owner of a master on this machine reach the rest of its cluster, with that master's certificate.
#[derive(Debug, Default)]
struct OwnerPolicy {
    /// The master that the command names.
    master: OnceLock<Leader>,
    tls: OnceLock<Tls>,
    /// When the certificate was last looked for. A master gets it while it is being closed.
    searched: Mutex<Option<Instant>>,
}

impl AccessPolicy for OwnerPolicy {
    fn authorization(&self, to: SocketAddr) -> Option<HeaderValue> {
        owner_authorization(to)
    }

    fn tls(&self) -> Option<Tls> {
        self.tls.get().cloned()
    }

    fn generation(&self) -> u64 {
        self.tls.get().is_some().into()
    }

    /// The address may belong to another cluster, which is open.
    fn reach(&self, to: SocketAddr) -> Reach {
        if is_on_this_machine(to.ip()) { Reach::Plain } else { Reach::Either }
    }
}

/// Notes the master that the command names. Only the first call has an effect.
pub(crate) fn name_master(master: &Leader) {
    OWNER.master.get_or_init(|| master.clone());
}

/// Makes later connections to other machines use the certificate of a master on this one, if this user can read its key
/// and has no certificate of their own.
pub(crate) async fn act_as_owner() {
    let find = async || {
        let masters = LocalMaster::all(OWNER.master.get()).await.ok()?;
        let open = |master: &LocalMaster| {
            Bundle::open(&gate::directory(&master.work_dir, Role::Master), Role::Master).ok()
        };
        Tls::new(masters.iter().find_map(open)?.tls_settings()).ok()
    };
    let mut searched = OWNER.searched.lock().await;
    if needs_certificate() && searched.is_none_or(|at| at.elapsed() >= SEARCH_INTERVAL) {
        if let Some(tls) = find().await {
            OWNER.tls.get_or_init(|| tls);
        }
        *searched = Some(Instant::now());
    }
}

fn needs_certificate() -> bool {
    !has_login() && OWNER.tls.get().is_none() && libprocess::tls::scheme() == "http"
}

/// Like [`act_as_owner`], if a request without a credential is about to go to another machine.
pub(crate) async fn prepare_for(address: &Address) {
    let is_elsewhere = async || {
        let resolved = libprocess::resolve(address.authority()).await;
        resolved.is_ok_and(|all| all.iter().all(|it| !is_on_this_machine(it.ip())))
    };
    if needs_certificate() && address.url("").starts_with("http:") && is_elsewhere().await {
        act_as_owner().await;
    }
}

fn policy() -> Arc<dyn AccessPolicy> {
    LOGIN.get().cloned().unwrap_or_else(|| Arc::clone(&*OWNER) as _)
}

/// Returns a client for the cluster's daemons.
pub(crate) fn client() -> Client {
    Client::builder().tls_from_environment().access_policy(Some(&policy())).build()
}

/// Starts a node whose schedulers connect as [`client`] does.
pub(crate) async fn scheduler_node() -> Result<Node> {
    Node::builder().access_policy(policy()).start().await.context("cannot listen on the loopback address")
}
