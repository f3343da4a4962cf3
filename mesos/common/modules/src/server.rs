//! What a module in Rust ends with.

use std::io;
use std::net::SocketAddr;

use libprocess::Node;
use libprocess_grpc::{ServerBuilder, ServerError};
use tokio::sync::oneshot;

/// Says to a module where it is to listen: `unix:///PATH`, or `IP:PORT`. A daemon that starts it sets this.
pub const ENDPOINT_VARIABLE: &str = "MESOS_MODULE_ENDPOINT";

/// Says to a module what `--modules` says about it, but for what is meant for the daemon: a JSON object of strings.
pub const PARAMETERS_VARIABLE: &str = "MESOS_MODULE_PARAMETERS";

/// Why a module cannot be served.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ServeError {
    /// Nobody has said where.
    #[error(
        "{ENDPOINT_VARIABLE} does not say where to listen: it must be unix:///PATH or IP:PORT, not '{0}'"
    )]
    Endpoint(String),
    /// It cannot be listened there.
    #[error(transparent)]
    Server(#[from] ServerError),
    /// The library cannot be started.
    #[error("failed to start: {0}")]
    Start(String),
}

/// Serves a module where [`ENDPOINT_VARIABLE`] says, until the daemon that started it is gone; one that was started by
/// somebody else serves for ever.
///
/// # Errors
///
/// When it cannot listen there.
pub async fn serve(server: ServerBuilder) -> Result<(), ServeError> {
    let endpoint = std::env::var(ENDPOINT_VARIABLE).unwrap_or_default();
    let node = Node::builder().bind(([127, 0, 0, 1], 0).into()).start().await;
    let node = node.map_err(|error| ServeError::Start(error.to_string()))?;
    let server = match (endpoint.strip_prefix("unix://"), endpoint.parse::<SocketAddr>()) {
        (Some(path), _) if path.starts_with('/') => server.bind_unix(path, &node).await?,
        (_, Ok(address)) => server.bind(address, &node).await?,
        _ => return Err(ServeError::Endpoint(endpoint)),
    };
    parent_gone().await;
    server.shutdown().await;
    node.shutdown().await;
    Ok(())
}

/// Ready when the standard input ends, if that is a pipe: a daemon holds the other end.
async fn parent_gone() {
    let (gone, told) = oneshot::channel::<()>();
    if is_pipe() {
        // A thread that reads would keep tokio from shutting down.
        std::thread::spawn(move || {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            let _ = gone.send(());
        });
        let _ = told.await;
    } else {
        std::future::pending::<()>().await;
    }
}

#[cfg(unix)]
fn is_pipe() -> bool {
    use std::os::unix::fs::FileTypeExt;
    std::fs::metadata("/dev/stdin").is_ok_and(|input| input.file_type().is_fifo())
}

#[cfg(not(unix))]
fn is_pipe() -> bool {
    false
}
