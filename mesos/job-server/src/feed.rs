//! The DNS records that the leader publishes, and the agents that wait for a change.

use bytes::Bytes;
use libprocess::{Future, Promise};
use mesos_discovery::{Feed, Update};
use mesos_jobs::Discovery;

use crate::Rejection;

#[derive(Default)]
pub(crate) struct Publisher {
    /// `None` until the log is known to be current.
    feed: Option<Feed>,
    /// The latest encoded response for a position. Most agents are at the same one.
    encoded: Option<(Option<String>, Bytes)>,
    waiting: Vec<Promise<()>>,
}

fn encode(update: &Update) -> Bytes {
    serde_json::to_vec(update).expect("records have only string keys").into()
}

impl Publisher {
    pub(crate) fn publish(&mut self, discovery: Discovery) {
        let has_changed = match discovery {
            Discovery::Unverified => false,
            Discovery::Changes(instances) => self.feed.as_mut().is_some_and(|feed| feed.publish(instances)),
            Discovery::All(instances) => self
                .feed
                .get_or_insert_with(|| Feed::new(uuid::Uuid::new_v4().to_string()))
                .replace(instances),
        };
        if has_changed {
            self.encoded = None;
            self.wake_readers();
        }
    }

    pub(crate) fn wake_readers(&mut self) {
        for reader in self.waiting.drain(..) {
            reader.set(());
        }
    }

    /// Returns a future that completes when a reader at this position should read.
    pub(crate) fn wait(&mut self, position: &str) -> Future<()> {
        let (promise, changed) = Promise::pair();
        if self.feed.as_ref().is_some_and(|feed| feed.position() == position) {
            self.waiting.push(promise);
        } else {
            promise.set(());
        }
        changed
    }

    /// Returns what a reader at this position lacks, as JSON.
    pub(crate) fn read(&mut self, position: &str) -> Result<Bytes, Rejection> {
        let feed = self.feed.as_ref().ok_or(Rejection::Standby(None))?;
        let known = Some(position).filter(|position| feed.has_changes_after(position));
        if let Some((_, bytes)) = self.encoded.as_ref().filter(|(start, _)| start.as_deref() == known) {
            return Ok(bytes.clone());
        }
        let bytes = encode(&feed.changes_after(position).unwrap_or_else(|| feed.snapshot()));
        self.encoded = Some((known.map(str::to_owned), bytes.clone()));
        Ok(bytes)
    }
}
