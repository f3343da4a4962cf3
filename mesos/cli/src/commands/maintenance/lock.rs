//! The master's lock that makes concurrent drains take turns.

use std::time::Duration;

use anyhow::{Context, Result};
use libprocess::http::Method;
use serde::Deserialize;

use crate::api::Api;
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
        let leader = master.leader().await?;
        let mut is_waiting = false;
        loop {
            let body = leader.endpoint(Method::POST, "/drain-lock").await;
            let body =
                body.context("cannot exclude concurrent drains (a master before release 0.1.3 cannot)")?;
            if let Some(token) = serde_json::from_slice::<Attempt>(&body)?.token {
                return Ok(Self { leader, token });
            }
            if !is_waiting {
                note("waiting for another drain to finish its checks");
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
