//! Spans across actors, and distributed tracing across machines.
//!
//! # The sender's span
//!
//! At any log level, the handler of a `tell` or an `ask` runs in the [`tracing`] span that the message was sent
//! from, as a function call would. Its events carry the id of the request that caused them, and the span stays open
//! until the handler has returned. A span of a scoped subscriber is not entered on a thread that has another one.
//!
//! Spans do not nest without limit, because an actor may send itself messages forever. A message starts afresh if it
//! is the 17th in a chain of messages under one root span, or if the sender's span is nested 32 deep.
//!
//! # A span for each message
//!
//! When a subscriber enables [`TARGET`] at level `TRACE`, each message is also handled in a span of its own, whose
//! parent is the span in which it was sent. Beyond the limits above, it has a `follows_from` link instead of a parent.
//! This covers `tell` and `ask`, delayed and deferred calls, named messages from other processes, and requests to
//! routes. Work that [runs](crate::Context::run) in the background continues in the span that started it. The span is
//! named `message` and has these fields:
//!
//! | field | description |
//! |---|---|
//! | `pid` | the process that handles the message |
//! | `kind` | `dispatch` for a closure, `message` for a named message, `request` for an HTTP request |
//! | `name`, `path` | the name of a named message, or the path of a request |
//! | `trace_id`, `span_id` | the [`TraceContext`] in which the message is handled, in hexadecimal |
//! | `parent_id` | the `span_id` of the sending span, unless the message starts a trace |
//!
//! A span cannot have a parent on another machine, so the ids link spans across machines. Messages to other
//! nodes and requests from the [client](crate::http::Client) carry a `traceparent` header, as specified by
//! [W3C Trace Context], and incoming requests may carry one too. A malformed header is ignored. A message
//! sent outside any trace starts a new one; if it goes to another machine, its parent id belongs to no span.
//! Messages that a process sends while it initializes, terminates or handles the exit of another process also
//! start new traces.
//!
//! Without any subscriber, the overhead is one comparison per message. Without one for this target, the wire
//! format is byte-identical to that of C++ libprocess. Peers need not agree on tracing, because a node that
//! does not trace ignores the header, as does C++ libprocess. A filter must name the target, as in
//! `RUST_LOG=libprocess::message=trace` for `tracing-subscriber`; filtering by span name alone does not
//! enable tracing.
//!
//! ```
//! use libprocess::trace::{self, TraceContext};
//! use libprocess::{Node, Process};
//!
//! struct Quiet;
//! impl Process for Quiet {}
//!
//! # tokio::runtime::Runtime::new().unwrap().block_on(async {
//! # let node = Node::builder().start().await.unwrap();
//! # let quiet = node.spawn(Quiet);
//! // A trace context received from another system.
//! let context: TraceContext = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01".parse()?;
//! let asked = context.scope(|| quiet.ask(|_quiet, _cx| trace::current()));
//! // There is no subscriber, so nothing is traced.
//! assert_eq!(asked.await, Ok(None));
//! # Ok::<(), trace::ParseTraceContextError>(())
//! # }).unwrap();
//! ```
//!
//! [W3C Trace Context]: https://www.w3.org/TR/trace-context/

mod carried_span;
mod context;
mod depth;
mod ids;
mod origin;

use std::cell::Cell;

use tracing::level_filters::LevelFilter;

pub use context::{ParseTraceContextError, TraceContext};
#[cfg(feature = "http")]
pub(crate) use origin::Kind;
pub(crate) use origin::{Origin, Scope, dispatch, handler_origin, job, message, origin, sender};

/// The target of the spans in which messages are handled.
pub const TARGET: &str = "libprocess::message";

/// The header that carries a [`TraceContext`].
#[cfg(feature = "http")]
pub(crate) const TRACEPARENT: &str = "traceparent";

thread_local! {
    static CURRENT: Cell<Option<TraceContext>> = const { Cell::new(None) };
}

/// Returns this thread's trace context. In a handler, this is the context of the message being handled, if
/// tracing is enabled.
///
/// It is also set when a [`Network`](crate::remote::Network) is given a message to send and when a
/// [`Service`](crate::http::Service) is given a received one, so that they can propagate it.
pub fn current() -> Option<TraceContext> {
    CURRENT.get()
}

/// Returns whether message tracing is enabled.
#[inline(always)]
pub(crate) fn enabled() -> bool {
    LevelFilter::current() >= LevelFilter::TRACE && is_wanted()
}

/// Returns whether a subscriber enables this target, given that `TRACE` is enabled for some target.
#[cold]
#[inline(never)]
fn is_wanted() -> bool {
    tracing::span_enabled!(target: TARGET, tracing::Level::TRACE)
}

/// Returns the trace context to attach to a message for another machine.
#[cfg(feature = "http")]
#[inline]
pub(crate) fn outgoing() -> Option<TraceContext> {
    enabled().then(|| current().unwrap_or_else(TraceContext::root))
}

#[cfg(all(test, feature = "remote"))]
mod tests;
