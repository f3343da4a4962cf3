//! A persistent client connection.

use futures::future::BoxFuture;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{HOST, HeaderValue};
use hyper::{HeaderMap, Method, Uri};
use tokio::sync::{Mutex, watch};
use tokio::task::AbortHandle;

use super::connector::Connector;
use super::{ClientError, ClientResponse, assemble};
use crate::http::Body;

/// A persistent connection to one server that sends requests in order.
///
/// A request is sent only after the previous response body has been read to its end; dropping that body early
/// closes the connection. A streaming response therefore needs a dedicated connection. After either side
/// closes the connection, it does not reconnect. Dropping a `Connection` closes it once the response in
/// flight has been read.
#[derive(Debug)]
pub struct Connection {
    // Fair, so requests are sent in the order in which `request` was first polled.
    sender: Mutex<SendRequest<Body>>,
    host: HeaderValue,
    authorization: Option<HeaderValue>,
    /// Scheme and authority of the server, for errors.
    origin: String,
    driver: AbortHandle,
    ended: watch::Receiver<()>,
}

impl Connection {
    /// Boxed so that it is compiled here, and not in every crate that connects.
    pub(super) fn open(
        connector: Connector,
        authorization: Option<HeaderValue>,
        uri: Uri,
        url: &str,
    ) -> BoxFuture<'_, Result<Self, ClientError>> {
        Box::pin(Self::handshake(connector, authorization, uri, url))
    }

    async fn handshake(
        connector: Connector,
        authorization: Option<HeaderValue>,
        uri: Uri,
        url: &str,
    ) -> Result<Self, ClientError> {
        let host = uri.authority().and_then(|authority| {
            // The userinfo before the `@` does not belong in the `Host` header.
            let host = authority.as_str().rsplit('@').next()?;
            HeaderValue::from_str(host).ok()
        });
        let host = host.ok_or_else(|| ClientError::not_http(url))?;
        let origin = format!("{}://{}", uri.scheme_str().unwrap_or("http"), host.to_str().unwrap_or(""));
        let failed = |error| ClientError::connect(url, error);
        let stream = connector.connect(uri).await.map_err(failed)?;
        let (sender, driver) = http1::handshake(stream).await.map_err(|error| failed(error.into()))?;
        let (end, ended) = watch::channel(());
        let task = tokio::spawn(async move {
            // The error is reported to any request that is waiting for a response.
            let _ = driver.await;
            drop(end);
        });
        Ok(Self {
            sender: Mutex::new(sender),
            host,
            authorization,
            origin,
            driver: task.abort_handle(),
            ended,
        })
    }

    /// Sends a request for `path`, which may include a query, after all earlier requests, and waits for the
    /// response headers.
    ///
    /// # Errors
    ///
    /// Returns a [`ClientError`] if the path is invalid, or the connection is closed or fails before the
    /// response headers arrive.
    pub async fn request(
        &self,
        method: Method,
        path: &str,
        mut headers: HeaderMap,
        body: impl Into<Body>,
    ) -> Result<ClientResponse, ClientError> {
        let url = format!("{}{path}", self.origin);
        let uri: Uri = path.parse().map_err(|error| ClientError::url(&url, error))?;
        if !path.starts_with('/') {
            return Err(ClientError::not_http(&url));
        }
        headers.insert(HOST, self.host.clone());
        let request = assemble(method.clone(), uri, headers, self.authorization.clone(), body.into());
        let mut sender = self.sender.lock().await;
        sender.ready().await.map_err(|error| ClientError::connect(&url, error))?;
        let response = sender.send_request(request);
        drop(sender);
        match response.await {
            Ok(response) => Ok(ClientResponse::new(response, method, &url)),
            Err(error) => Err(ClientError::request(&method, &url, error)),
        }
    }

    /// Closes the connection immediately, aborting any request in flight.
    pub fn disconnect(&self) {
        self.driver.abort();
    }

    /// Waits until either side closes the connection. The future does not borrow the connection.
    pub fn disconnected(&self) -> impl Future<Output = ()> + Send + 'static {
        let mut ended = self.ended.clone();
        async move { while ended.changed().await.is_ok() {} }
    }
}
