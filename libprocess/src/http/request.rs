//! The request type passed to route handlers.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use bytes::Bytes;
use hyper::upgrade::OnUpgrade;
use hyper::{HeaderMap, Method, Uri};
use parking_lot::Mutex;

use super::{BodyReader, Principal, accept, target};
use super::{Certificate, Inbound};
use crate::routes::Admitted;

/// An HTTP request to a route. It includes the complete body, unless the route streams the body.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Request {
    /// The request method.
    pub method: Method,
    /// The path as sent, still percent-encoded.
    pub path: String,
    /// The decoded query parameters.
    pub query: Query,
    /// The request headers. Names are case-insensitive.
    pub headers: HeaderMap,
    /// The body, decompressed if it was sent with `Content-Encoding: gzip`. Empty on a route that
    /// [streams](super::Route::stream_body) the body.
    pub body: Bytes,
    /// The remote address of the connection.
    pub peer: SocketAddr,
    /// The connection.
    pub connection: Arc<Inbound>,
    /// The authenticated principal, if the request has been authenticated.
    pub principal: Option<Principal>,
    /// The verified client certificate, if the connection has one.
    pub certificate: Option<Arc<Certificate>>,
    /// The first path segment, decoded. This is normally the id of a process.
    pub process: String,
    /// The rest of the path after [`process`](Self::process), including its leading slash, or empty if there
    /// is none.
    pub rest: String,
    /// The values of the [`Route`](super::Route)'s path parameters.
    pub params: Params,
    /// The query as sent, for mounted services.
    pub(super) raw_query: Option<Box<str>>,
    /// The connection after a protocol upgrade, for mounted services.
    pub(super) upgrade: Option<OnUpgrade>,
    /// The streaming body, until the handler takes it.
    stream: Option<Arc<Mutex<Option<BodyReader>>>>,
    /// The endpoint that will handle the request, once it has been resolved.
    pub(crate) admitted: Option<Admitted>,
}

impl Request {
    /// Creates a request with the given method, path and optional query, typically to test a handler. The
    /// peer address is 127.0.0.1:0. The query is omitted if it cannot be decoded.
    pub fn new(method: Method, path_and_query: &str) -> Self {
        let (path, query) = path_and_query.split_once('?').unwrap_or((path_and_query, ""));
        let query = Query(target::parameters(query).unwrap_or_default());
        let connection = Arc::new(Inbound::new((Ipv4Addr::LOCALHOST, 0).into(), None, false));
        Self::assemble(method, path.to_owned(), query, HeaderMap::new(), Bytes::new(), connection)
    }

    /// Creates a GET request. See [`Request::new`].
    pub fn get(path_and_query: &str) -> Self {
        Self::new(Method::GET, path_and_query)
    }

    /// Creates a POST request with a body. See [`Request::new`].
    pub fn post(path_and_query: &str, body: impl Into<Bytes>) -> Self {
        Self { body: body.into(), ..Self::new(Method::POST, path_and_query) }
    }

    /// Creates a request from a head received on a connection. The body is added later.
    ///
    /// # Errors
    ///
    /// Returns an error that names the query parameter that cannot be decoded.
    pub(super) fn received(
        method: Method,
        uri: &Uri,
        headers: HeaderMap,
        connection: Arc<Inbound>,
    ) -> Result<Self, String> {
        let query = Query(target::parameters(uri.query().unwrap_or(""))?);
        let request = Self::assemble(method, uri.path().to_owned(), query, headers, Bytes::new(), connection);
        Ok(Self { raw_query: uri.query().map(Box::from), ..request })
    }

    fn assemble(
        method: Method,
        path: String,
        query: Query,
        headers: HeaderMap,
        body: Bytes,
        connection: Arc<Inbound>,
    ) -> Self {
        let (process, rest) = target::split(&path);
        let process = target::decode(process).unwrap_or_else(|_| process.to_owned());
        let rest = rest.to_owned();
        Self {
            method,
            path,
            query,
            headers,
            body,
            peer: connection.peer,
            connection,
            principal: None,
            certificate: None,
            process,
            rest,
            params: Params::default(),
            raw_query: None,
            upgrade: None,
            stream: None,
            admitted: None,
        }
    }

    pub(super) fn set_stream(&mut self, body: BodyReader) {
        self.stream = Some(Arc::new(Mutex::new(Some(body))));
    }

    /// Takes the streaming body, on a route that [streams](super::Route::stream_body) it. Only the first call
    /// returns it, even across clones of the request.
    pub fn take_body(&self) -> Option<BodyReader> {
        self.stream.as_ref()?.lock().take()
    }

    /// Returns the value of a header, or `None` if it is missing or not ASCII.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// Returns whether a proxy has passed the request on, as a header such as `Via` or `X-Forwarded-For` shows.
    pub fn is_forwarded(&self) -> bool {
        super::inbound::is_forwarded(&self.headers)
    }

    /// Returns whether the `Accept` header allows a response of this media type. See
    /// [`accepts`](super::accepts).
    pub fn accepts(&self, media: &str) -> bool {
        accept::accepts(&self.headers, media)
    }
}

/// The parameters of a query string.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query(Vec<(String, String)>);

impl Query {
    /// Returns the value of a parameter, or its last value if it is repeated.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().rev().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Returns an iterator over all parameters, in query order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }

    /// Returns whether there are no parameters.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// The path parameters of a request, as declared by its [`Route`](super::Route).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Params(Vec<(String, String)>);

impl Params {
    /// # Errors
    ///
    /// Returns an error that names the value that cannot be decoded.
    pub(crate) fn decode<'a>(params: impl Iterator<Item = (&'a str, &'a str)>) -> Result<Self, String> {
        params
            .map(|(name, value)| Ok((name.to_owned(), target::decode(value)?)))
            .collect::<Result<_, _>>()
            .map(Self)
    }

    /// Returns the path segment that matched `{name}` in the route.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// Returns an iterator over all parameters, in path order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_is_decoded_and_the_rest_is_not() {
        let request = Request::get("/slave%281%29/files/a%20b?path=%2Ftmp&path=/var");
        assert_eq!(request.process, "slave(1)");
        assert_eq!(request.rest, "/files/a%20b");
        assert_eq!(request.path, "/slave%281%29/files/a%20b");
        assert_eq!(request.query.get("path"), Some("/var"));
        assert_eq!(request.query.iter().count(), 2);
    }
}
