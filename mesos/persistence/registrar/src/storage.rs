//! Where a registry is kept.

use std::sync::{Arc, Mutex, PoisonError};

use bytes::Bytes;
use libprocess::Future;
use mesos_state::{State, Variable};

/// Where the bytes of one registry are kept.
pub trait Storage: Send + Sync + 'static {
    /// What was stored last; no bytes when nothing was.
    fn fetch(&self) -> Future<Bytes>;

    /// Replaces what was fetched or stored last.
    fn store(&self, contents: Bytes) -> Future<Stored>;
}

/// How a store ended that did not fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stored {
    /// The contents are safe.
    Written,
    /// Somebody else stored since this storage fetched; nothing was changed.
    Outdated,
}

/// Keeps a registry as long as a clone of this lives.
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

/// Keeps a registry as the variable `registry` of a state, as Mesos does.
#[derive(Clone, Debug)]
pub struct StateStorage {
    state: State,
    /// What was fetched or stored last.
    variable: Arc<Mutex<Option<Variable>>>,
}

/// The name under which every master looks for the registry.
const NAME: &str = "registry";

impl StateStorage {
    /// Keeps a registry in this state.
    #[must_use]
    pub fn new(state: State) -> Self {
        Self { state, variable: Arc::default() }
    }

    /// Remembers a variable.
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
            return Future::failed("the registry was not fetched before it is to be replaced");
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
