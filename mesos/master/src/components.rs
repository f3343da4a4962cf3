//! The replaceable components of a master.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use libprocess::{Future, Logging, Node};
use mesos_allocator::{Allocator, Explanation, HierarchicalAllocator, Sink};
use mesos_api::v1::FrameworkId;
use mesos_auth::Authorizer;
use mesos_auth::cram_md5::CramMd5Authenticator;
use mesos_coordination::Election;
use mesos_daemon::files::Files;
use mesos_daemon::logging::{self, Verbosity};
use mesos_daemon::{access, endpoint, version};
use mesos_modules::{Extension, MasterExtensions};
use mesos_registrar::Registrar;
use uuid::Uuid;

use crate::flags::Flags;
use crate::offer_review::ReviewedAllocator;
use crate::{StartError, registry};

/// The Mesos name of the built-in allocator.
pub(crate) const HIERARCHICAL_DRF: &str = "HierarchicalDRF";

/// A function that starts an allocator on a node. The allocator sends its decisions to the sink.
pub type StartAllocator =
    Box<dyn FnOnce(&Node, mesos_allocation::Options, Sink) -> Arc<dyn Allocator> + Send>;

/// The components of a master. Replace individual fields to override the choices made by the flags.
pub struct Components {
    /// The authorizer for all actions.
    pub authorizer: Arc<dyn Authorizer>,
    /// The authenticator for scheduler drivers and agents. If `None`, they cannot authenticate.
    pub authenticator: Option<CramMd5Authenticator>,
    /// Starts the allocator, which decides which resources to offer to which framework.
    pub allocator: StartAllocator,
    /// The leader election mechanism.
    pub election: Election,
    /// The registrar. The registry is not read until this master is elected.
    pub registrar: Registrar,
    /// Resolves with the reason if the registry's log replica, if any, fails. The master then exits.
    pub replica_failed: Option<libprocess::Future<String>>,
    /// The `/files` service. There is one per node.
    pub files: Files,
    /// The log level service. There is one per node.
    pub logging: Logging,
    /// The master's ID, a random UUID. It is the prefix of the framework and agent IDs that this master
    /// assigns.
    pub id: String,
    /// The random seed for other IDs and for the order in which agents are offered.
    pub seed: u64,
    /// The maximum number of event bytes buffered for one client. A client that exceeds it is disconnected.
    pub stream_bytes_max: usize,
    /// The maximum size in bytes of the cache of rendered responses. Entries that are unused for a minute are
    /// evicted.
    pub render_cache_bytes_max: usize,
}

impl Components {
    /// Creates the components selected by the flags. Also installs the endpoints common to all daemons
    /// (`/files`, `/logging/toggle` and `/version`) and enables the configured HTTP authentication.
    ///
    /// # Errors
    ///
    /// Fails if the node already has these endpoints or is shutting down, or if authentication cannot be set
    /// up as configured.
    pub fn new(node: &Node, flags: &Flags, verbosity: Verbosity) -> Result<Self, StartError> {
        Self::with_modules(node, flags, verbosity, MasterExtensions::default())
    }

    /// Like [`Components::new`], but first starts and identifies the modules named by the flags.
    ///
    /// # Errors
    ///
    /// Fails like [`Components::new`], and also if a module is invalid or does not respond.
    pub async fn load(node: &Node, flags: &Flags, verbosity: Verbosity) -> Result<Self, StartError> {
        let modules = crate::access::modules(node, flags).await?;
        Self::with_modules(node, flags, verbosity, modules)
    }

    fn with_modules(
        node: &Node,
        flags: &Flags,
        verbosity: Verbosity,
        modules: MasterExtensions,
    ) -> Result<Self, StartError> {
        let failed = |source| StartError::Spawn { address: node.address(), source };
        let authenticator = crate::access::guard(node, flags, &modules)?;
        let authorizer = access::authorizer(
            node,
            &flags.access,
            "authorizers",
            &flags.authorizers,
            modules.access.authorizer,
        )?;
        let allocator = allocator(&flags.allocator, modules.allocator)?;
        endpoint::guard_metrics(node, &authorizer);
        version::serve(node).map_err(failed)?;
        let (registrar, replica_failed) = registry::start(node, flags);
        let registry = format!("/{}/registry", registrar.upid().id());
        endpoint::guard(node, &authorizer, &registry, "/registrar(1)/registry");
        Ok(Self {
            allocator,
            election: Election::start(node, flags.zk.as_ref(), flags.zk_session_timeout),
            files: Files::start(node, Arc::clone(&authorizer)).map_err(failed)?,
            logging: logging::serve(node, verbosity, Arc::clone(&authorizer)).map_err(failed)?,
            registrar,
            replica_failed,
            id: Uuid::new_v4().to_string(),
            seed: Uuid::new_v4().as_u64_pair().0,
            stream_bytes_max: STREAM_BYTES_MAX,
            render_cache_bytes_max: RENDER_CACHE_BYTES_MAX,
            authorizer,
            authenticator,
        })
    }
}

fn allocator(
    name: &str,
    module: Option<Extension<dyn mesos_modules::Allocator>>,
) -> Result<StartAllocator, access::AccessError> {
    match module {
        Some(module) => Ok(Box::new(|node, options, sink| {
            Arc::new(ReviewedAllocator::start(node, options, sink, module))
        })),
        None if name == HIERARCHICAL_DRF => Ok(Box::new(|node, options, sink| {
            Arc::new(OwnedAllocator(HierarchicalAllocator::start(node, options, sink)))
        })),
        None => Err(access::AccessError::Unknown {
            flag: "allocator",
            name: name.to_owned(),
            built_in: HIERARCHICAL_DRF,
        }),
    }
}

/// An allocator that is terminated when its master drops it.
struct OwnedAllocator(HierarchicalAllocator);

impl Allocator for OwnedAllocator {
    fn apply(&self, input: mesos_allocator::Input) {
        self.0.apply(input);
    }

    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        self.0.explain(role, frameworks)
    }
}

impl Drop for OwnedAllocator {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

/// Large enough for a full round of offers in a very large cluster.
const STREAM_BYTES_MAX: usize = 64 << 20;

/// Large enough for the state of a very large cluster in every format.
const RENDER_CACHE_BYTES_MAX: usize = 1 << 30;

impl fmt::Debug for Components {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Components").field("registrar", &self.registrar).finish_non_exhaustive()
    }
}
