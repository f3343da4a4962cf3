//! How fast a body has to come.

use std::pin::pin;
use std::time::Duration;

use tokio::time::{Instant, timeout};

use crate::http::server::budget::Share;
use crate::http::server::connection::Server;

/// How often one looks whether others wait for what a body holds.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);

/// When a body began to come.
pub(in crate::http) struct Pace {
    begun: Instant,
}

/// It is not worth waiting for the rest of a body, for this reason.
#[derive(Debug)]
pub(in crate::http) struct TooSlow(pub(in crate::http) &'static str);

impl Pace {
    pub(in crate::http) fn begin() -> Self {
        Self { begun: Instant::now() }
    }

    /// Waits for more of a body, which holds `share`, and of which so many bytes have come: as long as the
    /// [limits](crate::http::Limits) allow.
    pub(in crate::http) async fn wait<T>(
        &self,
        server: &Server,
        share: &Share,
        come: usize,
        more: impl Future<Output = T>,
    ) -> Result<T, TooSlow> {
        let Server { budget, limits, .. } = server;
        if self.begun.elapsed() > limits.body_time_max(come) {
            return Err(TooSlow("the body of the request comes too slowly"));
        }
        let mut more = pin!(more);
        let silent_since = Instant::now();
        loop {
            if budget.wants_back(share, come) {
                return Err(TooSlow("the body of the request comes too slowly while others wait to be read"));
            }
            let left = limits.body_wait_max.saturating_sub(silent_since.elapsed());
            let wait = if share.is_held() { left.min(LOOK_INTERVAL) } else { left };
            match timeout(wait, &mut more).await {
                Ok(more) => return Ok(more),
                Err(_) if wait == left => {
                    return Err(TooSlow("the body of the request does not come to its end"));
                }
                Err(_) => {}
            }
        }
    }
}
