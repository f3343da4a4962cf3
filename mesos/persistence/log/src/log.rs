//! The public API: the log, its readers and its writers.

use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use libprocess::{Future, Node, Pid, Promise, Upid};
use mesos_paxos::{Follower, Recovery, Status, Value};
use stout::fs::reserve::Reserve;

use crate::location::Location;
use crate::proposer::{Group, ProposerProcess, pause};
use crate::replica::{LocalReplica, ReplicaProcess, ReplicaState};
use crate::roles::{Following, Operation, Recovering, Writing};
use crate::stall::{DiskTimer, Stall};
use crate::{Network, Options};

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The entry's position. Positions increase, but not every position has an entry.
    pub position: u64,
    /// The appended data.
    pub data: Bytes,
}

/// A handle to the local replica of a log, and through it to its peers.
///
/// Clones refer to the same replica. It runs until its node shuts down or it is [stopped](Self::stop).
#[derive(Clone, Debug)]
pub struct Log {
    group: Group,
    location: Location,
}

impl Log {
    /// Starts a replica as the process `log-replica(N)` on `node`.
    ///
    /// The replica restores its store before it votes, and catches up from its peers if the store is lost or
    /// corrupt. Reads and writes wait for this recovery. If the disk is unusable, they fail with the cause.
    pub fn start(node: &Node, location: impl Into<Location>, network: Network, options: Options) -> Self {
        let Options { quorum, auto_initialize, .. } = options;
        let location = location.into();
        let timer = DiskTimer::new(node.clock().clone(), location.describe(), quorum <= 1);
        let replica = ReplicaProcess::new(location.clone(), timer.clone(), network.clone(), options);
        let group = Group { own: LocalReplica(node.spawn(replica)), network, quorum: quorum.max(1), timer };
        group.network.serve(group.own.upid().clone(), group.quorum);
        let (node, recovering) = (node.clone(), group.clone());
        group.own.state().on_any(move |state| match state.map(|state| state.status) {
            Ok(Status::Voting) | Err(_) => {}
            Ok(status) => {
                let mut begin = Vec::new();
                let recovery = Recovery::new(recovering.quorum, auto_initialize, status, &mut begin);
                let proposer = Recovering { recovery, warned: false };
                node.spawn(ProposerProcess::new(proposer, recovering, begin));
            }
        });
        Self { group, location }
    }

    /// Completes once the replica has recovered and is voting.
    #[must_use = "the result indicates whether the log is usable"]
    pub fn recovered(&self) -> Future<()> {
        self.group.own.voting()
    }

    /// Completes with the cause when a disk failure takes the replica out of service. The replica must then
    /// be restarted.
    #[must_use]
    pub fn failed(&self) -> Future<String> {
        self.group.own.failed()
    }

    /// Returns the replica's directory if its disk is full, so that it lives on a [`Reserve`]. This does not block.
    #[must_use]
    pub fn full_disk(&self) -> Option<&Path> {
        self.location.directory().filter(|directory| Reserve::of(directory).is_some_and(|it| it.is_in_use()))
    }

    /// Returns the stall of the local disk, if it is stalled or was less than `period` ago. A caller whose operation
    /// has timed out after `period` can thus tell that from a missing quorum. This does not block.
    #[must_use]
    pub fn stall_within(&self, period: Duration) -> Option<Stall> {
        self.group.timer.stall_within(period)
    }

    /// Returns the replica's PID, which its peers need in their [`Network`].
    #[must_use]
    pub fn upid(&self) -> &Upid {
        self.group.own.upid()
    }

    /// Returns a reader for the local replica.
    #[must_use]
    pub fn reader(&self) -> Reader {
        Reader { group: self.group.clone() }
    }

    /// Returns a new writer, which must be [started](Writer::start) before it can write.
    #[must_use]
    pub fn writer(&self) -> Writer {
        let process = ProposerProcess::new(Writing::new(self.group.quorum), self.group.clone(), Vec::new());
        Writer { pid: self.group.own.0.node().spawn(process), own: self.group.own.clone() }
    }

    /// Stops the replica. The future completes when the directory is unlocked.
    #[must_use = "the directory is in use until the future is ready"]
    pub fn stop(&self) -> Future<()> {
        self.group.own.stop();
        self.group.own.0.wait()
    }
}

/// A reader for the local replica of a log.
#[derive(Clone, Debug)]
pub struct Reader {
    group: Group,
}

impl Reader {
    fn state(&self) -> Future<ReplicaState> {
        let own = self.group.own.clone();
        self.group.own.voting().and_then(move |()| own.state())
    }

    /// Returns the first position that is not truncated.
    #[must_use]
    pub fn beginning(&self) -> Future<u64> {
        self.state().then(|state| state.begin)
    }

    /// Returns this replica's last position.
    #[must_use]
    pub fn ending(&self) -> Future<u64> {
        self.state().then(|state| state.end)
    }

    /// Returns the entries from `from` to `to`, inclusive. Fails if the range is outside the log or contains
    /// positions that the replica has not learned yet.
    #[must_use]
    pub fn read(&self, from: u64, to: u64) -> Future<Vec<Entry>> {
        let own = self.group.own.clone();
        self.group.own.voting().and_then(move |()| own.read(from..=to))
    }

    /// Catches this replica up from its peers and returns the last readable position.
    ///
    /// To avoid disturbing the active writer, the last position of the log is skipped until a later one
    /// exists. Fails if the log has no other position, or if the replica is not [voting](Log::recovered) yet.
    #[must_use]
    pub fn catchup(&self) -> Future<u64> {
        let group = self.group.clone();
        self.group.own.state().and_then(move |state| {
            if state.status != Status::Voting {
                return Future::failed("cannot catch up: the replica is not voting until it has recovered");
            }
            let (done, caught_up) = Promise::pair();
            let mut begin = Vec::new();
            let follower = Follower::new(group.quorum, state.promised, &mut begin);
            let node = group.own.0.node().clone();
            let following =
                ProposerProcess::new(Following { follower, done: Some(done) }, group.clone(), begin);
            node.spawn(following);
            group.own.with_failure_reason(caught_up)
        })
    }
}

/// The writer of a log, valid until another writer starts on any machine.
///
/// Once another writer has started, every operation returns `None`. This writer must then
/// [start](Self::start) again, which demotes the other one. After `None`, the value may or may not be in the
/// log, and may still be added later. Operations run in the order of submission, and wait while there is no
/// quorum.
#[derive(Debug)]
pub struct Writer {
    pid: Pid<ProposerProcess<Writing>>,
    own: LocalReplica,
}

/// Submits an operation to a writer's process.
fn submit(pid: &Pid<ProposerProcess<Writing>>, operation: Operation) -> Future<Option<u64>> {
    pid.ask_future(move |process, cx| {
        let (promise, future) = Promise::pair();
        process.proposer.enqueue(operation, promise);
        process.perform(cx, Vec::new());
        future
    })
}

impl Writer {
    fn run(&self, operation: Operation) -> Future<Option<u64>> {
        self.own.with_failure_reason(submit(&self.pid, operation))
    }

    /// Runs an election to become the only writer, and learns all earlier writes. Returns the last position.
    /// If the election is lost, returns `None` after a randomized delay, and the caller can retry.
    #[must_use]
    pub fn start(&self) -> Future<Option<u64>> {
        let (own, pid) = (self.own.clone(), self.pid.clone());
        let promised = self.own.voting().and_then(move |()| own.state());
        let elected =
            promised.and_then(move |state| submit(&pid, Operation::Elect { promised: state.promised }));
        let node = self.own.0.node().clone();
        let upid = self.pid.upid().clone();
        let elected = elected.and_then(move |last| match last {
            // An immediate retry would conflict with the other writer again.
            None => node.clock().sleep(pause(&node, &upid)).then(|()| None),
            last => Future::ready(last),
        });
        self.own.with_failure_reason(elected)
    }

    /// Appends an entry and returns its position once a quorum has it on disk. An entry larger than 1 GiB is
    /// rejected, and the writer remains usable.
    #[must_use]
    pub fn append(&self, data: impl Into<Bytes>) -> Future<Option<u64>> {
        /// A record on disk has a 32-bit length field.
        const ENTRY_BYTES_MAX: usize = 1 << 30;
        let data = data.into();
        if data.len() > ENTRY_BYTES_MAX {
            let length = data.len();
            return Future::failed(format!(
                "log entry of {length} bytes exceeds the limit of {ENTRY_BYTES_MAX} bytes"
            ));
        }
        self.run(Operation::Write(Value::Append(data)))
    }

    /// Removes all positions before `to`, and returns the position of the truncation record.
    #[must_use]
    pub fn truncate(&self, to: u64) -> Future<Option<u64>> {
        self.run(Operation::Write(Value::Truncate { to }))
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.pid.terminate_after_queued();
    }
}
