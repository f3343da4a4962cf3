//! Unix sockets.

use std::io;
use std::os::unix::fs::FileTypeExt;
use std::path::Path;

use tokio::net::{UnixListener, UnixStream};
use tokio_stream::wrappers::UnixListenerStream;
use tokio_stream::{Stream, StreamExt};

use crate::authority::AnyAuthority;
use crate::server::remove_socket;

pub(crate) async fn connect(path: &Path) -> io::Result<crate::connector::Stream> {
    Ok(Box::pin(UnixStream::connect(path).await?))
}

/// Listens on a socket, replacing a stale one.
pub(crate) fn listen(path: &Path) -> io::Result<impl Stream<Item = io::Result<AnyAuthority>> + use<>> {
    // A stale socket refuses connections. So does any other kind of file, which must not be removed.
    if std::fs::symlink_metadata(path).is_ok_and(|file| file.file_type().is_socket())
        && std::os::unix::net::UnixStream::connect(path)
            .is_err_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
    {
        remove_socket(path);
    }
    Ok(UnixListenerStream::new(UnixListener::bind(path)?).map(|stream| stream.map(AnyAuthority::new)))
}
