//! The state shared by a promise and its futures, in a single allocation.
//!
//! This code is compiled for each type of value, so all that does not touch the value is in `waiters` and `discard`.

use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Poll, Waker};

use parking_lot::Mutex;

use super::awaited::{self, Holder, Queue, Tracking};
use super::discard::{AnyFuture, Discard, Hook, Pending, Upstream};
use super::waiters::{Completion, Handle, Waiters};
use super::{Failure, FutureError, FutureState, Outcome, nesting};

/// The cell that passes an outcome from a promise to its consumer.
pub(super) struct Shared<T> {
    state: Mutex<State<T>>,
    /// Whether the future has completed. Readable without the lock.
    ended: AtomicBool,
    /// Whether a discard has been requested. Readable without the lock.
    discarded: AtomicBool,
    /// Whether the handler that produces the outcome is skipped if it has not started.
    pub(super) canceled: AtomicBool,
    /// Whether this is the reply to an ask or request.
    pub(super) is_reply: AtomicBool,
    /// The number of future handles created so far. Each handle registers its waker under its own number.
    handles: AtomicU32,
    /// Present if the outcome may depend on an ask. It is [`Shared::upstream`], which needs a bound on `T` that a poll
    /// does not have.
    erase: Option<fn(&Arc<Self>) -> Upstream>,
}

struct State<T> {
    progress: Progress<T>,
    waiters: Waiters,
    discard: Discard,
    tracking: Tracking,
}

/// All variants before [`Progress::Ended`] are pending states.
enum Progress<T> {
    /// No callback is registered.
    Awaited,
    /// The first callback receives the outcome. Any other consumer sees the future as abandoned.
    Callback(Callback<T>),
    Ended(Outcome<T>),
    Taken,
}

type Consumer<T> = Box<dyn FnOnce(Outcome<T>) + Send>;

/// A consumer, boxed so that the code which calls it is compiled once for each `T` and not for each closure.
struct Callback<T> {
    consumer: Consumer<T>,
    /// [`call_nested`], which needs a bound on `T` that the producer side does not have.
    caller: fn(Consumer<T>, Outcome<T>),
}

fn call_nested<T: 'static>(consumer: Consumer<T>, outcome: Outcome<T>) {
    nesting::run(move || consumer(outcome));
}

impl<T: Send> AnyFuture for Shared<T> {
    fn request_discard(&self) {
        Shared::request_discard(self);
    }

    fn lose_interest(&self) {
        let mut state = self.state.lock();
        match state.discard {
            Discard::NoHooks => state.discard = Discard::Unwanted,
            Discard::Ends => {
                drop(state);
                Shared::request_discard(self);
            }
            _ => {}
        }
    }

    fn fail(&self, failure: Failure) {
        self.complete(Err(FutureError::Failed(failure)));
    }

    fn is_wanted(&self, has_future: bool) -> bool {
        Shared::is_wanted(self, has_future)
    }

    fn inspect(&self, f: &mut dyn FnMut(Pending<'_>)) {
        let mut state = self.state.lock();
        if state.is_pending() {
            let State { tracking, waiters, discard, .. } = &mut *state;
            f(Pending { tracking, waiters, discard, canceled: &self.canceled });
        }
    }
}

impl<T> State<T> {
    fn is_pending(&self) -> bool {
        !matches!(self.progress, Progress::Ended(_) | Progress::Taken)
    }

    /// Ends a pending state, and returns its callback.
    fn take_callback(&mut self) -> Option<Callback<T>> {
        match std::mem::replace(&mut self.progress, Progress::Taken) {
            Progress::Callback(callback) => Some(callback),
            _ => None,
        }
    }

    /// Takes the outcome of a completed future. Later callers get `Abandoned`.
    fn take(&mut self) -> Option<Outcome<T>> {
        if self.is_pending() {
            return None;
        }
        match std::mem::replace(&mut self.progress, Progress::Taken) {
            Progress::Ended(outcome) => Some(outcome),
            _ => Some(Err(FutureError::Abandoned)),
        }
    }
}

impl<T> Shared<T> {
    pub(super) fn pending() -> Self {
        Self::new(Progress::Awaited, Discard::NoHooks, false)
    }

    pub(super) fn ended(outcome: Outcome<T>) -> Self {
        Self::new(Progress::Ended(outcome), Discard::NoHooks, true)
    }

    pub(super) fn watching() -> Self {
        Self::new(Progress::Awaited, Discard::Ends, false)
    }

    fn new(progress: Progress<T>, discard: Discard, ended: bool) -> Self {
        let tracking = Tracking::new(Holder::Upstream);
        Self {
            state: Mutex::new(State { progress, waiters: Waiters::None, discard, tracking }),
            ended: AtomicBool::new(ended),
            discarded: AtomicBool::new(false),
            canceled: AtomicBool::new(false),
            is_reply: AtomicBool::new(false),
            handles: AtomicU32::new(1),
            erase: None,
        }
    }

    /// Returns the number for a new handle. The first handle is 0.
    pub(super) fn next_handle(&self) -> Handle {
        self.handles.fetch_add(1, Ordering::Relaxed)
    }

    /// Sets the outcome unless it is already set. Callbacks run on this thread, outside the lock.
    pub(super) fn complete(&self, outcome: Outcome<T>) {
        let mut guard = self.state.lock();
        let state = &mut *guard;
        if !state.is_pending() {
            return drop(guard); // Unlock before the outcome's destructor runs user code.
        }
        self.ended.store(true, Ordering::Release);
        let completion = Completion::take(&mut state.waiters, &mut state.discard);
        if let Some(Callback { consumer, caller }) = state.take_callback() {
            drop(guard);
            caller(consumer, outcome);
        } else {
            state.progress = Progress::Ended(outcome);
            drop(guard);
        }
        completion.finish();
    }

    pub(super) fn request_discard(&self) {
        let mut state = self.state.lock();
        if !state.is_pending() {
            return;
        }
        let hooks = std::mem::replace(&mut state.discard, Discard::Requested);
        self.discarded.store(true, Ordering::Release);
        drop(state);
        match hooks {
            Discard::Ends => self.complete(Err(FutureError::Discarded)),
            hooks => hooks.run(),
        }
    }

    /// Requests a discard for a handle that is being dropped. Its task is not woken: tokio would treat that as a
    /// yield, and wake another thread.
    pub(super) fn cancel(&self, handle: Handle) {
        self.canceled.store(true, Ordering::Relaxed);
        let _task = self.state.lock().waiters.remove_only_task(handle);
        self.request_discard();
    }

    pub(super) fn on_discard(&self, call: Box<dyn FnOnce() + Send>) {
        self.add_hook(Hook::Call(call));
    }

    /// Also forwards discard requests to `upstream`.
    pub(super) fn follow(&self, upstream: Upstream) {
        self.add_hook(Hook::Upstream(upstream));
    }

    /// Forwards discard requests to `upstream`, replacing any other hooks.
    pub(super) fn follow_only(&self, upstream: Upstream) {
        let mut state = self.state.lock();
        if matches!(state.discard, Discard::Requested) {
            drop(state);
            return Hook::Upstream(upstream).run();
        }
        let earlier = std::mem::replace(&mut state.discard, Discard::Hook(Hook::Upstream(upstream)));
        drop(state);
        drop(earlier);
    }

    pub(super) fn add_hook(&self, hook: Hook) {
        let mut state = self.state.lock();
        if !state.is_pending() {
            return drop(state); // Unlock before dropping the hook.
        }
        if matches!(hook, Hook::Wake(_)) {
            // An async handler adds this hook when it first waits.
            state.tracking.note_handler();
        }
        let requested = matches!(state.discard, Discard::Requested);
        let rejected = state.discard.add(hook);
        drop(state); // Unlock before running or dropping the hook.
        if requested && let Some(hook) = rejected {
            hook.run();
        }
    }

    pub(super) fn is_wanted(&self, has_future: bool) -> bool {
        !self.has_ended() && !self.discard_requested() && (has_future || self.has_callback())
    }

    pub(super) fn discard_requested(&self) -> bool {
        self.discarded.load(Ordering::Acquire) && !self.has_ended()
    }

    /// Returns `true` if a callback needs the outcome.
    pub(super) fn has_callback(&self) -> bool {
        let state = self.state.lock();
        matches!(state.progress, Progress::Callback(_)) && !matches!(state.discard, Discard::Unwanted)
    }

    /// Takes the outcome, or registers `waker` for `handle`, replacing its previous waker.
    pub(super) fn take_or_wait(
        self: &Arc<Self>,
        handle: Handle,
        waker: &Waker,
        queue: &dyn Fn() -> Option<Weak<dyn Queue>>,
    ) -> Poll<Outcome<T>> {
        let mut state = self.state.lock();
        if let Some(outcome) = state.take() {
            return Poll::Ready(outcome);
        }
        // Dropping a waker runs user code, so the previous one is dropped outside the lock.
        let _earlier = state.waiters.set_waker(handle, waker);
        let news = state.tracking.note_poll();
        drop(state);
        if let Some((news, erase)) = news.zip(self.erase) {
            awaited::record(news, erase(self), queue());
        }
        Poll::Pending
    }

    pub(super) fn has_ended(&self) -> bool {
        self.ended.load(Ordering::Acquire)
    }

    /// Takes the outcome, if any. The last owner of the cell skips the lock.
    pub(super) fn take(self: Arc<Self>) -> Option<Outcome<T>> {
        match Arc::try_unwrap(self) {
            Ok(shared) => shared.state.into_inner().take(),
            Err(shared) => shared.state.lock().take(),
        }
    }

    pub(super) fn state(&self) -> FutureState {
        match &self.state.lock().progress {
            Progress::Ended(Ok(_)) => FutureState::Ready,
            Progress::Ended(Err(FutureError::Failed(_))) => FutureState::Failed,
            Progress::Ended(Err(FutureError::Discarded)) => FutureState::Discarded,
            Progress::Ended(Err(FutureError::Abandoned)) => FutureState::Abandoned,
            Progress::Taken => FutureState::Taken,
            _ => FutureState::Pending,
        }
    }
}

impl<T: Send + 'static> Shared<T> {
    #[inline]
    pub(super) fn held_by(holder: Holder) -> Self {
        let mut shared = Self { erase: Some(Self::upstream), ..Self::pending() };
        shared.state.get_mut().tracking.holder = holder;
        shared
    }

    pub(super) fn following(upstream: Upstream) -> Self {
        let mut shared = Self::held_by(Holder::Upstream);
        shared.state.get_mut().discard = Discard::Hook(Hook::Upstream(upstream));
        shared
    }

    /// Calls `consumer` with the outcome, immediately or on completion. `this` is `None` once the outcome has
    /// been taken.
    pub(super) fn on_any(this: Option<Arc<Self>>, consumer: Consumer<T>) {
        let this = match this {
            Some(this) if !this.has_ended() => this,
            ended => {
                return call_nested(
                    consumer,
                    ended.and_then(Self::take).unwrap_or(Err(FutureError::Abandoned)),
                );
            }
        };
        let mut state = this.state.lock();
        if let Some(outcome) = state.take() {
            drop(state);
            return call_nested(consumer, outcome);
        }
        match state.progress {
            Progress::Awaited => {
                state.progress = Progress::Callback(Callback { consumer, caller: call_nested })
            }
            _ => state.waiters.add_callback(Box::new(move || consumer(Err(FutureError::Abandoned)))),
        }
    }

    pub(super) fn upstream(self: &Arc<Self>) -> Upstream {
        let weak: Weak<Self> = Arc::downgrade(self);
        Upstream(weak)
    }
}
