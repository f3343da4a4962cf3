//! Variables and the storage interface.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use libprocess::Future;

/// The unique identifier of one stored value of a variable.
pub type Version = uuid::Uuid;

/// A named value with the version at which it was fetched or stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variable {
    /// The name.
    pub(crate) name: String,
    /// The last known stored version.
    pub(crate) version: Version,
    pub(crate) value: Bytes,
}

impl Variable {
    /// Creates a variable that a [`Storage`] has read.
    #[must_use]
    pub fn new(name: impl Into<String>, version: Version, value: impl Into<Bytes>) -> Self {
        Self { name: name.into(), version, value: value.into() }
    }

    /// Returns the version at which the variable was fetched or stored.
    #[must_use]
    pub fn version(&self) -> Version {
        self.version
    }

    /// Returns the variable's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the variable's value, which is empty if it was never stored.
    #[must_use]
    pub fn value(&self) -> &Bytes {
        &self.value
    }

    /// Returns a copy with a new value, to be stored in place of this one.
    #[must_use]
    pub fn with(&self, value: impl Into<Bytes>) -> Self {
        Self { value: value.into(), ..self.clone() }
    }
}

/// A backend that stores variables.
pub trait Storage: Send + Sync + 'static {
    /// Returns the variable with the given name, if it exists.
    fn get(&self, name: &str) -> Future<Option<Variable>>;

    /// Stores a variable if the stored version is `replaced` or the name is unused. Returns whether it was
    /// stored.
    fn set(&self, variable: Variable, replaced: Version) -> Future<bool>;

    /// Removes a variable if its version is the stored one. Returns whether it was removed.
    fn expunge(&self, variable: Variable) -> Future<bool>;

    /// Returns the names of all variables.
    fn names(&self) -> Future<BTreeSet<String>>;

    /// Returns a new unique version. It is random by default; a simulation derives it from its seed.
    fn new_version(&self) -> Version {
        Version::new_v4()
    }
}

/// The variables in a storage. Clones share the same storage.
#[derive(Clone)]
pub struct State {
    storage: Arc<dyn Storage>,
}

impl State {
    /// Creates a state backed by `storage`.
    pub fn new(storage: impl Storage) -> Self {
        Self { storage: Arc::new(storage) }
    }

    /// Returns the variable with the given name. If it was never stored or has been expunged, its value is
    /// empty.
    #[must_use]
    pub fn fetch(&self, name: &str) -> Future<Variable> {
        let (name, storage) = (name.to_owned(), Arc::clone(&self.storage));
        self.storage.get(&name).then(move |stored| {
            stored.unwrap_or_else(|| Variable { name, version: storage.new_version(), value: Bytes::new() })
        })
    }

    /// Stores a variable and returns it with its new version, which further updates must start from. Returns
    /// `None` if another version was stored since the variable was fetched.
    #[must_use = "the variable may not have been stored"]
    pub fn store(&self, variable: Variable) -> Future<Option<Variable>> {
        let replaced = variable.version;
        let stored = Variable { version: self.storage.new_version(), ..variable };
        self.storage.set(stored.clone(), replaced).then(|done| done.then_some(stored))
    }

    /// Removes a variable unless another version was stored since it was fetched. Returns whether it was
    /// removed.
    #[must_use = "the variable may not have been removed"]
    pub fn expunge(&self, variable: Variable) -> Future<bool> {
        self.storage.expunge(variable)
    }

    /// Returns the names of all variables.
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
