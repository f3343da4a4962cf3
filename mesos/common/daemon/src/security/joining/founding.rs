//! Decides whether a master creates the cluster's authority.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, StatusCode};
use libprocess::{Node, Promise, Upid};
use mesos_auth::crypto;
use mesos_authority::{Authority, Cluster, Invitation, JOIN_PATH, Kind, Token};
use mesos_coordination::{Group, GroupState, Member, ZooKeeperUrl};
use tracing::{error, info, warn};

use super::{Seat, blocking, gate_of};
use crate::flags::AccessFlags;
use crate::security::sync::Shared;

/// The child of the replicas' node in ZooKeeper whose data names the founder. Clients such as pymesos take any other
/// child of the masters' node for a master.
const FOUNDER_NODE: &str = "authority";
/// The child at which the replicas of the registry register.
const REPLICAS_NODE: &str = "log_replicas";
/// The file with the name under which a master claims [`FOUNDER_NODE`], so that it can go on after a crash.
const CLAIM_FILE: &str = "founder";
const RETRY_WAIT: Duration = Duration::from_secs(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
/// The attempts after which a master that does not respond is reported.
const PATIENCE: u32 = 5;

/// The flags of a master that concern its authority.
#[derive(Debug)]
pub struct MasterSetup<'a> {
    /// `--work_dir`.
    pub work_dir: Option<&'a Path>,
    /// `--profile` and `--security_dir`.
    pub access: &'a AccessFlags,
    /// `--zk`.
    pub zk: Option<&'a ZooKeeperUrl>,
    /// `--zk_session_timeout`.
    pub zk_session_timeout: Duration,
    /// `--quorum`.
    pub quorum: Option<u32>,
}

/// An authority that a master has just created.
#[derive(Debug)]
pub struct Founded(PathBuf);

impl Founded {
    /// Makes a token for agents. This blocks.
    ///
    /// # Errors
    ///
    /// Fails if the authority cannot be changed.
    pub fn agent_token(&self) -> io::Result<Token> {
        Authority::open(&self.0)?.invite(Invitation::new(Kind::Agent))
    }
}

/// Lets a master serve the authority that it holds now or later. A closed master that is no member founds one: at once if
/// it has no ZooKeeper, and otherwise as soon as it knows that it is the first. It then calls `on_founded`.
///
/// # Errors
///
/// Fails if the authority cannot be opened or created.
pub async fn start_master(
    node: &Node,
    setup: MasterSetup<'_>,
    on_founded: impl FnOnce(Founded) + Send + 'static,
) -> io::Result<()> {
    let Some(work_dir) = setup.work_dir else { return Ok(()) };
    let enclosing = setup
        .access
        .security_dir
        .ancestors()
        .nth(2)
        .filter(|it| setup.access.is_secure() && Authority::is_in(it));
    let public = setup.zk.map(|url| url.clone().with_credentials(None).with_password());
    let seat = Arc::new(Seat {
        authority: std::path::absolute(
            enclosing.map_or_else(|| Authority::held_in(work_dir), Path::to_owned),
        )?,
        cluster: Cluster {
            master: public.unwrap_or_else(|| node.address().to_string()),
            zk: setup.zk.map(ZooKeeperUrl::with_password),
            quorum: setup.quorum,
        },
        zk: setup.zk.map(|url| (url.clone(), setup.zk_session_timeout)),
        turn: tokio::sync::Mutex::default(),
    });
    Shared::of(node).set_seat(Arc::clone(&seat));
    node.run_io(Arc::clone(&seat).serve(node.clone()));
    let Ok((gate, _)) = gate_of(node) else { return Ok(()) };
    if seat.is_held() {
        return match seat.hold(node).await {
            // A damaged authority must not stop a cluster whose members have their certificates.
            Err(error) if gate.membership().is_some() => {
                error!(%error, "failed to open the cluster's authority, so no member can join");
                Ok(())
            }
            outcome => outcome,
        };
    }
    if !gate.is_closed() || gate.membership().is_some() {
        return Ok(());
    }
    if seat.zk.is_none() {
        return found(node, &seat, on_founded).await;
    }
    let own = node.clone();
    node.run_io(async move {
        let outcome = match is_first(&own, &seat).await {
            Ok(true) => found(&own, &seat, on_founded).await,
            outcome => outcome.map(drop),
        };
        if let Err(error) = outcome {
            error!(%error, "failed to create the cluster's authority");
        }
    });
    Ok(())
}

async fn found(
    node: &Node,
    seat: &Arc<Seat>,
    on_founded: impl FnOnce(Founded) + Send + 'static,
) -> io::Result<()> {
    seat.hold(node).await?;
    info!(directory = %seat.authority.display(), "created the cluster's authority");
    let founded = Founded(seat.authority.clone());
    node.run_blocking(move || on_founded(founded)).await.map_err(io::Error::other)
}

/// Tells later masters that the cluster has an authority, even while none of its masters runs.
pub(super) fn record_in_zookeeper(node: &Node, seat: &Arc<Seat>) {
    let (own, seat) = (node.clone(), Arc::clone(seat));
    node.run_io(async move { drop(claim(&own, &seat).await) });
}

/// Waits until every other master is known to be new as well, and then competes with them.
async fn is_first(node: &Node, seat: &Seat) -> io::Result<bool> {
    let Some((url, timeout)) = &seat.zk else { return Ok(true) };
    for attempt in 1_u32.. {
        let mut others = members(node, url.clone(), *timeout).await?;
        others.extend(members(node, url.child(REPLICAS_NODE), *timeout).await?);
        let states = futures::future::join_all(others.iter().map(|other| is_new(node, *other))).await;
        let is_established = states.contains(&Some(false));
        if states.iter().all(|state| *state == Some(true)) {
            if claim(node, seat).await? {
                return Ok(true);
            }
        } else if !is_established && attempt != PATIENCE {
            node.clock().sleep(RETRY_WAIT).await.map_err(io::Error::other)?;
            continue;
        }
        warn!(
            "security: the cluster at {url} exists already, so this master creates no authority and admits only its \
             own machine: restart it with --join and a token from 'mesos security token master', or with --profile=open \
             if the cluster is open; if all earlier masters are lost, delete {} in ZooKeeper",
            founder_node(url).path()
        );
        if !states.contains(&None) || is_established {
            break;
        }
    }
    Ok(false)
}

/// Returns the addresses of the other members of a group. Waits while ZooKeeper is unavailable.
async fn members(node: &Node, url: ZooKeeperUrl, timeout: Duration) -> io::Result<Vec<SocketAddr>> {
    let (group, promise) = (Group::start(node, url, timeout), Promise::new());
    let (listed, mut promise) = (promise.future(), Some(promise));
    group.watch(move |state| {
        let outcome = match state {
            GroupState::Known(members) => Ok(members),
            GroupState::Failed(error) => Err(error.to_string()),
            GroupState::Unknown(_) => return,
        };
        if let Some(promise) = promise.take() {
            promise.set(outcome);
        }
    });
    let listed = listed.await;
    let _ = group.leave().await;
    let members = listed.map_err(io::Error::other)?.map_err(io::Error::other)?;
    Ok(members.iter().filter_map(address_of).filter(|address| *address != node.address()).collect())
}

/// A master publishes its `MasterInfo`, and a replica its PID.
fn address_of(member: &Member) -> Option<SocketAddr> {
    let info = serde_json::from_slice::<serde_json::Value>(&member.data).ok();
    let pid = info.as_ref().and_then(|info| info["pid"].as_str()).or(str::from_utf8(&member.data).ok())?;
    pid.parse::<Upid>().ok().map(|pid| pid.address())
}

/// Returns whether a master is closed and has no authority either, or `None` if it does not respond.
async fn is_new(node: &Node, master: SocketAddr) -> Option<bool> {
    let (client, url) = (Client::builder().build(), format!("http://{master}{JOIN_PATH}"));
    let request = client.request(Method::GET, &url, HeaderMap::new(), Vec::new());
    match node.clock().timeout(REQUEST_TIMEOUT, request).await?.ok()?.status {
        StatusCode::SERVICE_UNAVAILABLE => Some(true),
        // So does a master that is starting.
        StatusCode::NOT_FOUND => None,
        _ => Some(false),
    }
}

fn founder_node(url: &ZooKeeperUrl) -> ZooKeeperUrl {
    url.child(REPLICAS_NODE).child(FOUNDER_NODE)
}

/// Returns whether this master is the one that ZooKeeper names as the founder.
async fn claim(node: &Node, seat: &Seat) -> io::Result<bool> {
    let Some((url, timeout)) = &seat.zk else { return Ok(true) };
    let path = gate_of(node)?.1.join(CLAIM_FILE);
    let own = blocking(node, move || {
        if !path.exists() {
            stout::fs::write_atomic(&path, crypto::random_secret()?.as_bytes())?;
        }
        std::fs::read_to_string(path)
    });
    let (own, group) = (own.await?, Group::start(node, founder_node(url), *timeout));
    let founder = group.name(own.clone()).await;
    let _ = group.leave().await;
    Ok(founder.map_err(io::Error::other)? == own)
}
