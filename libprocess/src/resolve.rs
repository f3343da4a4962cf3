//! Name resolution.

use std::io;
use std::net::{SocketAddr, ToSocketAddrs};

use crate::run_blocking;

/// Returns the addresses of `host:port`. A name is looked up on the [blocking thread pool](run_blocking).
///
/// ```
/// let addresses = libprocess::run(libprocess::resolve("127.0.0.1:5050"))??;
/// assert_eq!(addresses[0].port(), 5050);
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// Fails if the port is missing or the name cannot be resolved.
#[doc(alias = "lookup_host")]
pub async fn resolve(authority: impl Into<String>) -> io::Result<Vec<SocketAddr>> {
    let authority = authority.into();
    if let Ok(address) = authority.parse() {
        return Ok(vec![address]);
    }
    let found = run_blocking(move || authority.to_socket_addrs().map(Iterator::collect));
    found.await.map_err(io::Error::other)?
}
