//! Who may use a daemon that has neither the secure profile nor the authentication flags of Mesos.
//!
//! A closed daemon admits four kinds of clients: its owners on this machine, the addresses in `--trusted_networks`, the
//! members of the cluster's authority, and its own executors. The first two act without a principal and may do
//! everything. A request with a credential is judged by that alone.
//!
//! A daemon can become a member, and can be closed, while it runs.

mod authorizer;
mod caller;
mod executors;
mod membership;
mod messages;
mod networks;
mod owner_credential;
mod requests;
mod stage;
mod transition;
mod visitors;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

pub(crate) use authorizer::GateAuthorizer;
pub use caller::{Caller, Ends};
pub use executors::{Executors, SenderLease};
use libprocess::Node;
use libprocess::http::Authenticator;
pub use membership::Membership;
use mesos_auth::{Bundle, Role};
use messages::PlainPeers;
pub use networks::Networks;
use owner_credential::OwnerCredential;
pub(super) use owner_credential::owner_secret;
pub use owner_credential::{owner_authorization, publish_owner_credential};
use parking_lot::RwLock;
pub(super) use requests::Entrance;
pub use stage::{Stage, Storage};
use transition::Transition;
pub use visitors::{Activity, Visitor};

use super::policy::DaemonPolicy;
use crate::flags::AccessFlags;

/// The access control of one daemon.
pub struct Gate {
    role: Role,
    /// The directory with its stage and its certificate. An embedded cluster has none.
    directory: Option<PathBuf>,
    stage: RwLock<Stage>,
    trusted: Networks,
    membership: OnceLock<Membership>,
    /// Verifies the tokens that an agent gives to its executors and resource providers.
    tokens: OnceLock<Arc<dyn Authenticator>>,
    executors: OnceLock<Arc<dyn Executors>>,
    owner_credential: OnceLock<OwnerCredential>,
    plain_peers: RwLock<PlainPeers>,
    transition: Transition,
}

impl Gate {
    /// Creates the gate of a daemon that is starting, and records its stage if this is its first start.
    pub(super) fn new(role: Role, flags: &AccessFlags, storage: Option<&Storage>) -> io::Result<Self> {
        let stage = match storage {
            _ if flags.profile == "open" => Stage::Open,
            Some(storage) => storage.settle(role)?,
            None => Stage::Closed,
        };
        let gate = Self {
            role,
            directory: storage.map(|storage| directory(&storage.work_dir, role)),
            stage: RwLock::new(stage),
            trusted: flags.trusted_networks.clone(),
            membership: OnceLock::new(),
            tokens: OnceLock::new(),
            executors: OnceLock::new(),
            owner_credential: OnceLock::new(),
            plain_peers: RwLock::default(),
            transition: Transition::load(storage.map(|it| directory(&it.work_dir, role)).as_deref())?,
        };
        if gate.directory().is_some_and(|directory| directory.join(Bundle::CERTIFICATE).exists()) {
            gate.load_membership()?;
        }
        Ok(gate)
    }

    /// Returns the gate of a daemon's node. It has none under the secure profile or the authentication flags of Mesos.
    #[must_use]
    pub fn of(node: &Node) -> Option<&Arc<Self>> {
        DaemonPolicy::of(node)?.gate()
    }

    /// Returns the daemon's role.
    #[must_use]
    pub fn role(&self) -> Role {
        self.role
    }

    /// Returns the directory for the daemon's [`Bundle`], unless it keeps no state.
    #[must_use]
    pub fn directory(&self) -> Option<&Path> {
        self.directory.as_deref()
    }

    /// Returns whom the daemon admits now.
    #[must_use]
    pub fn stage(&self) -> Stage {
        *self.stage.read()
    }

    /// Returns whether the daemon admits only the clients that it knows.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.stage() == Stage::Closed
    }

    /// Returns whether the daemon is closed, or prepares for it.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.stage() != Stage::Open || self.membership().is_some()
    }

    /// Closes the daemon, also for its later starts. Streams of the clients that it no longer admits end within
    /// seconds. This blocks.
    ///
    /// # Errors
    ///
    /// Fails if the stage cannot be stored.
    pub fn close(&self) -> io::Result<()> {
        self.directory().map_or(Ok(()), |directory| Stage::Closed.store(directory))?;
        *self.stage.write() = Stage::Closed;
        Ok(())
    }

    /// Returns the daemon's certificate and what it knows of other members, if it has joined an authority.
    #[must_use]
    pub fn membership(&self) -> Option<&Membership> {
        self.membership.get()
    }

    /// Starts to use the bundle that has been written to the [directory](Self::directory). From then on, changes of its
    /// files take effect within a second. This blocks.
    ///
    /// # Errors
    ///
    /// Fails if a file is missing or invalid.
    pub fn load_membership(&self) -> io::Result<&Membership> {
        if let Some(membership) = self.membership() {
            return Ok(membership);
        }
        let directory =
            self.directory().ok_or_else(|| io::Error::other("a daemon needs --work_dir to join"))?;
        let membership = Membership::open(directory, self.role)?;
        Ok(self.membership.get_or_init(|| membership))
    }

    /// Admits the bearers of an agent's tokens. Only the first call has an effect.
    pub fn accept_tokens(&self, tokens: Arc<dyn Authenticator>) {
        self.tokens.get_or_init(|| tokens);
    }
}

/// Returns the directory in which a daemon keeps its stage and its certificate. Daemons can share a work directory.
#[must_use]
pub fn directory(work_dir: &Path, role: Role) -> PathBuf {
    work_dir.join("security").join(if role == Role::Framework { "jobs" } else { role.name() })
}

/// Creates such a directory, which only the daemon's user can enter.
///
/// # Errors
///
/// Fails if it cannot be created.
pub fn create_directory(directory: &Path) -> io::Result<()> {
    stout::fs::create_dir_durable(directory)?;
    mesos_os::make_private(directory)
}

impl std::fmt::Debug for Gate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Gate")
            .field("stage", &self.stage())
            .field("trusted", &self.trusted)
            .finish_non_exhaustive()
    }
}
