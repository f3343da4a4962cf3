//! The state of a store that lives in this program.

use std::collections::BTreeMap;
use std::time::Duration;

use libprocess::Time;
use serde::{Deserialize, Serialize};

use super::{Entry, Lease, StoreError, StoreFuture};

#[derive(Debug, Serialize, Deserialize)]
pub(super) enum Operation {
    Grant { ttl: Duration },
    Renew { lease: u64 },
    Create { lease: u64, name: String, value: String },
    CreatePermanent { name: String },
    Remove { name: String, revision: u64 },
    List,
    Revoke { lease: u64 },
}

/// The result of an operation. Only a grant sets `lease`, and only a list has entries.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Outcome {
    pub(super) lease: u64,
    entries: Vec<Entry>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Table {
    /// The TTL and the expiry of each lease.
    leases: BTreeMap<u64, (Duration, Time)>,
    entries: BTreeMap<String, Entry>,
    /// Grows with each operation, and with the time, so that it keeps growing when the program restarts.
    ticks: u64,
    /// By how much restores have set the revisions back.
    setback: u64,
    pub(super) operations: u64,
    pub(super) refuses_writes: bool,
}

impl Table {
    pub(super) fn apply(&mut self, operation: Operation, now: Time) -> Result<Outcome, StoreError> {
        self.ticks = (self.ticks + 1).max(now.as_nanos().try_into().unwrap_or(0));
        self.operations += 1;
        self.end_leases(|_, expiry| expiry <= now);
        let mut outcome = Outcome::default();
        match operation {
            Operation::Grant { .. } | Operation::Create { .. } | Operation::CreatePermanent { .. }
                if self.refuses_writes =>
            {
                return Err(StoreError::Rejected("the store is full".to_owned()));
            }
            Operation::Grant { ttl } => {
                outcome.lease = self.ticks;
                self.leases.insert(outcome.lease, (ttl, now + ttl));
            }
            Operation::Renew { lease } => {
                let (ttl, expiry) = self.leases.get_mut(&lease).ok_or(StoreError::Expired)?;
                *expiry = now + *ttl;
            }
            Operation::Create { lease, name, value } => {
                self.leases.get(&lease).ok_or(StoreError::Expired)?;
                self.create(name, value, lease);
            }
            Operation::CreatePermanent { name } => self.create(name, String::new(), 0),
            Operation::Remove { name, revision } => {
                if self.entries.get(&name).is_some_and(|entry| entry.revision == revision) {
                    self.entries.remove(&name);
                }
            }
            Operation::List => outcome.entries = self.entries.values().cloned().collect(),
            Operation::Revoke { lease } => self.end_leases(|id, _| id == lease),
        }
        Ok(outcome)
    }

    fn revision(&self) -> u64 {
        self.ticks - self.setback
    }

    fn create(&mut self, name: String, value: String, lease: u64) {
        let revision = self.revision();
        self.entries.entry(name.clone()).or_insert(Entry { name, value, lease, revision });
    }

    /// Takes the leases, the entries and the revision of `snapshot`. New leases still get new IDs.
    pub(super) fn restore(&mut self, snapshot: &Self) {
        self.leases.clone_from(&snapshot.leases);
        self.entries.clone_from(&snapshot.entries);
        self.ticks = self.ticks.max(snapshot.ticks);
        self.setback = self.ticks - snapshot.revision();
        self.extend_leases(Time::from_nanos(self.ticks.try_into().unwrap_or(i64::MAX)));
    }

    pub(super) fn end_leases(&mut self, has_ended: impl Fn(u64, Time) -> bool) {
        let before = self.leases.len();
        self.leases.retain(|id, (_, expiry)| !has_ended(*id, *expiry));
        if self.leases.len() < before {
            self.entries.retain(|_, entry| entry.lease == 0 || self.leases.contains_key(&entry.lease));
        }
    }

    /// Gives every lease a full TTL, as an engine does after it was down.
    pub(super) fn extend_leases(&mut self, now: Time) {
        self.leases.values_mut().for_each(|(ttl, expiry)| *expiry = now + *ttl);
    }
}

/// A lease in a [`Table`] that `apply` reaches.
pub(super) struct TableLease<F> {
    id: u64,
    ttl: Duration,
    apply: F,
}

impl<F: Fn(Operation) -> StoreFuture<'static, Outcome>> TableLease<F> {
    pub(super) async fn grant(ttl: Duration, apply: F) -> Result<Self, StoreError> {
        Ok(Self { id: apply(Operation::Grant { ttl }).await?.lease, ttl, apply })
    }

    fn change(&self, operation: Operation) -> StoreFuture<'static, ()> {
        let applying = (self.apply)(operation);
        Box::pin(async { applying.await.map(drop) })
    }
}

impl<F: Fn(Operation) -> StoreFuture<'static, Outcome> + Send + Sync + 'static> Lease for TableLease<F> {
    fn id(&self) -> u64 {
        self.id
    }

    fn ttl(&self) -> Duration {
        self.ttl
    }

    fn renew(&self) -> StoreFuture<'_, ()> {
        self.change(Operation::Renew { lease: self.id })
    }

    fn create<'a>(&'a self, name: &'a str, value: &'a str) -> StoreFuture<'a, ()> {
        self.change(Operation::Create { lease: self.id, name: name.to_owned(), value: value.to_owned() })
    }

    fn create_permanent<'a>(&'a self, name: &'a str) -> StoreFuture<'a, ()> {
        self.change(Operation::CreatePermanent { name: name.to_owned() })
    }

    fn remove<'a>(&'a self, name: &'a str, revision: u64) -> StoreFuture<'a, ()> {
        self.change(Operation::Remove { name: name.to_owned(), revision })
    }

    fn list(&self) -> StoreFuture<'_, Vec<Entry>> {
        Box::pin(async { Ok((self.apply)(Operation::List).await?.entries) })
    }

    fn revoke(&self) -> StoreFuture<'_, ()> {
        self.change(Operation::Revoke { lease: self.id })
    }
}
