//! A value whose changes tasks can wait for.

use parking_lot::Mutex;
use tokio::sync::Notify;

/// Unlike tokio's watch channel, it wakes tasks in a fixed order, so that a simulation can be replayed.
#[derive(Debug, Default)]
pub(crate) struct Signal<T> {
    value: Mutex<T>,
    changed: Notify,
}

impl<T> Signal<T> {
    pub(crate) fn new(value: T) -> Self {
        Self { value: Mutex::new(value), changed: Notify::new() }
    }

    pub(crate) fn read<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.value.lock())
    }

    pub(crate) fn update<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        let result = change(&mut self.value.lock());
        self.changed.notify_waiters();
        result
    }

    /// Like [`Signal::update`], for a change that no task waits for.
    pub(crate) fn update_quietly<R>(&self, change: impl FnOnce(&mut T) -> R) -> R {
        change(&mut self.value.lock())
    }

    /// Waits until `find` returns something.
    pub(crate) async fn wait_for<R>(&self, mut find: impl FnMut(&T) -> Option<R>) -> R {
        loop {
            let changed = self.changed.notified();
            if let Some(found) = self.read(&mut find) {
                return found;
            }
            changed.await;
        }
    }

    pub(crate) async fn wait_until(&self, holds: impl Fn(&T) -> bool) {
        self.wait_for(|value| holds(value).then_some(())).await;
    }
}
