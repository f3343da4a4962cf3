//! The response types returned by route handlers.

use std::fmt;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::BoxFuture;
use hyper::header::{ALLOW, CONTENT_TYPE, HeaderName, HeaderValue, LOCATION, WWW_AUTHENTICATE};
use hyper::{HeaderMap, Method, StatusCode};
use tracing::warn;

use super::{Body, Reader};

/// An HTTP response: a status, headers and a body.
///
/// Constructors that take a text send it to the client as a `text/plain; charset=utf-8` body; an empty text
/// means no body. The server adds the `Date` header and the headers that specify the body length.
#[derive(Debug, Default)]
#[must_use = "a response is not sent unless it is returned"]
pub struct Response {
    /// The status code.
    pub status: StatusCode,
    /// The response headers, excluding those that specify the body length.
    pub headers: HeaderMap,
    /// The body.
    pub body: Body,
}

impl Response {
    /// Creates a response with the given status, no headers and no body.
    pub fn new(status: StatusCode) -> Self {
        Self { status, ..Self::default() }
    }

    /// Creates an empty `200 OK` response.
    pub fn ok() -> Self {
        Self::default()
    }

    /// Creates a `200 OK` response with a plain text body.
    pub fn text(text: impl Into<String>) -> Self {
        Self::ok().with_text(text)
    }

    /// Creates a `200 OK` response from serialized JSON.
    pub fn json(json: impl Into<Bytes>) -> Self {
        Self::ok().with_body("application/json", json)
    }

    /// Creates a JSONP response: a `200 OK` script that passes `json` to the function named by `callback`,
    /// the `jsonp` query parameter. Returns plain JSON if there is no callback, and 400 if it is not a valid
    /// function name.
    pub fn jsonp(json: impl Into<Bytes>, callback: Option<&str>) -> Self {
        let Some(callback) = callback else { return Self::json(json) };
        let nameable = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '$' | '.' | '[' | ']');
        if callback.is_empty() || !callback.chars().all(nameable) {
            return Self::bad_request("invalid 'jsonp' parameter: expected a function name");
        }
        let json = json.into();
        let script = [callback.as_bytes(), b"(", &json, b");"].concat();
        Self::ok().with_body("text/javascript", script)
    }

    /// Creates a `200 OK` response that streams its body from a pipe until the pipe is closed.
    pub fn stream(content_type: &str, reader: Reader) -> Self {
        let mut response = Self::ok().with_header(CONTENT_TYPE, content_type);
        response.body = Body::Stream(reader);
        response
    }

    /// Creates an empty `202 Accepted` response.
    pub fn accepted() -> Self {
        Self::new(StatusCode::ACCEPTED)
    }

    /// Creates a `307 Temporary Redirect` response to `location`.
    pub fn temporary_redirect(location: &str) -> Self {
        Self::new(StatusCode::TEMPORARY_REDIRECT).with_header(LOCATION, location)
    }

    /// Creates a `400 Bad Request` response with an error message.
    pub fn bad_request(text: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST).with_text(text)
    }

    /// Creates a `401 Unauthorized` response with authentication challenges, such as `Basic realm="x"`.
    pub fn unauthorized<S: AsRef<str>>(challenges: impl IntoIterator<Item = S>) -> Self {
        let challenges: Vec<S> = challenges.into_iter().collect();
        let challenges: Vec<&str> = challenges.iter().map(AsRef::as_ref).collect();
        Self::new(StatusCode::UNAUTHORIZED).with_header(WWW_AUTHENTICATE, challenges.join(","))
    }

    /// Creates a `403 Forbidden` response with the reason.
    pub fn forbidden(text: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN).with_text(text)
    }

    /// Creates an empty `404 Not Found` response.
    pub fn not_found() -> Self {
        Self::new(StatusCode::NOT_FOUND)
    }

    /// Creates a `405 Method Not Allowed` response that lists the allowed methods and the received one.
    pub fn method_not_allowed(allowed: &[&str], received: &Method) -> Self {
        let quoted: Vec<String> = allowed.iter().map(|method| format!("'{method}'")).collect();
        let text = format!("Expecting one of {{ {} }}, but received '{received}'", quoted.join(", "));
        let response = Self::new(StatusCode::METHOD_NOT_ALLOWED).with_text(text);
        response.with_header(ALLOW, allowed.join(", "))
    }

    /// Creates a `406 Not Acceptable` response. The text should list the available media types.
    pub fn not_acceptable(text: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_ACCEPTABLE).with_text(text)
    }

    /// Creates a `409 Conflict` response with a description of the conflict.
    pub fn conflict(text: impl Into<String>) -> Self {
        Self::new(StatusCode::CONFLICT).with_text(text)
    }

    /// Creates a `415 Unsupported Media Type` response. The text should list the supported media types.
    pub fn unsupported_media_type(text: impl Into<String>) -> Self {
        Self::new(StatusCode::UNSUPPORTED_MEDIA_TYPE).with_text(text)
    }

    /// Creates a `500 Internal Server Error` response with an error message.
    pub fn internal_server_error(text: impl Into<String>) -> Self {
        Self::new(StatusCode::INTERNAL_SERVER_ERROR).with_text(text)
    }

    /// Creates a `501 Not Implemented` response with a description of the missing feature.
    pub fn not_implemented(text: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_IMPLEMENTED).with_text(text)
    }

    /// Creates a `503 Service Unavailable` response with the reason.
    pub fn service_unavailable(text: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE).with_text(text)
    }

    /// Creates a `504 Gateway Timeout` response with a description of the operation that timed out.
    pub fn gateway_timeout(text: impl Into<String>) -> Self {
        Self::new(StatusCode::GATEWAY_TIMEOUT).with_text(text)
    }

    /// Sets a plain text body. An empty text leaves the response unchanged.
    pub fn with_text(self, text: impl Into<String>) -> Self {
        let text = text.into();
        if text.is_empty() {
            return self;
        }
        let mut response = self;
        response.headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
        response.body = Body::Full(text.into());
        response
    }

    /// Sets the body and its content type.
    pub fn with_body(self, content_type: &str, body: impl Into<Bytes>) -> Self {
        let mut response = self.with_header(CONTENT_TYPE, content_type);
        response.body = Body::Full(body.into());
        response
    }

    /// Sets a header, replacing any existing value. An invalid header, such as a value that contains a line
    /// break, is omitted and logged as a warning.
    pub fn with_header<N, V>(mut self, name: N, value: V) -> Self
    where
        N: TryInto<HeaderName> + fmt::Debug + Clone,
        V: TryInto<HeaderValue>,
    {
        match (name.clone().try_into(), value.try_into()) {
            (Ok(name), Ok(value)) => {
                self.headers.insert(name, value);
            }
            _ => warn!(?name, "omitting invalid response header"),
        }
        self
    }
}

/// A response, or a future that resolves to one.
#[must_use = "a reply is not sent unless it is returned"]
pub enum Reply {
    /// A response that is available immediately.
    Now(Response),
    /// A response that is computed asynchronously. Later requests on the same connection wait for it.
    Later(BoxFuture<'static, Response>),
}

impl Reply {
    /// Creates a reply from a future.
    pub fn later(response: impl Future<Output = Response> + Send + 'static) -> Self {
        Self::Later(response.boxed())
    }

    /// Waits for the response.
    pub async fn response(self) -> Response {
        match self {
            Self::Now(response) => response,
            Self::Later(response) => response.await,
        }
    }
}

impl From<Response> for Reply {
    fn from(response: Response) -> Self {
        Self::Now(response)
    }
}

impl From<BoxFuture<'static, Response>> for Reply {
    fn from(response: BoxFuture<'static, Response>) -> Self {
        Self::Later(response)
    }
}

/// A failed future becomes a 500 response with the error message.
impl From<crate::Future<Response>> for Reply {
    fn from(future: crate::Future<Response>) -> Self {
        future.mark_as_reply();
        Self::later(async move {
            future.await.unwrap_or_else(|error| Response::internal_server_error(error.to_string()))
        })
    }
}

/// Both the value and the error convert into a reply.
impl<T: Into<Reply>, E: Into<Reply>> From<Result<T, E>> for Reply {
    fn from(result: Result<T, E>) -> Self {
        match result {
            Ok(reply) => reply.into(),
            Err(error) => error.into(),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Now(response) => formatter.debug_tuple("Now").field(response).finish(),
            Self::Later(_) => formatter.write_str("Later(..)"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(response: &Response, name: HeaderName) -> &str {
        response.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or("")
    }

    #[test]
    fn method_not_allowed_lists_allowed_and_received_methods() {
        let response = Response::method_not_allowed(&["GET", "POST"], &Method::PUT);
        assert_eq!(header(&response, ALLOW), "GET, POST");
        assert_eq!(
            response.body.full(),
            Some(&b"Expecting one of { 'GET', 'POST' }, but received 'PUT'"[..])
        );
    }

    #[test]
    fn challenges_share_one_header() {
        let response = Response::unauthorized(["Basic realm=\"a\"", "Bearer realm=\"a\""]);
        assert_eq!(header(&response, WWW_AUTHENTICATE), "Basic realm=\"a\",Bearer realm=\"a\"");
        assert!(response.body.full().is_none());
    }

    #[test]
    fn empty_text_sets_no_body_or_content_type() {
        let response = Response::forbidden("");
        assert!(matches!(response.body, Body::Empty));
        assert!(response.headers.is_empty());
    }

    #[test]
    fn header_value_cannot_inject_headers() {
        let response = Response::temporary_redirect("//host:1/\r\nSet-Cookie: x");
        assert!(response.headers.is_empty());
    }

    #[test]
    fn jsonp_accepts_only_function_names() {
        assert_eq!(Response::jsonp("{}", Some("cb")).body.full(), Some(&b"cb({});"[..]));
        assert_eq!(Response::jsonp("{}", None).body.full(), Some(&b"{}"[..]));
        assert_eq!(Response::jsonp("{}", Some("alert(1);x")).status, 400);
    }
}
