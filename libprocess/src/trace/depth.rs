//! Limits on the nesting of spans. A span keeps its ancestors alive, and subscribers close them recursively.

use std::cell::Cell;

use tracing::Span;
use tracing_subscriber::registry::{LookupSpan, Registry};

/// The number of consecutive messages that carry a span. After that, a loop no longer keeps it open.
const HOPS_MAX: u8 = 16;
/// Hops miss a loop that passes through a tokio task, so the depth of the span is limited too.
const DEPTH_MAX: usize = 32;

thread_local! {
    static HOPS: Cell<u8> = const { Cell::new(0) };
}

/// A guard that sets the number of messages that led to the work on this thread.
#[must_use]
pub(crate) struct Hops {
    before: u8,
}

impl Hops {
    pub(super) fn current() -> u8 {
        HOPS.get()
    }

    pub(super) fn enter(hops: u8) -> Self {
        Self { before: HOPS.replace(hops) }
    }
}

impl Drop for Hops {
    fn drop(&mut self) {
        HOPS.set(self.before);
    }
}

/// Returns `true` if a message that is sent in `span`, after `hops` others, may be handled inside it.
pub(super) fn can_nest(hops: u8, span: &Span) -> bool {
    hops < HOPS_MAX && !is_deep(span)
}

/// Only subscribers that are built on `tracing-subscriber` reveal the ancestors of a span.
fn is_deep(span: &Span) -> bool {
    let deepest = span.with_subscriber(|(id, dispatch)| {
        let span = dispatch.downcast_ref::<Registry>()?.span(id)?;
        span.scope().nth(DEPTH_MAX - 1).map(drop)
    });
    deepest.flatten().is_some()
}
