//! Agent state transitions in progress, at most one per agent.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::AgentId;
use stout::Time;

use crate::agents::unreachable::UnreachableCause;
use crate::options::RemovalRate;

/// An agent transition that is waiting for the authorizer or the registrar.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Transition {
    /// The agent is reregistering.
    Reregistering,
    /// The agent is being marked unreachable.
    MarkingUnreachable,
    /// The agent is being marked gone.
    MarkingGone,
    /// The agent is being removed.
    Removing,
}

/// A rate-limited queue of agents to be marked unreachable.
#[derive(Debug)]
pub(crate) struct RemovalQueue {
    rate: Option<RemovalRate>,
    waiting: BTreeMap<u64, (AgentId, UnreachableCause)>,
    places: BTreeMap<(AgentId, UnreachableCause), u64>,
    last_place: u64,
    /// The earliest time at which the next agent may be dequeued.
    next: Time,
    /// Whether a timer is pending.
    armed: bool,
}

impl RemovalQueue {
    pub(crate) fn new(rate: Option<RemovalRate>) -> Self {
        Self {
            rate,
            waiting: BTreeMap::new(),
            places: BTreeMap::new(),
            last_place: 0,
            next: Time::EPOCH,
            armed: false,
        }
    }

    /// Enqueues an agent, at most once per cause. Returns whether it was added.
    pub(crate) fn push(&mut self, agent: AgentId, cause: UnreachableCause) -> bool {
        let key = (agent, cause);
        if self.places.contains_key(&key) {
            return false;
        }
        self.last_place += 1;
        self.waiting.insert(self.last_place, key.clone());
        self.places.insert(key, self.last_place);
        true
    }

    /// Dequeues the next agent, if the rate limit allows it at `now`.
    pub(crate) fn pop(&mut self, now: Time) -> Option<(AgentId, UnreachableCause)> {
        if self.rate.is_some() && now < self.next {
            return None;
        }
        let (_, entry) = self.waiting.pop_first()?;
        self.places.remove(&entry);
        if let Some(rate) = self.rate {
            self.next = now + rate.per / rate.permits.max(1);
        }
        Some(entry)
    }

    /// Returns the delay until the next permit, unless the queue is empty or a timer is already pending.
    pub(crate) fn arm(&mut self, now: Time) -> Option<Duration> {
        if self.armed || self.waiting.is_empty() {
            return None;
        }
        self.armed = true;
        Some(self.next - now)
    }

    pub(crate) fn disarm(&mut self) {
        self.armed = false;
    }

    /// Removes an agent from the queue. Returns whether it was queued for this cause.
    pub(crate) fn cancel(&mut self, agent: &AgentId, cause: UnreachableCause) -> bool {
        match self.places.remove(&(agent.clone(), cause)) {
            Some(place) => self.waiting.remove(&place).is_some(),
            None => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(seconds: u64) -> Time {
        Time::EPOCH + Duration::from_secs(seconds)
    }

    fn queue(agents: &[&str], rate: Option<RemovalRate>) -> RemovalQueue {
        let mut queue = RemovalQueue::new(rate);
        for agent in agents {
            queue.push(AgentId::from(*agent), UnreachableCause::Pings);
        }
        queue
    }

    #[test]
    fn without_a_rate_limit_all_agents_are_dequeued_at_once() {
        let mut queue = queue(&["a", "b"], None);
        assert!(queue.pop(at(0)).is_some());
        assert!(queue.pop(at(0)).is_some());
        assert!(queue.pop(at(0)).is_none());
    }

    #[test]
    fn rate_limit_dequeues_agents_one_at_a_time() {
        let rate = RemovalRate { permits: 1, per: Duration::from_secs(20) };
        let mut queue = queue(&["a", "b", "c"], Some(rate));
        assert!(queue.pop(at(0)).is_some());
        assert!(queue.pop(at(0)).is_none());
        assert_eq!(queue.arm(at(5)), Some(Duration::from_secs(15)));
        assert_eq!(queue.arm(at(5)), None, "a timer is already pending");
        queue.disarm();
        assert!(queue.pop(at(20)).is_some());
        assert!(queue.cancel(&AgentId::from("c"), UnreachableCause::Pings));
        assert!(queue.pop(at(100)).is_none());
    }

    #[test]
    fn agent_is_queued_once_per_cause() {
        let mut queue = queue(&["a", "a"], None);
        assert!(queue.pop(at(0)).is_some());
        assert!(queue.pop(at(0)).is_none());
    }
}
