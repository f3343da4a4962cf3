//! Unix.

use std::io;
use std::os::unix::fs::{FileTypeExt, PermissionsExt};

use tempfile::TempDir;

/// Creates a directory for a module's socket, restricted to the current user.
pub(crate) fn socket_directory() -> io::Result<TempDir> {
    tempfile::Builder::new().permissions(PermissionsExt::from_mode(0o700)).prefix("mesos-module-").tempdir()
}

pub(crate) fn stdin_is_pipe() -> bool {
    std::fs::metadata("/dev/stdin").is_ok_and(|input| input.file_type().is_fifo())
}
