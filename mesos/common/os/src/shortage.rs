//! Probes for a shortage of processes or file descriptors, which tell an exhausted host from a lasting failure.

use std::sync::RwLock;
use std::thread;

/// A program that has just failed has released what it had, so a probe asks for more than one.
const THREADS_WANTED: usize = 3;
const PIPES_WANTED: usize = 4;

/// Returns whether this process cannot start a few more threads or processes.
pub fn lacks_processes() -> bool {
    let gate = RwLock::new(());
    thread::scope(|scope| {
        let _closed = gate.write();
        (0..THREADS_WANTED).any(|_| thread::Builder::new().spawn_scoped(scope, || drop(gate.read())).is_err())
    })
}

/// Returns whether this process cannot open a few more files.
pub fn lacks_descriptors() -> bool {
    let pipes: std::io::Result<Vec<_>> = (0..PIPES_WANTED).map(|_| std::io::pipe()).collect();
    pipes.is_err()
}

/// Returns whether this process lacks either.
pub fn is_exhausted() -> bool {
    lacks_descriptors() || lacks_processes()
}
