//! What an outer layer needs to serve requests to an actor.

use std::any::Any;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::{Shared, push};
use crate::Process;
use crate::mailbox::Cell;
use crate::runner::Body;

impl Shared {
    /// Returns the outer layer's state for this actor, creating it if necessary.
    pub(crate) fn attach<T: Any + Default + Send + Sync>(&self) -> Arc<T> {
        let state = Arc::clone(self.attachments().outer.get_or_insert_with(|| Arc::new(T::default())));
        state.downcast().expect("only one layer attaches state to an actor")
    }

    pub(crate) fn attached<T: Any + Send + Sync>(&self) -> Option<Arc<T>> {
        self.existing_attachments()?.outer.clone()?.downcast().ok()
    }

    pub(crate) fn is_initialized(&self) -> bool {
        self.initialized.load(Ordering::Acquire)
    }
}

/// Queues the handler of a request, and counts it while it waits. Returns `false` if the actor has terminated.
pub(crate) fn request<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    handler: impl FnOnce(&mut Body<P>) + Send + 'static,
) -> bool {
    cell.extra().requests.fetch_add(1, Ordering::Relaxed);
    let queued = push(cell, move |body: &mut Body<P>| {
        body.cx.shared().extra().requests.fetch_sub(1, Ordering::Relaxed);
        handler(body);
    });
    if queued.is_err() {
        cell.extra().requests.fetch_sub(1, Ordering::Relaxed);
    }
    queued.is_ok()
}
