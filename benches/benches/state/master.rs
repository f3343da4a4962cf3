//! A master with its agents, in a process of its own.

use std::process::ExitCode;
use std::time::Duration;

use bars::median;
use bench_support::child::{self, Child};
use bench_support::returning::Agents;
use libprocess::Upid;
use mesos_master::Flags;
use nix::sys::resource::{Resource, getrlimit, setrlimit};

use crate::{cluster, updates};

/// What this program is called with to be the master; how many agents it has follows.
pub(crate) const FLAG: &str = "master";

/// The process, which ends with this handle.
pub(crate) struct Master {
    child: Child,
    pub(crate) address: String,
}

/// How long the master took to hand updates on, in microseconds.
pub(crate) struct Handling {
    pub(crate) median: f64,
    pub(crate) p99: f64,
}

impl Handling {
    /// The median of each figure.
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

    /// Its processor time so far.
    pub(crate) fn cpu(&self) -> Duration {
        self.child.cpu()
    }

    /// The most memory that it has held, in MiB.
    pub(crate) fn memory_max(&self) -> f64 {
        self.child.memory_max()
    }

    /// How it has handled the next updates from a [time](cluster::now) on; waits for them.
    pub(crate) fn handling(&mut self, since: f64) -> Handling {
        loop {
            let line = self.child.line();
            let mut numbers = line.split(' ').map(|number| number.parse::<f64>().expect("it prints numbers"));
            let mut next = || numbers.next().expect("it prints three of them");
            let (begun, median, p99) = (next(), next(), next());
            if begun >= since {
                return Handling { median, p99 };
            }
        }
    }
}

/// Lets this process have as many connections as it may.
pub(crate) fn allow_connections() {
    let (_, most) = getrlimit(Resource::RLIMIT_NOFILE).expect("the system tells its limits");
    setrlimit(Resource::RLIMIT_NOFILE, most, most).expect("it is within the limit");
}

/// Is a master until standard input ends.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let count: usize = arguments.iter().find_map(|argument| argument.parse().ok()).unwrap_or(1);
    let flags =
        Flags { max_completed_tasks_per_framework: cluster::completed_tasks(count), ..Flags::default() };
    allow_connections();
    crate::HEAP.purge_in_background().expect("threads can be started");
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
