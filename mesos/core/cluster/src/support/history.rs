//! A bounded history of completed entities.

use imbl::OrdMap;

/// A map that keeps its newest entries in insertion order, up to a fixed capacity.
///
/// A clone shares everything with the original.
#[derive(Clone, Debug)]
pub struct History<K: Ord + Clone, V: Clone> {
    by_age: OrdMap<u64, (K, V)>,
    newest: OrdMap<K, u64>,
    next: u64,
    capacity: usize,
}

impl<K: Ord + Clone, V: Clone> History<K, V> {
    /// Creates an empty history that keeps up to `capacity` entries.
    #[must_use]
    pub fn new(capacity: usize) -> Self {
        Self { by_age: OrdMap::new(), newest: OrdMap::new(), next: 0, capacity }
    }

    /// Returns a copy with only the values that pass a test.
    #[must_use]
    pub fn filtered(&self, keep: impl Fn(&V) -> bool) -> Self {
        self.filter_map(|value| keep(value).then(|| value.clone()))
    }

    /// Returns a copy in which each value is replaced or dropped.
    #[must_use]
    pub fn filter_map(&self, replace: impl Fn(&V) -> Option<V>) -> Self {
        let mut copy = Self::new(self.capacity);
        for (key, value) in self.iter() {
            if let Some(value) = replace(value) {
                copy.push(key.clone(), value);
            }
        }
        copy
    }

    /// Adds an entry, evicting the oldest if the capacity is exceeded. A key may have several entries, of
    /// which [`get`](Self::get) returns the newest.
    pub fn push(&mut self, key: K, value: V) {
        if self.capacity == 0 {
            return;
        }
        let age = self.next;
        self.next += 1;
        self.newest.insert(key.clone(), age);
        self.by_age.insert(age, (key, value));
        while self.by_age.len() > self.capacity {
            let Some(oldest) = self.by_age.get_min().map(|(age, _)| *age) else { return };
            self.evict(oldest);
        }
    }

    /// Adds an entry, replacing the newest entry with this key if there is one.
    pub fn replace(&mut self, key: K, value: V) {
        self.remove(&key);
        self.push(key, value);
    }

    /// Removes and returns the newest entry with this key.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let age = *self.newest.get(key)?;
        self.evict(age)
    }

    fn evict(&mut self, age: u64) -> Option<V> {
        let (key, value) = self.by_age.remove(&age)?;
        if self.newest.get(&key) == Some(&age) {
            self.newest.remove(&key);
        }
        Some(value)
    }

    /// Returns the newest entry with this key.
    #[must_use]
    pub fn get(&self, key: &K) -> Option<&V> {
        let age = self.newest.get(key)?;
        self.by_age.get(age).map(|(_, value)| value)
    }

    /// Returns whether there is an entry with this key.
    #[must_use]
    pub fn contains(&self, key: &K) -> bool {
        self.newest.contains_key(key)
    }

    /// Returns all entries, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.by_age.iter().map(|(_, (key, value))| (key, value))
    }

    /// Returns all values, oldest first.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.by_age.iter().map(|(_, (_, value))| value)
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.by_age.len()
    }

    /// Returns whether the history is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.by_age.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oldest_entries_are_evicted_first() {
        let mut history = History::new(2);
        for key in ["a", "b", "c"] {
            history.push(key, ());
        }
        assert_eq!(history.iter().map(|(k, ())| *k).collect::<Vec<_>>(), ["b", "c"]);
        assert!(!history.contains(&"a"));
    }

    #[test]
    fn get_returns_the_newest_entry_of_a_key() {
        let mut history = History::new(3);
        history.push("a", 1);
        history.push("a", 2);
        assert_eq!(history.get(&"a"), Some(&2));
        assert_eq!(history.len(), 2);
        history.replace("a", 3);
        assert_eq!(history.values().copied().collect::<Vec<_>>(), [1, 3]);
    }

    #[test]
    fn evicting_an_old_entry_keeps_a_newer_one_with_the_same_key() {
        let mut history = History::new(2);
        history.push("a", 1);
        history.push("a", 2);
        history.push("b", 3);
        assert_eq!(history.get(&"a"), Some(&2));
    }

    #[test]
    fn zero_capacity_keeps_nothing() {
        let mut history = History::new(0);
        history.push("a", 1);
        assert!(history.is_empty());
    }
}
