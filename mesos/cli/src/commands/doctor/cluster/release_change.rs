//! The facts that matter when the cluster changes to another release.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::time::Duration;

use anyhow::Context as _;
use futures::StreamExt;
use libprocess::http::StatusCode;
use mesos_api::ext::v1::{SecretCall, secret_call};
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_frameworks::Framework;
use mesos_daemon::requests::encode;
use mesos_daemon::version::RELEASE;
use mesos_jobs::view::ServerStatus;
use mesos_jobs::{FRAMEWORK_LABEL, Spec, StoredJob};
use mesos_task_options::labels;
use openssl::ssl::{SslConnector, SslMethod, SslVerifyMode};
use openssl::x509::GeneralNameRef;
use serde_json::Value;

use super::{CONCURRENCY, Cluster, Daemon, ListedAgent};
use crate::api::Api;
use crate::args::job::Addresses;
use crate::args::{Doctor, EarlierRelease, Master};
use crate::commands::doctor::{Fact, reason};
use crate::commands::job::Client;
use crate::leader::Leader;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Direction {
    /// To the release of this command.
    Upgrade,
    Rollback(EarlierRelease),
}

pub(crate) struct ReleaseChange {
    pub(crate) direction: Direction,
    pub(crate) facts: Fact<Facts>,
}

#[derive(Default)]
pub(crate) struct Facts {
    /// The names of the frameworks that have tasks and do not checkpoint.
    pub(crate) unprotected_frameworks: Vec<String>,
    /// The hostnames of the agents with a task on a provider's volume.
    pub(crate) agents_with_csi_tasks: Vec<String>,
    /// The agents whose certificates lack their hostnames.
    pub(crate) unproven_agents: Vec<String>,
    /// Whether the leader has the secure profile of release 0.1.1.
    pub(crate) has_first_security_directory: bool,
    /// The number of stored secrets, before a rollback.
    pub(crate) secrets: usize,
    /// Before an upgrade: why this release would refuse the file of each job, or what it warns about.
    pub(crate) job_problems: BTreeMap<String, Result<Vec<String>, String>>,
    /// Before a rollback: the jobs, and whether their server waits for agents.
    pub(crate) stored_jobs: BTreeMap<String, StoredJob>,
    pub(crate) is_job_server_waiting: bool,
}

fn is_older(daemon: &Daemon) -> bool {
    let number = |release: &str| release.parse::<stout::Version>().ok();
    let version = daemon.observation.as_ref().and_then(|it| it.version.as_ref().ok());
    version.is_some_and(|version| version.release.as_deref().and_then(number) < number(RELEASE))
}

impl ReleaseChange {
    pub(super) async fn gather(cluster: &Cluster, master: &Leader, args: &Doctor) -> Option<Self> {
        let agents = &cluster.leader.as_ref().ok()?.agents;
        let direction = match args.rollback {
            Some(release) => Direction::Rollback(release),
            None if cluster.daemons.iter().any(is_older) => Direction::Upgrade,
            None => return None,
        };
        let settings =
            cluster.leading_daemon()?.observation.as_ref().and_then(|it| it.settings.as_ref().ok());
        let is_secure = settings.is_some_and(|it| it.flags.get("profile").is_some_and(|it| it == "secure"));
        let master = Master { master: master.clone(), timeout: args.timeout, login: args.login.clone() };
        let facts = async {
            let mut facts = Facts::default();
            let api = Api::master(&master).await?.leader().await?;
            let has_job_server = facts.read_tasks(&api).await?;
            if is_secure {
                facts.read_security(&api, direction, agents, args.timeout).await?;
            }
            if has_job_server || !args.job_server.is_empty() {
                let client = Client::at(&Addresses { server: args.job_server.clone() }, &master).await?;
                facts.read_jobs(&client, direction).await.context("cannot read the jobs")?;
            }
            Ok(facts)
        };
        Some(Self { direction, facts: facts.await.map_err(reason) })
    }
}

impl Facts {
    /// Returns whether a job server is registered.
    async fn read_tasks(&mut self, master: &Api) -> anyhow::Result<bool> {
        let frameworks =
            master.call_master(Call::get_frameworks()).await?.get_frameworks.unwrap_or_default().frameworks;
        let is_unprotected =
            |it: &&Framework| !it.framework_info.checkpoint() && !it.allocated_resources.is_empty();
        self.unprotected_frameworks =
            frameworks.iter().filter(is_unprotected).map(|it| it.framework_info.name.clone()).collect();
        for agent in master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents {
            if agent.allocated_resources.iter().any(|resource| resource.provider_id.is_some()) {
                self.agents_with_csi_tasks.push(agent.agent_info.hostname);
            }
        }
        Ok(frameworks.iter().any(|it| labels::has(it.framework_info.labels.as_ref(), FRAMEWORK_LABEL)))
    }

    async fn read_security(
        &mut self,
        master: &Api,
        direction: Direction,
        agents: &[ListedAgent],
        timeout: Duration,
    ) -> anyhow::Result<()> {
        // Other checks report the agents that do not respond.
        let is_unproven = async |agent: &ListedAgent| {
            let address = agent.address?;
            let names =
                tokio::task::spawn_blocking(move || certified_names(address, timeout)).await.ok()??;
            let hostname = agent.hostname.trim_end_matches('.');
            (!names.iter().any(|name| name.eq_ignore_ascii_case(hostname))).then(|| agent.name())
        };
        let names: Vec<_> =
            futures::stream::iter(agents).map(is_unproven).buffered(CONCURRENCY).collect().await;
        self.unproven_agents = names.into_iter().flatten().collect();
        // This route came with release 0.1.2.
        self.has_first_security_directory =
            master.probe(&master.url("/master/job-servers")).await == Some(StatusCode::NOT_FOUND);
        if direction != Direction::Upgrade && !self.has_first_security_directory {
            let list =
                SecretCall { r#type: Some(secret_call::Type::ListSecrets.into()), ..SecretCall::default() };
            self.secrets = master.call_secrets(&list).await?.secrets.len();
        }
        Ok(())
    }

    async fn read_jobs(&mut self, client: &Client, direction: Direction) -> anyhow::Result<()> {
        if direction != Direction::Upgrade {
            let mut state = mesos_jobs::State::default();
            state.replay(&client.backup().await?)?;
            self.stored_jobs = state.stored_jobs();
            let status: ServerStatus = client.get("server").await?;
            anyhow::ensure!(
                !status.is_checking_log,
                "the job server is still comparing its log with the master; try again in a moment"
            );
            self.is_job_server_waiting = status.waiting.is_some();
            return Ok(());
        }
        for job in client.get::<Vec<Value>>("jobs").await? {
            let name = job["name"].as_str().unwrap_or_default();
            let status: Value = client.get(&format!("jobs/{}", encode(name))).await?;
            let definition = status.get("full_spec").unwrap_or(&status["spec"]);
            let spec = serde_json::from_value::<Spec>(definition.clone()).map_err(|error| error.to_string());
            let checked =
                spec.and_then(|spec| spec.validate().map(|()| spec.warnings()).map_err(|it| it.to_string()));
            self.job_problems.insert(name.to_owned(), checked);
        }
        Ok(())
    }
}

/// Returns the hostnames and addresses in the certificate that a server presents. Nothing is sent to the server, so it
/// need not be trusted.
fn certified_names(address: SocketAddr, timeout: Duration) -> Option<Vec<String>> {
    let mut connector = SslConnector::builder(SslMethod::tls_client()).ok()?;
    connector.set_verify(SslVerifyMode::NONE);
    let socket = TcpStream::connect_timeout(&address, timeout).ok()?;
    socket.set_read_timeout(Some(timeout)).ok()?;
    let stream = connector.build().connect(&address.ip().to_string(), socket).ok()?;
    let ip = |bytes: &[u8]| {
        <[u8; 4]>::try_from(bytes).map(IpAddr::from).or(<[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()
    };
    let text = |name: &GeneralNameRef| {
        name.dnsname().map(str::to_owned).or_else(|| Some(ip(name.ipaddress()?)?.to_string()))
    };
    Some(stream.ssl().peer_certificate()?.subject_alt_names()?.iter().filter_map(text).collect())
}
