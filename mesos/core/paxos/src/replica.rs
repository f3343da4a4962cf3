//! The acceptor and learner state of a replica.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use stout::interval::IntervalSet;

use crate::{Action, Metadata, Performed, Request, Response, Status, Value};

/// Read access to a replica's stored actions.
pub trait Actions {
    /// The error from reading an action.
    type Error;

    /// Returns the action [stored](Change::Action) at `position`, with all later changes applied.
    ///
    /// # Errors
    ///
    /// Fails if the action is missing or cannot be read.
    fn read(&self, position: u64) -> Result<Action, Self::Error>;
}

/// A change to a replica's durable state. Changes must be stored in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Replaces the metadata.
    Metadata(Metadata),
    /// Replaces the action at its position.
    Action(Action),
    /// Marks the action at a position as learned.
    Learned {
        /// The position.
        position: u64,
    },
    /// Discards the positions before `to`.
    Truncated {
        /// The first position to keep.
        to: u64,
    },
}

impl Change {
    /// Returns whether the change must be durable before the response is sent. A replica can recover all
    /// other changes.
    #[must_use]
    pub fn is_promise(&self) -> bool {
        match self {
            Self::Metadata(_) => true,
            Self::Action(action) => !action.is_learned(),
            Self::Learned { .. } | Self::Truncated { .. } => false,
        }
    }
}

/// A position that the replica has but has not learned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Unlearned {
    promised: u64,
    /// The proposal that wrote the position, if any.
    performed: Option<u64>,
}

/// A replica's promises and the set of positions that it has. The values are [stored separately](Actions).
///
/// Changes affect later requests immediately. A caller that fails to store them must therefore discard the
/// replica and restore it from storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replica {
    metadata: Metadata,
    begin: u64,
    end: u64,
    /// Positions between `begin` and `end` for which the replica has no action.
    holes: IntervalSet,
    unlearned: BTreeMap<u64, Unlearned>,
}

impl Default for Replica {
    /// Creates a new replica. Position 0 exists as a hole, which the first coordinator fills.
    fn default() -> Self {
        Self {
            metadata: Metadata::default(),
            begin: 0,
            end: 0,
            holes: IntervalSet::from(0..=0),
            unlearned: BTreeMap::new(),
        }
    }
}

impl Replica {
    /// Replays a stored change after a restart. Changes must be replayed in their original order, except that
    /// actions for different positions may be in any order.
    pub fn restore(&mut self, change: &Change) {
        match change {
            Change::Metadata(metadata) => self.metadata = *metadata,
            Change::Action(action) => self.note(action),
            Change::Learned { position } => drop(self.unlearned.remove(position)),
            Change::Truncated { to } => self.truncate(*to),
        }
    }

    /// Returns the replica's status.
    #[must_use]
    pub fn status(&self) -> Status {
        self.metadata.status
    }

    /// Returns the highest proposal promised for positions that the replica does not have.
    #[must_use]
    pub fn promised(&self) -> u64 {
        self.metadata.promised
    }

    /// Returns the first position that is not truncated.
    #[must_use]
    pub fn begin(&self) -> u64 {
        self.begin
    }

    /// Returns the replica's last position.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.end
    }

    /// Returns the positions in `range` that the replica has not learned.
    #[must_use]
    pub fn missing(&self, range: RangeInclusive<u64>) -> IntervalSet {
        let (first, last) = (self.begin.max(*range.start()), *range.end());
        if first > last {
            return IntervalSet::default();
        }
        let mut missing = &self.holes & &IntervalSet::from(first..=last);
        for position in self.unlearned.range(first..=last).map(|(position, _)| *position) {
            missing.insert(position..=position);
        }
        if last > self.end {
            missing.insert(first.max(self.end.saturating_add(1))..=last);
        }
        missing
    }

    /// Sets the status, and raises the promise to `promised` if that is higher.
    pub fn update(&mut self, status: Status, promised: u64) -> Change {
        self.metadata = Metadata { status, promised: self.metadata.promised.max(promised) };
        Change::Metadata(self.metadata)
    }

    /// Handles a request. The response, if any, may be sent only after the changes are stored.
    ///
    /// # Errors
    ///
    /// Fails if an action cannot be read. The replica is then unchanged.
    pub fn handle<A: Actions>(
        &mut self,
        request: Request,
        actions: &A,
        changes: &mut Vec<Change>,
    ) -> Result<Option<Response>, A::Error> {
        let votes = self.metadata.status == Status::Voting;
        match request {
            Request::Promise { .. } if !votes => Ok(Some(Response::PromiseIgnored)),
            Request::Promise { proposal, position: None } => Ok(Some(self.promise(proposal, changes))),
            Request::Promise { proposal, position: Some(position) } => {
                self.promise_position(proposal, position, actions, changes).map(Some)
            }
            Request::Write { position, .. } if !votes => Ok(Some(Response::WriteIgnored { position })),
            Request::Write { proposal, position, value } => {
                self.write(proposal, position, value, actions, changes)
            }
            Request::Learned(action) => {
                self.learn(action, changes);
                Ok(None)
            }
            Request::Recover => {
                let range = votes.then_some((self.begin, self.end));
                Ok(Some(Response::Status { status: self.metadata.status, range }))
            }
        }
    }

    fn promise(&mut self, proposal: u64, changes: &mut Vec<Change>) -> Response {
        let promised = self.metadata.promised;
        if proposal <= promised {
            return Response::PromiseRefused { promised };
        }
        self.metadata.promised = proposal;
        changes.push(Change::Metadata(self.metadata));
        Response::Promised { proposal, position: self.end, action: None }
    }

    fn promise_position<A: Actions>(
        &mut self,
        proposal: u64,
        position: u64,
        actions: &A,
        changes: &mut Vec<Change>,
    ) -> Result<Response, A::Error> {
        let respond = |action| Ok(Response::Promised { proposal, position, action });
        if position < self.begin {
            // The tombstone shows the proposer that there is nothing to fill.
            return respond(Some(Action::learned(position, proposal, Value::Nop { tombstone: true })));
        }
        if !self.has(position) {
            let promised = self.metadata.promised;
            if proposal <= promised {
                return Ok(Response::PromiseRefused { promised });
            }
            self.store(Action { position, promised: proposal, performed: None }, changes);
            return respond(None);
        }
        let Some(unlearned) = self.unlearned.get_mut(&position) else {
            // A learned value is final, regardless of the proposal.
            return respond(Some(actions.read(position)?));
        };
        if proposal <= unlearned.promised {
            return Ok(Response::PromiseRefused { promised: unlearned.promised });
        }
        let action = actions.read(position)?;
        unlearned.promised = proposal;
        changes.push(Change::Action(Action { promised: proposal, ..action.clone() }));
        respond(Some(action))
    }

    fn write<A: Actions>(
        &mut self,
        proposal: u64,
        position: u64,
        value: Value,
        actions: &A,
        changes: &mut Vec<Change>,
    ) -> Result<Option<Response>, A::Error> {
        if position < self.begin {
            // A coordinator that was demoted long ago has no other way to find out.
            let promised = self.metadata.promised;
            return Ok((proposal < promised).then_some(Response::WriteRefused { promised, position }));
        }
        let promised = match self.unlearned.get(&position) {
            Some(unlearned) if unlearned.promised == proposal && unlearned.performed == Some(proposal) => {
                // A retry after a lost response.
                return Ok(Some(Response::Written { proposal, position }));
            }
            Some(unlearned) => unlearned.promised,
            None if !self.has(position) => self.metadata.promised,
            None => {
                // A learned value is never overwritten, but a demoted coordinator must still get a rejection.
                let promised = actions.read(position)?.promised.max(self.metadata.promised);
                let late = Response::WriteRefused { promised, position };
                return Ok((proposal < promised).then_some(late));
            }
        };
        if proposal < promised {
            return Ok(Some(Response::WriteRefused { promised, position }));
        }
        let performed = Some(Performed { proposal, value, learned: false });
        self.store(Action { position, promised: proposal, performed }, changes);
        Ok(Some(Response::Written { proposal, position }))
    }

    fn learn(&mut self, action: Action, changes: &mut Vec<Change>) {
        let position = action.position;
        let Some(Performed { proposal, learned: true, .. }) = action.performed else { return };
        if position < self.begin || (self.has(position) && !self.unlearned.contains_key(&position)) {
            return;
        }
        // Store the truncation first. If a crash left only the action on disk, this replica would keep
        // positions that all others have removed.
        if let Some(to) = action.truncates().filter(|to| *to > self.begin) {
            self.truncate(to);
            changes.push(Change::Truncated { to });
            if position < self.begin {
                return;
            }
        }
        if self.unlearned.get(&position).is_some_and(|unlearned| unlearned.performed == Some(proposal)) {
            // A proposal writes only one value per position, so the stored value is the learned one.
            self.unlearned.remove(&position);
            changes.push(Change::Learned { position });
        } else {
            self.store(action, changes);
        }
    }

    /// Returns whether the replica has an action at `position`, which must not be truncated.
    fn has(&self, position: u64) -> bool {
        position <= self.end && !self.holes.contains(position)
    }

    fn store(&mut self, action: Action, changes: &mut Vec<Change>) {
        self.note(&action);
        changes.push(Change::Action(action));
    }

    fn note(&mut self, action: &Action) {
        let position = action.position;
        if position < self.begin {
            return;
        }
        if position > self.end {
            if position - self.end > 1 {
                self.holes.insert(self.end + 1..=position - 1);
            }
            self.end = position;
        }
        self.holes.remove(position..=position);
        match &action.performed {
            Some(Performed { learned: true, .. }) => drop(self.unlearned.remove(&position)),
            performed => {
                let performed = performed.as_ref().map(|performed| performed.proposal);
                self.unlearned.insert(position, Unlearned { promised: action.promised, performed });
            }
        }
    }

    fn truncate(&mut self, to: u64) {
        if to > self.begin {
            self.begin = to;
            self.end = self.end.max(to - 1);
            self.holes.remove(0..=to - 1);
            self.unlearned = self.unlearned.split_off(&to);
        }
    }
}
