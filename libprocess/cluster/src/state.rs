//! The databases that keep the state of durable actors, and the trait for others.
//!
//! A store has one row for each key. The row holds the token of the actor that has claimed it last, the serial
//! number of that actor's last save, an opaque record, and the time of the key's next reminder.
//!
//! | Store | Cargo feature | For |
//! |---|---|---|
//! | `SqliteStore` | `sqlite`, a default | the processes of one machine |
//! | `PostgresStore` | `postgres` | several machines |
//! | [`SimulatedStore`] | | tests with faults |
//!
//! # Schema
//!
//! SQLite and PostgreSQL have the same two tables, which the first node creates. The database may have others.
//!
//! `libprocess_actors` has a primary key of `kind` and `key`, and an index on `(due, kind, key)` of the rows that have
//! a reminder.
//!
//! | Column | Type | Content |
//! |---|---|---|
//! | `kind`, `key` | bytes | UTF-8, whatever the encoding of the database |
//! | `token` | text | the [`FencingToken`] of the last claim |
//! | `serial` | 64-bit integer | the number of the last save under that token, or 0 |
//! | `due` | 64-bit integer | the time of the next reminder in milliseconds since the Unix epoch, or null |
//! | `record` | bytes | the state and the reminders, or null before the first save |
//!
//! `libprocess_meta` has one row.
//!
//! | Column | Type | Content |
//! |---|---|---|
//! | `id` | text | the random ID of the database |
//! | `version` | integer | the format of the tables, which is 1; a store rejects any other |

#[cfg(feature = "postgres")]
mod postgres;
mod simulated;
#[cfg(any(feature = "postgres", feature = "sqlite"))]
mod sql;
#[cfg(feature = "sqlite")]
mod sqlite;

use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use libprocess::Node;
#[cfg(feature = "postgres")]
pub use postgres::PostgresStore;
pub use simulated::SimulatedStore;
#[cfg(feature = "sqlite")]
pub use sqlite::SqliteStore;

use crate::FencingToken;

/// The future of an operation on a state store. The caller applies a timeout by dropping it. An operation that is
/// dropped or [unavailable](StateError::Unavailable) may still take effect.
pub type StateFuture<'a, T> = BoxFuture<'a, Result<T, StateError>>;

/// A database for the state and the reminders of durable actors.
///
/// Its futures must not block. Several commits may run at once, but never two with the same row.
pub trait StateStore: Send + Sync + 'static {
    /// Prepares the database, and returns an ID of letters and digits that no other database has. It is called until
    /// it succeeds, before any other operation of `node`.
    fn open<'a>(&'a self, node: &'a Node, sharing: Sharing) -> StateFuture<'a, String>;

    /// Applies writes to distinct rows durably, and returns the outcome of each, in the same order.
    fn commit<'a>(&'a self, node: &'a Node, writes: &'a [Write]) -> StateFuture<'a, Vec<Outcome>>;

    /// Returns the least `limit` rows that are greater than `after` and are due no later than `until`, in order.
    fn due<'a>(
        &'a self,
        node: &'a Node,
        after: Option<&'a Due>,
        until: i64,
        limit: usize,
    ) -> StateFuture<'a, Vec<Due>>;

    /// Releases what [`StateStore::open`] has acquired for `node`, which has left its cluster.
    fn close(&self, _node: &Node) {}
}

/// Who else may use a database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// Nobody, because the node has no lease store through which to agree with others.
    Alone,
    /// The other members of the cluster.
    Members,
}

/// Identifies a row. Both texts have at most 1,024 bytes, and the key may contain any character.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RowId {
    /// The name of the kind.
    pub kind: String,
    /// The key.
    pub key: String,
}

/// A change of one row by one actor.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Write {
    /// The row.
    pub row: RowId,
    /// The token of the actor.
    pub token: FencingToken,
    /// The change.
    pub action: Action,
}

impl Write {
    /// A store answers any other write with [`Outcome::Fenced`], so that it cannot fail the rest of its commit.
    fn is_within_limits(&self) -> bool {
        let is_valid_action = match &self.action {
            Action::Save { serial, record, .. } => *serial > 0 && record.len() <= RECORD_BYTES_MAX,
            Action::Claim | Action::Remove => true,
        };
        is_valid_action && self.row.kind.len() <= NAME_BYTES_MAX && self.row.key.len() <= NAME_BYTES_MAX
    }
}

/// What a [`Write`] does. Repeating a save or a removal is harmless.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Unless the row has an equal or greater token, gives it this one and the serial number 0, and returns its
    /// record. A missing row is created without a record.
    Claim,
    /// Replaces the record, if the row has this token and no greater serial number.
    Save {
        /// Counts the saves of the actor, from 1.
        serial: i64,
        /// At most [`RECORD_BYTES_MAX`] bytes.
        record: Bytes,
        /// The time of the next reminder, in milliseconds since the Unix epoch.
        due: Option<i64>,
    },
    /// Removes the row if it has this token. A missing row counts as removed.
    Remove,
}

/// The limit on the size of a record.
pub const RECORD_BYTES_MAX: usize = 16 << 20;

/// The limit on the size of a kind's name and of a key. Both must fit into one entry of an index of PostgreSQL.
const NAME_BYTES_MAX: usize = 1024;

/// The result of a [`Write`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The row is claimed, and has this record.
    Claimed(Option<Bytes>),
    /// The row is saved or removed.
    Done,
    /// Nothing has changed. A claim also returns the token that has prevented it.
    Fenced(Option<FencingToken>),
    /// Nothing has changed, because the write exceeds a limit, or a constraint of the database forbids it.
    Refused,
}

/// A row that has a reminder. The order is that of the fields, with texts compared by their bytes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Due {
    /// The time of its next reminder, in milliseconds since the Unix epoch.
    pub at: i64,
    /// The row.
    pub row: RowId,
}

/// The failure of an operation on a state store.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum StateError {
    /// The store cannot be reached, is full or is read-only. A later attempt may succeed.
    #[error("the state store is unavailable: {0}")]
    Unavailable(String),
    /// The store refuses the node, for example for its credentials or the format of the database.
    #[error("the state store has rejected the request: {0}")]
    Rejected(String),
    /// The address of the store is invalid.
    #[error("invalid address of the state store: {0}")]
    InvalidUrl(String),
}

/// Returns the store at `sqlite:PATH`, or at a `postgres://` or `postgresql://` URL. It connects when it is opened.
///
/// # Errors
///
/// Returns [`StateError::InvalidUrl`] if the URL is malformed, or the Cargo feature of its store is not enabled.
pub fn from_url(url: &str) -> Result<Arc<dyn StateStore>, StateError> {
    let invalid = |reason: &str| StateError::InvalidUrl(reason.to_owned());
    let expected = || invalid("expected sqlite:PATH or postgres://USER@HOST:PORT/DATABASE");
    let (scheme, _) = url.trim().split_once(':').ok_or_else(expected)?;
    match scheme.to_ascii_lowercase().as_str() {
        #[cfg(feature = "sqlite")]
        "sqlite" => Ok(Arc::new(SqliteStore::from_url(url)?)),
        #[cfg(not(feature = "sqlite"))]
        "sqlite" => Err(invalid("enable the Cargo feature 'sqlite' of libprocess-cluster")),
        #[cfg(feature = "postgres")]
        "postgres" | "postgresql" => Ok(Arc::new(PostgresStore::new(url)?)),
        #[cfg(not(feature = "postgres"))]
        "postgres" | "postgresql" => {
            Err(invalid("enable the Cargo feature 'postgres' of libprocess-cluster"))
        }
        _ => Err(expected()),
    }
}

impl<S: StateStore + ?Sized> StateStore for Arc<S> {
    fn open<'a>(&'a self, node: &'a Node, sharing: Sharing) -> StateFuture<'a, String> {
        S::open(self, node, sharing)
    }

    fn commit<'a>(&'a self, node: &'a Node, writes: &'a [Write]) -> StateFuture<'a, Vec<Outcome>> {
        S::commit(self, node, writes)
    }

    fn due<'a>(
        &'a self,
        node: &'a Node,
        after: Option<&'a Due>,
        until: i64,
        limit: usize,
    ) -> StateFuture<'a, Vec<Due>> {
        S::due(self, node, after, until, limit)
    }

    fn close(&self, node: &Node) {
        S::close(self, node);
    }
}
