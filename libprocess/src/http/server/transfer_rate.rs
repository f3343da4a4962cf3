//! Enforces the minimum transfer rate of bodies.

use std::pin::pin;
use std::time::Duration;

use tokio::time::{Instant, timeout};

use crate::http::server::budget::Share;
use crate::http::server::connection::Server;

/// The interval between checks for other bodies that are waiting for this body's share of the budget.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Tracks the transfer rate of one body.
pub(in crate::http) struct TransferRate {
    begun: Instant,
}

/// The error for a body that arrives too slowly, with the message for the client.
#[derive(Debug)]
pub(in crate::http) struct TooSlow(pub(in crate::http) &'static str);

impl TransferRate {
    pub(in crate::http) fn begin() -> Self {
        Self { begun: Instant::now() }
    }

    /// Waits for more of a body, for as long as the [limits](crate::http::Limits) allow. The body holds
    /// `share`, and `received` bytes of it have arrived.
    pub(in crate::http) async fn wait<T>(
        &self,
        server: &Server,
        share: &Share,
        received: usize,
        more: impl Future<Output = T>,
    ) -> Result<T, TooSlow> {
        let Server { budget, limits, .. } = server;
        if self.begun.elapsed() > limits.body_time_max(received) {
            return Err(TooSlow("the request body is below the minimum transfer rate"));
        }
        let mut more = pin!(more);
        let silent_since = Instant::now();
        loop {
            if budget.should_revoke(share, received) {
                return Err(TooSlow(
                    "the request body is arriving too slowly while other requests are waiting",
                ));
            }
            let left = limits.body_wait_max.saturating_sub(silent_since.elapsed());
            let wait = if share.is_held() { left.min(CHECK_INTERVAL) } else { left };
            match timeout(wait, &mut more).await {
                Ok(more) => return Ok(more),
                Err(_) if wait == left => {
                    return Err(TooSlow("timed out waiting for the rest of the request body"));
                }
                Err(_) => {}
            }
        }
    }
}
