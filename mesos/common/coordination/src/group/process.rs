//! The actor that maintains the ZooKeeper session.

use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Process, Promise, Time};
use stout::Backoff;
use tracing::{info, warn};
use zookeeper_client::Client;

use super::session::{self, Problem};
use super::{GroupError, GroupState, Member, Standing};
use crate::url::ZooKeeperUrl;

/// Timeout for closing the session when leaving the group.
const GOODBYE_MAX: Duration = Duration::from_secs(2);

type TellState = Box<dyn FnMut(GroupState) + Send>;

pub(crate) struct GroupProcess {
    url: ZooKeeperUrl,
    session_timeout: Duration,
    session: Session,
    /// Incremented for each session, so that late results from an earlier one can be ignored.
    number: u64,
    backoff: Backoff,
    seats: Vec<Seat>,
    watchers: Vec<TellState>,
    /// Pending requests for the group's name, each with its proposed name.
    naming: Vec<(String, Promise<String>)>,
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
pub(super) struct Seat {
    label: Option<String>,
    data: Vec<u8>,
    tell: Box<dyn FnMut(Standing) + Send>,
    taken: bool,
}

impl Seat {
    pub(super) fn new(label: Option<String>, data: Vec<u8>, tell: Box<dyn FnMut(Standing) + Send>) -> Self {
        Self { label, data, tell, taken: false }
    }

    fn lose(&mut self, reason: &str) {
        if std::mem::replace(&mut self.taken, false) {
            (self.tell)(Standing::Lost(reason.to_owned()));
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
            number: 0,
            backoff: Backoff::new(Duration::from_secs(2), Duration::from_secs(60)),
            seats: Vec::new(),
            watchers: Vec::new(),
            naming: Vec::new(),
        }
    }

    pub(super) fn join(&mut self, cx: &mut Context<Self>, mut seat: Seat) {
        if let Session::Failed(error) = &self.session {
            return (seat.tell)(Standing::Failed(error.clone()));
        }
        self.seats.push(seat);
        self.enter(cx, self.seats.len() - 1);
    }

    pub(super) fn watch(&mut self, cx: &mut Context<Self>, mut tell: TellState) {
        tell(self.state.clone());
        self.watchers.push(tell);
        // Members are listed only once there is a watcher.
        if self.watchers.len() == 1 {
            self.look(cx);
        }
    }

    pub(super) fn name(&mut self, cx: &mut Context<Self>, proposal: String) -> Future<String> {
        if let Session::Failed(error) = &self.session {
            return Future::failed(error.to_string());
        }
        let (promise, name) = Promise::pair();
        self.naming.push((proposal, promise));
        self.find_name(cx);
        name
    }

    fn find_name(&mut self, cx: &mut Context<Self>) {
        let Some(proposal) = self.naming.first().map(|(proposal, _)| proposal.clone()) else { return };
        let find = |group: &Self, client| session::name(client, group.url.clone(), proposal);
        self.work(cx, find, |group, _cx, name: String| {
            group.naming.drain(..).for_each(|(_, promise)| promise.set(name.clone()));
        });
    }

    pub(super) fn leave(&mut self, cx: &mut Context<Self>) -> Future<()> {
        self.number += 1;
        let (promise, left) = Promise::pair();
        let clock = cx.node().clock().clone();
        let session = std::mem::replace(&mut self.session, Session::Left);
        let closed = async move {
            if let Session::Open { client, .. } = session {
                clock.timeout(GOODBYE_MAX, session::closed(client)).await;
            }
        };
        cx.run(closed, |_group, cx, ()| {
            promise.set(());
            cx.terminate();
        });
        left
    }

    fn connect(&mut self, cx: &mut Context<Self>) {
        let number = self.number;
        let connected = session::connect(self.url.clone(), self.session_timeout);
        cx.run(connected, move |group, cx, connected| match connected {
            // Dropping the client closes the stale session.
            _ if group.number != number => {}
            Ok(client) => group.connected(cx, client),
            Err(problem) => group.end(cx, number, problem),
        });
    }

    fn connected(&mut self, cx: &mut Context<Self>, client: Client) {
        let timeout = stout::duration::format(client.session_timeout());
        info!(url = %self.url, session = %client.session_id(), timeout, "opened ZooKeeper session");
        let number = self.number;
        let over = session::over(&client, cx.node().clock().clone());
        cx.run(over, move |group, cx, reason| group.end(cx, number, Problem::Passing(reason)));
        self.session = Session::Open { client, since: cx.now() };
        (0..self.seats.len()).for_each(|index| self.enter(cx, index));
        self.find_name(cx);
        self.look(cx);
    }

    /// Handles the end of a session or a failed connection attempt.
    fn end(&mut self, cx: &mut Context<Self>, number: u64, problem: Problem) {
        if self.number != number {
            return;
        }
        self.number += 1;
        // Reconnect without backoff if the session lasted at least one session timeout.
        let was_good =
            matches!(self.session, Session::Open { since, .. } if cx.now() - since >= self.session_timeout);
        match problem {
            Problem::Passing(reason) => {
                warn!(url = %self.url, reason, "ZooKeeper session unavailable; retrying");
                self.session = Session::Opening;
                self.seats.iter_mut().for_each(|seat| seat.lose(&reason));
                self.tell(GroupState::Unknown(reason));
                if was_good {
                    self.backoff.reset();
                    self.connect(cx);
                } else {
                    cx.delay(self.backoff.advance(), Self::connect);
                }
            }
            Problem::Lasting(reason) => {
                let error = GroupError { path: self.url.path().to_owned(), reason };
                self.session = Session::Failed(error.clone());
                self.seats.drain(..).for_each(|mut seat| (seat.tell)(Standing::Failed(error.clone())));
                self.naming.drain(..).for_each(|(_, promise)| promise.fail(error.to_string()));
                self.tell(GroupState::Failed(error));
            }
        }
    }

    /// Runs an operation in the current session, if any. The result is discarded if the session has ended in
    /// the meantime.
    fn work<F, T>(
        &mut self,
        cx: &mut Context<Self>,
        work: impl FnOnce(&Self, Client) -> F,
        done: impl FnOnce(&mut Self, &mut Context<Self>, T) + Send + 'static,
    ) where
        F: std::future::Future<Output = Result<T, Problem>> + Send + 'static,
        T: Send + 'static,
    {
        let Session::Open { client, .. } = &self.session else { return };
        let number = self.number;
        cx.run(work(self, client.clone()), move |group, cx, outcome| match outcome {
            _ if group.number != number => {}
            Ok(value) => done(group, cx, value),
            Err(problem) => group.end(cx, number, problem),
        });
    }

    fn enter(&mut self, cx: &mut Context<Self>, index: usize) {
        let Some(seat) = self.seats.get(index) else { return };
        let (label, data) = (seat.label.clone(), seat.data.clone());
        let enter = |group: &Self, client| session::enter(client, group.url.clone(), label, data);
        self.work(cx, enter, move |group, cx, (sequence, path)| {
            let seat = &mut group.seats[index];
            seat.taken = true;
            (seat.tell)(Standing::Member(sequence));
            group.stay(cx, index, path);
        });
    }

    /// Watches the node of one of this group's memberships, and rejoins if it is deleted.
    fn stay(&mut self, cx: &mut Context<Self>, index: usize, path: String) {
        let stay = |_: &Self, client| session::stay(client, path.clone());
        let path = path.clone();
        self.work(cx, stay, move |group, cx, watcher| match watcher {
            Some(watcher) => {
                let number = group.number;
                cx.run(session::changed(watcher), move |group, cx, ()| {
                    if group.number == number {
                        group.stay(cx, index, path);
                    }
                });
            }
            None => {
                group.seats[index].lose(&format!("node {path} was deleted"));
                group.enter(cx, index);
            }
        });
    }

    fn look(&mut self, cx: &mut Context<Self>) {
        if self.watchers.is_empty() {
            return;
        }
        let look = |group: &Self, client| session::look(client, group.url.path().to_owned());
        self.work(cx, look, |group, cx, (members, watcher): (Vec<Member>, _)| {
            group.tell(GroupState::Known(Arc::from(members)));
            let number = group.number;
            cx.run(session::changed(watcher), move |group, cx, ()| {
                if group.number == number {
                    group.look(cx);
                }
            });
        });
    }

    fn tell(&mut self, state: GroupState) {
        if self.state != state {
            self.state = state;
            self.watchers.iter_mut().for_each(|tell| tell(self.state.clone()));
        }
    }
}
