//! A newly elected master in a child process, with or without in-process agents.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use bench_support::agents::Agents;
use bench_support::child::{self, Child};
use libprocess::Upid;
use mesos_master::Flags;
use tempfile::TempDir;

use bench_support::shape::Shape;

/// The argument that runs this program as a master. It is followed by the work directory and, for in-process
/// agents, the cluster shape.
pub(crate) const FLAG: &str = "master";

/// Handle to the master process, which stops when the handle is dropped.
pub(crate) struct Master {
    child: Child,
    /// Holds the registry.
    directory: TempDir,
}

impl Master {
    /// Starts a master that prints its address.
    pub(crate) fn start() -> Self {
        Self::start_with(new_directory(), &[])
    }

    /// Starts a master with in-process agents. It prints their reregistration time in seconds.
    pub(crate) fn start_with_agents(shape: Shape) -> Self {
        Self::start_with(new_directory(), &shape.arguments())
    }

    /// Stops this master and starts another, with in-process agents, on the same registry.
    pub(crate) fn successor(self, shape: Shape) -> Self {
        drop(self.child);
        Self::start_with(self.directory, &shape.arguments())
    }

    pub(crate) fn start_with(directory: TempDir, shape: &[String]) -> Self {
        let path = directory.path().to_string_lossy().into_owned();
        let child = Child::start([FLAG.to_owned(), path].iter().chain(shape));
        Self { child, directory }
    }

    pub(crate) fn line(&mut self) -> String {
        self.child.line()
    }

    /// Returns the reregistration time of the in-process agents.
    pub(crate) fn seconds(&mut self) -> f64 {
        self.line().parse().expect("the child process did not print a number")
    }

    pub(crate) fn peak_memory(&self) -> f64 {
        self.child.peak_memory()
    }

    /// Returns the master's CPU time once it is idle, or after ten seconds: with very many agents, pings keep
    /// it busy.
    pub(crate) fn cpu(&self) -> Duration {
        tokio::task::block_in_place(|| bench_support::usage::cpu_when_idle(|| self.child.cpu()))
    }
}

pub(crate) fn new_directory() -> TempDir {
    tempfile::tempdir().expect("failed to create the registry directory")
}

/// Runs a master until standard input is closed.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let directory = arguments.iter().skip_while(|argument| *argument != FLAG).nth(1).map(PathBuf::from);
    let flags = directory.as_deref().and_then(crate::secure::flags).unwrap_or_default();
    let flags = Flags { work_dir: directory, ..flags };
    child::serve(async {
        let (node, master) = bench_support::master::start(flags).await;
        match Shape::read(arguments) {
            None => println!("{}", node.address()),
            Some(shape) => {
                let agents = Agents::start(&node, &Upid::new("master", node.address()), shape.messages());
                println!("{}", agents.reregister().await.as_secs_f64());
            }
        }
        (node, master)
    })
}
