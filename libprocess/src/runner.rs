//! The event loop that runs an actor for one turn.

use std::sync::Arc;

use tracing::error;

use crate::mailbox::{Drive, Turn};
use crate::node::Running;
use crate::panic::{self, Panic};
use crate::pid::Shared;
use crate::runtime::{Runtime, Slice, cleanup, ticks};
use crate::{Context, Exit, Process};

/// The part of an actor that only the running thread accesses. `process` is dropped before `cx`, whose
/// destructor reports the exit.
pub(crate) struct Body<P> {
    pub(crate) process: P,
    pub(crate) cx: Context<P>,
}

impl<P: Process> Body<P> {
    pub(crate) fn new(process: P, cx: Context<P>) -> Self {
        Self { process, cx }
    }
}

/// The next step after a batch of messages.
enum Next {
    Park,
    /// The time slice is used up, but more messages may be queued.
    Yield,
    /// Terminate. Contains the units of work to mark as finished afterward, so that the clock does not settle
    /// before the exit.
    End(usize),
    /// Terminate after a panic. The handler's one unit of work is still open.
    Panicked(Panic),
}

impl<P: Process> Drive<Body<P>> for Shared {
    type Place = Runtime;

    fn run(mut turn: Turn<Self, Body<P>>) -> Option<Turn<Self, Body<P>>> {
        let began = ticks();
        let mut slice = Slice::new(began);
        turn.cell().note_run(began);
        let mut counted = began;
        loop {
            let next = handle(&mut turn, &mut slice);
            let now = ticks();
            let took = now.wrapping_sub(std::mem::replace(&mut counted, now));
            if took > 0 && matches!(next, Next::Yield | Next::Park) {
                turn.cell().note_busy(took);
            }
            match next {
                Next::Yield => {
                    turn.cell().note_ready();
                    return Some(turn);
                }
                Next::End(units) => {
                    finish(turn, true, units);
                    return None;
                }
                Next::Panicked(panic) => {
                    let cell = Arc::clone(turn.cell());
                    finish(turn, true, 1);
                    // Do this last, because the scheduler may itself panic.
                    cell.node.runtime().panicked(Some(cell.upid()), panic.text());
                    return None;
                }
                Next::Park => match turn.park() {
                    Ok(()) => return None,
                    Err(again) => turn = again,
                },
            }
        }
    }

    fn end(turn: Turn<Self, Body<P>>) {
        finish(turn, false, 0);
    }

    fn place(&self) -> &Arc<Runtime> {
        self.node.runtime()
    }
}

/// Handles queued messages. A panic in a handler terminates only this actor.
fn handle<P: Process>(turn: &mut Turn<Shared, Body<P>>, slice: &mut Slice) -> Next {
    let (mut inbox, mut place) = turn.parts();
    let cell = inbox.cell();
    let Some(body) = place.body() else { return Next::End(0) };
    let tracks = cell.node.tracks();
    let _running = Running::enter(&cell.node, cell);
    let handled = panic::catch(|| {
        if !cell.has_begun() {
            cell.set_begun();
            body.process.initialize(&mut body.cx);
            cell.set_initialized();
            // `Node::start` registered one unit of work for the initialization.
            if cell.is_ending() {
                return Next::End(1);
            }
            cell.node.clock().end(1);
        }
        loop {
            if cell.terminates_now() {
                return Next::End(0);
            }
            let Some(message) = inbox.next() else { return Next::Park };
            message.call(body);
            if cell.is_ending() {
                return Next::End(1);
            }
            if tracks {
                cell.node.clock().end(1);
            }
            if slice.count() && slice.is_over(cell.node.runtime()) {
                return Next::Yield;
            }
        }
    });
    body.cx.assert_of(cell);
    handled.unwrap_or_else(|panic| {
        // This replaces any earlier failure, whose destructor may itself panic.
        let _ = panic::catch(|| body.cx.panicked(panic.text()));
        Next::Panicked(panic)
    })
}

/// Terminates an actor, dropping everything it owns before observers are notified. `units` is the number of
/// its units of work that are still open on the clock.
fn finish<P: Process>(mut turn: Turn<Shared, Body<P>>, finalizes: bool, units: usize) {
    let (mut inbox, mut place) = turn.parts();
    let cell = inbox.cell();
    let clock = cell.node.tracks().then(|| cell.node.clock().clone());
    if let Some(clock) = &clock {
        clock.begin();
    }
    let mut pending = 1 + units;
    if let Some(Body { process, cx }) = place.body() {
        // An actor whose turn was dropped may never have been initialized.
        pending += usize::from(!cell.has_begun());
        if finalizes
            && !cell.node.is_abandoned()
            && let Err(panic) = panic::catch(|| process.finalize(cx))
        {
            let panic = panic.text();
            match cx.exit() {
                None => cx.panicked(panic),
                // Keep the first failure as the exit reason.
                Some(_) => log_second_failure(cell, panic),
            }
        }
        cx.assert_of(cell);
        if let Some(failure) = cx.exit() {
            log_failure(cell, failure);
        }
    }
    pending += inbox.close(|panic| cell.log_drop_panic(Err(panic)));
    cell.log_drop_panic(panic::catch(|| place.clear()));
    cleanup::free(turn.end());
    if let Some(clock) = clock {
        clock.end(pending);
    }
}

fn log_failure(process: &Shared, failure: &Exit) {
    error!(pid = %process.upid(), %failure, "process failed");
}

fn log_second_failure(process: &Shared, panic: &str) {
    error!(pid = %process.upid(), panic, "failed process also panicked in `finalize`");
}
