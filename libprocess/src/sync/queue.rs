//! An unbounded asynchronous queue.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::waiters::{Ticket, Waiters};
use crate::{Future, Promise};

/// An unbounded multi-producer, multi-consumer queue. Clones refer to the same queue.
///
/// Each element goes to exactly one [`get`](Queue::get), and waiters are served in FIFO order. Because the
/// queue is unbounded, [`put`](Queue::put) never waits. If you need backpressure, use a bounded
/// `tokio::sync::mpsc` channel.
///
/// Dropping the last handle abandons the futures of all waiters.
///
/// ```
/// use libprocess::sync::Queue;
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let jobs = Queue::new();
/// let first = jobs.get();
/// let second = jobs.get();
/// jobs.put("sweep");
/// jobs.put("cook");
/// jobs.put("shop");
/// assert_eq!((first.await, second.await), (Ok("sweep"), Ok("cook")));
/// assert_eq!(jobs.try_get(), Some("shop"));
/// # });
/// ```
///
/// # Cancel safety
///
/// Dropping or discarding a pending [`get`](Queue::get) future loses no element, because the next waiter
/// receives it. Dropping a future that is already ready drops its element.
pub struct Queue<T> {
    shared: Arc<Mutex<Shared<T>>>,
}

/// At most one of `elements` and `waiters` is nonempty.
struct Shared<T> {
    elements: VecDeque<T>,
    waiters: Waiters<Promise<T>>,
}

impl<T> Queue<T> {
    /// Creates an empty queue.
    pub fn new() -> Self {
        let shared = Shared { elements: VecDeque::new(), waiters: Waiters::default() };
        Self { shared: Arc::new(Mutex::new(shared)) }
    }

    /// Passes an element to the first waiter, or appends it to the queue if there is none.
    pub fn put(&self, element: T) {
        let mut canceled = Vec::new();
        let mut shared = self.shared.lock();
        while let Some(waiter) = shared.waiters.pop() {
            if waiter.is_wanted() {
                drop(shared);
                waiter.set(element);
                canceled.into_iter().for_each(Promise::discard);
                return;
            }
            canceled.push(waiter);
        }
        shared.elements.push_back(element);
        drop(shared);
        canceled.into_iter().for_each(Promise::discard);
    }

    /// Removes and returns the first element, or `None` if the queue is empty.
    pub fn try_get(&self) -> Option<T> {
        self.shared.lock().elements.pop_front()
    }

    /// Returns the number of queued elements.
    pub fn len(&self) -> usize {
        self.shared.lock().elements.len()
    }

    /// Returns `true` if the queue is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<T: Send + 'static> Queue<T> {
    /// Returns a future that removes the first element, waiting for one if the queue is empty.
    pub fn get(&self) -> Future<T> {
        let mut shared = self.shared.lock();
        if let Some(element) = shared.elements.pop_front() {
            return Future::ready(element);
        }
        let (promise, future) = Promise::pair();
        let (queue, ticket) = (Arc::downgrade(&self.shared), shared.waiters.next_ticket());
        promise.on_discard(move || leave(&queue, ticket));
        let canceled = shared.waiters.push(promise);
        drop(shared);
        canceled.into_iter().for_each(Promise::discard);
        future
    }
}

fn leave<T>(queue: &Weak<Mutex<Shared<T>>>, ticket: Ticket) {
    let Some(queue) = queue.upgrade() else { return };
    let waiter = queue.lock().waiters.remove(ticket);
    if let Some(waiter) = waiter {
        waiter.discard();
    }
}

impl<T> Clone for Queue<T> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared) }
    }
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> std::fmt::Debug for Queue<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Queue").field("len", &self.len()).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FutureError;

    #[tokio::test]
    async fn elements_and_waiters_are_matched_in_fifo_order() {
        let queue = Queue::new();
        let early: Vec<_> = (0..3).map(|_| queue.get()).collect();
        (0..5).for_each(|n| queue.put(n));
        for (n, future) in early.into_iter().enumerate() {
            assert_eq!(future.await, Ok(n));
        }
        assert_eq!(queue.len(), 2);
        assert_eq!(queue.get().await, Ok(3));
        assert_eq!(queue.try_get(), Some(4));
        assert_eq!(queue.try_get(), None);
    }

    #[tokio::test]
    async fn canceled_waiters_are_skipped() {
        let queue = Queue::new();
        let (discarded, dropped, wanted) = (queue.get(), queue.get(), queue.get());
        discarded.discard();
        drop(dropped);
        queue.put(1);
        assert_eq!(discarded.await, Err(FutureError::Discarded));
        assert_eq!(wanted.await, Ok(1));
    }

    #[tokio::test]
    async fn canceled_waiters_do_not_accumulate() {
        let queue = Queue::<u8>::new();
        for _ in 0..1_000 {
            drop(queue.get());
        }
        let _waiting = queue.get();
        assert_eq!(queue.shared.lock().waiters.len(), 1);
    }

    #[tokio::test]
    async fn dropping_the_last_handle_abandons_waiters() {
        let queue = Queue::<u8>::new();
        let (waiting, clone) = (queue.get(), queue.clone());
        drop(queue);
        assert!(waiting.is_pending());
        drop(clone);
        assert_eq!(waiting.await, Err(FutureError::Abandoned));
    }

    #[test]
    fn callback_can_reenter_the_queue() {
        let queue = Queue::new();
        let inner = queue.clone();
        queue.get().on_any(move |n| inner.put(n.unwrap() + 1));
        queue.put(1);
        assert_eq!(queue.try_get(), Some(2));
    }

    #[test]
    fn every_element_arrives_once_from_many_threads() {
        let queue = Queue::new();
        let mut got: Vec<u32> = std::thread::scope(|scope| {
            for thread in 0..4 {
                let queue = &queue;
                scope.spawn(move || (0..1_000).for_each(|n| queue.put(thread * 1_000 + n)));
            }
            let readers: Vec<_> = (0..2)
                .map(|_| {
                    scope.spawn(|| {
                        let next = || futures::executor::block_on(queue.get()).unwrap();
                        (0..2_000).map(|_| next()).collect::<Vec<_>>()
                    })
                })
                .collect();
            readers.into_iter().flat_map(|reader| reader.join().unwrap()).collect()
        });
        got.sort_unstable();
        assert!(got.into_iter().eq(0..4_000));
    }
}
