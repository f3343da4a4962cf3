//! Linear-time containment and subtraction for large collections, such as those of agents with many volumes.

use std::collections::HashMap;

use super::{INDEXED_ITEMS_MIN, Resources};

impl Resources {
    /// Returns whether both collections are large enough to justify an index.
    #[inline]
    pub(super) fn should_index(&self, other: &Resources) -> bool {
        other.len() >= INDEXED_ITEMS_MIN && self.len() >= INDEXED_ITEMS_MIN
    }

    /// Builds an index from kind hash to positions.
    fn index(&self) -> HashMap<u64, Vec<usize>> {
        let mut index: HashMap<u64, Vec<usize>> = HashMap::with_capacity(self.len());
        for (at, item) in self.iter().enumerate() {
            index.entry(item.kind.hash()).or_default().push(at);
        }
        index
    }

    #[cold]
    pub(super) fn contains_indexed(&self, other: &Resources) -> bool {
        let mut index = self.index();
        other.iter().all(|wanted| {
            let Some(same) = index.get_mut(&wanted.kind.hash()) else { return false };
            let Some(found) = same.iter().position(|at| self.items[*at].contains(wanted)) else {
                return false;
            };
            if wanted.is_indivisible() && !wanted.is_shared() {
                same.swap_remove(found);
            }
            true
        })
    }

    #[cold]
    pub(super) fn subtract_indexed(&mut self, other: &Resources) {
        let mut index = self.index();
        let items = self.items.make_mut();
        for taken in other {
            let Some(same) = index.get_mut(&taken.kind.hash()) else { continue };
            let Some(found) = same.iter().position(|at| items[*at].can_subtract(taken)) else { continue };
            let item = &mut items[same[found]];
            item.subtract(taken);
            if item.is_empty() {
                same.swap_remove(found);
            }
        }
        self.retain(|item| !item.is_empty());
    }
}
