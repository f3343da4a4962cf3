//! What a replica promises, takes and remembers.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use stout::interval::IntervalSet;

use crate::{Action, Metadata, Performed, Request, Response, Status, Value};

/// Where the actions are that a replica has.
pub trait Actions {
    /// Why an action cannot be read.
    type Error;

    /// The action at a position that was [stored](Change::Action), with all later changes.
    ///
    /// # Errors
    ///
    /// When it cannot be read, or is not there.
    fn read(&self, position: u64) -> Result<Action, Self::Error>;
}

/// What has to be stored, in this order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Replaces what was kept beside the positions.
    Metadata(Metadata),
    /// Replaces what is at the position.
    Action(Action),
    /// What is at the position is learned.
    Learned {
        /// The position.
        position: u64,
    },
    /// The positions before this one are not needed any more.
    Truncated {
        /// The first that stays.
        to: u64,
    },
}

impl Change {
    /// Whether this must be on disk before the answer leaves. The rest a replica can find out again.
    #[must_use]
    pub fn is_promise(&self) -> bool {
        match self {
            Self::Metadata(_) => true,
            Self::Action(action) => !action.is_learned(),
            Self::Learned { .. } | Self::Truncated { .. } => false,
        }
    }
}

/// A position that a replica has, and of which it does not know that a quorum agrees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Open {
    promised: u64,
    /// The proposal that has written there.
    performed: Option<u64>,
}

/// One replica: what it has promised, and which positions it has. The values are
/// [somewhere else](Actions).
///
/// Changes count for later requests at once. So whoever cannot store them must end the replica, and
/// restore it from what is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replica {
    metadata: Metadata,
    begin: u64,
    end: u64,
    /// Positions in between that it has nothing of.
    holes: IntervalSet,
    open: BTreeMap<u64, Open>,
}

impl Default for Replica {
    /// A new replica. Position 0 is there and empty: the first coordinator fills it.
    fn default() -> Self {
        Self {
            metadata: Metadata::default(),
            begin: 0,
            end: 0,
            holes: IntervalSet::from(0..=0),
            open: BTreeMap::new(),
        }
    }
}

impl Replica {
    /// Takes back what was stored before a restart, change for change in the same order; for actions, any
    /// order of positions will do.
    pub fn restore(&mut self, change: &Change) {
        match change {
            Change::Metadata(metadata) => self.metadata = *metadata,
            Change::Action(action) => self.note(action),
            Change::Learned { position } => drop(self.open.remove(position)),
            Change::Truncated { to } => self.truncate(*to),
        }
    }

    /// How far it takes part.
    #[must_use]
    pub fn status(&self) -> Status {
        self.metadata.status
    }

    /// The highest proposal that it has promised for positions which it does not have.
    #[must_use]
    pub fn promised(&self) -> u64 {
        self.metadata.promised
    }

    /// The first position that was not truncated.
    #[must_use]
    pub fn begin(&self) -> u64 {
        self.begin
    }

    /// The last position that it has.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.end
    }

    /// The positions of a range of which it does not know what a quorum has agreed on.
    #[must_use]
    pub fn missing(&self, range: RangeInclusive<u64>) -> IntervalSet {
        let (first, last) = (self.begin.max(*range.start()), *range.end());
        if first > last {
            return IntervalSet::default();
        }
        let mut missing = &self.holes & &IntervalSet::from(first..=last);
        for position in self.open.range(first..=last).map(|(position, _)| *position) {
            missing.insert(position..=position);
        }
        if last > self.end {
            missing.insert(first.max(self.end.saturating_add(1))..=last);
        }
        missing
    }

    /// Takes another status. A promise is only ever raised.
    pub fn update(&mut self, status: Status, promised: u64) -> Change {
        self.metadata = Metadata { status, promised: self.metadata.promised.max(promised) };
        Change::Metadata(self.metadata)
    }

    /// Handles a request. The answer may leave once the changes are stored; some requests have none.
    ///
    /// # Errors
    ///
    /// When an action cannot be read; nothing has changed then.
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
        let answer = |action| Ok(Response::Promised { proposal, position, action });
        if position < self.begin {
            // Whoever fills this learns that there is nothing to fill.
            return answer(Some(Action::learned(position, proposal, Value::Nop { tombstone: true })));
        }
        if !self.has(position) {
            let promised = self.metadata.promised;
            if proposal <= promised {
                return Ok(Response::PromiseRefused { promised });
            }
            self.store(Action { position, promised: proposal, performed: None }, changes);
            return answer(None);
        }
        let Some(open) = self.open.get_mut(&position) else {
            // What is learned stays, whoever asks.
            return answer(Some(actions.read(position)?));
        };
        if proposal <= open.promised {
            return Ok(Response::PromiseRefused { promised: open.promised });
        }
        let action = actions.read(position)?;
        open.promised = proposal;
        changes.push(Change::Action(Action { promised: proposal, ..action.clone() }));
        answer(Some(action))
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
            // A coordinator that was deposed long ago has no other way to hear of it.
            let promised = self.metadata.promised;
            return Ok((proposal < promised).then_some(Response::WriteRefused { promised, position }));
        }
        let promised = match self.open.get(&position) {
            Some(open) if open.promised == proposal && open.performed == Some(proposal) => {
                // It comes again, since an answer was lost.
                return Ok(Some(Response::Written { proposal, position }));
            }
            Some(open) => open.promised,
            None if !self.has(position) => self.metadata.promised,
            None => {
                // It is learned, and never overwritten. Who comes too late must hear that he does.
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
        if position < self.begin || (self.has(position) && !self.open.contains_key(&position)) {
            return;
        }
        // It comes first: with the action alone on its disk after a crash, it would keep what all others have removed.
        if let Some(to) = action.truncates().filter(|to| *to > self.begin) {
            self.truncate(to);
            changes.push(Change::Truncated { to });
            if position < self.begin {
                return;
            }
        }
        if self.open.get(&position).is_some_and(|open| open.performed == Some(proposal)) {
            // One proposal writes one value.
            self.open.remove(&position);
            changes.push(Change::Learned { position });
        } else {
            self.store(action, changes);
        }
    }

    /// Whether it has anything of a position that was not truncated.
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
            Some(Performed { learned: true, .. }) => drop(self.open.remove(&position)),
            performed => {
                let performed = performed.as_ref().map(|performed| performed.proposal);
                self.open.insert(position, Open { promised: action.promised, performed });
            }
        }
    }

    fn truncate(&mut self, to: u64) {
        if to > self.begin {
            self.begin = to;
            self.end = self.end.max(to - 1);
            self.holes.remove(0..=to - 1);
            self.open = self.open.split_off(&to);
        }
    }
}
