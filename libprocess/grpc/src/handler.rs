//! Helpers for forwarding requests from a service handler to an actor.

use libprocess::bounded::MailboxFull;
use libprocess::{Address, AsyncHandler, Context, Future, FutureError, Process};
use tonic::Status;

/// Runs `f` on the actor `process` and returns its result. Use it to implement a service handler.
///
/// If the client cancels the call or disconnects, `f` is skipped unless it has started. If the actor has
/// terminated, the status is `UNAVAILABLE`. A full mailbox rejects the request with `RESOURCE_EXHAUSTED` or makes it
/// wait, depending on the actor's [`Bound`](libprocess::bounded::Bound).
///
/// ```
/// # use libprocess::{Pid, Process};
/// # use libprocess_grpc::{Status, ask};
/// struct Volumes {
///     count: u64,
/// }
/// impl Process for Volumes {}
///
/// async fn count(volumes: &Pid<Volumes>) -> Result<u64, Status> {
///     ask(volumes, |volumes, _cx| Ok(volumes.count)).await
/// }
/// ```
///
/// # Errors
///
/// Returns the status that `f` returns, or a status that explains why the actor did not reply.
pub async fn ask<P: Process, T: Send + 'static>(
    process: &impl Address<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    process.ask(f).withdraw_on_drop().await.map_err(status_of)?
}

/// Like [`ask`], for an asynchronous reply. If the client goes away, the future's promise is no longer
/// [wanted](libprocess::Promise::is_wanted), but its operation goes on.
///
/// # Errors
///
/// Returns the status that the future resolves to, or a status that describes how the future failed.
pub async fn ask_future<P: Process, T: Send + 'static>(
    process: &impl Address<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Future<Result<T, Status>> + Send + 'static,
) -> Result<T, Status> {
    let reply = process.ask_future(|process, cx| f(process, cx).uninterrupted());
    reply.cancel_on_drop().await.map_err(status_of)?
}

/// Like [`ask`], for an [async handler](AsyncHandler). Once it has started, it finishes even if the client goes away.
/// To let the client interrupt it, await the actor's own `ask_async(f).cancel_on_drop()` instead.
///
/// # Errors
///
/// Returns the status that `f` returns, or a status that explains why the actor did not reply.
pub fn ask_async<P: Process, T: Send + 'static>(
    process: &impl Address<P>,
    f: impl AsyncHandler<P, Result<T, Status>>,
) -> impl std::future::Future<Output = Result<T, Status>> + Send {
    let reply = process.ask_async(f).withdraw_on_drop();
    async { reply.await.map_err(status_of)? }
}

fn status_of(error: FutureError) -> Status {
    match error {
        FutureError::Failed(failure) if failure.error().is::<MailboxFull>() => {
            Status::resource_exhausted("too many pending requests")
        }
        FutureError::Failed(failure) => Status::internal(failure.to_string()),
        FutureError::Discarded => Status::cancelled("the operation was discarded"),
        FutureError::Abandoned => Status::unavailable("the actor handling the request has terminated"),
    }
}

#[cfg(test)]
mod tests {
    use libprocess::bounded::Bound;
    use libprocess::{Node, Promise};
    use tonic::Code;

    use super::*;

    #[derive(Default)]
    struct Volumes(Vec<Promise<Result<u8, Status>>>);

    impl Process for Volumes {}

    fn poll_and_drop(call: impl std::future::Future) {
        let mut cx = std::task::Context::from_waker(std::task::Waker::noop());
        assert!(std::pin::pin!(call).poll(&mut cx).is_pending());
    }

    #[tokio::test]
    async fn full_mailbox_returns_resource_exhausted() {
        let node = Node::builder().start().await.unwrap();
        let volumes = node.spawn_bounded(Volumes::default(), Bound::refuse(1));
        assert_eq!(ask(&volumes, |_volumes, _cx| Ok(7)).await.unwrap(), 7);
        let (release, held) = std::sync::mpsc::channel::<()>();
        let (started, starts) = tokio::sync::oneshot::channel();
        let busy = volumes.try_tell(move |_volumes, _cx| {
            let _ = (started.send(()), held.recv());
        });
        assert!(busy.is_ok() && starts.await.is_ok());
        assert!(volumes.try_tell(|_volumes, _cx| {}).is_ok(), "the mailbox holds one message");
        let refused = ask(&volumes, |_volumes, _cx| Ok(())).await.unwrap_err();
        assert_eq!(refused.code(), Code::ResourceExhausted);
        drop(release);
        volumes.terminate();
        volumes.wait().await.unwrap();
        let gone = ask(&volumes, |_volumes, _cx| Ok(())).await.unwrap_err();
        assert_eq!(gone.code(), Code::Unavailable);
    }

    #[tokio::test]
    async fn promise_is_unwanted_but_not_discarded_when_client_cancels() {
        let node = Node::builder().start().await.unwrap();
        let volumes = node.spawn(Volumes::default());
        let (asked, is_asked) = tokio::sync::oneshot::channel();
        let server = volumes.clone();
        let call = tokio::spawn(async move {
            let response = ask_future(&server, |volumes, _cx| {
                let (promise, response) = Promise::pair();
                volumes.0.push(promise);
                let _ = asked.send(());
                response
            });
            response.await
        });
        is_asked.await.unwrap();
        call.abort();
        assert!(call.await.unwrap_err().is_cancelled());
        let promise = volumes.ask(|volumes, _cx| volumes.0.remove(0)).await.unwrap();
        assert!(!promise.is_wanted() && !promise.discard_requested());
    }

    #[tokio::test]
    async fn started_handler_finishes_and_queued_ones_are_skipped_when_client_cancels() {
        struct Log(Vec<&'static str>);

        impl Process for Log {}

        impl Log {
            fn add(&mut self, entry: &'static str) -> Result<(), Status> {
                self.0.push(entry);
                Ok(())
            }
        }

        let node = Node::builder().start().await.unwrap();
        let log = node.spawn(Log(Vec::new()));
        let ((start, started), (release, released)) = (Promise::pair(), Promise::pair());
        let running = ask_async(&log, async |log: &mut Log, _cx: &mut Context<Log>| {
            start.set(());
            released.await.unwrap();
            log.add("started")
        });
        started.await.unwrap();
        poll_and_drop(ask(&log, |log, _cx| log.add("sync")));
        poll_and_drop(ask_async(&log, async |log, _cx| log.add("async")));
        poll_and_drop(ask_future(&log, |log, _cx| Future::ready(log.add("future"))));
        drop(running);
        release.set(());
        assert_eq!(log.ask(|log, _cx| log.0.clone()).await, Ok(vec!["started"]));
    }
}
