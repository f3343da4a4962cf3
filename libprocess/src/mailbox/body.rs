//! Access to an actor's body, and the async handler that borrows it across turns.

use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use crate::Failure;

/// An async handler in progress. An error fails the actor.
pub(crate) type HandlerFuture<'a> = Pin<Box<dyn Future<Output = Result<(), Failure>> + Send + 'a>>;

/// Exclusive access to an actor's body, which cannot be moved out. While a handler borrows the body, only the
/// handler is accessible.
pub(crate) struct BodyRef<'a, B> {
    body: *mut Option<B>,
    handler: &'a mut Option<HandlerFuture<'static>>,
}

impl<'a, B> BodyRef<'a, B> {
    /// # Safety
    ///
    /// Both arguments must be the fields of one cell, whose turn the caller holds for `'a`.
    #[inline]
    pub(super) unsafe fn new(body: *mut Option<B>, handler: &'a mut Option<HandlerFuture<'static>>) -> Self {
        Self { body, handler }
    }

    /// Returns `true` if an async handler is in progress.
    #[inline]
    pub(crate) fn is_borrowed(&self) -> bool {
        self.handler.is_some()
    }

    /// Returns the body, unless it has been dropped or a handler borrows it.
    #[inline]
    pub(crate) fn body(&mut self) -> Option<&mut B> {
        if self.is_borrowed() { None } else { self.reclaim().as_mut() }
    }

    /// Starts an async handler, if the body is available.
    #[inline]
    pub(crate) fn begin(&mut self, start: impl FnOnce(&mut B) -> HandlerFuture<'_>) {
        let Some(body) = self.body() else { return };
        // SAFETY: `start` works for any lifetime, so the future borrows only the body. The body does not move,
        // and `reclaim`, the only other access to it, drops the future first.
        let handler =
            unsafe { std::mem::transmute::<HandlerFuture<'_>, HandlerFuture<'static>>(start(body)) };
        *self.handler = Some(handler);
    }

    /// Polls the handler, and drops it if it completes.
    #[inline]
    pub(crate) fn poll(&mut self, waker: &Waker) -> Poll<Result<(), Failure>> {
        let Some(handler) = self.handler else { return Poll::Ready(Ok(())) };
        let polled = handler.as_mut().poll(&mut Context::from_waker(waker));
        if polled.is_ready() {
            self.cancel();
        }
        polled
    }

    /// Drops the handler, if there is one.
    #[inline]
    pub(crate) fn cancel(&mut self) {
        drop(self.handler.take());
    }

    #[inline]
    pub(super) fn set(&mut self, body: B) {
        *self.reclaim() = Some(body);
    }

    /// Drops the body.
    pub(crate) fn clear(&mut self) {
        // `take` removes the body even if its destructor panics.
        drop(self.reclaim().take());
    }

    #[inline]
    fn reclaim(&mut self) -> &mut Option<B> {
        self.cancel();
        // SAFETY: the turn grants exclusive access, and no handler borrows the body.
        unsafe { &mut *self.body }
    }
}
