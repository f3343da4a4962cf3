//! Variables, and who keeps them.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use libprocess::Future;

/// Tells one stored value of a variable from all others.
pub type Version = uuid::Uuid;

/// A named value, as it was fetched, or is to be stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The name.
    pub(crate) name: String,
    /// What is stored under the name, as far as this knows.
    pub(crate) version: Version,
    pub(crate) value: Bytes,
}

impl Variable {
    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Its value. One that was never stored has no bytes.
    #[must_use]
    pub fn value(&self) -> &Bytes {
        &self.value
    }

    /// The same variable with another value, to be stored in place of this one.
    #[must_use]
    pub fn with(&self, value: impl Into<Bytes>) -> Self {
        Self { value: value.into(), ..self.clone() }
    }
}

/// Where variables are kept.
pub trait Storage: Send + Sync + 'static {
    /// The variable of a name, if there is one.
    fn get(&self, name: &str) -> Future<Option<Variable>>;

    /// Stores a variable, if what is stored under its name has the version `replaced`, or nothing is. Says whether it
    /// did.
    fn set(&self, variable: Variable, replaced: Version) -> Future<bool>;

    /// Removes a variable, if it is stored in this version. Says whether it did.
    fn expunge(&self, variable: Variable) -> Future<bool>;

    /// The names of all variables.
    fn names(&self) -> Future<BTreeSet<String>>;

    /// A version that nothing has. It is random; a simulation draws it from its seed.
    fn new_version(&self) -> Version {
        Version::new_v4()
    }
}

/// Variables in a storage. Clones are the same ones.
#[derive(Clone)]
pub struct State {
    storage: Arc<dyn Storage>,
}

impl State {
    /// The variables of a storage.
    pub fn new(storage: impl Storage) -> Self {
        Self { storage: Arc::new(storage) }
    }

    /// The variable of a name. One that was never stored, or was expunged, is there and empty.
    #[must_use]
    pub fn fetch(&self, name: &str) -> Future<Variable> {
        let (name, storage) = (name.to_owned(), Arc::clone(&self.storage));
        self.storage.get(&name).then(move |stored| {
            stored.unwrap_or_else(|| Variable { name, version: storage.new_version(), value: Bytes::new() })
        })
    }

    /// Stores a variable, unless another version was stored since it was fetched: then there is `None`. Who goes on
    /// from what he has stored uses the variable that this returns.
    #[must_use = "it may not have been stored"]
    pub fn store(&self, variable: Variable) -> Future<Option<Variable>> {
        let replaced = variable.version;
        let stored = Variable { version: self.storage.new_version(), ..variable };
        self.storage.set(stored.clone(), replaced).then(|done| done.then_some(stored))
    }

    /// Removes a variable, unless another version was stored since it was fetched. Says whether it did.
    #[must_use = "it may not have been removed"]
    pub fn expunge(&self, variable: Variable) -> Future<bool> {
        self.storage.expunge(variable)
    }

    /// The names of all variables.
    #[must_use]
    pub fn names(&self) -> Future<BTreeSet<String>> {
        self.storage.names()
    }
}

impl std::fmt::Debug for State {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("State").finish_non_exhaustive()
    }
}
