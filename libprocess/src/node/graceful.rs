//! Graceful shutdown of a node.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tracing::warn;

use super::{Node, sort};
use crate::pid::AnyProcess;

/// Limits the passes over all mailboxes, because actors may keep each other busy forever.
const DRAIN_PASSES_MAX: usize = 16;

/// Holds `true` once the node is draining. Each request in flight holds a receiver.
#[derive(Default)]
pub(super) struct Drain(watch::Sender<bool>);

impl Node {
    /// Shuts down the node after its actors have finished their work. Returns `false` if `timeout` expired on
    /// the node's clock first.
    ///
    /// 1. New HTTP requests and remote asks are rejected. For at most half of the timeout, all actors keep
    ///    running, so that queued messages, remote asks and HTTP requests can complete.
    /// 2. All actors without a supervisor are [asked to shut down](crate::Pid::shutdown) concurrently. Each
    ///    handles its remaining messages and runs [`Process::shutdown`](crate::Process::shutdown) and
    ///    [`Process::on_stop`](crate::Process::on_stop). Actors that must stop in order need a common supervisor.
    ///    A supervisor applies its children's own shutdown timeouts, and does not restart a child that is in a backoff.
    /// 3. [`Node::shutdown`] terminates the actors that remain. It cannot interrupt a handler that blocks.
    ///
    /// An actor must pass this future to [`Node::run`] instead of awaiting it, or it would wait for itself.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the node keeps rejecting requests until it is shut down.
    pub fn shutdown_gracefully(&self, timeout: Duration) -> impl Future<Output = bool> + Send + use<> {
        let node = self.clone();
        let shutdown: Pin<Box<dyn Future<Output = bool> + Send>> = Box::pin(async move {
            let stopping = async {
                node.clock().timeout(timeout / 2, node.drain()).await;
                node.stop_actors().await;
            };
            let stopped = node.clock().timeout(timeout, stopping).await.is_some();
            if !stopped {
                warn!(?timeout, "graceful shutdown timed out; terminating the remaining processes");
            }
            // Callers take a closed server for a lost connection, so their replies must arrive first.
            if stopped {
                node.inner.remote.close().await;
            }
            node.shutdown().await;
            stopped
        });
        shutdown
    }

    async fn drain(&self) {
        self.inner.drain.0.send_replace(true);
        self.inner.drain.0.closed().await;
        let mut expected = None;
        for _ in 0..DRAIN_PASSES_MAX {
            let processes = self.processes();
            let handled = || processes.iter().map(|process| process.handled()).sum::<u64>();
            let before = handled();
            let markers: Vec<_> = processes.iter().map(|process| process.drained()).collect();
            for marker in markers {
                // A process that terminates has no messages left either.
                let _ = marker.await;
            }
            // The node is idle if two consecutive passes have handled nothing but their markers.
            if expected == Some(handled()) {
                return;
            }
            expected = Some(before + 2 * processes.len() as u64);
        }
    }

    async fn stop_actors(&self) {
        // Stopping actors may spawn others.
        loop {
            let mut roots = self.processes();
            roots.retain(|process| !process.shared().is_managed() && !process.shared().has_ended());
            if roots.is_empty() {
                return;
            }
            roots.iter().for_each(|process| process.shutdown());
            for process in roots {
                // Any outcome means that the process has terminated.
                let _ = process.shared().wait().await;
            }
        }
    }

    /// Returns all processes, sorted by id.
    pub(crate) fn processes(&self) -> Vec<Arc<dyn AnyProcess>> {
        let mut processes = self.inner.processes.all();
        sort(&mut processes);
        processes
    }

    /// Returns `true` once a graceful shutdown has begun.
    #[cfg(feature = "http")]
    pub(crate) fn is_draining(&self) -> bool {
        *self.inner.drain.0.borrow()
    }

    /// Returns a guard for which a graceful shutdown waits before it stops any actor.
    #[cfg(feature = "http")]
    pub(crate) fn request_guard(&self) -> impl Send + use<> {
        self.inner.drain.0.subscribe()
    }
}
