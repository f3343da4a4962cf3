//! A span that moves to another thread, whose subscriber may be a different one.
//!
//! `tracing-subscriber` exits and closes spans through the thread's default subscriber, and panics if that does not
//! know them.

use std::ptr;

use tracing::{Dispatch, Span, dispatcher};
use tracing_subscriber::Registry;

pub(super) struct CarriedSpan(Span);

fn registry_of(subscriber: &Dispatch) -> Option<*const Registry> {
    subscriber.downcast_ref::<Registry>().map(ptr::from_ref)
}

impl CarriedSpan {
    pub(super) fn new(span: Span) -> Self {
        Self(span)
    }

    /// Returns the span, or a disabled one if it belongs to another subscriber than this thread's.
    pub(super) fn here(&self) -> &Span {
        static NONE: Span = Span::none();
        if self.foreign_subscriber().is_some() { &NONE } else { &self.0 }
    }

    fn foreign_subscriber(&self) -> Option<Dispatch> {
        let is_foreign = |own: &Dispatch| dispatcher::get_default(registry_of) != registry_of(own);
        self.0.with_subscriber(|(_, own)| is_foreign(own).then(|| own.clone()))?
    }
}

impl Drop for CarriedSpan {
    fn drop(&mut self) {
        if let Some(own) = self.foreign_subscriber() {
            dispatcher::with_default(&own, || self.0 = Span::none());
        }
    }
}
