//! A master in a child process.

use std::process::ExitCode;
use std::time::Duration;

use bench_support::{child, child::Child};
use mesos_master::Flags;

/// The argument that runs this program as the master. It is followed by the allocation interval in
/// milliseconds.
pub(crate) const FLAG: &str = "master";

/// Handle to the master process, which stops when the handle is dropped.
pub(crate) struct Master {
    child: Child,
    pub(crate) address: String,
}

impl Master {
    pub(crate) fn start(allocation_interval: Duration) -> Self {
        let mut child = Child::start([FLAG, &allocation_interval.as_millis().to_string()]);
        let address = child.line();
        Self { child, address }
    }

    /// Returns the master's CPU time so far.
    pub(crate) fn cpu(&self) -> Duration {
        self.child.cpu()
    }
}

/// Runs a master until standard input is closed.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let interval = arguments.iter().find_map(|argument| argument.parse().ok()).unwrap_or(1_000);
    let flags = Flags { allocation_interval: Duration::from_millis(interval), ..Flags::default() };
    child::serve(async {
        let master = bench_support::master::start(flags).await;
        println!("{}", master.0.address());
        master
    })
}
