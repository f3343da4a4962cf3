//! An asynchronous reader-writer lock.

use std::fmt;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::waiters::{Ticket, Waiter, Waiters};
use crate::{Future, Promise};

/// A fair asynchronous reader-writer lock, which allows many readers or one writer at a time. Clones refer to
/// the same lock.
///
/// The lock is FIFO, so neither readers nor writers starve: a new reader queues behind any waiters, even
/// while other readers hold the lock. When a writer finishes, all readers at the front of the queue acquire
/// the lock together. Discarding a writer's future unblocks the waiters behind it immediately; dropping it
/// takes effect at the next acquire or release.
///
/// ```
/// use libprocess::sync::ReadWriteLock;
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let table = ReadWriteLock::new(vec![1]);
/// let (one, other) = (table.read().await?, table.read().await?);
/// let writing = table.write();
/// let late = table.read();
/// assert!(writing.is_pending() && late.is_pending());
/// drop((one, other));
/// writing.await?.push(2);
/// assert_eq!(*late.await?, [1, 2]);
/// # Ok::<(), libprocess::FutureError>(())
/// # }).unwrap();
/// ```
#[doc(alias = "RwLock")]
pub struct ReadWriteLock<T> {
    shared: Arc<Shared<T>>,
}

struct Shared<T> {
    state: Mutex<State<T>>,
}

struct State<T> {
    /// The value, unless a writer holds it. Only read guards hold other references to it.
    value: Option<Arc<T>>,
    readers: usize,
    waiters: Waiters<Waiting<T>>,
}

enum Waiting<T> {
    Read(Promise<ReadGuard<T>>),
    Write(Promise<WriteGuard<T>>),
}

/// A guard that gives shared read access to a [`ReadWriteLock`] until it is dropped.
pub struct ReadGuard<T> {
    value: Option<Arc<T>>,
    shared: Arc<Shared<T>>,
}

/// A guard that gives exclusive write access to a [`ReadWriteLock`] until it is dropped.
pub struct WriteGuard<T> {
    value: Option<T>,
    shared: Arc<Shared<T>>,
}

impl<T> ReadWriteLock<T> {
    /// Creates an unlocked lock.
    pub fn new(value: T) -> Self {
        let state = State { value: Some(Arc::new(value)), readers: 0, waiters: Waiters::default() };
        Self { shared: Arc::new(Shared { state: Mutex::new(state) }) }
    }

    /// Acquires read access without waiting. Returns `None` if a writer holds the lock or there are waiters.
    pub fn try_read(&self) -> Option<ReadGuard<T>> {
        self.shared.try_enter(Shared::start_read)
    }

    /// Acquires write access without waiting. Returns `None` if the lock is held or there are waiters.
    pub fn try_write(&self) -> Option<WriteGuard<T>> {
        self.shared.try_enter(Shared::start_write)
    }
}

impl<T: Send + Sync + 'static> ReadWriteLock<T> {
    /// Returns a future that acquires read access after all earlier writers have finished.
    pub fn read(&self) -> Future<ReadGuard<T>> {
        if let Some(guard) = self.try_read() {
            return Future::ready(guard);
        }
        let (promise, future) = Promise::pair();
        self.wait(Waiting::Read(promise));
        future
    }

    /// Returns a future that acquires write access after all earlier readers and writers have finished.
    pub fn write(&self) -> Future<WriteGuard<T>> {
        if let Some(guard) = self.try_write() {
            return Future::ready(guard);
        }
        let (promise, future) = Promise::pair();
        self.wait(Waiting::Write(promise));
        future
    }

    fn wait(&self, waiting: Waiting<T>) {
        let mut state = self.shared.state.lock();
        let (lock, ticket) = (Arc::downgrade(&self.shared), state.waiters.next_ticket());
        let leave = move || leave(&lock, ticket);
        match &waiting {
            Waiting::Read(promise) => promise.on_discard(leave),
            Waiting::Write(promise) => promise.on_discard(leave),
        }
        let canceled = state.waiters.push(waiting);
        let admitted = self.shared.admit(&mut state);
        drop(state);
        canceled.into_iter().for_each(Waiting::discard);
        admitted.hand_over();
    }
}

fn leave<T>(lock: &Weak<Shared<T>>, ticket: Ticket) {
    let Some(lock) = lock.upgrade() else { return };
    let mut state = lock.state.lock();
    let Some(waiter) = state.waiters.remove(ticket) else { return };
    // Readers may have been waiting only for the canceled writer.
    let admitted = lock.admit(&mut state);
    drop(state);
    waiter.discard();
    admitted.hand_over();
}

impl<T> Shared<T> {
    /// Tries to acquire the lock with `start`, unless a live waiter is queued.
    fn try_enter<G>(
        self: &Arc<Self>,
        start: impl FnOnce(&Arc<Self>, &mut State<T>) -> Option<G>,
    ) -> Option<G> {
        let mut state = self.state.lock();
        if state.waiters.is_empty() {
            return start(self, &mut state);
        }
        let admitted = self.admit(&mut state);
        let guard = if state.waiters.is_empty() { start(self, &mut state) } else { None };
        drop(state);
        admitted.hand_over();
        guard
    }

    fn start_read(self: &Arc<Self>, state: &mut State<T>) -> Option<ReadGuard<T>> {
        let value = Arc::clone(state.value.as_ref()?);
        state.readers += 1;
        Some(ReadGuard { value: Some(value), shared: Arc::clone(self) })
    }

    fn start_write(self: &Arc<Self>, state: &mut State<T>) -> Option<WriteGuard<T>> {
        if state.readers > 0 {
            return None;
        }
        let value = Arc::into_inner(state.value.take()?);
        Some(WriteGuard { value, shared: Arc::clone(self) })
    }

    /// Grants the lock to the waiters at the front of the queue that can have it now.
    fn admit(self: &Arc<Self>, state: &mut State<T>) -> Admitted<T> {
        let mut admitted = Admitted { readers: Vec::new(), writer: None, canceled: Vec::new() };
        while let Some(front) = state.waiters.front() {
            match front {
                unwanted if !unwanted.is_wanted() => admitted.canceled.extend(state.waiters.pop()),
                Waiting::Read(_) => {
                    let Some(guard) = self.start_read(state) else { break };
                    if let Some(Waiting::Read(promise)) = state.waiters.pop() {
                        admitted.readers.push((promise, guard));
                    }
                }
                Waiting::Write(_) => {
                    let Some(guard) = self.start_write(state) else { break };
                    if let Some(Waiting::Write(promise)) = state.waiters.pop() {
                        admitted.writer = Some((promise, guard));
                    }
                }
            }
        }
        admitted
    }

    fn release(self: &Arc<Self>, f: impl FnOnce(&mut State<T>)) {
        let mut state = self.state.lock();
        f(&mut state);
        let admitted = self.admit(&mut state);
        drop(state);
        admitted.hand_over();
    }
}

/// Admitted and canceled waiters, to be notified outside the lock.
struct Admitted<T> {
    readers: Vec<(Promise<ReadGuard<T>>, ReadGuard<T>)>,
    writer: Option<(Promise<WriteGuard<T>>, WriteGuard<T>)>,
    canceled: Vec<Waiting<T>>,
}

impl<T> Admitted<T> {
    fn hand_over(self) {
        self.readers.into_iter().for_each(|(promise, guard)| promise.set(guard));
        self.writer.into_iter().for_each(|(promise, guard)| promise.set(guard));
        self.canceled.into_iter().for_each(Waiting::discard);
    }
}

impl<T> Waiting<T> {
    fn discard(self) {
        match self {
            Self::Read(promise) => promise.discard(),
            Self::Write(promise) => promise.discard(),
        }
    }
}

impl<T> Waiter for Waiting<T> {
    fn is_wanted(&self) -> bool {
        match self {
            Self::Read(promise) => promise.is_wanted(),
            Self::Write(promise) => promise.is_wanted(),
        }
    }
}

const HELD: &str = "a guard holds the value until it is dropped";

impl<T> Deref for ReadGuard<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.value.as_ref().expect(HELD)
    }
}

impl<T> Drop for ReadGuard<T> {
    fn drop(&mut self) {
        // Drop the reference before unlocking, because the next writer needs sole ownership.
        self.value = None;
        self.shared.release(|state| state.readers -= 1);
    }
}

impl<T> Deref for WriteGuard<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.value.as_ref().expect(HELD)
    }
}

impl<T> DerefMut for WriteGuard<T> {
    fn deref_mut(&mut self) -> &mut T {
        self.value.as_mut().expect(HELD)
    }
}

impl<T> Drop for WriteGuard<T> {
    fn drop(&mut self) {
        if let Some(value) = self.value.take() {
            let value = Arc::new(value);
            self.shared.release(|state| state.value = Some(value));
        }
    }
}

impl<T> Clone for ReadWriteLock<T> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared) }
    }
}

impl<T: Default> Default for ReadWriteLock<T> {
    fn default() -> Self {
        Self::new(T::default())
    }
}

impl<T> fmt::Debug for ReadWriteLock<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = self.shared.state.lock();
        f.debug_struct("ReadWriteLock")
            .field("readers", &state.readers)
            .field("writing", &state.value.is_none())
            .field("waiting", &state.waiters.len())
            .finish_non_exhaustive()
    }
}

impl<T: fmt::Debug> fmt::Debug for ReadGuard<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ReadGuard").field(&**self).finish()
    }
}

impl<T: fmt::Debug> fmt::Debug for WriteGuard<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("WriteGuard").field(&**self).finish()
    }
}

#[cfg(test)]
mod tests;
