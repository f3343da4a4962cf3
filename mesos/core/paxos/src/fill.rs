//! One Paxos instance that determines the value of a position, or fills it with a no-op if none was written.

use crate::votes::Votes;
use crate::{Action, Effect, Performed, Request, Response, Value};

/// The state of a position that is being filled.
#[derive(Clone, Debug)]
pub(crate) struct Fill<R> {
    quorum: usize,
    position: u64,
    proposal: u64,
    stage: Stage<R>,
}

#[derive(Clone, Debug)]
enum Stage<R> {
    Promising { votes: Votes<R>, found: Option<Performed> },
    Writing { votes: Votes<R>, value: Value },
    Pausing,
}

/// The final value of a position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Filled {
    pub(crate) action: Action,
    /// Whether this round chose the value, rather than finding it already learned by a replica.
    pub(crate) new: bool,
}

impl<R: Ord + Clone> Fill<R> {
    pub(crate) fn new(quorum: usize, position: u64, proposal: u64, out: &mut Vec<Effect>) -> Self {
        let mut fill = Self { quorum, position, proposal, stage: Stage::Pausing };
        fill.propose(out);
        fill
    }

    pub(crate) fn proposal(&self) -> u64 {
        self.proposal
    }

    /// Restarts with a higher proposal, after a pause or a response timeout.
    pub(crate) fn retry(&mut self, out: &mut Vec<Effect>) {
        self.proposal = self.proposal.saturating_add(1);
        self.propose(out);
    }

    fn propose(&mut self, out: &mut Vec<Effect>) {
        self.stage = Stage::Promising { votes: Votes::new(self.quorum), found: None };
        out.push(Effect::Ask(Request::Promise { proposal: self.proposal, position: Some(self.position) }));
    }

    pub(crate) fn receive(&mut self, from: R, response: Response, out: &mut Vec<Effect>) -> Option<Filled> {
        match response {
            Response::Promised { position, action: Some(action), .. }
                if position == self.position && action.is_learned() =>
            {
                return Some(Filled { action: Action { position, ..action }, new: false });
            }
            Response::Promised { proposal, position, action }
                if (proposal, position) == (self.proposal, self.position) =>
            {
                self.promised(from, action, out);
            }
            Response::Written { proposal, position }
                if (proposal, position) == (self.proposal, self.position) =>
            {
                return self.written(from);
            }
            Response::PromiseRefused { promised } if promised >= self.proposal => self.refused(promised, out),
            Response::WriteRefused { promised, position }
                if promised > self.proposal && position == self.position =>
            {
                self.refused(promised, out);
            }
            Response::PromiseIgnored => {
                if let Stage::Promising { votes, .. } = &mut self.stage
                    && votes.ignore(from)
                {
                    self.refused(self.proposal, out);
                }
            }
            Response::WriteIgnored { position } if position == self.position => {
                if let Stage::Writing { votes, .. } = &mut self.stage
                    && votes.ignore(from)
                {
                    self.refused(self.proposal, out);
                }
            }
            // Stale responses from earlier rounds.
            Response::Promised { .. }
            | Response::PromiseRefused { .. }
            | Response::Written { .. }
            | Response::WriteRefused { .. }
            | Response::WriteIgnored { .. }
            | Response::Status { .. } => {}
        }
        None
    }

    fn promised(&mut self, from: R, action: Option<Action>, out: &mut Vec<Effect>) {
        let Stage::Promising { votes, found } = &mut self.stage else { return };
        // Only the value with the highest proposal can have been accepted by a quorum.
        if let Some(performed) = action.and_then(|action| action.performed)
            && found.as_ref().is_none_or(|best| best.proposal < performed.proposal)
        {
            *found = Some(performed);
        }
        if votes.accept(from) {
            let value = found.take().map_or(Value::Nop { tombstone: false }, |performed| performed.value);
            let (proposal, position) = (self.proposal, self.position);
            out.push(Effect::Ask(Request::Write { proposal, position, value: value.clone() }));
            self.stage = Stage::Writing { votes: Votes::new(self.quorum), value };
        }
    }

    fn written(&mut self, from: R) -> Option<Filled> {
        let Stage::Writing { votes, value } = &mut self.stage else { return None };
        votes.accept(from).then(|| Filled {
            action: Action::learned(self.position, self.proposal, value.clone()),
            new: true,
        })
    }

    fn refused(&mut self, promised: u64, out: &mut Vec<Effect>) {
        self.proposal = self.proposal.max(promised);
        if !matches!(self.stage, Stage::Pausing) {
            self.stage = Stage::Pausing;
            out.push(Effect::Pause);
        }
    }
}
