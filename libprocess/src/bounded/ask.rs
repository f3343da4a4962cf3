//! An ask that may have to wait for capacity.

use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use super::{Capacity, Permit, Push};
use crate::FutureError;

type Sending = Pin<Box<dyn Future<Output = Result<(), FutureError>> + Send>>;

/// The future of an ask that respects a mailbox limit. It waits for capacity, sends the message, and waits for
/// the reply.
///
/// It fails with [`MailboxFull`](super::MailboxFull) if the mailbox rejects the message, and is
/// [abandoned](FutureError::Abandoned) if the actor terminates first or the message is evicted.
///
/// # Cancel safety
///
/// If it is dropped while waiting for capacity, nothing is sent. Afterward the handler runs anyway, unless
/// [`Ask::cancel_on_drop`] was called.
#[must_use = "the message may not be sent until the future is polled"]
pub struct Ask<R> {
    /// The mutex only makes the type `Sync`, and is never locked.
    sending: Option<parking_lot::Mutex<Sending>>,
    reply: crate::Future<R>,
    /// Explains an abandoned reply, if the actor is started on demand.
    mailbox: Option<Arc<dyn Capacity>>,
    cancels: bool,
}

impl<R> Ask<R> {
    /// `push` queues the message and returns whether it was accepted.
    pub(crate) fn new(
        mailbox: Arc<dyn Capacity>,
        reply: crate::Future<R>,
        push: impl FnOnce(Option<Permit>) -> bool + Send + 'static,
    ) -> Self
    where
        R: Send + 'static,
    {
        mailbox.record_ask(&|| reply.probe());
        let sending: Sending = Box::pin(async move {
            mailbox.deliver(Box::new(push)).await.map_err(|refused| mailbox.ask_error(refused))
        });
        Self { sending: Some(sending.into()), reply, mailbox: None, cancels: false }
    }

    /// Like [`Ask::new`], but queues the message at once if there is space.
    pub(super) fn begin(mailbox: Arc<dyn Capacity>, reply: crate::Future<R>, push: Push) -> Self
    where
        R: Send + 'static,
    {
        let mut ask = match mailbox.deliver_now(push) {
            // A refusal drops the message, which abandons the reply.
            Ok(_) => {
                mailbox.record_ask(&|| reply.probe());
                Self { sending: None, reply, mailbox: None, cancels: false }
            }
            Err(push) => Self::new(Arc::clone(&mailbox), reply, push),
        };
        ask.mailbox = Some(mailbox);
        ask
    }

    /// Makes dropping the future cancel the handler, like [`Future::cancel_on_drop`](crate::Future::cancel_on_drop).
    pub fn cancel_on_drop(mut self) -> Self {
        self.cancels = true;
        self
    }
}

impl<R> Future for Ask<R> {
    type Output = Result<R, FutureError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        if let Some(sending) = &mut self.sending {
            let sent = ready!(sending.get_mut().as_mut().poll(cx));
            self.sending = None;
            sent?;
        }
        let outcome = ready!(Pin::new(&mut self.reply).poll(cx));
        let mailbox = self.mailbox.take();
        Poll::Ready(outcome.map_err(|error| {
            let start_failure =
                mailbox.filter(|_| error == FutureError::Abandoned).and_then(|it| it.start_failure());
            start_failure.map_or(error, FutureError::Failed)
        }))
    }
}

impl<R> Drop for Ask<R> {
    fn drop(&mut self) {
        if self.cancels {
            self.reply.cancel();
        }
    }
}

impl<R> fmt::Debug for Ask<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Ask").field("sent", &self.sending.is_none()).finish_non_exhaustive()
    }
}
