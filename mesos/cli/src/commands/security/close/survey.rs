//! Finds the daemons of the cluster, and their clients.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use futures::StreamExt;
use libprocess::Upid;
use libprocess::http::StatusCode;
use mesos_auth::Role;
use mesos_coordination::ZooKeeperUrl;
use mesos_daemon::network::is_on_this_machine;
use mesos_daemon::security::closing::{Access, DETAILS_PATH, Details, STATUS_PATH};
use mesos_daemon::security::gate::{Activity, Stage};
use mesos_job_server::DEFAULT_PORT;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::obstacles::Obstacle;
use super::remote::{Refusal, Remote, Target};
use crate::args::security::close::Close;
use crate::commands::doctor::replicas_in;
use crate::commands::security::check::daemon_kind;
use crate::leader::Leader;

pub(super) const CONCURRENCY: usize = 32;
const SEARCH_TIMEOUT: Duration = Duration::from_secs(2);

/// The groups of the log replicas, under the paths of the elections.
const MASTER_REPLICAS: &str = "log_replicas";
const JOB_REPLICAS: &str = "job_replicas";

/// A daemon that is closed, or can be.
pub(super) struct Daemon {
    pub(super) role: Role,
    pub(super) access: Access,
    pub(super) details: Details,
    /// When it reported them.
    pub(super) queried_at: Instant,
}

impl Daemon {
    pub(super) fn name(&self) -> String {
        format!("{} {}", daemon_kind(self.role), self.access.address)
    }

    pub(super) fn target(&self) -> Target {
        Target { authority: self.access.address.to_string(), has_joined: self.access.has_joined }
    }

    pub(super) fn is_open(&self) -> bool {
        self.access.stage != Some(Stage::Closed)
    }

    async fn examine(remote: &Remote, role: Role, authority: &str) -> Result<Self, Obstacle> {
        let obstacle =
            |problem: &str, fix| Obstacle::new(format!("{} {authority}", daemon_kind(role)), problem, fix);
        let unreachable = |error: anyhow::Error| match error.downcast_ref() {
            Some(Refusal { status: StatusCode::NOT_FOUND, .. }) => obstacle(
                "it runs Apache Mesos or an earlier release, which cannot join",
                "upgrade it, or list it in --trusted-networks and pass --force",
            ),
            Some(Refusal { status: StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN, .. }) => obstacle(
                "it admits neither this machine nor this master",
                "if it is closed, restart it with --join; if its flags authenticate, leave it as it is",
            ),
            _ => obstacle(
                &format!("it cannot be queried: {error:#}"),
                "start it, or make it reachable; under --profile=secure it needs no closing",
            ),
        };
        let access = status(remote, authority).await.map_err(unreachable)?;
        match access.stage {
            Some(Stage::Open) => {
                return Err(obstacle("it has --profile=open", "restart it without that flag"));
            }
            None => {
                return Err(obstacle(
                    "its authentication flags or --profile=secure decide whom it admits",
                    "keep them and secure the other daemons in the same way, or restart it without them",
                ));
            }
            Some(_) if access.role != Some(role) => {
                return Err(obstacle("it is another kind of daemon", "check --master and --job-server"));
            }
            Some(Stage::Closed | Stage::Inherited) => {}
        }
        let target = Target { authority: authority.to_owned(), has_joined: access.has_joined };
        let details = remote.get(&target, DETAILS_PATH).await.map_err(unreachable)?;
        Ok(Self { role, access, details, queried_at: Instant::now() })
    }
}

/// A closed daemon on another machine responds only with TLS.
async fn status(remote: &Remote, authority: &str) -> Result<Access> {
    let target = Target::plain(&authority);
    match remote.get(&target, STATUS_PATH).await {
        Err(error) if remote.is_member() && error.is::<Refusal>() => {
            remote.get(&Target { has_joined: true, ..target }, STATUS_PATH).await.map_err(|_| error)
        }
        result => result,
    }
}

pub(super) struct Cluster {
    /// The first is the master on this machine.
    pub(super) daemons: Vec<Daemon>,
    /// The daemons that cannot be closed, and why.
    pub(super) unusable: Vec<Obstacle>,
    /// The names of the frameworks that receive messages, by their address.
    pub(super) drivers: BTreeMap<SocketAddr, String>,
}

impl Cluster {
    pub(super) async fn survey(remote: &mut Remote, args: &Close) -> Result<Self> {
        let own = own_master(remote, &args.master.master).await?;
        if let Some(directory) = own.details.directory.as_ref().filter(|_| own.access.has_joined) {
            remote.act_as_master(directory)?;
        }
        let mut cluster = Self { daemons: vec![own], unusable: Vec::new(), drivers: BTreeMap::new() };
        cluster.add_replicas(remote, Role::Master).await?;
        let leader = cluster.leader(remote).await?;
        cluster.add_agents(remote, &leader).await?;

        let listed: Value =
            remote.get(&leader, "/master/job-servers").await.context("cannot list the job servers")?;
        let urls = items(&listed["job_servers"]).filter_map(|it| it["url"].as_str()?.split('/').nth(2));
        let named = args.job_server.iter().map(crate::address::Address::authority);
        cluster.add(remote, Role::Framework, urls.chain(named).map(str::to_owned).collect()).await;
        cluster.add_idle_job_servers(remote).await;
        cluster.add_replicas(remote, Role::Framework).await?;

        let listed: Value =
            remote.get(&leader, "/master/frameworks").await.context("cannot list the frameworks")?;
        let drivers = items(&listed["frameworks"])
            .filter_map(|it| Some((address_of(it)?, it["name"].as_str()?.to_owned())));
        cluster.drivers = drivers.collect();
        Ok(cluster)
    }

    pub(super) fn with_role(&self, role: Role) -> impl Iterator<Item = &Daemon> {
        self.daemons.iter().filter(move |daemon| daemon.role == role)
    }

    pub(super) fn open(&self) -> impl Iterator<Item = &Daemon> {
        self.daemons.iter().filter(|daemon| daemon.is_open())
    }

    async fn add(&mut self, remote: &Remote, role: Role, mut authorities: BTreeSet<String>) {
        let mut known: BTreeSet<_> = self.daemons.iter().map(|daemon| daemon.access.address).collect();
        authorities.retain(|it| !it.parse().is_ok_and(|address: SocketAddr| known.contains(&address)));
        let examined = futures::stream::iter(&authorities).map(|it| Daemon::examine(remote, role, it));
        for result in examined.buffered(CONCURRENCY).collect::<Vec<_>>().await {
            match result {
                Ok(daemon) if known.insert(daemon.access.address) => self.daemons.push(daemon),
                Err(obstacle) if !self.unusable.contains(&obstacle) => self.unusable.push(obstacle),
                Ok(_) | Err(_) => {}
            }
        }
    }

    /// A job server without jobs may not be registered, so this tries its default port on the masters' machines, and on
    /// those of the other daemons that use a master.
    async fn add_idle_job_servers(&mut self, remote: &Remote) {
        let ips = |role| self.with_role(role).map(|daemon| daemon.access.address.ip());
        let agents: BTreeSet<_> = ips(Role::Agent).collect();
        let visitors = self.with_role(Role::Master).flat_map(|master| &master.details.visitors);
        let others = visitors.filter(|it| it.activity == Activity::Daemon && !agents.contains(&it.ip));
        let machines: BTreeSet<_> = ips(Role::Master).chain(others.map(|visitor| visitor.ip)).collect();
        let mut found = BTreeSet::new();
        for authority in machines.into_iter().map(|ip| SocketAddr::new(ip, DEFAULT_PORT).to_string()) {
            let access = timeout(SEARCH_TIMEOUT, status(remote, &authority)).await;
            if access.is_ok_and(|it| it.is_ok_and(|access| access.role == Some(Role::Framework))) {
                found.insert(authority);
            }
        }
        self.add(remote, Role::Framework, found).await;
    }

    /// Adds the daemons that share a log with the known ones.
    async fn add_replicas(&mut self, remote: &Remote, role: Role) -> Result<()> {
        let (path, group) =
            if role == Role::Master { ("/flags", MASTER_REPLICAS) } else { ("/jobs/flags", JOB_REPLICAS) };
        let mut quorums = BTreeMap::new();
        for daemon in self.with_role(role) {
            let response: Value = remote.get(&daemon.target(), path).await.with_context(|| daemon.name())?;
            let flag = |name: &str| response["flags"][name].as_str();
            let quorum = flag("quorum").and_then(|quorum| quorum.parse::<usize>().ok()).unwrap_or(1);
            quorums.extend(flag("zk").map(|url| (url.to_owned(), quorum)));
        }
        for (url, quorum) in quorums {
            // The password is redacted, and reading needs none.
            let url =
                url.parse::<ZooKeeperUrl>().context("cannot use a daemon's --zk")?.with_credentials(None);
            let replicas = replicas_in(url.child(group), remote.timeout).await?;
            let expected = (2 * quorum).saturating_sub(1);
            if replicas.len() < expected {
                let problem =
                    format!("only {} of {expected} run, and the others could not return", replicas.len());
                self.unusable.push(Obstacle::new(
                    format!("the {}s of {url}", daemon_kind(role)),
                    &problem,
                    "start them",
                ));
            }
            self.add(remote, role, replicas.iter().map(ToString::to_string).collect()).await;
        }
        Ok(())
    }

    /// The other masters redirect.
    async fn leader(&self, remote: &Remote) -> Result<Target> {
        for master in self.with_role(Role::Master) {
            if remote.get::<Value>(&master.target(), "/master/weights").await.is_ok() {
                return Ok(master.target());
            }
        }
        super::report(&self.unusable);
        bail!("none of the masters that can be closed leads; nothing was changed")
    }

    async fn add_agents(&mut self, remote: &Remote, leader: &Target) -> Result<()> {
        let listed: Value = remote.get(leader, "/master/slaves").await.context("cannot list the agents")?;
        let addresses = items(&listed["slaves"]).filter_map(address_of);
        self.add(remote, Role::Agent, addresses.map(|address| address.to_string()).collect()).await;

        let call = json!({ "type": "LIST_ABSENT_AGENTS" });
        let listed: Value =
            remote.post(leader, "/api/ext/v1", &call).await.context("cannot list the absent agents")?;
        for agent in items(&listed["list_absent_agents"]["agents"]).filter(|agent| agent["state"] != "GONE") {
            let name = agent["hostname"].as_str().or(agent["agent_id"]["value"].as_str()).unwrap_or_default();
            self.unusable.push(Obstacle::new(
                format!("agent {name}"),
                "it is not registered, and could not return",
                "start it, or mark it with 'mesos agents gone'",
            ));
        }
        Ok(())
    }
}

/// Returns the master that runs on this machine, of those that `--master` names or that are in its ZooKeeper.
async fn own_master(remote: &Remote, master: &Leader) -> Result<Daemon> {
    let mut candidates = Vec::new();
    if let Leader::Elected(url) = master {
        candidates.extend(replicas_in(url.child(MASTER_REPLICAS), remote.timeout).await?);
    }
    for address in master.named() {
        let resolved = libprocess::resolve(address.authority()).await;
        candidates.extend(resolved.with_context(|| format!("cannot resolve {address} (--master)"))?);
    }
    let mut failure = None;
    for address in candidates.into_iter().filter(|address| is_on_this_machine(address.ip())) {
        match Daemon::examine(remote, Role::Master, &address.to_string()).await {
            Ok(daemon) => return Ok(daemon),
            Err(obstacle) => failure = Some(obstacle),
        }
    }
    super::report(failure.as_slice());
    bail!(
        "found no master to close on this machine; run this command on a master's machine, and name that master with --master"
    )
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn address_of(listed: &Value) -> Option<SocketAddr> {
    listed["pid"].as_str()?.parse::<Upid>().ok().map(|pid| pid.address())
}
