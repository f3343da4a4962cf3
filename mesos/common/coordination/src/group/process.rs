//! The actor that maintains the ZooKeeper session.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Process, Promise, Time};
use stout::Backoff;
use tracing::{info, warn};
use zookeeper_client::Client;

use super::session::{self, SessionError};
use super::{GroupError, GroupState, Member, MembershipState};
use crate::url::ZooKeeperUrl;

/// Timeout for closing the session when leaving the group.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The number of heartbeats that a session with members sends per session timeout.
const HEARTBEATS: u32 = 20;

type StateCallback = Box<dyn FnMut(GroupState) + Send>;

pub(crate) struct GroupProcess {
    url: ZooKeeperUrl,
    session_timeout: Duration,
    session: Session,
    /// Incremented for each session, so that late results from an earlier one can be ignored.
    generation: u64,
    /// The number of the latest heartbeat that was acknowledged in the current ZooKeeper session.
    confirmed_heartbeat: u64,
    backoff: Backoff,
    memberships: Vec<Membership>,
    watchers: Vec<StateCallback>,
    /// Pending requests for the group's name, each with its proposed name.
    name_requests: Vec<(String, Promise<String>)>,
    /// The state last reported to the watchers.
    state: GroupState,
}

enum Session {
    /// A connection attempt is in progress or scheduled.
    Opening,
    Open {
        client: Client,
        since: Time,
    },
    Failed(GroupError),
    Left,
}

/// A requested membership, which is re-created whenever it is lost.
pub(super) struct Membership {
    label: Option<String>,
    data: Vec<u8>,
    notify: Box<dyn FnMut(MembershipState) + Send>,
    active: bool,
}

impl Membership {
    pub(super) fn new(
        label: Option<String>,
        data: Vec<u8>,
        notify: Box<dyn FnMut(MembershipState) + Send>,
    ) -> Self {
        Self { label, data, notify, active: false }
    }

    fn lose(&mut self, reason: &str) {
        if std::mem::replace(&mut self.active, false) {
            (self.notify)(MembershipState::Lost(reason.to_owned()));
        }
    }
}

impl Process for GroupProcess {
    const ID_PREFIX: &'static str = "zookeeper-group";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.connect(cx);
    }
}

impl GroupProcess {
    pub(super) fn new(url: ZooKeeperUrl, session_timeout: Duration) -> Self {
        Self {
            state: GroupState::Unknown(format!("not yet connected to {url}")),
            url,
            session_timeout,
            session: Session::Opening,
            generation: 0,
            confirmed_heartbeat: 0,
            backoff: Backoff::new(Duration::from_secs(1), Duration::from_secs(60)),
            memberships: Vec::new(),
            watchers: Vec::new(),
            name_requests: Vec::new(),
        }
    }

    pub(super) fn join(&mut self, cx: &mut Context<Self>, mut membership: Membership) {
        if let Session::Failed(error) = &self.session {
            return (membership.notify)(MembershipState::Failed(error.clone()));
        }
        self.memberships.push(membership);
        if self.memberships.len() == 1 {
            // The first member needs a session with other settings.
            self.generation += 1;
            self.session = Session::Opening;
            self.connect(cx);
        } else {
            self.create_member(cx, self.memberships.len() - 1);
        }
    }

    pub(super) fn watch(&mut self, cx: &mut Context<Self>, mut notify: StateCallback) {
        notify(self.state.clone());
        self.watchers.push(notify);
        // Members are listed only once there is a watcher.
        if self.watchers.len() == 1 {
            self.list_members(cx);
        }
    }

    pub(super) fn name(&mut self, cx: &mut Context<Self>, proposal: String) -> Future<String> {
        if let Session::Failed(error) = &self.session {
            return Future::failed(error.to_string());
        }
        let (promise, name) = Promise::pair();
        self.name_requests.push((proposal, promise));
        self.find_name(cx);
        name
    }

    fn find_name(&mut self, cx: &mut Context<Self>) {
        let Some(proposal) = self.name_requests.first().map(|(proposal, _)| proposal.clone()) else { return };
        let find = |group: &Self, client| session::name(client, group.url.clone(), proposal);
        self.run_in_session(cx, find, |group, _cx, name: String| {
            group.name_requests.drain(..).for_each(|(_, promise)| promise.set(name.clone()));
        });
    }

    pub(super) fn leave(&mut self, cx: &mut Context<Self>) -> Future<()> {
        self.generation += 1;
        let (promise, left) = Promise::pair();
        let clock = cx.node().clock().clone();
        let session = std::mem::replace(&mut self.session, Session::Left);
        let closed = async move {
            if let Session::Open { client, .. } = session {
                clock.timeout(CLOSE_TIMEOUT, session::closed(client)).await;
            }
        };
        cx.run(closed, |_group, cx, ()| {
            promise.set(());
            cx.terminate();
        });
        left
    }

    fn connect(&mut self, cx: &mut Context<Self>) {
        let generation = self.generation;
        let connected =
            session::connect(self.url.clone(), self.session_timeout, !self.memberships.is_empty());
        let started = cx.now();
        cx.spawn(connected, move |group, cx, connected| match connected {
            // Dropping the client closes the stale session.
            _ if group.generation != generation => {}
            Ok(client) => group.connected(cx, client),
            Err(problem) => {
                // An attempt that took long has limited the rate by itself. A growing delay would only
                // postpone the return from a network partition.
                if cx.now() - started >= group.session_timeout / 2 {
                    group.backoff.reset();
                }
                group.end(cx, generation, problem);
            }
        });
    }

    fn connected(&mut self, cx: &mut Context<Self>, client: Client) {
        let timeout = stout::duration::format(client.session_timeout());
        info!(url = %self.url, session = %client.session_id(), timeout, "opened ZooKeeper session");
        let generation = self.generation;
        let expired = session::expired(&client, cx.node().clock().clone());
        cx.spawn(expired, move |group, cx, reason| {
            group.end(cx, generation, SessionError::Transient(reason))
        });
        let timeout = client.session_timeout();
        self.session = Session::Open { client, since: cx.now() };
        if !self.memberships.is_empty() {
            self.confirmed_heartbeat = 0;
            self.send_heartbeat(cx, 1, timeout);
        }
        (0..self.memberships.len()).for_each(|index| self.create_member(cx, index));
        self.find_name(cx);
        self.list_members(cx);
    }

    /// A session lasts at least `timeout` after a confirmed heartbeat was sent. Unless a later one is confirmed,
    /// this gives the session up a tenth of that earlier, so that a leader stops before another is elected.
    fn send_heartbeat(&mut self, cx: &mut Context<Self>, number: u64, timeout: Duration) {
        let generation = self.generation;
        cx.delay(timeout - timeout / 10, move |group, cx| {
            if group.confirmed_heartbeat <= number {
                group.end(cx, generation, SessionError::Transient(session::TIMED_OUT.to_owned()));
            }
        });
        self.run_in_session(
            cx,
            |_, client| session::heartbeat(client),
            move |group, cx, is_confirmed| {
                if is_confirmed {
                    group.confirmed_heartbeat = number;
                }
                cx.delay(timeout / HEARTBEATS, move |group, cx| {
                    if group.generation == generation {
                        group.send_heartbeat(cx, number + 1, timeout);
                    }
                });
            },
        );
    }

    /// Handles the end of a session or a failed connection attempt.
    fn end(&mut self, cx: &mut Context<Self>, generation: u64, problem: SessionError) {
        if self.generation != generation {
            return;
        }
        self.generation += 1;
        // Reconnect without backoff if the session lasted at least one session timeout.
        let was_stable =
            matches!(self.session, Session::Open { since, .. } if cx.now() - since >= self.session_timeout);
        match problem {
            SessionError::Transient(reason) => {
                warn!(url = %self.url, reason, "ZooKeeper session unavailable; retrying");
                self.session = Session::Opening;
                self.memberships.iter_mut().for_each(|membership| membership.lose(&reason));
                self.notify(GroupState::Unknown(reason));
                if was_stable {
                    self.backoff.reset();
                    self.connect(cx);
                } else {
                    let generation = self.generation;
                    cx.delay(self.backoff.advance(), move |group, cx| {
                        if group.generation == generation {
                            group.connect(cx);
                        }
                    });
                }
            }
            SessionError::Permanent(reason) => {
                let error = GroupError { path: self.url.path().to_owned(), reason };
                self.session = Session::Failed(error.clone());
                self.memberships
                    .drain(..)
                    .for_each(|mut membership| (membership.notify)(MembershipState::Failed(error.clone())));
                self.name_requests.drain(..).for_each(|(_, promise)| promise.fail(error.to_string()));
                self.notify(GroupState::Failed(error));
            }
        }
    }

    /// Runs an operation in the current session, if any. The result is discarded if the session has ended in
    /// the meantime.
    fn run_in_session<F, T>(
        &mut self,
        cx: &mut Context<Self>,
        run_in_session: impl FnOnce(&Self, Client) -> F,
        done: impl FnOnce(&mut Self, &mut Context<Self>, T) + Send + 'static,
    ) where
        F: std::future::Future<Output = Result<T, SessionError>> + Send + 'static,
        T: Send + 'static,
    {
        let Session::Open { client, .. } = &self.session else { return };
        let generation = self.generation;
        cx.run(run_in_session(self, client.clone()), move |group, cx, outcome| match outcome {
            _ if group.generation != generation => {}
            Ok(value) => done(group, cx, value),
            Err(problem) => group.end(cx, generation, problem),
        });
    }

    fn create_member(&mut self, cx: &mut Context<Self>, index: usize) {
        let Some(membership) = self.memberships.get(index) else { return };
        let (label, data) = (membership.label.clone(), membership.data.clone());
        let create_member =
            |group: &Self, client| session::create_member(client, group.url.clone(), label, data);
        self.run_in_session(cx, create_member, move |group, cx, (sequence, path)| {
            let membership = &mut group.memberships[index];
            membership.active = true;
            (membership.notify)(MembershipState::Member(sequence));
            group.watch_member(cx, index, path);
        });
    }

    /// Watches the node of one of this group's memberships, and rejoins if it is deleted.
    fn watch_member(&mut self, cx: &mut Context<Self>, index: usize, path: String) {
        let watch_member = |_: &Self, client| session::watch_member(client, path.clone());
        let path = path.clone();
        self.run_in_session(cx, watch_member, move |group, cx, watcher| match watcher {
            Some(watcher) => {
                let generation = group.generation;
                cx.spawn(session::changed(watcher), move |group, cx, ()| {
                    if group.generation == generation {
                        group.watch_member(cx, index, path);
                    }
                });
            }
            None => {
                group.memberships[index].lose(&format!("node {path} was deleted"));
                group.create_member(cx, index);
            }
        });
    }

    fn list_members(&mut self, cx: &mut Context<Self>) {
        if self.watchers.is_empty() {
            return;
        }
        let list_members = |group: &Self, client| session::list_members(client, group.url.path().to_owned());
        self.run_in_session(cx, list_members, |group, cx, (members, watcher): (Vec<Member>, _)| {
            group.notify(GroupState::Known(Arc::from(members)));
            let generation = group.generation;
            cx.spawn(session::changed(watcher), move |group, cx, ()| {
                if group.generation == generation {
                    group.list_members(cx);
                }
            });
        });
    }

    fn notify(&mut self, state: GroupState) {
        if self.state != state {
            self.state = state;
            self.watchers.iter_mut().for_each(|notify| notify(self.state.clone()));
        }
    }
}
