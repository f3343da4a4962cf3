//! A master that has just been elected, in a process of its own, with its agents or without.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use bench_support::child::{self, Child};
use bench_support::returning::Agents;
use libprocess::Upid;
use mesos_master::Flags;
use tempfile::TempDir;

use crate::shape::Shape;

/// What this program is called with to be a master; its work directory follows, and then the shape of the
/// cluster if the agents are to be in the same process.
pub(crate) const FLAG: &str = "master";

/// The process, which ends with this handle.
pub(crate) struct Master {
    child: Child,
    /// Holds the registry.
    directory: TempDir,
}

impl Master {
    /// Starts one, which prints its address.
    pub(crate) fn start() -> Self {
        Self::start_with(new_directory(), &[])
    }

    /// Starts one with agents, which prints how many seconds it took them to come back.
    pub(crate) fn start_with_agents(shape: Shape) -> Self {
        Self::start_with(new_directory(), &shape.arguments())
    }

    /// Ends this one, and starts one with agents that has its registry.
    pub(crate) fn successor(self, shape: Shape) -> Self {
        drop(self.child);
        Self::start_with(self.directory, &shape.arguments())
    }

    fn start_with(directory: TempDir, shape: &[String]) -> Self {
        let path = directory.path().to_string_lossy().into_owned();
        let child = Child::start([FLAG.to_owned(), path].iter().chain(shape));
        Self { child, directory }
    }

    pub(crate) fn line(&mut self) -> String {
        self.child.line()
    }

    /// How long its own agents took.
    pub(crate) fn seconds(&mut self) -> f64 {
        self.line().parse().expect("the other process prints a number")
    }

    pub(crate) fn memory_max(&self) -> f64 {
        self.child.memory_max()
    }

    /// Its processor time, once nothing is left to do but what a master always does, or after ten seconds: pings to
    /// very many agents never end.
    pub(crate) async fn cpu(&self) -> Duration {
        const WHILE: Duration = Duration::from_millis(200);
        let mut cpu = self.child.cpu();
        for _ in 0..50 {
            tokio::time::sleep(WHILE).await;
            let before = std::mem::replace(&mut cpu, self.child.cpu());
            if cpu - before < WHILE / 10 {
                break;
            }
        }
        cpu
    }
}

fn new_directory() -> TempDir {
    tempfile::tempdir().expect("there is a place for the registry")
}

/// Is a master until standard input ends.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let directory = arguments.iter().skip_while(|argument| *argument != FLAG).nth(1).map(PathBuf::from);
    let flags = Flags { work_dir: directory, ..Flags::default() };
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
