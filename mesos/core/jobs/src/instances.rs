//! The instances of a job, and their changes since the last log entry.

use std::collections::BTreeMap;
use std::ops::{Deref, Range};

use crate::instance::{Instance, Key};

#[derive(Debug, Default)]
pub(crate) struct Instances {
    by_key: BTreeMap<Key, Instance>,
    /// Those whose removal is not in the log yet.
    removed: Vec<Key>,
}

impl Instances {
    pub(crate) fn get_mut(&mut self, key: &Key) -> Option<&mut Instance> {
        self.by_key.get_mut(key)
    }

    /// An instance that is added is stored with its first change.
    pub(crate) fn get_or_add(&mut self, key: Key) -> &mut Instance {
        self.by_key.entry(key).or_default()
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = (&Key, &mut Instance)> {
        self.by_key.iter_mut()
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut Instance> {
        self.by_key.values_mut()
    }

    pub(crate) fn range_mut(&mut self, keys: Range<Key>) -> impl Iterator<Item = (&Key, &mut Instance)> {
        self.by_key.range_mut(keys)
    }

    pub(crate) fn remove_if(&mut self, is_selected: impl Fn(Key, &Instance) -> bool) {
        let removed = self.by_key.extract_if(.., |key, instance| is_selected(*key, instance));
        self.removed.extend(removed.map(|(key, _)| key));
    }

    /// Returns the changes since the last call. `None` stands for a removal.
    pub(crate) fn take_changes(&mut self) -> Vec<(Key, Option<Instance>)> {
        let mut changes: Vec<_> = self.removed.drain(..).map(|key| (key, None)).collect();
        for (key, instance) in &mut self.by_key {
            if instance.take_change() {
                changes.push((*key, Some(instance.clone())));
            }
        }
        changes
    }

    /// Applies changes from the log.
    pub(crate) fn replay(&mut self, changes: Vec<(Key, Option<Instance>)>) {
        for (key, instance) in changes {
            match instance {
                Some(instance) => self.by_key.insert(key, instance),
                None => self.by_key.remove(&key),
            };
        }
    }
}

impl Deref for Instances {
    type Target = BTreeMap<Key, Instance>;

    fn deref(&self) -> &Self::Target {
        &self.by_key
    }
}
