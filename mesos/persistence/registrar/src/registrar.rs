//! The handle to the registrar actor.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Upid};
use mesos_api::v1::MasterInfo;
use mesos_registry::{Operation, OperationError, Registry};

use crate::Storage;
use crate::process::RegistrarProcess;

/// The registrar's configuration.
#[derive(Clone, Debug)]
pub struct Options {
    /// The timeout for reading the registry.
    pub fetch_timeout: Duration,
    /// The timeout for writing the registry.
    pub store_timeout: Duration,
}

impl Default for Options {
    fn default() -> Options {
        Options { fetch_timeout: Duration::from_mins(1), store_timeout: Duration::from_secs(20) }
    }
}

/// Applies operations to the registry, in order.
///
/// If the registry cannot be read or written, or another master has written it, the current call and all
/// later calls fail. The master is then no longer the leader and must exit.
#[derive(Clone, Debug)]
pub struct Registrar {
    pid: libprocess::Pid<RegistrarProcess>,
}

impl Registrar {
    /// Starts a registrar on the node. The registry is served at `/registrar(N)/registry`.
    pub fn start(node: &Node, storage: impl Storage, options: Options) -> Registrar {
        Registrar { pid: node.spawn(RegistrarProcess::new(Arc::new(storage), options)) }
    }

    /// Reads the registry, records this master as the leader in it, and returns it.
    ///
    /// Later calls return the current registry without writing.
    pub fn recover(&self, info: MasterInfo) -> Future<Registry> {
        self.pid.ask_future(|process, cx| process.recover(cx, info))
    }

    /// Applies the operation. The future resolves once the change is stored, with whether the registry
    /// changed, or with the reason the operation was rejected.
    ///
    /// An operation that changes nothing causes no write. An operation submitted during recovery waits for
    /// it, and one submitted before [`recover`](Self::recover) is called fails.
    pub fn apply(&self, operation: Operation) -> Future<Result<bool, OperationError>> {
        self.pid.ask_future(|process, cx| process.apply(cx, operation))
    }

    /// Returns the address of the registrar actor.
    #[must_use]
    pub fn upid(&self) -> &Upid {
        self.pid.upid()
    }

    /// Terminates the actor. Pending operations are abandoned.
    pub fn terminate(&self) {
        self.pid.terminate();
    }
}
