//! Linux.

use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::{fs, io};

use tokio::net::UnixStream;

/// Returns the owner of a directory, or `None` if it is missing, a link or has no known owner.
pub(crate) fn directory_owner(path: &Path) -> Option<u32> {
    path.symlink_metadata().ok().filter(fs::Metadata::is_dir).map(|metadata| metadata.uid())
}

pub(crate) fn write_at(file: &fs::File, bytes: &[u8], offset: u64) -> io::Result<()> {
    file.write_all_at(bytes, offset)
}

/// Removes the stale socket of a killed plugin, because not every plugin can bind to a path that already
/// exists.
pub(crate) async fn remove_stale(socket: &Path) {
    if UnixStream::connect(socket).await.is_err_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
    {
        let _ = fs::remove_file(socket);
    }
}
