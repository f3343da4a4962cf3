//! The writes of a node to the store, which may refuse new entries because it is full.

use futures::{StreamExt, stream};
use tracing::{info, warn};

use super::Term;
use crate::shared::Shared;
use crate::store::StoreError;

/// The number of changes that are sent to the store at once.
const CONCURRENT_CHANGES: usize = 32;

pub(super) enum Change {
    Create { name: String, value: String },
    CreatePermanent { name: String },
    Remove { name: String, revision: u64 },
}

impl Change {
    pub(super) fn create_empty(name: String) -> Self {
        Self::Create { name, value: String::new() }
    }

    fn is_removal(&self) -> bool {
        matches!(self, Self::Remove { .. })
    }
}

pub(super) struct Writer<'a> {
    shared: &'a Shared,
    term: &'a Term,
    /// Why the store has refused the latest attempt to create an entry.
    refusal: Option<StoreError>,
    /// Whether an entry may have changed since the last call of [`Writer::take_news`].
    has_news: bool,
}

impl<'a> Writer<'a> {
    pub(super) fn new(shared: &'a Shared, term: &'a Term) -> Self {
        shared.metrics.store_refuses_writes.set(false);
        Self { shared, term, refusal: None, has_news: false }
    }

    pub(super) fn refusal(&self) -> Option<&StoreError> {
        self.refusal.as_ref()
    }

    pub(super) fn has_news(&self) -> bool {
        self.has_news
    }

    pub(super) fn take_news(&mut self) -> bool {
        std::mem::take(&mut self.has_news)
    }

    /// Applies the changes, removals first. That the store refuses to create an entry is a [refusal](Self::refusal),
    /// and no error.
    pub(super) async fn apply(
        &mut self,
        changes: impl IntoIterator<Item = Change>,
    ) -> Result<(), StoreError> {
        let mut changes = Vec::from_iter(changes);
        changes.sort_by_key(|change| !change.is_removal());
        if self.refusal.is_some() {
            // One attempt shows whether that has changed, and the next pass makes the others.
            changes.truncate(changes.partition_point(Change::is_removal) + 1);
        }
        let term = self.term;
        let apply = async |change: Change| {
            let operation = match &change {
                Change::Create { name, value } => term.lease.create(name, value),
                Change::CreatePermanent { name } => term.lease.create_permanent(name),
                Change::Remove { name, revision } => term.lease.remove(name, *revision),
            };
            (change.is_removal(), term.call(operation).await)
        };
        let changes: Vec<_> = changes.into_iter().map(apply).collect();
        let mut outcomes = stream::iter(changes).buffered(CONCURRENT_CHANGES);
        while let Some((is_removal, outcome)) = outcomes.next().await {
            if let Err(error @ StoreError::Rejected(_)) = &outcome
                && !is_removal
            {
                self.note_refusal(error);
                break;
            }
            self.has_news = true;
            outcome?;
            if !is_removal && self.refusal.take().is_some() {
                self.shared.metrics.store_refuses_writes.set(false);
                info!("the lease store accepts writes again");
            }
        }
        Ok(())
    }

    fn note_refusal(&mut self, error: &StoreError) {
        self.shared.metrics.store_errors.inc();
        if self.refusal.replace(error.clone()).is_none() {
            self.shared.metrics.store_refuses_writes.set(true);
            warn!(
                %error,
                "the lease store refuses writes, so no node can join or take over keys; check its quota and permissions"
            );
        }
    }
}
