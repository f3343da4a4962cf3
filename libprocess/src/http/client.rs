//! The HTTP client.

mod connection;
mod connector;
mod error;
mod response;
#[cfg_attr(not(feature = "tls"), path = "client/plain.rs")]
mod secure;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

pub use connection::Connection;
use connector::Connector;
pub use error::ClientError;
use futures::future::BoxFuture;
use hyper::header::{AUTHORIZATION, HeaderValue};
use hyper::{HeaderMap, Method, Uri};
use hyper_util::client::legacy;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use parking_lot::Mutex;
pub use response::ClientResponse;
use secure::Trust;

use super::{AccessPolicy, Body, NODE_HEADER};

/// An HTTP/1.1 client for `http` and `https` URLs, with a connection pool.
///
/// `https` requires the `tls` feature. Server certificates are verified against the system's trust store, or
/// the file named by `SSL_CERT_FILE`, plus any certificates added with [`ClientBuilder::trust`]. Redirects
/// are returned to the caller, not followed. Clones share the connection pool.
///
/// ```no_run
/// use libprocess::http::{Client, HeaderMap, Method};
///
/// # async fn example() -> Result<(), libprocess::http::ClientError> {
/// let client = Client::new();
/// let url = "http://127.0.0.1:5050/metrics/snapshot";
/// let response = client.request(Method::GET, url, HeaderMap::new(), "").await?;
/// let body = response.bytes(1 << 20).await?;
/// # Ok(()) }
/// ```
#[derive(Clone)]
pub struct Client {
    /// The pool, and the policy's generation when it was made.
    pool: Arc<Mutex<(u64, Pool)>>,
    connector: Connector,
    policy: Option<Arc<dyn AccessPolicy>>,
}

/// A builder that configures a [`Client`].
#[derive(Clone, Debug)]
pub struct ClientBuilder {
    connect_timeout: Duration,
    trust: Trust,
    unix_socket: Option<Arc<Path>>,
}

impl Default for ClientBuilder {
    fn default() -> Self {
        Self { connect_timeout: Duration::from_secs(10), trust: Default::default(), unix_socket: None }
    }
}

impl ClientBuilder {
    /// Sends all requests to this Unix socket, without TLS, whatever their URL's host. Connections fail on Windows.
    #[must_use]
    pub fn unix_socket(mut self, path: impl AsRef<Path>) -> Self {
        self.unix_socket = Some(path.as_ref().into());
        self
    }

    /// Sets the connect timeout, which includes DNS resolution and the TLS handshake. The default is 10
    /// seconds.
    #[must_use]
    pub fn connect_timeout(mut self, wait: Duration) -> Self {
        self.connect_timeout = wait;
        self
    }

    /// Builds the client.
    pub fn build(self) -> Client {
        let policy = self.trust.policy().cloned();
        let connector = Connector::new(self.connect_timeout, self.trust, self.unix_socket);
        Client { pool: Arc::new(Mutex::new((0, new_pool(&connector)))), connector, policy }
    }
}

type Pool = legacy::Client<Connector, Body>;

fn new_pool(connector: &Connector) -> Pool {
    let mut builder = legacy::Client::builder(TokioExecutor::new());
    builder.pool_timer(TokioTimer::new()).timer(TokioTimer::new());
    builder.build(connector.clone())
}

impl Default for Client {
    fn default() -> Self {
        ClientBuilder::default().build()
    }
}

impl Client {
    /// Creates a client with the default settings.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns a builder for a client with custom settings.
    pub fn builder() -> ClientBuilder {
        ClientBuilder::default()
    }

    /// Sends a request and waits for the response headers. Read the body from the returned
    /// [`ClientResponse`]. The `Host` header and the body length are set automatically.
    ///
    /// # Errors
    ///
    /// Returns a [`ClientError`] if the URL is not an absolute `http` or `https` URL, the server is
    /// unreachable, or the connection fails before the response headers arrive. An HTTP error status is not
    /// an error.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future closes the connection. The server may or may not have received the request.
    pub async fn request(
        &self,
        method: Method,
        url: &str,
        headers: HeaderMap,
        body: impl Into<Body>,
    ) -> Result<ClientResponse, ClientError> {
        self.send(method, url, headers, body.into()).await
    }

    /// Boxed because an `async fn` is compiled in every crate that awaits it, and this one contains hyper's client.
    fn send<'a>(
        &'a self,
        method: Method,
        url: &'a str,
        mut headers: HeaderMap,
        body: Body,
    ) -> BoxFuture<'a, Result<ClientResponse, ClientError>> {
        Box::pin(async move {
            let uri = parse(url)?;
            if self.policy.is_some() {
                headers.insert(NODE_HEADER, HeaderValue::from_static("1"));
            }
            let authorization = self.authorization(&uri);
            let request = assemble(method.clone(), uri, headers, authorization, body);
            match self.pool().request(request).await {
                Ok(response) => Ok(ClientResponse::new(response, method, url)),
                Err(error) if error.is_connect() => Err(ClientError::connect(url, error)),
                Err(error) => Err(ClientError::request(&method, url, error)),
            }
        })
    }

    /// Opens a dedicated connection to the server in `url`, for requests that must share one connection.
    ///
    /// # Errors
    ///
    /// Returns a [`ClientError`] if the URL is not an absolute `http` or `https` URL, or the server is
    /// unreachable.
    pub async fn connect(&self, url: &str) -> Result<Connection, ClientError> {
        let uri = parse(url)?;
        Connection::open(self.connector.clone(), self.authorization(&uri), uri, url).await
    }

    fn pool(&self) -> Pool {
        let generation = self.policy.as_ref().map_or(0, |policy| policy.generation());
        let mut pool = self.pool.lock();
        if pool.0 != generation {
            *pool = (generation, new_pool(&self.connector));
        }
        pool.1.clone()
    }

    fn authorization(&self, uri: &Uri) -> Option<HeaderValue> {
        let policy = self.policy.as_ref()?;
        let ip = match uri.host()? {
            "localhost" => Ipv4Addr::LOCALHOST.into(),
            host => host.trim_matches(['[', ']']).parse().ok()?,
        };
        policy.authorization(SocketAddr::new(ip, uri.port_u16()?))
    }
}

impl std::fmt::Debug for Client {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Client").finish_non_exhaustive()
    }
}

/// Parses an absolute `http` or `https` URL.
pub(super) fn parse(url: &str) -> Result<Uri, ClientError> {
    let uri: Uri = url.parse().map_err(|error| ClientError::url(url, error))?;
    match uri.scheme_str() {
        Some("http" | "https") if uri.host().is_some_and(|host| !host.is_empty()) => Ok(uri),
        _ => Err(ClientError::not_http(url)),
    }
}

/// `authorization` applies unless the headers have one.
fn assemble(
    method: Method,
    uri: Uri,
    mut headers: HeaderMap,
    authorization: Option<HeaderValue>,
    body: Body,
) -> hyper::Request<Body> {
    if let Some(authorization) = authorization {
        headers.entry(AUTHORIZATION).or_insert(authorization);
    }
    let mut request = hyper::Request::new(body);
    *request.method_mut() = method;
    *request.uri_mut() = uri;
    *request.headers_mut() = headers;
    super::traceparent::add_to(request.headers_mut());
    request
}
