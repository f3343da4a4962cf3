//! Work that has time: it leaves the processor to everything else that wants it.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread;

use libprocess::runtime::give_way;

/// How many cores one piece of work takes at most.
const SHARES_MAX: usize = 4;

/// For fewer things than this on each core another thread is not worth its start.
const SHARE_MIN: usize = 8;

/// Does work that may take a while, on a thread that lets all others go first, and waits for it. `None` when the work
/// panics, or the machine gives no thread.
///
/// ```
/// assert_eq!(mesos_daemon::background::run(|| 6 * 7), Some(42));
/// ```
pub fn run<T: Send>(work: impl FnOnce() -> T + Send) -> Option<T> {
    thread::scope(|scope| {
        let working = thread::Builder::new().name("background".to_owned()).spawn_scoped(scope, || {
            give_way();
            work()
        });
        working.ok()?.join().ok()
    })
}

/// Does the same with each of many things, on several cores, and gives the results in their order. The threads that it
/// starts for that let others go first, as this one does within [`run`].
///
/// ```
/// let doubled = mesos_daemon::background::each(&[1, 2, 3], |number| number * 2);
/// assert_eq!(doubled, [2, 4, 6]);
/// ```
pub fn each<T: Sync, R: Send>(things: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let shares = SHARES_MAX.min(things.len() / SHARE_MIN);
    // To ask the system takes longer than a few things do.
    let cores = if shares < 2 { 1 } else { thread::available_parallelism().map_or(1, NonZero::get) };
    each_on(cores.min(shares), things, work)
}

fn each_on<T: Sync, R: Send>(cores: usize, things: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    if cores < 2 {
        return things.iter().map(work).collect();
    }
    let share = |first: usize| things.iter().skip(first).step_by(cores).map(&work).collect::<Vec<R>>();
    let shares = thread::scope(|scope| {
        let share = &share;
        let start = |first| {
            thread::Builder::new().spawn_scoped(scope, move || {
                give_way();
                share(first)
            })
        };
        let others: Vec<_> = (1..cores).map(|first| (first, start(first))).collect();
        let mut shares = vec![share(0)];
        shares.extend(others.into_iter().map(|(first, other)| match other {
            Ok(other) => other.join().unwrap_or_else(|panic| resume_unwind(panic)),
            // The machine gives no more threads.
            Err(_) => share(first),
        }));
        shares
    });
    let mut shares: Vec<_> = shares.into_iter().map(Vec::into_iter).collect();
    (0..things.len()).filter_map(|at| shares[at % cores].next()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_come_in_order_whatever_the_number_of_cores() {
        let things: Vec<usize> = (0..1001).collect();
        for cores in [0, 1, 2, 3, 7] {
            assert_eq!(each_on(cores, &things, |thing| thing + 1), (1..1002).collect::<Vec<_>>(), "{cores}");
        }
    }

    #[test]
    fn work_that_panics_has_no_result() {
        assert_eq!(run(|| each_on(2, &[1, 2], |_| panic!("on purpose"))), None::<Vec<()>>);
    }
}
