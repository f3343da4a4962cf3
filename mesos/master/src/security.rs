//! The master's part of the profiles.

use libprocess::{Node, NodeBuilder, Upid};
use mesos_access::Subject;
use mesos_auth::{Bundle, Role};
use mesos_daemon::security::Transport;
use mesos_daemon::security::gate::{Gate, Storage};
use mesos_daemon::security::{DaemonNode, Profile, covers};
use stout::flags::Presets;
use tracing::warn;

use crate::flags::LOG_DIRECTORY;
use crate::{Flags, access};

impl Flags {
    /// Sets the flags that follow from `--profile`.
    ///
    /// # Errors
    ///
    /// Fails if the master's files in `--security_dir` cannot be read.
    pub fn presets(flags: &mut Presets<'_>) -> Result<(), String> {
        let Some(mut profile) = Profile::apply(flags, Role::Master)? else { return Ok(()) };
        profile.enable(&["authenticate_agents", "authenticate_frameworks", "authenticate_http_frameworks"]);
        profile.set("credentials", &profile.file(Bundle::CREDENTIALS));
        profile.set("http_framework_authenticators", "basic");
        profile.set("authorizers", "local");
        profile.authenticate_with_zookeeper()
    }

    /// Returns the builder of a node for a master with these flags.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn node(&self) -> std::io::Result<NodeBuilder> {
        self.node_with(Transport::Configured)
    }

    /// Like [`node`](Self::node), with a choice of the transport.
    ///
    /// # Errors
    ///
    /// Fails if a flag, variable or file is invalid.
    pub fn node_with(&self, transport: Transport) -> std::io::Result<NodeBuilder> {
        let has_credentials = self.credentials.is_some() || self.authenticators != access::CRAM_MD5;
        let node = DaemonNode {
            transport,
            role: Role::Master,
            network: &self.network,
            port: self.port,
            access: &self.access,
            has_credentials,
            http_credentials: self.credentials.as_deref(),
            realms: access::realm_configs(self).collect(),
            configures_authentication: has_credentials
                || self.authenticate_agents
                || self.authenticate_frameworks,
            roles_by_realm: &[(access::SCHEDULER, access::SCHEDULER_ROLES)],
            storage: self.work_dir.clone().map(|work_dir| Storage { work_dir, state: LOG_DIRECTORY }),
        };
        node.builder().map(access::prepare)
    }
}

/// Returns the subject of a scheduler that has been admitted without a principal.
pub(crate) fn anonymous_scheduler(node: &Node) -> Subject {
    if Gate::of(node).is_some_and(|gate| gate.is_active()) { Subject::owner() } else { Subject::unknown() }
}

/// Returns whether an agent has a certificate, and that lacks its hostname.
pub(crate) fn is_hostname_unproven(node: &Node, agent: &Upid, hostname: &str) -> bool {
    let certificate = node.access_policy().and_then(|policy| policy.certificate(agent.address()));
    certificate.is_some_and(|certificate| !covers(&certificate, hostname))
}

/// Checks that an agent with a certificate registers under one of its names, because tasks are placed by hostname.
pub(crate) fn check_hostname(node: &Node, agent: &Upid, hostname: &str) -> Result<(), String> {
    if !is_hostname_unproven(node, agent, hostname) {
        return Ok(());
    }
    warn!(%agent, hostname, "rejecting an agent whose certificate lacks its hostname");
    Err(format!("The agent's certificate is not for the hostname '{hostname}'"))
}
