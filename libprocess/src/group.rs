//! Process groups, for broadcast and round-robin dispatch.

use std::any::{Any, TypeId};
use std::collections::{BTreeMap, HashMap, hash_map};
use std::fmt;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use crate::address::Mailbox;
use crate::bounded::{Capacity, Consumers, Permit, Sink};
use crate::node::WeakNode;
use crate::pid::AnyProcess;
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{Address, Context, Node, Pid, Process};

#[cfg(test)]
mod tests;

/// A named group of actors of one type, for broadcast and round-robin dispatch.
///
/// Actors can join and leave at any time, and leave automatically when they terminate. Members are ordered by
/// when they joined. [`Node::group`] returns handles to the same group for the same name and type. A group
/// exists as long as it has a member or a handle.
///
/// The methods of [`Address`] send to one member, chosen round-robin even if it is busy. To give each message to an
/// idle actor, use a [pool](crate::pool).
///
/// ```
/// use libprocess::prelude::*;
///
/// #[derive(Default)]
/// struct Worker {
///     jobs: u32,
/// }
/// impl Process for Worker {}
///
/// # fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # tokio::runtime::Runtime::new()?.block_on(async {
/// # let node = Node::builder().start().await?;
/// let workers = node.group("workers");
/// for _ in 0..3 {
///     workers.join(&node.spawn(Worker::default()));
/// }
/// // Jobs are distributed round-robin.
/// for _ in 0..6 {
///     workers.try_tell(|worker, _cx| worker.jobs += 1)?;
/// }
/// for worker in workers.members() {
///     assert_eq!(worker.ask(|worker, _cx| worker.jobs).await?, 2);
/// }
/// assert_eq!(node.group::<Worker>("workers").broadcast(|worker, _cx| worker.jobs = 0), 3);
/// # Ok(()) })
/// # }
/// ```
pub struct Group<P> {
    inner: Arc<Inner<P>>,
}

struct Inner<P> {
    key: Key,
    node: WeakNode,
    members: Mutex<Members<P>>,
}

/// The members, keyed by join sequence number.
struct Members<P> {
    all: BTreeMap<u64, Member<P>>,
    /// The sequence numbers, keyed by process identity.
    numbers: HashMap<usize, u64>,
    joined: u64,
    /// The sequence number of the member that was selected last.
    last: u64,
}

struct Member<P> {
    pid: Pid<P>,
    /// The number of the exit hook that removes this member.
    hook: u64,
}

/// The member type and the group name.
type Key = (TypeId, String);

/// The groups of a node. Each group is kept alive by the exit hooks of its members.
#[derive(Default)]
pub(crate) struct Groups(Mutex<HashMap<Key, Weak<dyn Any + Send + Sync>>>);

impl Node {
    /// Returns the group of `P` actors with this name, creating it if necessary. Groups with different member
    /// types are distinct, even if they have the same name.
    pub fn group<P: Process>(&self, name: &str) -> Group<P> {
        let mut groups = self.groups().0.lock();
        let key = (TypeId::of::<P>(), name.to_owned());
        let found = groups.get(&key).and_then(Weak::upgrade);
        if let Some(inner) = found.and_then(|group| group.downcast().ok()) {
            return Group { inner };
        }
        let inner =
            Arc::new(Inner::<P> { key: key.clone(), node: self.downgrade(), members: Mutex::default() });
        let group: Arc<dyn Any + Send + Sync> = Arc::clone(&inner) as _;
        groups.insert(key, Arc::downgrade(&group));
        Group { inner }
    }
}

impl<P: Process> Group<P> {
    /// Returns the name of the group.
    pub fn name(&self) -> &str {
        &self.inner.key.1
    }

    /// Adds an actor to the group. Returns `false` if it was already a member. An actor that has terminated
    /// is removed again immediately.
    ///
    /// Messages sent through the group bypass any [mailbox limit](crate::bounded) of a member. A
    /// [`Topic`](crate::Topic) respects it.
    pub fn join(&self, pid: &Pid<P>) -> bool {
        let (hook, identity) = (pid.node().next_number(), pid.shared.identity());
        let Some(number) = self.inner.members.lock().add(pid, hook) else { return false };
        let group = Arc::clone(&self.inner);
        let ended = move |_exit| {
            let removed = group.members.lock().remove(identity, |joined| joined == number);
            drop(removed); // Outside the lock: this may be the last reference to a node.
        };
        pid.shared.watch(hook, Box::new(ended));
        true
    }

    /// Removes an actor from the group. Returns `false` if it was not a member.
    pub fn leave(&self, pid: &Pid<P>) -> bool {
        let removed = self.inner.members.lock().remove(pid.shared.identity(), |_| true);
        let Some(member) = removed else { return false };
        pid.shared.unwatch(member.hook);
        true
    }

    /// Returns the current members in the order they joined.
    pub fn members(&self) -> Vec<Pid<P>> {
        let members = self.inner.members.lock();
        members.all.values().filter(|member| member.is_there()).map(|member| member.pid.clone()).collect()
    }

    /// Sends `f` to every member and returns the number of members.
    pub fn broadcast(&self, f: impl Fn(&mut P, &mut Context<P>) + Send + Sync + 'static) -> usize {
        let members = self.members();
        let f = Arc::new(f);
        for member in &members {
            let f = Arc::clone(&f);
            member.tell(move |process, cx| f(process, cx));
        }
        members.len()
    }
}

impl<P: Process> Address<P> for Group<P> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(Arc::clone(&self.inner) as _)
    }
}

impl<P: Process> Capacity for Inner<P> {
    fn name(&self) -> String {
        format!("group '{}'", self.key.1)
    }

    /// An actor can join at any time.
    fn is_closed(&self) -> bool {
        false
    }

    fn node(&self) -> Option<Node> {
        self.node.upgrade()
    }

    /// An ask waits in the mailbox of the member that was chosen for it.
    fn consumers(self: Arc<Self>) -> Consumers {
        Consumers::default()
    }
}

impl<P: Process> Sink<P> for Inner<P> {
    fn choose(&self) -> Option<Arc<dyn Sink<P>>> {
        Some(self.next()?.shared)
    }

    fn push_job(&self, permit: Option<Permit>, wakeup: Wakeup, job: Job<P>) -> bool {
        self.next().is_some_and(|member| member.shared.push_job(permit, wakeup, job))
    }
}

impl<P: Process> Inner<P> {
    /// Returns the next member in round-robin order.
    fn next(&self) -> Option<Pid<P>> {
        let mut members = self.members.lock();
        let behind = members.all.range(members.last + 1..);
        let (&number, member) = behind.chain(&members.all).find(|(_, member)| member.is_there())?;
        let pid = member.pid.clone();
        members.last = number;
        Some(pid)
    }
}

impl<P: Process> Members<P> {
    /// Adds a process and returns its sequence number, or `None` if it is already a member.
    fn add(&mut self, pid: &Pid<P>, hook: u64) -> Option<u64> {
        let hash_map::Entry::Vacant(free) = self.numbers.entry(pid.shared.identity()) else { return None };
        self.joined += 1;
        free.insert(self.joined);
        self.all.insert(self.joined, Member { pid: pid.clone(), hook });
        Some(self.joined)
    }

    /// Removes a process if its sequence number satisfies `is_it`. The caller drops it outside the lock.
    fn remove(&mut self, identity: usize, is_it: impl FnOnce(u64) -> bool) -> Option<Member<P>> {
        let number = self.numbers.get(&identity).copied().filter(|number| is_it(*number))?;
        self.numbers.remove(&identity);
        self.all.remove(&number)
    }
}

impl<P: Process> Member<P> {
    /// Other observers may see the exit before the group's hook has run.
    fn is_there(&self) -> bool {
        !self.pid.shared.has_ended()
    }
}

impl<P> Default for Members<P> {
    fn default() -> Self {
        Self { all: BTreeMap::new(), numbers: HashMap::new(), joined: 0, last: 0 }
    }
}

impl<P> Drop for Inner<P> {
    fn drop(&mut self) {
        let Some(node) = self.node.upgrade() else { return };
        let mut groups = node.groups().0.lock();
        // A new group with the same key may have been created in the meantime.
        if groups.get(&self.key).is_some_and(|group| group.strong_count() == 0) {
            groups.remove(&self.key);
        }
    }
}

impl<P> Clone for Group<P> {
    fn clone(&self) -> Self {
        Self { inner: Arc::clone(&self.inner) }
    }
}

impl<P: Process> fmt::Debug for Group<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Group").field("name", &self.name()).field("members", &self.members()).finish()
    }
}
