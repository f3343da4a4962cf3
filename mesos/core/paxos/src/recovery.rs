//! Recovery of a non-voting replica, and catch-up of a follower.

use std::collections::BTreeMap;

use stout::interval::IntervalSet;

use crate::{CatchUp, Effect, Metadata, Request, Response, Status};

/// The replica statuses received in the current round.
#[derive(Clone, Debug)]
struct StatusPoll<R> {
    quorum: usize,
    responses: BTreeMap<R, (Status, Option<(u64, u64)>)>,
}

impl<R: Ord> StatusPoll<R> {
    fn new(quorum: usize) -> Self {
        Self { quorum, responses: BTreeMap::new() }
    }

    fn count(&self, statuses: &[Status]) -> usize {
        self.responses.values().filter(|(status, _)| statuses.contains(status)).count()
    }

    /// Returns the lowest first position and the highest last position, once a quorum is voting.
    fn range(&self) -> Option<(u64, u64)> {
        if self.count(&[Status::Voting]) < self.quorum {
            return None;
        }
        let ranges = self.responses.values().filter_map(|(_, range)| *range);
        ranges.reduce(|(begin, end), (first, last)| (begin.min(first), end.max(last)))
    }
}

/// The procedure that makes a non-voting replica a voter. Either the replica catches up on all chosen values
/// from the others, or all replicas are empty and initialize together.
///
/// A replica that has lost its disk has also lost its promises. It adopts the promises of the others instead,
/// so that it cannot vote for a coordinator that an earlier election excluded.
///
/// This assumes that every proposer [retries](crate::Coordinator::retry), and so restarts its count, before
/// such a replica votes again. Otherwise a vote that the replica has forgotten could be counted.
#[derive(Clone, Debug)]
pub struct Recovery<R> {
    quorum: usize,
    auto_initialize: bool,
    status: Status,
    stage: Stage<R>,
}

#[derive(Clone, Debug)]
enum Stage<R> {
    Asking(StatusPoll<R>),
    Promises { range: (u64, u64), promises: BTreeMap<R, u64> },
    FindingMissing { range: (u64, u64), promised: u64 },
    CatchingUp { promised: u64, catch_up: CatchUp<R> },
    Voting,
}

impl<R: Ord + Clone> Recovery<R> {
    /// Starts recovery for a replica with the given status. The group has `2 * quorum - 1` replicas.
    pub fn new(quorum: usize, auto_initialize: bool, status: Status, out: &mut Vec<Effect>) -> Self {
        let mut recovery = Self { quorum, auto_initialize, status, stage: Stage::Voting };
        if status != Status::Voting {
            recovery.retry(out);
        }
        recovery
    }

    /// Returns whether the replica is voting.
    #[must_use]
    pub fn is_done(&self) -> bool {
        matches!(self.stage, Stage::Voting)
    }

    /// Returns whether all replicas are present and empty while automatic initialization is disabled.
    #[must_use]
    pub fn needs_initialization(&self) -> bool {
        let Stage::Asking(poll) = &self.stage else { return false };
        !self.auto_initialize && poll.count(&[Status::Empty]) >= self.group()
    }

    fn group(&self) -> usize {
        (2 * self.quorum).saturating_sub(1)
    }

    /// Handles the local replica's missing positions, as [requested](Effect::FindMissing).
    pub fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) {
        let Stage::FindingMissing { range: (begin, _), promised } = self.stage else { return };
        let catch_up = CatchUp::new(self.quorum, promised.saturating_add(1), missing, begin, out);
        self.caught_up(promised, catch_up, out);
    }

    /// Handles a replica's response.
    pub fn receive(&mut self, from: R, response: Response, out: &mut Vec<Effect>) {
        match (&mut self.stage, response) {
            (Stage::Asking(poll), Response::Status { status, range }) => {
                poll.responses.insert(from, (status, range));
                self.decide(out);
            }
            (Stage::Promises { range, promises }, Response::PromiseRefused { promised }) => {
                promises.insert(from, promised);
                if promises.len() >= self.quorum {
                    let (range, promised) = (*range, promises.values().copied().max().unwrap_or(0));
                    self.stage = Stage::FindingMissing { range, promised };
                    out.push(Effect::FindMissing { to: range.1 });
                }
            }
            (Stage::CatchingUp { promised, catch_up }, response) => {
                catch_up.receive(from, response, out);
                if catch_up.is_done() {
                    let promised = *promised;
                    self.vote(promised, out);
                }
            }
            _ => {}
        }
    }

    /// Resumes after a [pause](Effect::Pause), or retries after a response timeout or an inconclusive round.
    pub fn retry(&mut self, out: &mut Vec<Effect>) {
        match &mut self.stage {
            Stage::Voting if self.status == Status::Voting => {}
            Stage::Voting | Stage::Asking(_) => {
                self.stage = Stage::Asking(StatusPoll::new(self.quorum));
                out.push(Effect::Ask(Request::Recover));
            }
            Stage::Promises { .. } => out.push(ask_for_promise()),
            Stage::FindingMissing { range, .. } => out.push(Effect::FindMissing { to: range.1 }),
            Stage::CatchingUp { catch_up, .. } => catch_up.retry(out),
        }
    }

    fn decide(&mut self, out: &mut Vec<Effect>) {
        let Stage::Asking(poll) = &self.stage else { return };
        if let Some(range) = poll.range() {
            self.update(Status::Recovering, 0, out);
            self.stage = Stage::Promises { range, promises: BTreeMap::new() };
            out.push(ask_for_promise());
        } else if self.auto_initialize {
            // Initialization has two steps, so that no replica votes before all have reported that they are
            // empty. A voting replica has seen that report from all, so its response alone suffices for the
            // second step: a third replica may have been lost by then, along with its disk. Any value that
            // the lost replica helped to choose is known to the voting one, because a replica that takes this
            // step has never voted.
            let all = self.group();
            if self.status == Status::Empty && poll.count(&[Status::Empty, Status::Starting]) >= all {
                self.update(Status::Starting, 0, out);
                self.retry(out);
            } else if self.status == Status::Starting
                && (poll.count(&[Status::Voting]) > 0 || poll.count(&[Status::Starting]) >= all)
            {
                self.vote(0, out);
            }
        }
    }

    fn caught_up(&mut self, promised: u64, catch_up: CatchUp<R>, out: &mut Vec<Effect>) {
        if catch_up.is_done() {
            self.vote(promised, out);
        } else {
            self.stage = Stage::CatchingUp { promised, catch_up };
        }
    }

    fn vote(&mut self, promised: u64, out: &mut Vec<Effect>) {
        self.update(Status::Voting, promised, out);
        self.stage = Stage::Voting;
    }

    fn update(&mut self, status: Status, promised: u64, out: &mut Vec<Effect>) {
        self.status = status;
        out.push(Effect::Update(Metadata { status, promised }));
    }
}

/// Returns a request that every replica rejects. Each voting replica reports its promise in the rejection.
fn ask_for_promise() -> Effect {
    Effect::Ask(Request::Promise { proposal: 0, position: Some(u64::MAX) })
}

/// Catch-up for a voting replica that is not the leader.
///
/// The highest position of any replica is skipped: the coordinator may be writing it, and requesting a
/// promise for it would demote the coordinator.
#[derive(Clone, Debug)]
pub struct Follower<R> {
    quorum: usize,
    promised: u64,
    stage: Following<R>,
}

#[derive(Clone, Debug)]
enum Following<R> {
    Asking(StatusPoll<R>),
    FindingMissing {
        begin: u64,
        end: u64,
    },
    CatchingUp {
        end: u64,
        catch_up: CatchUp<R>,
    },
    Done {
        end: u64,
    },
    /// The log has at most one position.
    Empty,
}

/// The result of a follower's catch-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Followed {
    /// The replica has all positions up to this one.
    Through(u64),
    /// No position can be learned without disturbing the coordinator.
    Nothing,
}

impl<R: Ord + Clone> Follower<R> {
    /// Starts the catch-up. `promised` is the local replica's promise.
    pub fn new(quorum: usize, promised: u64, out: &mut Vec<Effect>) -> Self {
        out.push(Effect::Ask(Request::Recover));
        Self { quorum, promised, stage: Following::Asking(StatusPoll::new(quorum)) }
    }

    /// Returns the result, or `None` if the catch-up is still in progress.
    #[must_use]
    pub fn outcome(&self) -> Option<Followed> {
        match self.stage {
            Following::Done { end } => Some(Followed::Through(end)),
            Following::Empty => Some(Followed::Nothing),
            _ => None,
        }
    }

    /// Handles the local replica's missing positions, as [requested](Effect::FindMissing).
    pub fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) {
        let Following::FindingMissing { begin, end } = self.stage else { return };
        let catch_up = CatchUp::new(self.quorum, self.promised.saturating_add(1), missing, begin, out);
        self.stage = if catch_up.is_done() {
            Following::Done { end }
        } else {
            Following::CatchingUp { end, catch_up }
        };
    }

    /// Handles a replica's response.
    pub fn receive(&mut self, from: R, response: Response, out: &mut Vec<Effect>) {
        match &mut self.stage {
            Following::Asking(poll) => {
                let Response::Status { status, range } = response else { return };
                poll.responses.insert(from, (status, range));
                let Some((begin, last)) = poll.range() else { return };
                self.stage = match last.checked_sub(1) {
                    Some(end) if end >= begin => {
                        out.push(Effect::FindMissing { to: end });
                        Following::FindingMissing { begin, end }
                    }
                    _ => Following::Empty,
                };
            }
            Following::CatchingUp { end, catch_up } => {
                let end = *end;
                catch_up.receive(from, response, out);
                if catch_up.is_done() {
                    self.stage = Following::Done { end };
                }
            }
            Following::FindingMissing { .. } | Following::Done { .. } | Following::Empty => {}
        }
    }

    /// Resumes after a [pause](Effect::Pause), or retries after a response timeout.
    pub fn retry(&mut self, out: &mut Vec<Effect>) {
        match &mut self.stage {
            Following::Asking(poll) => {
                poll.responses.clear();
                out.push(Effect::Ask(Request::Recover));
            }
            Following::FindingMissing { end, .. } => out.push(Effect::FindMissing { to: *end }),
            Following::CatchingUp { catch_up, .. } => catch_up.retry(out),
            Following::Done { .. } | Following::Empty => {}
        }
    }
}
