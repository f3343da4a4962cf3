//! What a master is put together from.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use libprocess::{Future, Logging, Node};
use mesos_allocator::{Allocator, Explanation, HierarchicalAllocator, Sink};
use mesos_api::v1::FrameworkId;
use mesos_auth::Authorizer;
use mesos_auth::cram_md5::CramMd5Authenticator;
use mesos_daemon::files::Files;
use mesos_daemon::logging::{self, Verbosity};
use mesos_daemon::{access, endpoint, version};
use mesos_modules::{Extension, MasterExtensions};
use mesos_registrar::Registrar;
use uuid::Uuid;

use crate::election::Election;
use crate::flags::Flags;
use crate::offer_review::Reviewed;
use crate::{StartError, registry};

/// What Mesos calls the allocator that there is without a module.
pub(crate) const HIERARCHICAL_DRF: &str = "HierarchicalDRF";

/// Starts an allocator on a node; what it decides goes into the sink.
pub type StartAllocator =
    Box<dyn FnOnce(&Node, mesos_allocation::Options, Sink) -> Arc<dyn Allocator> + Send>;

/// The parts of a master, for those who want other ones than the flags say.
pub struct Components {
    /// Decides who may do what.
    pub authorizer: Arc<dyn Authorizer>,
    /// Finds out who drivers and agents are. Without it nobody can show that.
    pub authenticator: Option<CramMd5Authenticator>,
    /// Decides who is offered what.
    pub allocator: StartAllocator,
    /// Settles which master leads.
    pub election: Election,
    /// Keeps the registry. It is read when this master leads, and not before.
    pub registrar: Registrar,
    /// Tells why the replica of the log that the registry is in, if any, has failed. The master ends then.
    pub replica_failed: Option<libprocess::Future<String>>,
    /// Shows files. A node has one of these.
    pub files: Files,
    /// Sets how much is logged. A node has one of these.
    pub logging: Logging,
    /// The id of this one master, with which those of its frameworks and agents begin: a random UUID.
    pub id: String,
    /// What it draws other ids from, and the order in which agents are offered. Random, too.
    pub seed: u64,
    /// How many bytes of events wait for one client at most: one that does not read is cut off there.
    pub stream_bytes_max: usize,
    /// How many bytes of what was written for readers are kept for the next ones at most. Nothing is kept for longer than
    /// a minute that nobody asks for.
    pub written_bytes_max: usize,
}

impl Components {
    /// The parts that the flags ask for. With them the node gets the endpoints that every daemon
    /// has: `/files`, `/logging/toggle` and `/version`; and what the flags want closed is closed.
    ///
    /// # Errors
    ///
    /// The node has them already, or is shutting down; or nobody can be let in as the flags say.
    pub fn new(node: &Node, flags: &Flags, verbosity: Verbosity) -> Result<Self, StartError> {
        Self::with_modules(node, flags, verbosity, MasterExtensions::default())
    }

    /// The same with the modules that the flags name, which are started, and asked who they are.
    ///
    /// # Errors
    ///
    /// As [`Components::new`], and when a module makes no sense or does not answer.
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
        let authorizer =
            access::authorizer(&flags.access, "authorizers", &flags.authorizers, modules.access.authorizer)?;
        let allocator = allocator(&flags.allocator, modules.allocator)?;
        endpoint::guard_metrics(node, &authorizer);
        version::serve(node).map_err(failed)?;
        let (registrar, replica_failed) = registry::start(node, flags);
        let registry = format!("/{}/registry", registrar.upid().id());
        endpoint::guard(node, &authorizer, &registry, "/registrar(1)/registry");
        Ok(Self {
            allocator,
            election: Election::new(node, flags),
            files: Files::start(node, Arc::clone(&authorizer)).map_err(failed)?,
            logging: logging::serve(node, verbosity, Arc::clone(&authorizer)).map_err(failed)?,
            registrar,
            replica_failed,
            id: Uuid::new_v4().to_string(),
            seed: Uuid::new_v4().as_u64_pair().0,
            stream_bytes_max: STREAM_BYTES_MAX,
            written_bytes_max: WRITTEN_BYTES_MAX,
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
        Some(module) => {
            Ok(Box::new(|node, options, sink| Arc::new(Reviewed::start(node, options, sink, module))))
        }
        None if name == HIERARCHICAL_DRF => Ok(Box::new(|node, options, sink| {
            Arc::new(EndsWithMaster(HierarchicalAllocator::start(node, options, sink)))
        })),
        None => Err(access::AccessError::Unknown {
            flag: "allocator",
            name: name.to_owned(),
            built_in: HIERARCHICAL_DRF,
        }),
    }
}

/// The allocator of one master, which ends with it.
struct EndsWithMaster(HierarchicalAllocator);

impl Allocator for EndsWithMaster {
    fn apply(&self, input: mesos_allocator::Input) {
        self.0.apply(input);
    }

    fn explain(&self, role: &str, frameworks: BTreeSet<FrameworkId>) -> Option<Future<Explanation>> {
        self.0.explain(role, frameworks)
    }
}

impl Drop for EndsWithMaster {
    fn drop(&mut self) {
        self.0.terminate();
    }
}

/// A full round of offers of a very large cluster fits in.
const STREAM_BYTES_MAX: usize = 64 << 20;

/// The state of a very large cluster in all of its forms.
const WRITTEN_BYTES_MAX: usize = 1 << 30;

impl fmt::Debug for Components {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Components").field("registrar", &self.registrar).finish_non_exhaustive()
    }
}
