//! Limits on the nesting of spans. A span keeps its ancestors alive, and subscribers close them recursively.

use std::cell::Cell;

use tracing::span::{Id, Span};
use tracing_subscriber::registry::{LookupSpan, Registry, Scope};

/// The number of consecutive messages that carry a span. After that, a loop no longer keeps it open.
const HOPS_MAX: u8 = 16;
/// Hops miss a loop that passes through a tokio task, so the depth of the span is limited too.
const DEPTH_MAX: usize = 32;

thread_local! {
    static CARRIED: Cell<Carried> = const { Cell::new(Carried { span: None, hops: 0 }) };
}

/// The span that this thread has entered on behalf of a sender.
#[derive(Clone, Copy)]
struct Carried {
    span: Option<u64>,
    hops: u8,
}

/// A guard that sets the number of messages that led to the work on this thread.
#[must_use]
pub(crate) struct Hops {
    before: Carried,
}

impl Hops {
    /// Returns the number of messages that led to `span`, which is the current span. A new root span has none.
    pub(super) fn of(span: &Span) -> u8 {
        let Carried { span: Some(carried), hops } = CARRIED.get() else { return 0 };
        let descends =
            with_scope(span, |mut scope| scope.any(|ancestor| ancestor.id().into_u64() == carried));
        if descends == Some(false) { 0 } else { hops }
    }

    pub(super) fn enter(span: &Span, hops: u8) -> Self {
        Self { before: CARRIED.replace(Carried { span: span.id().as_ref().map(Id::into_u64), hops }) }
    }
}

impl Drop for Hops {
    fn drop(&mut self) {
        CARRIED.set(self.before);
    }
}

/// Returns `true` if a message that is sent in `span`, after `hops` others, may be handled inside it.
pub(super) fn can_nest(hops: u8, span: &Span) -> bool {
    hops < HOPS_MAX && !has_depth(span, DEPTH_MAX)
}

/// Returns `true` if an async handler or a task may continue in `span`. The limit is higher than that of a message,
/// whose own handler it must not affect.
pub(super) fn can_continue(span: &Span) -> bool {
    !has_depth(span, 2 * DEPTH_MAX)
}

fn has_depth(span: &Span, depth: usize) -> bool {
    with_scope(span, |mut scope| scope.nth(depth - 1).is_some()) == Some(true)
}

/// Calls `f` with a span and its ancestors. Only subscribers that are built on `tracing-subscriber` reveal them.
fn with_scope<T>(span: &Span, f: impl FnOnce(Scope<'_, Registry>) -> T) -> Option<T> {
    span.with_subscriber(|(id, dispatch)| Some(f(dispatch.downcast_ref::<Registry>()?.span(id)?.scope())))?
}
