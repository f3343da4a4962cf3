//! Round-robin offers for agents whose offers are returned unused.

use mesos_resources::Resources;

use super::{Naive, is_headroom};
use crate::tests::support::Offer;

/// A lap number and a framework slot.
type Round = (usize, usize);

#[derive(Debug, Default)]
pub(super) struct RoundRobin {
    watched: Option<(String, Resources)>,
    unused_offers: usize,
    last: Option<Round>,
}

impl Naive {
    pub(super) fn note_offer(&mut self, (_, role, agent, offered): &Offer) {
        let round_robin = self.round_robin.entry(agent.clone()).or_default();
        if round_robin.watched.is_none() || offered.iter().any(is_headroom) {
            round_robin.watched = Some((role.clone(), offered.clone()));
        }
    }

    pub(super) fn note_return(&mut self, (_, role, agent, offered): &Offer, refused: bool) {
        let round_robin = self.round_robin.get_mut(agent).unwrap();
        let Some((owner, watched)) = round_robin.watched.take() else { return };
        let held = self.held.iter().filter(|held| held.1 == owner && held.2 == *agent);
        if owner == *role && offered.contains(&watched) {
            round_robin.unused_offers += usize::from(!refused);
        } else if held.map(|held| held.3.clone()).sum::<Resources>().contains(&watched) {
            round_robin.watched = Some((owner, watched));
        } else {
            round_robin.unused_offers = 0;
        }
    }

    /// Returns the roles and frameworks to try ahead of the fair order.
    pub(super) fn next_turns(&self, agent: &str) -> Vec<(Round, String, String)> {
        let Some(round_robin) =
            self.round_robin.get(agent).filter(|round_robin| round_robin.unused_offers >= 4)
        else {
            return Vec::new();
        };
        let agent_slot =
            self.agent_slots.iter().position(|agent_slot| agent_slot.as_deref() == Some(agent)).unwrap();
        let lap = |lap: usize| {
            self.framework_slots.iter().filter_map(move |(slot, id)| {
                let row = &self.frameworks[id];
                let role = row.roles.difference(&row.suppressed).cycle().nth(agent_slot + lap)?;
                row.active.then(|| ((lap, *slot), role.clone(), id.clone()))
            })
        };
        let Some(((_, highest), ..)) = lap(0).next_back() else { return Vec::new() };
        let from = round_robin.last.map_or((0, agent_slot % (highest + 1)), |(lap, slot)| (lap, slot + 1));
        (0..).flat_map(lap).filter(|(round, ..)| *round >= from).take(4).collect()
    }

    pub(super) fn end_turn(&mut self, agent: &str, round: Round) {
        let round_robin = self.round_robin.get_mut(agent).unwrap();
        (round_robin.unused_offers, round_robin.last) = (0, Some(round));
    }
}
