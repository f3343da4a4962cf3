//! An actor's HTTP routes and the queuing of requests to them.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::{Shared, push};
use crate::http::{Reply, Request, Response, Route};
use crate::mailbox::Cell;
use crate::routes::{ActorHandler, Endpoint, Handler, Routes};
use crate::runner::Body;
use crate::{Process, Promise, trace};

impl Shared {
    /// Adds a route. `in_process` indicates whether its handler runs on the actor.
    pub(crate) fn add_route(&self, route: Route, in_process: bool, handler: Handler) {
        let routes = Arc::clone(self.attachments().routes.get_or_insert_default());
        routes.add(route, in_process, handler);
    }

    /// Returns the actor's routes, if it has any.
    pub(crate) fn routes(&self) -> Option<Arc<Routes>> {
        self.existing_attachments()?.routes.clone()
    }

    /// Returns the endpoint that serves `path`, relative to the actor.
    pub(crate) fn endpoint(&self, path: &str) -> Option<Arc<Endpoint>> {
        self.existing_attachments()?.routes.as_ref()?.find(path)
    }

    pub(crate) fn is_initialized(&self) -> bool {
        self.initialized.load(Ordering::Acquire)
    }
}

/// Queues a request in the actor's mailbox and returns a reply that completes once it has been handled.
pub(crate) fn request<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    handler: ActorHandler<P>,
    request: Box<Request>,
) -> Reply {
    let handler = if trace::enabled() { trace::http::handler(handler, &request) } else { handler };
    let (reply, answer) = Promise::reply();
    cell.extra().requests.fetch_add(1, Ordering::Relaxed);
    let handle = move |body: &mut Body<P>| {
        body.cx.shared().extra().requests.fetch_sub(1, Ordering::Relaxed);
        reply.set(handler(&mut body.process, &mut body.cx, request));
    };
    if push(cell, handle).is_err() {
        cell.extra().requests.fetch_sub(1, Ordering::Relaxed);
        return Response::not_found().into();
    }
    Reply::later(async move {
        match answer.await {
            Ok(Reply::Now(response)) => response,
            Ok(Reply::Later(response)) => response.await,
            Err(_) => Response::internal_server_error("the process terminated before it responded"),
        }
    })
}
