//! Actors as tower services.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use super::Recipient;
use crate::FutureError;
use crate::bounded::{Ask, Reservation};

/// An actor's handler as a `tower::Service`, created by [`Recipient::into_service`].
///
/// `poll_ready` reserves space in a bounded mailbox, so tower's load shedding and balancing see its
/// backpressure, and fails once the actor has terminated. Dropping a response future, as a timeout layer or a
/// disconnecting client does, skips a handler that is still queued. One that has started finishes.
pub struct ActorService<M, R> {
    recipient: Recipient<M, R>,
    reserving: Option<Pin<Box<dyn Future<Output = Reservation> + Send + Sync>>>,
    reserved: Option<Reservation>,
}

impl<M, R> Recipient<M, R> {
    /// Converts the recipient to a `tower::Service`.
    ///
    /// ```
    /// use libprocess::{Node, Process, Recipient};
    /// use tower::ServiceExt;
    ///
    /// struct Scale(u32);
    /// impl Process for Scale {}
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let scale = Recipient::new(&node.spawn(Scale(2)), |scale, _cx, value: u32| scale.0 * value);
    /// assert_eq!(scale.into_service().oneshot(21).await, Ok(42));
    /// # }).unwrap();
    /// ```
    #[doc(alias = "tower")]
    pub fn into_service(self) -> ActorService<M, R> {
        ActorService { recipient: self, reserving: None, reserved: None }
    }
}

impl<M, R> tower_service::Service<M> for ActorService<M, R> {
    type Response = R;
    type Error = FutureError;
    type Future = Ask<R>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), FutureError>> {
        if self.recipient.mailbox.is_closed() {
            (self.reserving, self.reserved) = (None, None);
            return Poll::Ready(Err(FutureError::Abandoned));
        }
        if self.reserved.is_none() {
            let mailbox = Arc::clone(&self.recipient.mailbox);
            let reserving =
                self.reserving.get_or_insert_with(|| Box::pin(async move { mailbox.reserve().await }));
            // A rejection fails only the next call. An error here would mark the whole service as broken.
            self.reserved = Some(ready!(reserving.as_mut().poll(cx)));
            self.reserving = None;
        }
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: M) -> Self::Future {
        let reserved = self.reserved.take().unwrap_or_else(|| self.recipient.mailbox.try_reserve());
        self.recipient.handler.ask_reserved(reserved, request).withdraw_on_drop()
    }
}

/// A clone does not share the reservation of the original.
impl<M, R> Clone for ActorService<M, R> {
    fn clone(&self) -> Self {
        self.recipient.clone().into_service()
    }
}

impl<M, R> fmt::Debug for ActorService<M, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ActorService").field(&self.recipient).finish()
    }
}
