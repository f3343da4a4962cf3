//! The event loop that runs an actor for one turn.

use std::sync::Arc;
use std::task::{Poll, Waker};

use tracing::error;

use crate::address::waits;
use crate::future::take_abandoned_reply;
use crate::mailbox::{BodyRef, Cell, Drive, Inbox, Turn};
use crate::node::cleanup;
use crate::panic::{self, Panic};
use crate::pid::{AnyProcess, Shared, Stage, lineage};
use crate::runtime::{Runtime, Slice, allow_blocking, report_of, ticks, with_budget};
use crate::{Context, DeadLetterReason, Exit, Failure, Process};

/// The part of an actor that only the running thread accesses. `process` is dropped before `cx`, whose
/// destructor reports the exit.
pub(crate) struct Body<P> {
    pub(crate) process: P,
    pub(crate) cx: Context<P>,
}

/// A boxed message for an actor.
pub(crate) type Job<P> = Box<dyn FnOnce(&mut Body<P>) + Send>;

impl<P: Process> Body<P> {
    pub(crate) fn new(process: P, cx: Context<P>) -> Self {
        Self { process, cx }
    }
}

thread_local! {
    static IN_HANDLER: std::cell::Cell<bool> = const { std::cell::Cell::new(false) };
}

/// Returns `true` if this thread is running a handler or a hook.
pub(crate) fn is_in_handler() -> bool {
    IN_HANDLER.get()
}

#[inline(always)]
fn as_handler<T>(handler: impl FnOnce() -> T) -> Result<T, Panic> {
    IN_HANDLER.set(true);
    let handled = panic::catch(handler);
    IN_HANDLER.set(false);
    handled
}

/// The next step after a batch of messages.
enum Next {
    Park,
    /// An async handler is waiting.
    Suspend,
    /// The time slice is used up, but more messages may be queued.
    Yield,
    End,
    /// Terminate after a panic.
    Panicked(Panic),
}

// A turn is one unit of work on a test clock, until it is parked, suspended or finished.
impl<P: Process> Drive<Body<P>> for Shared {
    type Place = Runtime;

    fn run(turn: Turn<Self, Body<P>>) -> Option<Turn<Self, Body<P>>> {
        if !turn.cell().may_block::<P>() {
            return run_turn(turn);
        }
        let turn = if turn.cell().lifecycle.blocks() || turn.cell().node.runtime().is_own() {
            let (runtime, threads) = (Arc::clone(turn.cell().node.runtime()), turn.cell().own_threads());
            runtime.place_blocking(threads, turn).err()?
        } else {
            turn
        };
        allow_blocking(|| run_turn(turn))
    }

    fn end(turn: Turn<Self, Body<P>>) {
        finish(turn, false, None);
    }

    fn place(&self) -> &Arc<Runtime> {
        self.node.runtime()
    }
}

#[inline(never)]
fn run_turn<P: Process>(mut turn: Turn<Shared, Body<P>>) -> Option<Turn<Shared, Body<P>>> {
    let began = ticks();
    let mut slice = Slice::new(began);
    turn.cell().note_run(began);
    let clock = turn.cell().node.test_clock();
    let mut counted = began;
    loop {
        let next = turn.with_waker(|inbox, place, waker| handle(inbox, place, waker, &mut slice));
        let now = ticks();
        let took = now.wrapping_sub(std::mem::replace(&mut counted, now));
        if took > 0 {
            turn.cell().note_busy(took);
        }
        let yielded = match next {
            Next::Park => match turn.park() {
                Ok(()) => None,
                Err(again) => {
                    turn = again;
                    continue;
                }
            },
            Next::Suspend => match turn.suspend() {
                Err(woken) if !(slice.count() && slice.is_over(woken.cell().node.runtime())) => {
                    turn = woken;
                    continue;
                }
                suspended => suspended.err(),
            },
            Next::Yield => Some(turn),
            Next::End => {
                finish(turn, true, None);
                return None;
            }
            Next::Panicked(panic) => {
                finish(turn, true, Some(panic));
                return None;
            }
        };
        match (&yielded, clock) {
            (Some(turn), _) => turn.cell().note_ready(),
            (None, Some(clock)) => clock.end(1),
            (None, None) => {}
        }
        return yielded;
    }
}

/// Handles queued messages. A panic in a handler terminates only this actor.
fn handle<P: Process>(
    mut inbox: Inbox<'_, Shared, Body<P>>,
    mut place: BodyRef<'_, Body<P>>,
    waker: &Waker,
    slice: &mut Slice,
) -> Next {
    let cell = inbox.cell();
    let handled = as_handler(|| {
        loop {
            if cell.lifecycle.is_interrupted()
                && let Some(next) = advance(cell, &mut place, waker, slice)
            {
                return next;
            }
            let Some(body) = place.body() else { return Next::End };
            loop {
                if cell.terminates_now() {
                    return Next::End;
                }
                let Some(message) = inbox.next() else { return Next::Park };
                message.call(body);
                if cell.lifecycle.is_interrupted() {
                    break;
                }
                if slice.count() && slice.is_over(cell.node.runtime()) {
                    return Next::Yield;
                }
            }
        }
    });
    if let Some(body) = place.body() {
        body.cx.assert_of(cell);
    }
    handled.unwrap_or_else(Next::Panicked)
}

/// Runs async handlers and lifecycle hooks. Returns `None` when the actor is ready for its next message.
#[inline(never)]
fn advance<P: Process>(
    cell: &Cell<Shared, Body<P>>,
    place: &mut BodyRef<'_, Body<P>>,
    waker: &Waker,
    slice: &mut Slice,
) -> Option<Next> {
    let lifecycle = &cell.lifecycle;
    loop {
        let mut handled = Ok(());
        if place.is_borrowed() {
            cell.clear_wakeup();
            if cell.terminates_now() {
                return Some(Next::End);
            }
            match poll_handler(cell, cell.identity(), &mut || place.poll(waker)) {
                Poll::Ready(result) => handled = result,
                Poll::Pending => return Some(Next::Suspend),
            }
        }
        let Some(Body { process, cx }) = place.body() else { return Some(Next::End) };
        cx.assert_of(cell);
        if let Err(failure) = handled {
            cx.fail(failure);
        }
        if cx.exit().is_some() {
            return Some(Next::End);
        }
        if let Some(handler) = cx.next_async_handler() {
            place.begin(handler);
            if slice.count() && slice.is_over(cell.node.runtime()) {
                return Some(Next::Yield);
            }
            continue;
        }
        match (lifecycle.stage(), lifecycle.is_ending()) {
            (Stage::New, _) => {
                lifecycle.enter(Stage::Initializing);
                process.initialize(cx);
            }
            (Stage::Initializing, false) => {
                lifecycle.enter(Stage::Starting);
                place.begin(|body| Box::pin(body.process.on_start(&mut body.cx)));
            }
            (Stage::Starting, _) => {
                lifecycle.enter(Stage::Running);
                cell.set_initialized();
                if let Some(transitions) = cell.transitions() {
                    transitions.note_running();
                }
            }
            (Stage::Running, false) => {
                lifecycle.clear_interrupt();
                return None;
            }
            (Stage::Running, true) => {
                lifecycle.enter(Stage::Stopping);
                place.begin(|body| Box::pin(body.process.on_stop(&mut body.cx)));
            }
            (Stage::Stopping, _) => {
                lifecycle.enter(Stage::Stopped);
                return Some(Next::End);
            }
            (Stage::Initializing, true) | (Stage::Stopped, _) => return Some(Next::End),
        }
    }
}

/// Polls an async handler or hook.
fn poll_handler(
    actor: &Shared,
    identity: usize,
    poll: &mut dyn FnMut() -> Poll<Result<(), Failure>>,
) -> Poll<Result<(), Failure>> {
    let _hook = actor.transitions().and_then(|it| lineage::enter(it, actor.lifecycle.stage()));
    let polled = waits::in_handler(actor, identity, || {
        with_budget(|| if actor.lifecycle.is_ending() { actor.node.run_stop_hook(poll) } else { poll() })
    });
    if polled.is_ready() {
        waits::end_handler(actor);
    } else if let Some(transitions) = actor.transitions() {
        match actor.lifecycle.stage() {
            Stage::New | Stage::Initializing | Stage::Starting => transitions.note_waiting(),
            _ if actor.lifecycle.is_ending() => transitions.note_stop_waits(),
            Stage::Running | Stage::Stopping | Stage::Stopped => {}
        }
    }
    polled
}

/// Terminates an actor, dropping everything it owns before observers are notified.
fn finish<P: Process>(mut turn: Turn<Shared, Body<P>>, finalizes: bool, mut panicked: Option<Panic>) {
    let (mut inbox, mut place) = turn.parts();
    let cell = inbox.cell();
    let clock = cell.node.test_clock();
    cell.lifecycle.set_ending();
    // HTTP requests must not wait for a start that has failed.
    cell.set_initialized();
    // The context reports the replies that are abandoned from here on.
    take_abandoned_reply();
    let canceled = panic::catch(|| place.cancel());
    waits::end_handler(cell);
    if let Some(Body { process, cx }) = place.body() {
        // Each check precedes all logging: a panicking subscriber would release the turn unchecked.
        cx.assert_of(cell);
        panicked = panicked.or(cx.cancel_tasks());
        if let Some(panic) = &panicked {
            // This replaces any earlier failure, whose destructor may itself panic.
            let _ = panic::catch(|| cx.panicked(&report_of(panic.text())));
        }
        // Record the failure first, because `finalize` may notify code that looks it up.
        note_failure::<P>(cell, cx.exit());
        if finalizes && !cell.node.is_abandoned() {
            let finalized = as_handler(|| process.finalize(cx));
            cx.assert_of(cell);
            match (finalized, cx.exit()) {
                (Ok(()), _) => {}
                (Err(panic), None) => cx.panicked(&report_of(panic.text())),
                // Keep the first failure as the exit reason.
                (Err(panic), Some(_)) => log_second_failure(cell, panic.text()),
            }
        }
        if let Some(failure) = cx.exit() {
            log_failure(cell, failure);
            note_failure::<P>(cell, Some(failure));
        }
    }
    cell.log_drop_panic(canceled);
    let lost = inbox.close(|panic| cell.log_drop_panic(Err(panic)));
    (0..lost).for_each(|_| cell.dead_letter(DeadLetterReason::Terminated));
    if lost > 0 || has_missed_stop_hook::<P>(cell.lifecycle.stage()) {
        cell.note_lost_work();
    }
    cell.log_drop_panic(panic::catch(|| place.clear()));
    let panicked = panicked.map(|panic| (panic, Arc::clone(turn.cell())));
    cleanup::free(turn.end());
    if let Some(clock) = clock {
        clock.end(1);
    }
    // Do this last, because the scheduler may itself panic.
    if let Some((panic, cell)) = panicked {
        cell.node.runtime().panicked(Some(cell.upid()), panic.text());
    }
}

/// Returns whether an actor that exits in this stage has started, and has not completed an `on_stop` of its own.
fn has_missed_stop_hook<P: Process>(stage: Stage) -> bool {
    // The future of the default hook has no size, unlike that of any `async fn`.
    fn has_size<P: 'static, F>(_hook: fn(&'static mut P, &'static mut Context<P>) -> F) -> bool {
        size_of::<F>() > 0
    }
    stage == Stage::Stopping || stage == Stage::Running && has_size(P::on_stop)
}

fn note_failure<P: Process>(process: &Shared, failure: Option<&Exit>) {
    if let Some(failure) = failure.filter(|_| P::IS_ESSENTIAL && !process.is_managed()) {
        process.node.note_essential_failure(process.upid(), failure);
    }
}

fn log_failure(process: &Shared, failure: &Exit) {
    error!(pid = %process.upid(), key = process.key(), %failure, "process failed");
}

fn log_second_failure(process: &Shared, panic: &str) {
    error!(pid = %process.upid(), panic, "failed process also panicked in `finalize`");
}
