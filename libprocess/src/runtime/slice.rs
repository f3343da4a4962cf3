//! Time slices, which limit how long an actor runs before it yields.

use std::time::{Duration, Instant};

use super::{Runtime, ticks};

/// The number of messages between checks of the slice. The first check only records the time, so it never
/// ends the slice.
const MESSAGES_PER_CHECK: u32 = 64;
/// How long an actor with fast handlers may keep running. An actor that drains its mailbox runs next on its
/// sender's worker, so actors that talk to each other migrate to the same core.
const TIME_MAX: Duration = Duration::from_micros(50);
/// No new message is started after this many ticks, so any longer run is a single slow handler.
const TICKS_MAX: u64 = 2;

/// The remaining budget of a turn. With a custom scheduler it does not depend on time and is always 128
/// messages.
pub(crate) struct Slice {
    /// The number of messages until the next check.
    messages: u32,
    tick: u64,
    first_check: Option<Instant>,
}

impl Slice {
    /// Creates a slice that starts at `tick`.
    #[inline]
    pub(crate) fn new(tick: u64) -> Self {
        Self { messages: MESSAGES_PER_CHECK, tick, first_check: None }
    }

    /// Counts a handled message. Returns `true` if it is time to call [`is_over`](Self::is_over).
    #[inline]
    pub(crate) fn count(&mut self) -> bool {
        self.messages -= 1;
        self.messages == 0 || ticks().wrapping_sub(self.tick) >= TICKS_MAX
    }

    /// Returns `true` if the actor must yield.
    #[cold]
    pub(crate) fn is_over(&mut self, runtime: &Runtime) -> bool {
        if self.messages > 0 {
            return !runtime.is_own();
        }
        self.messages = MESSAGES_PER_CHECK;
        let Some(first) = self.first_check else {
            self.first_check = Some(Instant::now());
            return false;
        };
        runtime.is_own() || first.elapsed() >= TIME_MAX
    }
}
