//! Errors of the HTTP client.

use std::error::Error;
use std::fmt;

use hyper::Method;

type Source = Box<dyn Error + Send + Sync>;

/// An error from sending a request or receiving its response.
#[derive(Debug)]
#[non_exhaustive]
pub enum ClientError {
    /// The URL is invalid or unsupported.
    Url {
        /// The URL.
        url: String,
        /// The parse error, or `None` if the URL is well-formed but not an `http` or `https` URL.
        source: Option<Source>,
    },
    /// Connecting to the server failed.
    Connect {
        /// The requested URL.
        url: String,
        /// The underlying error.
        source: Source,
    },
    /// The connection failed before the response headers arrived.
    Request {
        /// The method of the request.
        method: Method,
        /// The URL of the request.
        url: String,
        /// The underlying error.
        source: Source,
    },
    /// The connection failed before the response body was complete.
    Body {
        /// The method of the request.
        method: Method,
        /// The URL of the request.
        url: String,
        /// The underlying error.
        source: Source,
    },
    /// The response body exceeds the caller's size limit.
    TooLong {
        /// The method of the request.
        method: Method,
        /// The URL of the request.
        url: String,
        /// The limit in bytes.
        bytes_max: usize,
    },
}

impl ClientError {
    pub(super) fn url(url: &str, source: impl Into<Source>) -> Self {
        Self::Url { url: url.to_owned(), source: Some(source.into()) }
    }

    pub(super) fn not_http(url: &str) -> Self {
        Self::Url { url: url.to_owned(), source: None }
    }

    pub(super) fn connect(url: &str, source: impl Into<Source>) -> Self {
        Self::Connect { url: url.to_owned(), source: source.into() }
    }

    pub(super) fn request(method: &Method, url: &str, source: impl Into<Source>) -> Self {
        Self::Request { method: method.clone(), url: url.to_owned(), source: source.into() }
    }

    /// Returns whether the request was definitely not sent, so that it is safe to retry even if it is not
    /// idempotent.
    pub fn is_unsent(&self) -> bool {
        matches!(self, Self::Url { .. } | Self::Connect { .. })
    }
}

impl fmt::Display for ClientError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Url { url, .. } => write!(formatter, "'{url}' is not an http or https URL"),
            Self::Connect { url, .. } => write!(formatter, "failed to connect to {url}"),
            Self::Request { method, url, .. } => {
                write!(formatter, "no response to {method} {url}")
            }
            Self::Body { method, url, .. } => {
                write!(formatter, "failed to read the response to {method} {url}")
            }
            Self::TooLong { method, url, bytes_max } => {
                write!(formatter, "the response to {method} {url} exceeds the limit of {bytes_max} bytes")
            }
        }
    }
}

impl Error for ClientError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Url { source, .. } => source.as_deref().map(|source| source as _),
            Self::Connect { source, .. } | Self::Request { source, .. } | Self::Body { source, .. } => {
                Some(&**source)
            }
            Self::TooLong { .. } => None,
        }
    }
}
