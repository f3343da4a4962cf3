//! Panic isolation.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// The payload of a caught panic. Dropping a payload can itself panic, so that is caught as well: other
/// actors depend on the thread.
pub(crate) struct Panic(Box<dyn Any + Send>);

/// Runs `f`, catching any panic.
pub(crate) fn catch<R>(f: impl FnOnce() -> R) -> Result<R, Panic> {
    catch_unwind(AssertUnwindSafe(f)).map_err(Panic)
}

/// Awaits `future`, catching any panic.
#[cfg(any(feature = "http", feature = "metrics"))]
pub(crate) async fn catch_async<F: Future>(future: F) -> Result<F::Output, Panic> {
    use std::task::Poll;

    let mut future = std::pin::pin!(future);
    std::future::poll_fn(|cx| match catch(|| future.as_mut().poll(cx)) {
        Ok(polled) => polled.map(Ok),
        Err(panic) => Poll::Ready(Err(panic)),
    })
    .await
}

impl Panic {
    /// Continues the panic on this thread.
    pub(crate) fn resume(mut self) -> ! {
        std::panic::resume_unwind(std::mem::replace(&mut self.0, Box::new(())))
    }

    /// Returns the panic message, or a placeholder if the payload is not a string.
    pub(crate) fn text(&self) -> &str {
        let literal = self.0.downcast_ref::<&str>().copied();
        literal.or_else(|| self.0.downcast_ref::<String>().map(String::as_str)).unwrap_or("no text")
    }
}

impl Drop for Panic {
    fn drop(&mut self) {
        let thrown = std::mem::replace(&mut self.0, Box::new(()));
        if let Err(again) = catch_unwind(AssertUnwindSafe(|| drop(thrown))) {
            // Dropping this payload could panic again, so leak it.
            std::mem::forget(again);
        }
    }
}
