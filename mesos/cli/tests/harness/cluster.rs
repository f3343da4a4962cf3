//! Test clusters that run the `mesos` binary.

use std::sync::{Arc, Mutex, Weak};

use mesos_testing::free_port;

use super::daemon::Daemon;
use super::http::get;
use super::scratch::Scratch;
use super::wait::until;

/// Fixed agent resources, so that tests do not depend on the machine.
const RESOURCES: &str = "cpus:2;mem:2048;disk:2048;ports:[31000-32000]";

/// A master with agents, in one process or in several.
pub(crate) struct Cluster {
    /// Declared first so that the agents stop before the master.
    agent_daemons: Vec<Daemon>,
    daemon: Daemon,
    agent_arguments: Vec<Vec<String>>,
    master_arguments: Vec<String>,
    master: String,
    agents: Vec<String>,
    pub(crate) scratch: Scratch,
}

impl Cluster {
    /// Starts `mesos local`.
    pub(crate) fn local(agents: usize) -> Self {
        let scratch = Scratch::new();
        let arguments = [
            "local".to_owned(),
            format!("--agents={agents}"),
            "--ip=127.0.0.1".to_owned(),
            "--port=0".to_owned(),
            format!("--work_dir={}", scratch.join("work")),
            format!("--resources={RESOURCES}"),
        ];
        let mut daemon = Daemon::start(&scratch, "local", &arguments);
        let lines = daemon.until_printed("'ready'", |output| {
            output
                .lines()
                .any(|line| line == "ready")
                .then(|| output.lines().map(str::to_owned).collect::<Vec<_>>())
        });
        let addresses = |kind: &str| {
            lines
                .iter()
                .filter_map(|line| Some(line.strip_prefix(kind)?.trim().to_owned()))
                .collect::<Vec<_>>()
        };
        let master = addresses("master ").pop().expect("the address of the master");
        let agents = addresses("agent ");
        let cluster = Self {
            agent_daemons: Vec::new(),
            daemon,
            agent_arguments: Vec::new(),
            master_arguments: Vec::new(),
            master,
            agents,
            scratch,
        };
        cluster.until_registered();
        cluster
    }

    /// Starts `mesos master` and `agents` instances of `mesos agent`, with extra flags.
    pub(crate) fn separate(agents: usize, master_flags: &[&str], agent_flags: &[&str]) -> Self {
        let scratch = Scratch::new();
        let master = format!("127.0.0.1:{}", free_port());
        let mut arguments = vec!["master".to_owned(), format!("--work_dir={}", scratch.join("master"))];
        arguments.extend(listen(&master));
        set_flags(&mut arguments, master_flags);
        let daemon = Daemon::start(&scratch, "master", &arguments);
        let mut cluster = Self {
            agent_daemons: Vec::new(),
            daemon,
            agent_arguments: Vec::new(),
            master_arguments: arguments,
            master,
            agents: Vec::new(),
            scratch,
        };
        cluster.until_master();
        for _ in 0..agents {
            cluster.add_agent(agent_flags);
        }
        cluster.until_registered();
        cluster
    }

    /// Starts another agent without waiting for it to register.
    pub(crate) fn add_agent(&mut self, flags: &[&str]) -> usize {
        let number = self.agents.len();
        let address = format!("127.0.0.1:{}", free_port());
        let mut arguments = vec![
            "agent".to_owned(),
            format!("--master={}", self.master),
            format!("--work_dir={}", self.scratch.join(&format!("agent-{number}"))),
            format!("--runtime_dir={}", self.scratch.join(&format!("runtime-{number}"))),
            format!("--resources={RESOURCES}"),
            "--registration_backoff_factor=10ms".to_owned(),
        ];
        arguments.extend(listen(&address));
        set_flags(&mut arguments, flags);
        self.agent_daemons.push(Daemon::start(&self.scratch, &format!("agent-{number}"), &arguments));
        self.agent_arguments.push(arguments);
        self.agents.push(address);
        number
    }

    /// Returns the master's address.
    pub(crate) fn master(&self) -> &str {
        &self.master
    }

    /// Returns an agent's address.
    pub(crate) fn agent(&self, number: usize) -> &str {
        &self.agents[number]
    }

    /// Returns the master process, or the `mesos local` process.
    pub(crate) fn daemon(&mut self) -> &mut Daemon {
        &mut self.daemon
    }

    /// Returns an agent's process.
    pub(crate) fn agent_daemon(&mut self, number: usize) -> &mut Daemon {
        &mut self.agent_daemons[number]
    }

    pub(crate) fn agent_pid(&self, number: usize) -> nix::unistd::Pid {
        self.agent_daemons[number].pid()
    }

    /// Changes the flags for an agent's next start.
    pub(crate) fn configure_agent(&mut self, number: usize, flags: &[&str]) {
        set_flags(&mut self.agent_arguments[number], flags);
    }

    /// Restarts an agent that has exited.
    pub(crate) fn restart_agent(&mut self, number: usize) {
        assert!(!self.agent_daemons[number].is_running(), "the agent is still running");
        self.until_disconnected(number);
        let name = format!("agent-{number}");
        self.agent_daemons[number] = Daemon::start(&self.scratch, &name, &self.agent_arguments[number]);
    }

    /// Kills the master if it is running, then restarts it.
    pub(crate) fn restart_master(&mut self) {
        if self.daemon.is_running() {
            self.daemon.kill();
        }
        self.daemon = Daemon::start(&self.scratch, "master", &self.master_arguments);
        self.until_master();
    }

    /// Waits until `count` agents are registered and active.
    pub(crate) fn until_agents(&self, count: usize) {
        until("the agents to register", || {
            let response = get(&self.master, "/state");
            (response.status == 200 && response.json()["activated_slaves"].as_f64() == Some(count as f64))
                .then_some(())
        });
    }

    /// Waits until an agent has cleaned up its containers, whose mounts would otherwise outlive the test.
    pub(crate) fn until_no_containers(&self, number: usize) {
        let containers = self.scratch.join(&format!("runtime-{number}/containers"));
        until("the containers to be removed", || {
            (std::fs::read_dir(&containers).ok()?.count() == 0).then_some(())
        });
    }

    /// Waits until the master knows that an agent has exited. Until then it accepts the agent's earlier offers, and
    /// the tasks and operations on them are lost.
    pub(crate) fn until_disconnected(&mut self, number: usize) {
        if !self.daemon.is_running() {
            return;
        }
        let pid_suffix = format!("@{}", self.agents[number]);
        until("the master to notice that the agent has exited", || {
            let state = get(&self.master, "/slaves").json();
            let is_active = state["slaves"].as_array()?.iter().any(|agent| {
                agent["active"] == true && agent["pid"].as_str().is_some_and(|pid| pid.ends_with(&pid_suffix))
            });
            (!is_active).then_some(())
        });
    }

    /// Waits until all agents are registered. An agent learns its ID after the master has admitted it.
    fn until_registered(&self) {
        self.until_agents(self.agents.len());
        for agent in &self.agents {
            until("an agent to learn its ID", || {
                let response = get(agent, "/metrics/snapshot");
                (response.status == 200 && response.json()["slave/registered"] == 1.0).then_some(())
            });
        }
    }

    fn until_master(&mut self) {
        until("the master to listen", || {
            assert!(self.daemon.is_running(), "the master exited: {}", self.daemon.log());
            std::net::TcpStream::connect(&self.master).ok()
        });
        // This endpoint succeeds once the registry is recovered.
        until("the master to lead", || (get(&self.master, "/weights").status == 200).then_some(()));
    }
}

/// Adds `flags`, replacing earlier flags of the same name because a flag may be given only once.
fn set_flags(arguments: &mut Vec<String>, flags: &[&str]) {
    for flag in flags {
        let name = flag.split('=').next().unwrap_or(flag);
        arguments.retain(|argument| argument.split('=').next() != Some(name));
        arguments.push((*flag).to_owned());
    }
}

fn listen(address: &str) -> [String; 2] {
    let (ip, port) = address.split_once(':').expect("an address with a port");
    [format!("--ip={ip}"), format!("--port={port}")]
}

/// Returns a two-agent cluster shared by concurrent tests, each with its own framework. It stops when the
/// last test releases it.
pub(crate) fn shared() -> Arc<Cluster> {
    static SHARED: Mutex<Weak<Cluster>> = Mutex::new(Weak::new());
    let mut shared = SHARED.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
    shared.upgrade().unwrap_or_else(|| {
        let cluster = Arc::new(Cluster::local(2));
        *shared = Arc::downgrade(&cluster);
        cluster
    })
}
