//! Cooperative budgets, which make an async handler or task yield even if everything it awaits is ready.

use std::cell::Cell;
use std::future::poll_fn;
use std::mem::ManuallyDrop;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use tokio::task::coop::{RestoreOnPending, has_budget_remaining, poll_proceed, unconstrained};

/// How many ready futures of this crate one poll may await. tokio's budget has the same size.
const READY_FUTURES_MAX: u8 = 128;

thread_local! {
    /// Gives this thread a full tokio budget when it is dropped.
    ///
    /// tokio grants a budget only to its tasks and inside `block_on`, where its blocking functions panic. A saved
    /// budget works anywhere. It owns nothing, so the thread needs no destructor for it.
    static SAVED: Cell<Option<ManuallyDrop<RestoreOnPending>>> = const { Cell::new(None) };
    /// Likewise, a budget of one unit.
    static LAST_UNIT: Cell<Option<ManuallyDrop<RestoreOnPending>>> = const { Cell::new(None) };
    /// How many more ready futures the current poll may await. `None` outside [`with_budget`].
    static READY_FUTURES_LEFT: Cell<Option<u8>> = const { Cell::new(None) };
}

/// Calls `poll` with a full budget, which also covers tokio's resources.
#[inline(always)]
pub(crate) fn with_budget<T>(poll: impl FnOnce() -> T) -> T {
    let _restore = RestoreLimit(READY_FUTURES_LEFT.replace(Some(READY_FUTURES_MAX)));
    let mut poll = Some(poll);
    let budgeted = poll_fn(|_| {
        refill();
        poll.take().map_or(Poll::Pending, |poll| Poll::Ready(poll()))
    });
    // `unconstrained` removes the budget again, so that synchronous handlers have none.
    match pin!(unconstrained(budgeted)).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => output,
        Poll::Pending => unreachable!("the first poll is ready"),
    }
}

/// Restores the saved tokio budget, if the thread has one, and saves it for the next poll.
#[inline]
fn refill() {
    if let Some(saved) = SAVED.take().map(ManuallyDrop::into_inner) {
        drop(saved);
        SAVED.set(current_budget());
    }
}

/// Saves the current tokio budget for the actors that run on this thread, unless one is saved already. Call it at
/// the start of a task's poll.
#[inline]
pub(super) fn save() {
    SAVED.set(SAVED.take().or_else(current_budget));
}

/// Spends the rest of the current task's budget.
///
/// tokio then appends the task that this one has woken to the thread's queue. It would otherwise run that task out of
/// turn, and wake another thread after every third such switch, which costs more than an ask.
#[inline]
pub(super) fn exhaust() {
    drop(LAST_UNIT.take().map(ManuallyDrop::into_inner));
    // After the first call on a thread, one step is enough.
    for _ in 0..=u8::MAX {
        if !has_budget_remaining() {
            return;
        }
        LAST_UNIT.set(current_budget());
    }
}

#[inline]
fn current_budget() -> Option<ManuallyDrop<RestoreOnPending>> {
    match poll_proceed(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(budget) => Some(ManuallyDrop::new(budget)),
        Poll::Pending => None,
    }
}

/// Charges the budget for a future that is ready. Once it is used up, wakes the task and returns `Pending`.
#[inline]
pub(crate) fn poll_budget(cx: &Context<'_>) -> Poll<()> {
    match READY_FUTURES_LEFT.get() {
        None => Poll::Ready(()),
        Some(0) => {
            // Refill at once, or a nested `block_on` would never finish.
            READY_FUTURES_LEFT.set(Some(READY_FUTURES_MAX));
            cx.waker().wake_by_ref();
            Poll::Pending
        }
        Some(left) => {
            READY_FUTURES_LEFT.set(Some(left - 1));
            Poll::Ready(())
        }
    }
}

struct RestoreLimit(Option<u8>);

impl Drop for RestoreLimit {
    #[inline]
    fn drop(&mut self) {
        READY_FUTURES_LEFT.set(self.0);
    }
}
