//! Connections that get long answers.
//!
//! To hand a long answer to the kernel takes a processor for as long as the other side can read it, and those who want one
//! want the next one soon. So from its first long answer on, a connection is served by a thread that lets all others go
//! first: requests of other connections, and the processes, do not notice. On a machine with fewer than four cores it also
//! [rests](rest) while it has several to serve.

mod rest;

use std::cell::RefCell;
use std::future::poll_fn;
use std::panic::resume_unwind;
use std::sync::OnceLock;
use std::task::Poll;
use std::thread;
use std::time::Instant;

use tokio::runtime::{Builder, Handle, Runtime};
use tokio::task::{self, JoinSet};
use tracing::warn;

use self::rest::Rest;
use super::peer::Peer;
use crate::runtime::{cores, give_way};

thread_local! {
    static REST: RefCell<Rest<task::Id>> = RefCell::new(Rest::new(cores()));
}

/// Serves a connection to its end.
pub(super) async fn serve(peer: Peer, connection: impl Future<Output = ()> + Send + 'static) {
    let mut connection = Box::pin(connection);
    let has_ended = poll_fn(|context| match connection.as_mut().poll(context) {
        Poll::Ready(()) => Poll::Ready(true),
        Poll::Pending if peer.gets_long_answers() => Poll::Ready(false),
        Poll::Pending => Poll::Pending,
    });
    if has_ended.await {
        return;
    }
    drop(peer);
    let Some(quiet) = quiet_runtime() else { return connection.await };
    // Who answers the requests is still to find the runtime of the node.
    let home = Handle::current();
    let served = poll_fn(move |context| {
        let (_home, begun) = (home.enter(), Instant::now());
        let polled = connection.as_mut().poll(context);
        if let Some(rest) = REST.with_borrow_mut(|rest| rest.after(task::id(), begun.elapsed())) {
            // With all that it serves.
            thread::sleep(rest);
        }
        polled
    });
    // The connection ends with this future.
    let mut moved = JoinSet::new();
    moved.spawn_on(served, quiet.handle());
    if let Some(Err(error)) = moved.join_next().await
        && error.is_panic()
    {
        resume_unwind(error.into_panic());
    }
}

/// One thread for all nodes of the program, started when there is something to do.
fn quiet_runtime() -> Option<&'static Runtime> {
    static RUNTIME: OnceLock<Option<Runtime>> = OnceLock::new();
    let start = || {
        let mut builder = Builder::new_multi_thread();
        builder.worker_threads(1).thread_name("long-answers").enable_all().on_thread_start(give_way);
        builder.build().inspect_err(|error| warn!(%error, "sending long answers as any others")).ok()
    };
    RUNTIME.get_or_init(start).as_ref()
}
