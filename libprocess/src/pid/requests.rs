//! What a process is asked over HTTP, and what the pages of its node tell of it.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::shared::{Shared, push};
use crate::http::{Reply, Request, Response, Route};
use crate::mailbox::Cell;
use crate::routes::{ActorHandler, Endpoint, Handler, Routes};
use crate::runner::Body;
use crate::{Process, trace};

impl Shared {
    /// Adds a route, whose handler may run inside the process.
    pub(crate) fn add_route(&self, route: Route, in_process: bool, handler: Handler) {
        let routes = Arc::clone(self.ties().routes.get_or_insert_default());
        routes.add(route, in_process, handler);
    }

    /// The routes, if there are any.
    pub(crate) fn routes(&self) -> Option<Arc<Routes>> {
        self.known_ties()?.routes.clone()
    }

    /// What answers a path of the process.
    pub(crate) fn endpoint(&self, path: &str) -> Option<Arc<Endpoint>> {
        self.known_ties()?.routes.as_ref()?.find(path)
    }

    pub(crate) fn is_initialized(&self) -> bool {
        self.initialized.load(Ordering::Acquire)
    }
}

/// Queues a request; the reply comes when the process has handled it.
pub(crate) fn request<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    handler: ActorHandler<P>,
    request: Box<Request>,
) -> Reply {
    let handler = if trace::enabled() { trace::http::handler(handler, &request) } else { handler };
    let (reply, answer) = tokio::sync::oneshot::channel();
    cell.more().requests.fetch_add(1, Ordering::Relaxed);
    let handle = move |body: &mut Body<P>| {
        body.cx.shared().more().requests.fetch_sub(1, Ordering::Relaxed);
        // Whoever asked may have hung up meanwhile.
        let _ = reply.send(handler(&mut body.process, &mut body.cx, request));
    };
    if push(cell, handle).is_err() {
        cell.more().requests.fetch_sub(1, Ordering::Relaxed);
        return Response::not_found().into();
    }
    Reply::later(async move {
        match answer.await {
            Ok(Reply::Now(response)) => response,
            Ok(Reply::Later(response)) => response.await,
            Err(_) => Response::internal_server_error("the process ended before it answered"),
        }
    })
}
