//! In-memory storage of variables.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use libprocess::Future;

use crate::{Storage, Variable, Version};

/// A storage that keeps variables in memory until its last clone is dropped.
#[derive(Clone, Debug, Default)]
pub struct InMemoryStorage {
    variables: Arc<Mutex<BTreeMap<String, Variable>>>,
}

impl InMemoryStorage {
    fn variables(&self) -> MutexGuard<'_, BTreeMap<String, Variable>> {
        self.variables.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Storage for InMemoryStorage {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        Future::ready(self.variables().get(name).cloned())
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        let mut variables = self.variables();
        let fits = variables.get(&variable.name).is_none_or(|stored| stored.version == replaced);
        if fits {
            variables.insert(variable.name.clone(), variable);
        }
        Future::ready(fits)
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        let mut variables = self.variables();
        let fits = variables.get(&variable.name).is_some_and(|stored| stored.version == variable.version);
        if fits {
            variables.remove(&variable.name);
        }
        Future::ready(fits)
    }

    fn names(&self) -> Future<BTreeSet<String>> {
        Future::ready(self.variables().keys().cloned().collect())
    }
}
