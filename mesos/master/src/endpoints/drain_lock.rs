//! `/drain-lock`: an advisory lock that the CLI and the web UI hold from their last check of the jobs until the drain,
//! and while they request a migration.
//!
//! Without it, two drains could each count on the instances that the other is about to stop. The job server reads it
//! from the agent directory, and pauses its updates for the same reason.

use std::time::Duration;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use serde_json::json;
use stout::Time;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// How long a client that never releases the lock holds up the others.
const LEASE: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct DrainLock {
    /// The token of the latest holder.
    token: u64,
    held_until: Option<Time>,
}

impl DrainLock {
    pub(crate) fn is_held(&self, now: Time) -> bool {
        self.held_until.is_some_and(|end| now < end)
    }

    fn acquire(&mut self, now: Time) -> Option<u64> {
        if self.is_held(now) {
            return None;
        }
        // The holder of a previous master's lock must not release this one.
        self.token = (self.token + 1).max((now - Time::EPOCH).as_millis() as u64);
        self.held_until = Some(now + LEASE);
        Some(self.token)
    }

    fn release(&mut self, token: u64) {
        if token == self.token {
            self.held_until = None;
        }
    }
}

pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::enter_by_any_method(&master, &request).await?;
    gate::require_post(&request)?;
    let approvers = gate::approvers(&master, &request, &[Action::DrainAgent]).await?;
    if !approvers.allow(Action::DrainAgent, Object::any) {
        return Err(Response::forbidden("Not authorized to drain agents"));
    }
    if let Some(token) = request.query.get("release") {
        let token = token.parse().map_err(|_| Response::bad_request("Invalid 'release' query parameter"))?;
        gate::ask(&master, move |master, _cx| master.drain_lock.release(token)).await?;
        return Ok(Response::ok());
    }
    let now = master.node().clock().now();
    let token = gate::ask(&master, move |master, _cx| master.drain_lock.acquire(now)).await?;
    Ok(Response::json(json!({ "token": token }).to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lock_has_one_holder_until_it_is_released_or_expires() {
        let mut lock = DrainLock::default();
        let expired = lock.acquire(Time::EPOCH).unwrap();
        assert_eq!(lock.acquire(Time::EPOCH + LEASE / 2), None);
        let later = Time::EPOCH + LEASE;
        let current = lock.acquire(later).unwrap();
        lock.release(expired);
        assert_eq!(lock.acquire(later), None);
        lock.release(current);
        assert!(lock.acquire(later).is_some());
    }

    #[test]
    fn token_of_a_previous_master_releases_nothing() {
        let stale = DrainLock::default().acquire(Time::EPOCH + LEASE).unwrap();
        let later = Time::EPOCH + LEASE + Duration::from_secs(1);
        let mut lock = DrainLock::default();
        lock.acquire(later).unwrap();
        lock.release(stale);
        assert_eq!(lock.acquire(later), None);
    }
}
