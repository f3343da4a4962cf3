//! A master in a process of its own.

use std::process::ExitCode;
use std::time::Duration;

use bench_support::{child, child::Child};
use mesos_master::Flags;

/// What this program is called with to be the master; how many milliseconds are between two allocations
/// follows.
pub(crate) const FLAG: &str = "master";

/// The master's process, which ends with this handle.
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

    /// Its processor time so far.
    pub(crate) fn cpu(&self) -> Duration {
        self.child.cpu()
    }
}

/// Is a master until standard input ends.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let interval = arguments.iter().find_map(|argument| argument.parse().ok()).unwrap_or(1_000);
    let flags = Flags { allocation_interval: Duration::from_millis(interval), ..Flags::default() };
    child::serve(async {
        let master = bench_support::master::start(flags).await;
        println!("{}", master.0.address());
        master
    })
}
