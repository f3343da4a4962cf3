//! Admission of requests, decided before their body is read.

use std::time::Duration;

use crate::Future;
use crate::http::Response;

/// The decision of a [`Service`](crate::http::Service) on a request, based on its head.
#[derive(Debug)]
pub enum Admission {
    /// The request is accepted, and its body is read according to this policy.
    Granted(BodyPolicy),
    /// The request is rejected with this response.
    Refused(Response),
    /// The request's handler is still initializing. Admission is retried once this future completes or fails.
    /// If the request would have to wait again, it is dropped and its connection is closed.
    Waits(Future<()>),
}

impl From<Response> for Admission {
    fn from(response: Response) -> Self {
        Self::Refused(response)
    }
}

/// The way that a [`Service`](crate::http::Service) wants a request body to be read. By default the whole
/// body is buffered, within the server's limits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BodyPolicy {
    /// The maximum body size, overriding
    /// [`Limits::request_bytes_max`](crate::http::Limits::request_bytes_max). If `None`, a streamed body is
    /// unlimited.
    pub bytes_max: Option<usize>,
    /// Whether the body is streamed, so that the handler runs before it has arrived.
    pub streams: bool,
    /// The idle timeout for a streamed body, overriding
    /// [`Limits::body_wait_max`](crate::http::Limits::body_wait_max).
    pub silence_max: Option<Duration>,
}
