//! Machines on which open daemons start without address flags.

use std::net::TcpStream;

use mesos_testing::Lan;

use crate::harness::{Daemon, Scratch, Shell, get, until};

/// The master on the first machine.
pub(super) const MASTER: &str = "10.77.0.1:5050";

pub(super) const PEER_AUTHENTICATION: &[&str] = &["--authenticate_agents", "--credentials=credential"];
pub(super) const CREDENTIAL: &[&str] = &["--credential=credential"];

pub(super) struct Network {
    pub(super) scratch: Scratch,
    pub(super) lan: Lan,
}

impl Network {
    /// Reports a skip and returns `None` without root.
    pub(super) fn new(machines: usize) -> Option<Self> {
        let scratch = Scratch::new();
        scratch.file("credential", "member secret");
        Some(Self { scratch, lan: Lan::new(machines)? })
    }

    fn start(&self, machine: usize, name: &str, arguments: &[&str]) -> Daemon {
        let mut arguments: Vec<_> = arguments.iter().map(|&argument| argument.to_owned()).collect();
        arguments.push(format!("--work_dir={}", self.scratch.join(name)));
        arguments.push("--profile=open".to_owned());
        self.lan.on(machine, || Daemon::start(&self.scratch, name, &arguments))
    }

    /// Starts a master and waits until it serves requests.
    pub(super) fn master(&self, machine: usize, flags: &[&str]) -> Daemon {
        let arguments = [&["master", "--allocation_interval=50ms"], flags].concat();
        let master = self.start(machine, &format!("master-{machine}"), &arguments);
        until("the master to start", || {
            let address = format!("{}:5050", Lan::ip(machine));
            TcpStream::connect(&address).ok()?;
            (get(&address, "/master/health").status == 200).then_some(())
        });
        master
    }

    pub(super) fn agent(&self, machine: usize, port: u16, master: &str, flags: &[&str]) -> Daemon {
        let name = format!("agent-{machine}-{port}");
        let own = [
            "agent",
            &format!("--master={master}"),
            &format!("--port={port}"),
            &format!("--runtime_dir={}", self.scratch.join(&format!("{name}-runtime"))),
            &format!("--cgroups_root={}", self.scratch.cgroups_root()),
            "--resources=cpus:2;mem:2048;disk:2048;ports:[]",
        ];
        self.start(machine, &name, &[&own, flags].concat())
    }

    pub(super) fn shell(&self) -> Shell<'_> {
        Shell { scratch: &self.scratch, master: MASTER }
    }

    #[track_caller]
    pub(super) fn until_recovered(&self) {
        until("the master to lead", || (get(MASTER, "/weights").status == 200).then_some(()));
    }

    #[track_caller]
    pub(super) fn until_agents(&self, master: &str, count: usize) {
        until("the agents to register", || {
            let state = get(master, "/state");
            (state.status == 200 && state.json()["activated_slaves"] == count as f64).then_some(())
        });
    }

    /// Starts a job server that uses this address of a master, and runs a batch job on it.
    #[track_caller]
    pub(super) fn run_job(&self, machine: usize, master: &str) {
        let _server = self.start(machine, "jobs", &["job", "serve", &format!("--master={master}")]);
        let server = format!("{}:5052", Lan::ip(machine));
        until("the job server", || TcpStream::connect(&server).ok());
        until("its API", || (get(&server, "/jobs/v1/jobs").status == 200).then_some(()));
        self.scratch.file("job.toml", "name = 'job'\nkind = 'batch'\ncommand = 'true'\n");
        self.shell().output(&format!("job apply job.toml --server {server}"));
    }
}
