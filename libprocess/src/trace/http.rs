//! Tracing of HTTP requests.

use std::sync::Arc;

use futures::FutureExt;

use super::origin::{Kind, Origin};
use super::{TRACEPARENT, TraceContext, outgoing};
use crate::Process;
use crate::http::header::HeaderValue;
use crate::http::{HeaderMap, Reply, Request};
use crate::pid::Shared;
use crate::routes::ActorHandler;

/// Returns the trace context from the headers. Returns `None` if there are several `traceparent` headers.
pub(crate) fn context(headers: &HeaderMap) -> Option<TraceContext> {
    let mut values = headers.get_all(TRACEPARENT).into_iter();
    let context = TraceContext::from_bytes(values.next()?.as_bytes());
    if values.next().is_some() { None } else { context }
}

/// Adds the `traceparent` header to a request, unless it already has one or tracing is disabled.
pub(crate) fn add_to(headers: &mut HeaderMap) {
    if let Some(context) = outgoing()
        && !headers.contains_key(TRACEPARENT)
        && let Ok(value) = HeaderValue::from_str(&context.to_string())
    {
        headers.insert(TRACEPARENT, value);
    }
}

/// Wraps an in-process handler so that it runs in a child span of the request's trace context.
#[cold]
#[inline(never)]
pub(crate) fn handler<P: Process>(handler: ActorHandler<P>, request: &Request) -> ActorHandler<P> {
    let origin = Origin::of_request(context(&request.headers));
    Arc::new(move |process, cx, request| {
        let handled = origin.child(cx.shared(), Kind::Request(&request.path));
        in_span(handled, || handler(process, cx, request))
    })
}

/// Runs a handler on the connection's task, outside its actor, in a child span of the request's trace context.
#[cold]
#[inline(never)]
pub(crate) fn serve(process: &Shared, request: Box<Request>, handler: &dyn Fn(Request) -> Reply) -> Reply {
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
