//! Low-priority work that yields the CPU to all other threads.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread;

use libprocess::runtime::lower_priority;

/// Maximum number of threads used by one call to [`each`].
const SHARES_MAX: usize = 4;

/// Minimum number of items per thread that justifies starting another thread.
const SHARE_MIN: usize = 8;

/// Runs long work on a low-priority thread and waits for it. Returns `None` if the work panics or the thread
/// cannot be spawned.
///
/// ```
/// assert_eq!(mesos_daemon::background::run(|| 6 * 7), Some(42));
/// ```
pub fn run<T: Send>(work: impl FnOnce() -> T + Send) -> Option<T> {
    thread::scope(|scope| {
        let working = thread::Builder::new().name("background".to_owned()).spawn_scoped(scope, || {
            lower_priority();
            work()
        });
        working.ok()?.join().ok()
    })
}

/// Maps `work` over the items in parallel and returns the results in order. The additional threads have low
/// priority, as does the calling thread inside [`run`].
///
/// ```
/// let doubled = mesos_daemon::background::each(&[1, 2, 3], |number| number * 2);
/// assert_eq!(doubled, [2, 4, 6]);
/// ```
pub fn each<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let shares = SHARES_MAX.min(items.len() / SHARE_MIN);
    // Querying the number of cores costs more than processing a few items.
    let cores = if shares < 2 { 1 } else { thread::available_parallelism().map_or(1, NonZero::get) };
    each_on(cores.min(shares), items, work)
}

fn each_on<T: Sync, R: Send>(cores: usize, items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    if cores < 2 {
        return items.iter().map(work).collect();
    }
    let share = |first: usize| items.iter().skip(first).step_by(cores).map(&work).collect::<Vec<R>>();
    let shares = thread::scope(|scope| {
        let share = &share;
        let start = |first| {
            thread::Builder::new().spawn_scoped(scope, move || {
                lower_priority();
                share(first)
            })
        };
        let others: Vec<_> = (1..cores).map(|first| (first, start(first))).collect();
        let mut shares = vec![share(0)];
        shares.extend(others.into_iter().map(|(first, other)| match other {
            Ok(other) => other.join().unwrap_or_else(|panic| resume_unwind(panic)),
            // The thread could not be spawned, so do its share here.
            Err(_) => share(first),
        }));
        shares
    });
    let mut shares: Vec<_> = shares.into_iter().map(Vec::into_iter).collect();
    (0..items.len()).filter_map(|at| shares[at % cores].next()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_in_order_for_any_number_of_cores() {
        let items: Vec<usize> = (0..1001).collect();
        for cores in [0, 1, 2, 3, 7] {
            assert_eq!(each_on(cores, &items, |item| item + 1), (1..1002).collect::<Vec<_>>(), "{cores}");
        }
    }

    #[test]
    fn panicking_work_returns_none() {
        assert_eq!(run(|| each_on(2, &[1, 2], |_| panic!("on purpose"))), None::<Vec<()>>);
    }
}
