//! A master and its agents in a child process.

use std::process::ExitCode;
use std::time::Duration;

use bars::median;
use bench_support::agents::Agents;
use bench_support::child::{self, Child};
use libprocess::Upid;
use mesos_master::Flags;
use nix::sys::resource::{Resource, getrlimit, setrlimit};

use crate::{cluster, updates};

/// The argument that runs this program as the master. It is followed by the number of agents.
pub(crate) const FLAG: &str = "master";

/// Handle to the master process, which stops when the handle is dropped.
pub(crate) struct Master {
    child: Child,
    pub(crate) address: String,
}

/// The master's latency in forwarding status updates, in microseconds.
pub(crate) struct UpdateLatency {
    pub(crate) median: f64,
    pub(crate) p99: f64,
}

impl UpdateLatency {
    /// Returns the median of each field.
    pub(crate) fn median_of(all: &[Self]) -> Self {
        Self { median: median(all.iter().map(|one| one.median)), p99: median(all.iter().map(|one| one.p99)) }
    }
}

impl Master {
    pub(crate) fn start(agents: usize) -> Self {
        let mut child = Child::start([FLAG, &agents.to_string()]);
        let address = child.line();
        Self { child, address }
    }

    /// Returns the master's CPU time so far.
    pub(crate) fn cpu(&self) -> Duration {
        self.child.cpu()
    }

    /// Returns the master's peak memory in MiB.
    pub(crate) fn peak_memory(&self) -> f64 {
        self.child.peak_memory()
    }

    /// Waits for the first window of updates that starts at or after the [time](cluster::now) `since`, and
    /// returns its latency.
    pub(crate) fn update_latency(&mut self, since: f64) -> UpdateLatency {
        loop {
            let line = self.child.line();
            let mut numbers = line
                .split(' ')
                .map(|number| number.parse::<f64>().expect("the master did not print a number"));
            let mut next = || numbers.next().expect("expected three numbers");
            let (started, median, p99) = (next(), next(), next());
            if started >= since {
                return UpdateLatency { median, p99 };
            }
        }
    }
}

/// Raises the open file limit to the hard limit.
pub(crate) fn raise_open_file_limit() {
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE).expect("failed to read the open file limit");
    setrlimit(Resource::RLIMIT_NOFILE, most, most).expect("failed to raise the open file limit");
}

/// Runs a master until standard input is closed.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let count: usize = arguments.iter().find_map(|argument| argument.parse().ok()).unwrap_or(1);
    let flags =
        Flags { max_completed_tasks_per_framework: cluster::completed_tasks(count), ..Flags::default() };
    raise_open_file_limit();
    crate::HEAP.purge_in_background().expect("failed to start the purge thread");
    child::serve(async move {
        let (node, master) = bench_support::master::start(flags).await;
        let pid = Upid::new("master", node.address());
        let agents = Agents::start(&node, &pid, (0..count).map(cluster::report));
        agents.reregister().await;
        println!("{}", node.address());
        updates::send(&node, agents, count);
        (node, master)
    })
}
