//! The search for a deadlock in a wait-for graph.

use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};

/// The actors of which any one could handle an ask. There are several only for a pool.
pub(super) type Candidates = Vec<usize>;

/// Returns the cycle that `caller` would close by waiting for `candidates`, beginning with the actor that it waits
/// for and ending with itself. `asks_of` returns the asks that an actor's handler waits for.
///
/// An actor is blocked if it is the caller, or if all candidates of one of its asks are blocked.
pub(super) fn find(
    caller: usize,
    candidates: Candidates,
    mut asks_of: impl FnMut(usize) -> Vec<Candidates>,
) -> Option<Vec<usize>> {
    // Collect the asks that are reachable. The new one has index 0.
    let mut asks = vec![Ask::new(caller, candidates)];
    let mut waiting_for: HashMap<usize, Vec<usize>> = HashMap::new();
    let mut visited = HashSet::from([caller]);
    let mut index = 0;
    while let Some(ask) = asks.get(index) {
        for candidate in ask.candidates.clone() {
            waiting_for.entry(candidate).or_default().push(index);
            if visited.insert(candidate) {
                asks.extend(asks_of(candidate).into_iter().map(|candidates| Ask::new(candidate, candidates)));
            }
        }
        index += 1;
    }

    // Follow them backward from the caller.
    let mut blocked_by = HashMap::new();
    let mut newly_blocked = vec![caller];
    while let Some(blocked) = newly_blocked.pop() {
        for index in waiting_for.remove(&blocked).unwrap_or_default() {
            let ask = &mut asks[index];
            ask.unblocked -= 1;
            if ask.unblocked > 0 {
                continue;
            }
            if index == 0 {
                return Some(
                    std::iter::successors(Some(blocked), |actor| blocked_by.get(actor).copied()).collect(),
                );
            }
            if let Entry::Vacant(cause) = blocked_by.entry(ask.waiter) {
                cause.insert(blocked);
                newly_blocked.push(ask.waiter);
            }
        }
    }
    None
}

struct Ask {
    waiter: usize,
    candidates: Candidates,
    /// The number of candidates that are not known to be blocked.
    unblocked: usize,
}

impl Ask {
    fn new(waiter: usize, candidates: Candidates) -> Self {
        Self { waiter, unblocked: candidates.len(), candidates }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Actor 0 is the caller. Each entry of `asks` is a waiter and its candidates.
    fn check(candidates: &[usize], asks: &[(usize, &[usize])]) -> Option<Vec<usize>> {
        let asks_of = |actor| asks.iter().filter(|ask| ask.0 == actor).map(|ask| ask.1.to_vec()).collect();
        find(0, candidates.to_vec(), asks_of)
    }

    #[test]
    fn cycle_through_the_caller_is_found() {
        assert_eq!(check(&[0], &[]), Some(vec![0]));
        assert_eq!(check(&[1], &[(1, &[3]), (1, &[2]), (2, &[0])]), Some(vec![1, 2, 0]));
    }

    #[test]
    fn chains_diamonds_and_other_cycles_are_not_reported() {
        assert_eq!(check(&[], &[]), None);
        assert_eq!(check(&[1], &[(1, &[2]), (1, &[3]), (2, &[4]), (3, &[4])]), None);
        assert_eq!(check(&[1], &[(1, &[2]), (2, &[1])]), None);
    }

    #[test]
    fn pool_blocks_only_if_all_its_workers_do() {
        assert_eq!(check(&[1, 2], &[(1, &[0])]), None);
        assert!(check(&[1, 2], &[(1, &[0]), (2, &[0])]).is_some());
    }

    #[test]
    fn long_cycle_needs_no_recursion() {
        let cycle = find(0, vec![1], |actor| vec![vec![(actor + 1) % 50_000]]);
        assert_eq!(cycle.map(|cycle| cycle.len()), Some(50_000));
    }
}
