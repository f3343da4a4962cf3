//! A stored value that knows whether it differs from the log.

use std::ops::Deref;

use serde::{Deserialize, Serialize};

/// It can be read freely, and changed only through [`edit`](Self::edit), so that no change misses the log.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct Tracked<T> {
    value: T,
    #[serde(skip)]
    is_changed: bool,
}

impl<T> Tracked<T> {
    /// Wraps a value that needs no record of its own.
    pub(crate) fn new(value: T) -> Self {
        Self { value, is_changed: false }
    }

    /// Returns the value for a change. Each call causes a record, so do not call it to find out whether one is needed.
    pub(crate) fn edit(&mut self) -> &mut T {
        self.is_changed = true;
        &mut self.value
    }

    /// Returns the value without causing a record, to reach the parts that are not stored or are tracked themselves.
    pub(crate) fn untracked(&mut self) -> &mut T {
        &mut self.value
    }

    /// Returns whether it has been edited since the last call.
    pub(crate) fn take_change(&mut self) -> bool {
        std::mem::take(&mut self.is_changed)
    }
}

impl<T> Deref for Tracked<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}
