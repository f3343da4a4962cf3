//! A model of ZooKeeper leader election. Sessions expire without heartbeats, and the oldest candidate is the
//! leader.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use libprocess::{Context, Future, Node, Pid, Process, Time, Upid};
use mesos_api::protobuf;
use mesos_api::v1::MasterInfo;
use mesos_coordination::{
    Candidacy, CandidacyCallback, Detected, Leader, LeaderCallback, MasterContender, MasterDetector,
};

/// Session timeout for masters.
pub(crate) const MASTER_SESSION: Duration = Duration::from_secs(10);
/// Session timeout for other clients, whose expiry nothing waits for.
pub(crate) const OTHER_SESSION: Duration = Duration::from_secs(30);
const EXPIRY_INTERVAL: Duration = Duration::from_secs(2);

/// The actor ID of the model.
pub(crate) const ENSEMBLE: &str = "zookeeper";

const HELLO: &str = "Hello";
const STATE: &str = "State";
const EXPIRED: &str = "Expired";

/// An encoded `MasterInfo`, which is opaque to the servers.
type Candidate = Bytes;

fn read(candidate: &Candidate) -> Leader {
    let info = protobuf::decode(candidate).expect("invalid MasterInfo");
    Leader::new(info).expect("the MasterInfo has no address")
}

/// The message sent in both directions.
#[derive(Clone, Default)]
struct Message {
    session: u64,
    /// The send time, on the client's clock, of the latest heartbeat received.
    sent_at: u64,
    /// Incremented on each leader change, to detect stale messages.
    version: u64,
    /// The client's candidacy in a heartbeat, or the leader in a reply.
    master: Option<Candidate>,
}

impl Message {
    fn encode(&self) -> Vec<u8> {
        let master = self.master.as_deref().unwrap_or_default();
        [&self.session.to_le_bytes(), &self.sent_at.to_le_bytes(), &self.version.to_le_bytes(), master]
            .concat()
    }

    fn decode(bytes: &[u8]) -> Self {
        let (numbers, master) = bytes.split_at(24);
        let number = |at: usize| u64::from_le_bytes(numbers[at * 8..at * 8 + 8].try_into().unwrap());
        let master = (!master.is_empty()).then(|| Bytes::copy_from_slice(master));
        Self { session: number(0), sent_at: number(1), version: number(2), master }
    }
}

/// The whole ensemble, modeled as one actor.
#[derive(Default)]
pub(crate) struct Ensemble {
    sessions: BTreeMap<u64, Session>,
    expired: BTreeSet<u64>,
    candidates: u64,
    version: u64,
    leader: Option<Candidate>,
}

struct Session {
    client: Upid,
    last_heartbeat: Time,
    sent_at: u64,
    /// The candidate and its sequence number. The lowest number is the leader.
    candidate: Option<(u64, Candidate)>,
}

impl Process for Ensemble {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw(HELLO, |ensemble, cx, from, body| ensemble.hello(cx, from, Message::decode(body)));
        Self::watch_sessions(cx);
    }
}

impl Ensemble {
    fn hello(&mut self, cx: &mut Context<Self>, from: &Upid, message: Message) {
        if self.expired.contains(&message.session) {
            return cx.send_raw(from, EXPIRED, message.encode());
        }
        let session = self.sessions.entry(message.session).or_insert_with(|| Session {
            client: from.clone(),
            last_heartbeat: cx.now(),
            sent_at: 0,
            candidate: None,
        });
        session.last_heartbeat = cx.now();
        session.sent_at = session.sent_at.max(message.sent_at);
        if session.candidate.is_none()
            && let Some(master) = message.master
        {
            self.candidates += 1;
            session.candidate = Some((self.candidates, master));
            self.elect(cx);
        }
        self.send_state(cx, message.session);
    }

    fn watch_sessions(cx: &mut Context<Self>) {
        cx.delay(EXPIRY_INTERVAL, |ensemble, cx| {
            let now = cx.now();
            ensemble.end(cx, |session| {
                now - session.last_heartbeat
                    > if session.candidate.is_some() { MASTER_SESSION } else { OTHER_SESSION }
            });
            Self::watch_sessions(cx);
        });
    }

    /// Returns the leading master.
    pub(crate) fn leader(&self) -> Option<Upid> {
        self.leader.as_ref().map(|leader| read(leader).pid)
    }

    /// Expires a machine's sessions immediately, as after a long pause.
    pub(crate) fn expire(&mut self, cx: &Context<Self>, client: SocketAddr) {
        self.end(cx, |session| session.client.address() == client);
    }

    fn end(&mut self, cx: &Context<Self>, ends: impl Fn(&Session) -> bool) {
        let count = self.expired.len();
        self.expired.extend(self.sessions.iter().filter(|(_, session)| ends(session)).map(|(id, _)| *id));
        if self.expired.len() != count {
            self.sessions.retain(|id, _| !self.expired.contains(id));
            self.elect(cx);
        }
    }

    fn elect(&mut self, cx: &Context<Self>) {
        let candidates = self.sessions.values().filter_map(|session| session.candidate.as_ref());
        let leader = candidates.min_by_key(|(number, _)| *number).map(|(_, master)| master.clone());
        if self.leader != leader {
            self.leader = leader;
            self.version += 1;
            self.sessions.keys().for_each(|id| self.send_state(cx, *id));
        }
    }

    fn send_state(&self, cx: &Context<Self>, id: u64) {
        let Some(session) = self.sessions.get(&id) else { return };
        let message = Message {
            session: id,
            sent_at: session.sent_at,
            version: self.version,
            master: self.leader.clone(),
        };
        cx.send_raw(&session.client, STATE, message.encode());
    }
}

/// A client, which opens a new session whenever it loses one.
struct Client {
    ensemble: Upid,
    timeout: Duration,
    session: u64,
    /// The send time of the latest acknowledged heartbeat.
    acknowledged: Option<u64>,
    version: u64,
    leader: Option<Candidate>,
    watchers: Vec<LeaderCallback>,
    candidate: Option<(Candidate, CandidacyCallback)>,
    entered: bool,
}

impl Process for Client {
    const ID_PREFIX: &'static str = "zookeeper-client";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw(STATE, |client, cx, _from, body| client.state(cx, Message::decode(body)));
        cx.install_raw(EXPIRED, |client, cx, _from, body| {
            client.lose(cx, Message::decode(body).session, "the session has expired");
        });
        self.beat(cx);
    }
}

fn nanos(time: Time) -> u64 {
    u64::try_from(time.as_nanos()).unwrap_or(0)
}

impl Client {
    fn beat(&mut self, cx: &mut Context<Self>) {
        self.hello(cx);
        cx.delay(self.timeout * 3 / 10, Self::beat);
    }

    fn hello(&self, cx: &Context<Self>) {
        let master = self.candidate.as_ref().map(|(master, _)| master.clone());
        let message = Message { session: self.session, sent_at: nanos(cx.now()), version: 0, master };
        cx.send_raw(&self.ensemble, HELLO, message.encode());
    }

    fn state(&mut self, cx: &mut Context<Self>, message: Message) {
        if message.session != self.session {
            return;
        }
        if self.acknowledged.is_none_or(|acknowledged| acknowledged < message.sent_at) {
            self.acknowledged = Some(message.sent_at);
            let silent = Duration::from_nanos(nanos(cx.now()).saturating_sub(message.sent_at));
            // With an accurate clock, the client gives up before the ensemble expires the session.
            cx.delay((self.timeout * 9 / 10).saturating_sub(silent), move |client, cx| {
                if client.acknowledged == Some(message.sent_at) {
                    client.lose(cx, message.session, "ZooKeeper did not respond");
                }
            });
        }
        if let Some((_, tell)) = &mut self.candidate
            && !std::mem::replace(&mut self.entered, true)
        {
            tell(Candidacy::Entered);
        }
        // The reply to an older heartbeat may arrive late.
        if message.version >= self.version {
            self.version = message.version;
            self.follow(message.master);
        }
    }

    /// Starts a new session, since the state of this one is unknown.
    fn lose(&mut self, cx: &mut Context<Self>, session: u64, reason: &str) {
        if session != self.session {
            return;
        }
        self.session = self.session.wrapping_add(1);
        self.acknowledged = None;
        if let Some((_, tell)) = &mut self.candidate
            && std::mem::take(&mut self.entered)
        {
            tell(Candidacy::Lost(reason.to_owned()));
        }
        self.follow(None);
        self.hello(cx);
    }

    fn follow(&mut self, leader: Option<Candidate>) {
        if self.leader != leader {
            self.leader = leader;
            let detected = self.detected();
            self.watchers.iter_mut().for_each(|tell| tell(detected.clone()));
        }
    }

    fn detected(&self) -> Detected {
        Ok(self.leader.as_ref().map(read))
    }
}

/// A machine's client of the model, used both to contend for leadership and to detect the leader.
#[derive(Clone)]
pub(crate) struct Election(Pid<Client>);

impl Election {
    /// Starts a client. `seed` makes its session IDs unique.
    pub(crate) fn start(node: &Node, ensemble: SocketAddr, timeout: Duration, seed: u64) -> Self {
        Self(node.spawn(Client {
            ensemble: Upid::new(ENSEMBLE, ensemble),
            timeout,
            session: seed,
            acknowledged: None,
            version: 0,
            leader: None,
            watchers: Vec::new(),
            candidate: None,
            entered: false,
        }))
    }
}

impl MasterDetector for Election {
    fn watch(&self, mut tell: LeaderCallback) {
        self.0.tell(|client, _cx| {
            tell(client.detected());
            client.watchers.push(tell);
        });
    }
}

impl MasterContender for Election {
    fn contend(&self, master: MasterInfo, tell: CandidacyCallback) {
        let master = Bytes::from(protobuf::encode(&master));
        self.0.tell(|client, cx| {
            client.candidate = Some((master, tell));
            client.hello(cx);
        });
    }

    /// Another master is elected once the session expires.
    fn withdraw(&self) -> Future<()> {
        self.0.terminate();
        self.0.wait()
    }
}
