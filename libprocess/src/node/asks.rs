//! Optional deadlock detection: finds cycles of actors that wait for each other's replies.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::time::Duration;

use parking_lot::Mutex;
use tracing::warn;

use super::Node;
use crate::Upid;
use crate::future::Probe;
use crate::pid::{AnyProcess, Shared};

#[cfg(test)]
mod tests;

thread_local! {
    /// The actor whose handler is running on this thread, if its node detects deadlocks.
    static CURRENT: RefCell<Option<Vertex>> = const { RefCell::new(None) };
}

/// A vertex of the wait-for graph.
#[derive(Clone)]
struct Vertex {
    identity: usize,
    upid: Upid,
}

impl Vertex {
    fn of(process: &(impl AnyProcess + ?Sized)) -> Self {
        Self { identity: process.identity(), upid: process.shared().upid().clone() }
    }
}

/// The wait-for graph of pending asks between actors.
pub(crate) struct Asks {
    /// How long a cycle must persist before it is reported.
    timeout: Duration,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The pending asks, keyed by the identity of the waiting actor.
    waits: HashMap<usize, Vec<Wait>>,
    count: u64,
}

struct Wait {
    number: u64,
    waiter: Upid,
    on: Vertex,
    is_pending: Probe,
}

/// A guard that records which actor's handler is running on this thread.
pub(crate) struct Running;

impl Running {
    pub(crate) fn enter(node: &Node, process: &impl AnyProcess) -> Option<Self> {
        node.asks()?;
        CURRENT.set(Some(Vertex::of(process)));
        Some(Self)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        CURRENT.set(None);
    }
}

impl Asks {
    pub(super) fn new(timeout: Duration) -> Self {
        Self { timeout, state: Mutex::default() }
    }

    /// Records that the actor running on this thread, if any, has asked `asked`.
    pub(crate) fn note(&self, asked: &dyn AnyProcess, is_pending: Probe) {
        // The thread-local is unavailable on an exiting thread, where no actor runs.
        let current = CURRENT.try_with(|current| current.borrow().clone());
        let Some(waiter) = current.ok().flatten() else { return };
        if !is_pending() {
            return;
        }
        let on = Vertex::of(asked);
        let number = {
            let mut state = self.state.lock();
            state.count += 1;
            let wait = Wait { number: state.count, waiter: waiter.upid, on, is_pending };
            let number = wait.number;
            state.waits.entry(waiter.identity).or_default().push(wait);
            number
        };
        let shared: &Shared = asked.shared();
        let node = shared.node.downgrade();
        shared.node.clock().after(self.timeout, move || {
            if let Some(node) = node.upgrade()
                && let Some(asks) = node.asks()
            {
                asks.report_cycle(waiter.identity, number);
            }
        });
    }

    /// Logs the cycle that this ask closed, if it still exists.
    fn report_cycle(&self, waiter: usize, number: u64) {
        if let Some(ring) = self.cycle_closed_by(waiter, number) {
            warn!(ring = %ring.join(" -> "), "possible deadlock: processes are waiting for each other's replies in a cycle");
        }
    }

    /// Returns the cycle in which this ask is the most recent one, if any.
    fn cycle_closed_by(&self, waiter: usize, number: u64) -> Option<Vec<String>> {
        let mut state = self.state.lock();
        state.prune(waiter);
        let ring = state.ring(waiter)?;
        let latest = ring.iter().map(|wait| wait.number).max();
        (latest == Some(number)).then(|| cycle_ids(&ring))
    }

    /// Returns the ids of the actors that `process` is waiting for, and the cycle that it is part of, if any.
    #[cfg_attr(not(feature = "http"), allow(dead_code))] // Only an HTTP endpoint uses it.
    pub(crate) fn report(&self, process: &dyn AnyProcess) -> (Vec<String>, Option<Vec<String>>) {
        let mut state = self.state.lock();
        state.prune(process.identity());
        let waits = state.waits.get(&process.identity());
        let waits_for = waits.into_iter().flatten().map(|wait| wait.on.upid.id().to_owned()).collect();
        let ring = state.ring(process.identity()).map(|ring| cycle_ids(&ring));
        (waits_for, ring)
    }
}

/// Returns the ids of the actors in a cycle, in order.
fn cycle_ids(ring: &[&Wait]) -> Vec<String> {
    ring.iter().map(|wait| wait.waiter.id().to_owned()).collect()
}

impl State {
    /// Removes the asks of `waiter` that are no longer pending.
    fn prune(&mut self, waiter: usize) {
        let Some(waits) = self.waits.get_mut(&waiter) else { return };
        waits.retain(|wait| (wait.is_pending)());
        if waits.is_empty() {
            self.waits.remove(&waiter);
        }
    }

    /// Returns the shortest cycle of pending asks through `start`.
    fn ring(&self, start: usize) -> Option<Vec<&Wait>> {
        // Breadth-first search. Each ask is stored with the index of its predecessor.
        let mut found: Vec<(&Wait, Option<usize>)> = Vec::new();
        let mut seen = HashSet::new();
        let mut next = 0;
        let mut from = (start, None);
        loop {
            let waits = self.waits.get(&from.0).into_iter().flatten();
            for wait in waits.filter(|wait| (wait.is_pending)()) {
                if wait.on.identity == start {
                    let mut ring = vec![wait];
                    let mut place = from.1;
                    while let Some((wait, before)) = place.and_then(|place: usize| found.get(place)) {
                        ring.push(wait);
                        place = *before;
                    }
                    ring.reverse();
                    return Some(ring);
                }
                if seen.insert(wait.on.identity) {
                    found.push((wait, from.1));
                }
            }
            from = (found.get(next)?.0.on.identity, Some(next));
            next += 1;
        }
    }
}
