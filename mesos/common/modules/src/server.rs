//! The server entry point for modules written in Rust.

use std::io;
use std::net::SocketAddr;

use libprocess::Node;
use libprocess_grpc::{ServerBuilder, ServerError};

/// The environment variable with the endpoint that a module must listen on: `unix:///PATH` or `IP:PORT`. The
/// daemon sets it when it launches the module.
pub const ENDPOINT_VARIABLE: &str = "MESOS_MODULE_ENDPOINT";

/// The environment variable with a module's parameters from `--modules`, as a JSON object of strings.
/// Parameters that the daemon itself interprets are omitted.
pub const PARAMETERS_VARIABLE: &str = "MESOS_MODULE_PARAMETERS";

/// An error from serving a module.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServeError {
    /// The endpoint variable is unset or invalid.
    #[error("invalid {ENDPOINT_VARIABLE} '{0}': expected unix:///PATH or IP:PORT")]
    Endpoint(String),
    /// The server could not listen on the endpoint.
    #[error(transparent)]
    Server(#[from] ServerError),
    /// The libprocess node could not be started.
    #[error("failed to start: {0}")]
    Start(String),
}

/// Serves a module on the endpoint in [`ENDPOINT_VARIABLE`] until the daemon that launched it exits. A module
/// that was not launched by a daemon runs indefinitely.
///
/// # Errors
///
/// Fails if the endpoint is invalid or the server cannot listen on it.
pub async fn serve(server: ServerBuilder) -> Result<(), ServeError> {
    let endpoint = std::env::var(ENDPOINT_VARIABLE).unwrap_or_default();
    let node = Node::builder().bind(([127, 0, 0, 1], 0).into()).start().await;
    let node = node.map_err(|error| ServeError::Start(error.to_string()))?;
    let server = match (endpoint.strip_prefix("unix://"), endpoint.parse::<SocketAddr>()) {
        (Some(path), _) if path.starts_with('/') => server.bind_unix(path, &node).await?,
        (_, Ok(address)) => server.bind(address, &node).await?,
        _ => return Err(ServeError::Endpoint(endpoint)),
    };
    parent_exited().await;
    server.shutdown().await;
    node.shutdown().await;
    Ok(())
}

/// Completes when standard input reaches end of file, if it is a pipe. The daemon holds the write end.
async fn parent_exited() {
    if crate::os::stdin_is_pipe() {
        let _ = libprocess::run_blocking(|| io::copy(&mut io::stdin(), &mut io::sink())).await;
    } else {
        std::future::pending::<()>().await;
    }
}
