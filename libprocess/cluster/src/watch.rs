//! Subscriptions to the state of durable keys.
//!
//! A node that watches keys has one session with each of their owners, and keeps one poll of it in flight. The owner
//! answers the poll outside any actor, so a watcher keeps no actor running and delays no handover. Whenever a change
//! may have been missed, the node subscribes again, which starts with the current state.

mod backlog;
mod feeds;
mod follower;
mod sessions;
mod wire;

use std::fmt;
use std::pin::Pin;
use std::task::{Context, Poll};

use backlog::Notice;
pub(crate) use backlog::{Position, Snapshot};
pub(crate) use feeds::{Feeds, OPEN, POLL};
use follower::{Followers, Watcher};
use futures::stream::{BoxStream, unfold};
use futures::{Stream, StreamExt};
use libprocess::remote::AskError;
use sessions::Sessions;
pub(crate) use wire::Subscribe;

use crate::durable::decode_for_watcher;
use crate::{ClusterPid, Durable};

/// The subscriptions from and to a node.
#[derive(Default)]
pub(crate) struct Watches {
    pub(crate) feeds: Feeds,
    followers: Followers,
    sessions: Sessions,
}

/// A saved state of a watched key.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Update<S> {
    /// The state.
    pub state: S,
    /// The number of changes that have led to it. It is 0 for a key that is new or has been deleted.
    pub revision: u64,
    /// The number of revisions between the previous update and this one, which the watcher will not get.
    pub missed: u64,
}

/// The stream of [`TypedPid::watch`](crate::TypedPid::watch). Drop it to unsubscribe.
///
/// It follows the key from owner to owner. A watcher that is slow or cut off skips revisions, is
/// [told how many](Update::missed), and always arrives at the latest state.
///
/// An error says that the key has been out of reach for at least 30 seconds or is invalid, or that a state has a later
/// [version](Durable::VERSION). The stream goes on after it with the current state, even if that is unchanged. It
/// ends when this node leaves the cluster.
#[must_use = "dropping it ends the subscription"]
pub struct Watch<A: Durable>(BoxStream<'static, Result<Update<A::State>, AskError>>);

impl<A: Durable> Watch<A> {
    pub(crate) fn new(key: &ClusterPid) -> Self {
        let next = async |(watcher, previous): (Watcher, Option<Position>)| {
            let (item, position) = match watcher.next().await? {
                Notice::Changed(snapshot) => (Self::decode(&snapshot, previous), Some(snapshot.position)),
                Notice::Interrupted(error) => (Err(error), None),
            };
            let latest = position.filter(|_| item.is_ok()).or(previous);
            Some((item, (watcher, latest)))
        };
        Self(unfold((Watcher::new(key), None), next).fuse().boxed())
    }

    fn decode(snapshot: &Snapshot, previous: Option<Position>) -> Result<Update<A::State>, AskError> {
        let state = decode_for_watcher::<A>(snapshot.version, &snapshot.state)
            .map_err(|error| AskError::InvalidReply(error.to_string()))?;
        let missed = previous.map_or(0, |previous| snapshot.position.missed_since(previous));
        Ok(Update { state, revision: snapshot.position.revision, missed })
    }
}

impl<A: Durable> Stream for Watch<A> {
    type Item = Result<Update<A::State>, AskError>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_next_unpin(cx)
    }
}

impl<A: Durable> fmt::Debug for Watch<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Watch({})", A::NAME)
    }
}
