//! An incrementally maintained fair ordering of siblings (roles or frameworks).
//!
//! A sibling's share is a fraction of a total. For frameworks, that total changes with every allocation, and
//! so do all of their shares. Recomputing every share for every agent would make a run cost O(agents ×
//! frameworks). Instead, siblings are sorted by a *floor*: their share of an earlier total. The change in the
//! total since then limits how far a current share can be below its floor, so finding the next sibling only
//! requires computing the shares at the front.
//!
//! Siblings with the same amounts and weight have the same share of any total, so only the first of such a
//! group needs to be examined. If many siblings have the same share but different amounts, they are grouped
//! after dropping the amounts that are too small to determine their share.

use std::cmp::{Ordering, Reverse};
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::Bound;
use std::sync::Arc;

use mesos_resources::{Quantities, Scalar};

/// The values that order siblings: lowest share first, then fewest allocations, then name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SortKey {
    portion: Shared,
    allocations: u64,
    ordinal: u64,
}

/// A shared portion. It speeds up sorting, because entries stay small and equal portions can be recognized by
/// address.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Shared(Arc<ShareInputs>);

impl PartialOrd for Shared {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Shared {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.0.cmp(&other.0) }
    }
}

/// The inputs from which a share is computed.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ShareInputs {
    /// The bit pattern of the weight. Weights are positive, so their bits sort in the same order.
    weight: u64,
    amounts: Quantities,
    original: Original,
}

/// The original of a condensed portion. Ignored in comparisons.
#[derive(Clone, Debug, Default)]
struct Original(Option<Arc<ShareInputs>>);

impl PartialEq for Original {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Original {}

impl PartialOrd for Original {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Original {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl ShareInputs {
    /// Drops the amounts whose share of `total` is so far below the dominant one that they cannot become
    /// dominant while the total's proportions stay about the same.
    fn condense(self: Arc<Self>, total: &Quantities) -> Arc<Self> {
        let share = self.amounts.dominant_share(total);
        let mut amounts = self.amounts.clone();
        for (name, amount) in self.amounts.iter() {
            let all = total.get(name);
            let part = amount.thousandths() as f64 / all.thousandths() as f64;
            if !all.is_zero() && part * PROPORTION_MAX < share {
                amounts.set(name, Scalar::ZERO);
            }
        }
        match amounts == self.amounts {
            true => self,
            false => Arc::new(Self { weight: self.weight, amounts, original: Original(Some(self)) }),
        }
    }
}

/// How far the total's proportions may drift before condensed portions are recomputed.
const PROPORTION_MAX: f64 = 1.25;

/// A sort key: the share's bit pattern, the number of allocations, and the ordinal by name.
pub(crate) type Rank = (u64, u64, u64);

impl SortKey {
    pub(crate) fn new(amounts: &Quantities, weight: f64, allocations: u64, ordinal: u64) -> Self {
        let portion = ShareInputs {
            weight: weight.max(0.0).to_bits(),
            amounts: amounts.clone(),
            original: Original(None),
        };
        Self { portion: Shared(Arc::new(portion)), allocations, ordinal }
    }

    /// Returns the weighted dominant share of `total`, as bits that sort in the same order.
    fn share(&self, total: &Quantities) -> u64 {
        let ShareInputs { weight, amounts, .. } = &*self.portion.0;
        (amounts.dominant_share(total) / f64::from_bits(*weight)).max(0.0).to_bits()
    }

    pub(crate) fn rank(&self, total: &Quantities) -> Rank {
        (self.share(total), self.allocations, self.ordinal)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry<K> {
    floor: u64,
    sort_key: SortKey,
    key: K,
}

impl<K> Entry<K> {
    /// Returns whether both entries have the same share of any total.
    fn has_same_share(&self, other: &Self) -> bool {
        self.floor == other.floor && self.sort_key.portion == other.sort_key.portion
    }
}

/// Siblings sorted by floor. Those with the same amounts and weight are adjacent, and already in their final
/// order.
#[derive(Debug)]
pub(crate) struct Ranking<K> {
    /// The total against which floors are computed.
    base: Quantities,
    entries: BTreeSet<Entry<K>>,
    /// The number of shares computed unnecessarily since the last rebase.
    wasted: usize,
    /// The number of walks since the last rebase.
    walks: usize,
    /// Whether entries keep only the amounts that can determine their share.
    condensed: bool,
    /// The portion of the most recently created sort key.
    latest: Option<Shared>,
}

/// A position in a walk over a ranking. The ranking must not change during the walk.
#[derive(Debug)]
pub(crate) struct Cursor<K> {
    total: Quantities,
    factor: f64,
    /// The first remaining entry of each group of equal amounts examined so far.
    heads: Heads<K>,
    /// The entry returned last. Its successor in the group is looked up only if the walk continues.
    last: Option<Head<K>>,
    /// The only sibling, in a walk that needs no ranking.
    only: Option<K>,
    /// The first entry that has not been examined.
    frontier: Option<Entry<K>>,
    examined: usize,
    returned: usize,
}

type Head<K> = (Rank, Entry<K>);

/// A min-heap that stores its minimum inline, so that the common case of one element does not allocate.
#[derive(Debug)]
struct Heads<K> {
    least: Option<Head<K>>,
    others: BinaryHeap<Reverse<Head<K>>>,
}

impl<K: Ord> Heads<K> {
    fn push(&mut self, head: Head<K>) {
        match &mut self.least {
            None => self.least = Some(head),
            Some(least) if head < *least => self.others.push(Reverse(std::mem::replace(least, head))),
            Some(_) => self.others.push(Reverse(head)),
        }
    }

    fn pop(&mut self) -> Option<Head<K>> {
        let next = self.others.pop().map(|Reverse(head)| head);
        std::mem::replace(&mut self.least, next)
    }
}

impl<K> Cursor<K> {
    /// Returns the rank of the entry returned last.
    pub(crate) fn rank(&self) -> Option<Rank> {
        self.last.as_ref().map(|(rank, _)| *rank)
    }

    /// Creates a walk over at most one sibling, which needs no sorting.
    pub(crate) fn over(only: Option<K>) -> Self {
        Self {
            total: Quantities::new(),
            factor: 1.0,
            heads: Heads { least: None, others: BinaryHeap::new() },
            last: None,
            only,
            frontier: None,
            examined: 0,
            returned: 0,
        }
    }
}

/// The threshold between few and many walks or siblings.
const FEW: usize = 64;

/// A tolerance for rounding error in floors.
const SLACK: f64 = 1.0 - 1e-12;

impl<K: Copy + Ord> Ranking<K> {
    pub(crate) fn new() -> Self {
        Self {
            base: Quantities::new(),
            entries: BTreeSet::new(),
            wasted: 0,
            walks: 0,
            condensed: false,
            latest: None,
        }
    }

    /// Creates a sibling's sort key. Reuses the previous portion if it is equal, which is common for
    /// consecutive siblings.
    pub(crate) fn sort_key(
        &mut self,
        amounts: &Quantities,
        weight: f64,
        allocations: u64,
        ordinal: u64,
    ) -> SortKey {
        let is_same = |latest: &&Shared| latest.0.weight == weight.to_bits() && latest.0.amounts == *amounts;
        if let Some(portion) = self.latest.as_ref().filter(is_same) {
            return SortKey { portion: portion.clone(), allocations, ordinal };
        }
        let sort_key = SortKey::new(amounts, weight, allocations, ordinal);
        self.latest = Some(sort_key.portion.clone());
        sort_key
    }

    /// Replaces a sibling's entry.
    pub(crate) fn replace(&mut self, key: K, old: Option<SortKey>, new: Option<SortKey>) {
        if let Some(old) = old {
            self.entries.remove(&self.entry(old, key));
        }
        if let Some(new) = new {
            self.entries.insert(self.entry(new, key));
        }
    }

    fn entry(&self, mut sort_key: SortKey, key: K) -> Entry<K> {
        if self.condensed {
            sort_key.portion.0 = sort_key.portion.0.condense(&self.base);
        }
        Entry { floor: sort_key.share(&self.base), sort_key, key }
    }

    /// Starts a walk from the front, with shares computed against `total`.
    pub(crate) fn open(&mut self, total: &Quantities) -> Cursor<K> {
        let (mut factor, drift) = self.factor(total);
        let wasteful = self.wasted > 4 * self.entries.len();
        let outdated = factor <= 0.0 || wasteful || (self.condensed && drift > PROPORTION_MAX);
        // This much wasted work in a few walks is not caused by drift: many siblings have the same share.
        let many_alike = wasteful && self.entries.len() > FEW && self.walks < FEW;
        if outdated && (self.base != *total || (many_alike && !self.condensed)) {
            self.condensed = many_alike || (self.condensed && !wasteful);
            self.rebase(total);
            factor = 1.0;
        }
        self.walks += 1;
        Cursor {
            total: total.clone(),
            factor: factor * SLACK,
            frontier: self.entries.first().cloned(),
            ..Cursor::over(None)
        }
    }

    /// Recomputes all floors against `total`.
    fn rebase(&mut self, total: &Quantities) {
        self.base = total.clone();
        (self.wasted, self.walks) = (0, 0);
        let original = |mut sort_key: SortKey| {
            if let Some(portion) = &sort_key.portion.0.original.0 {
                sort_key.portion.0 = Arc::clone(portion);
            }
            sort_key
        };
        let entries = std::mem::take(&mut self.entries);
        self.entries =
            entries.into_iter().map(|entry| self.entry(original(entry.sort_key), entry.key)).collect();
    }

    /// Returns the smallest possible ratio of a share of `total` to its floor, and the drift: how much more
    /// one resource's total has changed than another's.
    fn factor(&self, total: &Quantities) -> (f64, f64) {
        let part = |(name, base): (&mesos_resources::Name, Scalar)| match total.get(name) {
            Scalar::ZERO => 0.0,
            now => base.thousandths() as f64 / now.thousandths() as f64,
        };
        let (least, most) = self
            .base
            .iter()
            .map(part)
            .fold((f64::INFINITY, 0.0_f64), |(least, most), part| (least.min(part), most.max(part)));
        (least.min(1.0), if most > 0.0 { most / least / SLACK } else { 1.0 })
    }

    /// Returns the next sibling in fair order.
    pub(crate) fn next(&self, cursor: &mut Cursor<K>) -> Option<K> {
        if let Some(only) = cursor.only.take() {
            return Some(only);
        }
        if let Some((rank, entry)) = cursor.last.take() {
            let after = (Bound::Excluded(&entry), Bound::Unbounded);
            if let Some(next) = self.entries.range(after).next().filter(|next| next.has_same_share(&entry)) {
                let rank = (rank.0, next.sort_key.allocations, next.sort_key.ordinal);
                cursor.heads.push((rank, next.clone()));
            }
        }
        while let Some(frontier) = &cursor.frontier {
            let least = f64::from_bits(frontier.floor) * cursor.factor;
            if let Some((rank, _)) = &cursor.heads.least
                && f64::from_bits(rank.0) < least
            {
                break;
            }
            let mut last = frontier.clone();
            (last.sort_key.allocations, last.sort_key.ordinal) = (u64::MAX, u64::MAX);
            let beyond = self.entries.range((Bound::Excluded(&last), Bound::Unbounded)).next().cloned();
            if let Some(entry) = std::mem::replace(&mut cursor.frontier, beyond) {
                cursor.heads.push((entry.sort_key.rank(&cursor.total), entry));
            }
            cursor.examined += 1;
        }
        let (_, entry) = cursor.last.insert(cursor.heads.pop()?);
        cursor.returned += 1;
        Some(entry.key)
    }

    /// Ends a walk.
    pub(crate) fn close(&mut self, cursor: &Cursor<K>) {
        self.wasted += cursor.examined.saturating_sub(cursor.returned + 1);
    }
}

/// Returns an ordinal between two neighbors, or `None` if there is no gap.
pub(crate) fn between(before: Option<u64>, after: Option<u64>) -> Option<u64> {
    // Most names are added in ascending order, so appending leaves space for many more.
    const STEP: u64 = 1 << 40;
    match (before, after) {
        (before, None) => before.unwrap_or(0).checked_add(STEP),
        (before, Some(after)) => {
            let before = before.unwrap_or(0);
            let middle = before + after.saturating_sub(before) / 2;
            (before < middle && middle < after).then_some(middle)
        }
    }
}

/// Returns evenly spaced ordinals for `count` items, with the largest possible gaps.
pub(crate) fn spread(count: usize) -> impl Iterator<Item = u64> {
    let step = u64::MAX / (count as u64).saturating_add(2);
    (1..).map(move |at: u64| at.saturating_mul(step))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn amounts(of: &[i64]) -> Quantities {
        let names = ["cpus", "mem", "x"];
        names.into_iter().zip(of).map(|(name, of)| (name, Scalar::from_thousandths(*of))).collect()
    }

    fn walk(ranking: &mut Ranking<usize>, total: &Quantities) -> Vec<usize> {
        let mut cursor = ranking.open(total);
        let all = std::iter::from_fn(|| ranking.next(&mut cursor)).collect();
        ranking.close(&cursor);
        all
    }

    #[test]
    fn between_finds_an_ordinal_until_the_gap_is_exhausted() {
        assert!(between(None, None) < between(between(None, None), None));
        assert_eq!(between(Some(4), Some(6)), Some(5));
        assert_eq!(between(Some(4), Some(5)), None);
        assert_eq!(between(Some(u64::MAX - 3), None), None);
        let ordinals: Vec<_> = spread(1000).take(1000).collect();
        assert!(ordinals.is_sorted() && between(ordinals.last().copied(), None).is_some());
    }

    #[test]
    fn few_siblings_are_examined_when_many_have_the_same_share() {
        for grows in [0, 1] {
            let mut ranking = Ranking::new();
            for key in 0..1000 {
                let of = amounts(&[1000, 1 + key as i64 % 700, 0]);
                ranking.replace(key, None, Some(SortKey::new(&of, 1.0, key as u64 % 7, key as u64)));
            }
            let mut examined = 0;
            for walk in 0..100 {
                let total = amounts(&[1_000_000 + grows * walk * 1000, 1_000_000 + grows * walk * 900, 5]);
                let mut cursor = ranking.open(&total);
                assert_eq!(ranking.next(&mut cursor), Some(0));
                examined = cursor.examined;
                ranking.close(&cursor);
            }
            assert!(examined < 10, "{examined} were examined");
        }
    }

    proptest! {
        /// The order matches a full sort, however amounts and totals change.
        #[test]
        fn ranking_matches_a_full_sort(
            condensed in any::<bool>(),
            steps in proptest::collection::vec(
                (0usize..6, proptest::collection::vec(0i64..5, 3), 1u8..3, 0u64..3,
                 proptest::collection::vec(0i64..9, 3)),
                1..60,
            ),
        ) {
            let mut ranking = Ranking::new();
            let mut now: Vec<Option<SortKey>> = vec![None; 6];
            for (key, of, weight, allocations, total) in steps {
                if condensed != ranking.condensed {
                    ranking.condensed = condensed;
                    let base = ranking.base.clone();
                    ranking.rebase(&base);
                }
                let new = (of[0] != 4)
                    .then(|| ranking.sort_key(&amounts(&of), f64::from(weight), allocations, key as u64));
                ranking.replace(key, now[key].take(), new.clone());
                now[key] = new;
                let total = amounts(&total);
                let mut sorted: Vec<_> = now.iter().enumerate()
                    .filter_map(|(key, sort_key)| Some((sort_key.as_ref()?.rank(&total), key)))
                    .collect();
                sorted.sort_unstable();
                let sorted: Vec<_> = sorted.into_iter().map(|(_, key)| key).collect();
                prop_assert_eq!(walk(&mut ranking, &total), sorted);
            }
        }
    }
}
