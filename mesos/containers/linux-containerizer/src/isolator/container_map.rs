//! Per-container isolator state.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use mesos_containerizer_api::Id;

/// A thread-safe map from container ID to state. Isolators may block, so they are called from many threads,
/// which synchronize here.
#[derive(Debug)]
pub(super) struct ContainerMap<T>(Mutex<BTreeMap<Id, Arc<T>>>);

impl<T> Default for ContainerMap<T> {
    fn default() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }
}

impl<T> ContainerMap<T> {
    fn all(&self) -> MutexGuard<'_, BTreeMap<Id, Arc<T>>> {
        // Each update is a single step, so the map is consistent even after a panic.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Inserts a container's value, computed from all existing entries while the lock is held.
    pub(super) fn insert_with<E>(
        &self,
        id: &Id,
        make: impl FnOnce(&BTreeMap<Id, Arc<T>>) -> Result<T, E>,
    ) -> Result<Arc<T>, E> {
        let mut all = self.all();
        let value = Arc::new(make(&all)?);
        all.insert(id.clone(), Arc::clone(&value));
        Ok(value)
    }

    pub(super) fn insert(&self, id: &Id, value: T) -> Arc<T> {
        let value = Arc::new(value);
        self.all().insert(id.clone(), Arc::clone(&value));
        value
    }

    pub(super) fn get(&self, id: &Id) -> Option<Arc<T>> {
        self.all().get(id).cloned()
    }

    pub(super) fn remove(&self, id: &Id) {
        self.all().remove(id);
    }
}
