//! Tables indexed by small integer keys.
//!
//! Agents, frameworks and roles refer to each other by these keys. They are cheap to compare and look up, and
//! iteration order is fixed, so a run depends only on its inputs.

use std::borrow::Borrow;
use std::collections::HashMap;
use std::hash::Hash;
use std::marker::PhantomData;

/// A typed index into a [`Slab`].
pub(crate) trait Key: Copy + Ord {
    fn new(at: usize) -> Self;
    fn at(self) -> usize;
}

macro_rules! keys {
    ($($(#[$doc:meta])* $name:ident;)+) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub(crate) struct $name(u32);

        impl Key for $name {
            fn new(at: usize) -> Self {
                Self(u32::try_from(at).unwrap_or(u32::MAX))
            }
            fn at(self) -> usize {
                self.0 as usize
            }
        }
    )+};
}

keys! {
    /// An agent.
    AgentKey;
    /// A framework.
    FrameworkKey;
    /// A role that has a framework.
    RoleKey;
    /// A node of the role tree.
    NodeKey;
    /// A quota.
    QuotaKey;
    /// The offer constraints of a framework in one role.
    ConstraintKey;
}

/// Rows indexed by key. Keys are reused, so the caller must drop all references to a row that it removes.
#[derive(Debug)]
pub(crate) struct Slab<K, V> {
    rows: Vec<Option<V>>,
    free: Vec<usize>,
    keys: PhantomData<K>,
}

impl<K: Key, V> Slab<K, V> {
    pub(crate) fn new() -> Self {
        Self { rows: Vec::new(), free: Vec::new(), keys: PhantomData }
    }

    pub(crate) fn insert(&mut self, row: V) -> K {
        let at = self.free.pop().unwrap_or(self.rows.len());
        match self.rows.get_mut(at) {
            Some(place) => *place = Some(row),
            None => self.rows.push(Some(row)),
        }
        K::new(at)
    }

    pub(crate) fn remove(&mut self, key: K) -> Option<V> {
        let row = self.rows.get_mut(key.at())?.take()?;
        self.free.push(key.at());
        Some(row)
    }

    pub(crate) fn get(&self, key: K) -> Option<&V> {
        self.rows.get(key.at())?.as_ref()
    }

    pub(crate) fn get_mut(&mut self, key: K) -> Option<&mut V> {
        self.rows.get_mut(key.at())?.as_mut()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (K, &V)> {
        self.rows.iter().enumerate().filter_map(|(at, row)| Some((K::new(at), row.as_ref()?)))
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (K, &mut V)> {
        self.rows.iter_mut().enumerate().filter_map(|(at, row)| Some((K::new(at), row.as_mut()?)))
    }

    pub(crate) fn len(&self) -> usize {
        self.rows.len() - self.free.len()
    }
}

/// A [`Slab`] whose rows can also be looked up by name.
#[derive(Debug)]
pub(crate) struct Table<N, K, V> {
    /// Never iterated, because its order is nondeterministic.
    names: HashMap<N, K>,
    rows: Slab<K, V>,
}

impl<N: Hash + Eq, K: Key, V> Table<N, K, V> {
    pub(crate) fn new() -> Self {
        Self { names: HashMap::new(), rows: Slab::new() }
    }

    /// Adds a row. `name` must not be in the table already.
    pub(crate) fn insert(&mut self, name: N, row: V) -> K {
        let key = self.rows.insert(row);
        self.names.insert(name, key);
        key
    }

    pub(crate) fn remove<Q: Hash + Eq + ?Sized>(&mut self, name: &Q) -> Option<V>
    where
        N: Borrow<Q>,
    {
        let key = self.names.remove(name)?;
        self.rows.remove(key)
    }

    pub(crate) fn key<Q: Hash + Eq + ?Sized>(&self, name: &Q) -> Option<K>
    where
        N: Borrow<Q>,
    {
        self.names.get(name).copied()
    }

    pub(crate) fn get(&self, key: K) -> Option<&V> {
        self.rows.get(key)
    }

    pub(crate) fn get_mut(&mut self, key: K) -> Option<&mut V> {
        self.rows.get_mut(key)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (K, &V)> {
        self.rows.iter()
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (K, &mut V)> {
        self.rows.iter_mut()
    }

    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_of_removed_rows_are_reused() {
        let mut table: Table<String, AgentKey, u8> = Table::new();
        let a = table.insert("a".to_owned(), 1);
        let b = table.insert("b".to_owned(), 2);
        assert_eq!(table.remove("a"), Some(1));
        assert_eq!((table.get(a), table.get(b), table.len()), (None, Some(&2), 1));
        assert_eq!(table.insert("c".to_owned(), 3), a);
        assert_eq!(table.key("c"), Some(a));
        assert_eq!(table.iter().map(|(_, row)| *row).collect::<Vec<_>>(), [3, 2]);
    }
}
