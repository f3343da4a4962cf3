//! The handle to a running master.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;

use libprocess::http::Client;
use libprocess::{Future, FutureError, Node, NodeBuilder, Pid, Promise, Upid};
use mesos_access::{Action, Object};
use mesos_api::v1::{Address, MasterInfo, master_info};
use mesos_auth::Role;
use mesos_cluster::{Cluster, Snapshot};
use mesos_coordination::MasterContender;
use mesos_daemon::access::AccessError;
use mesos_daemon::files::Access;
use mesos_daemon::logging::{Verbosity, log_file_path};
use mesos_daemon::security::sync::Synchronizer;
use mesos_daemon::version::MESOS_VERSION;
use mesos_modules::ModuleError;
use mesos_registry::MASTER_CAPABILITIES;

use crate::allocation::Allocation;
use crate::clients::Clients;
use crate::components::Components;
use crate::flags::Flags;
use crate::metrics::{Metrics, connected_agents};
use crate::observer::PingSettings;
use crate::observers::Observers;
use crate::peers::Peers;
use crate::process::{MASTER_ID, MasterProcess};
use crate::reachability::Reachability;
use crate::registry_writer::RegistryWriter;
use crate::renderer::StateRenderer;
use crate::replies::Replies;
use crate::reregistration::Decoders;
use crate::steps::Steps;
use crate::subscribers::Subscribers;
use crate::throttle::Throttle;
use crate::view::Identity;
use crate::views::Views;

/// A running master.
///
/// Dropping the handle does not stop the master. It terminates on [`Master::stop`], when its node shuts down,
/// or on a fatal error.
pub struct Master {
    pid: Pid<MasterProcess>,
    info: MasterInfo,
    contender: Arc<dyn MasterContender>,
    terminated: Future<()>,
}

/// An error that prevents a master from starting.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// The node already has a master or is shutting down.
    #[error("failed to start a master at {address}")]
    #[non_exhaustive]
    Spawn {
        /// The node's address.
        address: std::net::SocketAddr,
        /// The underlying error.
        source: libprocess::SpawnError,
    },
    /// Authentication or authorization cannot be set up as configured.
    #[error(transparent)]
    Access(#[from] AccessError),
    /// A module failed to load.
    #[error("invalid module configuration")]
    Module(#[from] ModuleError),
}

impl Master {
    /// Configures a node to host a master. The master then serves paths that name no process, and the node's
    /// built-in endpoints require the same authentication as the master's read-only and read-write endpoints.
    /// The node is [simplex](NodeBuilder::simplex), so that no missed heartbeat breaks a link and ends tasks.
    pub fn prepare(node: NodeBuilder) -> NodeBuilder {
        crate::access::prepare(node.simplex().dedicated_workers())
    }

    /// Starts a master on a [prepared](Master::prepare) node, as the process `master`.
    ///
    /// # Errors
    ///
    /// Fails if the node already has a master or is shutting down, or if authentication cannot be set up as
    /// configured.
    pub fn start(node: &Node, flags: Flags) -> Result<Self, StartError> {
        let components = Components::new(node, &flags, Verbosity::default())?;
        Self::start_with(node, flags, components)
    }

    /// Starts a master with custom components.
    ///
    /// # Errors
    ///
    /// Fails like [`Master::start`].
    pub fn start_with(node: &Node, flags: Flags, components: Components) -> Result<Self, StartError> {
        let Components {
            authorizer,
            authenticator,
            allocator,
            election,
            registrar,
            replica_failed,
            files,
            logging,
            id,
            seed,
            stream_bytes_max,
            render_cache_bytes_max,
        } = components;
        let contender = Arc::clone(&election.contender);
        if let Some(log) = log_file_path(&flags.logging, "mesos-master") {
            let access = Access { action: Action::AccessMesosLog, object: Object::any() };
            files.attach("/master/log", log, Some(access));
        }
        let synchronizer = Synchronizer::start(node, &flags.access, Role::Master)?;
        if let Some(synchronizer) = &synchronizer {
            synchronizer.follow(Arc::clone(&election.detector));
        }
        let pid = Upid::new(MASTER_ID, node.address());
        let info = describe(node, &pid, &flags, id);
        let renderer = StateRenderer::start(node, render_cache_bytes_max);
        let promise = Promise::new();
        let terminated = promise.future();
        let process = MasterProcess {
            cluster: Cluster::new(flags.options(info.clone(), seed)),
            peers: Peers::new(),
            reachability: Reachability::default(),
            clients: Clients::new(authenticator),
            throttle: Throttle::new(node.clock(), flags.rate_limits()),
            subscribers: Subscribers::default(),
            observers: Observers::new(PingSettings {
                timeout: flags.agent_ping_timeout,
                timeouts_max: flags.max_agent_ping_timeouts,
            }),
            allocation: Allocation::new(allocator, seed),
            decoders: Decoders::default(),
            election,
            registry: RegistryWriter::new(registrar),
            authorizer,
            files,
            logging,
            feature_inference: Default::default(),
            drain_lock: Default::default(),
            client: match node.tls() {
                Some(tls) => Client::builder().tls(tls).build(),
                None => mesos_daemon::security::client_of(node),
            },
            metrics: Metrics::default(),
            history: None,
            requests: Replies::default(),
            stream_bytes_max,
            views: Views::default(),
            steps: Steps::default(),
            terminated: Some(promise),
            identity: Arc::new(Identity {
                info: info.clone(),
                start_time: node.now(),
                role_whitelist: flags.role_whitelist(),
                security: synchronizer.as_ref().and_then(Synchronizer::secure_directory).cloned(),
                renderer: renderer.clone(),
                flags,
            }),
        };
        let pid = node.spawn_as(MASTER_ID, process).map_err(|source| {
            renderer.terminate();
            StartError::Spawn { address: node.address(), source }
        })?;
        if let Some(synchronizer) = synchronizer {
            let master = pid.clone();
            synchronizer.pace_by(Box::new(move || Box::pin(connected_agents(master.clone()))));
        }
        if let Some(failed) = replica_failed {
            crate::registry::watch(failed, &pid);
        }
        Ok(Self { pid, info, contender, terminated })
    }

    /// Returns the `MasterInfo` that the master sends to schedulers and agents.
    #[must_use]
    pub fn info(&self) -> &MasterInfo {
        &self.info
    }

    /// Returns the address of the master actor.
    #[must_use]
    pub fn upid(&self) -> &Upid {
        self.pid.upid()
    }

    /// Returns a snapshot of the current cluster state.
    ///
    /// The future fails if the master has terminated.
    #[must_use]
    pub fn snapshot(&self) -> Future<Arc<Snapshot>> {
        self.pid.ask(|master, _cx| master.cluster.snapshot())
    }

    /// Returns a function whose future completes once the master's actor has handled its queued messages.
    pub fn pinger(&self) -> impl Fn() -> Future<()> + Send + use<> {
        let pid = self.pid.clone();
        move || pid.ask(|_master, _cx| ())
    }

    /// Waits for the master to terminate.
    ///
    /// # Errors
    ///
    /// Returns the reason if the master terminated because of a fatal error.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn wait(&mut self) -> Result<(), String> {
        match (&mut self.terminated).await {
            Err(FutureError::Failed(reason)) => Err(reason.to_string()),
            // The master was stopped on request, or its error was already returned.
            Ok(()) | Err(_) => Ok(()),
        }
    }

    /// Stops the master and then withdraws from the election, so that another master takes over immediately.
    /// Agents and schedulers see their links break.
    pub async fn stop(&self) {
        self.pid.terminate();
        // Errors are harmless: the actor has terminated either way, and a candidacy that cannot be withdrawn
        // expires with its session.
        let _ = self.pid.wait().await;
        let _ = self.contender.withdraw().await;
    }
}

impl fmt::Debug for Master {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Master").field("pid", &self.pid).field("info", &self.info).finish_non_exhaustive()
    }
}

/// Builds this master's `MasterInfo`.
fn describe(node: &Node, pid: &Upid, flags: &Flags, id: String) -> MasterInfo {
    let address = node.address();
    let hostname = node.hostname().to_owned();
    MasterInfo {
        id,
        ip: ip_as_number(address.ip()),
        port: u32::from(address.port()),
        pid: Some(pid.to_string()),
        hostname: Some(hostname.clone()),
        version: Some(MESOS_VERSION.to_owned()),
        address: Some(Address {
            hostname: Some(hostname),
            ip: Some(address.ip().to_string()),
            port: i32::from(address.port()),
        }),
        domain: flags.domain(),
        capabilities: MASTER_CAPABILITIES
            .map(|it| master_info::Capability { r#type: Some(it as i32) })
            .into(),
    }
}

/// Returns the network-order IPv4 address interpreted as a little-endian number, so 127.0.0.1 is 16777343.
/// Returns 0 for an IPv6 address that is not IPv4-mapped.
fn ip_as_number(ip: IpAddr) -> u32 {
    match ip {
        IpAddr::V4(ip) => u32::from_le_bytes(ip.octets()),
        IpAddr::V6(ip) => ip.to_ipv4_mapped().map_or(0, |ip| u32::from_le_bytes(ip.octets())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ip_number_matches_mesos() {
        assert_eq!(ip_as_number([127, 0, 0, 1].into()), 16_777_343);
    }
}
