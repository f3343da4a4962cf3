//! An endpoint: one route of a process, and the checks that a request passes before its handler runs.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tracing::warn;

use super::guard::Refusal;
use super::{Guard, Handler, RequestQueue, Ticket, expiry};
use crate::Clock;
use crate::http::{Body, BodyPolicy, Params, Reply, Request, Response, Route};

/// The endpoint for a request, and the access checks that apply to it.
#[derive(Clone, Debug)]
pub(crate) struct Admitted {
    pub(crate) endpoint: Arc<Endpoint>,
    pub(crate) guard: Guard,
    pub(crate) progress: Progress,
}

/// Tells a request's connection whether it must wait for the handler although the client has left.
#[derive(Clone, Debug, Default)]
pub(crate) struct Progress(Arc<AtomicBool>);

impl Progress {
    pub(crate) fn must_finish(&self) -> bool {
        self.0.load(Ordering::Acquire)
    }
}

impl Admitted {
    /// Responds to a request: authenticates and authorizes it if required, waits for earlier requests, and
    /// calls the handler.
    pub(crate) fn respond(self, clock: &Clock, request: Box<Request>) -> Reply {
        let endpoint = &self.endpoint;
        let direct = self.guard.is_none() && (!endpoint.in_process || endpoint.queue.is_empty());
        let reply = if direct {
            self.start(request)
        } else {
            let ticket = endpoint.queue.join();
            Reply::later(self.clone().handle_in_order(ticket, clock.clone(), request))
        };
        match (reply, endpoint.route.response_timeout) {
            (Reply::Later(response), Some(wait)) => endpoint.with_timeout(wait, clock.clone(), response),
            (reply, _) => reply,
        }
    }

    async fn handle_in_order(self, ticket: Ticket, clock: Clock, mut request: Box<Request>) -> Response {
        let validity = match self.guard.check(&clock, &mut request).await {
            Ok(validity) => validity,
            Err(Refusal { response, delay }) => {
                drop(ticket);
                if !delay.is_zero() {
                    let _ = clock.sleep(delay).await;
                }
                return response;
            }
        };
        ticket.wait().await;
        let reply = self.start(request);
        drop(ticket);
        match validity {
            Some(validity) => expiry::respond_while_valid(reply, validity, clock).await,
            None => reply.response().await,
        }
    }

    fn start(&self, request: Box<Request>) -> Reply {
        self.progress.0.store(!self.endpoint.route.cancels_on_disconnect, Ordering::Release);
        self.endpoint.handle(request)
    }
}

/// A handler with its route settings, request ordering and concurrency limit.
pub(crate) struct Endpoint {
    pub(crate) route: Route,
    handler: Handler,
    /// Whether the handler runs inside the process, one request at a time.
    in_process: bool,
    queue: Arc<RequestQueue>,
    permits: Option<Arc<Semaphore>>,
}

impl Endpoint {
    pub(super) fn new(route: Route, handler: Handler, in_process: bool, queue: Arc<RequestQueue>) -> Self {
        let semaphore = |requests: usize| Arc::new(Semaphore::new(requests.min(Semaphore::MAX_PERMITS)));
        let permits = route.concurrent_max.map(semaphore);
        Self { route, handler, in_process, queue, permits }
    }

    /// Returns the body policy for a request.
    pub(crate) fn body_policy(&self, request: &Request) -> BodyPolicy {
        let sent = request.header("content-type").unwrap_or_default();
        let name = sent.split(';').next().unwrap_or_default().trim();
        let streamed = |media: &str| sent == media || name.eq_ignore_ascii_case(media);
        BodyPolicy {
            bytes_max: self.route.body_bytes_max,
            streams: self.route.streams_body && self.route.streamed_media.is_none_or(streamed),
            silence_max: self.route.body_idle_timeout,
        }
    }

    /// Extracts the route's path parameters from a matching path.
    ///
    /// # Errors
    ///
    /// Returns an error that names the segment that cannot be decoded.
    pub(crate) fn parameters(&self, path: &str) -> Result<Params, String> {
        if !self.route.path.contains('{') {
            return Ok(Params::default());
        }
        let parts = self.route.path.split('/').zip(path.trim_start_matches('/').split('/'));
        Params::decode(parts.filter_map(|(name, value)| Some((super::parameter(name)?, value))))
    }

    fn handle(&self, request: Box<Request>) -> Reply {
        let Some(permits) = &self.permits else { return (self.handler)(request) };
        let Ok(permit) = Arc::clone(permits).try_acquire_owned() else {
            let count = self.route.concurrent_max.unwrap_or_default();
            let text = format!("'{}' has reached its limit of {count} concurrent requests", request.path);
            return Response::service_unavailable(text).into();
        };
        match (self.handler)(request) {
            Reply::Now(response) => keep(response, permit).into(),
            Reply::Later(response) => Reply::later(async move { keep(response.await, permit) }),
        }
    }

    fn with_timeout(&self, wait: Duration, clock: Clock, response: BoxFuture<'static, Response>) -> Reply {
        let path = self.route.path.clone();
        Reply::later(async move {
            clock.timeout(wait, response).await.unwrap_or_else(|| {
                warn!(path, ?wait, "response timed out");
                Response::gateway_timeout(format!("the response timed out after {wait:?}"))
            })
        })
    }
}

/// Attaches the permit to a streaming body, which counts as in flight until it ends.
fn keep(mut response: Response, permit: OwnedSemaphorePermit) -> Response {
    if let Body::Stream(reader) = &mut response.body {
        reader.keep(permit);
    }
    response
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Endpoint").field(&self.route.path).finish()
    }
}
