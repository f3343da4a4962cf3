use std::collections::{HashSet, VecDeque};

use crate::{PENDING_MAX, Uuid};

/// The number of UUIDs to keep. It exceeds [`PENDING_MAX`] so that pending updates are never evicted.
const SEEN_MAX: usize = 2 * PENDING_MAX;

/// The UUIDs of a task's most recent updates, for detecting duplicates.
///
/// A long-running task produces an unlimited number of updates, but duplicates arrive soon after the
/// original.
#[derive(Debug, Default)]
pub(crate) struct RecentUuids {
    order: VecDeque<Uuid>,
    all: HashSet<Uuid>,
}

impl RecentUuids {
    pub(crate) fn contains(&self, uuid: Uuid) -> bool {
        self.all.contains(&uuid)
    }

    pub(crate) fn insert(&mut self, uuid: Uuid) {
        if !self.all.insert(uuid) {
            return;
        }
        self.order.push_back(uuid);
        if self.order.len() > SEEN_MAX
            && let Some(oldest) = self.order.pop_front()
        {
            self.all.remove(&oldest);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oldest_uuids_are_evicted() {
        let uuid = |number: usize| Uuid((number as u128).to_be_bytes());
        let mut seen = RecentUuids::default();
        (0..SEEN_MAX + 2).for_each(|number| seen.insert(uuid(number)));
        assert!(!seen.contains(uuid(1)) && seen.contains(uuid(2)));
        assert_eq!(seen.all.len(), seen.order.len());
    }
}
