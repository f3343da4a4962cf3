//! tokio's runtime context, in which `block_on`, `blocking_send` and `blocking_lock` panic.
//!
//! Our own threads enter that context as tokio's do, so that a handler behaves the same on each. An actor that may
//! block leaves it for its turn.

use std::cell::Cell;
use std::future::poll_fn;
use std::task::Poll;

use tokio::runtime::Handle;
use tokio::task::{block_in_place, unconstrained};

use super::{budget, tokio_worker};

/// How tokio's panics for such calls begin. They have no type of their own.
const BLOCKING_PANICS: [&str; 3] = [
    "Cannot block the current thread from within a runtime",
    "Cannot start a runtime from within a runtime",
    "Cannot drop a runtime in a context where blocking is not allowed",
];

const ADVICE: &str = "libprocess: set `const RUN_ON_CALLER_THREAD: bool = false;` in the `impl Process` of an actor \
    that calls `block_on`, `blocking_send` or `blocking_lock`, or uses a crate that does, such as `postgres` or \
    `reqwest::blocking`. In a task, move the call to `run_blocking`.";

thread_local! {
    static HAS_ENTERED: Cell<bool> = const { Cell::new(false) };
}

struct Entered;

impl Drop for Entered {
    fn drop(&mut self) {
        HAS_ENTERED.set(false);
    }
}

/// Calls `f` in the context of a runtime, on a thread that is not in one. Synchronous handlers have no budget.
pub(super) fn enter<T>(tokio: &Handle, f: impl FnOnce() -> T) -> T {
    HAS_ENTERED.set(true);
    let _entered = Entered;
    tokio.block_on(async {
        budget::save();
        let mut f = Some(f);
        unconstrained(poll_fn(|_| f.take().map_or(Poll::Pending, |f| Poll::Ready(f())))).await
    })
}

/// Calls `f` outside tokio's context, unless the node runs on a thread that cannot leave it.
#[inline]
pub(crate) fn allow_blocking<T>(f: impl FnOnce() -> T) -> T {
    if HAS_ENTERED.get() || tokio_worker::is_running() { block_in_place(f) } else { f() }
}

/// Calls the constructor of an actor under the rule that its handlers follow. An error is the report of a panic.
pub(crate) fn construct<T>(may_block: bool, create: impl FnOnce() -> T) -> Result<T, String> {
    let created = crate::panic::catch(|| if may_block { allow_blocking(create) } else { create() });
    created.map_err(|panic| report_of(panic.text()))
}

/// Returns the text of a panic, with the fix if tokio has refused a blocking call.
pub(crate) fn report_of(panic: &str) -> String {
    if !BLOCKING_PANICS.iter().any(|start| panic.starts_with(start)) {
        return panic.to_owned();
    }
    if !tracing::enabled!(tracing::Level::ERROR) {
        // The message of the panic hook would be the only trace.
        let _ = crate::panic::catch(|| eprintln!("{ADVICE}"));
    }
    format!("{panic}\n{ADVICE}")
}
