//! Keeps one subscription for all the watchers that a key has on this node.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{Either, select};
use libprocess::remote::AskError;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::backlog::{Backlog, Notice, Snapshot};
use super::sessions::{Sessions, Subscription};
use crate::ClusterPid;
use crate::placement::shard_of;
use crate::routes::{Route, Routes};
use crate::shared::Shared;
use crate::signal::Signal;
use crate::state::RowId;

/// How long a key may be out of reach before its watchers are told.
const PATIENCE: Duration = Duration::from_secs(30);

/// The delay before a subscription is attempted again. It doubles with each failure.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(10);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(1);

/// The keys that this node watches.
#[derive(Default)]
pub(super) struct Followers(Mutex<BTreeMap<RowId, Arc<Follower>>>);

pub(super) struct Follower {
    key: ClusterPid,
    row: RowId,
    /// If both are locked, this is locked after [`Followers`].
    audience: Mutex<Audience>,
    is_deserted: Notify,
}

#[derive(Default)]
struct Audience {
    inboxes: BTreeMap<u64, Arc<Signal<Inbox>>>,
    last_number: u64,
    latest: Option<Snapshot>,
    has_ended: bool,
}

#[derive(Default)]
struct Inbox {
    backlog: Backlog,
    has_ended: bool,
}

/// One reader of a key's states.
pub(super) struct Watcher {
    follower: Arc<Follower>,
    number: u64,
    inbox: Arc<Signal<Inbox>>,
}

impl Watcher {
    pub(super) fn new(key: &ClusterPid) -> Self {
        let mut followers = key.shared().watches.followers.0.lock();
        let row = RowId { kind: key.id.kind.to_string(), key: key.id.key.to_string() };
        let follower = followers.entry(row).or_insert_with_key(|row| Follower::start(key, row.clone()));
        let mut audience = follower.audience.lock();
        let mut inbox = Inbox { backlog: Backlog::default(), has_ended: audience.has_ended };
        audience.latest.iter().for_each(|latest| inbox.backlog.push(Notice::Changed(latest.clone())));
        let inbox = Arc::new(Signal::new(inbox));
        audience.last_number += 1;
        let number = audience.last_number;
        audience.inboxes.insert(number, Arc::clone(&inbox));
        Self { follower: Arc::clone(follower), number, inbox }
    }

    /// Returns `None` once the node has left.
    pub(super) async fn next(&self) -> Option<Notice> {
        self.inbox.wait_until(|inbox| inbox.has_ended || !inbox.backlog.is_empty()).await;
        self.inbox.update_quietly(|inbox| inbox.backlog.pop())
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let mut followers = self.follower.key.shared().watches.followers.0.lock();
        let mut audience = self.follower.audience.lock();
        audience.inboxes.remove(&self.number);
        if audience.inboxes.is_empty() {
            followers.remove(&self.follower.row);
            self.follower.is_deserted.notify_one();
        }
    }
}

/// Ends the streams when the task of their follower ends, or is dropped with its node.
struct Ending(Arc<Follower>);

impl Drop for Ending {
    fn drop(&mut self) {
        let mut audience = self.0.audience.lock();
        audience.has_ended = true;
        audience.inboxes.values().for_each(|inbox| inbox.update(|inbox| inbox.has_ended = true));
    }
}

impl Follower {
    fn start(key: &ClusterPid, row: RowId) -> Arc<Self> {
        let key = key.with_timeout(PATIENCE);
        let follower = Arc::new(Self { key, row, audience: Mutex::default(), is_deserted: Notify::new() });
        let ending = Ending(Arc::clone(&follower));
        follower.shared().node.run(async move {
            let follower = &ending.0;
            select(pin!(follower.is_deserted.notified()), pin!(follower.follow())).await;
        });
        follower
    }

    fn shared(&self) -> &Arc<Shared> {
        self.key.shared()
    }

    fn owner(&self, routes: &Routes) -> Option<Arc<Route>> {
        routes.owner(&self.row.kind, shard_of(&self.row.key, self.shared().settings.shards))
    }

    /// Returns whether the key has not moved since this was its route.
    pub(super) fn is_owned_by(&self, route: &Route) -> bool {
        let current = self.shared().routes.read(|routes| self.owner(routes));
        current.is_some_and(|current| (current.lease, current.revision) == (route.lease, route.revision))
    }

    /// Passes a state on, unless the watchers have it from an earlier subscription.
    pub(super) fn show(&self, snapshot: Snapshot) {
        let mut audience = self.audience.lock();
        if audience.latest.replace(snapshot.clone()).is_none_or(|it| it.position != snapshot.position) {
            audience.tell(&Notice::Changed(snapshot));
        }
    }

    /// Subscribes again and again, until the node has left.
    async fn follow(self: &Arc<Self>) {
        let node = &self.shared().node;
        let mut reached_at = node.now();
        let mut delay = RETRY_DELAY_MIN;
        while !self.shared().routes.read(|routes| routes.is_closed) {
            match self.subscribe().await {
                Ok(subscription) => {
                    subscription.interrupted().await;
                    reached_at = node.now();
                    delay = RETRY_DELAY_MIN;
                }
                Err(error)
                    if node.now() >= reached_at + PATIENCE
                        || matches!(error, AskError::InvalidRequest(_)) =>
                {
                    let mut audience = self.audience.lock();
                    audience.latest = None;
                    audience.tell(&Notice::Interrupted(error));
                    reached_at = node.now();
                }
                Err(_) => {}
            }
            let _ = node.clock().sleep(delay).await;
            delay = (2 * delay).min(RETRY_DELAY_MAX);
        }
    }

    async fn subscribe(self: &Arc<Self>) -> Result<Subscription, AskError> {
        let no_owner =
            || AskError::NotSent(format!("no member serves this key of the kind '{}'", self.row.kind));
        let owner = self.shared().routes.read(|routes| self.owner(routes)).ok_or_else(no_owner)?;
        let subscription = Sessions::enter(self.shared(), self, Arc::clone(&owner));
        let asking = async { self.key.ask_for_cluster(&subscription.request().await?).await };
        let is_subscribed = match select(pin!(asking), pin!(subscription.interrupted())).await {
            Either::Left((outcome, _)) => outcome?,
            Either::Right(_) => false,
        };
        if is_subscribed && self.is_owned_by(&owner) {
            Ok(subscription)
        } else {
            Err(AskError::ConnectionLost)
        }
    }
}

impl Audience {
    fn tell(&self, notice: &Notice) {
        self.inboxes.values().for_each(|inbox| inbox.update(|inbox| inbox.backlog.push(notice.clone())));
    }
}
