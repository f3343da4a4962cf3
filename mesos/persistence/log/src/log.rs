//! A log as programs see it.

use bytes::Bytes;
use libprocess::{Future, Node, Pid, Promise, Upid};
use mesos_paxos::{Follower, Recovery, Status, Value};

use crate::location::Location;
use crate::proposer::{Group, ProposerProcess, pause};
use crate::replica::{Own, ReplicaProcess, Standing};
use crate::roles::{Following, Order, Recovering, Writing};
use crate::{Network, Options};

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its position. Positions grow, and not all of them have entries.
    pub position: u64,
    /// What was appended.
    pub data: Bytes,
}

/// This machine's replica of a log, and the way to all others.
///
/// Clones are the same replica. It takes part until its node shuts down or it is [stopped](Self::stop).
#[derive(Clone, Debug)]
pub struct Log {
    group: Group,
}

impl Log {
    /// Starts a replica, as the process `log-replica(N)` of the node.
    ///
    /// It reads back what it has, and catches up with the others if that is lost or damaged, before it votes. Reading
    /// and writing wait for this; when the disk cannot be used, they fail and say why.
    pub fn start(node: &Node, location: impl Into<Location>, network: Network, options: Options) -> Self {
        let Options { quorum, auto_initialize, .. } = options;
        let replica = ReplicaProcess::new(location.into(), network.clone(), options);
        let group = Group { own: Own(node.spawn(replica)), network, quorum: quorum.max(1) };
        group.network.serve(group.own.upid().clone(), group.quorum);
        let (node, recovering) = (node.clone(), group.clone());
        group.own.standing().on_any(move |standing| match standing.map(|standing| standing.status) {
            Ok(Status::Voting) | Err(_) => {}
            Ok(status) => {
                let mut begin = Vec::new();
                let recovery = Recovery::new(recovering.quorum, auto_initialize, status, &mut begin);
                let proposer = Recovering { recovery, warned: false };
                node.spawn(ProposerProcess::new(proposer, recovering, begin));
            }
        });
        Self { group }
    }

    /// Ready once the replica votes.
    #[must_use = "it says whether the log can be used"]
    pub fn recovered(&self) -> Future<()> {
        self.group.own.voting()
    }

    /// Ready, with the reason, when the replica cannot use its disk and so takes part no more. Only a new start helps.
    #[must_use]
    pub fn failed(&self) -> Future<String> {
        self.group.own.failed()
    }

    /// The address of the replica: what the others must have in their [`Network`].
    #[must_use]
    pub fn upid(&self) -> &Upid {
        self.group.own.upid()
    }

    /// Reads from the own replica.
    #[must_use]
    pub fn reader(&self) -> Reader {
        Reader { group: self.group.clone() }
    }

    /// A writer, which has to [start](Writer::start).
    #[must_use]
    pub fn writer(&self) -> Writer {
        let process = ProposerProcess::new(Writing::new(self.group.quorum), self.group.clone(), Vec::new());
        Writer { pid: self.group.own.0.node().spawn(process), own: self.group.own.clone() }
    }

    /// Ends the replica; the future is ready when its directory is free again.
    #[must_use = "the directory is in use until the future is ready"]
    pub fn stop(&self) -> Future<()> {
        self.group.own.stop();
        self.group.own.0.wait()
    }
}

/// Reads the own replica of a log.
#[derive(Clone, Debug)]
pub struct Reader {
    group: Group,
}

impl Reader {
    fn standing(&self) -> Future<Standing> {
        let own = self.group.own.clone();
        self.group.own.voting().and_then(move |()| own.standing())
    }

    /// The first position that was not truncated.
    #[must_use]
    pub fn beginning(&self) -> Future<u64> {
        self.standing().then(|standing| standing.begin)
    }

    /// The last position that this replica has.
    #[must_use]
    pub fn ending(&self) -> Future<u64> {
        self.standing().then(|standing| standing.end)
    }

    /// The entries from one position to another, both included. It fails when the replica does not know yet what was
    /// agreed on there, or the log has no such positions any more.
    #[must_use]
    pub fn read(&self, from: u64, to: u64) -> Future<Vec<Entry>> {
        let own = self.group.own.clone();
        self.group.own.voting().and_then(move |()| own.read(from..=to))
    }

    /// Has this replica learn what the others know, and says up to which position it may be read now.
    ///
    /// The writer, wherever it is, goes on undisturbed. For that the last position of the log is left out: it can be
    /// had once there is a later one. Fails for a log that has no other, and on a replica that does not
    /// [vote](Log::recovered) yet.
    #[must_use]
    pub fn catchup(&self) -> Future<u64> {
        let group = self.group.clone();
        self.group.own.standing().and_then(move |standing| {
            if standing.status != Status::Voting {
                return Future::failed("the replica does not vote yet: it has to recover first");
            }
            let (done, caught_up) = Promise::pair();
            let mut begin = Vec::new();
            let follower = Follower::new(group.quorum, standing.promised, &mut begin);
            let node = group.own.0.node().clone();
            let following =
                ProposerProcess::new(Following { follower, done: Some(done) }, group.clone(), begin);
            node.spawn(following);
            group.own.explain(caught_up)
        })
    }
}

/// Writes a log, as long as no other writer has started since, on whatever machine.
///
/// Every operation ends with `None` when another one has: then this one has to [start](Self::start) again, which in
/// turn ends the other's time. What an operation wanted to write is in the log then, or is not, or gets into it
/// later. Operations are done in the order in which they come. They wait as long as there is no quorum.
#[derive(Debug)]
pub struct Writer {
    pid: Pid<ProposerProcess<Writing>>,
    own: Own,
}

/// Gives an order to a writer's process.
fn give(pid: &Pid<ProposerProcess<Writing>>, order: Order) -> Future<Option<u64>> {
    pid.ask_future(move |process, cx| {
        let (promise, future) = Promise::pair();
        process.proposer.order(order, promise);
        process.perform(cx, Vec::new());
        future
    })
}

impl Writer {
    fn order(&self, order: Order) -> Future<Option<u64>> {
        self.own.explain(give(&self.pid, order))
    }

    /// Becomes the only writer, and learns all that was written before. Returns the last position, or `None` when
    /// another writer was quicker, after a moment that differs from writer to writer: one can try again.
    #[must_use]
    pub fn start(&self) -> Future<Option<u64>> {
        let (own, pid) = (self.own.clone(), self.pid.clone());
        let promised = self.own.voting().and_then(move |()| own.standing());
        let elected =
            promised.and_then(move |standing| give(&pid, Order::Elect { promised: standing.promised }));
        let node = self.own.0.node().clone();
        let upid = self.pid.upid().clone();
        let elected = elected.and_then(move |last| match last {
            // Who tries again at once would only get into the other's way again.
            None => node.clock().sleep(pause(&node, &upid)).then(|()| None),
            last => Future::ready(last),
        });
        self.own.explain(elected)
    }

    /// Appends an entry; returns its position once a quorum has it on disk. Fails for more than 1 GiB, and the writer
    /// stays what it was.
    #[must_use]
    pub fn append(&self, data: impl Into<Bytes>) -> Future<Option<u64>> {
        /// A record on disk tells its length in 32 bits.
        const ENTRY_BYTES_MAX: usize = 1 << 30;
        let data = data.into();
        if data.len() > ENTRY_BYTES_MAX {
            let length = data.len();
            return Future::failed(format!(
                "the data of an entry has {length} bytes, and may have {ENTRY_BYTES_MAX}"
            ));
        }
        self.order(Order::Write(Value::Append(data)))
    }

    /// Removes all positions before this one; returns the position that says so.
    #[must_use]
    pub fn truncate(&self, to: u64) -> Future<Option<u64>> {
        self.order(Order::Write(Value::Truncate { to }))
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.pid.terminate_after_queued();
    }
}
