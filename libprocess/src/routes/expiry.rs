//! Ends the responses whose credentials are no longer valid.

use std::time::Duration;

use tracing::info;

use crate::Clock;
use crate::http::{Body, Reply, Response, Validity};

const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const REASON: &str = "the credentials are no longer valid";

/// Waits for a response, and watches its body if that is a stream.
pub(super) async fn respond_while_valid(reply: Reply, validity: Validity, clock: Clock) -> Response {
    let response = tokio::select! {
        biased;
        response = reply.response() => response,
        () = expired(&validity, &clock) => return Response::forbidden(REASON),
    };
    if let (Body::Stream(reader), Ok(runtime)) = (&response.body, tokio::runtime::Handle::try_current()) {
        let stream = reader.abort_handle();
        runtime.spawn(async move {
            tokio::select! {
                () = stream.closed() => {}
                () = expired(&validity, &clock) => {
                    info!("closing a stream: {REASON}");
                    stream.abort(REASON);
                }
            }
        });
    }
    response
}

async fn expired(validity: &Validity, clock: &Clock) {
    while clock.sleep(CHECK_INTERVAL).await.is_ok() {
        if !validity() {
            return;
        }
    }
    std::future::pending().await
}
