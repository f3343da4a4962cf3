//! Discard requests and their hooks. Nothing here is generic over the future's value.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::Waker;

use super::awaited::Tracking;
use super::waiters::Waiters;
use super::{Failure, nesting};

/// The state of a future's discard request.
pub(super) enum Discard {
    /// Not requested, and no hook is registered.
    NoHooks,
    /// The same, and the callback only waits for the operation to end.
    Unwanted,
    Hook(Hook),
    Hooks(Vec<Hook>),
    /// A request completes the future immediately, because there is no operation to stop.
    Ends,
    Requested,
}

impl Discard {
    /// Adds a hook, or returns it if a request was already made or would complete the future directly.
    pub(super) fn add(&mut self, hook: Hook) -> Option<Hook> {
        if matches!(self, Self::Ends | Self::Requested) {
            return Some(hook);
        }
        *self = match std::mem::replace(self, Self::NoHooks) {
            Self::Hook(first) => Self::Hooks(vec![first, hook]),
            Self::Hooks(mut hooks) => {
                hooks.push(hook);
                Self::Hooks(hooks)
            }
            _ => Self::Hook(hook),
        };
        None
    }

    /// Removes the hooks of a future that completes without a discard request.
    #[inline]
    pub(super) fn take_hooks(&mut self) -> Option<Self> {
        matches!(self, Self::Hook(_) | Self::Hooks(_)).then(|| std::mem::replace(self, Self::NoHooks))
    }

    /// Returns the future that requests are forwarded to, if they have no other effect.
    pub(super) fn only_upstream(&self) -> Option<Upstream> {
        match self {
            Self::Hook(Hook::Upstream(upstream)) => Some(upstream.clone()),
            _ => None,
        }
    }

    /// Runs the hooks.
    pub(super) fn run(self) {
        match self {
            Self::Hook(hook) => hook.run(),
            Self::Hooks(hooks) => hooks.into_iter().for_each(Hook::run),
            Self::NoHooks | Self::Unwanted | Self::Ends | Self::Requested => {}
        }
    }

    /// Drops the hooks. Their destructors may panic or complete other futures.
    #[inline]
    pub(super) fn dispose(self) {
        match self {
            // The actor that this waker refers to is running.
            Self::Hook(Hook::Wake(waker)) => drop(waker),
            hooks => nesting::run(move || drop(hooks)),
        }
    }
}

/// An action triggered by a discard request.
pub(super) enum Hook {
    Call(Box<dyn FnOnce() + Send>),
    Upstream(Upstream),
    Wake(Waker),
}

impl Hook {
    pub(super) fn run(self) {
        match self {
            Self::Call(call) => nesting::run(call),
            Self::Upstream(upstream) => nesting::run(move || upstream.discard()),
            Self::Wake(waker) => waker.wake(),
        }
    }
}

/// A weak handle to a future that something else depends on, such as the one that discard requests are forwarded to.
#[derive(Clone)]
pub(crate) struct Upstream(pub(super) Weak<dyn AnyFuture>);

impl Upstream {
    pub(crate) fn discard(&self) {
        if let Some(shared) = self.0.upgrade() {
            shared.request_discard();
        }
    }

    /// Tells the producer that nobody needs the outcome, without interrupting it.
    pub(super) fn lose_interest(&self) {
        if let Some(shared) = self.0.upgrade() {
            shared.lose_interest();
        }
    }

    /// Like [`Promise::is_wanted`](super::Promise::is_wanted).
    pub(crate) fn is_wanted(&self) -> bool {
        // The promise holds one reference, and this function another.
        self.0.upgrade().is_some_and(|shared| shared.is_wanted(Arc::strong_count(&shared) > 2))
    }

    /// Calls `f` under the future's lock, if it is pending.
    pub(super) fn inspect<R>(&self, f: impl FnOnce(Pending<'_>) -> R) -> Option<R> {
        let mut f = Some(f);
        let mut result = None;
        self.0.upgrade()?.inspect(&mut |pending| result = f.take().map(|f| f(pending)));
        result
    }
}

/// The shared state of a future, without the type of its value.
pub(super) trait AnyFuture: Send + Sync {
    fn request_discard(&self);
    fn lose_interest(&self);
    fn fail(&self, failure: Failure);
    fn is_wanted(&self, has_future: bool) -> bool;
    fn inspect(&self, f: &mut dyn FnMut(Pending<'_>));
}

/// The locked state of a pending future.
pub(super) struct Pending<'a> {
    pub(super) tracking: &'a mut Tracking,
    pub(super) waiters: &'a Waiters,
    pub(super) discard: &'a Discard,
    pub(super) canceled: &'a AtomicBool,
}

impl Pending<'_> {
    /// Makes the actor skip the handler of this reply, unless it has started.
    pub(super) fn withdraw(&self) {
        self.canceled.store(true, Ordering::Relaxed);
    }
}
