//! Exit hooks.

use std::collections::BTreeMap;

use crate::Exit;

/// A callback that receives an exit reason. It can run on any thread, concurrently with a handler of the
/// observing actor, so it should only send a message.
pub(crate) type Hook = Box<dyn FnOnce(Exit) + Send>;

/// Hooks keyed by their node-assigned numbers and called in that order.
#[derive(Default)]
pub(crate) struct Hooks(BTreeMap<u64, Hook>);

impl Hooks {
    pub(crate) fn insert(&mut self, number: u64, hook: Hook) {
        self.0.insert(number, hook);
    }

    /// Removes a hook. The caller must drop it outside any lock.
    pub(crate) fn remove(&mut self, number: u64) -> Option<Hook> {
        self.0.remove(&number)
    }

    #[cfg(feature = "remote")]
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    #[cfg(test)]
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn call(self, exit: &Exit) {
        self.0.into_values().for_each(|hook| hook(exit.clone()));
    }
}
