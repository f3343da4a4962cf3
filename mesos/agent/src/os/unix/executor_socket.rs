//! The Unix socket of the executor API.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{FileTypeExt, PermissionsExt};
use std::path::Path;

use libprocess::Node;
use tokio::net::{UnixListener, UnixStream};

use crate::AgentFlags;

/// Serves the executor API of the process `id` until the node stops. A stale socket is replaced.
pub(crate) async fn serve(node: &Node, path: &Path, id: &str, flags: &AgentFlags) -> io::Result<()> {
    let is_socket = fs::symlink_metadata(path).is_ok_and(|it| it.file_type().is_socket());
    if is_socket && UnixStream::connect(path).await.is_err() {
        fs::remove_file(path)?;
    }
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    if flags.domain_socket_location.is_none() {
        // The runtime directory may have been created together with its private subdirectories.
        for directory in path.ancestors().skip(1).take(2) {
            mesos_os::set_mode(directory, mesos_os::mode(&directory.metadata()?) | 0o011)?;
        }
    }
    let listener = stout::fs::reserve::retry(path, 0, || UnixListener::bind(path))?;
    // Executors run as any user, and are authenticated as they are over TCP.
    fs::set_permissions(path, Permissions::from_mode(0o666))?;
    let paths =
        ["/api/v1/executor"].into_iter().chain(flags.serves_containers_on_socket().then_some("/api/v1"));
    node.run_io(
        node.serve_unix(listener, paths.flat_map(|path| [format!("/{id}{path}"), path.to_owned()]).collect()),
    );
    Ok(())
}
