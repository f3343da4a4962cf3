//! A private Docker engine for one test.

use std::os::unix::net::UnixStream;
use std::process::{Command, Output};

use mesos_testing::{Lan, TestImage, skip};
use nix::sys::signal::{Signal, kill};
use serde_json::{Value, json};

use crate::harness::{Daemon, Scratch, until};

/// The [`TestImage`]'s name in the engine.
pub(super) const IMAGE: &str = "test:1";

/// A running `dockerd`. The thread that starts it moves to a new network namespace, so no bridge or firewall
/// rules are added to the host.
pub(super) struct Engine {
    pub(super) daemon: Daemon,
    pub(super) image: TestImage,
    pub(super) scratch: Scratch,
    _lan: Lan,
}

impl Engine {
    /// Starts the engine, or reports a skip and returns `None` if it cannot run here.
    pub(super) fn start() -> Option<Self> {
        if Command::new("dockerd").arg("--version").output().is_err() {
            skip("dockerd is missing; install Debian's 'docker.io'");
            return None;
        }
        let (image, lan, scratch) = (TestImage::new()?, Lan::new(0)?, Scratch::new());
        release_hierarchies(&scratch);
        let mut engine = Self { daemon: spawn(&scratch), image, scratch, _lan: lan };
        let archive = engine.scratch.join("image.tar");
        engine.image.save(archive.as_ref(), IMAGE);
        engine.until_ready();
        engine.docker(&format!("load --input {archive}"));
        Some(engine)
    }

    /// Restarts the engine. Its containers keep running.
    pub(super) fn restart(&mut self) {
        self.daemon.signal(Signal::SIGTERM);
        self.daemon.wait();
        self.daemon = spawn(&self.scratch);
        self.until_ready();
    }

    fn until_ready(&mut self) {
        until("the engine to listen", || {
            assert!(self.daemon.is_running(), "the engine exited");
            UnixStream::connect(self.socket()).ok()
        });
        self.docker("version");
    }

    pub(super) fn socket(&self) -> String {
        self.scratch.join("socket")
    }

    fn try_docker(&self, line: &str) -> Output {
        let mut command = Command::new("timeout");
        command.args(["60", "docker", "--host", &format!("unix://{}", self.socket())]);
        command.args(line.split_whitespace()).output().expect("failed to run docker")
    }

    /// Runs the Docker CLI and returns its output.
    #[track_caller]
    pub(super) fn docker(&self, line: &str) -> String {
        let output = self.try_docker(line);
        assert!(output.status.success(), "docker {line}: {output:?}");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    #[track_caller]
    pub(super) fn inspect(&self, name: &str) -> Value {
        serde_json::from_str::<Value>(&self.docker(&format!("inspect {name}"))).unwrap()[0].take()
    }

    #[track_caller]
    pub(super) fn until_removed(&self, name: &str) {
        until("a container to be removed", || (!self.docker("ps --all").contains(name)).then_some(()));
    }
}

/// Releases stale cgroup hierarchies. One can outlive its last mount, for example after isolator tests, and
/// the engine then reports no statistics. Mounting and unmounting it again releases it, unless it is in use.
fn release_hierarchies(scratch: &Scratch) {
    let script = r#"for names in $(cut -d: -f2 /proc/self/cgroup); do
        grep -q " cgroup .*,$names[ ,]" /proc/mounts || { mount -t cgroup -o "$names" cgroup "$0" && umount "$0"; }
    done"#;
    Command::new("unshare").args(["--mount", "sh", "-c", script]).arg(scratch.temporary()).status().unwrap();
}

fn spawn(scratch: &Scratch) -> Daemon {
    let config = json!({
        "data-root": scratch.join("data"),
        "exec-root": scratch.join("exec"),
        "pidfile": scratch.join("pid"),
        "hosts": [format!("unix://{}", scratch.join("socket"))],
        "exec-opts": ["native.cgroupdriver=cgroupfs"],
        "cgroup-parent": format!("/{}", scratch.cgroups_root()),
        "iptables": false,
        "live-restore": true,
        "log-level": "warn",
    });
    let mut command = Command::new("dockerd");
    command.args(["--config-file", &scratch.file("daemon.json", &config.to_string())]);
    Daemon::spawn(scratch, "dockerd", command)
}

impl Drop for Engine {
    fn drop(&mut self) {
        if self.daemon.is_running() {
            let _ = kill(self.daemon.pid(), Signal::SIGCONT);
            let left = self.try_docker("ps --all --quiet").stdout;
            self.try_docker(&format!("rm --force {}", String::from_utf8_lossy(&left)));
            // Its child processes are killed when the scratch directory is dropped.
            self.daemon.kill();
        }
        let mounts = super::read("/proc/mounts");
        let places = mounts.lines().rev().filter_map(|line| line.split(' ').nth(1));
        for place in places.filter(|place| place.starts_with(&self.scratch.join(""))) {
            let _ = Command::new("umount").args(["--lazy", place]).status();
        }
    }
}
