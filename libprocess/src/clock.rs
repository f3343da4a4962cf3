//! The clock behind all timers, delays and timeouts.

mod driver;
mod timers;
mod tokio_driver;
mod wheel;

use std::future::{Future as StdFuture, poll_fn};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::Poll;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use libprocess_stout::Time;
use parking_lot::{Condvar, Mutex};
use tokio::sync::Notify;

use crate::{Future, Promise, os};
use timers::{Callback, TimerKey, Timers};
use tokio_driver::TokioTime;
pub(crate) use tokio_driver::is_time_paused;

/// A source of time, timers and timeouts, either real or virtual.
///
/// A [system clock](Clock::system) follows the machine's time. A [test clock](Clock::paused) provides virtual
/// time: it stays paused until the test [advances](Clock::advance) it, and [`Clock::settle`] waits until all
/// actors on all nodes that use the clock are idle. Cloning returns another handle to the same clock.
///
/// ```
/// use std::time::Duration;
/// use libprocess::{Clock, Node, Process, Time};
///
/// struct Alarm(bool);
///
/// impl Process for Alarm {
///     fn initialize(&mut self, cx: &mut libprocess::Context<Self>) {
///         cx.delay(Duration::from_secs(3600), |alarm, _cx| alarm.0 = true);
///     }
/// }
///
/// # fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # tokio::runtime::Runtime::new()?.block_on(async {
/// let clock = Clock::paused(Time::EPOCH);
/// let node = Node::builder().clock(clock.clone()).start().await?;
/// let alarm = node.spawn(Alarm(false));
/// clock.settle().await;
/// clock.advance(Duration::from_secs(3600)).await;
/// assert!(alarm.ask(|alarm, _cx| alarm.0).await?);
/// # Ok(()) })
/// # }
/// ```
#[derive(Clone)]
pub struct Clock {
    shared: Arc<Shared>,
    // Dropped with the last handle, which stops the driver thread. That thread holds only `shared`.
    _driver_guard: Arc<DriverGuard>,
}

struct Shared {
    began: Instant,
    /// The machine's uptime just after `began`.
    began_uptime: Duration,
    began_at: Time,
    source: Source,
    state: Mutex<State>,
    changed: Condvar,
    busy: AtomicUsize,
    idle: Notify,
}

struct State {
    /// The current time if the clock is paused, or the origin to compute it from if it is running.
    reading: ClockState,
    timers: Timers,
    driven: bool,
    /// The time at which the driver thread wakes up next, if it is in a timed sleep.
    wakes_at: Option<Time>,
    closed: bool,
}

#[derive(Clone, Copy)]
enum ClockState {
    Paused(Time),
    /// The instant at which the clock started running, and its time at that instant.
    Running(Instant, Time),
}

enum Source {
    System,
    Test,
    Tokio(TokioTime),
}

struct DriverGuard(Arc<Shared>);

impl Drop for DriverGuard {
    fn drop(&mut self) {
        self.0.state.lock().closed = true;
        self.0.changed.notify_all();
        self.0.wake_tokio_driver();
    }
}

impl Shared {
    /// Only a clock that can stand still pays for counting the pending work.
    fn counts_work(&self) -> bool {
        !matches!(self.source, Source::System)
    }

    fn tokio(&self) -> Option<&TokioTime> {
        if let Source::Tokio(tokio) = &self.source { Some(tokio) } else { None }
    }

    fn begin(&self, units: usize) {
        if self.counts_work() {
            self.busy.fetch_add(units, Ordering::SeqCst);
            self.tokio().inspect(|tokio| tokio.note_busy());
        }
    }

    fn end(&self, units: usize) {
        if self.counts_work() && units > 0 && self.busy.fetch_sub(units, Ordering::SeqCst) == units {
            self.tokio().map_or_else(|| self.idle.notify_waiters(), TokioTime::note_idle);
        }
    }

    fn now(&self, reading: ClockState) -> Time {
        match (reading, self.tokio()) {
            (ClockState::Paused(at), _) => at,
            (ClockState::Running(since, from), None) => from + since.elapsed(),
            (ClockState::Running(_, from), Some(tokio)) => from + tokio.elapsed(),
        }
    }

    fn wake_tokio_driver(&self) {
        if let Some(tokio) = self.tokio() {
            tokio.changed.notify_one();
        }
    }
}

impl Clock {
    /// Creates a monotonic system clock. It starts at the current wall-clock time and then follows the
    /// machine's monotonic clock, so it never jumps.
    pub fn system() -> Self {
        Self::new(system_time(), Source::System)
    }

    /// Creates a clock that follows the time of a tokio runtime.
    pub(crate) fn of_tokio(runtime: tokio::runtime::Handle) -> Self {
        let clock = Self::new(system_time(), Source::Tokio(TokioTime::new(runtime)));
        if let Some(tokio) = clock.shared.tokio() {
            tokio.start_driver(Arc::clone(&clock.shared));
        }
        clock
    }

    /// Creates a test clock that is paused at `at` until it is advanced or resumed.
    pub fn paused(at: Time) -> Self {
        Self::new(at, Source::Test)
    }

    fn new(began_at: Time, source: Source) -> Self {
        let began = Instant::now();
        let running = ClockState::Running(began, began_at);
        let (reading, timers) = match source {
            Source::System => (running, Timers::wheel(began_at)),
            Source::Test => (ClockState::Paused(began_at), Timers::exact()),
            Source::Tokio(_) => (running, Timers::exact()),
        };
        let state = State { reading, timers, driven: false, wakes_at: None, closed: false };
        let shared = Arc::new(Shared {
            began,
            began_uptime: os::uptime(),
            began_at,
            source,
            state: Mutex::new(state),
            changed: Condvar::new(),
            busy: AtomicUsize::new(0),
            idle: Notify::new(),
        });
        Self { _driver_guard: Arc::new(DriverGuard(Arc::clone(&shared))), shared }
    }

    /// Returns the current time.
    pub fn now(&self) -> Time {
        match &self.shared.source {
            Source::System => self.shared.began_at + self.shared.began.elapsed(),
            Source::Tokio(tokio) => self.shared.began_at + tokio.elapsed(),
            Source::Test => self.shared.now(self.shared.state.lock().reading),
        }
    }

    /// Like [`Clock::now`], but also counts the time for which the machine was suspended. Use it for deadlines that
    /// another machine enforces, such as that of a lease. Timers do not follow it, and a test clock is never suspended.
    pub fn now_counting_suspends(&self) -> Time {
        let passed = || os::uptime().saturating_sub(self.shared.began_uptime);
        match &self.shared.source {
            Source::System => self.shared.began_at + passed(),
            // Tokio's time may be paused, so only the suspends are added.
            Source::Tokio(_) => self.now() + passed().saturating_sub(self.shared.began.elapsed()),
            Source::Test => self.now(),
        }
    }

    /// Pauses the clock at the current time.
    ///
    /// # Panics
    ///
    /// Panics on a [system clock](Clock::system), which cannot be paused.
    pub fn pause(&self) {
        self.assert_test_clock("paused");
        let mut state = self.shared.state.lock();
        state.reading = ClockState::Paused(self.shared.now(state.reading));
    }

    /// Resumes a paused clock, which then advances in real time.
    pub fn resume(&self) {
        let mut state = self.shared.state.lock();
        if let ClockState::Paused(at) = state.reading {
            state.reading = ClockState::Running(Instant::now(), at);
            self.drive(&mut state);
            self.shared.changed.notify_all();
        }
    }

    /// Returns the deadline of the next timer, if there is one.
    ///
    /// # Panics
    ///
    /// Panics on a [system clock](Clock::system), which fires its timers itself.
    pub fn next_timer(&self) -> Option<Time> {
        self.assert_test_clock("queried for its next timer");
        self.shared.state.lock().timers.next_due()
    }

    /// Moves a paused clock forward to `time` and fires every timer that expires on the way, without waiting
    /// for the work they trigger. This is for callers that run the actors themselves, such as a simulator.
    /// Other callers should use [`Clock::advance`].
    ///
    /// ```
    /// use std::time::Duration;
    /// use libprocess::{Clock, Time};
    ///
    /// let clock = Clock::paused(Time::EPOCH);
    /// let slept = clock.sleep(Duration::from_secs(2));
    /// assert_eq!(clock.next_timer(), Some(Time::EPOCH + Duration::from_secs(2)));
    /// clock.advance_to(Time::EPOCH + Duration::from_secs(3));
    /// assert!(slept.state().has_ended());
    /// assert_eq!(clock.next_timer(), None);
    /// ```
    ///
    /// # Panics
    ///
    /// Panics on a [system clock](Clock::system), or if the clock is not paused.
    pub fn advance_to(&self, time: Time) {
        self.assert_test_clock("advanced");
        while let Some(callbacks) = self.pass(time) {
            callbacks.into_iter().for_each(|callback| callback());
        }
    }

    /// Moves the clock to the next deadline at or before `target` and returns the callbacks due at that
    /// instant. If there is none, moves the clock to `target` and returns `None`.
    fn pass(&self, target: Time) -> Option<Vec<Callback>> {
        let mut state = self.shared.state.lock();
        assert!(
            matches!(state.reading, ClockState::Paused(_)),
            "the clock must be paused before it is advanced"
        );
        let due = state.timers.next_due().filter(|due| *due <= target);
        let at = due.unwrap_or(target);
        state.reading = ClockState::Paused(at.max(self.shared.now(state.reading)));
        due.map(|at| state.timers.take_due(at))
    }

    /// Waits for the actors to [settle](Clock::settle), then moves a paused clock forward by `duration`. The
    /// clock stops at each deadline on the way, fires the timer, and lets the resulting work settle before it
    /// continues.
    ///
    /// # Panics
    ///
    /// Panics on a [system clock](Clock::system), or if the clock is not paused.
    pub async fn advance(&self, duration: Duration) {
        self.assert_test_clock("advanced");
        self.settle().await;
        let target = self.now() + duration;
        while let Some(callbacks) = self.pass(target) {
            callbacks.into_iter().for_each(|callback| callback());
            self.settle().await;
        }
    }

    /// Waits until all nodes that use this clock are idle.
    ///
    /// Idle means that no actor has an event to handle, no future passed to
    /// [`Context::run`](crate::Context::run) or [`Node::run`](crate::Node::run) is runnable, and, on a paused
    /// clock, no timer is due. Future timers, data in flight on a socket and tasks waiting for a socket are
    /// not counted, and neither are the messages behind an async handler that is waiting.
    ///
    /// Call this from the test itself. A future that runs on one of the nodes would deadlock waiting for
    /// itself.
    ///
    /// # Panics
    ///
    /// Panics on a [system clock](Clock::system), which does not track pending work.
    pub async fn settle(&self) {
        self.assert_test_clock("settled");
        loop {
            let mut idle = pin!(self.shared.idle.notified());
            idle.as_mut().enable();
            if self.shared.busy.load(Ordering::Acquire) > 0 {
                idle.await;
                continue;
            }
            match self.due() {
                None => return,
                Some(callbacks) => callbacks.into_iter().for_each(|callback| callback()),
            }
        }
    }

    /// Takes the earliest expired callbacks of a paused clock.
    fn due(&self) -> Option<Vec<Callback>> {
        let mut state = self.shared.state.lock();
        let ClockState::Paused(now) = state.reading else { return None };
        let due = state.timers.next_due().filter(|due| *due <= now)?;
        Some(state.timers.take_due(due))
    }

    /// Calls `f` on the clock's thread after `duration`. `f` must return quickly.
    pub(crate) fn after(&self, duration: Duration, f: impl FnOnce() + Send + 'static) -> Timer {
        self.add_timer(duration, Box::new(f))
    }

    fn add_timer(&self, duration: Duration, f: Box<dyn FnOnce() + Send>) -> Timer {
        let mut state = self.shared.state.lock();
        let due = self.shared.now(state.reading) + duration;
        let key = state.timers.insert(due, f);
        if !state.driven {
            self.drive(&mut state);
        } else if state.wakes_at.is_none_or(|wakes_at| due < wakes_at) {
            // Wake the driver only for an earlier deadline, not for every timeout that is set and canceled.
            self.shared.changed.notify_all();
        }
        drop(state);
        self.shared.wake_tokio_driver();
        Timer { shared: Arc::downgrade(&self.shared), key }
    }

    /// Starts the driver thread if the clock is running and has timers. A paused clock needs no thread.
    fn drive(&self, state: &mut State) {
        if !state.driven
            && matches!(state.reading, ClockState::Running(..))
            && state.timers.next_due().is_some()
            && driver::start(&self.shared, state).is_err()
        {
            driver::start_later(&self.shared);
        }
    }

    /// Starts the driver thread of a running clock ahead of its first timer, when a failure can be reported.
    pub(crate) fn start_driver(&self) -> std::io::Result<()> {
        let mut state = self.shared.state.lock();
        match state.reading {
            ClockState::Running(..) => driver::start(&self.shared, &mut state),
            ClockState::Paused(_) => Ok(()),
        }
    }

    /// Returns a future that completes after `duration`.
    ///
    /// Discarding the future cancels the timer. Dropping it, as `select!` does, leaves the timer in place
    /// until it expires. To put a time limit on another future, use [`Clock::timeout`].
    ///
    /// [Callbacks](Future::on_any) on the future run on the clock's thread and delay all other timers, so
    /// keep them short.
    pub fn sleep(&self, duration: Duration) -> Future<()> {
        let promise = Promise::new();
        let future = promise.future();
        let slot = Arc::new(Mutex::new(Some(promise)));
        let fired = Arc::clone(&slot);
        let timer = self.after(duration, move || {
            let promise = fired.lock().take();
            if let Some(promise) = promise {
                promise.set(());
            }
        });
        if let Some(promise) = &*slot.lock() {
            let slot = Arc::downgrade(&slot);
            promise.on_discard(move || {
                // Canceling drops the callback, and with it the other reference to the slot.
                let promise = slot.upgrade().and_then(|slot| slot.lock().take());
                timer.cancel();
                if let Some(promise) = promise {
                    promise.discard();
                }
            });
        }
        future
    }

    /// Awaits `future` with a timeout. If `duration` elapses first, drops the future and returns `None`.
    pub async fn timeout<F: StdFuture>(&self, duration: Duration, future: F) -> Option<F::Output> {
        let mut sleep = self.sleep(duration).cancel_on_drop();
        let mut future = pin!(future);
        poll_fn(|cx| match future.as_mut().poll(cx) {
            Poll::Ready(output) => Poll::Ready(Some(output)),
            Poll::Pending => Pin::new(&mut sleep).poll(cx).map(|_| None),
        })
        .await
    }

    pub(crate) fn counts_work(&self) -> bool {
        self.shared.counts_work()
    }

    /// Returns whether the clock was created [paused](Clock::paused), as those of a simulation are.
    pub fn is_test_clock(&self) -> bool {
        matches!(self.shared.source, Source::Test)
    }

    /// Registers one unit of work for [`Clock::settle`] to wait for.
    pub(crate) fn begin(&self) {
        self.shared.begin(1);
    }

    /// Marks units of work registered with [`Clock::begin`] as finished.
    pub(crate) fn end(&self, units: usize) {
        self.shared.end(units);
    }

    fn assert_test_clock(&self, action: &str) {
        assert!(self.is_test_clock(), "only a test clock can be {action}, but this is a system clock");
    }
}

impl std::fmt::Debug for Clock {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Clock").field("now", &self.now()).finish_non_exhaustive()
    }
}

/// A handle to a scheduled callback.
///
/// Dropping the handle does not cancel the callback.
#[derive(Debug)]
pub struct Timer {
    shared: std::sync::Weak<Shared>,
    key: TimerKey,
}

impl std::fmt::Debug for Shared {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Clock")
    }
}

impl Timer {
    /// Cancels the timer. Returns `false` if it has already fired or been canceled.
    pub fn cancel(&self) -> bool {
        let Some(shared) = self.shared.upgrade() else { return false };
        let callback = shared.state.lock().timers.remove(self.key);
        // tokio would otherwise advance its paused time to this deadline.
        shared.wake_tokio_driver();
        callback.is_some()
    }
}

fn system_time() -> Time {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Time::EPOCH + since_epoch
}

#[cfg(test)]
mod tests;
