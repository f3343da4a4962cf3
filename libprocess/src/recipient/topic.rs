//! Publish and subscribe.

use std::collections::BTreeMap;
use std::fmt;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;

use parking_lot::Mutex;

use super::Recipient;
use crate::bounded::Refused;

/// Publishes messages to subscribers, which can be actors of different types.
///
/// Each subscriber's mailbox limit applies, and each receives the messages of one publisher in order. Terminated
/// subscribers are removed. Cloning returns another handle to the same topic.
///
/// ```
/// use libprocess::bounded::Bound;
/// use libprocess::{Node, Process, Recipient, Topic};
///
/// struct History(Vec<u32>);
/// impl Process for History {}
/// struct Latest(u32);
/// impl Process for Latest {}
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await.unwrap();
/// let history = node.spawn_bounded(History(Vec::new()), Bound::wait(16));
/// let latest = node.spawn_bounded(Latest(0), Bound::drop_oldest(1));
/// let prices = Topic::new();
/// prices.subscribe(Recipient::new(&history, |history, _cx, price| history.0.push(price)));
/// prices.subscribe(Recipient::new(&latest, |latest, _cx, price| latest.0 = price));
/// assert_eq!(prices.publish(7).await.delivered, 2);
/// # }).unwrap();
/// ```
#[doc(alias("PubSub", "Broker", "broadcast"))]
pub struct Topic<M>(Arc<Mutex<Subscribers<M>>>);

struct Subscribers<M> {
    all: BTreeMap<u64, Recipient<M>>,
    count: u64,
    /// The size at which a subscription removes terminated subscribers, in case nothing is published.
    prune_at: usize,
}

/// Identifies a subscriber of a [`Topic`]. Dropping it does not unsubscribe.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Subscription(u64);

/// The outcome of publishing a message.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Published {
    /// The number of subscribers that have queued the message.
    pub delivered: usize,
    /// The number of subscribers that missed it, because their mailbox was full or they were not running.
    pub missed: usize,
}

impl Published {
    fn count<M>(&mut self, sent: Result<(), Refused<M>>) {
        match sent {
            Ok(()) => self.delivered += 1,
            Err(_) => self.missed += 1,
        }
    }
}

impl<M: Clone + Send + 'static> Topic<M> {
    /// Creates a topic without subscribers.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a subscriber, which receives the messages published from now on.
    pub fn subscribe(&self, recipient: Recipient<M>) -> Subscription {
        let mut subscribers = self.0.lock();
        subscribers.count += 1;
        let number = subscribers.count;
        subscribers.all.insert(number, recipient);
        if subscribers.all.len() > subscribers.prune_at {
            drop(subscribers);
            self.subscribers();
        }
        Subscription(number)
    }

    /// Removes a subscriber. Returns `false` if it had already been removed.
    pub fn unsubscribe(&self, subscription: Subscription) -> bool {
        let removed = self.0.lock().all.remove(&subscription.0);
        removed.is_some()
    }

    /// Sends a message to every subscriber, waiting for those whose full mailbox makes
    /// [senders wait](crate::bounded::Bound::wait). The others receive it without that delay.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped, the subscribers that it was waiting for miss the message.
    pub async fn publish(&self, message: M) -> Published {
        let (subscribers, mut published) = (self.subscribers(), Published::default());
        let mut sends = Vec::with_capacity(subscribers.len());
        for subscriber in &subscribers {
            // tokio's budget would interrupt each pass after 128 subscribers.
            sends.push(Box::pin(tokio::task::unconstrained(subscriber.send(message.clone()))));
        }
        poll_fn(|cx| {
            sends.retain_mut(|send| send.as_mut().poll(cx).map(|sent| published.count(sent)).is_pending());
            if sends.is_empty() { Poll::Ready(published) } else { Poll::Pending }
        })
        .await
    }

    /// Sends a message to every subscriber whose mailbox has capacity, without waiting.
    pub fn try_publish(&self, message: M) -> Published {
        let mut published = Published::default();
        for subscriber in self.subscribers() {
            published.count(subscriber.try_tell(message.clone()));
        }
        published
    }

    /// Returns the live subscribers, in the order they subscribed.
    pub fn subscribers(&self) -> Vec<Recipient<M>> {
        let mut subscribers = self.0.lock();
        let terminated: Vec<_> =
            subscribers.all.extract_if(.., |_, recipient| !recipient.is_alive()).collect();
        subscribers.prune_at = 2 * subscribers.all.len();
        let alive = subscribers.all.values().cloned().collect();
        drop(subscribers);
        drop(terminated); // Outside the lock: a handler may own anything.
        alive
    }
}

impl<M> Default for Topic<M> {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Subscribers { all: BTreeMap::new(), count: 0, prune_at: 0 })))
    }
}

impl<M> Clone for Topic<M> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<M> fmt::Debug for Topic<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Topic").field("subscribers", &self.0.lock().all.len()).finish()
    }
}
