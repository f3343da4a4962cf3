//! Authentication and authorization of requests.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use tracing::warn;

use crate::Clock;
use crate::http::{Authentication, Authenticator, Request, Response, Validity};

/// The timeout for authentication, and again for authorization. Later requests are queued behind these
/// checks.
const CHECK_TIMEOUT: Duration = Duration::from_secs(30);

/// A callback that authorizes a request.
pub(crate) type Authorization =
    Arc<dyn Fn(&Request) -> BoxFuture<'static, Result<(), Response>> + Send + Sync>;

/// The authenticator and authorization callback that apply to a request.
#[derive(Clone, Default)]
pub(crate) struct Guard {
    pub(crate) authenticator: Option<Arc<dyn Authenticator>>,
    pub(crate) authorization: Option<Authorization>,
}

/// The response to a request that fails its checks.
pub(super) struct Refusal {
    pub(super) response: Response,
    /// How long to wait before sending it.
    pub(super) delay: Duration,
}

impl From<Response> for Refusal {
    fn from(response: Response) -> Self {
        Self { response, delay: Duration::ZERO }
    }
}

impl Guard {
    /// Returns whether there are no checks to run.
    pub(super) fn is_none(&self) -> bool {
        self.authenticator.is_none() && self.authorization.is_none()
    }

    /// Authenticates and then authorizes a request. Returns the test of its credentials, if there is one.
    ///
    /// # Errors
    ///
    /// Returns the error response if the request is rejected.
    pub(super) async fn check(
        &self,
        clock: &Clock,
        request: &mut Request,
    ) -> Result<Option<Validity>, Refusal> {
        let mut validity = None;
        if let Some(authenticator) = &self.authenticator {
            // Asked before and after, because the credentials may be added or removed in between.
            validity = authenticator.validity(request);
            let asked = authenticator.authenticate(request);
            let found = clock.timeout(CHECK_TIMEOUT, asked).await.ok_or_else(|| timed_out(request))?;
            let found = found.map_err(|failure| Response::internal_server_error(failure.to_string()))?;
            let delay = match found {
                Authentication::Delayed { delay, .. } => delay,
                _ => Duration::ZERO,
            };
            request.principal = found.into_principal().map_err(|response| Refusal { response, delay })?;
            validity = validity.or_else(|| authenticator.validity(request));
        }
        if let Some(authorization) = &self.authorization {
            clock
                .timeout(CHECK_TIMEOUT, authorization(request))
                .await
                .unwrap_or_else(|| Err(timed_out(request)))?;
        }
        Ok(validity)
    }
}

fn timed_out(request: &Request) -> Response {
    warn!(path = request.path, "request authentication or authorization timed out");
    Response::service_unavailable("authentication or authorization timed out; try again later")
}

impl fmt::Debug for Guard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = self.authenticator.as_ref().map(|authenticator| authenticator.scheme());
        f.debug_struct("Guard").field("scheme", &scheme).finish_non_exhaustive()
    }
}
