//! The spans in which route handlers run.

use std::sync::Arc;

use futures::FutureExt;

use super::ActorHandler;
use crate::Process;
use crate::http::traceparent::context;
use crate::http::{Reply, Request};
use crate::pid::Shared;
use crate::trace::{Kind, Origin};

/// Wraps an in-process handler so that it runs in a child span of the request's trace context.
#[cold]
#[inline(never)]
pub(super) fn handler<P: Process>(handler: ActorHandler<P>, request: &Request) -> ActorHandler<P> {
    let origin = Origin::of_request(context(&request.headers));
    Arc::new(move |process, cx, request| {
        let handled = origin.child(cx.shared(), Kind::Request(&request.path));
        in_span(handled, || handler(process, cx, request))
    })
}

/// Runs a handler on the connection's task, outside its actor, in a child span of the request's trace context.
#[cold]
#[inline(never)]
pub(super) fn serve(process: &Shared, request: Box<Request>, handler: &dyn Fn(Request) -> Reply) -> Reply {
    let origin = Origin::of_request(context(&request.headers));
    let handled = origin.child(process, Kind::Request(&request.path));
    in_span(handled, || handler(*request))
}

/// Runs `handle` in the span. An asynchronous reply is polled in the span too.
fn in_span(handled: Origin, handle: impl FnOnce() -> Reply) -> Reply {
    let reply = {
        let _here = handled.enter();
        handle()
    };
    match reply {
        Reply::Now(response) => Reply::Now(response),
        Reply::Later(response) => Reply::Later(Box::new(handled).carry(response).boxed()),
    }
}
