//! Reports of undelivered messages.

use std::cell::Cell;
use std::fmt;

use tracing::error;

use super::{Node, NodeBuilder};
use crate::pid::Shared;
use crate::{Upid, panic};

/// A message for an actor of this node that was dropped without being handled.
///
/// Each one is passed to the [hook](NodeBuilder::on_dead_letter) and counted in the metric
/// `libprocess/dead_letters`. An actor's own timers and callbacks do not count, nor do messages that are
/// returned to their sender or lost on the network.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub struct DeadLetter<'a> {
    /// The intended recipient.
    pub to: &'a Upid,
    /// The sender of a wire message, unless the message was dropped by a mailbox.
    pub from: Option<&'a Upid>,
    /// The name of a wire message, unless the message was dropped by a mailbox.
    pub name: Option<&'a str>,
    /// Why the message was dropped.
    pub reason: DeadLetterReason,
    key: Option<&'a str>,
}

impl<'a> DeadLetter<'a> {
    /// Returns the key of a [keyed](crate::keyed) recipient, as `Debug` prints it.
    pub fn key(&self) -> Option<&'a str> {
        self.key
    }
}

/// The cause of a [`DeadLetter`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum DeadLetterReason {
    /// The actor terminated before the message was sent, or while it was queued.
    Terminated,
    /// No actor has the recipient's id.
    NoSuchProcess,
    /// The actor has no handler for the wire message.
    NoHandler,
    /// The wire message could not be decoded.
    Undecodable,
    /// A bounded mailbox dropped or evicted the message.
    MailboxFull,
}

type Hook = Box<dyn Fn(DeadLetter<'_>) + Send + Sync>;

#[derive(Default)]
pub(super) struct DeadLetters {
    hook: Option<Hook>,
    #[cfg(feature = "metrics")]
    counter: Option<crate::metrics::Counter>,
}

#[cfg(feature = "metrics")]
impl DeadLetters {
    pub(super) fn with_metric(self, metrics: &crate::metrics::Metrics) -> Self {
        Self { counter: metrics.counter("libprocess/dead_letters").ok(), ..self }
    }
}

impl fmt::Debug for DeadLetters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DeadLetters").finish_non_exhaustive()
    }
}

impl NodeBuilder {
    /// Sets a hook that is called for each [`DeadLetter`]. It runs on the thread that drops the message and must
    /// return quickly. It is not called for dead letters that it causes itself.
    pub fn on_dead_letter(mut self, hook: impl Fn(DeadLetter<'_>) + Send + Sync + 'static) -> Self {
        self.dead_letters.hook = Some(Box::new(hook));
        self
    }
}

impl Node {
    /// Reports a dead letter. `wire` is the sender and name of a wire message.
    #[cold]
    pub(crate) fn dead_letter(&self, to: &Upid, wire: Option<(&Upid, &str)>, reason: DeadLetterReason) {
        let (from, name) = wire.unzip();
        self.report_dead_letter(DeadLetter { to, from, name, reason, key: None }, None);
    }

    /// Reports a closure that was dropped.
    #[cold]
    pub(crate) fn keyed_dead_letter(&self, to: &Upid, key: Option<&str>, reason: DeadLetterReason) {
        self.report_dead_letter(DeadLetter { to, from: None, name: None, reason, key }, None);
    }

    fn report_dead_letter(&self, letter: DeadLetter<'_>, recipient: Option<&Shared>) {
        thread_local! {
            static IN_HOOK: Cell<bool> = const { Cell::new(false) };
        }
        if letter.reason == DeadLetterReason::Terminated {
            self.note_late_message(letter.to, recipient);
        }
        #[cfg(feature = "metrics")]
        if let Some(counter) = &self.inner.dead_letters.counter {
            counter.inc();
        }
        let Some(hook) = &self.inner.dead_letters.hook else { return };
        if IN_HOOK.replace(true) {
            return;
        }
        let called = panic::catch(|| hook(letter));
        IN_HOOK.set(false);
        if let Err(panic) = called {
            error!(panic = panic.text(), "dead letter hook panicked");
        }
    }
}

impl Shared {
    #[cold]
    pub(crate) fn dead_letter(&self, reason: DeadLetterReason) {
        let key = self.key();
        let letter = DeadLetter { to: self.upid(), from: None, name: None, reason, key: key.as_deref() };
        self.node.report_dead_letter(letter, Some(self));
    }
}
