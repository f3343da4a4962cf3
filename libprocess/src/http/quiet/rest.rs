//! How much of a small machine long answers may take.
//!
//! A low priority is not enough there. The kernel lets nobody in while it copies, has no idle processor for what else it must do,
//! and the host of a virtual machine takes away first those processors that never pause.

use std::time::Duration;

/// Several answers at a time take about one processor of so many. One alone is sent as quickly as can be.
const CORES_PER_CORE: u32 = 4;

/// No rest is shorter: it would not be worth going to sleep for.
const REST_MIN: Duration = Duration::from_millis(2);

/// A turn that seems longer has most likely waited for its processor, which was rest enough.
const TURN_MAX: Duration = Duration::from_millis(1);

/// The rest that the thread owes to the machine.
#[derive(Debug)]
pub(super) struct Rest<C> {
    cores: u32,
    /// The connection that had the last turn.
    last: Option<C>,
    owed: Duration,
}

impl<C: PartialEq> Rest<C> {
    pub(super) fn new(cores: usize) -> Self {
        Self { cores: cores.clamp(1, CORES_PER_CORE as usize) as u32, last: None, owed: Duration::ZERO }
    }

    /// A connection had a turn that took so long. Tells for how long to rest now, if at all.
    pub(super) fn after(&mut self, connection: C, turn: Duration) -> Option<Duration> {
        if self.last.as_ref().is_some_and(|last| *last != connection) {
            self.owed += turn.min(TURN_MAX) * (CORES_PER_CORE - self.cores) / self.cores;
        }
        self.last = Some(connection);
        (self.owed >= REST_MIN).then(|| std::mem::take(&mut self.owed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_several_connections_on_a_small_machine_are_paced() {
        for (cores, connections, turn_micros, rested_millis) in [
            (1, 2, 100, 300),
            (2, 2, 100, 100),
            (2, 16, 100, 100),
            (2, 16, 50_000, 1_000),
            (2, 1, 100, 0),
            (4, 16, 100, 0),
            (64, 16, 100, 0),
        ] {
            let (mut rest, turn) = (Rest::new(cores), Duration::from_micros(turn_micros));
            let rested: Duration =
                (0..=1_000).filter_map(|number| rest.after(number % connections, turn)).sum();
            let all = (rested + rest.owed).as_millis();
            assert!(all == rested_millis && rest.owed < REST_MIN, "{cores} cores, {connections}: {all}");
        }
    }
}
