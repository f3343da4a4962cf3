//! How long a process may go on before others have their turn.

use std::time::{Duration, Instant};

use super::{Runtime, ticks};

/// After so many messages it is looked at how a turn goes. None is over at the first look: the time is taken only then.
const MESSAGES_PER_LOOK: u32 = 64;
/// For so long a process whose handlers are quick goes on. One that gets through its mailbox is next run where it is sent
/// to: so those that talk to each other come together on one core.
const TIME_MAX: Duration = Duration::from_micros(50);
/// No message is begun after so many ticks: a run that takes long is one handler then.
const TICKS_MAX: u64 = 2;

/// What is left of a turn. Where a scheduler of one's own decides, nothing depends on the time: it is 128 messages.
pub(crate) struct Slice {
    /// Until the next look.
    messages: u32,
    tick: u64,
    first_look: Option<Instant>,
}

impl Slice {
    /// One that begins at this tick.
    #[inline]
    pub(crate) fn new(tick: u64) -> Self {
        Self { messages: MESSAGES_PER_LOOK, tick, first_look: None }
    }

    /// Counts a message that was handled; says whether it is time for a [look](Self::is_over).
    #[inline]
    pub(crate) fn count(&mut self) -> bool {
        self.messages -= 1;
        self.messages == 0 || ticks().wrapping_sub(self.tick) >= TICKS_MAX
    }

    /// Whether it is the turn of others.
    #[cold]
    pub(crate) fn is_over(&mut self, runtime: &Runtime) -> bool {
        if self.messages > 0 {
            return !runtime.is_own();
        }
        self.messages = MESSAGES_PER_LOOK;
        let Some(first) = self.first_look else {
            self.first_look = Some(Instant::now());
            return false;
        };
        runtime.is_own() || first.elapsed() >= TIME_MAX
    }
}
