//! Ends a stream when its principal loses the permission for it.

use std::time::Duration;

use libprocess::http::{Body, Response};
use libprocess::{Clock, Node};
use tracing::info;

/// The reason with which such a stream ends.
pub const REASON: &str = "the principal's permissions have changed";

const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Completes once `is_allowed` returns false. A check that cannot be made should return true.
pub async fn lost<F: Future<Output = bool>>(clock: Clock, is_allowed: impl Fn() -> F) {
    while clock.sleep(CHECK_INTERVAL).await.is_ok() {
        let check = is_allowed();
        if !check.await {
            return info!("closing a stream: {REASON}");
        }
    }
    std::future::pending().await
}

/// Aborts the response's stream once the permission is [`lost`].
pub fn watch<F>(node: &Node, response: &Response, is_allowed: impl Fn() -> F + Send + 'static)
where
    F: Future<Output = bool> + Send,
{
    let Body::Stream(reader) = &response.body else { return };
    let stream = reader.abort_handle();
    let clock = node.clock().clone();
    node.run_io(async move {
        tokio::select! {
            () = stream.closed() => {}
            () = lost(clock, is_allowed) => stream.abort(REASON),
        }
    });
}
