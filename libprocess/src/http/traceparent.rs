//! The header that carries a trace context.

use super::HeaderMap;
use super::header::HeaderValue;
use crate::trace::{TRACEPARENT, TraceContext, outgoing};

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
