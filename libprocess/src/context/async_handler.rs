//! Handlers that await while they hold the actor's state.

use std::future::{Future as StdFuture, poll_fn};
use std::pin::pin;
use std::task::Poll;

use super::Context;
use crate::future::awaited::Holder;
use crate::mailbox::HandlerFuture;
use crate::runner::Body;
use crate::{Future, Process, Promise, trace};

/// An async closure or function that takes the actor and its context, and whose future is `Send`.
///
/// The handler has exclusive access to the actor until it returns. Other messages wait in the mailbox, but no
/// thread is blocked. If it awaits an ask to its own actor, directly or through others, one of those asks
/// fails with a [`Deadlock`](crate::Deadlock).
///
/// Like a tokio task, a handler yields from time to time if the channels, sockets and futures that it awaits are
/// always ready.
///
/// ```
/// use libprocess::{Node, Process};
/// use tokio::io::AsyncWriteExt;
///
/// struct Journal(tokio::io::Sink);
/// impl Process for Journal {}
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await.unwrap();
/// let journal = node.spawn(Journal(tokio::io::sink()));
/// let written = journal.ask_async(async |journal, _cx| journal.0.write(b"line").await);
/// assert_eq!(written.await.unwrap().unwrap(), 4);
/// # }).unwrap();
/// ```
pub trait AsyncHandler<P: Process, R>:
    AsyncFnOnce(&mut P, &mut Context<P>) -> R + for<'a> sealed::Call<'a, P, (), R>
{
}

impl<P: Process, R, F> AsyncHandler<P, R> for F where
    F: AsyncFnOnce(&mut P, &mut Context<P>) -> R + for<'a> sealed::Call<'a, P, (), R>
{
}

/// An [`AsyncHandler`] that also takes a message, as in `async |actor, cx, message| ...`. It is cloned for each
/// message.
pub trait AsyncMessageHandler<P: Process, M, R>:
    AsyncFnOnce(&mut P, &mut Context<P>, M) -> R + for<'a> sealed::Call<'a, P, (M,), R> + Clone + Sync
{
}

impl<P: Process, M, R, F> AsyncMessageHandler<P, M, R> for F where
    F: AsyncFnOnce(&mut P, &mut Context<P>, M) -> R + for<'a> sealed::Call<'a, P, (M,), R> + Clone + Sync
{
}

mod sealed {
    use crate::Context;

    /// Names a handler's future, which `AsyncFnOnce` does not allow, in order to require `Send`.
    pub trait Call<'a, P: 'a, Arguments, R>: Send + 'static {
        type Future: Future<Output = R> + Send + 'a;

        fn invoke(self, process: &'a mut P, cx: &'a mut Context<P>, arguments: Arguments) -> Self::Future;
    }

    impl<'a, P: 'a, R, F, T> Call<'a, P, (), R> for F
    where
        F: FnOnce(&'a mut P, &'a mut Context<P>) -> T + Send + 'static,
        T: Future<Output = R> + Send + 'a,
    {
        type Future = T;

        fn invoke(self, process: &'a mut P, cx: &'a mut Context<P>, (): ()) -> T {
            self(process, cx)
        }
    }

    impl<'a, P: 'a, M, R, F, T> Call<'a, P, (M,), R> for F
    where
        F: FnOnce(&'a mut P, &'a mut Context<P>, M) -> T + Send + 'static,
        T: Future<Output = R> + Send + 'a,
    {
        type Future = T;

        fn invoke(self, process: &'a mut P, cx: &'a mut Context<P>, (message,): (M,)) -> T {
            self(process, cx, message)
        }
    }
}

pub(super) type QueuedHandler<P> = Box<dyn FnOnce(&mut Body<P>) -> HandlerFuture<'_> + Send>;

impl<P: Process> Context<P> {
    /// Runs an [async handler](AsyncHandler) after the current handler and before the next message. This lets
    /// any synchronous handler, such as that of a timer, a route or a wire message, continue asynchronously.
    ///
    /// Returns a future of the handler's result, which can be ignored. Discarding it cancels the handler. An
    /// async handler must not await it, because `f` starts only after that handler has returned.
    #[doc(alias = "wait")]
    pub fn continue_async<R: Send + 'static>(&mut self, f: impl AsyncHandler<P, R>) -> Future<R> {
        let (promise, future) = Promise::held_by(Holder::Mailbox(self.identity()));
        self.queue_async(Some(promise), f);
        future
    }

    pub(crate) fn queue_async<R: Send + 'static>(
        &mut self,
        reply: Option<Promise<R>>,
        f: impl AsyncHandler<P, R>,
    ) {
        self.queue_async_with(reply, f, ());
    }

    pub(crate) fn queue_async_with<A: Send + 'static, R: Send + 'static>(
        &mut self,
        reply: Option<Promise<R>>,
        f: impl for<'a> sealed::Call<'a, P, A, R>,
        arguments: A,
    ) {
        self.queue_boxed(Box::new(move |body| {
            if reply.as_ref().is_some_and(Promise::is_canceled) {
                return Box::pin(std::future::ready(Ok(())));
            }
            replying(f.invoke(&mut body.process, &mut body.cx, arguments), reply)
        }));
    }

    /// Drops `guard` when the async handlers that are queued now have returned.
    #[cfg(feature = "remote")]
    pub(crate) fn drop_after_async_handlers(&mut self, guard: impl Send + 'static) {
        if self.extra.as_ref().is_some_and(|extra| !extra.handlers.queued.is_empty()) {
            self.queue_boxed(Box::new(move |_| {
                drop(guard);
                Box::pin(std::future::ready(Ok(())))
            }));
        }
    }

    fn queue_boxed(&mut self, mut handler: QueuedHandler<P>) {
        if let Some(origin) = trace::handler_origin() {
            handler = Box::new(move |body| origin.carry(handler(body)));
        }
        self.extra().handlers.queued.push_back(handler);
        self.own.lifecycle.interrupt();
    }

    pub(crate) fn next_async_handler(&mut self) -> Option<QueuedHandler<P>> {
        self.extra.as_mut()?.handlers.queued.pop_front()
    }
}

/// Runs a handler until it returns or its reply is discarded.
fn replying<'a, R: Send + 'static>(
    handler: impl StdFuture<Output = R> + Send + 'a,
    reply: Option<Promise<R>>,
) -> HandlerFuture<'a> {
    Box::pin(async move {
        let output = {
            let mut handler = pin!(handler);
            // The actor's waker never changes, and a handler that does not wait needs none.
            let mut unregistered = reply.as_ref();
            poll_fn(|cx| {
                if reply.as_ref().is_some_and(Promise::discard_requested) {
                    return Poll::Ready(None);
                }
                let polled = handler.as_mut().poll(cx);
                if let Some(reply) = unregistered.take_if(|_| polled.is_pending()) {
                    reply.wake_on_discard(cx.waker().clone());
                }
                polled.map(Some)
            })
            .await
        };
        if let Some(reply) = reply {
            reply.complete(output.ok_or(crate::FutureError::Discarded));
        }
        Ok(())
    })
}
