//! Registry invariants: no acknowledged write may be lost, and no two masters may both build on the same
//! contents.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use libprocess::Future;
use mesos_registrar::{Storage, Stored};
use mesos_state::{Variable, Version};
use parking_lot::Mutex;

/// The history of all attempted writes. Each write is numbered, and the number is stored with its contents.
#[derive(Default)]
pub(crate) struct Audit {
    /// The parent of each write; 0 is the empty registry.
    parents: BTreeMap<u64, u64>,
    /// The latest acknowledged write.
    stored: u64,
    count: u64,
}

pub(crate) type SharedAudit = Arc<Mutex<Audit>>;

impl Audit {
    /// Returns whether write `number` is `from` or a descendant of it.
    fn descends(&self, mut number: u64, from: u64) -> bool {
        while number > from {
            number = self.parents[&number];
        }
        number == from
    }

    fn note_stored(&mut self, number: u64) {
        if self.descends(number, self.stored) {
            self.stored = number;
        } else {
            // The acknowledgement of an older write arrived late.
            assert!(
                self.descends(self.stored, number),
                "two masters wrote the registry: {number} does not descend from {}",
                self.stored
            );
        }
    }

    /// Returns the number of the latest acknowledged write.
    pub(crate) fn stored(&self) -> u64 {
        self.stored
    }
}

/// The audited storage of one run of a master.
pub(crate) struct Audited<S> {
    storage: S,
    audit: SharedAudit,
    /// The contents before the first write.
    initial: Bytes,
    /// The number of the write that this master last fetched or stored.
    known: Arc<Mutex<u64>>,
}

impl<S> Audited<S> {
    pub(crate) fn new(storage: S, audit: SharedAudit, initial: Bytes) -> Self {
        Self { storage, audit, initial, known: Arc::default() }
    }
}

impl<S: Storage> Storage for Audited<S> {
    fn fetch(&self) -> Future<Bytes> {
        let (audit, known, initial) =
            (Arc::clone(&self.audit), Arc::clone(&self.known), self.initial.clone());
        let safe = audit.lock().stored;
        self.storage.fetch().then(move |mut contents| {
            let number = if contents.is_empty() {
                0
            } else {
                u64::from_le_bytes(contents.split_to(8)[..].try_into().expect("8 bytes"))
            };
            assert!(
                audit.lock().descends(number, safe),
                "a master fetched registry write {number}, which lacks the acknowledged write {safe}"
            );
            *known.lock() = number;
            if number == 0 { initial } else { contents }
        })
    }

    fn store(&self, contents: Bytes) -> Future<Stored> {
        let number = {
            let audit = &mut *self.audit.lock();
            audit.count += 1;
            audit.parents.insert(audit.count, *self.known.lock());
            audit.count
        };
        let (audit, known) = (Arc::clone(&self.audit), Arc::clone(&self.known));
        let numbered = [&number.to_le_bytes()[..], &contents[..]].concat();
        self.storage.store(numbered.into()).then(move |stored| {
            if stored == Stored::Written {
                *known.lock() = number;
                audit.lock().note_stored(number);
            }
            stored
        })
    }
}

/// A storage wrapper that derives variable versions from a seed.
pub(crate) struct Seeded<S> {
    pub(crate) storage: S,
    pub(crate) seed: Mutex<u128>,
}

impl<S: mesos_state::Storage> mesos_state::Storage for Seeded<S> {
    fn get(&self, name: &str) -> Future<Option<Variable>> {
        self.storage.get(name)
    }

    fn set(&self, variable: Variable, replaced: Version) -> Future<bool> {
        self.storage.set(variable, replaced)
    }

    fn expunge(&self, variable: Variable) -> Future<bool> {
        self.storage.expunge(variable)
    }

    fn names(&self) -> Future<std::collections::BTreeSet<String>> {
        self.storage.names()
    }

    fn new_version(&self) -> Version {
        let seed = &mut *self.seed.lock();
        *seed += 1;
        Version::from_u128(*seed)
    }
}
