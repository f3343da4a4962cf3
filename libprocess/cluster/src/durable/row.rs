//! One actor's access to the row of its key.

use std::sync::Arc;
use std::time::Duration;

use tracing::debug;

use super::record::{Record, RecordError};
use super::schema::SchemaError;
use super::turn::InvalidReminder;
use crate::shared::Shared;
use crate::state::{Action, Due, Outcome, RowId, StateError, Write};
use crate::{Activation, FencingToken};

/// How long a save is repeated while the store is unavailable. It is less than the default timeout of an ask.
const SAVE_PATIENCE: Duration = Duration::from_secs(20);

/// How long a stop waits for the removal of a row in which nothing was saved.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(1);

/// The reason why a durable actor cannot start or go on.
#[derive(Debug, thiserror::Error)]
pub(super) enum RowError {
    #[error(transparent)]
    Store(#[from] StateError),
    #[error("a newer actor has claimed the key")]
    Fenced,
    #[error("the state store has refused the write; the owner's log has the reason")]
    Refused,
    #[error(transparent)]
    Record(#[from] RecordError),
    #[error(transparent)]
    Schema(#[from] SchemaError),
    #[error(transparent)]
    Reminder(#[from] InvalidReminder),
    #[error(transparent)]
    Unhandled(#[from] Unhandled),
    #[error("the handler of a reminder has panicked")]
    Panicked,
}

/// The reason why the handler of a reminder cannot run.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unhandled {
    #[error("the kind does not handle the request '{0}'")]
    Unknown(String),
    #[error("its request cannot be decoded: {0}")]
    Undecodable(String),
}

pub(super) struct Row {
    pub(super) shared: Arc<Shared>,
    pub(super) id: RowId,
    token: FencingToken,
    /// The number of this actor's saves.
    serial: i64,
    content: Content,
}

/// What the store has in the row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Content {
    Unclaimed,
    Empty,
    Known,
    /// A write has begun and has not succeeded, or the row is removed. The watchers must read it again.
    Changed,
}

impl Row {
    pub(super) fn new(kind: &str, activation: &Activation) -> Self {
        Self {
            shared: Arc::clone(&activation.shared),
            id: RowId { kind: kind.to_owned(), key: activation.key().to_owned() },
            token: activation.token(),
            serial: 0,
            content: Content::Unclaimed,
        }
    }

    /// Fences off all earlier actors of the key, and returns what they have saved.
    pub(super) async fn claim(&mut self) -> Result<Option<Record>, RowError> {
        match self.write(Action::Claim, Duration::ZERO).await? {
            Outcome::Claimed(record) => {
                self.content = if record.is_some() { Content::Known } else { Content::Empty };
                Ok(record.map(Record::decode).transpose()?)
            }
            Outcome::Fenced(Some(token)) => {
                // If this node owns the key, the token comes from another lease store or from a wrong clock.
                self.shared.raise_epoch_above(token);
                Err(RowError::Fenced)
            }
            Outcome::Fenced(None) => Err(RowError::Fenced),
            Outcome::Refused | Outcome::Done => Err(RowError::Refused),
        }
    }

    pub(super) async fn save(&mut self, before: &Record, record: &Record) -> Result<(), RowError> {
        self.serial += 1;
        let due = record.next_due();
        self.change(Action::Save { serial: self.serial, record: record.encode()?, due }).await?;
        self.content = Content::Known;
        self.shared.metrics.saves.inc();
        if record.state() != before.state() {
            self.shared.watches.feeds.publish(&self.id, record.snapshot());
        }
        if let Some(at) = due.filter(|_| due != before.next_due()) {
            self.shared.storage.alarms.note(Due { at, row: self.id.clone() }, self.shared.node.now());
        }
        Ok(())
    }

    /// Has the scans pass over a record that this program cannot load, and leaves it as it is.
    pub(super) async fn postpone_all(&mut self, record: &Record, now: i64) -> Result<(), RowError> {
        let Some(due) = record.next_attempt(now) else { return Ok(()) };
        self.serial += 1;
        self.change(Action::Save { serial: self.serial, record: record.encode()?, due: Some(due) }).await?;
        self.content = Content::Known;
        self.shared.metrics.reminders_postponed.inc();
        self.shared.storage.alarms.call_off(&self.id);
        Ok(())
    }

    pub(super) async fn delete(&mut self) -> Result<(), RowError> {
        self.change(Action::Remove).await
    }

    /// Removes a row that holds only the claim, so that reading unknown keys does not fill the store.
    pub(super) async fn release(&self) {
        if self.content == Content::Empty {
            let removal = self.write(Action::Remove, Duration::ZERO);
            if !matches!(self.shared.node.clock().timeout(RELEASE_TIMEOUT, removal).await, Some(Ok(_))) {
                debug!(kind = self.id.kind, key = self.id.key, "an empty row stays in the state store");
            }
        }
    }

    async fn change(&mut self, action: Action) -> Result<(), RowError> {
        self.content = Content::Changed;
        match self.write(action, SAVE_PATIENCE).await? {
            Outcome::Done => Ok(()),
            Outcome::Fenced(_) => Err(RowError::Fenced),
            Outcome::Refused | Outcome::Claimed(_) => Err(RowError::Refused),
        }
    }

    async fn write(&self, action: Action, patience: Duration) -> Result<Outcome, StateError> {
        let database = self.shared.storage.database.get().expect("a durable kind has a database");
        database.write(Write { row: self.id.clone(), token: self.token, action }, patience).await
    }
}

impl Drop for Row {
    fn drop(&mut self) {
        if self.content == Content::Changed {
            self.shared.watches.feeds.interrupt(&self.id);
        }
    }
}
