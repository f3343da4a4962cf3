//! The libprocess node that all drivers, logs and states of a JVM share.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::OnceLock;
use std::time::Duration;

use libprocess::{Future, FutureError, Node};
use mesos_daemon::flags::{LoggingFlags, NetworkFlags};
use stout::flags::{Flags, Parsed, Parser};

use crate::native::{Exception, Result};

/// How long an exiting JVM waits for unsent messages.
const EXIT_TIMEOUT: Duration = Duration::from_secs(1);

static RUNTIME: OnceLock<std::result::Result<Runtime, String>> = OnceLock::new();

struct Runtime {
    tokio: tokio::runtime::Runtime,
    node: Node,
}

stout::flags! {
    /// The `LIBPROCESS_*` variables that are not network flags of a daemon.
    struct PortFlags {
        "Network" {
            /// Port to listen on.
            port: u16 = 0,
        }
    }
}

/// Reads flags from the environment variables with a prefix.
pub(crate) fn variables<F: Flags>(prefix: &str) -> std::result::Result<F, String> {
    match Parser::new("libmesos", "").environment(prefix).parse([""; 0]).map_err(|error| error.to_string())? {
        Parsed::Flags { flags, .. } => Ok(flags),
        Parsed::Help(_) | Parsed::Version => Err(format!("invalid {prefix}* variables")),
    }
}

fn start() -> std::result::Result<Runtime, Box<dyn std::error::Error>> {
    let logging: LoggingFlags = variables("MESOS_")?;
    if logging.initialize_driver_logging {
        mesos_daemon::logging::init(&logging, "libmesos")?;
    }
    let bundle = std::env::var_os("MESOS_FRAMEWORK_SECURITY_DIR").map(PathBuf::from);
    let (tls, peers) = mesos_daemon::security::transport(bundle.as_deref(), mesos_auth::Role::Framework)?;
    let port = variables::<PortFlags>("LIBPROCESS_")?.port;
    let builder =
        variables::<NetworkFlags>("LIBPROCESS_")?.node_with(port, tls)?.access_policy(Arc::new(peers));
    let tokio = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    let node = tokio.block_on(builder.start())?;
    // SAFETY: the function does not unwind, and stays mapped because the library keeps its class loader alive.
    unsafe { libc::atexit(flush) };
    Ok(Runtime { tokio, node })
}

/// Sends the last messages, such as a teardown or a terminal status update.
extern "C" fn flush() {
    let Some(Ok(Runtime { tokio, node })) = RUNTIME.get() else { return };
    let shutdown =
        async { tokio::time::timeout(EXIT_TIMEOUT, node.shutdown_gracefully(EXIT_TIMEOUT)).await.is_ok() };
    // The exiting thread has already lost its thread-local variables.
    let _ = std::thread::Builder::new().spawn(|| tokio.block_on(shutdown)).map(|thread| thread.join());
}

fn runtime() -> Result<&'static Runtime> {
    let runtime = RUNTIME.get_or_init(|| start().map_err(|error| format!("cannot start libmesos: {error}")));
    runtime.as_ref().map_err(Exception::state)
}

pub(crate) fn node() -> Result<&'static Node> {
    Ok(&runtime()?.node)
}

/// Blocks until a future completes. After the timeout, cancels it and returns `None`.
pub(crate) fn wait<T: Send + 'static>(
    future: Future<T>,
    timeout: Duration,
) -> Result<Option<std::result::Result<T, FutureError>>> {
    Ok(runtime()?.tokio.block_on(async { tokio::time::timeout(timeout, future.cancel_on_drop()).await.ok() }))
}
