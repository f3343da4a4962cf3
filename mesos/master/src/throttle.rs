//! Rate limiting of messages from scheduler drivers.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use libprocess::sync::{Limit, Limiter, OverCapacity, Rate};
use libprocess::{Clock, Context, Future, Upid};
use mesos_api::v1::RateLimits;

use crate::process::MasterProcess;

/// A message waiting for a permit.
type Message = Box<dyn FnOnce(&mut MasterProcess, &mut Context<MasterProcess>) + Send>;

/// Applies each principal's rate limit to the drivers of its frameworks. Agents and drivers that have not
/// subscribed are not limited.
pub(crate) struct Throttle {
    limiter: Option<Limiter<String>>,
    /// The subscribed drivers.
    drivers: HashMap<Upid, Driver>,
}

struct Driver {
    /// Empty if the framework has no principal.
    principal: String,
    waiting: VecDeque<Message>,
}

impl Throttle {
    pub(crate) fn new(clock: &Clock, limits: Option<RateLimits>) -> Self {
        let limiter = limits.map(|limits| {
            let mut limiter = Limiter::new(clock.clone());
            for of_one in limits.limits {
                limiter = match limit(of_one.qps, of_one.capacity) {
                    Some(limit) => limiter.limit(of_one.principal, limit),
                    None => limiter.exempt(of_one.principal),
                };
            }
            match limit(limits.aggregate_default_qps, limits.aggregate_default_capacity) {
                Some(limit) => limiter.others(limit),
                None => limiter,
            }
        });
        Self { limiter, drivers: HashMap::new() }
    }

    /// Records that a driver has subscribed, and its framework's principal, if any.
    pub(crate) fn subscribed(&mut self, driver: &Upid, principal: Option<&str>) {
        if self.limiter.is_some() {
            let driver = self.drivers.entry(driver.clone());
            let driver =
                driver.or_insert_with(|| Driver { principal: String::new(), waiting: VecDeque::new() });
            driver.principal = principal.unwrap_or_default().to_owned();
        }
    }

    /// Removes a disconnected driver and drops its queued messages.
    pub(crate) fn forget(&mut self, driver: &Upid) {
        self.drivers.remove(driver);
    }

    /// Returns a future that completes when the sender's next message may be processed, or `None` if the
    /// sender is not rate limited.
    pub(crate) fn permit(&self, from: &Upid) -> Result<Option<Future<()>>, OverCapacity> {
        let (Some(limiter), Some(driver)) = (&self.limiter, self.drivers.get(from)) else { return Ok(None) };
        limiter.acquire(driver.principal.as_str()).map(Some)
    }
}

impl MasterProcess {
    /// Processes a message once `permit` is granted, after the driver's earlier messages.
    pub(crate) fn after_permit(
        &mut self,
        cx: &mut Context<Self>,
        from: &Upid,
        permit: Future<()>,
        message: impl FnOnce(&mut Self, &mut Context<Self>) + Send + 'static,
    ) {
        let Some(driver) = self.throttle.drivers.get_mut(from) else { return };
        driver.waiting.push_back(Box::new(message));
        let from = from.clone();
        cx.spawn(permit, move |master, cx, _| {
            let driver = master.throttle.drivers.get_mut(&from);
            if let Some(message) = driver.and_then(|driver| driver.waiting.pop_front()) {
                message(master, cx);
            }
        });
    }
}

/// Builds a limit, or returns `None` (unlimited) if no rate is given.
fn limit(per_second: Option<f64>, capacity: Option<u64>) -> Option<Limit> {
    let interval = Duration::try_from_secs_f64(1.0 / per_second?).unwrap_or(Duration::MAX);
    let limit = Limit::new(Rate::new(1, interval));
    Some(match capacity {
        Some(capacity) => limit.waiting_max(usize::try_from(capacity).unwrap_or(usize::MAX)),
        None => limit,
    })
}
