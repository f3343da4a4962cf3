//! Round-robin offers for agents that fair ordering would leave idle.
//!
//! A framework that declines every offer without a filter keeps the lowest share, and would be offered the
//! same resources forever (MESOS-3202). Such an agent is therefore occasionally offered in round-robin order,
//! regardless of shares. The rotation is over frameworks, so having many roles is no advantage. It is tracked
//! per agent, so every framework eventually sees every agent.
//!
//! This needs one counter per agent, where an offer filter for each decline would need memory proportional to
//! agents times frameworks.

use std::collections::BTreeSet;

use mesos_resources::Resources;

use crate::run::is_headroom;
use crate::table::{AgentKey, FrameworkKey, Key};

/// The number of offers that must be returned unused before a round-robin turn.
const UNUSED_OFFERS_MAX: u8 = 4;

/// Tracks how an agent's offers are used, to decide when a round-robin turn is due.
#[derive(Debug, Default)]
pub(crate) struct RoundRobin {
    /// The tracked offer, with its allocation role.
    watched: Option<Resources>,
    unused_offers: u8,
    round: Round,
}

/// An agent's position in its rotation over frameworks.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Round {
    last: Option<FrameworkKey>,
    laps: u32,
}

impl RoundRobin {
    /// Records an offer. Only one is tracked at a time, preferably one with resources that any framework
    /// could use.
    pub(crate) fn offered(&mut self, resources: &Resources) {
        if self.watched.is_none() || resources.iter().any(is_headroom) {
            self.watched = Some(resources.clone());
        }
    }

    /// Records that resources were recovered. `allocated` is the agent's remaining allocation.
    pub(crate) fn recovered(&mut self, resources: &Resources, allocated: &Resources, refused: bool) {
        let Some(watched) = &self.watched else { return };
        if resources.contains(watched) {
            self.unused_offers = self.unused_offers.saturating_add(u8::from(!refused));
            self.watched = None;
        } else if !allocated.contains(watched) {
            self.used();
        }
    }

    /// Records that at least part of an offer was used.
    pub(crate) fn used(&mut self) {
        (self.unused_offers, self.watched) = (0, None);
    }

    /// Returns the position to continue from, if a turn is due.
    pub(crate) fn due(&self) -> Option<Round> {
        (self.unused_offers >= UNUSED_OFFERS_MAX).then_some(self.round)
    }

    /// Ends a turn.
    pub(crate) fn taken(&mut self, round: Round) {
        (self.unused_offers, self.round) = (0, round);
    }
}

impl Round {
    /// Returns the next framework, and a number that selects one of its roles. Different agents start at
    /// different positions.
    pub(crate) fn advance(
        &mut self,
        agent: AgentKey,
        all: &BTreeSet<FrameworkKey>,
    ) -> Option<(FrameworkKey, usize)> {
        let from = match self.last {
            Some(last) => last.at() + 1,
            None => agent.at() % (all.last()?.at() + 1),
        };
        let next = all.range(FrameworkKey::new(from)..).next();
        self.laps = self.laps.wrapping_add(u32::from(next.is_none()));
        self.last = next.or_else(|| all.first()).copied();
        Some((self.last?, agent.at().wrapping_add(self.laps as usize)))
    }
}
