//! The search for an owner that takes a request, which asks and tells share.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{Either, select};
use libprocess::remote::{AskError, RemotePid};
use tracing::warn;

use super::KeyId;
use crate::placement::{ShardId, shard_of};
use crate::routes::Route;
use crate::shared::Shared;

/// The delay before a request that has not run is sent again. It doubles with each attempt.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(10);
const RETRY_DELAY_MAX: Duration = Duration::from_millis(500);

/// Why a request has not run yet.
#[derive(Debug, Clone, thiserror::Error)]
pub(crate) enum Obstacle {
    #[error("this node has not joined the cluster")]
    NotJoined,
    #[error("this node is no longer in the cluster")]
    HasLeft,
    #[error("the members have no actors of the kind '{0}'")]
    UnknownKind(Arc<str>),
    #[error("shard {0} has no owner")]
    NoOwner(ShardId),
    #[error("cannot connect to {owner}: {cause}")]
    Unreachable { owner: RemotePid, cause: String },
    #[error("{owner} does not serve shard {shard}")]
    NotServing { owner: RemotePid, shard: ShardId },
    #[error("{owner} is overloaded")]
    Overloaded { owner: RemotePid },
    #[error("{owner} cannot handle '{name}', which waits for an owner that can: {cause}")]
    CannotHandle { owner: RemotePid, name: &'static str, cause: String },
}

impl From<Obstacle> for AskError {
    fn from(obstacle: Obstacle) -> Self {
        Self::NotSent(obstacle.to_string())
    }
}

pub(crate) struct Search<'a> {
    shared: &'a Shared,
    kind: &'a Arc<str>,
    shard: ShardId,
    /// The version of the routes that [`Search::owner`] has last read.
    version: u64,
    delay: Duration,
}

impl<'a> Search<'a> {
    pub(crate) fn new(shared: &'a Shared, id: &'a KeyId) -> Self {
        let shard = shard_of(&id.key, shared.settings.shards);
        Self { shared, kind: &id.kind, shard, version: 0, delay: RETRY_DELAY_MIN }
    }

    pub(crate) fn owner(&mut self) -> Result<Arc<Route>, Obstacle> {
        self.shared.routes.read(|routes| {
            self.version = routes.version;
            match routes.owner(self.kind, self.shard) {
                Some(owner) => Ok(owner),
                None if routes.is_closed => Err(Obstacle::HasLeft),
                None if routes.version == 0 => Err(Obstacle::NotJoined),
                None if routes.lacks_kind(self.kind) => Err(Obstacle::UnknownKind(Arc::clone(self.kind))),
                None => Err(Obstacle::NoOwner(self.shard)),
            }
        })
    }

    pub(crate) fn not_served_by(&self, owner: &Route) -> Obstacle {
        Obstacle::NotServing { owner: owner.router.clone(), shard: self.shard }
    }

    /// Returns the obstacle if the error means that the request has not run, and may succeed at another owner.
    pub(crate) fn obstacle_in(&self, error: &AskError, owner: &Route) -> Option<Obstacle> {
        match error {
            AskError::NoSuchProcess | AskError::ShuttingDown => Some(self.not_served_by(owner)),
            AskError::NotSent(cause) => {
                Some(Obstacle::Unreachable { owner: owner.router.clone(), cause: cause.clone() })
            }
            _ => None,
        }
    }

    /// Waits until the next attempt is due, for at most `limit`.
    pub(crate) async fn back_off(&mut self, obstacle: &Obstacle, limit: Duration) {
        let Shared { node, routes, settings, refresh, outbox, .. } = self.shared;
        if matches!(obstacle, Obstacle::UnknownKind(_)) && outbox.may_warn(node.now()) {
            warn!(kind = &**self.kind, "no member has this kind of actor; requests wait for one that does");
        }
        let may_be_outdated = !matches!(obstacle, Obstacle::Overloaded { .. });
        if may_be_outdated
            && routes.update_quietly(|routes| routes.may_refresh(node.now(), settings.lease_ttl / 20))
        {
            refresh.notify_one();
        }
        self.wait_for_change(self.delay.min(limit)).await;
        self.delay = (2 * self.delay).min(RETRY_DELAY_MAX);
    }

    /// Waits until the routes differ from those that [`Search::owner`] has last read, for at most `limit`.
    pub(crate) async fn wait_for_change(&self, limit: Duration) {
        let changed = self.shared.routes.wait_until(|routes| routes.version != self.version);
        self.shared.node.clock().timeout(limit, changed).await;
    }

    pub(crate) fn note_progress(&mut self) {
        self.delay = RETRY_DELAY_MIN;
    }
}

/// Waits for the reply of an owner, until its lease has ended.
pub(crate) async fn reply_of(
    owner: &Route,
    reply: impl Future<Output = Result<Bytes, AskError>> + Unpin,
) -> Result<Bytes, AskError> {
    match select(reply, pin!(owner.is_lost.wait_until(|is_lost| *is_lost))).await {
        Either::Left((outcome, _)) => outcome,
        Either::Right(_) => Err(AskError::ConnectionLost),
    }
}
