//! Finds all masters and log replicas in ZooKeeper.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use libprocess::Node;
use libprocess::http::Method;
use mesos_api::json;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{Group, GroupState, Member, ZooKeeperUrl};
use serde_json::Value;

use super::leader::{LeaderView, address_of};
use super::targets::client;
use crate::api::Api;
use crate::args::Doctor;
use crate::commands::doctor::within;
use crate::leader::Leader;

/// The group of the log replicas, under the path of the election.
const REPLICAS: &str = "log_replicas";

/// The advertised addresses of the live members. Both sets are empty without ZooKeeper.
#[derive(Default)]
pub(super) struct Members {
    pub(super) masters: BTreeSet<SocketAddr>,
    replicas: BTreeSet<SocketAddr>,
}

impl Members {
    pub(super) async fn discover(
        master: &Leader,
        leader: Option<&LeaderView>,
        args: &Doctor,
    ) -> anyhow::Result<Self> {
        let url = match master {
            Leader::Elected(url) => Some(url.clone()),
            Leader::At(_) | Leader::AnyOf(_) => {
                let address = leader.map_or(&master.named()[0], |leader| &leader.reached_at);
                within(args.timeout, url_in_flags(&client("master", address, args))).await?
            }
        };
        let Some(url) = url else { return Ok(Self::default()) };
        let node = Node::builder().start().await.context("cannot listen on the loopback address")?;
        let (candidates, replicas) = tokio::join!(
            read(&node, url.clone(), args.timeout),
            read(&node, url.child(REPLICAS), args.timeout)
        );
        node.shutdown().await;
        Ok(Self {
            masters: candidates?.iter().filter_map(master_address).collect(),
            replicas: replicas?.iter().filter_map(replica_address).collect(),
        })
    }

    /// Returns the replicas that are not part of a master, and report that they vote.
    pub(super) async fn voting_spare_replicas(&self, args: &Doctor) -> Vec<SocketAddr> {
        let mut voting = Vec::new();
        for replica in self.replicas.difference(&self.masters) {
            if within(args.timeout, is_voting(*replica, args.timeout)).await.unwrap_or(false) {
                voting.push(*replica);
            }
        }
        voting
    }
}

/// `mesos log replica` has neither TLS nor authentication, and no prefix for its metrics.
async fn is_voting(replica: SocketAddr, timeout: Duration) -> anyhow::Result<bool> {
    let address = format!("http://{replica}").parse().map_err(anyhow::Error::msg)?;
    let body = Api::new("replica", "", address, timeout).endpoint(Method::GET, "/metrics/snapshot").await?;
    let metrics: Value = serde_json::from_slice(&body)?;
    Ok(metrics.get("log/recovered").and_then(Value::as_f64) == Some(1.0))
}

/// Returns a master's `--zk`, without the credentials: the password is redacted, and reading needs none.
async fn url_in_flags(master: &Api) -> anyhow::Result<Option<ZooKeeperUrl>> {
    let response: Value = serde_json::from_slice(&master.endpoint(Method::GET, "/flags").await?)
        .context("the response of /flags is invalid")?;
    let Some(text) = response.pointer("/flags/zk").and_then(Value::as_str) else { return Ok(None) };
    let url: ZooKeeperUrl = text.parse().context("cannot use the master's --zk")?;
    Ok(Some(url.with_credentials(None)))
}

/// Returns the addresses of the live log replicas in a group.
pub(crate) async fn replicas_in(
    group: ZooKeeperUrl,
    timeout: Duration,
) -> anyhow::Result<BTreeSet<SocketAddr>> {
    let node = Node::builder().start().await.context("cannot listen on the loopback address")?;
    let replicas = read(&node, group, timeout).await;
    node.shutdown().await;
    Ok(replicas?.iter().filter_map(replica_address).collect())
}

/// Reads the members of a group once.
async fn read(node: &Node, url: ZooKeeperUrl, timeout: Duration) -> anyhow::Result<Arc<[Member]>> {
    let failed = format!("cannot read {url}");
    // With a shorter session timeout, the cause of a connection failure is known in time.
    let group = Group::start(node, url, timeout / 2);
    let (sender, mut states) = tokio::sync::watch::channel(GroupState::Unknown("no response".to_owned()));
    group.watch(move |state| drop(sender.send(state)));
    let settled = states.wait_for(|state| !matches!(state, GroupState::Unknown(_)));
    // After a timeout, the last state has the reason.
    drop(tokio::time::timeout(timeout, settled).await);
    let state = states.borrow().clone();
    group.leave().await.ok();
    match state {
        GroupState::Known(members) => Ok(members),
        GroupState::Unknown(reason) => Err(anyhow!(reason).context(failed)),
        GroupState::Failed(error) => Err(anyhow!(error).context(failed)),
    }
}

fn master_address(member: &Member) -> Option<SocketAddr> {
    let info: MasterInfo = json::v0::from_slice(&member.data).ok()?;
    address_of(info.pid())
}

fn replica_address(member: &Member) -> Option<SocketAddr> {
    address_of(std::str::from_utf8(&member.data).ok()?)
}
