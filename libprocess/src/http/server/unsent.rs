//! The memory that responses hold until their clients have read them.
//!
//! The write timeout bounds how long one response is kept, but not how many are. Large responses are
//! therefore charged to a ledger with two limits. Above the limit for stalled responses, those that have been
//! stalled longest lose their connections. Above the limit for all responses, new ones are refused, so that
//! clients that are reading can finish.
//!
//! A buffer that several responses share counts once. Streams are not charged: each has the capacity of its
//! pipe, and closing one may mean more to its owner than a failed download.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Sleep, sleep};

use crate::http::Limits;

/// There is always room for this many responses of the largest size in flight.
const LARGEST_RESPONSES_MIN: usize = 4;

/// The unsent responses of one server.
pub(in crate::http) struct Ledger(Arc<Mutex<State>>);

struct State {
    bytes_max: usize,
    stalled_bytes_max: usize,
    stalled_after: Duration,
    all: Tally,
    /// The size and number of each response.
    sizes: BTreeSet<(usize, u64)>,
    stalled: Tally,
    /// The stalled responses, numbered in the order in which they stalled.
    stalls: BTreeMap<u64, Stall>,
    next_number: u64,
}

struct Stall {
    buffers: Arc<[Bytes]>,
    /// Dropped to evict the response.
    _keep: oneshot::Sender<()>,
}

/// The total size of buffers, in which a shared one counts once.
#[derive(Default)]
struct Tally {
    /// The number of uses of each address and length. The users keep their buffers alive.
    uses: HashMap<(usize, usize), usize>,
    bytes: usize,
}

/// One response's entry in a [`Ledger`], removed on drop.
pub(in crate::http) struct Charge {
    state: Arc<Mutex<State>>,
    buffers: Arc<[Bytes]>,
    bytes: usize,
    number: u64,
    progress: Progress,
}

enum Progress {
    Moving,
    /// The client accepts no data, and counts as stalled when the timer expires.
    Blocked(Pin<Box<Sleep>>),
    Stalled {
        number: u64,
        evicted: oneshot::Receiver<()>,
    },
    Evicted,
}

impl Ledger {
    pub(in crate::http) fn new(limits: &Limits) -> Self {
        Self(Arc::new(Mutex::new(State {
            bytes_max: limits.responses_bytes_max,
            stalled_bytes_max: limits.stalled_responses_bytes_max,
            stalled_after: limits.stalled_after,
            all: Tally::default(),
            sizes: BTreeSet::new(),
            stalled: Tally::default(),
            stalls: BTreeMap::new(),
            next_number: 0,
        })))
    }

    /// Charges the buffers of a response, or returns `None` if there is no room for them.
    pub(in crate::http) fn charge(&self, buffers: Arc<[Bytes]>) -> Option<Charge> {
        let bytes = buffers.iter().map(Bytes::len).sum();
        let mut state = self.0.lock();
        let number = state.take_number();
        let before = state.all.bytes;
        state.all.add(&buffers);
        state.sizes.insert((bytes, number));
        let largest = state.sizes.last().map_or(0, |(bytes, _)| *bytes);
        let bytes_max = state.bytes_max.max(largest.saturating_mul(LARGEST_RESPONSES_MIN));
        let fits = state.all.bytes <= bytes_max.max(before);
        drop(state);
        let charge =
            Charge { state: Arc::clone(&self.0), buffers, bytes, number, progress: Progress::Moving };
        fits.then_some(charge)
    }
}

impl State {
    fn take_number(&mut self) -> u64 {
        self.next_number += 1;
        self.next_number
    }

    /// Records that a response of `bytes` bytes has stalled, and evicts older ones to make room for it.
    fn stall(&mut self, buffers: &Arc<[Bytes]>, bytes: usize) -> Progress {
        self.stalled.add(buffers);
        while self.stalled.bytes > self.stalled_bytes_max.max(bytes)
            && let Some((_, oldest)) = self.stalls.pop_first()
        {
            self.stalled.remove(&oldest.buffers);
        }
        let (keep, evicted) = oneshot::channel();
        let number = self.take_number();
        self.stalls.insert(number, Stall { buffers: Arc::clone(buffers), _keep: keep });
        Progress::Stalled { number, evicted }
    }
}

impl Tally {
    fn add(&mut self, buffers: &[Bytes]) {
        for buffer in buffers {
            let uses = self.uses.entry((buffer.as_ptr().addr(), buffer.len())).or_default();
            if *uses == 0 {
                self.bytes += buffer.len();
            }
            *uses += 1;
        }
    }

    fn remove(&mut self, buffers: &[Bytes]) {
        for buffer in buffers {
            if let Entry::Occupied(mut uses) = self.uses.entry((buffer.as_ptr().addr(), buffer.len())) {
                *uses.get_mut() -= 1;
                if *uses.get() == 0 {
                    uses.remove();
                    self.bytes -= buffer.len();
                }
            }
        }
    }
}

impl Charge {
    /// Records that the client has accepted data.
    pub(in crate::http) fn moved(&mut self) {
        if let Progress::Stalled { number, .. } = self.progress {
            let mut state = self.state.lock();
            if state.stalls.remove(&number).is_some() {
                state.stalled.remove(&self.buffers);
            }
        }
        self.progress = Progress::Moving;
    }

    /// Records that the client accepts no data. Returns `Ready` once its connection must be closed.
    pub(in crate::http) fn poll_evicted(&mut self, context: &mut Context<'_>) -> Poll<()> {
        loop {
            self.progress = match &mut self.progress {
                Progress::Moving => {
                    let stalled_after = self.state.lock().stalled_after;
                    Progress::Blocked(Box::pin(sleep(stalled_after)))
                }
                Progress::Blocked(timer) => {
                    ready!(timer.as_mut().poll(context));
                    self.state.lock().stall(&self.buffers, self.bytes)
                }
                Progress::Stalled { evicted, .. } => {
                    let _ = ready!(Pin::new(evicted).poll(context));
                    Progress::Evicted
                }
                Progress::Evicted => return Poll::Ready(()),
            };
        }
    }
}

impl Drop for Charge {
    fn drop(&mut self) {
        self.moved();
        let mut state = self.state.lock();
        state.all.remove(&self.buffers);
        state.sizes.remove(&(self.bytes, self.number));
    }
}

#[cfg(test)]
mod tests {
    use std::task::Waker;

    use super::*;

    fn ledger(responses_bytes_max: usize, stalled_responses_bytes_max: usize) -> Ledger {
        Ledger::new(&Limits { responses_bytes_max, stalled_responses_bytes_max, ..Limits::default() })
    }

    fn body(bytes: usize) -> Arc<[Bytes]> {
        [Bytes::from(vec![0; bytes])].into()
    }

    fn is_evicted(charge: &mut Charge) -> bool {
        charge.poll_evicted(&mut Context::from_waker(Waker::noop())).is_ready()
    }

    async fn stalled(ledger: &Ledger, buffers: Arc<[Bytes]>) -> Charge {
        let mut charge = ledger.charge(buffers).unwrap();
        assert!(!is_evicted(&mut charge));
        sleep(2 * Limits::default().stalled_after).await;
        assert!(!is_evicted(&mut charge), "the latest response to stall is kept");
        charge
    }

    #[tokio::test(start_paused = true)]
    async fn response_that_has_been_stalled_longest_is_evicted() {
        let ledger = ledger(1000, 20);
        let mut resumed = stalled(&ledger, body(10)).await;
        let mut oldest = stalled(&ledger, body(10)).await;
        resumed.moved();
        let mut newer = stalled(&ledger, body(10)).await;
        assert!(!is_evicted(&mut oldest));
        let mut newest = stalled(&ledger, body(10)).await;
        let evicted = [&mut resumed, &mut oldest, &mut newer, &mut newest].map(is_evicted);
        assert_eq!(evicted, [false, true, false, false]);
        drop((resumed, oldest, newer, newest));
        let state = ledger.0.lock();
        assert_eq!([state.all.bytes, state.stalled.bytes, state.sizes.len(), state.stalls.len()], [0; 4]);
    }

    #[tokio::test(start_paused = true)]
    async fn shared_buffers_count_once() {
        let (ledger, shared) = (ledger(10, 10), body(100));
        let mut charges = Vec::new();
        for _ in 0..10 {
            charges.push(stalled(&ledger, Arc::clone(&shared)).await);
        }
        assert!(!charges.iter_mut().any(is_evicted));
    }

    #[test]
    fn response_without_room_is_refused() {
        let ledger = ledger(100, 100);
        let mut charges: Vec<_> = (0..20).filter_map(|_| ledger.charge(body(10))).collect();
        assert_eq!(charges.len(), 10);
        charges.pop();
        assert!(ledger.charge(body(10)).is_some());
    }

    #[test]
    fn limit_grows_with_the_largest_response() {
        let ledger = ledger(100, 100);
        let mut charges: Vec<_> = (0..20).filter_map(|_| ledger.charge(body(1000))).collect();
        assert_eq!(charges.len(), LARGEST_RESPONSES_MIN);
        charges.pop();
        assert!(ledger.charge(body(10)).is_some());
    }
}
