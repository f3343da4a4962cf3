//! Detects panics in future and timer callbacks, which libprocess catches without attributing them to an
//! actor.

use std::cell::RefCell;
use std::panic;
use std::sync::Once;

thread_local! {
    /// The panics since the last `take`. A simulation runs on a single thread.
    static SEEN: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Starts recording panics on this thread.
pub(crate) fn watch() {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let before = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            let text = info.payload_as_str().unwrap_or("non-string payload");
            // An exiting thread has no simulation.
            let _ = SEEN.try_with(|seen| seen.borrow_mut().push(format!("a callback panicked: {text}")));
            before(info);
        }));
    });
    take();
}

/// Returns the panics since the last call, including those of actors.
pub(crate) fn take() -> Vec<String> {
    SEEN.take()
}
