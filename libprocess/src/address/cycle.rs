//! The search for deadlocks in a wait-for graph whose actors are numbered from 0.
//!
//! An ask has takers: the actors of which any one could answer it. There are several only for a pool.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, VecDeque};

/// Takes the takers of each ask of each actor, and returns each actor's first ask that can never be answered,
/// because each taker has such an ask itself.
pub(super) fn hopeless_asks(asks: &[Vec<&[usize]>]) -> Vec<Option<usize>> {
    let mut asked_by = vec![Vec::new(); asks.len()];
    for (actor, asks) in asks.iter().enumerate() {
        for (ask, takers) in asks.iter().enumerate() {
            takers.iter().for_each(|taker| asked_by[*taker].push((actor, ask)));
        }
    }
    let mut is_hopeless: Vec<_> = asks.iter().map(|asks| vec![true; asks.len()]).collect();
    let mut asks_left: Vec<_> = asks.iter().map(Vec::len).collect();
    let mut free: Vec<_> = (0..asks.len()).filter(|actor| asks_left[*actor] == 0).collect();
    while let Some(taker) = free.pop() {
        for &(actor, ask) in &asked_by[taker] {
            if std::mem::take(&mut is_hopeless[actor][ask]) {
                asks_left[actor] -= 1;
                if asks_left[actor] == 0 {
                    free.push(actor);
                }
            }
        }
    }
    is_hopeless.iter().map(|asks| asks.iter().position(|is_hopeless| *is_hopeless)).collect()
}

/// Takes the takers of each actor's hopeless ask, and returns the knots: the groups of actors that all wait for each
/// other, and for nobody else. The other actors go on once the knots are undone.
pub(super) fn knots(waits_for: &[&[usize]]) -> Vec<Vec<usize>> {
    let mut awaited_by = vec![Vec::new(); waits_for.len()];
    for (actor, takers) in waits_for.iter().enumerate() {
        takers.iter().for_each(|taker| awaited_by[*taker].push(actor));
    }
    // Keeps each actor that does not wait for an earlier one that was kept, directly or through others.
    let independent = |actors: &mut dyn Iterator<Item = usize>| {
        let mut is_seen = vec![false; waits_for.len()];
        actors.filter(|actor| !visit(&awaited_by, *actor, &mut is_seen).is_empty()).collect::<Vec<_>>()
    };
    // One pass in each direction leaves one actor of each knot.
    let candidates = independent(&mut (0..waits_for.len()).filter(|actor| !waits_for[*actor].is_empty()));
    let members = independent(&mut candidates.into_iter().rev());
    let mut is_seen = vec![false; waits_for.len()];
    members.into_iter().map(|member| visit(waits_for, member, &mut is_seen)).collect()
}

/// Marks and returns the actors that can be reached from `start` and were not seen before.
fn visit(next: &[impl AsRef<[usize]>], start: usize, is_seen: &mut [bool]) -> Vec<usize> {
    let mut found = Vec::new();
    let mut pending = vec![start];
    while let Some(actor) = pending.pop() {
        if !std::mem::replace(&mut is_seen[actor], true) {
            found.push(actor);
            pending.extend(next[actor].as_ref());
        }
    }
    found
}

/// Returns the shortest cycle through an actor of a knot, beginning with that actor.
pub(super) fn through(waits_for: &[&[usize]], start: usize) -> Vec<usize> {
    let mut asker_of = HashMap::new();
    let mut pending = VecDeque::from([start]);
    while let Some(actor) = pending.pop_front() {
        if waits_for[actor].contains(&start) {
            let mut cycle: Vec<_> =
                std::iter::successors(Some(actor), |it| asker_of.get(it).copied()).collect();
            cycle.reverse();
            return cycle;
        }
        for taker in waits_for[actor] {
            if let Entry::Vacant(asker) = asker_of.entry(*taker) {
                asker.insert(actor);
                pending.push_back(*taker);
            }
        }
    }
    unreachable!("each actor of a knot waits for itself through the others")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes the takers of each ask of each actor, and returns the sorted knots.
    fn knots_of(asks: &[Vec<&[usize]>]) -> Vec<Vec<usize>> {
        let hopeless = hopeless_asks(asks).into_iter().zip(asks);
        let waits_for: Vec<_> = hopeless.map(|(ask, asks)| ask.map_or(&[][..], |ask| asks[ask])).collect();
        let mut knots = knots(&waits_for);
        knots.iter_mut().for_each(|knot| knot.sort_unstable());
        knots.sort();
        knots
    }

    #[test]
    fn each_cycle_is_found_without_the_actors_that_wait_for_it() {
        assert_eq!(knots_of(&[vec![&[0]]]), [[0]]);
        let asks: [Vec<&[usize]>; 7] =
            [vec![&[1]], vec![&[6], &[2]], vec![&[1]], vec![&[4]], vec![&[5]], vec![&[4]], vec![]];
        assert_eq!(knots_of(&asks), [[1, 2], [4, 5]]);
    }

    #[test]
    fn chains_and_diamonds_are_no_deadlock() {
        assert!(knots_of(&[vec![&[1], &[2]], vec![&[3]], vec![&[3]], vec![]]).is_empty());
    }

    #[test]
    fn pool_is_stuck_only_if_all_its_workers_are() {
        assert!(knots_of(&[vec![&[1, 2]], vec![&[0]], vec![]]).is_empty());
        assert_eq!(knots_of(&[vec![&[0, 1]], vec![&[0, 1]]]), [[0, 1]]);
        // The second worker becomes free when the cycle that it waits for has ended.
        assert_eq!(knots_of(&[vec![&[0, 1]], vec![&[2]], vec![&[3]], vec![&[2]]]), [[2, 3]]);
    }

    #[test]
    fn long_cycle_needs_no_recursion() {
        let next: Vec<_> = (0..50_000).map(|actor| [(actor + 1) % 50_000]).collect();
        let waits_for: Vec<_> = next.iter().map(|next| &next[..]).collect();
        assert_eq!(knots(&waits_for).len(), 1);
        let cycle = through(&waits_for, 7);
        assert_eq!((cycle.len(), &cycle[..2]), (50_000, &[7, 8][..]));
    }
}
