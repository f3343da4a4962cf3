//! Exit hooks.

use std::collections::BTreeMap;

use crate::Exit;

/// A callback that receives an exit reason. It can run on any thread, concurrently with a handler of the
/// observing actor, so it should only send a message.
pub(crate) type Hook = Box<dyn FnOnce(Exit) + Send>;

/// Hooks keyed by their node-assigned numbers. A removed hook must be dropped outside any lock.
pub(crate) type Hooks = BTreeMap<u64, Hook>;

/// Calls the hooks in the order of their numbers.
pub(crate) fn call_hooks(hooks: Hooks, exit: &Exit) {
    hooks.into_values().for_each(|hook| hook(exit.clone()));
}
