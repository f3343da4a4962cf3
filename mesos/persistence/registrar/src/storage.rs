//! Storage backends for the registry.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use libprocess::Future;
use mesos_state::{State, Variable};

/// A store for the encoded bytes of one registry.
pub trait Storage: Send + Sync + 'static {
    /// Returns the last stored contents, which are empty if nothing has been stored.
    fn fetch(&self) -> Future<Bytes>;

    /// Replaces the contents that were last fetched or stored.
    fn store(&self, contents: Bytes) -> Future<Stored>;

    /// Returns the stall of a local disk that explains why an operation has not completed within `timeout`.
    fn stall_within(&self, _timeout: Duration) -> Option<Stall> {
        None
    }
}

/// A stalled disk under a storage, with a description that names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stall {
    /// No other master has the registry, so the registrar waits.
    OfOnlyCopy(String),
    /// The registrar fails, so that another master takes over.
    OfReplica(String),
}

/// The outcome of a store that did not fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stored {
    /// The contents were stored durably.
    Written,
    /// Another writer has stored contents since the last fetch. Nothing was changed.
    Outdated,
}

/// A storage that keeps the registry in memory for as long as any clone exists.
#[derive(Clone, Debug, Default)]
pub struct InMemoryStorage {
    contents: Arc<Mutex<Bytes>>,
}

impl Storage for InMemoryStorage {
    fn fetch(&self) -> Future<Bytes> {
        Future::ready(self.contents.lock().unwrap_or_else(PoisonError::into_inner).clone())
    }

    fn store(&self, contents: Bytes) -> Future<Stored> {
        *self.contents.lock().unwrap_or_else(PoisonError::into_inner) = contents;
        Future::ready(Stored::Written)
    }
}

/// A storage that keeps the registry in the `registry` variable of a [`State`], as Mesos does.
#[derive(Clone, Debug)]
pub struct StateStorage {
    state: State,
    /// The variable as last fetched or stored.
    variable: Arc<Mutex<Option<Variable>>>,
}

/// The name of the variable that holds the registry. All masters must use the same name.
const NAME: &str = "registry";

impl StateStorage {
    /// Creates a storage backed by `state`.
    #[must_use]
    pub fn new(state: State) -> Self {
        Self { state, variable: Arc::default() }
    }

    /// Records the latest version of the variable.
    fn keep(variable: &Mutex<Option<Variable>>, kept: Variable) {
        *variable.lock().unwrap_or_else(PoisonError::into_inner) = Some(kept);
    }
}

impl Storage for StateStorage {
    fn fetch(&self) -> Future<Bytes> {
        let variable = Arc::clone(&self.variable);
        self.state.fetch(NAME).then(move |fetched| {
            let contents = fetched.value().clone();
            Self::keep(&variable, fetched);
            contents
        })
    }

    fn store(&self, contents: Bytes) -> Future<Stored> {
        let known = self.variable.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let Some(known) = known else {
            return Future::failed("cannot store the registry before it has been fetched");
        };
        let variable = Arc::clone(&self.variable);
        self.state.store(known.with(contents)).then(move |stored| match stored {
            Some(stored) => {
                Self::keep(&variable, stored);
                Stored::Written
            }
            None => Stored::Outdated,
        })
    }
}
