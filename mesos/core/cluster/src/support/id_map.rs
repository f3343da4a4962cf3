//! Maps keyed by ID, optimized for a few large maps and very many small ones.

use std::cmp::Ordering;
use std::ops::{Bound, Index, RangeBounds};
use std::sync::Arc;

use ecow::EcoVec;
use equivalent::{Comparable, Equivalent};
use imbl::OrdMap;

/// A map keyed by ID. Clones share unchanged data, and different maps can share their keys.
///
/// IDs tend to have a common prefix (a master ID or a service name) and are scattered across the heap. The
/// map therefore stores each ID's length and suffix inline and orders by those first. As a result, `…-S9`
/// sorts before `…-S10`, and a lookup rarely dereferences any ID other than the match.
#[derive(Clone, Debug)]
pub struct IdMap<K: Ord, V> {
    /// The sorted entries of a small map, such as most of an agent's maps. This avoids a tree, which
    /// allocates sixteen slots up front.
    small: EcoVec<(Key<Arc<K>>, V)>,
    /// The entries once the map has outgrown `small`. One of the two is always empty.
    large: OrdMap<Key<Arc<K>>, V>,
}

/// A set of IDs, stored as the keys of an [`IdMap`].
pub type IdSet<K> = IdMap<K, ()>;

const SMALL_LEN_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key<K> {
    end: u64,
    id: K,
}

/// A borrowed key for lookups.
struct LookupKey<'a, K>(Key<&'a K>);

impl<K: AsRef<str>> Key<K> {
    fn of(id: K) -> Self {
        let text = id.as_ref().as_bytes();
        let (before, last) = text.split_at(text.len().saturating_sub(7));
        let mut end = [0; 8];
        end[0] = u8::try_from(before.len()).unwrap_or(u8::MAX);
        end[1..=last.len()].copy_from_slice(last);
        Self { end: u64::from_be_bytes(end), id }
    }
}

impl<K: AsRef<str>> Key<Arc<K>> {
    fn shared(id: impl Into<Arc<K>>) -> Self {
        let id = id.into();
        Self { end: Key::of(&*id).end, id }
    }
}

impl<K: Ord> Equivalent<Key<Arc<K>>> for LookupKey<'_, K> {
    fn equivalent(&self, key: &Key<Arc<K>>) -> bool {
        self.compare(key).is_eq()
    }
}

impl<K: Ord> Comparable<Key<Arc<K>>> for LookupKey<'_, K> {
    fn compare(&self, key: &Key<Arc<K>>) -> Ordering {
        (self.0.end, self.0.id).cmp(&(key.end, &*key.id))
    }
}

impl<K: Ord, V> Default for IdMap<K, V> {
    fn default() -> Self {
        Self { small: EcoVec::new(), large: OrdMap::new() }
    }
}

impl<K: AsRef<str> + Ord + Clone, V: Clone> IdMap<K, V> {
    /// Creates an empty map with capacity for the expected number of IDs.
    pub(crate) fn with_capacity(ids: usize) -> Self {
        Self { small: EcoVec::with_capacity(ids.min(SMALL_LEN_MAX)), large: OrdMap::new() }
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.small.len() + self.large.len()
    }

    /// Returns whether the map is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the value for an ID.
    pub fn get(&self, id: &K) -> Option<&V> {
        let wanted = LookupKey(Key::of(id));
        match self.search_small(&wanted) {
            Ok(at) => Some(&self.small[at].1),
            Err(_) => self.large.get(&wanted),
        }
    }

    /// Returns the index of an ID in `small`, or its insertion point.
    fn search_small(&self, wanted: &LookupKey<'_, K>) -> Result<usize, usize> {
        self.small.binary_search_by(|(key, _)| wanted.compare(key).reverse())
    }

    /// Returns whether the map contains the ID.
    pub fn contains_key(&self, id: &K) -> bool {
        self.get(id).is_some()
    }

    /// Returns all entries, in an order that depends only on the IDs.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        let small = self.small.iter().map(|(key, value)| (&*key.id, value));
        small.chain(self.large.iter().map(|(key, value)| (&*key.id, value)))
    }

    /// Returns all IDs in iteration order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(id, _)| id)
    }

    /// Returns all values in iteration order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// Returns the entries in iteration order starting from an ID, which need not be in the map.
    pub(crate) fn iter_from(&self, from: Bound<K>) -> impl Iterator<Item = (&K, &V)> {
        let range = (from.map(Key::<Arc<K>>::shared), Bound::Unbounded);
        let before = self.small.partition_point(|(key, _)| !range.contains(key));
        let small = self.small[before..].iter().map(|(key, value)| (&*key.id, value));
        small.chain(self.large.range::<_, Key<Arc<K>>>(range).map(|(key, value)| (&*key.id, value)))
    }

    pub(crate) fn get_mut(&mut self, id: &K) -> Option<&mut V> {
        let wanted = LookupKey(Key::of(id));
        match self.search_small(&wanted) {
            Ok(at) => Some(&mut self.small.make_mut()[at].1),
            Err(_) => self.large.get_mut(&wanted),
        }
    }

    /// Inserts a value and returns the previous one.
    pub(crate) fn insert(&mut self, id: impl Into<Arc<K>>, value: V) -> Option<V> {
        let key = Key::shared(id);
        if self.large.is_empty() {
            match self.search_small(&LookupKey(Key { end: key.end, id: &key.id })) {
                Ok(at) => return Some(std::mem::replace(&mut self.small.make_mut()[at].1, value)),
                Err(at) if self.small.len() < SMALL_LEN_MAX => {
                    self.small.insert(at, (key, value));
                    return None;
                }
                Err(_) => self.large = std::mem::take(&mut self.small).into_iter().collect(),
            }
        }
        self.large.insert(key, value)
    }

    /// Adds to the value for an ID. Optimized for the case where there is no value yet.
    pub(crate) fn add(&mut self, id: impl Into<Arc<K>>, value: V)
    where
        V: std::ops::AddAssign,
    {
        let id = id.into();
        if let Some(before) = self.insert(Arc::clone(&id), value)
            && let Some(sum) = self.get_mut(&id)
        {
            let more = std::mem::replace(sum, before);
            *sum += more;
        }
    }

    pub(crate) fn remove(&mut self, id: &K) -> Option<V> {
        let wanted = LookupKey(Key::of(id));
        match self.search_small(&wanted) {
            Ok(at) => Some(self.small.remove(at).1),
            Err(_) => self.large.remove(&wanted),
        }
    }
}

impl<K: AsRef<str> + Ord + Clone> IdSet<K> {
    /// Creates a set containing only this ID.
    pub(crate) fn of(id: impl Into<Arc<K>>) -> Self {
        Self { small: EcoVec::from([(Key::shared(id), ())]), large: OrdMap::new() }
    }
}

/// Set union.
impl<K: AsRef<str> + Ord + Clone> std::ops::AddAssign for IdSet<K> {
    fn add_assign(&mut self, more: Self) {
        if self.is_empty() {
            *self = more;
            return;
        }
        for id in more.keys() {
            self.insert(id.clone(), ());
        }
    }
}

impl<K: AsRef<str> + Ord + Clone, V: Clone> Index<&K> for IdMap<K, V> {
    type Output = V;

    /// # Panics
    ///
    /// Panics if the ID is not in the map.
    fn index(&self, id: &K) -> &V {
        self.get(id).expect("the id is in the map")
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn sequential_ids_are_ordered_numerically() {
        let ids = ["", "a", "ab", "b", "of-a-master-S2", "of-a-master-S9", "of-a-master-S10"];
        let mut map = IdMap::<&str, i32>::default();
        ids.iter().rev().for_each(|id| map.add(*id, 1));
        assert_eq!(map.keys().copied().collect::<Vec<_>>(), ids);
        assert_eq!(map.iter_from(Bound::Excluded("of-a-master-S3")).count(), 2);
    }

    proptest! {
        #[test]
        fn behaves_like_a_btree_map(steps in prop::collection::vec(("[aä\\x00]{0,3}(same-end)?", any::<bool>()), 0..200)) {
            let (mut ours, mut plain) = (IdMap::<String, i32>::default(), BTreeMap::new());
            for (id, adds) in steps {
                if adds {
                    ours.add(id.clone(), 1);
                    *plain.entry(id).or_insert(0) += 1;
                } else {
                    prop_assert_eq!(ours.remove(&id), plain.remove(&id));
                }
            }
            prop_assert_eq!(ours.len(), plain.len());
            prop_assert!(ours.keys().is_sorted_by_key(Key::of));
            for (before, id) in ours.keys().enumerate() {
                prop_assert!(ours.iter_from(Bound::Included(id.clone())).eq(ours.iter().skip(before)));
            }
            prop_assert!(plain.iter().all(|(id, count)| ours.get(id) == Some(count)));
        }
    }
}
