//! Connection establishment for the client.

use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use hyper::Uri;
use hyper::rt::{Read, Write};
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::client::legacy::connect::{Connected, Connection};
use hyper_util::rt::TokioIo;
use tokio::time::timeout;
use tower_service::Service;

use super::secure::{Secure, Trust};
use crate::http::server::keep_alive::{KEEPALIVE_INTERVAL, KEEPALIVE_TIME};

pub(super) type Error = Box<dyn std::error::Error + Send + Sync>;

/// A connection over TCP, TLS or a Unix socket.
pub(super) type Stream = Box<dyn Io>;

pub(super) trait Io: Read + Write + Send + Unpin {}

impl<T: Read + Write + Send + Unpin> Io for T {}

impl Connection for Stream {
    fn connected(&self) -> Connected {
        Connected::new()
    }
}

pub(super) type HttpConnector = hyper_util::client::legacy::connect::HttpConnector<Resolver>;

/// Replaces hyper's resolver, which panics if no thread can be started.
#[derive(Clone, Copy, Debug)]
pub(super) struct Resolver;

impl Service<Name> for Resolver {
    type Response = std::vec::IntoIter<SocketAddr>;
    type Error = io::Error;
    type Future = BoxFuture<'static, io::Result<Self::Response>>;

    fn poll_ready(&mut self, _context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, name: Name) -> Self::Future {
        // The connector sets the port.
        crate::resolve(format!("{name}:0")).map(|found| found.map(Vec::into_iter)).boxed()
    }
}

/// A connector for `http` and `https` URLs, with a connect timeout.
#[derive(Clone)]
pub(super) struct Connector {
    http: HttpConnector,
    secure: Arc<Secure>,
    connect_timeout: Duration,
    unix_socket: Option<Arc<Path>>,
}

impl Connector {
    pub(super) fn new(connect_timeout: Duration, trust: Trust, unix_socket: Option<Arc<Path>>) -> Self {
        let mut http = HttpConnector::new_with_resolver(Resolver);
        http.enforce_http(false);
        http.set_nodelay(true);
        // Responses have no timeout, so TCP keepalive is needed to detect a server that has disappeared.
        http.set_keepalive(Some(KEEPALIVE_TIME));
        http.set_keepalive_interval(Some(KEEPALIVE_INTERVAL));
        Self { http, secure: Arc::new(Secure::new(trust)), connect_timeout, unix_socket }
    }

    /// Opens a stream to the server in `uri`.
    pub(super) async fn connect(self, uri: Uri) -> Result<Stream, Error> {
        let connect_timeout = self.connect_timeout;
        let stream = async move {
            Ok::<Stream, Error>(match (&self.unix_socket, uri.scheme_str()) {
                (Some(path), _) => Box::new(TokioIo::new(crate::os::connect_unix(path).await?)),
                (None, Some("https")) => Box::new(self.secure.connect(self.http, uri).await?),
                (None, _) => self.secure.connect_by_policy(self.http, uri).await?,
            })
        };
        timeout(connect_timeout, stream)
            .await
            .unwrap_or_else(|_| Err(format!("connection timed out after {connect_timeout:?}").into()))
    }
}

impl Service<Uri> for Connector {
    type Response = Stream;
    type Error = Error;
    type Future = BoxFuture<'static, Result<Stream, Error>>;

    fn poll_ready(&mut self, _context: &mut Context<'_>) -> Poll<Result<(), Error>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        self.clone().connect(uri).boxed()
    }
}

impl fmt::Debug for Connector {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Connector").finish_non_exhaustive()
    }
}
