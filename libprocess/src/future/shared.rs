//! The state shared by a promise and its futures, in a single allocation.

use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Poll, Waker};

use parking_lot::{Mutex, MutexGuard};

use super::discard::{Discard, Hook, RequestDiscard, Upstream};
use super::{FutureError, FutureState, Outcome, nesting};

/// The cell that passes an outcome from a promise to its consumer.
pub(super) struct Shared<T> {
    state: Mutex<State<T>>,
    /// Whether the future has completed. Readable without the lock.
    ended: AtomicBool,
    /// Whether a discard has been requested. Readable without the lock.
    discarded: AtomicBool,
    /// Whether that request came from a dropped [`CancelOnDrop`](super::CancelOnDrop).
    pub(super) canceled: AtomicBool,
    /// Whether this is the reply to an ask or request.
    pub(super) is_reply: AtomicBool,
    /// The number of future handles created so far. Each handle registers its waker under its own number.
    handles: AtomicU32,
}

struct State<T> {
    progress: Progress<T>,
    discard: Discard,
}

/// All variants before [`Progress::Ended`] are pending states.
enum Progress<T> {
    /// No consumer is registered yet.
    Awaited,
    Callback(Callback<T>),
    Task(Handle, Waker),
    Several(Box<Consumers<T>>),
    Ended(Outcome<T>),
    Taken,
}

/// The number that distinguishes the futures of one promise.
pub(super) type Handle = u32;

type Consumer<T> = Box<dyn FnOnce(Outcome<T>) + Send>;

/// A consumer, boxed so that the code which calls it is compiled once for each `T` and not for each closure.
struct Callback<T> {
    consumer: Consumer<T>,
    /// [`call_nested`], which needs a bound on `T` that the producer side does not have.
    caller: fn(Consumer<T>, Outcome<T>),
}

impl<T> Callback<T> {
    fn call(self, outcome: Outcome<T>) {
        (self.caller)(self.consumer, outcome);
    }
}

fn call_nested<T: 'static>(consumer: Consumer<T>, outcome: Outcome<T>) {
    nesting::run(move || consumer(outcome));
}

/// The consumers of a promise that has several futures. One receives the outcome, and the others see the
/// future as abandoned.
struct Consumers<T> {
    callbacks: Vec<Callback<T>>,
    tasks: Wakers,
}

/// The waker of each handle that is being awaited.
#[derive(Default)]
struct Wakers(Vec<(Handle, Waker)>);

impl Wakers {
    /// Returns the waker that this one replaces, for the caller to drop outside the lock.
    fn set(&mut self, handle: Handle, waker: &Waker) -> Option<Waker> {
        if let Some((_, earlier)) = self.0.iter_mut().find(|(known, _)| *known == handle) {
            return replace_waker(earlier, waker);
        }
        self.0.push((handle, waker.clone()));
        None
    }

    fn wake(self) {
        self.0.into_iter().for_each(|(_, waker)| waker.wake());
    }
}

impl<T: Send> RequestDiscard for Shared<T> {
    fn request_discard(&self) {
        Shared::request_discard(self);
    }
}

impl<T> Consumers<T> {
    /// Completes a future that has several consumers. A callback takes precedence over tasks.
    fn end(self, mut state: MutexGuard<'_, State<T>>, outcome: Outcome<T>) {
        let mut callbacks = self.callbacks.into_iter();
        match callbacks.next() {
            Some(first) => {
                drop(state);
                first.call(outcome);
            }
            None => {
                state.progress = Progress::Ended(outcome);
                drop(state);
            }
        }
        for callback in callbacks {
            callback.call(Err(FutureError::Abandoned));
        }
        self.tasks.wake();
    }
}

impl<T> State<T> {
    fn is_pending(&self) -> bool {
        !matches!(self.progress, Progress::Ended(_) | Progress::Taken)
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

    /// Converts the consumers to a list so that another one can be added.
    fn several(&mut self) -> &mut Consumers<T> {
        if !matches!(self.progress, Progress::Several(_)) {
            let mut several = Box::new(Consumers { callbacks: Vec::new(), tasks: Wakers::default() });
            match std::mem::replace(&mut self.progress, Progress::Awaited) {
                Progress::Callback(callback) => several.callbacks.push(callback),
                Progress::Task(handle, waker) => several.tasks.0.push((handle, waker)),
                _ => {}
            }
            self.progress = Progress::Several(several);
        }
        let Progress::Several(several) = &mut self.progress else { unreachable!("set above") };
        several
    }
}

impl<T> Shared<T> {
    pub(super) fn pending() -> Self {
        Self::new(Progress::Awaited, Discard::NoHooks, false)
    }

    pub(super) fn ended(outcome: Outcome<T>) -> Self {
        Self::new(Progress::Ended(outcome), Discard::NoHooks, true)
    }

    pub(super) fn following(upstream: Upstream) -> Self {
        Self::new(Progress::Awaited, Discard::Hook(Hook::Upstream(upstream)), false)
    }

    pub(super) fn watching() -> Self {
        Self::new(Progress::Awaited, Discard::Ends, false)
    }

    fn new(progress: Progress<T>, discard: Discard, ended: bool) -> Self {
        Self {
            state: Mutex::new(State { progress, discard }),
            ended: AtomicBool::new(ended),
            discarded: AtomicBool::new(false),
            canceled: AtomicBool::new(false),
            is_reply: AtomicBool::new(false),
            handles: AtomicU32::new(1),
        }
    }

    /// Returns the number for a new handle. The first handle is 0.
    pub(super) fn next_handle(&self) -> Handle {
        self.handles.fetch_add(1, Ordering::Relaxed)
    }

    /// Sets the outcome unless it is already set. Callbacks run on this thread, outside the lock.
    pub(super) fn complete(&self, outcome: Outcome<T>) {
        let mut state = self.state.lock();
        if !state.is_pending() {
            return drop(state); // Unlock before the outcome's destructor runs user code.
        }
        self.ended.store(true, Ordering::Release);
        let hooks = state.discard.take_hooks();
        if let Progress::Awaited = state.progress {
            state.progress = Progress::Ended(outcome);
            drop(state);
        } else {
            match std::mem::replace(&mut state.progress, Progress::Taken) {
                Progress::Callback(callback) => {
                    drop(state);
                    callback.call(outcome);
                }
                Progress::Task(_, waker) => {
                    state.progress = Progress::Ended(outcome);
                    drop(state);
                    crate::runtime::wake_consumer(waker);
                }
                Progress::Several(several) => several.end(state, outcome),
                Progress::Awaited | Progress::Ended(_) | Progress::Taken => unreachable!("dealt with above"),
            }
        }
        if let Some(hooks) = hooks {
            hooks.dispose();
        }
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
        let mut state = self.state.lock();
        let is_waiting = matches!(state.progress, Progress::Task(known, _) if known == handle);
        let _waker = is_waiting.then(|| std::mem::replace(&mut state.progress, Progress::Awaited));
        drop(state);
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
        let requested = matches!(state.discard, Discard::Requested);
        let rejected = state.discard.add(hook);
        drop(state); // Unlock before running or dropping the hook.
        if requested && let Some(hook) = rejected {
            hook.run();
        }
    }

    pub(super) fn discard_requested(&self) -> bool {
        self.discarded.load(Ordering::Acquire) && !self.has_ended()
    }

    /// Returns `true` if a callback is registered for the outcome.
    pub(super) fn has_callback(&self) -> bool {
        match &self.state.lock().progress {
            Progress::Callback(_) => true,
            Progress::Several(several) => !several.callbacks.is_empty(),
            _ => false,
        }
    }

    /// Takes the outcome, or registers `waker` for `handle`, replacing its previous waker.
    pub(super) fn take_or_wait(&self, handle: Handle, waker: &Waker) -> Poll<Outcome<T>> {
        let mut state = self.state.lock();
        if let Some(outcome) = state.take() {
            return Poll::Ready(outcome);
        }
        // Dropping a waker runs user code, so the previous one is dropped outside the lock.
        let _earlier = match &mut state.progress {
            Progress::Awaited => {
                state.progress = Progress::Task(handle, waker.clone());
                None
            }
            Progress::Task(known, earlier) if *known == handle => replace_waker(earlier, waker),
            _ => state.several().tasks.set(handle, waker),
        };
        drop(state);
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

fn replace_waker(earlier: &mut Waker, waker: &Waker) -> Option<Waker> {
    (!earlier.will_wake(waker)).then(|| std::mem::replace(earlier, waker.clone()))
}

impl<T: Send + 'static> Shared<T> {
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
        let callback = Callback { consumer, caller: call_nested };
        match &mut state.progress {
            Progress::Awaited => state.progress = Progress::Callback(callback),
            _ => state.several().callbacks.push(callback),
        }
    }

    pub(super) fn upstream(self: &Arc<Self>) -> Upstream {
        let weak: Weak<Self> = Arc::downgrade(self);
        Upstream(weak)
    }
}
