//! Windows, where tokio has no Unix sockets.

use std::io;
use std::path::Path;

use tokio_stream::wrappers::TcpListenerStream;

pub(crate) async fn connect(_path: &Path) -> io::Result<crate::connector::Stream> {
    Err(unsupported())
}

pub(crate) fn listen(_path: &Path) -> io::Result<TcpListenerStream> {
    Err(unsupported())
}

fn unsupported() -> io::Error {
    io::Error::new(io::ErrorKind::Unsupported, "Unix sockets are not supported on Windows; use a TCP address")
}
