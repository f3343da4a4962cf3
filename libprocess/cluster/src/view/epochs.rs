//! The epoch, which is the most significant part of a fencing token.
//!
//! Within an epoch, tokens rise with the revisions of the store. A restore sets those back, so it needs a greater
//! epoch. A node that has seen the earlier one exceeds it, and a node that has not relies on its clock.

use std::collections::BTreeMap;

use crate::store::Entry;

/// What a node knows about the epoch. It outlasts the node's leases.
#[derive(Debug, Default)]
pub(crate) struct Epochs {
    /// The epoch of the latest listing.
    listed: u32,
    greatest_seen: u32,
    /// The names in the latest listing, by revision.
    names: BTreeMap<u64, String>,
    /// The greatest revision since the store last went back.
    revision_max: u64,
    /// The epoch below which the node serves no further slot.
    required: u32,
    /// The epoch that the node tries to reach. It is at least the required one.
    desired: u32,
}

fn epoch_of(entry: &Entry) -> Option<u32> {
    entry.name.strip_prefix("epoch-")?.parse().ok()
}

impl Epochs {
    /// Takes in a listing, and returns whether the store has gone back since the last one.
    pub(crate) fn observe(&mut self, entries: &[Entry]) -> bool {
        let listed = entries.iter().filter_map(epoch_of).max().unwrap_or(0);
        let is_from_the_past = |entry: &Entry| {
            entry.revision <= self.revision_max && self.names.get(&entry.revision) != Some(&entry.name)
        };
        let has_gone_back = listed < self.listed || entries.iter().any(is_from_the_past);
        self.listed = listed;
        self.greatest_seen = self.greatest_seen.max(listed);
        self.names = entries.iter().map(|entry| (entry.revision, entry.name.clone())).collect();
        let revision_max = self.names.keys().next_back().copied().unwrap_or(0);
        self.revision_max = if has_gone_back { revision_max } else { self.revision_max.max(revision_max) };
        has_gone_back
    }

    /// Asks for an epoch that exceeds all that the node has seen, and is at least `floor`.
    pub(crate) fn desire_new(&mut self, floor: u32) {
        self.desired = self.desired.max(self.greatest_seen.saturating_add(1)).max(floor);
    }

    /// Like [`Epochs::desire_new`], but the node cannot do without it.
    pub(crate) fn require_new(&mut self, floor: u32) {
        self.desire_new(floor);
        self.required = self.desired;
    }

    pub(crate) fn listed(&self) -> u32 {
        self.listed
    }

    /// Returns the epoch that the node must create, if any.
    pub(crate) fn missing(&self) -> Option<u32> {
        (self.listed < self.desired).then_some(self.desired)
    }

    /// Returns whether the tokens of a slot that the node begins to serve exceed those of its earlier owners.
    pub(crate) fn is_sufficient(&self) -> bool {
        self.listed >= self.required
    }

    /// Returns the lesser epochs that the holder of `lease` can remove.
    pub(crate) fn outdated<'a>(&self, entries: &'a [Entry], lease: u64) -> Vec<&'a Entry> {
        let removable = entries.iter().filter(|entry| entry.lease == 0 || entry.lease == lease);
        removable.filter(|entry| epoch_of(entry).is_some_and(|epoch| epoch < self.listed)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listing(entries: &[(&str, u64)]) -> Vec<Entry> {
        let entry = |&(name, revision): &(&str, u64)| Entry {
            name: name.to_owned(),
            value: String::new(),
            lease: 0,
            revision,
        };
        entries.iter().map(entry).collect()
    }

    #[test]
    fn lesser_epoch_or_an_entry_from_the_past_is_noticed_once() {
        for (later, has_gone_back) in [
            (&[("epoch-7", 1), ("c", 10)][..], false),
            (&[("epoch-7", 1), ("epoch-10", 10)], false),
            (&[("epoch-6", 10)], true),
            (&[], true),
            (&[("epoch-7", 1), ("a", 3)], true),
            (&[("epoch-7", 1), ("c", 9)], true),
        ] {
            let mut epochs = Epochs::default();
            assert!(!epochs.observe(&listing(&[("epoch-7", 1), ("a", 3)])));
            assert!(!epochs.observe(&listing(&[("epoch-7", 1), ("b", 9)])));
            assert_eq!(epochs.observe(&listing(later)), has_gone_back, "{later:?}");
            assert!(!epochs.observe(&listing(later)));
        }
    }

    #[test]
    fn new_epoch_exceeds_all_that_were_seen_and_outdates_the_others() {
        let mut epochs = Epochs::default();
        epochs.observe(&listing(&[("epoch-70", 9)]));
        epochs.observe(&listing(&[("epoch-8", 1)]));
        epochs.require_new(50);
        assert_eq!(epochs.missing(), Some(71));
        assert!(!epochs.is_sufficient());

        let raised = listing(&[("epoch-8", 1), ("epoch-71", 2)]);
        epochs.observe(&raised);
        assert_eq!(epochs.missing(), None);
        assert_eq!(epochs.outdated(&raised, 1), [&raised[0]]);

        epochs.desire_new(100);
        assert_eq!(epochs.missing(), Some(100));
        assert!(epochs.is_sufficient());
    }

    #[test]
    fn greatest_epoch_cannot_be_exceeded_and_is_sufficient() {
        let mut epochs = Epochs::default();
        epochs.observe(&listing(&[("epoch-4294967295", 1)]));
        epochs.require_new(0);
        assert_eq!(epochs.missing(), None);
    }
}
