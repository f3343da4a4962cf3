//! The workload common to all libraries: the actor, its messages and the completion gate.

use std::future::{Future, poll_fn};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::Poll;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::Notify;

use crate::measure::Sample;

/// A library that runs actors.
pub(crate) trait Library: Clone + Send + Sync + 'static {
    /// The handle to one of its actors.
    type Actor: Actor;

    /// Starts the library on a two-worker runtime. A library with its own threads leaves the runtime idle.
    fn start(runtime: &Handle) -> Self;

    /// Spawns an actor. `place` groups related actors, for libraries that pin actors to threads.
    fn spawn(&self, place: usize, worker: Worker<Self::Actor>) -> impl Future<Output = Self::Actor> + Send;

    /// Runs non-actor code where users of the library would normally run it.
    fn client(&self, place: usize, work: impl Future<Output = ()> + Send + 'static);

    /// Measures asks over loopback, on tokio. By default, the actor is behind a hyper endpoint.
    fn remote_asks(actor: Self::Actor, count: u64) -> impl Future<Output = Sample> + Send {
        crate::remote::hyper::asks(actor, count)
    }

    /// Stops the library's threads and waits for them to exit.
    fn stop(self, runtime: &Handle);
}

/// An actor handle, as users of the library hold it.
pub(crate) trait Actor: Clone + Send + Sync + 'static {
    /// Sends a one-way message.
    fn tell(&self, message: Tell<Self>) -> impl Future<Output = ()> + Send;

    /// Increments the actor's counter and returns the new value.
    fn bump(&self) -> impl Future<Output = u64> + Send;

    /// Like [`Actor::bump`], in an async handler that first awaits [`suspend`].
    fn bump_async(&self) -> impl Future<Output = u64> + Send;
}

/// Returns `Pending` once and wakes its task, like I/O that completes immediately.
pub(crate) fn suspend() -> impl Future<Output = ()> {
    let mut has_waited = false;
    poll_fn(move |cx| {
        if std::mem::replace(&mut has_waited, true) {
            return Poll::Ready(());
        }
        cx.waker().wake_by_ref();
        Poll::Pending
    })
}

/// A one-way message.
pub(crate) enum Tell<A> {
    /// Adds to the counter.
    Add(u64),
    /// Increments the counter and signals the gate.
    Touch,
    /// Increments the counter and is forwarded to the neighbor for this many more hops.
    Ball(u64),
    /// Sets the actor's neighbor.
    Meet(A),
    /// Starts [`timers`], each of which sends `Touch` to the actor.
    Arm(Duration),
    /// Increments the counter and stops the actor.
    Finish,
}

/// The action that the library must take after a message.
pub(crate) enum Then<'a, A> {
    Wait,
    Send(&'a A, Tell<A>),
    Delay(Duration),
    Stop,
}

/// The actor's state and message handling, shared by all libraries.
pub(crate) struct Worker<A> {
    seen: u64,
    /// The count at which the actor signals the gate.
    awaited: u64,
    neighbor: Option<A>,
    gate: &'static Gate,
    finished: bool,
}

impl<A> Worker<A> {
    pub(crate) fn new(gate: &'static Gate) -> Self {
        Self::awaiting(u64::MAX, gate)
    }

    pub(crate) fn awaiting(awaited: u64, gate: &'static Gate) -> Self {
        Self { seen: 0, awaited, neighbor: None, gate, finished: false }
    }

    #[inline]
    pub(crate) fn tell(&mut self, message: Tell<A>) -> Then<'_, A> {
        match message {
            Tell::Add(count) => self.add(count),
            Tell::Touch => self.touch(),
            Tell::Ball(hops) => {
                if let Some((neighbor, hops)) = self.ball(hops) {
                    return Then::Send(neighbor, Tell::Ball(hops));
                }
            }
            Tell::Meet(neighbor) => self.meet(neighbor),
            Tell::Arm(first) => return Then::Delay(first),
            Tell::Finish => {
                self.finish();
                return Then::Stop;
            }
        }
        Then::Wait
    }

    #[inline]
    pub(crate) fn bump(&mut self) -> u64 {
        self.seen += 1;
        self.seen
    }

    pub(crate) async fn bump_async(&mut self) -> u64 {
        suspend().await;
        self.bump()
    }

    #[inline]
    pub(crate) fn add(&mut self, count: u64) {
        self.seen += count;
        if self.seen == self.awaited {
            self.gate.arrive();
        }
    }

    #[inline]
    pub(crate) fn touch(&mut self) {
        self.seen += 1;
        self.gate.arrive();
    }

    /// Returns the ball's next recipient and its remaining hops.
    #[inline]
    pub(crate) fn ball(&mut self, hops: u64) -> Option<(&A, u64)> {
        self.seen += 1;
        let Some(left) = hops.checked_sub(1) else {
            self.gate.arrive();
            return None;
        };
        self.neighbor.as_ref().map(|neighbor| (neighbor, left))
    }

    pub(crate) fn meet(&mut self, neighbor: A) {
        self.neighbor = Some(neighbor);
    }

    #[inline]
    pub(crate) fn finish(&mut self) {
        // An actor that missed the preceding message leaves the gate closed.
        self.finished = self.seen > 0;
        self.seen += 1;
    }
}

impl<A> Drop for Worker<A> {
    fn drop(&mut self) {
        if self.finished {
            self.gate.arrive();
        }
    }
}

/// Number of timers per actor.
pub(crate) const TIMERS: usize = 100;

/// Returns the delay of each of an actor's timers.
pub(crate) fn timers(first: Duration) -> impl Iterator<Item = Duration> + Send {
    (0..TIMERS as u64).map(move |n| first + Duration::from_millis(2) * n as u32)
}

/// A countdown latch that opens after the expected number of arrivals.
///
/// It is leaked on purpose. With reference counting, all threads would write to one cache line whenever an
/// actor starts or stops, which is more than some libraries do themselves.
pub(crate) struct Gate {
    left: AtomicUsize,
    opened: Notify,
    arrivals: Option<Mutex<Vec<Instant>>>,
}

impl Gate {
    pub(crate) fn new(expected: usize) -> &'static Self {
        Box::leak(Box::new(Self { left: AtomicUsize::new(expected), opened: Notify::new(), arrivals: None }))
    }

    /// Creates a gate that records the time of each arrival.
    pub(crate) fn timed(expected: usize) -> &'static Self {
        Box::leak(Box::new(Self {
            left: AtomicUsize::new(expected),
            opened: Notify::new(),
            arrivals: Some(Mutex::default()),
        }))
    }

    pub(crate) fn arrivals(&self) -> Vec<Instant> {
        self.arrivals.as_ref().map(|arrivals| arrivals.lock().clone()).unwrap_or_default()
    }

    /// Resets the gate to wait for `expected` arrivals.
    pub(crate) fn close(&self, expected: usize) {
        let left = self.left.swap(expected, Ordering::AcqRel);
        assert_eq!(left, 0, "unexpected number of arrivals");
    }

    fn arrive(&self) {
        if let Some(arrivals) = &self.arrivals {
            arrivals.lock().push(Instant::now());
        }
        if self.left.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.opened.notify_one();
        }
    }

    /// Waits until the gate opens. Supports one waiter at a time.
    pub(crate) async fn wait(&self) {
        self.opened.notified().await;
        assert_eq!(self.left.load(Ordering::Acquire), 0, "unexpected number of arrivals");
    }
}
