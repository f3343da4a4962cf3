//! The master's lock that makes concurrent drains take turns.

use std::time::Duration;

use anyhow::Result;
use libprocess::http::{HeaderMap, Method};
use serde::Deserialize;

use crate::api::{Api, retry_without_leader};
use crate::output::note;

const POLL_INTERVAL: Duration = Duration::from_millis(200);

pub(super) struct DrainLock {
    leader: Api,
    token: u64,
}

#[derive(Deserialize)]
struct Attempt {
    /// `None` while another client holds the lock.
    token: Option<u64>,
}

impl DrainLock {
    pub(super) async fn acquire(master: &Api) -> Result<Self> {
        let headers = HeaderMap::new();
        let master = master.identified();
        let attempt = || master.send_to_leader(Method::POST, "/drain-lock", &headers, &[]);
        let mut is_waiting = false;
        loop {
            let (leader, response) =
                retry_without_leader("master", master.response_timeout(), attempt).await?;
            if let Some(token) = serde_json::from_slice::<Attempt>(&leader.read(response).await?)?.token {
                return Ok(Self { leader, token });
            }
            if !is_waiting {
                note("waiting for another drain to finish its checks, which takes at most a minute");
                is_waiting = true;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    pub(super) async fn release(self) {
        // The lock expires if this fails.
        let _ = self.leader.endpoint(Method::POST, &format!("/drain-lock?release={}", self.token)).await;
    }
}
