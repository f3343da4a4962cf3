//! Simulated machines and their ZooKeeper.

use std::net::TcpStream;

use mesos_testing::{Lan, ZooKeeper};

use crate::harness::{Daemon, Scratch, get, until};

/// A session timeout long enough for a busy machine.
const SESSION: &str = "--zk_session_timeout=6secs";

const OPEN: &str = "--profile=open";

const PORT: u16 = 5050;

/// A network with one machine per daemon. ZooKeeper runs on the test's own machine.
pub(super) struct Testbed {
    pub(super) scratch: Scratch,
    pub(super) zookeeper: ZooKeeper,
    pub(super) lan: Lan,
}

impl Testbed {
    /// Creates the network, or reports a skip and returns `None` if a prerequisite is missing.
    pub(super) fn new(machines: usize) -> Option<Self> {
        let scratch = Scratch::new();
        let lan = Lan::new(machines)?;
        let zookeeper = ZooKeeper::start_at(Lan::ip(lan.hub()), 1)?;
        Some(Self { scratch, zookeeper, lan })
    }

    /// Starts `mesos` on a machine, listening on its [`address`].
    pub(super) fn start(&self, machine: usize, command: &[&str], flags: &[&str]) -> Daemon {
        let mut arguments: Vec<String> = command.iter().chain(flags).map(|&word| word.to_owned()).collect();
        arguments.extend([format!("--ip={}", Lan::ip(machine)), format!("--port={PORT}")]);
        self.lan.on(machine, || Daemon::start(&self.scratch, &format!("machine-{machine}"), &arguments))
    }

    /// Returns a machine's work directory.
    pub(super) fn directory(&self, machine: usize) -> String {
        self.scratch.join(&format!("work-{machine}"))
    }

    /// Starts a master and waits until it is a candidate, so that masters are elected in the order they
    /// start.
    pub(super) fn master(&self, machine: usize, flags: &[&str]) -> Daemon {
        let zk = format!("--zk={}", self.zookeeper.url("/mesos"));
        let work = format!("--work_dir={}", self.directory(machine));
        let log = self.scratch.join(&format!("machine-{machine}.log"));
        let candidacies = || {
            std::fs::read_to_string(&log).unwrap_or_default().matches("joined the leader election").count()
        };
        let before = candidacies();
        let master =
            self.start(machine, &["master", &zk, &work, OPEN, SESSION, "--no-hostname_lookup"], flags);
        until("the master to be a candidate", || (candidacies() > before).then_some(()));
        master
    }

    pub(super) fn agent(&self, machine: usize) -> Daemon {
        let flags = [
            &format!("--master={}", self.zookeeper.url("/mesos")),
            &format!("--work_dir={}", self.directory(machine)),
            &format!("--runtime_dir={}/runtime", self.directory(machine)),
            "--resources=cpus:2;mem:2048;disk:2048;ports:[]",
            "--registration_backoff_factor=10ms",
        ];
        self.start(machine, &["agent", OPEN, SESSION, "--no-hostname_lookup"], &flags)
    }
}

/// Returns the address of a machine's daemon.
pub(super) fn address(machine: usize) -> String {
    format!("{}:{PORT}", Lan::ip(machine))
}

/// Waits until a machine's master is the leader and has recovered the registry. Returns its address.
#[track_caller]
pub(super) fn until_leader(machine: usize) -> String {
    let address = address(machine);
    until("the master to lead", || {
        TcpStream::connect(&address).ok()?;
        (get(&address, "/weights").status == 200).then_some(())
    });
    address
}
