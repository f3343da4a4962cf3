//! Fault injection for messages between nodes.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;

use crate::Upid;

/// A fault to inject into the delivery of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fault {
    /// The message is lost.
    Drop,
    /// The message is sent or delivered after this delay on the node's clock. Later messages overtake it.
    Delay(Duration),
    /// The message is sent or delivered twice.
    Duplicate,
}

/// The direction of a message, relative to the node that has the [`Faults`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Direction {
    /// To another node.
    Sent,
    /// From another node.
    Received,
}

/// A message in transit between two nodes.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct InFlightMessage<'a> {
    /// The direction of the message.
    pub direction: Direction,
    /// The sender.
    pub from: &'a Upid,
    /// The recipient.
    pub to: &'a Upid,
    /// The message name.
    pub name: &'a str,
    /// The message body.
    pub body: &'a [u8],
}

/// A set of fault injection rules that drop, delay and duplicate messages between nodes, for testing fault
/// tolerance.
///
/// Pass it to [`NodeBuilder::faults`](crate::NodeBuilder::faults). Rules can be added and removed while the
/// node runs, and the first matching rule applies. Messages within a node, links and HTTP requests are
/// unaffected. Clones share their rules and may be passed to several nodes.
///
/// ```
/// use libprocess::Node;
/// use libprocess::remote::{Direction, Fault, Faults};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let faults = Faults::new();
/// let node = Node::builder().faults(&faults).start().await?;
/// let lost = faults.times(2, Fault::Drop, |message| {
///     message.direction == Direction::Sent && message.name == "mesos.internal.PingSlaveMessage"
/// });
/// // Run the test here, then check how often the rule applied.
/// assert_eq!(lost.hits(), 0);
/// lost.end();
/// # std::io::Result::Ok(()) }).unwrap();
/// ```
#[derive(Clone, Default)]
pub struct Faults {
    rules: Arc<Mutex<Vec<Arc<Inner>>>>,
}

struct Inner {
    fault: Fault,
    matches: Box<dyn Fn(&InFlightMessage<'_>) -> bool + Send + Sync>,
    hits: AtomicU64,
    hits_max: u64,
}

/// A handle to a rule in [`Faults`]. Dropping it does not remove the rule.
#[derive(Debug, Clone)]
pub struct Rule {
    faults: Faults,
    inner: Arc<Inner>,
}

impl Faults {
    /// Creates an empty rule set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a rule that injects `fault` into every matching message.
    pub fn always(
        &self,
        fault: Fault,
        matches: impl Fn(&InFlightMessage<'_>) -> bool + Send + Sync + 'static,
    ) -> Rule {
        self.times(u64::MAX, fault, matches)
    }

    /// Adds a rule that injects `fault` into the next `count` matching messages.
    pub fn times(
        &self,
        count: u64,
        fault: Fault,
        matches: impl Fn(&InFlightMessage<'_>) -> bool + Send + Sync + 'static,
    ) -> Rule {
        let inner =
            Arc::new(Inner { fault, matches: Box::new(matches), hits: AtomicU64::new(0), hits_max: count });
        self.rules.lock().push(Arc::clone(&inner));
        Rule { faults: self.clone(), inner }
    }

    /// Removes all rules.
    pub fn clear(&self) {
        self.rules.lock().clear();
    }

    /// Returns the fault to inject into a message, if any.
    pub(super) fn apply(&self, message: &InFlightMessage<'_>) -> Option<Fault> {
        // Clone the rules and release the lock, because a predicate may add rules.
        let rules = self.rules.lock().clone();
        let rule = rules.iter().find(|rule| {
            let left = |hits| (hits < rule.hits_max).then_some(hits + 1);
            (rule.matches)(message)
                && rule.hits.try_update(Ordering::Relaxed, Ordering::Relaxed, left).is_ok()
        })?;
        Some(rule.fault)
    }
}

impl Rule {
    /// Returns the number of messages that the rule has affected so far.
    pub fn hits(&self) -> u64 {
        self.inner.hits.load(Ordering::Relaxed)
    }

    /// Removes the rule.
    pub fn end(&self) {
        self.faults.rules.lock().retain(|rule| !Arc::ptr_eq(rule, &self.inner));
    }
}

impl fmt::Debug for Inner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rule")
            .field("fault", &self.fault)
            .field("hits", &self.hits)
            .field("hits_max", &self.hits_max)
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.rules.lock().iter()).finish()
    }
}
