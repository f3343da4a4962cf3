//! Requests that wait for a reply from the model or the allocator.

use std::collections::HashMap;

use libprocess::{Future, Promise};

/// The requests in flight, by a token that is never reused.
pub(crate) struct Replies<T> {
    next_token: u64,
    waiting: HashMap<u64, Promise<T>>,
}

impl<T> Default for Replies<T> {
    fn default() -> Self {
        Self { next_token: 0, waiting: HashMap::new() }
    }
}

impl<T: Clone + Send + Sync + 'static> Replies<T> {
    /// Returns the token of a new request, and the future of its reply.
    pub(crate) fn add(&mut self) -> (u64, Future<T>) {
        let token = self.next_token;
        self.next_token += 1;
        let (promise, reply) = Promise::pair();
        self.waiting.insert(token, promise);
        (token, reply)
    }

    pub(crate) fn complete(&mut self, token: u64, reply: T) {
        if let Some(promise) = self.waiting.remove(&token) {
            promise.set(reply);
        }
    }

    pub(crate) fn forget_canceled(&mut self) {
        self.waiting.retain(|_, promise| !promise.discard_requested());
    }
}
