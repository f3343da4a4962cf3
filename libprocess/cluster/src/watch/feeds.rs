//! The owner's side of the sessions: it collects the changes of watched keys, and answers polls.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::select;
use libprocess::Time;
use libprocess::remote::{AskError, RawRequest};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::backlog::{Backlog, Notice, Snapshot};
use super::wire::{self, Subscribe};
use crate::shared::{Phase, Shared};
use crate::state::RowId;

/// The name of the ask that opens a session, and returns its number.
pub(crate) const OPEN: &str = "libprocess.cluster.OpenSession";
/// The name of the ask that waits for the notices of a session.
pub(crate) const POLL: &str = "libprocess.cluster.PollSession";

/// How long a poll waits for a notice.
pub(super) const POLL_WAIT: Duration = Duration::from_secs(5);
/// The same on a node that is leaving, whose shutdown waits for the requests in flight.
const POLL_WAIT_WHILE_LEAVING: Duration = Duration::from_millis(100);
/// A session ends if it is not polled for this long.
const SESSION_TIMEOUT: Duration = Duration::from_secs(30);
/// A reply ends with the notice that exceeds this size.
const REPLY_BYTES: usize = 1 << 20;

#[derive(Default)]
pub(crate) struct Feeds(Mutex<State>);

#[derive(Default)]
struct State {
    sessions: BTreeMap<u64, Session>,
    /// The session and the number of each subscription to a key.
    subscribers: BTreeMap<RowId, BTreeSet<(u64, u64)>>,
    last_session: u64,
}

struct Session {
    subscriptions: BTreeMap<u64, (RowId, Backlog)>,
    /// The subscriptions that have notices, which take turns.
    ready: VecDeque<u64>,
    has_notices: Arc<Notify>,
    polled_at: Time,
}

impl Session {
    fn push(&mut self, number: u64, notice: Notice) {
        let Some((_, backlog)) = self.subscriptions.get_mut(&number) else { return };
        if backlog.is_empty() {
            self.ready.push_back(number);
        }
        backlog.push(notice);
        self.has_notices.notify_waiters();
    }

    fn take_reply(&mut self) -> Bytes {
        let mut reply = Vec::new();
        while reply.len() < REPLY_BYTES
            && let Some(number) = self.ready.pop_front()
        {
            let Some((_, backlog)) = self.subscriptions.get_mut(&number) else { continue };
            backlog.pop().inspect(|notice| wire::put_notice(&mut reply, number, notice));
            if !backlog.is_empty() {
                self.ready.push_back(number);
            }
        }
        reply.into()
    }
}

impl State {
    fn unsubscribe(&mut self, session: u64, number: u64) {
        let removed = self.sessions.get_mut(&session).and_then(|it| it.subscriptions.remove(&number));
        let Some((row, _)) = removed else { return };
        if let Some(subscribers) = self.subscribers.get_mut(&row)
            && subscribers.remove(&(session, number))
            && subscribers.is_empty()
        {
            self.subscribers.remove(&row);
        }
    }

    /// Ends the session unless it has been polled recently. Returns whether it goes on.
    fn keep_session(&mut self, number: u64, now: Time) -> bool {
        let Some(session) = self.sessions.get(&number) else { return false };
        if now < session.polled_at + SESSION_TIMEOUT {
            return true;
        }
        let subscriptions: Vec<_> = session.subscriptions.keys().copied().collect();
        subscriptions.into_iter().for_each(|subscription| self.unsubscribe(number, subscription));
        self.sessions.remove(&number);
        false
    }
}

impl Feeds {
    /// Adds a subscription whose first notice is the current state. Returns whether the session exists.
    pub(crate) fn subscribe(&self, row: &RowId, subscribe: Subscribe, current: Snapshot) -> bool {
        let Subscribe { session: session_number, number } = subscribe;
        let state = &mut *self.0.lock();
        let session = state.sessions.get_mut(&session_number);
        let Some(session) = session.filter(|it| !it.subscriptions.contains_key(&number)) else {
            return false;
        };
        session.subscriptions.insert(number, (row.clone(), Backlog::default()));
        session.push(number, Notice::Changed(current));
        state.subscribers.entry(row.clone()).or_default().insert((session_number, number));
        true
    }

    pub(crate) fn publish(&self, row: &RowId, snapshot: Snapshot) {
        self.notify(row, &Notice::Changed(snapshot));
    }

    /// Has the watchers of a key subscribe again.
    pub(crate) fn interrupt(&self, row: &RowId) {
        self.notify(row, &Notice::Interrupted(AskError::Abandoned));
    }

    fn notify(&self, row: &RowId, notice: &Notice) {
        let State { sessions, subscribers, .. } = &mut *self.0.lock();
        for (session, number) in subscribers.get(row).into_iter().flatten() {
            if let Some(session) = sessions.get_mut(session) {
                session.push(*number, notice.clone());
            }
        }
    }

    pub(crate) fn open(shared: &Arc<Shared>, request: RawRequest) {
        let now = shared.node.now();
        let mut state = shared.watches.feeds.0.lock();
        // The time keeps the numbers apart from those of an earlier node at this address.
        let number = (state.last_session + 1).max(now.as_nanos().unsigned_abs());
        state.last_session = number;
        let session = Session {
            subscriptions: BTreeMap::new(),
            ready: VecDeque::new(),
            has_notices: Arc::default(),
            polled_at: now,
        };
        state.sessions.insert(number, session);
        drop(state);
        request.reply(wire::encode_numbers([number]));
        shared.node.run(tend_session(Arc::clone(shared), number));
    }

    pub(crate) fn poll(shared: &Arc<Shared>, request: RawRequest) {
        let polled = Arc::clone(shared);
        shared.node.run(async move {
            match polled.watches.feeds.wait_for_notices(&polled, request.payload()).await {
                Some(reply) => request.reply(reply),
                None => request.reject(AskError::NoSuchProcess),
            }
        });
    }

    async fn wait_for_notices(&self, shared: &Shared, poll: &[u8]) -> Option<Bytes> {
        let mut numbers = wire::decode_numbers(poll);
        let number = numbers.next()?;
        let has_notices = {
            let mut state = self.0.lock();
            numbers.for_each(|ended| state.unsubscribe(number, ended));
            let session = state.sessions.get_mut(&number)?;
            session.polled_at = shared.node.now();
            Arc::clone(&session.has_notices)
        };
        let notified = pin!(has_notices.notified());
        if self.0.lock().sessions.get(&number)?.ready.is_empty() {
            let leaving = pin!(async {
                shared.phase.wait_until(|phase| *phase == Phase::Leaving || phase.has_ended()).await;
                let _ = shared.node.clock().sleep(POLL_WAIT_WHILE_LEAVING).await;
            });
            shared.node.clock().timeout(POLL_WAIT, select(notified, leaving)).await;
        }
        self.0.lock().sessions.get_mut(&number).map(Session::take_reply)
    }
}

/// Interrupts the subscriptions of keys that this node no longer serves, of which a watcher that is cut off from the
/// lease store would not learn, and ends the session once it is not polled.
async fn tend_session(shared: Arc<Shared>, number: u64) {
    let feeds = &shared.watches.feeds;
    while feeds.0.lock().keep_session(number, shared.node.now()) {
        let _ = shared.node.clock().sleep(POLL_WAIT).await;
        let mut state = feeds.0.lock();
        let Some(session) = state.sessions.get_mut(&number) else { return };
        let is_lost = |row: &RowId| shared.serving(&row.kind, &row.key).is_none();
        let lost: Vec<_> =
            session.subscriptions.iter().filter(|(_, it)| is_lost(&it.0)).map(|it| *it.0).collect();
        lost.into_iter().for_each(|lost| session.push(lost, Notice::Interrupted(AskError::Abandoned)));
    }
}
