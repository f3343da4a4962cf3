//! Helpers for forwarding requests from a service handler to an actor.

use libprocess::bounded::{BoundedPid, Refused};
use libprocess::{AsyncHandler, Context, Future, FutureError, Pid, Process, Promise};
use tonic::Status;

/// Runs `f` on the actor `process` and returns its result. Use it to implement a service handler.
///
/// If the actor has terminated, the status is `UNAVAILABLE`.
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
    process: &Pid<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    process.ask(f).await.unwrap_or_else(|error| Err(status_of(&error)))
}

/// Like [`ask`], for an actor with a bounded mailbox. If the mailbox is full, the request is rejected with
/// `RESOURCE_EXHAUSTED` or waits for capacity (backpressure), depending on the actor's
/// [`Bound`](libprocess::bounded::Bound).
///
/// # Errors
///
/// Returns the status that `f` returns, or a status that explains why the actor did not reply.
pub async fn ask_bounded<P: Process, T: Send + 'static>(
    process: &BoundedPid<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Result<T, Status> + Send + 'static,
) -> Result<T, Status> {
    let (promise, response) = Promise::pair();
    match process.send(move |process, cx| promise.set(f(process, cx))).await {
        Err(Refused::Full(_)) => Err(Status::resource_exhausted("too many pending requests")),
        _ => response.await.unwrap_or_else(|error| Err(status_of(&error))),
    }
}

/// Like [`ask`], for an asynchronous reply. If the client cancels the call or disconnects, the future is
/// discarded.
///
/// # Errors
///
/// Returns the status that the future resolves to, or a status that describes how the future failed.
pub async fn ask_future<P: Process, T: Send + 'static>(
    process: &Pid<P>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Future<Result<T, Status>> + Send + 'static,
) -> Result<T, Status> {
    let mut asked = DiscardOnDrop(process.ask_future(f));
    (&mut asked.0).await.unwrap_or_else(|error| Err(status_of(&error)))
}

/// Like [`ask`], for an [async handler](AsyncHandler), which is canceled if the client cancels the call or
/// disconnects.
///
/// # Errors
///
/// Returns the status that `f` returns, or a status that explains why the actor did not reply.
pub fn ask_async<P: Process, T: Send + 'static>(
    process: &Pid<P>,
    f: impl AsyncHandler<P, Result<T, Status>>,
) -> impl std::future::Future<Output = Result<T, Status>> + Send {
    let reply = process.ask_async(f).cancel_on_drop();
    async { reply.await.unwrap_or_else(|error| Err(status_of(&error))) }
}

/// A guard that discards the future when it is dropped. Unlike `cancel_on_drop`, it lets a queued handler run.
struct DiscardOnDrop<T: Send + 'static>(Future<T>);

impl<T: Send + 'static> Drop for DiscardOnDrop<T> {
    fn drop(&mut self) {
        self.0.discard();
    }
}

fn status_of(error: &FutureError) -> Status {
    match error {
        FutureError::Failed(failure) => Status::internal(failure.to_string()),
        FutureError::Discarded => Status::cancelled("the operation was discarded"),
        FutureError::Abandoned => Status::unavailable("the actor handling the request has terminated"),
    }
}

#[cfg(test)]
mod tests {
    use libprocess::Node;
    use libprocess::bounded::Bound;
    use tonic::Code;

    use super::*;

    #[derive(Default)]
    struct Volumes(Vec<Promise<Result<u8, Status>>>);

    impl Process for Volumes {}

    #[tokio::test]
    async fn full_mailbox_returns_resource_exhausted() {
        let node = Node::builder().start().await.unwrap();
        let volumes = node.spawn_bounded(Volumes::default(), Bound::refuse(1));
        assert_eq!(ask_bounded(&volumes, |_volumes, _cx| Ok(7)).await.unwrap(), 7);
        let (release, held) = std::sync::mpsc::channel::<()>();
        let (started, starts) = tokio::sync::oneshot::channel();
        let busy = volumes.try_tell(move |_volumes, _cx| {
            let _ = (started.send(()), held.recv());
        });
        assert!(busy.is_ok() && starts.await.is_ok());
        assert!(volumes.try_tell(|_volumes, _cx| {}).is_ok(), "the mailbox holds one message");
        let refused = ask_bounded(&volumes, |_volumes, _cx| Ok(())).await.unwrap_err();
        assert_eq!(refused.code(), Code::ResourceExhausted);
        drop(release);
        volumes.terminate();
        volumes.wait().await.unwrap();
        let gone = ask_bounded(&volumes, |_volumes, _cx| Ok(())).await.unwrap_err();
        assert_eq!(gone.code(), Code::Unavailable);
    }

    #[tokio::test]
    async fn future_is_discarded_when_client_cancels() {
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
        assert_eq!(volumes.ask(|volumes, _cx| volumes.0[0].discard_requested()).await, Ok(true));
    }
}
