//! The handle of a running server.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::Shared;
use libprocess::http::Certificate;
use libprocess::{Failure, Future, Node, Pid, Promise};
use mesos_api::v1::FrameworkInfo;
use mesos_coordination::{Election, MasterContender};
use mesos_job_api::view::AgentWait;
use mesos_job_api::{Change, Rollout, Spec};
use mesos_jobs::{Entry, Error, Scheduler};
use mesos_log::{Log, Stall};
use mesos_modules::AccessModules;
use stout::Time;

use crate::api::{self, Api};
use crate::metrics::Gauges;
use crate::process::ServerProcess;
use crate::{Connector, Flags, InventoryReader, access};

/// The longest time for which a request waits for a new list of agents.
const AGENTS_TIMEOUT: Duration = Duration::from_secs(5);

/// The same for the comparison of a lost log with the master, which may first wait 15 seconds for absent agents.
const LOG_CHECK_TIMEOUT: Duration = Duration::from_secs(20);

/// The same for the verdict on a drain, which must arrive within the master's five seconds.
const DRAIN_AGENTS_TIMEOUT: Duration = Duration::from_secs(3);

/// What a server depends on. [`Flags::parts`] returns the usual ones.
pub struct Parts {
    /// Identifies this run of the server in the election.
    pub id: String,
    /// The framework's name, default user, principal and URL.
    pub framework: FrameworkInfo,
    /// This server's replica.
    pub log: Log,
    /// The election among the servers.
    pub election: Election,
    /// Enters the election again after a withdrawal. `None` if no other server can lead.
    pub rejoin: Option<Box<dyn FnMut() -> Election + Send>>,
    /// Connects to the master.
    pub connector: Connector,
    /// Reads the master's inventory.
    pub inventory: InventoryReader,
    /// Whether the agents start and end with the server, so that no task in the log is running at its start.
    pub has_own_agents: bool,
}

/// Why a request did not succeed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// This server is not the leader. Has the leader's address if it is known.
    Standby(Option<SocketAddr>),
    /// The model rejected the request.
    Invalid(Error),
    /// The disk of the only server does not respond, so no change can be stored.
    Stalled(Stall),
    /// The server stopped, and the change may or may not be stored.
    Interrupted,
}

/// A running job server. Clones refer to the same one.
#[derive(Clone)]
pub struct Server {
    pid: Pid<ServerProcess>,
    contender: Arc<dyn MasterContender>,
    failure: Shared<Future<String>>,
}

impl Server {
    pub(crate) fn node(&self) -> &Node {
        self.pid.node()
    }

    /// Starts a server, with its API under `/jobs` on the node's port.
    ///
    /// # Errors
    ///
    /// Fails if a flag or file is invalid, or the node already has a job server.
    pub fn start(node: &Node, flags: &Flags) -> Result<Self, Failure> {
        Self::start_with_modules(node, flags, AccessModules::default())
    }

    /// Like [`start`](Self::start), with the modules that [`Flags::load_modules`] has returned.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_with_modules(node: &Node, flags: &Flags, modules: AccessModules) -> Result<Self, Failure> {
        Self::start_serving(node, flags, modules, false)
    }

    /// Like [`start`](Self::start), for a cluster whose agents run in this process and get new IDs at each start.
    ///
    /// # Errors
    ///
    /// See [`start`](Self::start).
    pub fn start_embedded(node: &Node, flags: &Flags) -> Result<Self, Failure> {
        Self::start_serving(node, flags, AccessModules::default(), true)
    }

    fn start_serving(
        node: &Node,
        flags: &Flags,
        modules: AccessModules,
        has_own_agents: bool,
    ) -> Result<Self, Failure> {
        let authorizer = access::guard(node, flags, modules)?;
        access::synchronize(node, flags)?;
        let server = Self::start_with(node, Parts { has_own_agents, ..flags.parts(node)? });
        let (flags, gauges) = (Arc::new(flags.clone()), Arc::default());
        node.spawn_as(api::ID, Api { server: server.clone(), authorizer, flags, gauges })?;
        Ok(server)
    }

    /// Starts a server without an HTTP API.
    pub fn start_with(node: &Node, parts: Parts) -> Self {
        let (promise, failure) = Promise::pair();
        let contender = Arc::clone(&parts.election.contender);
        let process = ServerProcess::new(parts, Gauges::new(node.metrics().clone()), promise);
        Self { pid: node.spawn(process), contender, failure: FutureExt::shared(failure) }
    }

    /// Changes a job, and returns when a quorum has stored the change.
    ///
    /// # Errors
    ///
    /// See [`Rejection`].
    pub async fn change(
        &self,
        name: String,
        change: Change,
        allowed: impl Fn(&Spec) -> bool + Send + 'static,
    ) -> Result<Rollout, Rejection> {
        self.change_by(None, name, change, allowed).await
    }

    pub(crate) async fn change_by(
        &self,
        author: Option<String>,
        name: String,
        change: Change,
        allowed: impl Fn(&Spec) -> bool + Send + 'static,
    ) -> Result<Rollout, Rejection> {
        self.read_agents_for(name.clone(), change.clone()).await;
        let changed = self.pid.ask(move |server, cx| server.change(cx, author, &name, change, &allowed));
        let (rollout, stored) = changed.await.unwrap_or(Err(Rejection::Standby(None)))?;
        stored.await.map(|()| rollout).map_err(|_| Rejection::Interrupted)
    }

    /// Returns when the leader knows the agents and their tasks well enough to judge a change, or has tried to.
    pub(crate) async fn read_agents_for(&self, name: String, change: Change) {
        if let Change::Apply { spec, .. } = &change {
            let spec = Arc::clone(spec);
            let _ =
                self.pid.ask_future(move |server, cx| server.check_log(cx, LOG_CHECK_TIMEOUT, &spec)).await;
        }
        let request = move |jobs: &mut Scheduler, now| jobs.request_agents_for(&name, &change, now);
        // If the leader stops meanwhile, the change says so.
        let _ = self.pid.ask_future(move |server, cx| server.read_agents(cx, AGENTS_TIMEOUT, request)).await;
    }

    /// Waits for the leader to compare its log with the master, and returns whether it has.
    pub(crate) async fn retry_log_check(&self) -> bool {
        let _ = self.pid.ask_future(|server, cx| server.retry_log_check(cx, LOG_CHECK_TIMEOUT)).await;
        self.read(|jobs, _| Ok(!jobs.may_lack_tasks())).await.unwrap_or(false)
    }

    /// Returns when the leader knows whether a drain holds the master's lock, or has tried to find out.
    pub(crate) async fn read_agents_for_drain(&self, agents: Vec<String>) {
        // If the leader stops meanwhile, the verdict says so.
        let request = self.pid.ask(move |server, cx| {
            let mut requested_at = None;
            let read = server.read_agents(cx, DRAIN_AGENTS_TIMEOUT, |jobs, now| {
                requested_at = jobs.request_agents_for_drain(&agents, now).then_some(now);
                requested_at.is_some()
            });
            requested_at.map(|time| (time, read))
        });
        if let Ok(Some((requested_at, read))) = request.await {
            let _ = read.await;
            let _ = self.pid.ask(move |server, _| server.end_wait_for_drain_lock(requested_at)).await;
        }
    }

    /// Ends the wait for absent agents, and returns what was awaited once a quorum has stored that.
    pub(crate) async fn stop_waiting(&self) -> Result<Option<AgentWait>, Rejection> {
        let (wait, stored) =
            self.pid.ask(ServerProcess::stop_waiting).await.unwrap_or(Err(Rejection::Standby(None)))?;
        stored.await.map(|()| wait).map_err(|_| Rejection::Interrupted)
    }

    /// Returns a copy of the log as one entry, once a quorum has confirmed that this server still leads.
    ///
    /// # Errors
    ///
    /// See [`Rejection`].
    pub async fn backup(&self, allowed: impl Fn(&Spec) -> bool + Send + 'static) -> Result<Entry, Rejection> {
        let copied = self.pid.ask(move |server, cx| {
            let entry = server.scheduler()?.backup(&allowed, cx.now()).map_err(Rejection::Invalid)?;
            Ok((entry, server.next_write(cx)))
        });
        let (entry, stored) = copied.await.unwrap_or(Err(Rejection::Standby(None)))?;
        stored.await.map(|()| entry).map_err(|_| Rejection::Standby(None))
    }

    /// Reads the leader's state.
    ///
    /// # Errors
    ///
    /// Fails on a standby, or with the error of `read`.
    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Scheduler, Time) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Rejection> {
        let reply =
            self.pid.ask(|server, cx| read(server.scheduler()?, cx.now()).map_err(Rejection::Invalid));
        reply.await.unwrap_or(Err(Rejection::Standby(None)))
    }

    /// Returns the changes of the DNS records after a position, as JSON. Without any, it waits up to 20 seconds.
    pub(crate) async fn discovery(
        &self,
        position: String,
        report: Option<mesos_discovery::DeadPorts>,
        sender: Option<Arc<Certificate>>,
    ) -> Result<Bytes, Rejection> {
        let after = position.clone();
        let changed = self.pid.ask(move |server, cx| {
            if let Some(report) = report {
                server.report_dead_ports(cx, report, sender.as_deref());
            }
            Ok(server.publisher()?.wait(&after))
        });
        // If the leader stops meanwhile, the next request says so.
        let _ = changed.await.unwrap_or(Err(Rejection::Standby(None)))?.await;
        let read = self.pid.ask(move |server, _cx| server.publisher()?.read(&position));
        read.await.unwrap_or(Err(Rejection::Standby(None)))
    }

    /// Returns a function whose future completes once the server's actor has handled its queued messages.
    pub fn pinger(&self) -> impl Fn() -> Future<()> + Send + use<> {
        let pid = self.pid.clone();
        move || pid.ask(|_server, _cx| ())
    }

    /// Completes with the reason when the server stops, for example after it lost the election.
    pub async fn failed(&self) -> String {
        self.failure.clone().await.unwrap_or_else(|_| "the server has stopped".to_owned())
    }

    /// Stops the server, so that a standby takes over at once. Tasks keep running.
    pub async fn stop(&self) {
        let latest = self.pid.ask(|server, _cx| server.contender()).await;
        let contender = latest.unwrap_or_else(|_| Arc::clone(&self.contender));
        self.pid.terminate();
        // Both fail only if the node is already shutting down.
        let _ = self.pid.wait().await;
        let _ = contender.withdraw().await;
    }
}
