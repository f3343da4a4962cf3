//! Registration of an actor's HTTP routes.

use std::sync::Arc;

use super::{ActorHandler, actor, spans};
use crate::http::{Reply, Request, Response, Route};
use crate::pid::AnyProcess;
use crate::{Context, Process, trace};

/// HTTP routes under the actor's id, as in C++ libprocess. To serve an axum router instead,
/// [mount](crate::Node::mount) it.
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl<P: Process> Context<P> {
    /// Adds an HTTP route whose handler runs on the actor. It serves `/<process id>/<path>` and any path
    /// below it that no longer route matches. `help` describes the endpoint.
    pub fn route<R: Into<Reply>>(
        &mut self,
        path: &str,
        help: &'static str,
        handler: impl Fn(&mut P, &mut Context<P>, Request) -> R + Send + Sync + 'static,
    ) {
        self.route_with(Route::new(path).help(help), handler);
    }

    /// Adds an HTTP route like [`Context::route`], but runs the handler on the connection's task, bypassing
    /// the mailbox. Use it to serve shared, immutable data. A handler that blocks stalls a tokio thread and
    /// is reported like any other slow handler.
    pub fn serve<R: Into<Reply>>(
        &mut self,
        path: &str,
        help: &'static str,
        handler: impl Fn(Request) -> R + Send + Sync + 'static,
    ) {
        self.serve_with(Route::new(path).help(help), handler);
    }

    /// Adds a [`Route`] whose handler runs on the actor. Requests are handled in arrival order.
    pub fn route_with<R: Into<Reply>>(
        &mut self,
        route: Route,
        handler: impl Fn(&mut P, &mut Context<P>, Request) -> R + Send + Sync + 'static,
    ) {
        self.add_queued_route(
            route,
            Arc::new(move |process, cx, request| handler(process, cx, *request).into()),
        );
    }

    fn add_queued_route(&mut self, route: Route, handler: ActorHandler<P>) {
        let pid = self.pid();
        let shared = Arc::downgrade(&pid.shared);
        let queue = move |request: Box<Request>| match shared.upgrade() {
            Some(shared) => actor::request(&shared, Arc::clone(&handler), request),
            None => Response::not_found().into(),
        };
        pid.shared.add_route(route, true, Arc::new(queue));
    }

    /// Adds a [`Route`] whose handler runs on the connection's task, bypassing the mailbox. Use it to serve
    /// shared, immutable data. Only requests that need authentication wait for earlier requests to the same
    /// actor.
    pub fn serve_with<R: Into<Reply>>(
        &mut self,
        route: Route,
        handler: impl Fn(Request) -> R + Send + Sync + 'static,
    ) {
        self.add_direct_route(route, Box::new(move |request| handler(request).into()));
    }

    fn add_direct_route(&mut self, route: Route, handler: Box<dyn Fn(Request) -> Reply + Send + Sync>) {
        let pid = self.pid();
        let shared = Arc::downgrade(&pid.shared);
        let (runtime, identity) = (Arc::clone(self.node().runtime()), pid.shared.identity());
        let handler = move |request| runtime.watched(identity, || handler(request));
        let serve = move |request: Box<Request>| {
            if trace::enabled()
                && let Some(shared) = shared.upgrade()
            {
                return spans::serve(&shared, request, &handler);
            }
            handler(*request)
        };
        pid.shared.add_route(route, false, Arc::new(serve));
    }
}
