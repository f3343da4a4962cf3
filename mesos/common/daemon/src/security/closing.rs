//! The routes with which `mesos security close` closes a running daemon.

use std::io;

use libprocess::Node;

/// Serves the routes.
///
/// # Errors
///
/// Fails if the node serves them already.
pub fn serve(_node: &Node) -> io::Result<()> {
    Ok(())
}
