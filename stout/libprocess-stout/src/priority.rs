//! Thread priorities.

/// Lowers the scheduling priority of the current thread, for background work. The change cannot be undone,
/// and threads that it spawns inherit it. It does nothing on platforms other than Linux, where it would apply
/// to the whole process.
pub fn lower_priority() {
    /// Between the default of 0 and the maximum of 19.
    #[cfg(target_os = "linux")]
    const NICENESS: i32 = 10;
    // Best effort: the thread still works at its old priority.
    #[cfg(target_os = "linux")]
    let _ = rustix::process::setpriority_process(None, NICENESS);
}
