//! A node's process table.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use parking_lot::RwLock;

use super::id_prefixes::Prefixes;
use super::numbered::Numbered;
use super::{Number, SpawnError};
use crate::pid::{AnyProcess, Shared};

/// The processes by id. Those with generated ids, which can be numerous and short-lived, are indexed by
/// number.
#[derive(Default)]
pub(super) struct Table {
    named: RwLock<HashMap<String, Arc<dyn AnyProcess>>>,
    /// The number of explicit ids that look like generated ones.
    lookalikes: AtomicUsize,
    numbered: Numbered,
    prefixes: Prefixes,
    closed: AtomicBool,
}

/// Splits an id that looks generated, such as `slave(1)`, into its prefix and number.
fn split(id: &str) -> Option<(&str, u64)> {
    let (prefix, number) = id.strip_suffix(')')?.rsplit_once('(')?;
    let canonical = number.bytes().all(|digit| digit.is_ascii_digit()) && !number.starts_with('0');
    Some((prefix, number.parse().ok().filter(|_| canonical)?))
}

impl Table {
    /// Returns a number that has not been generated before and will not be generated again.
    pub(super) fn next(&self, prefix: &'static str) -> Number {
        self.prefixes.of(prefix).next()
    }

    /// Formats the id that corresponds to `number`.
    pub(super) fn id(&self, number: Number) -> String {
        self.prefixes.id(number)
    }

    /// Inserts a process with a generated id. Fails if a process was explicitly given the same id.
    pub(super) fn enter_generated(
        &self,
        number: Number,
        process: Arc<dyn AnyProcess>,
    ) -> Result<(), SpawnError> {
        // `close` scans the shards after setting the flag, so it cannot miss this process.
        if !self.numbered.insert(number, process, || !self.closed.load(Ordering::SeqCst)) {
            return Err(SpawnError::ShuttingDown);
        }
        if self.lookalikes.load(Ordering::SeqCst) > 0
            && let Some(process) = self.numbered.get(number)
        {
            let shared = process.shared();
            let id = shared.upid().id();
            if self.named.read().contains_key(id) {
                self.numbered.remove(std::slice::from_ref(&process));
                return Err(SpawnError::IdInUse(id.to_owned()));
            }
        }
        Ok(())
    }

    pub(super) fn enter_named(&self, id: &str, process: Arc<dyn AnyProcess>) -> Result<(), SpawnError> {
        let mut named = self.named.write();
        if self.closed.load(Ordering::SeqCst) {
            return Err(SpawnError::ShuttingDown);
        }
        if named.contains_key(id) {
            return Err(SpawnError::IdInUse(id.to_owned()));
        }
        if let Some((prefix, number)) = split(id) {
            self.lookalikes.fetch_add(1, Ordering::SeqCst);
            if self.generated(prefix, number).is_some() {
                self.lookalikes.fetch_sub(1, Ordering::SeqCst);
                return Err(SpawnError::IdInUse(id.to_owned()));
            }
        }
        named.insert(id.to_owned(), process);
        Ok(())
    }

    fn generated(&self, prefix: &str, number: u64) -> Option<Arc<dyn AnyProcess>> {
        self.numbered.get(self.prefixes.number(prefix, number)?)
    }

    pub(super) fn find(&self, id: &str) -> Option<Arc<dyn AnyProcess>> {
        if let Some((prefix, number)) = split(id)
            && let Some(process) = self.generated(prefix, number)
        {
            return Some(process);
        }
        self.named.read().get(id).cloned()
    }

    /// Removes a terminating process so that its id can be reused. A process with a generated id is hidden
    /// from lookups as soon as it terminates, and its slot can be [cleared](Table::clear) later.
    pub(super) fn remove(&self, shared: &Shared) {
        if shared.number().is_some() {
            return;
        }
        let id = shared.upid().id();
        let mut named = self.named.write();
        if !named.get(id).is_some_and(|process| std::ptr::eq(process.shared(), shared)) {
            return;
        }
        if split(id).is_some() {
            self.lookalikes.fetch_sub(1, Ordering::SeqCst);
        }
        let removed = named.remove(id);
        drop(named);
        drop(removed); // Drop it outside the lock.
    }

    /// Clears the slots of terminated processes that the caller holds handles to.
    pub(super) fn clear(&self, ended: &[Arc<dyn AnyProcess>]) {
        self.numbered.remove(ended);
    }

    /// Returns all processes in arbitrary order.
    pub(super) fn all(&self) -> Vec<Arc<dyn AnyProcess>> {
        let mut all: Vec<_> = self.named.read().values().cloned().collect();
        self.numbered.add_all_to(&mut all);
        all
    }

    #[cfg(feature = "remote")]
    pub(super) fn is_closed(&self) -> bool {
        self.closed.load(Ordering::SeqCst)
    }

    /// Rejects further insertions and returns the existing processes.
    pub(super) fn close(&self) -> Vec<Arc<dyn AnyProcess>> {
        self.closed.store(true, Ordering::SeqCst);
        self.all()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn split_accepts_only_canonical_generated_ids() {
        for (id, expected) in [
            ("slave(1)", Some(("slave", 1))),
            ("a(b)(12)", Some(("a(b)", 12))),
            ("(3)", Some(("", 3))),
            ("slave(01)", None),
            ("slave(0)", None),
            ("slave(+1)", None),
            ("slave()", None),
            ("slave(1", None),
            ("slave(99999999999999999999)", None),
            ("master", None),
        ] {
            assert_eq!(split(id), expected, "{id}");
        }
    }
}
