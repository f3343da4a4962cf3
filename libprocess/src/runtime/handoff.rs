//! The single-entry run queue of a [tokio worker](super::tokio_worker).

use super::sync::Mutex;

/// Passes work of type `T` to one worker, and holds the wakers `W` of the replies that it produces. The monitor
/// can take both if the worker makes no progress.
pub(super) struct Handoff<T, W>(Mutex<State<T, W>>);

struct State<T, W> {
    work: Option<T>,
    wakers: Vec<W>,
    /// Whether the worker accepts offers: it is neither scheduled nor running work.
    available: bool,
    is_running: bool,
    /// Whether work has been offered or taken since the monitor's last visit.
    progressed: bool,
}

impl<T, W> Handoff<T, W> {
    pub(super) fn new() -> Self {
        Self(Mutex::new(State {
            work: None,
            wakers: Vec::new(),
            available: true,
            is_running: false,
            progressed: false,
        }))
    }

    /// Stores work if the worker is available. The caller must then wake the worker.
    pub(super) fn offer(&self, work: T) -> Result<(), T> {
        self.put(work, |state| state.available)
    }

    /// Stores the worker's own next work, unless it already has some.
    pub(super) fn chain(&self, work: T) -> Result<(), T> {
        self.put(work, |state| state.work.is_none())
    }

    fn put(&self, work: T, accepts: impl FnOnce(&State<T, W>) -> bool) -> Result<(), T> {
        let mut state = self.0.lock();
        if !accepts(&state) {
            return Err(work);
        }
        (state.work, state.available, state.progressed) = (Some(work), false, true);
        Ok(())
    }

    /// Takes the work to run. Without any, the worker becomes available.
    pub(super) fn begin_run(&self) -> Option<T> {
        let mut state = self.0.lock();
        state.available = state.work.is_none();
        state.is_running = state.work.is_some();
        state.progressed = true;
        state.work.take()
    }

    /// Holds a waker until the end of the current run.
    pub(super) fn defer(&self, waker: W) {
        self.0.lock().wakers.push(waker);
    }

    /// Ends a run, and moves its deferred wakers to the empty vector `wakers`.
    pub(super) fn end_run(&self, wakers: &mut Vec<W>) {
        let mut state = self.0.lock();
        state.available = state.work.is_none();
        state.is_running = false;
        std::mem::swap(&mut state.wakers, wakers);
    }

    /// Takes the work and the wakers if there has been no progress since the previous call.
    pub(super) fn rescue(&self) -> (Option<T>, Vec<W>) {
        let mut state = self.0.lock();
        if std::mem::take(&mut state.progressed) {
            return (None, Vec::new());
        }
        (state.work.take(), std::mem::take(&mut state.wakers))
    }

    /// Returns `true` from an accepted offer until the end of the run, or until the monitor has taken the work.
    pub(super) fn is_busy(&self) -> bool {
        let state = self.0.lock();
        state.work.is_some() || state.is_running
    }
}
