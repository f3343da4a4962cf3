//! Windows, where daemons do not launch modules.

use std::io;

use tempfile::TempDir;

pub(crate) fn socket_directory() -> io::Result<TempDir> {
    let problem = "a module's 'command' is not supported on Windows: run the module separately and give its TCP 'endpoint'";
    Err(io::Error::new(io::ErrorKind::Unsupported, problem))
}

pub(crate) fn stdin_is_pipe() -> bool {
    false
}
