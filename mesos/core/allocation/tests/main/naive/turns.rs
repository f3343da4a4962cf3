//! Round-robin offers for agents whose offers are returned unused.

use mesos_resources::Resources;

use super::{Naive, is_headroom};
use crate::support::Offer;

/// A lap number and a framework slot.
type Round = (usize, usize);

#[derive(Debug, Default)]
pub(super) struct Turns {
    watched: Option<(String, Resources)>,
    spurned: usize,
    last: Option<Round>,
}

impl Naive {
    pub(super) fn note_offer(&mut self, (_, role, agent, what): &Offer) {
        let turns = self.turns.entry(agent.clone()).or_default();
        if turns.watched.is_none() || what.iter().any(is_headroom) {
            turns.watched = Some((role.clone(), what.clone()));
        }
    }

    pub(super) fn note_return(&mut self, (_, role, agent, what): &Offer, refused: bool) {
        let turns = self.turns.get_mut(agent).unwrap();
        let Some((whose, watched)) = turns.watched.take() else { return };
        let held = self.held.iter().filter(|held| held.1 == whose && held.2 == *agent);
        if whose == *role && what.contains(&watched) {
            turns.spurned += usize::from(!refused);
        } else if held.map(|held| held.3.clone()).sum::<Resources>().contains(&watched) {
            turns.watched = Some((whose, watched));
        } else {
            turns.spurned = 0;
        }
    }

    /// Returns the roles and frameworks to try ahead of the fair order.
    pub(super) fn next_turns(&self, agent: &str) -> Vec<(Round, String, String)> {
        let Some(turns) = self.turns.get(agent).filter(|turns| turns.spurned >= 4) else { return Vec::new() };
        let place = self.places.iter().position(|place| place.as_deref() == Some(agent)).unwrap();
        let lap = |lap: usize| {
            self.seats.iter().filter_map(move |(seat, id)| {
                let row = &self.frameworks[id];
                let role = row.roles.difference(&row.suppressed).cycle().nth(place + lap)?;
                row.active.then(|| ((lap, *seat), role.clone(), id.clone()))
            })
        };
        let Some(((_, highest), ..)) = lap(0).next_back() else { return Vec::new() };
        let from = turns.last.map_or((0, place % (highest + 1)), |(lap, seat)| (lap, seat + 1));
        (0..).flat_map(lap).filter(|(round, ..)| *round >= from).take(4).collect()
    }

    pub(super) fn end_turn(&mut self, agent: &str, round: Round) {
        let turns = self.turns.get_mut(agent).unwrap();
        (turns.spurned, turns.last) = (0, Some(round));
    }
}
