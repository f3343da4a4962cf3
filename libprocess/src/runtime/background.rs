//! Low-priority threads for long-running work.

use super::{blocking, blocking_pool, tokio_worker, worker};

/// Permanently lowers the scheduling priority of the current thread. Does nothing on a thread that runs actors,
/// because they share it. A thread of the blocking pool exits after its current job.
///
/// ```
/// let adding = std::thread::spawn(|| {
///     libprocess::runtime::lower_priority();
///     (1..=1_000).sum::<u32>()
/// });
/// assert_eq!(adding.join().ok(), Some(500_500));
/// ```
pub fn lower_priority() {
    if !worker::is_worker_thread() && !tokio_worker::is_running() && !blocking::is_blocking_thread() {
        libprocess_stout::lower_priority();
        blocking_pool::retire_current_thread();
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    /// Returns the nice value of this thread, field 19 in proc_pid_stat(5).
    fn niceness() -> i32 {
        let stat = std::fs::read_to_string("/proc/thread-self/stat").unwrap();
        stat.rsplit_once(')').unwrap().1.split_whitespace().nth(19 - 3).unwrap().parse().unwrap()
    }

    #[tokio::test]
    async fn priority_is_lowered_on_any_thread_except_a_worker() {
        let before_and_after = || {
            let before = niceness();
            lower_priority();
            (before, niceness())
        };
        let node = crate::Node::builder().start().await.unwrap();
        let (before, after) = node.run(async move { before_and_after() }).await.unwrap();
        assert_eq!(after, before);
        assert!(std::thread::spawn(before_and_after).join().unwrap().1 >= 10);
        node.shutdown().await;
    }
}
