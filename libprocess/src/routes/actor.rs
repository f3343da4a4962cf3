//! An actor's HTTP routes and the queuing of requests to them.

use std::sync::Arc;

use super::{ActorHandler, Endpoint, Handler, Routes, spans};
use crate::http::{Reply, Request, Response, Route};
use crate::mailbox::Cell;
use crate::pid::{self, Shared};
use crate::runner::Body;
use crate::{Process, Promise, trace};

impl Shared {
    /// Adds a route. `in_process` indicates whether its handler runs on the actor.
    pub(super) fn add_route(&self, route: Route, in_process: bool, handler: Handler) {
        self.attach::<Routes>().add(route, in_process, handler);
    }

    /// Returns the endpoint that serves `path`, relative to the actor.
    pub(crate) fn endpoint(&self, path: &str) -> Option<Arc<Endpoint>> {
        self.attached::<Routes>()?.find(path)
    }

    /// Returns the actor's endpoints, sorted by path.
    pub(crate) fn endpoints(&self) -> Vec<Arc<Endpoint>> {
        self.attached::<Routes>().map(|routes| routes.all()).unwrap_or_default()
    }
}

/// Queues a request in the actor's mailbox and returns a reply that completes once it has been handled.
pub(super) fn request<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    handler: ActorHandler<P>,
    request: Box<Request>,
) -> Reply {
    let handler = if trace::enabled() { spans::handler(handler, &request) } else { handler };
    let (reply, answer) = Promise::reply();
    let handle = move |body: &mut Body<P>| {
        let answer = handler(&mut body.process, &mut body.cx, request);
        let pending = matches!(answer, Reply::Later(_)).then(|| body.cx.pending_reply(None));
        reply.set((answer, pending));
    };
    if !pid::request(cell, handle) {
        return Response::not_found().into();
    }
    Reply::later(async move {
        match answer.await {
            Ok((Reply::Now(response), _)) => response,
            Ok((Reply::Later(response), _pending)) => response.await,
            Err(_) => Response::internal_server_error("the process terminated before it responded"),
        }
    })
}
