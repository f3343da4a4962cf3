//! Sending of calls.

use std::time::Duration;

use libprocess::http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HeaderValue, IntoHeaderName};
use libprocess::http::{Client, ClientError, ClientResponse, HeaderMap, Method, StatusCode};
use mesos_api::{ContentType, Message};
use tokio::time::timeout;

/// The size limit for a response body that is not an event stream.
const BODY_BYTES_MAX: usize = 64 << 10;

/// The URL of an API, and the settings of every call to it.
#[derive(Clone)]
pub struct Endpoint {
    client: Client,
    url: String,
    headers: HeaderMap,
    content_type: ContentType,
    timeout: Duration,
}

/// An error from a call that received no response.
#[derive(Debug, thiserror::Error)]
pub enum PostError {
    /// The request failed.
    #[error(transparent)]
    Request(#[from] ClientError),
    /// This URL did not respond within this timeout.
    #[error("no response from {0} within {1:?}")]
    Timeout(String, Duration),
}

/// A response that rejects a call.
#[derive(Debug, thiserror::Error)]
#[error("{status}{}{text}", if text.is_empty() { "" } else { ": " })]
pub struct Rejection {
    /// The status code.
    pub status: StatusCode,
    /// The response body, which is empty if it could not be read.
    pub text: String,
}

impl Endpoint {
    /// Creates an endpoint that sends and accepts `content_type`, and has no timeout.
    #[must_use]
    pub fn new(client: Client, url: String, content_type: ContentType) -> Self {
        let endpoint = Self { client, url, headers: HeaderMap::new(), content_type, timeout: Duration::MAX };
        endpoint.with_header(ACCEPT, content_type.name()).with_header(CONTENT_TYPE, content_type.name())
    }

    /// Sets the timeout for the response headers, and separately for [`finish`](Self::finish).
    #[must_use]
    pub fn with_timeout(self, timeout: Duration) -> Self {
        Self { timeout, ..self }
    }

    /// Sets a header. An invalid value is omitted, so the server responds as it does to a missing header.
    #[must_use]
    pub fn with_header(mut self, name: impl IntoHeaderName, value: impl TryInto<HeaderValue>) -> Self {
        if let Ok(value) = value.try_into() {
            self.headers.insert(name, value);
        }
        self
    }

    /// Authenticates with a bearer token, if there is one.
    #[must_use]
    pub fn with_token(self, token: Option<&str>) -> Self {
        let Some(token) = token else { return self };
        self.with_header(AUTHORIZATION, format!("Bearer {token}"))
    }

    /// Returns the encoding of calls and responses.
    #[must_use]
    pub fn content_type(&self) -> ContentType {
        self.content_type
    }

    /// Sends a call and returns the response, whatever its status. Redirects are not followed.
    ///
    /// # Errors
    ///
    /// Fails if the response headers do not arrive in time.
    pub async fn post(&self, call: &impl Message) -> Result<ClientResponse, PostError> {
        let body = self.content_type.encode(call);
        let response = self.client.request(Method::POST, &self.url, self.headers.clone(), body);
        match timeout(self.timeout, response).await {
            Ok(response) => Ok(response?),
            Err(_) => Err(PostError::Timeout(self.url.clone(), self.timeout)),
        }
    }

    /// Reads a response to its end, so that the connection can be reused.
    ///
    /// # Errors
    ///
    /// Fails if the status is not one of `accepted`.
    pub async fn finish(&self, response: ClientResponse, accepted: &[StatusCode]) -> Result<(), Rejection> {
        let read = self.rejection(response).await;
        if accepted.contains(&read.status) { Ok(()) } else { Err(read) }
    }

    /// Reads the body of an error response.
    pub async fn rejection(&self, response: ClientResponse) -> Rejection {
        let status = response.status;
        let text = match timeout(self.timeout, response.bytes(BODY_BYTES_MAX)).await {
            Ok(Ok(body)) => String::from_utf8_lossy(&body).into_owned(),
            Ok(Err(_)) | Err(_) => String::new(),
        };
        Rejection { status, text }
    }
}
