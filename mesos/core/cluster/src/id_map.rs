//! Maps of very many ids.

use std::cmp::Ordering;
use std::ops::{Bound, Index};

use equivalent::{Comparable, Equivalent};
use imbl::OrdMap;

/// Values by id. A clone shares all that does not change.
///
/// Ids begin alike, with that of a master or the name of a service, and lie anywhere in memory. So the map keeps the
/// length and the end of each beside it, and orders by these first: `…-S9` comes before `…-S10`, and a search reads hardly
/// any id but the one that it finds.
#[derive(Clone, Debug)]
pub struct IdMap<K: Ord, V>(OrdMap<Key<K>, V>);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Key<K> {
    end: u64,
    id: K,
}

/// A key that is looked for.
struct Wanted<'a, K>(Key<&'a K>);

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

impl<K: Ord> Equivalent<Key<K>> for Wanted<'_, K> {
    fn equivalent(&self, key: &Key<K>) -> bool {
        self.compare(key).is_eq()
    }
}

impl<K: Ord> Comparable<Key<K>> for Wanted<'_, K> {
    fn compare(&self, key: &Key<K>) -> Ordering {
        (self.0.end, self.0.id).cmp(&(key.end, &key.id))
    }
}

impl<K: Ord, V> Default for IdMap<K, V> {
    fn default() -> Self {
        Self(OrdMap::new())
    }
}

impl<K: AsRef<str> + Ord + Clone, V: Clone> IdMap<K, V> {
    /// How many ids it has.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether it has none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The value of an id.
    pub fn get(&self, id: &K) -> Option<&V> {
        self.0.get(&Wanted(Key::of(id)))
    }

    /// Whether it has the id.
    pub fn contains_key(&self, id: &K) -> bool {
        self.get(id).is_some()
    }

    /// All ids with their values, in an order that depends on the ids alone.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + ExactSizeIterator + Clone {
        self.0.iter().map(|(key, value)| (&key.id, value))
    }

    /// All ids, in that order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + ExactSizeIterator + Clone {
        self.iter().map(|(id, _)| id)
    }

    /// All values, in that order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + ExactSizeIterator + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// What comes in that order from an id on, which need not be there.
    pub(crate) fn iter_from(&self, from: Bound<K>) -> impl Iterator<Item = (&K, &V)> {
        self.0.range::<_, Key<K>>((from.map(Key::of), Bound::Unbounded)).map(|(key, value)| (&key.id, value))
    }

    pub(crate) fn get_mut(&mut self, id: &K) -> Option<&mut V> {
        self.0.get_mut(&Wanted(Key::of(id)))
    }

    /// Gives back the value that the id had.
    pub(crate) fn insert(&mut self, id: K, value: V) -> Option<V> {
        self.0.insert(Key::of(id), value)
    }

    /// Adds to the value of an id, which mostly has none.
    pub(crate) fn add(&mut self, id: &K, value: V)
    where
        V: std::ops::AddAssign,
    {
        if let Some(before) = self.insert(id.clone(), value)
            && let Some(sum) = self.get_mut(id)
        {
            let more = std::mem::replace(sum, before);
            *sum += more;
        }
    }

    pub(crate) fn remove(&mut self, id: &K) -> Option<V> {
        self.0.remove(&Wanted(Key::of(id)))
    }
}

impl<K: AsRef<str> + Ord + Clone, V: Clone> Index<&K> for IdMap<K, V> {
    type Output = V;

    /// # Panics
    ///
    /// The id is not there.
    fn index(&self, id: &K) -> &V {
        &self.0[&Wanted(Key::of(id))]
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    #[test]
    fn counted_ids_come_by_their_numbers() {
        let ids = ["", "a", "ab", "b", "of-a-master-S2", "of-a-master-S9", "of-a-master-S10"];
        let mut map = IdMap::default();
        ids.iter().rev().for_each(|id| map.add(id, 1));
        assert_eq!(map.keys().copied().collect::<Vec<_>>(), ids);
        assert_eq!(map.iter_from(Bound::Excluded("of-a-master-S3")).count(), 2);
    }

    proptest! {
        #[test]
        fn it_holds_what_any_map_would(steps in prop::collection::vec(("[aä\\x00]{0,2}(same-end)?", any::<bool>()), 0..200)) {
            let (mut ours, mut plain) = (IdMap::default(), BTreeMap::new());
            for (id, adds) in steps {
                if adds {
                    ours.add(&id, 1);
                    *plain.entry(id).or_insert(0) += 1;
                } else {
                    prop_assert_eq!(ours.remove(&id), plain.remove(&id));
                }
            }
            prop_assert_eq!(ours.len(), plain.len());
            prop_assert!(plain.iter().all(|(id, count)| ours.get(id) == Some(count)));
        }
    }
}
