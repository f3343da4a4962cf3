//! What a handler of a durable actor can do besides changing its state.

use std::fmt;
use std::marker::PhantomData;
use std::time::Duration;

use libprocess::remote::{Codec, Json, Request};
use libprocess::{Node, Time};

use super::record::{Edit, Reminder};
use crate::{Activation, Durable, Handles, Keys, Kind, TypedKeys};

/// The context of a handler of a [durable actor](Durable). What it changes is saved in one write with the state,
/// when the handler returns.
pub struct Turn<A> {
    activation: Activation,
    pub(super) effects: Effects,
    actor: PhantomData<fn() -> A>,
}

#[derive(Default)]
pub(super) struct Effects {
    pub(super) edits: Vec<Edit>,
    pub(super) ending: Ending,
}

/// What follows the handler.
#[derive(Default)]
pub(super) enum Ending {
    #[default]
    Save,
    Delete,
    Fail(InvalidReminder),
}

#[derive(Debug, thiserror::Error)]
#[error("the reminder '{name}' is invalid: {cause}")]
pub(super) struct InvalidReminder {
    name: String,
    cause: String,
}

/// Returns the whole milliseconds since the Unix epoch.
pub(super) fn millis(time: Time) -> i64 {
    time.as_nanos().div_euclid(1_000_000)
}

/// Rounds up, so that no reminder is early.
fn millis_up(nanos: i128) -> i64 {
    i64::try_from((nanos + 999_999).div_euclid(1_000_000)).unwrap_or(i64::MAX)
}

impl<A: Durable> Turn<A> {
    pub(super) fn new(activation: Activation) -> Self {
        Self { activation, effects: Effects::default(), actor: PhantomData }
    }

    /// Returns the actor's key.
    pub fn key(&self) -> &str {
        self.activation.key()
    }

    /// Returns the node on which the actor runs.
    pub fn node(&self) -> &Node {
        &self.activation.shared.node
    }

    /// Returns the time on the node's clock, which is the one that reminders follow.
    pub fn now(&self) -> Time {
        self.node().now()
    }

    /// Returns a handle to the actors of a typed kind.
    pub fn kind<K: Kind>(&self) -> TypedKeys<K> {
        self.activation.kind()
    }

    /// Returns a handle to the actors of the kind with this name.
    pub fn keys(&self, kind: &str) -> Keys {
        self.activation.keys(kind)
    }

    /// Has this key handle `request` after `delay`, even if its actor has stopped or moved by then. It replaces the
    /// key's reminder with the same name. See the [rules](crate::guide::durable#reminders).
    #[doc(alias("timer", "schedule", "alarm"))]
    pub fn remind<Q: Request<Codec = Json>>(&mut self, name: &str, delay: Duration, request: &Q)
    where
        A: Handles<Q>,
    {
        self.set(name, delay, None, request);
    }

    /// Like [`Turn::remind`], once in each `period` until it is canceled. A period of zero fails the request.
    pub fn remind_every<Q: Request<Codec = Json>>(&mut self, name: &str, period: Duration, request: &Q)
    where
        A: Handles<Q>,
    {
        if period.is_zero() {
            return self.refuse(name, "its period is zero".to_owned());
        }
        self.set(name, period, Some(millis_up(period.as_nanos().cast_signed())), request);
    }

    /// Cancels the key's reminder with this name, if there is one.
    pub fn cancel_reminder(&mut self, name: &str) {
        self.effects.edits.push((name.to_owned(), None));
    }

    /// Removes the key's state and reminders from the store when the handler returns, and stops the actor. A later
    /// request finds a new key. A reminder that the handler sets afterward fails the request.
    #[doc(alias("clear", "remove"))]
    pub fn delete(&mut self) {
        if matches!(self.effects.ending, Ending::Save) {
            self.effects.ending = Ending::Delete;
        }
    }

    fn set<Q: Request>(&mut self, name: &str, delay: Duration, period: Option<i64>, request: &Q) {
        if matches!(self.effects.ending, Ending::Delete) {
            return self.refuse(name, "the key is being deleted".to_owned());
        }
        match <Q::Codec as Codec<Q>>::encode(request) {
            Ok(json) => {
                let due = millis_up(i128::from(self.now().as_nanos()) + delay.as_nanos().cast_signed());
                let payload = String::from_utf8_lossy(&json).into_owned();
                let reminder = Reminder { due, period, request: Q::NAME.to_owned(), payload };
                self.effects.edits.push((name.to_owned(), Some(reminder)));
            }
            Err(cause) => self.refuse(name, cause),
        }
    }

    fn refuse(&mut self, name: &str, cause: String) {
        self.effects.ending = Ending::Fail(InvalidReminder { name: name.to_owned(), cause });
    }
}

impl<A> fmt::Debug for Turn<A> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Turn").field(&self.activation).finish()
    }
}
