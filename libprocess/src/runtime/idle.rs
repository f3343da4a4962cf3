//! Tracks idle workers and decides which one to wake.

use super::sync::{AtomicUsize, Mutex, Ordering, fence};

/// Counts sleeping and searching workers, so that a thread that adds work knows whether to wake one.
///
/// A producer adds work and then reads the state, while a worker records that it is going to sleep and then
/// checks for work. At least one of them therefore sees the other, and no wakeup is lost.
pub(super) struct Idle {
    /// The number of awake workers in the low bits, and the number of searching workers above them.
    state: AtomicUsize,
    sleepers: Mutex<Vec<usize>>,
    workers: AtomicUsize,
}

const SEARCHING: usize = 1 << 16;

fn awake(state: usize) -> usize {
    state & (SEARCHING - 1)
}

fn searching(state: usize) -> usize {
    state / SEARCHING
}

impl Idle {
    /// Creates the state with all workers awake and none searching.
    pub(super) fn new(workers: usize) -> Self {
        let sleepers = Mutex::new(Vec::with_capacity(workers));
        Self { state: AtomicUsize::new(workers), sleepers, workers: AtomicUsize::new(workers) }
    }

    /// Returns the number of workers.
    pub(super) fn workers(&self) -> usize {
        self.workers.load(Ordering::SeqCst)
    }

    /// Adds a worker that is awake and not searching.
    #[cfg_attr(libprocess_loom, allow(dead_code))] // The models have a fixed number of workers.
    pub(super) fn add_worker(&self) {
        self.state.fetch_add(1, Ordering::SeqCst);
        self.workers.fetch_add(1, Ordering::SeqCst);
    }

    /// Picks a worker to wake after work was added, and marks it as searching. Returns `None` if all workers
    /// are awake or if one is already searching and will find the work.
    pub(super) fn worker_to_wake(&self) -> Option<usize> {
        fence(Ordering::SeqCst);
        let wanted = |state| searching(state) == 0 && awake(state) < self.workers();
        if !wanted(self.state.load(Ordering::SeqCst)) {
            return None;
        }
        let mut sleepers = self.sleepers.lock();
        if !wanted(self.state.load(Ordering::SeqCst)) {
            return None;
        }
        let worker = sleepers.pop()?;
        self.state.fetch_add(1 + SEARCHING, Ordering::SeqCst);
        Some(worker)
    }

    /// Marks a worker as searching, unless half of the workers already are. Returns whether it may search.
    pub(super) fn start_search(&self) -> bool {
        let state = self.state.load(Ordering::SeqCst);
        if 2 * searching(state) >= self.workers() {
            return false;
        }
        self.state.fetch_add(SEARCHING, Ordering::SeqCst);
        true
    }

    /// Marks a worker as no longer searching. It must then check again whether there is work for other
    /// workers.
    pub(super) fn end_search(&self) {
        self.state.fetch_sub(SEARCHING, Ordering::SeqCst);
        fence(Ordering::SeqCst);
    }

    /// Marks a worker as sleeping. It must check for work once more before it parks.
    pub(super) fn sleep(&self, worker: usize, searches: bool) {
        let mut sleepers = self.sleepers.lock();
        self.state.fetch_sub(if searches { 1 + SEARCHING } else { 1 }, Ordering::SeqCst);
        sleepers.push(worker);
        drop(sleepers);
        fence(Ordering::SeqCst);
    }

    /// Returns `true` if any worker is awake.
    pub(super) fn any_awake(&self) -> bool {
        awake(self.state.load(Ordering::SeqCst)) > 0
    }
}
