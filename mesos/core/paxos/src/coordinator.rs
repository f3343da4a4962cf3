//! The coordinator: the elected writer of the log.

use stout::interval::IntervalSet;

use crate::votes::Votes;
use crate::{Action, CatchUp, Effect, Request, Response, Value};

/// A proposer that writes consecutive log positions until another coordinator is elected.
///
/// The caller must perform its effects in order and pass responses to [`receive`](Self::receive).
#[derive(Clone, Debug)]
pub struct Coordinator<R> {
    quorum: usize,
    proposal: u64,
    stage: Stage<R>,
}

#[derive(Clone, Debug)]
enum Stage<R> {
    Idle,
    Electing {
        votes: Votes<R>,
        last: u64,
    },
    /// A quorum has promised. Waiting for the local replica's missing positions.
    FindingMissing {
        last: u64,
    },
    CatchingUp {
        last: u64,
        catch_up: CatchUp<R>,
    },
    Elected {
        last: u64,
    },
    Writing {
        position: u64,
        value: Value,
        votes: Votes<R>,
    },
}

/// The result of an election or a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The coordinator is elected and has all positions up to `last`.
    Elected {
        /// The last position.
        last: u64,
    },
    /// Another proposer has a higher proposal, or too few replicas are voting. The election can be retried.
    NotElected,
    /// A quorum has stored the value durably.
    Written {
        /// The position of the value.
        position: u64,
    },
    /// Another coordinator was elected. The value may be in the log already, or may still be added to it.
    /// This coordinator cannot write until it is elected again.
    Demoted,
}

/// The reason that a coordinator rejects an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Refused {
    /// Another operation is in progress.
    #[error("the coordinator is busy with another operation")]
    Busy,
    /// The coordinator must be elected first.
    #[error("the coordinator is not elected")]
    NotElected,
    /// A truncation must keep at least its own position.
    #[error("cannot truncate the log to position {to}: the last position is {last}")]
    BeyondEnd {
        /// The requested first position.
        to: u64,
        /// The last position.
        last: u64,
    },
}

impl<R: Ord + Clone> Coordinator<R> {
    /// Creates an unelected coordinator. `quorum` must be a majority of all replicas.
    #[must_use]
    pub fn new(quorum: usize) -> Self {
        Self { quorum, proposal: 0, stage: Stage::Idle }
    }

    /// Starts an election. `promised` is the local replica's promise. If the coordinator is already elected,
    /// returns that outcome without a new election.
    ///
    /// # Errors
    ///
    /// Returns [`Refused::Busy`] while another operation is in progress.
    pub fn elect(&mut self, promised: u64, out: &mut Vec<Effect>) -> Result<Option<Outcome>, Refused> {
        match self.stage {
            Stage::Elected { last } => return Ok(Some(Outcome::Elected { last })),
            Stage::Idle => {}
            _ => return Err(Refused::Busy),
        }
        self.proposal = self.proposal.max(promised);
        self.propose(out);
        Ok(None)
    }

    fn propose(&mut self, out: &mut Vec<Effect>) {
        self.proposal = self.proposal.saturating_add(1);
        self.stage = Stage::Electing { votes: Votes::new(self.quorum), last: 0 };
        out.push(Effect::Ask(Request::Promise { proposal: self.proposal, position: None }));
    }

    /// Writes a value to the next position.
    ///
    /// # Errors
    ///
    /// Fails if the coordinator is not elected, another operation is in progress, or the value truncates
    /// beyond the end of the log.
    pub fn write(&mut self, value: Value, out: &mut Vec<Effect>) -> Result<(), Refused> {
        let last = match self.stage {
            Stage::Elected { last } => last,
            Stage::Idle => return Err(Refused::NotElected),
            _ => return Err(Refused::Busy),
        };
        if let Value::Truncate { to } = value
            && to > last.saturating_add(1)
        {
            return Err(Refused::BeyondEnd { to, last });
        }
        let position = last.saturating_add(1);
        let proposal = self.proposal;
        out.push(Effect::Ask(Request::Write { proposal, position, value: value.clone() }));
        self.stage = Stage::Writing { position, value, votes: Votes::new(self.quorum) };
        Ok(())
    }

    /// Handles the local replica's missing positions, as [requested](Effect::FindMissing).
    pub fn missing(&mut self, missing: IntervalSet, out: &mut Vec<Effect>) -> Option<Outcome> {
        let Stage::FindingMissing { last } = self.stage else { return None };
        // The promise for a position may be as high as this coordinator's proposal.
        let catch_up = CatchUp::new(self.quorum, self.proposal.saturating_add(1), missing, 0, out);
        self.caught_up(last, catch_up)
    }

    /// Handles a replica's response.
    pub fn receive(&mut self, from: R, response: Response, out: &mut Vec<Effect>) -> Option<Outcome> {
        match &mut self.stage {
            Stage::Electing { votes, last } => match response {
                Response::Promised { proposal, position, action: None } if proposal == self.proposal => {
                    *last = (*last).max(position);
                    if votes.accept(from) {
                        let last = *last;
                        self.stage = Stage::FindingMissing { last };
                        out.push(Effect::FindMissing { to: last });
                    }
                    None
                }
                // A replica that has already promised rejects a duplicate of the request. That is not a lost
                // election.
                Response::PromiseRefused { promised }
                    if promised > self.proposal
                        || (promised == self.proposal && !votes.has_accepted(&from)) =>
                {
                    self.proposal = promised;
                    self.give_up(Outcome::NotElected)
                }
                Response::PromiseIgnored if votes.ignore(from) => self.give_up(Outcome::NotElected),
                _ => None,
            },
            Stage::CatchingUp { last, catch_up } => {
                let last = *last;
                catch_up.receive(from, response, out);
                if catch_up.is_done() { self.elected(last) } else { None }
            }
            Stage::Writing { position, value, votes } => match response {
                Response::Written { proposal, position: at }
                    if (proposal, at) == (self.proposal, *position) =>
                {
                    if !votes.accept(from) {
                        return None;
                    }
                    let (position, value) = (*position, value.clone());
                    let action = Action::learned(position, proposal, value);
                    out.push(Effect::Learn { action, everywhere: true });
                    self.stage = Stage::Elected { last: position };
                    Some(Outcome::Written { position })
                }
                Response::WriteRefused { promised, position: at }
                    if at == *position && promised > self.proposal =>
                {
                    self.proposal = promised;
                    self.give_up(Outcome::Demoted)
                }
                Response::WriteIgnored { position: at } if at == *position && votes.ignore(from) => {
                    self.give_up(Outcome::Demoted)
                }
                _ => None,
            },
            Stage::Idle | Stage::FindingMissing { .. } | Stage::Elected { .. } => None,
        }
    }

    /// Resends the outstanding request, because messages may have been lost or replicas restarted.
    pub fn retry(&mut self, out: &mut Vec<Effect>) {
        let proposal = self.proposal;
        match &mut self.stage {
            // Replicas that promised this proposal would now reject it, so use a higher one.
            Stage::Electing { .. } => self.propose(out),
            Stage::FindingMissing { last } => out.push(Effect::FindMissing { to: *last }),
            Stage::CatchingUp { catch_up, .. } => catch_up.retry(out),
            Stage::Writing { position, value, votes } => {
                // A replica may have lost its disk since it responded.
                *votes = Votes::new(self.quorum);
                let (position, value) = (*position, value.clone());
                out.push(Effect::Ask(Request::Write { proposal, position, value }));
            }
            Stage::Idle | Stage::Elected { .. } => {}
        }
    }

    /// Cancels the current operation and returns to the unelected state.
    pub fn reset(&mut self) {
        self.stage = Stage::Idle;
    }

    fn caught_up(&mut self, last: u64, catch_up: CatchUp<R>) -> Option<Outcome> {
        if catch_up.is_done() {
            return self.elected(last);
        }
        self.stage = Stage::CatchingUp { last, catch_up };
        None
    }

    fn elected(&mut self, last: u64) -> Option<Outcome> {
        self.stage = Stage::Elected { last };
        Some(Outcome::Elected { last })
    }

    fn give_up(&mut self, outcome: Outcome) -> Option<Outcome> {
        self.stage = Stage::Idle;
        Some(outcome)
    }
}
