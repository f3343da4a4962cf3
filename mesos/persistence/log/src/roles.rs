//! The proposer roles: recovery, follower catch-up and writing.

use std::collections::VecDeque;

use libprocess::{Promise, Upid};
use mesos_paxos::{Coordinator, Effect, Followed, Follower, Outcome, Recovery, Refused, Response, Value};
use stout::interval::IntervalSet;
use tracing::{info, warn};

use crate::proposer::{Next, Proposer};

/// The proposer that recovers the local replica so that it can vote.
pub(crate) struct Recovering {
    pub(crate) recovery: Recovery<Upid>,
    pub(crate) warned: bool,
}

impl Proposer for Recovering {
    fn receive(&mut self, from: Upid, response: Response, out: &mut Vec<Effect>) {
        self.recovery.receive(from, response, out);
        if self.recovery.needs_initialization() && !self.warned {
            self.warned = true;
            warn!(
                "all replicas are empty and automatic initialization is disabled; run 'mesos log \
                 initialize' for each replica"
            );
        }
    }

    fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) {
        self.recovery.missing(missing, out);
    }

    fn retry(&mut self, out: &mut Vec<Effect>) {
        self.recovery.retry(out);
    }

    fn settle(&mut self, _out: &mut Vec<Effect>) -> Next {
        if self.recovery.is_done() { Next::End } else { Next::Wait }
    }
}

/// The proposer that catches the local replica up for a reader.
pub(crate) struct Following {
    pub(crate) follower: Follower<Upid>,
    pub(crate) done: Option<Promise<u64>>,
}

impl Proposer for Following {
    fn receive(&mut self, from: Upid, response: Response, out: &mut Vec<Effect>) {
        self.follower.receive(from, response, out);
    }

    fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) {
        self.follower.missing(missing, out);
    }

    fn retry(&mut self, out: &mut Vec<Effect>) {
        self.follower.retry(out);
    }

    fn settle(&mut self, _out: &mut Vec<Effect>) -> Next {
        let Some(followed) = self.follower.outcome() else {
            let wanted = self.done.as_ref().is_some_and(Promise::is_wanted);
            return if wanted { Next::Wait } else { Next::End };
        };
        if let Some(done) = self.done.take() {
            match followed {
                Followed::Through(end) => done.set(end),
                Followed::Nothing => {
                    done.fail("nothing to catch up on yet: the log has at most one position");
                }
            }
        }
        Next::End
    }
}

/// An operation submitted to a writer.
pub(crate) enum Operation {
    /// Runs an election with a proposal above the local replica's promise.
    Elect {
        promised: u64,
    },
    Write(Value),
}

/// The written position, or `None` if another writer is active.
pub(crate) type WrittenPosition = Option<u64>;

/// The proposer that runs a writer's operations in order.
pub(crate) struct Writing {
    coordinator: Coordinator<Upid>,
    queue: VecDeque<(Operation, Promise<WrittenPosition>)>,
    /// The promise of the operation in progress.
    current: Option<Promise<WrittenPosition>>,
    outcome: Option<Outcome>,
}

impl Writing {
    pub(crate) fn new(quorum: usize) -> Self {
        let coordinator = Coordinator::new(quorum);
        Self { coordinator, queue: VecDeque::new(), current: None, outcome: None }
    }

    /// Queues an operation. To start it, the process then calls `perform` with no effects.
    pub(crate) fn enqueue(&mut self, operation: Operation, promise: Promise<WrittenPosition>) {
        self.queue.push_back((operation, promise));
    }

    fn begin(&mut self, operation: Operation, promise: Promise<WrittenPosition>, out: &mut Vec<Effect>) {
        let begun = match operation {
            Operation::Elect { promised } => self.coordinator.elect(promised, out),
            Operation::Write(value) => self.coordinator.write(value, out).map(|()| None),
        };
        match begun {
            // Already elected, so no response will follow.
            Ok(Some(Outcome::Elected { last })) => promise.set(Some(last)),
            Ok(outcome) => (self.outcome, self.current) = (outcome, Some(promise)),
            Err(Refused::NotElected) => promise.set(None),
            Err(refused) => promise.fail(refused.to_string()),
        }
    }
}

impl Proposer for Writing {
    fn receive(&mut self, from: Upid, response: Response, out: &mut Vec<Effect>) {
        self.outcome = self.coordinator.receive(from, response, out).or(self.outcome);
    }

    fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) {
        self.outcome = self.coordinator.missing(missing, out).or(self.outcome);
    }

    fn retry(&mut self, out: &mut Vec<Effect>) {
        self.coordinator.retry(out);
    }

    fn settle(&mut self, out: &mut Vec<Effect>) -> Next {
        if let Some(outcome) = self.outcome.take()
            && let Some(promise) = self.current.take()
        {
            match outcome {
                Outcome::Elected { last: position } | Outcome::Written { position } => {
                    promise.set(Some(position));
                }
                Outcome::NotElected => promise.set(None),
                Outcome::Demoted => {
                    info!("another coordinator was elected");
                    promise.set(None);
                }
            }
        }
        while self.current.is_none() {
            let Some((operation, promise)) = self.queue.pop_front() else { return Next::Idle };
            self.begin(operation, promise, out);
        }
        Next::Wait
    }
}
