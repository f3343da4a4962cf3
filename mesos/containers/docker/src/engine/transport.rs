//! How requests get to the engine: a connection for each, since that is where an answer can be cut off.

use std::path::PathBuf;

use bollard::BollardRequest;
use bollard::errors::Error;
use hyper::Response;
use hyper::body::Incoming;
use hyper::header::{HOST, HeaderValue, UPGRADE};
use hyper_util::rt::TokioIo;
use tokio::io::AsyncReadExt;
use tokio::net::UnixStream;

/// The client keeps whole answers in memory. This is enough for a list of tens of thousands of containers.
const ANSWER_SIZE_MAX: u64 = 64 << 20;

pub(super) async fn send(socket: PathBuf, mut request: BollardRequest) -> Result<Response<Incoming>, Error> {
    // The output of a container has no end, and is passed on piece by piece.
    let size_max = if request.headers().contains_key(UPGRADE) { u64::MAX } else { ANSWER_SIZE_MAX };
    let (reader, writer) = UnixStream::connect(socket).await?.into_split();
    let stream = TokioIo::new(tokio::io::join(reader.take(size_max), writer));
    let (mut sender, connection) = hyper::client::conn::http1::handshake(stream).await?;
    // It ends when nobody waits for the answer any more.
    tokio::spawn(connection.with_upgrades());
    if let Some(path) = request.uri().path_and_query().cloned() {
        *request.uri_mut() = path.into();
    }
    request.headers_mut().insert(HOST, HeaderValue::from_static("docker"));
    Ok(sender.send_request(request).await?)
}
