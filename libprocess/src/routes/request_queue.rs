//! Preserves the order in which requests reach their process.

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::{Poll, Waker};

use parking_lot::Mutex;

/// A FIFO queue of requests. Each waits for all earlier ones, however long they take to authenticate.
#[derive(Default)]
pub(crate) struct RequestQueue {
    line: Mutex<Line>,
    length: AtomicUsize,
}

#[derive(Default)]
struct Line {
    next: u64,
    waiting: BTreeMap<u64, Option<Waker>>,
}

impl RequestQueue {
    /// Returns whether the queue is empty.
    pub(crate) fn is_empty(&self) -> bool {
        self.length.load(Ordering::Acquire) == 0
    }

    /// Joins the end of the queue.
    pub(crate) fn join(self: &Arc<Self>) -> Ticket {
        let mut line = self.line.lock();
        let number = line.next;
        line.next += 1;
        line.waiting.insert(number, None);
        self.length.store(line.waiting.len(), Ordering::Release);
        Ticket { queue: Arc::clone(self), number }
    }
}

/// A position in the queue, released on drop.
pub(crate) struct Ticket {
    queue: Arc<RequestQueue>,
    number: u64,
}

impl Ticket {
    /// Waits until this position is at the front of the queue.
    pub(crate) async fn wait(&self) {
        poll_fn(|context| {
            let mut line = self.queue.line.lock();
            if line.waiting.first_key_value().is_none_or(|(first, _)| *first == self.number) {
                return Poll::Ready(());
            }
            line.waiting.insert(self.number, Some(context.waker().clone()));
            Poll::Pending
        })
        .await;
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut line = self.queue.line.lock();
        line.waiting.remove(&self.number);
        self.queue.length.store(line.waiting.len(), Ordering::Release);
        let next = line.waiting.first_entry().and_then(|mut first| first.get_mut().take());
        drop(line);
        if let Some(next) = next {
            next.wake();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[tokio::test]
    async fn ticket_waits_for_all_earlier_ones_even_if_one_is_dropped() {
        let queue = Arc::new(RequestQueue::default());
        assert!(queue.is_empty());
        let [first, second, third] = [queue.join(), queue.join(), queue.join()];
        assert!(first.wait().now_or_never().is_some());
        assert!(third.wait().now_or_never().is_none());
        let waiting = tokio::spawn(async move { third.wait().await });
        tokio::task::yield_now().await;
        drop(second);
        tokio::task::yield_now().await;
        assert!(!waiting.is_finished());
        drop(first);
        waiting.await.unwrap();
        assert!(queue.is_empty());
    }
}
