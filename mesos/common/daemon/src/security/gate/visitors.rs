//! The clients of an open daemon that closing it would cut off.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use libprocess::http::{MessageOrigin, NODE_HEADER, Request};
use mesos_auth::Role;
use parking_lot::{Mutex, RwLock};
use serde::{Deserialize, Serialize};

use super::caller::Lookup;
use super::{Caller, Gate, Stage};

/// How long a client counts after it has last been seen.
const MEMORY: Duration = Duration::from_secs(60 * 60);
/// The number of senders, and of HTTP clients, that are remembered.
const ENTRIES_MAX: usize = 1 << 16;
/// How often a full table is searched for entries to forget.
const PRUNE_INTERVAL: Duration = Duration::from_secs(60);

/// What a client does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    /// It sends messages, and receives them at this address.
    Messages(SocketAddr),
    /// It uses the scheduler API.
    Scheduler,
    /// It makes other requests.
    Requests,
    /// It is a daemon that makes requests, and will use a certificate once it has one.
    Daemon,
}

/// A client that is neither an owner nor a member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Visitor {
    /// The address that it connects from.
    pub ip: IpAddr,
    /// What it does.
    pub activity: Activity,
    /// Whether it has a link or a stream now.
    pub is_connected: bool,
    /// The time since its last request or connection began.
    pub idle: Duration,
}

/// A request, or its stream, while that lasts.
#[derive(Debug, Default)]
pub(super) struct Visit {
    is_dismissed: AtomicBool,
}

impl Visit {
    pub(super) fn is_dismissed(&self) -> bool {
        self.is_dismissed.load(Ordering::Relaxed)
    }
}

type Visits = Vec<Weak<Visit>>;

#[derive(Default)]
pub(super) struct Visitors {
    senders: RwLock<Table<SocketAddr, (IpAddr, Lookup)>>,
    clients: Mutex<Table<(IpAddr, Activity), Visits>>,
}

/// Entries with the time at which each was last seen.
struct Table<K, V> {
    entries: HashMap<K, (Instant, V)>,
    pruned: Option<Instant>,
}

impl<K, V> Default for Table<K, V> {
    fn default() -> Self {
        Self { entries: HashMap::new(), pruned: None }
    }
}

impl<K: Eq + std::hash::Hash, V> Table<K, V> {
    fn put(&mut self, key: K, value: V, is_connected: fn(&V) -> bool) {
        if self.entries.len() >= ENTRIES_MAX && self.pruned.is_none_or(|at| at.elapsed() > PRUNE_INTERVAL) {
            self.pruned = Some(Instant::now());
            self.entries.retain(|_, (_, value)| is_connected(value));
        }
        if self.entries.len() < ENTRIES_MAX || self.entries.contains_key(&key) {
            self.entries.insert(key, (Instant::now(), value));
        }
    }

    /// Returns the entries that are connected or recent, whether each is connected, and the time since it was seen.
    fn current(&self, is_connected: fn(&V) -> bool) -> impl Iterator<Item = (&K, &V, bool, Duration)> {
        self.entries.iter().filter_map(move |(key, (seen, value))| {
            let (is_connected, idle) = (is_connected(value), seen.elapsed());
            (is_connected || idle < MEMORY).then_some((key, value, is_connected, idle))
        })
    }
}

/// The connection holds the only other reference.
fn has_connection((_, lookup): &(IpAddr, Lookup)) -> bool {
    lookup.strong_count().is_some_and(|count| count > 1)
}

#[expect(clippy::ptr_arg, reason = "the type of a table's values")]
fn has_stream(visits: &Vec<Weak<Visit>>) -> bool {
    visits.iter().any(|visit| visit.strong_count() > 0)
}

impl Visitors {
    pub(super) fn dismiss_daemons(&self) {
        let clients = self.clients.lock();
        let of_daemons = clients.entries.iter().filter(|((_, activity), _)| *activity == Activity::Daemon);
        for visit in of_daemons.flat_map(|(_, (_, visits))| visits).filter_map(Weak::upgrade) {
            visit.is_dismissed.store(true, Ordering::Relaxed);
        }
    }

    fn add(&self, key: (IpAddr, Activity), visit: Weak<Visit>) {
        let mut clients = self.clients.lock();
        let mut visits = clients.entries.remove(&key).map(|(_, visits)| visits).unwrap_or_default();
        visits.retain(|visit| visit.strong_count() > 0);
        visits.push(visit);
        clients.put(key, visits, has_stream);
    }
}

impl Gate {
    /// Remembers the sender of a message that no certificate vouches for.
    pub(super) fn note_sender(&self, origin: &MessageOrigin<'_>) {
        let Some(lookup) =
            (self.stage() == Stage::Inherited).then(|| self.lookup(origin.connection)).flatten()
        else {
            return;
        };
        let (senders, from) = (&self.transition.visitors.senders, origin.from.address());
        if !senders.read().entries.get(&from).is_some_and(|(_, (_, known))| known.ptr_eq(lookup)) {
            let ip = origin.connection.peer.ip().to_canonical();
            senders.write().put(from, (ip, lookup.clone()), has_connection);
        }
    }

    /// Remembers the client of a request without a certificate. It counts as connected while the result is kept.
    pub(super) fn note_client(self: &Arc<Self>, request: &Request) -> Option<Arc<Visit>> {
        let is_closing = request.path.starts_with(crate::security::closing::PATH_PREFIX);
        if self.stage() != Stage::Inherited || request.certificate.is_some() || is_closing {
            return None;
        }
        let activity = if request.headers.contains_key(NODE_HEADER) {
            Activity::Daemon
        } else if request.path.ends_with("/api/v1/scheduler") {
            Activity::Scheduler
        } else {
            Activity::Requests
        };
        let key = (request.connection.peer.ip().to_canonical(), activity);
        let (gate, caller, is_forwarded) =
            (Arc::clone(self), self.caller(&request.connection), request.is_forwarded());
        if caller.peek().is_some_and(|caller| self.keeps(caller, is_forwarded)) {
            return None;
        }
        let visit = Arc::default();
        let noted = Arc::downgrade(&visit);
        tokio::spawn(async move {
            if !gate.keeps(&*caller.await, is_forwarded) {
                gate.transition.visitors.add(key, noted);
            }
        });
        Some(visit)
    }

    /// An agent's local clients are its executors, which keep working.
    fn keeps(&self, caller: &Caller, is_forwarded: bool) -> bool {
        caller.is_owner && !is_forwarded || self.role == Role::Agent && caller.socket.is_some()
    }

    /// Returns the current and recent clients that only their address could admit.
    pub(crate) async fn visitors(&self) -> Vec<Visitor> {
        let Visitors { senders, clients } = &self.transition.visitors;
        let mut visitors: Vec<_> = clients
            .lock()
            .current(has_stream)
            .map(|(&(ip, activity), _, is_connected, idle)| Visitor { ip, activity, is_connected, idle })
            .collect();
        let senders: Vec<_> = senders
            .read()
            .current(has_connection)
            .map(|(&from, (ip, lookup), is_connected, idle)| {
                (Visitor { ip: *ip, activity: Activity::Messages(from), is_connected, idle }, lookup.clone())
            })
            .collect();
        for (visitor, caller) in senders {
            if !self.keeps(&*caller.await, false) {
                visitors.push(visitor);
            }
        }
        visitors
    }
}
