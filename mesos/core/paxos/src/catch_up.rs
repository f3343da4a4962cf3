//! Catch-up: fills a replica's missing positions one at a time.

use stout::interval::IntervalSet;

use crate::fill::{Fill, Filled};
use crate::{Effect, Response};

/// A proposer that catches the local replica up on the values chosen by a quorum.
///
/// If a position was never written, or it is unknown whether a quorum accepted its value, catch-up gets a
/// quorum to accept the most recently written value, or a no-op if there is none.
#[derive(Clone, Debug)]
pub struct CatchUp<R> {
    quorum: usize,
    missing: IntervalSet,
    /// The position being filled, or `None` when catch-up is complete.
    fill: Option<Fill<R>>,
}

impl<R: Ord + Clone> CatchUp<R> {
    /// Starts filling the missing positions. `proposal` should exceed the local replica's promise; otherwise
    /// catch-up takes an extra round.
    ///
    /// `begin` is the first position of the log according to the other replicas. A single response can then
    /// establish that all earlier positions are truncated.
    pub fn new(
        quorum: usize,
        proposal: u64,
        missing: IntervalSet,
        begin: u64,
        out: &mut Vec<Effect>,
    ) -> Self {
        let gone = begin.checked_sub(1).filter(|position| missing.contains(*position));
        let mut catch_up = Self { quorum, missing, fill: None };
        catch_up.next(gone, proposal, out);
        catch_up
    }

    /// Returns whether all missing positions are filled.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.fill.is_none()
    }

    /// Handles a replica's response.
    pub fn receive(&mut self, from: R, response: Response, out: &mut Vec<Effect>) {
        let Some(fill) = &mut self.fill else { return };
        let Some(Filled { action, new }) = fill.receive(from, response, out) else { return };
        let (position, proposal) = (action.position, fill.proposal());
        let first = if action.is_tombstone() { 0 } else { position };
        self.missing.remove(first..=position);
        out.push(Effect::Learn { action, everywhere: new });
        self.next(None, proposal, out);
    }

    /// Resumes after a [pause](Effect::Pause), or retries after a response timeout.
    pub fn retry(&mut self, out: &mut Vec<Effect>) {
        if let Some(fill) = &mut self.fill {
            fill.retry(out);
        }
    }

    fn next(&mut self, first: Option<u64>, proposal: u64, out: &mut Vec<Effect>) {
        let position = first.or_else(|| self.missing.first());
        self.fill = position.map(|position| Fill::new(self.quorum, position, proposal, out));
    }
}
