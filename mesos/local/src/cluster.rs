//! Startup and shutdown of a cluster's nodes.

use std::future::Future;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use futures::future::{join_all, select_all};
use libprocess::{ActorFailure, Node, NodeBuilder};
use mesos_agent::{Agent, AgentFlags};
use mesos_daemon::flags::NetworkFlags;
use mesos_daemon::security::Transport;
use mesos_master::{Flags, Master};

use crate::capacity::{self, PORTS_BEGIN, PORTS_END};
use crate::helpers;

/// Size of each agent's own port range. It is reduced if there are too many agents for the available ports.
const PORTS_PER_AGENT: usize = 500;

/// The configuration of a cluster.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Options {
    /// The number of agents.
    pub agents: usize,
    /// The IP address that all nodes listen on.
    pub ip: IpAddr,
    /// The port of the master; 0 selects a free port. Agents always use free ports.
    pub port: u16,
    /// The parent directory of the master's and agents' work directories.
    pub work_dir: PathBuf,
    /// The resources of each agent, in the format of `--resources`. If `None`, each agent offers all of the
    /// machine's resources and its own port range.
    pub agent_resources: Option<String>,
    /// Flags of the master. Addresses and directories are overridden.
    pub master: Flags,
    /// Flags of each agent. Addresses and directories are overridden.
    pub agent: AgentFlags,
}

impl Options {
    /// Returns options for one agent, with free ports on the loopback address and minimal registration
    /// backoff.
    pub fn new(work_dir: impl Into<PathBuf>) -> Self {
        let agent = AgentFlags {
            registration_backoff_factor: Duration::from_millis(10),
            isolation: crate::os::ISOLATION.to_owned(),
            ..Default::default()
        };
        Self {
            agents: 1,
            ip: IpAddr::V4(Ipv4Addr::LOCALHOST),
            port: 0,
            work_dir: work_dir.into(),
            agent_resources: None,
            master: Flags::default(),
            agent,
        }
    }
}

/// An error starting a cluster.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// A node failed to bind its address.
    #[error("cannot listen on {address}")]
    Listen {
        /// The address.
        address: SocketAddr,
        /// The underlying error.
        source: std::io::Error,
    },
    /// The master failed to start.
    #[error("failed to start the master")]
    Master(#[source] mesos_master::StartError),
    /// The machine or process lacks the capacity for this many agents.
    #[error("{agents} agents are too many: at most {most} can run with {limit}")]
    NoRoom {
        /// The number of agents requested.
        agents: usize,
        /// The maximum number of agents.
        most: usize,
        /// A description of the limiting resource.
        limit: String,
    },
    /// The cluster was [stopped](Cluster::start_unless) during startup.
    #[error("the cluster was stopped during startup")]
    Stopped,
    /// An agent failed to start.
    #[error("failed to start agent {number}")]
    Agent {
        /// The number of the agent, starting at 1.
        number: usize,
        /// The underlying error.
        source: mesos_agent::StartError,
    },
    /// The flags ask for a guard that is invalid, or that such a cluster cannot enforce.
    #[error("invalid security settings")]
    Node(#[source] std::io::Error),
}

/// A running cluster. Dropping it without calling [`shutdown`](Self::shutdown) leaves its executors running.
#[derive(Debug)]
pub struct Cluster {
    master: Node,
    agents: Vec<(Node, Agent)>,
}

impl Cluster {
    /// Starts the master, then the agents.
    ///
    /// # Errors
    ///
    /// Fails if a daemon does not start. Daemons that were already started are stopped.
    pub async fn start(options: Options) -> Result<Self, StartError> {
        Self::start_unless(options, std::future::pending()).await
    }

    /// Starts the master, then the agents, unless `stop` resolves first. Cancellation is delayed by at most
    /// the startup time of one agent.
    ///
    /// # Errors
    ///
    /// Fails if a daemon does not start. Daemons that were already started are stopped.
    pub async fn start_unless(options: Options, stop: impl Future<Output = ()>) -> Result<Self, StartError> {
        capacity::check(options.agents)?;
        let mut stop = std::pin::pin!(stop);
        let network = network(&options.master.network, options.ip);
        let of_node = Flags { network, port: options.port, ..options.master.clone() };
        let master =
            listen(SocketAddr::new(options.ip, options.port), of_node.node_with(Transport::Plain)).await?;
        let mut flags = options.master.clone();
        flags.work_dir = Some(options.work_dir.join("master"));
        // Unless configured otherwise, the registry does not outlive the cluster.
        flags.registry.get_or_insert_with(|| "in_memory".to_owned());
        Master::start(&master, flags).map_err(StartError::Master)?;
        let mut cluster = Self { master, agents: Vec::new() };
        for number in 1..=options.agents {
            let started = match futures::poll!(stop.as_mut()) {
                std::task::Poll::Ready(()) => Err(StartError::Stopped),
                std::task::Poll::Pending => agent(&options, cluster.master(), number).await,
            };
            match started {
                Ok(agent) => cluster.agents.push(agent),
                Err(error) => {
                    cluster.kill().await;
                    return Err(error);
                }
            }
        }
        Ok(cluster)
    }

    /// Returns the address of the master.
    pub fn master(&self) -> SocketAddr {
        self.master.address()
    }

    /// Returns the addresses of the agents.
    pub fn agents(&self) -> Vec<SocketAddr> {
        self.agents.iter().map(|(node, _)| node.address()).collect()
    }

    /// Returns the default isolation that the agents cannot enforce on this host, and why.
    pub async fn unenforced(&self) -> Option<String> {
        self.agents.first()?.1.unenforced().await.ok()?
    }

    /// Shuts down the agents and their tasks, then the master. Tasks get their configured grace periods.
    ///
    /// # Cancel safety
    ///
    /// Once shutdown has started, the cluster is unusable, but [`kill`](Self::kill) can finish stopping it.
    pub async fn shutdown(&self) {
        let stops = self.agents.iter().map(|(node, agent)| async {
            agent.leave().await;
            node.shutdown().await;
        });
        join_all(stops).await;
        self.master.shutdown().await;
    }

    /// Stops everything immediately, killing tasks without a grace period.
    pub async fn kill(&self) {
        let stops = self.agents.iter().map(|(node, agent)| async {
            agent.kill().await;
            node.shutdown().await;
        });
        join_all(stops).await;
        self.master.shutdown().await;
    }

    /// Waits until an essential actor of the master or of an agent has failed.
    pub async fn essential_failure(&self) -> ActorFailure {
        let nodes = self.agents.iter().map(|(node, _)| node).chain([&self.master]);
        select_all(nodes.map(|node| Box::pin(node.essential_failure()))).await.0
    }

    /// Returns the master's node, on whose port other actors can serve too.
    #[must_use]
    pub fn master_node(&self) -> &Node {
        &self.master
    }
}

/// Replaces the addresses in a daemon's flags.
fn network(flags: &NetworkFlags, ip: IpAddr) -> NetworkFlags {
    NetworkFlags {
        ip: Some(ip),
        hostname_lookup: false,
        firewall_rules: flags.firewall_rules.clone(),
        http_idle_timeout: flags.http_idle_timeout,
        ..NetworkFlags::default()
    }
}

async fn listen(address: SocketAddr, builder: std::io::Result<NodeBuilder>) -> Result<Node, StartError> {
    let node = builder.map_err(StartError::Node)?.start().await;
    let node = node.map_err(|source| StartError::Listen { address, source })?;
    mesos_daemon::security::closing::serve(&node).map_err(StartError::Node)?;
    mesos_daemon::security::gate::publish_owner_credential(&node).map_err(StartError::Node)?;
    Ok(node)
}

async fn agent(options: &Options, master: SocketAddr, number: usize) -> Result<(Node, Agent), StartError> {
    let network = network(&options.agent.network, options.ip);
    let of_node = AgentFlags { network, port: 0, master: master.into(), ..options.agent.clone() };
    let node = listen(SocketAddr::new(options.ip, 0), of_node.node_with(Transport::Plain)).await?;
    let work_dir = options.work_dir.join(format!("agent-{number}"));
    // The port changes with each start, which requires a new agent ID. Recovery reports a link that remains.
    let _ = mesos_os::remove_alias(&work_dir.join("meta/slaves/latest"));
    let count = PORTS_PER_AGENT.min((PORTS_END - PORTS_BEGIN) / options.agents);
    let begin = PORTS_BEGIN + (number - 1) * count;
    let ports = format!("ports:[{begin}-{}]", begin + count - 1);
    let mut docker_store_dir = options.agent.docker_store_dir.clone();
    // Agents cannot share a store.
    if number > 1 && !docker_store_dir.is_empty() {
        docker_store_dir.as_mut_os_string().push(format!("-{number}"));
    }
    let flags = AgentFlags {
        docker_store_dir,
        master: master.into(),
        runtime_dir: work_dir.join("run"),
        resources: options.agent_resources.clone().or(Some(ports)),
        work_dir,
        ..options.agent.clone()
    };
    let started = Agent::start(&node, flags, helpers::parts()).await;
    match started {
        Ok(agent) => Ok((node, agent)),
        Err(source) => {
            node.shutdown().await;
            Err(StartError::Agent { number, source })
        }
    }
}
