//! Sends signals even if no thread can be started.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// How long signalling waits for a thread of the blocking pool.
const THREAD_WAIT: Duration = Duration::from_secs(1);

/// Runs `work`, which blocks briefly, on the blocking pool. If that has no thread for it in time, runs it on the
/// caller's thread. Returns `None` if the runtime shuts down first.
pub(super) async fn urgently<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let work = Arc::new(Mutex::new(Some(work)));
    let run_once = move || {
        let work = work.lock().unwrap_or_else(PoisonError::into_inner).take();
        work.map(|work| work())
    };
    let mut pooled = libprocess::run_blocking(run_once.clone());
    match tokio::time::timeout(THREAD_WAIT, &mut pooled).await {
        Ok(done) => done.ok().flatten(),
        Err(_) => match run_once() {
            Some(output) => Some(output),
            None => pooled.await.ok().flatten(),
        },
    }
}
