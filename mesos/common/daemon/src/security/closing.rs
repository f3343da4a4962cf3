//! The routes that report whom a daemon admits, and with which `mesos security close` closes it while it runs.
//!
//! That command enrols each daemon while the cluster is still open, has it move its connections to TLS, and then closes it.

mod routes;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use libprocess::{Context, Node, Process};
use mesos_auth::Role;
use serde::{Deserialize, Serialize};

use super::gate::{Gate, Networks, Stage, Visitor};

/// The start of all paths here.
pub const PATH_PREFIX: &str = "/access/";
/// Returns an [`Access`].
pub const STATUS_PATH: &str = "/access/status";
/// Returns the [`Details`].
pub const DETAILS_PATH: &str = "/access/details";
/// Makes a master create the cluster's authority, and returns its directory.
pub const FOUND_PATH: &str = "/access/found";
/// Takes an [`Enrolment`].
pub const ENROL_PATH: &str = "/access/enrol";
/// Takes the [`Networks`] to trust in addition to `--trusted_networks`.
pub const TRUST_PATH: &str = "/access/trust";
/// Takes a [`Move`].
pub const MOVE_PATH: &str = "/access/move";
/// Closes a member.
pub const CLOSE_PATH: &str = "/access/close";
/// Opens a closed daemon again.
pub const REOPEN_PATH: &str = "/access/reopen";

/// Whom a daemon admits.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Access {
    /// The address that it advertises.
    pub address: SocketAddr,
    /// Its Unix user.
    pub user: String,
    /// Its role. Like the stage, that is `None` under the secure profile and the authentication flags of Mesos.
    pub role: Option<Role>,
    /// Its stage.
    pub stage: Option<Stage>,
    /// Whether it has a certificate of the cluster's authority.
    pub has_joined: bool,
    /// The value of `--trusted_networks`.
    pub trusted_networks: Networks,
    /// The networks that it trusts because of `mesos security close`.
    pub stored_networks: Networks,
}

impl Access {
    /// Describes the daemon on a node.
    #[must_use]
    pub fn of(node: &Node) -> Self {
        let gate = Gate::of(node);
        let (trusted_networks, stored_networks) =
            gate.map(|gate| gate.trusted_networks()).unwrap_or_default();
        Self {
            address: node.address(),
            user: mesos_os::user_name(),
            role: gate.map(|gate| gate.role()),
            stage: gate.map(|gate| gate.stage()),
            has_joined: gate.is_some_and(|gate| gate.membership().is_some()),
            trusted_networks,
            stored_networks,
        }
    }

    /// Returns both lists of trusted networks.
    #[must_use]
    pub fn networks(&self) -> [&Networks; 2] {
        [&self.trusted_networks, &self.stored_networks]
    }
}

/// What is needed to close a daemon safely.
#[derive(Debug, Serialize, Deserialize)]
pub struct Details {
    /// The directory for its certificate.
    pub directory: Option<PathBuf>,
    /// The time since it started.
    pub uptime: Duration,
    /// The revision of its policy, once it has joined.
    pub policy_revision: Option<u64>,
    /// The clients that it would admit only from a trusted network.
    pub visitors: Vec<Visitor>,
}

/// Asks an open daemon to join an authority.
#[derive(Serialize, Deserialize)]
pub struct Enrolment {
    /// The token.
    pub token: String,
}

impl std::fmt::Debug for Enrolment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Enrolment").finish_non_exhaustive()
    }
}

/// Asks a member to replace its connections to other members. Its links stay intact.
#[derive(Debug, Serialize, Deserialize)]
pub struct Move {
    /// The members that it must reach with TLS first.
    pub servers: Vec<SocketAddr>,
    /// Further members.
    pub agents: Vec<SocketAddr>,
}

/// Serves the routes.
///
/// # Errors
///
/// Fails if the node serves them already.
pub fn serve(node: &Node) -> io::Result<()> {
    node.spawn_as(PATH_PREFIX.trim_matches('/'), AccessProcess).map(drop).map_err(io::Error::other)
}

struct AccessProcess;

impl Process for AccessProcess {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        routes::install(cx);
    }
}
