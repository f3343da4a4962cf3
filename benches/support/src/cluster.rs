//! A master, an agent and a job server on a private [`Host`], each in its own process.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use crate::daemon::{Daemon, until, until_metric};
use crate::host::{Host, User};

/// The daemons' addresses. The host has its own network, so the default ports are free.
pub const MASTER: &str = "127.0.0.1:5050";
/// See [`MASTER`].
pub const AGENT: &str = "127.0.0.1:5051";
/// See [`MASTER`].
pub const JOB_SERVER: &str = "127.0.0.1:5052";

/// The running daemons.
#[derive(Debug)]
pub struct Cluster {
    /// The master.
    pub master: Daemon,
    /// The agent.
    pub agent: Daemon,
    /// The job server.
    pub job_server: Daemon,
    /// The parent of the daemons' work directories and logs.
    pub directory: PathBuf,
    agent_command: Command,
    mesos: PathBuf,
}

impl Cluster {
    /// Resets the host, starts the daemons, and waits until they can run jobs.
    pub fn start(host: &Host, mesos: &Path, user: User, agent_flags: &[&str]) -> Self {
        let directory = host.reset(user);
        let command = |words: &[&str]| {
            let mut command = host.daemon(mesos, user);
            command.args(words).args(["--ip=127.0.0.1", "--hostname=localhost"]);
            command.arg(format!("--work_dir={}", directory.join(words[0]).display()));
            command
        };
        let master = Daemon::start(&mut command(&["master"]), &directory.join("master.log"));
        until_metric(MASTER, "master/elected", 1.0);
        let mut agent_command = command(&["agent"]);
        agent_command.args([format!("--master={MASTER}"), format!("--cgroups_root={}", host.cgroups_root())]);
        agent_command.arg(format!("--runtime_dir={}", directory.join("run").display())).args(agent_flags);
        let agent = Daemon::start(&mut agent_command, &directory.join("agent.log"));
        let job_server = Daemon::start(&mut command(&["job", "serve"]), &directory.join("job.log"));
        until_metric(AGENT, "slave/registered", 1.0);
        let cluster = Self { master, agent, job_server, directory, agent_command, mesos: mesos.to_owned() };
        until("the job server", || cluster.try_job(&["list"]).status.success());
        cluster
    }

    /// Kills the agent, and starts it with additional flags.
    pub fn restart_agent(&mut self, flags: &[&str]) {
        self.agent.kill();
        self.agent = Daemon::start(self.agent_command.args(flags), &self.directory.join("agent.log"));
        until_metric(AGENT, "slave/registered", 1.0);
    }

    /// Applies a job file, and waits for the result.
    pub fn apply(&self, text: &str) {
        let file = self.directory.join("job.toml");
        std::fs::write(&file, text).expect("failed to write the job file");
        self.job(&["apply", &file.to_string_lossy()]);
    }

    /// Runs a `mesos job` command.
    ///
    /// # Panics
    ///
    /// Panics if it fails.
    pub fn job(&self, arguments: &[&str]) {
        let output = self.try_job(arguments);
        let text = [output.stdout, output.stderr].concat();
        assert!(output.status.success(), "{arguments:?} failed: {}", String::from_utf8_lossy(&text));
    }

    fn try_job(&self, arguments: &[&str]) -> Output {
        let mut command = Command::new(&self.mesos);
        command.arg("job").args(arguments).args(["--server", JOB_SERVER, "--master", MASTER]);
        command.output().expect("failed to start mesos")
    }
}
