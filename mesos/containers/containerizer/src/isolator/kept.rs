//! What an isolator remembers of each container.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::id::Id;

/// Isolators are asked from many threads, as they may block; this is the one place where these meet.
#[derive(Debug)]
pub(super) struct Kept<T>(Mutex<BTreeMap<Id, Arc<T>>>);

impl<T> Default for Kept<T> {
    fn default() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }
}

impl<T> Kept<T> {
    fn all(&self) -> MutexGuard<'_, BTreeMap<Id, Arc<T>>> {
        // Each change is a single step: what somebody panicked over is whole.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps something of a container, made with a look at all others.
    pub(super) fn insert_with<E>(
        &self,
        id: &Id,
        make: impl FnOnce(&BTreeMap<Id, Arc<T>>) -> Result<T, E>,
    ) -> Result<Arc<T>, E> {
        let mut all = self.all();
        let kept = Arc::new(make(&all)?);
        all.insert(id.clone(), Arc::clone(&kept));
        Ok(kept)
    }

    pub(super) fn insert(&self, id: &Id, kept: T) -> Arc<T> {
        let kept = Arc::new(kept);
        self.all().insert(id.clone(), Arc::clone(&kept));
        kept
    }

    pub(super) fn get(&self, id: &Id) -> Option<Arc<T>> {
        self.all().get(id).cloned()
    }

    pub(super) fn remove(&self, id: &Id) {
        self.all().remove(id);
    }
}
