//! What the stores on SQLite and PostgreSQL share.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use parking_lot::Mutex;

use super::{Due, RowId, Sharing, StateError};

pub(super) const FORMAT_VERSION: i64 = 1;

/// How long `open` waits for another user to release the database. A predecessor may still be exiting.
pub(super) const RELEASE_WAIT: Duration = Duration::from_secs(1);
pub(super) const RELEASE_POLL: Duration = Duration::from_millis(50);

/// What each node has opened. Nodes that share one store exclude each other as separate processes do.
pub(super) struct Sessions<S>(Mutex<BTreeMap<SocketAddr, Arc<S>>>);

impl<S> Sessions<S> {
    pub(super) fn new() -> Self {
        Self(Mutex::default())
    }

    pub(super) fn insert(&self, node: &Node, session: S) {
        self.0.lock().insert(node.address(), Arc::new(session));
    }

    pub(super) fn get(&self, node: &Node) -> Result<Arc<S>, StateError> {
        let session = self.0.lock().get(&node.address()).cloned();
        session
            .ok_or_else(|| StateError::Rejected("this node has not opened it, or has closed it".to_owned()))
    }

    pub(super) fn remove(&self, node: &Node) -> Option<Arc<S>> {
        self.0.lock().remove(&node.address())
    }
}

/// Says why a node that asks for `sharing` cannot have the database.
pub(super) fn describe_exclusion(database: impl Display, sharing: Sharing) -> String {
    let reason = match sharing {
        Sharing::Alone => "another node, and this one has no lease store",
        Sharing::Members => "a node that has no lease store",
    };
    format!("{database} is in use by {reason}; nodes that share a state store need the same lease store")
}

/// The row of `libprocess_meta`.
pub(super) struct Meta {
    pub(super) id: String,
    pub(super) version: i64,
}

impl Meta {
    /// Returns the ID in the rows of the table, if they describe a format that this release knows.
    pub(super) fn check(database: impl Display, rows: Vec<Self>) -> Result<String, StateError> {
        let is_id = |id: &str| !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_alphanumeric());
        let reason = match <[Self; 1]>::try_from(rows) {
            Ok([Self { version, .. }]) if version != FORMAT_VERSION => {
                format!("has format version {version}, but this release reads only version {FORMAT_VERSION}")
            }
            Ok([Self { id, .. }]) if is_id(&id) => return Ok(id),
            _ => "is damaged: libprocess_meta must have one row, with an ID of letters and digits".to_owned(),
        };
        Err(StateError::Rejected(format!("{database} {reason}")))
    }
}

/// The least entry of the index of reminders that a page may contain.
pub(super) struct PageStart<'a> {
    pub(super) at: i64,
    pub(super) kind: &'a [u8],
    pub(super) key: Vec<u8>,
}

impl<'a> PageStart<'a> {
    pub(super) fn after(previous: Option<&'a Due>) -> Self {
        let Some(Due { at, row }) = previous else {
            return Self { at: i64::MIN, kind: &[], key: Vec::new() };
        };
        // No key lies between a key and its extension by a zero byte.
        Self { at: *at, kind: row.kind.as_bytes(), key: [row.key.as_bytes(), &[0]].concat() }
    }
}

/// Returns `None` for a row that no actor can have written.
pub(super) fn decode_due(at: i64, kind: Vec<u8>, key: Vec<u8>) -> Option<Due> {
    Some(Due { at, row: RowId { kind: String::from_utf8(kind).ok()?, key: String::from_utf8(key).ok()? } })
}
