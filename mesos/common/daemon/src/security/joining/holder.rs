//! The duties of the master that holds the authority.

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use libprocess::http::{HeaderMap, Method};
use mesos_auth::{Bundle, Role};
use mesos_authority::{Authority, Cluster, Holder, Joined, Member, Origin, SignedPolicy};
use mesos_coordination::ZooKeeperUrl;
use tracing::{debug, info, warn};

use super::routes::STANDBY_ROUTE;
use super::{RELOAD_TIME, applicant_of, blocking, gate_of};
use crate::security::client_of;
use crate::security::sync::{ID, PUBLISH_ROUTE, Shared};

const INTERVAL: Duration = Duration::from_millis(500);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

/// Where a master has, or would have, the authority.
#[derive(Debug)]
pub(in crate::security) struct Seat {
    pub(super) authority: PathBuf,
    pub(super) cluster: Cluster,
    pub(super) zk: Option<(ZooKeeperUrl, Duration)>,
    /// Keeps waiters for the authority's lock off the threads for blocking work.
    pub(super) turn: tokio::sync::Mutex<()>,
}

impl Seat {
    pub(super) fn is_held(&self) -> bool {
        Authority::is_in(&self.authority)
    }

    /// Founds the authority unless it exists, and gives the master a certificate for its present address.
    pub(super) async fn hold(self: &Arc<Self>, node: &Node) -> io::Result<()> {
        let _turn = self.turn.lock().await;
        let (gate, directory) = gate_of(node)?;
        let (seat, applicant, address) =
            (Arc::clone(self), applicant_of(node, &directory, Role::Master), node.address());
        let is_replaced = blocking(node, move || {
            let path = &seat.authority;
            let mut authority = if seat.is_held() { Authority::open(path)? } else { Authority::found(path)? };
            authority.set_holder(address, seat.cluster.clone())?;
            let joined = Joined::read(&directory)?;
            let is_current =
                joined.as_ref().is_some_and(|it| it.hosts == applicant.hosts && it.port == applicant.port)
                    && applicant.seconds_left().is_some_and(|left| left > 0)
                    && shares_masters_key(&directory, path);
            if !is_current {
                let origin = Origin { address: address.ip(), is_owner: true };
                let admission =
                    authority.admit(&applicant.application(None)?, origin).map_err(io::Error::other)?;
                applicant.accept(&admission, joined.as_ref().and_then(|it| it.token.clone()))?;
            }
            let was_loaded = gate.membership().is_some();
            gate.load_membership()?;
            Ok(was_loaded && joined.is_none_or(|it| it.hosts != applicant.hosts))
        });
        if is_replaced.await? {
            let _ = node.clock().sleep(RELOAD_TIME).await;
        }
        Ok(())
    }

    /// Makes the authority in the master's work directory descend from a daemon's policy, so that a restore readmits nobody.
    pub(in crate::security) async fn reconcile(
        self: &Arc<Self>,
        node: &Node,
        policy: SignedPolicy,
    ) -> io::Result<()> {
        let _turn = self.turn.lock().await;
        let seat = Arc::clone(self);
        let reconciled = blocking(node, move || {
            if seat.is_shared() || !seat.is_held() {
                return Ok(());
            }
            let mut authority = Authority::open(&seat.authority)?;
            if authority.reconcile(&policy).map_err(io::Error::other)? {
                authority.save()?;
                info!("the authority has caught up with the policy of a daemon");
            }
            Ok(())
        });
        reconciled.await
    }

    /// Returns whether the authority is one that `mesos security init` has made, of which there may be several copies.
    fn is_shared(&self) -> bool {
        !self.authority.ends_with("security/authority")
    }

    /// Passes each change of the authority on, for as long as the node runs. The authority can appear at any time.
    pub(super) async fn serve(self: Arc<Self>, node: Node) {
        let (mut served, mut pending, mut last_error) = (Vec::new(), Delivery::default(), None);
        while node.clock().sleep(INTERVAL).await.is_ok() {
            let seat = Arc::clone(&self);
            let stamp =
                node.run_blocking(move || seat.is_held().then(|| Authority::stamp(&seat.authority))).await;
            let Some(stamp) = stamp.ok().flatten() else { continue };
            if stamp != served {
                match self.prepare(&node).await {
                    Ok(delivery) => (served, pending, last_error) = (stamp, delivery, None),
                    Err(error) if last_error.replace(error.to_string()) != Some(error.to_string()) => {
                        warn!(%error, "failed to pass on the changes of the authority");
                    }
                    Err(_) => {}
                }
            }
            pending.attempt(&node).await;
        }
    }

    async fn prepare(self: &Arc<Self>, node: &Node) -> io::Result<Delivery> {
        let turn = self.turn.lock().await;
        let (seat, address) = (Arc::clone(self), node.address());
        let delivery = blocking(node, move || {
            let authority = Authority::open(&seat.authority)?;
            seat.claim(&authority, address)?;
            let masters = authority.members().iter().filter(|it| it.role == Role::Master && it.has_joined());
            let masters: BTreeSet<_> =
                masters.map(Member::master_address).filter(|it| *it != address.to_string()).collect();
            let body =
                if masters.is_empty() { Vec::new() } else { serde_json::to_vec(&authority.standby()?)? };
            Ok(Delivery { masters, body })
        });
        let delivery = delivery.await?;
        drop(turn);
        self.publish(node).await.map(|_| delivery)
    }

    /// Records this master as the holder. Of several masters that share one directory, the first stays it.
    fn claim(&self, authority: &Authority, address: SocketAddr) -> io::Result<()> {
        let is_shared = self.is_shared();
        let is_other = |holder: Holder| {
            let has_host = |it: &Member| {
                holder.address.parse().is_ok_and(|own: SocketAddr| it.hosts.contains(&own.ip().to_string()))
            };
            !holder.address.parse().is_ok_and(|other: SocketAddr| other.ip() == address.ip())
                && authority.members().iter().any(|it| it.role == Role::Master && has_host(it))
        };
        if is_shared && authority.holder()?.is_some_and(is_other) {
            return Ok(());
        }
        match authority.set_holder(address, self.cluster.clone()) {
            Err(error) if is_shared => debug!(%error, "this master cannot admit members"),
            outcome => outcome?,
        }
        Ok(())
    }

    /// Installs the authority's policy, and sends a new one to the leader. Returns whether it was new.
    pub(super) async fn publish(&self, node: &Node) -> io::Result<bool> {
        let (shared, path, own) = (Shared::of(node), self.authority.clone(), node.clone());
        let leader = shared.leader().filter(|leader| *leader != node.address());
        let installed = blocking(node, move || {
            let Some((directory, policy)) = shared.directory(&own).zip(SignedPolicy::read(&path)?) else {
                return Ok(None);
            };
            if policy.contents()?.revision <= directory.revision() {
                return Ok(None);
            }
            directory.install_policy(&policy).map_err(io::Error::other)?;
            Ok(Some(serde_json::to_vec(&policy)?))
        });
        let Some(policy) = installed.await? else { return Ok(false) };
        if let Some(leader) = leader {
            // The next comparison of policies repeats a failed attempt.
            post(node, &leader.to_string(), PUBLISH_ROUTE, policy).await;
        }
        Ok(true)
    }
}

/// A restored authority may be another one than the bundle is from.
fn shares_masters_key(bundle: &Path, authority: &Path) -> bool {
    let key = |directory: &Path| std::fs::read(directory.join(Bundle::MASTERS_KEY)).ok();
    key(bundle) == key(authority)
}

/// A copy of the authority, and the masters that lack it.
#[derive(Default)]
struct Delivery {
    masters: BTreeSet<String>,
    body: Vec<u8>,
}

impl Delivery {
    async fn attempt(&mut self, node: &Node) {
        let attempts = self.masters.iter().map(|master| post(node, master, STANDBY_ROUTE, self.body.clone()));
        let mut outcomes = futures::future::join_all(attempts).await.into_iter();
        self.masters.retain(|master| {
            let is_delivered = outcomes.next() == Some(true);
            if is_delivered {
                info!(master, "sent a copy of the authority");
            }
            !is_delivered
        });
    }
}

/// Returns whether a master has accepted a request.
async fn post(node: &Node, master: &str, route: &str, body: Vec<u8>) -> bool {
    let (client, url) = (client_of(node), format!("https://{master}/{ID}/{route}"));
    let request = client.request(Method::POST, &url, HeaderMap::new(), body);
    match node.clock().timeout(REQUEST_TIMEOUT, request).await {
        Some(Ok(response)) => response.status.is_success(),
        Some(Err(error)) => {
            debug!(master, route, %error, "failed to reach a master");
            false
        }
        None => false,
    }
}
