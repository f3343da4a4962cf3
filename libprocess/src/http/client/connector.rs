//! Connection establishment for the client.

use std::fmt;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use hyper::Uri;
use hyper_util::client::legacy::connect::HttpConnector;
use tokio::time::timeout;
use tower_service::Service;

use super::secure::{Secure, Stream, Trust, plain};
use crate::http::server::keep_alive::{KEEPALIVE_INTERVAL, KEEPALIVE_TIME};

pub(super) type Error = Box<dyn std::error::Error + Send + Sync>;

/// A connector for `http` and `https` URLs, with a connect timeout.
#[derive(Clone)]
pub(super) struct Connector {
    http: HttpConnector,
    secure: Arc<Secure>,
    connect_timeout: Duration,
}

impl Connector {
    pub(super) fn new(connect_timeout: Duration, trust: Trust) -> Self {
        let mut http = HttpConnector::new();
        http.enforce_http(false);
        http.set_nodelay(true);
        // Responses have no timeout, so TCP keepalive is needed to detect a server that has disappeared.
        http.set_keepalive(Some(KEEPALIVE_TIME));
        http.set_keepalive_interval(Some(KEEPALIVE_INTERVAL));
        Self { http, secure: Arc::new(Secure::new(trust)), connect_timeout }
    }

    /// Opens a stream to the server in `uri`.
    pub(super) async fn connect(mut self, uri: Uri) -> Result<Stream, Error> {
        let connect_timeout = self.connect_timeout;
        let stream = async move {
            match uri.scheme_str() {
                Some("https") => self.secure.connect(self.http, uri).await,
                _ => Ok(plain(self.http.call(uri).await?)),
            }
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
