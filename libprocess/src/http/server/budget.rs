//! The memory budget shared by all request bodies.
//!
//! A per-body size limit is not enough to protect a server: a hundred connections that each hold a body just
//! under the limit are as harmful as one unlimited body. Large bodies therefore reserve a share of a common
//! budget before they are read, and wait if it is exhausted. A waiting body is not read from its connection,
//! which applies backpressure to the sender. A slow body may keep its share only as long as no other body is
//! waiting.
//!
//! Waiters are served round-robin by client, so that one heavy sender cannot starve the others, and smallest
//! first within a client. A body that holds a share never requests more, which rules out deadlock.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::http::server::client_key::ClientKey;

/// Bodies up to this size are not counted. They are harmless even at the connection limit, and exempting them
/// lets critical calls through regardless of other traffic.
pub(in crate::http) const UNCOUNTED_BYTES_MAX: usize = 64 << 10;

/// The time for which a body may hold its share while others wait: an initial grace period, plus a fraction
/// of the second duration that is proportional to the bytes received.
const CONTENDED_GRACE_PERIOD: Duration = Duration::from_secs(4);
const CONTENDED_TRANSFER_MAX: Duration = Duration::from_secs(20);

/// The memory budget for the bodies of one server.
pub(in crate::http) struct Budget {
    state: Arc<Mutex<State>>,
    bytes: usize,
}

struct State {
    free_bytes: usize,
    /// The waiters of each client, smallest body first.
    waiting: HashMap<ClientKey, VecDeque<Waiter>>,
    /// The clients that have waiters, each listed once, in round-robin order.
    rotation: VecDeque<ClientKey>,
}

struct Waiter {
    bytes: usize,
    share: oneshot::Sender<Share>,
}

/// One body's reservation in a [`Budget`], released on drop.
#[derive(Default)]
pub(in crate::http) struct Share(Option<Held>);

struct Held {
    bytes: usize,
    since: Instant,
    state: Arc<Mutex<State>>,
}

/// The error returned when waiting for the budget times out.
#[derive(Debug)]
pub(in crate::http) struct Exhausted;

impl Budget {
    pub(in crate::http) fn new(bytes: usize) -> Self {
        let state = State { free_bytes: bytes, waiting: HashMap::new(), rotation: VecDeque::new() };
        Self { state: Arc::new(Mutex::new(state)), bytes }
    }

    /// Reserves `bytes` for `share`, unless it already holds a reservation. A body larger than the entire
    /// budget waits until it can reserve all of it.
    pub(in crate::http) async fn reserve(
        &self,
        share: &mut Share,
        bytes: usize,
        client: ClientKey,
        wait_max: Duration,
    ) -> Result<(), Exhausted> {
        if bytes <= UNCOUNTED_BYTES_MAX || share.is_held() {
            return Ok(());
        }
        let bytes = bytes.min(self.bytes);
        let mut waits = {
            let mut state = self.state.lock();
            if !state.has_waiters() && state.free_bytes >= bytes {
                state.free_bytes -= bytes;
                *share = Share::new(&self.state, bytes);
                return Ok(());
            }
            let (waiter, waits) = oneshot::channel();
            state.wait(client, Waiter { bytes, share: waiter });
            waits
        };
        // The sender is only dropped together with this receiver.
        if let Ok(Ok(granted)) = timeout(wait_max, &mut waits).await {
            *share = granted;
            return Ok(());
        }
        waits.close();
        let granted = waits.try_recv(); // The share may have been granted at the last moment.
        release(&self.state, 0); // Other waiters may have been queued behind this one.
        *share = granted.map_err(|_| Exhausted)?;
        Ok(())
    }

    /// Returns whether a body, of which `received` bytes have arrived, is too slow to keep its share while others
    /// are waiting.
    pub(in crate::http) fn should_revoke(&self, share: &Share, received: usize) -> bool {
        let Some(held) = &share.0 else { return false };
        if !self.state.lock().has_waiters() {
            return false;
        }
        let of_whole = received as f64 / held.bytes.max(1) as f64;
        held.since.elapsed() > CONTENDED_GRACE_PERIOD + CONTENDED_TRANSFER_MAX.mul_f64(of_whole.min(1.0))
    }
}

impl State {
    fn wait(&mut self, client: ClientKey, waiter: Waiter) {
        let waiting = self.waiting.entry(client).or_default();
        if waiting.is_empty() {
            self.rotation.push_back(client);
        }
        let behind = waiting.partition_point(|other| other.bytes <= waiter.bytes);
        waiting.insert(behind, waiter);
    }

    /// Dequeues the next waiter, if enough of the budget is free for it.
    fn next(&mut self) -> Option<Waiter> {
        if !self.has_waiters() {
            return None;
        }
        let waiting = self.waiting.get_mut(self.rotation.front()?)?;
        let waiter = waiting.pop_front_if(|waiter| waiter.bytes <= self.free_bytes)?;
        self.free_bytes -= waiter.bytes;
        let has_more = !waiting.is_empty();
        let client = self.rotation.pop_front()?;
        if has_more {
            self.rotation.push_back(client);
        } else {
            self.waiting.remove(&client);
        }
        Some(waiter)
    }

    /// Removes canceled waiters from the front of the queue, and returns whether any waiter remains.
    fn has_waiters(&mut self) -> bool {
        while let Some(client) = self.rotation.front() {
            let waiting = self.waiting.entry(*client).or_default();
            while waiting.pop_front_if(|waiter| waiter.share.is_closed()).is_some() {}
            if !waiting.is_empty() {
                return true;
            }
            self.waiting.remove(client);
            self.rotation.pop_front();
        }
        false
    }
}
/// Returns `bytes` to the budget and grants shares to waiters.
fn release(state: &Arc<Mutex<State>>, bytes: usize) {
    let next: Vec<_> = {
        let mut state = state.lock();
        state.free_bytes += bytes;
        std::iter::from_fn(|| state.next()).collect()
    };
    for waiter in next {
        // If the waiter was canceled, dropping the share releases it again.
        let _ = waiter.share.send(Share::new(state, waiter.bytes));
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        release(&self.state, self.bytes);
    }
}

impl Share {
    fn new(state: &Arc<Mutex<State>>, bytes: usize) -> Self {
        Self(Some(Held { bytes, since: Instant::now(), state: Arc::clone(state) }))
    }

    /// Returns whether this share holds a reservation.
    pub(in crate::http) fn is_held(&self) -> bool {
        self.0.is_some()
    }

    /// Shrinks the reservation to `bytes`, releasing the rest.
    pub(in crate::http) fn shrink(&mut self, bytes: usize) {
        if bytes <= UNCOUNTED_BYTES_MAX {
            self.0 = None;
        } else if let Some(held) = &mut self.0 {
            let surplus = held.bytes.saturating_sub(bytes);
            held.bytes -= surplus;
            release(&held.state, surplus);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;
    use std::pin::pin;

    use futures::FutureExt;
    use futures::future::join;
    use tokio::task::yield_now;
    use tokio::time::sleep;

    use super::*;

    const WAIT: Duration = Duration::from_secs(1);
    const MIB: usize = 1 << 20;

    fn client(number: u8) -> ClientKey {
        IpAddr::from([10, 0, 0, number]).into()
    }

    impl Budget {
        async fn take(&self, bytes: usize, of: u8) -> Result<Share, Exhausted> {
            let mut share = Share::default();
            self.reserve(&mut share, bytes, client(of), WAIT).await?;
            Ok(share)
        }

        fn assert_free(&self, bytes: usize) {
            let state = self.state.lock();
            assert_eq!((state.free_bytes, state.rotation.len(), state.waiting.len()), (bytes, 0, 0));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn shares_wait_for_capacity_until_the_timeout() {
        let budget = Budget::new(10 * MIB);
        let mut first = budget.take(6 * MIB, 1).await.unwrap();
        assert!(budget.take(6 * MIB, 1).await.is_err());
        let second = budget.take(4 * MIB, 1).await.unwrap();
        assert!(budget.take(MIB, 1).now_or_never().is_none());
        first.shrink(5 * MIB);
        let third = budget.take(MIB, 1).now_or_never().unwrap().unwrap();
        drop((first, second, third));
        budget.take(10 * MIB, 1).await.unwrap();
        budget.assert_free(10 * MIB);
    }

    #[tokio::test(start_paused = true)]
    async fn clients_are_served_round_robin() {
        let budget = Budget::new(MIB);
        let order = Mutex::new(Vec::new());
        let held = budget.take(MIB, 9).await.unwrap();
        let wait = async |number: u8| {
            let share = budget.take(MIB, number).await.unwrap();
            order.lock().push(number);
            drop(share);
        };
        let all = futures::future::join_all([1, 1, 1, 2, 1, 3, 2].map(wait));
        join(all, async {
            yield_now().await;
            drop(held);
        })
        .await;
        assert_eq!(*order.lock(), [1, 2, 3, 1, 2, 1, 1]);
        budget.assert_free(MIB);
    }

    #[tokio::test(start_paused = true)]
    async fn smaller_body_goes_first_within_a_client() {
        let budget = Budget::new(10 * MIB);
        let held = budget.take(10 * MIB, 1).await.unwrap();
        let (mut long, mut short) = (pin!(budget.take(10 * MIB, 1)), pin!(budget.take(MIB, 1)));
        assert!((&mut long).now_or_never().is_none() && (&mut short).now_or_never().is_none());
        drop(held);
        assert!((&mut long).now_or_never().is_none());
        assert!(short.now_or_never().unwrap().is_ok());
        assert!(long.now_or_never().unwrap().is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn timed_out_waiter_does_not_block_the_queue() {
        let budget = Budget::new(10 * MIB);
        let held = budget.take(5 * MIB, 1).await.unwrap();
        let greedy = budget.take(10 * MIB, 1);
        let modest = async {
            sleep(WAIT / 2).await;
            budget.take(MIB, 1).await
        };
        let (greedy, modest) = join(greedy, modest).await;
        assert!(greedy.is_err());
        drop((modest.unwrap(), held));
        budget.assert_free(10 * MIB);
    }

    #[tokio::test(start_paused = true)]
    async fn canceled_waiter_does_not_block_later_ones() {
        let budget = Budget::new(10 * MIB);
        let held = budget.take(5 * MIB, 1).await.unwrap();
        assert!(budget.take(10 * MIB, 1).now_or_never().is_none());
        assert!(budget.take(MIB, 2).now_or_never().is_some());
        drop(held);
        budget.assert_free(10 * MIB);
    }

    #[test]
    fn client_is_queued_once_however_often_it_waits() {
        let mut state = State { free_bytes: 100, waiting: HashMap::new(), rotation: VecDeque::new() };
        let mut waits = Vec::new();
        let mut wait = |state: &mut State, number: u8, bytes: usize| {
            let (share, waiter) = oneshot::channel();
            waits.push(waiter);
            state.wait(client(number), Waiter { bytes, share });
        };
        wait(&mut state, 1, 1);
        wait(&mut state, 2, 2);
        assert_eq!(state.next().unwrap().bytes, 1);
        wait(&mut state, 1, 3);
        wait(&mut state, 1, 4);
        wait(&mut state, 3, 5);
        let order: Vec<_> = std::iter::from_fn(|| state.next()).map(|waiter| waiter.bytes).collect();
        assert_eq!(order, [2, 3, 5, 4]);
    }

    #[tokio::test(start_paused = true)]
    async fn body_larger_than_the_budget_reserves_all_of_it() {
        let budget = Budget::new(MIB);
        let mut long = budget.take(100 * MIB, 1).await.unwrap();
        assert!(budget.take(MIB, 1).await.is_err());
        long.shrink(0);
        budget.take(MIB, 1).await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn slow_body_loses_its_share_once_others_wait() {
        let budget = Budget::new(10 * MIB);
        let slow = budget.take(10 * MIB, 1).await.unwrap();
        sleep(Duration::from_secs(10)).await;
        assert!(!budget.should_revoke(&slow, 0), "there are no waiters");
        let looking = async {
            yield_now().await;
            [0, 2, 4, 10].map(|received| budget.should_revoke(&slow, received * MIB))
        };
        assert_eq!(join(budget.take(MIB, 2), looking).await.1, [true, true, false, false]);
        assert!(!budget.should_revoke(&slow, 0), "the waiter has timed out");
    }

    #[tokio::test(start_paused = true)]
    async fn small_bodies_need_no_reservation() {
        let budget = Budget::new(0);
        let _long = budget.take(MIB, 1).await.unwrap();
        budget.take(UNCOUNTED_BYTES_MAX, 1).await.unwrap();
    }
}
