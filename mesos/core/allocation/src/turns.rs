//! Turns at agents that fair order leaves idle.
//!
//! Who gives every offer back without a refusal keeps the lowest share, and would be offered the same for ever
//! (MESOS-3202). So now and then such an agent goes round, whatever the shares. It goes round frameworks, so that
//! many roles are no advantage, and each agent by itself, so that everybody comes to see every agent.

use std::collections::BTreeSet;

use mesos_resources::Resources;

use crate::run::is_headroom;
use crate::table::{AgentKey, FrameworkKey, Key};

/// How often an offer comes back untouched before somebody has a turn.
const SPURNED_MAX: u8 = 4;

/// What became of the offers of an agent.
#[derive(Debug, Default)]
pub(crate) struct Turns {
    /// The offer that is watched, with its role.
    watched: Option<Resources>,
    spurned: u8,
    round: Round,
}

/// How far an agent has gone round.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Round {
    last: Option<FrameworkKey>,
    laps: u32,
}

impl Turns {
    /// Notes an offer. One is watched at a time, by preference one that anybody could have had.
    pub(crate) fn offered(&mut self, resources: &Resources) {
        if self.watched.is_none() || resources.iter().any(is_headroom) {
            self.watched = Some(resources.clone());
        }
    }

    /// Notes that resources came back, after which so much is still `allocated`.
    pub(crate) fn recovered(&mut self, resources: &Resources, allocated: &Resources, refused: bool) {
        let Some(watched) = &self.watched else { return };
        if resources.contains(watched) {
            self.spurned = self.spurned.saturating_add(u8::from(!refused));
            self.watched = None;
        } else if !allocated.contains(watched) {
            self.used();
        }
    }

    /// Notes that some of an offer was used.
    pub(crate) fn used(&mut self) {
        (self.spurned, self.watched) = (0, None);
    }

    /// Where to go on, if it is time for a turn.
    pub(crate) fn due(&self) -> Option<Round> {
        (self.spurned >= SPURNED_MAX).then_some(self.round)
    }

    /// Ends a turn.
    pub(crate) fn taken(&mut self, round: Round) {
        (self.spurned, self.round) = (0, round);
    }
}

impl Round {
    /// Whose turn it is, and a number that picks one of its roles. Agents start at different places.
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
