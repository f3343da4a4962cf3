//! Maps of ids: a few large ones, and very many small ones.

use std::cmp::Ordering;
use std::ops::{Bound, Index, RangeBounds};
use std::sync::Arc;

use ecow::EcoVec;
use equivalent::{Comparable, Equivalent};
use imbl::OrdMap;

/// Values by id. A clone shares all that does not change, and maps may share their ids.
///
/// Ids begin alike, with that of a master or the name of a service, and lie anywhere in memory. So the map keeps the
/// length and the end of each beside it, and orders by these first: `…-S9` comes before `…-S10`, and a search reads hardly
/// any id but the one that it finds.
#[derive(Clone, Debug)]
pub struct IdMap<K: Ord, V> {
    /// The entries in order while there are few, as in most maps of an agent: a tree begins with room for sixteen.
    few: EcoVec<(Key<Arc<K>>, V)>,
    /// The entries once there were more. One of the two is always empty.
    many: OrdMap<Key<Arc<K>>, V>,
}

/// Ids, kept as the keys of an [`IdMap`].
pub type IdSet<K> = IdMap<K, ()>;

const FEW_MAX: usize = 16;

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

impl<K: AsRef<str>> Key<Arc<K>> {
    fn shared(id: impl Into<Arc<K>>) -> Self {
        let id = id.into();
        Self { end: Key::of(&*id).end, id }
    }
}

impl<K: Ord> Equivalent<Key<Arc<K>>> for Wanted<'_, K> {
    fn equivalent(&self, key: &Key<Arc<K>>) -> bool {
        self.compare(key).is_eq()
    }
}

impl<K: Ord> Comparable<Key<Arc<K>>> for Wanted<'_, K> {
    fn compare(&self, key: &Key<Arc<K>>) -> Ordering {
        (self.0.end, self.0.id).cmp(&(key.end, &*key.id))
    }
}

impl<K: Ord, V> Default for IdMap<K, V> {
    fn default() -> Self {
        Self { few: EcoVec::new(), many: OrdMap::new() }
    }
}

impl<K: AsRef<str> + Ord + Clone, V: Clone> IdMap<K, V> {
    /// An empty one that is expected to get so many ids.
    pub(crate) fn with_capacity(ids: usize) -> Self {
        Self { few: EcoVec::with_capacity(ids.min(FEW_MAX)), many: OrdMap::new() }
    }

    /// How many ids it has.
    #[must_use]
    pub fn len(&self) -> usize {
        self.few.len() + self.many.len()
    }

    /// Whether it has none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The value of an id.
    pub fn get(&self, id: &K) -> Option<&V> {
        let wanted = Wanted(Key::of(id));
        match self.among_few(&wanted) {
            Ok(at) => Some(&self.few[at].1),
            Err(_) => self.many.get(&wanted),
        }
    }

    /// Where an id is, or belongs.
    fn among_few(&self, wanted: &Wanted<'_, K>) -> Result<usize, usize> {
        self.few.binary_search_by(|(key, _)| wanted.compare(key).reverse())
    }

    /// Whether it has the id.
    pub fn contains_key(&self, id: &K) -> bool {
        self.get(id).is_some()
    }

    /// All ids with their values, in an order that depends on the ids alone.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = (&K, &V)> + Clone {
        let few = self.few.iter().map(|(key, value)| (&*key.id, value));
        few.chain(self.many.iter().map(|(key, value)| (&*key.id, value)))
    }

    /// All ids, in that order.
    pub fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(id, _)| id)
    }

    /// All values, in that order.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// What comes in that order from an id on, which need not be there.
    pub(crate) fn iter_from(&self, from: Bound<K>) -> impl Iterator<Item = (&K, &V)> {
        let range = (from.map(Key::<Arc<K>>::shared), Bound::Unbounded);
        let before = self.few.partition_point(|(key, _)| !range.contains(key));
        let few = self.few[before..].iter().map(|(key, value)| (&*key.id, value));
        few.chain(self.many.range::<_, Key<Arc<K>>>(range).map(|(key, value)| (&*key.id, value)))
    }

    pub(crate) fn get_mut(&mut self, id: &K) -> Option<&mut V> {
        let wanted = Wanted(Key::of(id));
        match self.among_few(&wanted) {
            Ok(at) => Some(&mut self.few.make_mut()[at].1),
            Err(_) => self.many.get_mut(&wanted),
        }
    }

    /// Gives back the value that the id had.
    pub(crate) fn insert(&mut self, id: impl Into<Arc<K>>, value: V) -> Option<V> {
        let key = Key::shared(id);
        if self.many.is_empty() {
            match self.among_few(&Wanted(Key { end: key.end, id: &key.id })) {
                Ok(at) => return Some(std::mem::replace(&mut self.few.make_mut()[at].1, value)),
                Err(at) if self.few.len() < FEW_MAX => {
                    self.few.insert(at, (key, value));
                    return None;
                }
                Err(_) => self.many = std::mem::take(&mut self.few).into_iter().collect(),
            }
        }
        self.many.insert(key, value)
    }

    /// Adds to the value of an id, which mostly has none.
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
        let wanted = Wanted(Key::of(id));
        match self.among_few(&wanted) {
            Ok(at) => Some(self.few.remove(at).1),
            Err(_) => self.many.remove(&wanted),
        }
    }
}

impl<K: AsRef<str> + Ord + Clone> IdSet<K> {
    /// One with this id alone.
    pub(crate) fn of(id: impl Into<Arc<K>>) -> Self {
        Self { few: EcoVec::from([(Key::shared(id), ())]), many: OrdMap::new() }
    }
}

/// The union.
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
    /// The id is not there.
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
    fn counted_ids_come_by_their_numbers() {
        let ids = ["", "a", "ab", "b", "of-a-master-S2", "of-a-master-S9", "of-a-master-S10"];
        let mut map = IdMap::<&str, i32>::default();
        ids.iter().rev().for_each(|id| map.add(*id, 1));
        assert_eq!(map.keys().copied().collect::<Vec<_>>(), ids);
        assert_eq!(map.iter_from(Bound::Excluded("of-a-master-S3")).count(), 2);
    }

    proptest! {
        #[test]
        fn it_holds_what_any_map_would(steps in prop::collection::vec(("[aä\\x00]{0,3}(same-end)?", any::<bool>()), 0..200)) {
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
