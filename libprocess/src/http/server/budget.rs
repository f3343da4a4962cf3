//! What the bodies of all requests together may take of memory.
//!
//! A bound for each body alone does not hold a server: a hundred connections that each keep a body just below
//! it are as good as one without bound. So long bodies take their share of a common budget before they are read,
//! and wait for it where others have all of it. What waits is not read from its connection, which slows its
//! sender down. A body that comes slowly may take its time only as long as nobody waits for what it holds.
//!
//! Those who wait have their turn by machines, so that one that sends much keeps no other out; of one machine the shortest
//! comes first. Nobody who holds a share asks for more, so that no two wait for each other.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::http::server::machine::Machine;

/// Shorter bodies are not counted: as many as there may be connections, they do no harm, and calls that
/// everything depends on get through whatever others send.
pub(in crate::http) const UNCOUNTED_BYTES_MAX: usize = 64 << 10;

/// How long a body may hold its share while others wait: so long before anything of it has come, and so much longer
/// until it is whole, in proportion to what has come.
const HURRIED_FIRST_MAX: Duration = Duration::from_secs(4);
const HURRIED_WHOLE_MAX: Duration = Duration::from_secs(20);

/// The memory that bodies of one server may take.
pub(in crate::http) struct Budget {
    state: Arc<Mutex<State>>,
    bytes: usize,
}

struct State {
    free_bytes: usize,
    /// The shortest bodies first.
    waiting: HashMap<Machine, VecDeque<Waiter>>,
    /// The machines of those who wait, each once, the next one first.
    turns: VecDeque<Machine>,
}

struct Waiter {
    bytes: usize,
    share: oneshot::Sender<Share>,
}

/// What one body takes of a [`Budget`], until this is dropped.
#[derive(Default)]
pub(in crate::http) struct Share(Option<Held>);

struct Held {
    bytes: usize,
    since: Instant,
    state: Arc<Mutex<State>>,
}

/// Others have held the budget for too long.
#[derive(Debug)]
pub(in crate::http) struct Exhausted;

impl Budget {
    pub(in crate::http) fn new(bytes: usize) -> Self {
        let state = State { free_bytes: bytes, waiting: HashMap::new(), turns: VecDeque::new() };
        Self { state: Arc::new(Mutex::new(state)), bytes }
    }

    /// Has a share cover so many bytes, if it covers nothing yet. A body that is larger than the whole budget waits until
    /// it has all of it.
    pub(in crate::http) async fn cover(
        &self,
        share: &mut Share,
        bytes: usize,
        machine: Machine,
        wait_max: Duration,
    ) -> Result<(), Exhausted> {
        if bytes <= UNCOUNTED_BYTES_MAX || share.is_held() {
            return Ok(());
        }
        let bytes = bytes.min(self.bytes);
        let mut waits = {
            let mut state = self.state.lock();
            if !state.is_waited_for() && state.free_bytes >= bytes {
                state.free_bytes -= bytes;
                *share = Share::new(&self.state, bytes);
                return Ok(());
            }
            let (waiter, waits) = oneshot::channel();
            state.wait(machine, Waiter { bytes, share: waiter });
            waits
        };
        // The other end is dropped with this one.
        if let Ok(Ok(granted)) = timeout(wait_max, &mut waits).await {
            *share = granted;
            return Ok(());
        }
        waits.close();
        let granted = waits.try_recv(); // In the last moment.
        give_back(&self.state, 0); // Others may have waited for this one's turn.
        *share = granted.map_err(|_| Exhausted)?;
        Ok(())
    }

    /// Whether others wait for what a body holds that should be further: so many of its bytes have come.
    pub(in crate::http) fn wants_back(&self, share: &Share, come: usize) -> bool {
        let Some(held) = &share.0 else { return false };
        if !self.state.lock().is_waited_for() {
            return false;
        }
        let of_whole = come as f64 / held.bytes.max(1) as f64;
        held.since.elapsed() > HURRIED_FIRST_MAX + HURRIED_WHOLE_MAX.mul_f64(of_whole.min(1.0))
    }
}

impl State {
    fn wait(&mut self, machine: Machine, waiter: Waiter) {
        let waiting = self.waiting.entry(machine).or_default();
        if waiting.is_empty() {
            self.turns.push_back(machine);
        }
        let behind = waiting.partition_point(|other| other.bytes <= waiter.bytes);
        waiting.insert(behind, waiter);
    }

    /// Takes out the next one if there is enough for it.
    fn next(&mut self) -> Option<Waiter> {
        if !self.is_waited_for() {
            return None;
        }
        let waiting = self.waiting.get_mut(self.turns.front()?)?;
        let waiter = waiting.pop_front_if(|waiter| waiter.bytes <= self.free_bytes)?;
        self.free_bytes -= waiter.bytes;
        let goes_on = !waiting.is_empty();
        let machine = self.turns.pop_front()?;
        if goes_on {
            self.turns.push_back(machine);
        } else {
            self.waiting.remove(&machine);
        }
        Some(waiter)
    }

    /// Forgets those who have given up, as far as it is their turn, and says whether anybody is left.
    fn is_waited_for(&mut self) -> bool {
        while let Some(machine) = self.turns.front() {
            let waiting = self.waiting.entry(*machine).or_default();
            while waiting.pop_front_if(|waiter| waiter.share.is_closed()).is_some() {}
            if !waiting.is_empty() {
                return true;
            }
            self.waiting.remove(machine);
            self.turns.pop_front();
        }
        false
    }
}
/// Gives back so many bytes, and gives them to those who wait.
fn give_back(state: &Arc<Mutex<State>>, bytes: usize) {
    let next: Vec<_> = {
        let mut state = state.lock();
        state.free_bytes += bytes;
        std::iter::from_fn(|| state.next()).collect()
    };
    for waiter in next {
        // One that has given up gives it back in turn.
        let _ = waiter.share.send(Share::new(state, waiter.bytes));
    }
}

impl Drop for Held {
    fn drop(&mut self) {
        give_back(&self.state, self.bytes);
    }
}

impl Share {
    fn new(state: &Arc<Mutex<State>>, bytes: usize) -> Self {
        Self(Some(Held { bytes, since: Instant::now(), state: Arc::clone(state) }))
    }

    /// Whether there is something that others may wait for.
    pub(in crate::http) fn is_held(&self) -> bool {
        self.0.is_some()
    }

    /// Gives back what is not needed for so many bytes.
    pub(in crate::http) fn shrink(&mut self, bytes: usize) {
        if bytes <= UNCOUNTED_BYTES_MAX {
            self.0 = None;
        } else if let Some(held) = &mut self.0 {
            let surplus = held.bytes.saturating_sub(bytes);
            held.bytes -= surplus;
            give_back(&held.state, surplus);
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

    fn machine(number: u8) -> Machine {
        IpAddr::from([10, 0, 0, number]).into()
    }

    impl Budget {
        async fn take(&self, bytes: usize, of: u8) -> Result<Share, Exhausted> {
            let mut share = Share::default();
            self.cover(&mut share, bytes, machine(of), WAIT).await?;
            Ok(share)
        }

        fn assert_free(&self, bytes: usize) {
            let state = self.state.lock();
            assert_eq!((state.free_bytes, state.turns.len(), state.waiting.len()), (bytes, 0, 0));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn shares_wait_until_there_is_room_and_not_for_ever() {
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
    async fn each_machine_has_its_turn() {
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
    async fn short_body_goes_before_long_ones_of_its_machine() {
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
    async fn who_gives_up_holds_up_nobody_behind() {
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
    async fn who_leaves_holds_up_nobody_who_comes_later() {
        let budget = Budget::new(10 * MIB);
        let held = budget.take(5 * MIB, 1).await.unwrap();
        assert!(budget.take(10 * MIB, 1).now_or_never().is_none());
        assert!(budget.take(MIB, 2).now_or_never().is_some());
        drop(held);
        budget.assert_free(10 * MIB);
    }

    #[test]
    fn machine_has_one_turn_however_often_it_comes_back() {
        let mut state = State { free_bytes: 100, waiting: HashMap::new(), turns: VecDeque::new() };
        let mut waits = Vec::new();
        let mut wait = |state: &mut State, number: u8, bytes: usize| {
            let (share, waiter) = oneshot::channel();
            waits.push(waiter);
            state.wait(machine(number), Waiter { bytes, share });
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
    async fn body_longer_than_the_budget_comes_alone() {
        let budget = Budget::new(MIB);
        let mut long = budget.take(100 * MIB, 1).await.unwrap();
        assert!(budget.take(MIB, 1).await.is_err());
        long.shrink(0);
        budget.take(MIB, 1).await.unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn who_comes_slowly_gives_way_once_others_wait() {
        let budget = Budget::new(10 * MIB);
        let slow = budget.take(10 * MIB, 1).await.unwrap();
        sleep(Duration::from_secs(10)).await;
        assert!(!budget.wants_back(&slow, 0), "nobody waits");
        let looking = async {
            yield_now().await;
            [0, 2, 4, 10].map(|come| budget.wants_back(&slow, come * MIB))
        };
        assert_eq!(join(budget.take(MIB, 2), looking).await.1, [true, true, false, false]);
        assert!(!budget.wants_back(&slow, 0), "the other one has given up");
    }

    #[tokio::test(start_paused = true)]
    async fn short_bodies_need_no_room() {
        let budget = Budget::new(0);
        let _long = budget.take(MIB, 1).await.unwrap();
        budget.take(UNCOUNTED_BYTES_MAX, 1).await.unwrap();
    }
}
