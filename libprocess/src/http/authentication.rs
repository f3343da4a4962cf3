//! HTTP authentication: realms and their authenticators.

#[cfg(feature = "tls")]
mod basic;
mod combined;
pub(super) mod principal;

use std::time::Duration;

#[cfg(feature = "tls")]
pub use basic::{BasicAuthenticator, basic_authorization, basic_credentials};
pub use combined::CombinedAuthenticator;
use futures::future::BoxFuture;

use super::{Principal, Request, Response, StatusCode, header};
use crate::Failure;

/// Authenticates HTTP requests.
///
/// [`Node::set_authenticator`](crate::Node::set_authenticator) installs one authenticator per realm. The node
/// calls it for every request to a route in that realm, before the handler runs. To support several
/// authentication schemes, use [`CombinedAuthenticator`].
///
/// Authentication may be slow, for example if it queries a directory service. It delays only requests to the
/// same process, because those are handled in arrival order. Authentication times out after 30 seconds, and
/// the request then fails with 503.
///
/// ```
/// use futures::future::{BoxFuture, FutureExt};
/// use libprocess::Failure;
/// use libprocess::http::{Authentication, Authenticator, Principal, Request};
///
/// /// Accepts any name that the client claims.
/// struct Trusting;
///
/// impl Authenticator for Trusting {
///     fn scheme(&self) -> String {
///         "Name".to_owned()
///     }
///
///     fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
///         let name = request.header("authorization").and_then(|value| value.strip_prefix("Name "));
///         let result = match name {
///             Some(name) => Authentication::Authenticated(Principal::new(name)),
///             None => Authentication::unauthorized("Name realm=\"friends\""),
///         };
///         std::future::ready(Ok(result)).boxed()
///     }
/// }
/// ```
pub trait Authenticator: Send + Sync + 'static {
    /// Returns the name of the scheme as it appears in the `Authorization` header, such as `Basic`.
    fn scheme(&self) -> String;

    /// Checks the credentials of a request. The request includes its complete body, unless its route streams
    /// the body.
    ///
    /// # Errors
    ///
    /// Returns an error if the credentials cannot be checked. The server then responds with 500 and the error
    /// message.
    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>>;

    /// If this authenticator accepts the request's credentials now, returns a test of whether they are still valid.
    /// The node repeats the test every two seconds while it responds, and aborts the response once the test fails.
    fn validity(&self, _request: &Request) -> Option<Validity> {
        None
    }
}

/// A test of whether credentials are still valid. It must not block.
pub type Validity = Box<dyn Fn() -> bool + Send + Sync>;

/// The result of authenticating a request with an [`Authenticator`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Authentication {
    /// The request was authenticated as this principal.
    Authenticated(Principal),
    /// The request may proceed without a principal, as in a realm that has no authenticator.
    Anonymous,
    /// The credentials are missing or invalid. The server responds with 401 and these challenges, such as
    /// `Basic realm="x"`.
    Unauthorized(Vec<String>),
    /// Like [`Unauthorized`](Self::Unauthorized), with a text that tells a person how to get credentials.
    Explained {
        /// The challenges.
        challenges: Vec<String>,
        /// The body of the response.
        advice: String,
    },
    /// The credentials are recognized but access is denied. The server responds with 403 and this reason.
    Forbidden(String),
    /// Like [`Unauthorized`](Self::Unauthorized), but the server responds only after a delay, which slows down
    /// guessing. Other requests do not wait for it.
    Delayed {
        /// The challenges.
        challenges: Vec<String>,
        /// The delay.
        delay: Duration,
    },
    /// The client has failed too often, and its credentials were not checked. The server responds with 429, and
    /// asks the client to retry after this time.
    Throttled(Duration),
}

impl Authentication {
    /// Creates an [`Unauthorized`](Self::Unauthorized) result with a single challenge.
    pub fn unauthorized(challenge: impl Into<String>) -> Self {
        Self::Unauthorized(vec![challenge.into()])
    }

    /// Returns the principal, or the error response if authentication failed.
    pub(crate) fn into_principal(self) -> Result<Option<Principal>, Response> {
        match self {
            Self::Authenticated(principal) => Ok(Some(principal)),
            Self::Anonymous => Ok(None),
            Self::Explained { challenges, advice } => {
                Err(Response::unauthorized(challenges).with_text(advice))
            }
            Self::Unauthorized(challenges) | Self::Delayed { challenges, .. } => {
                Err(Response::unauthorized(challenges))
            }
            Self::Forbidden(reason) => Err(Response::forbidden(reason)),
            Self::Throttled(wait) => Err(Response::new(StatusCode::TOO_MANY_REQUESTS)
                .with_header(header::RETRY_AFTER, wait.as_secs().max(1).to_string())
                .with_text("too many failed logins; try again later")),
        }
    }
}
