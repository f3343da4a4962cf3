//! A simulated machine, so that the findings do not depend on the host or on other tests' daemons.

use std::fs;
use std::process::Command;

use mesos_testing::skip;
use serde_json::Value;

use crate::harness::{Finished, Scratch, finish, mesos};

/// Prepares a healthy machine with cgroups v2. `$SANDBOX` is a directory with the files to install.
const PREPARE: &str = r#"set -e
mount --bind "$BINARY" "$SANDBOX/bin/mesos"
PATH=$SANDBOX/bin:$PATH
mount -t tmpfs -o size=4g tmpfs /var/lib
mount -t tmpfs tmpfs /sys/fs/cgroup
echo cpu io memory pids > /sys/fs/cgroup/cgroup.controllers
mount --bind "$SANDBOX/hosts" /etc/hosts
mount --bind "$SANDBOX/nsswitch.conf" /etc/nsswitch.conf
echo healthy > /proc/sys/kernel/hostname
ulimit -n 8192
"#;

const HOSTS: &str = "127.0.0.1 localhost\n127.0.1.1 looped\n10.77.0.200 healthy\n";

/// New mount, PID and UTS namespaces for each run of the command. The network is that of the test.
pub(crate) struct Sandbox {
    pub(super) scratch: Scratch,
}

impl Sandbox {
    /// Reports a skip and returns `None` without root.
    pub(crate) fn new() -> Option<Self> {
        let tried = Command::new("unshare").args(["--mount-proc", "--pid", "--fork", "true"]).output();
        if !tried.is_ok_and(|tried| tried.status.success()) {
            skip("a simulated machine requires root and unshare");
            return None;
        }
        let scratch = Scratch::new();
        scratch.file("hosts", HOSTS);
        scratch.file("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n");
        // The binary is mounted here, so that any user can run it wherever it was built.
        fs::create_dir(scratch.path().join("bin")).unwrap();
        scratch.file("bin/mesos", "");
        mesos_os::set_mode(scratch.path(), 0o755).unwrap();
        Some(Self { scratch })
    }

    /// Runs a shell script on the machine, with the environment and directory of `like`.
    pub(crate) fn shell_like(&self, like: &Command, script: &str) -> Finished {
        let mut command = Command::new("unshare");
        command.args(["--mount-proc", "--pid", "--uts", "--kill-child", "sh", "-c"]);
        command.arg(format!("{PREPARE}{script}"));
        for (name, value) in like.get_envs() {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
        command.env("SANDBOX", self.scratch.path()).env("BINARY", like.get_program());
        finish(command.current_dir(like.get_current_dir().unwrap()))
    }

    pub(super) fn shell(&self, script: &str) -> Finished {
        self.shell_like(&mesos(&self.scratch), script)
    }

    /// Runs the shell commands in `setup`, then `mesos doctor --json` with `arguments`.
    #[track_caller]
    pub(super) fn doctor(&self, setup: &str, arguments: &str) -> Diagnosis {
        Diagnosis::new(self.shell(&format!("{setup}\nmesos doctor --json {arguments}")))
    }

    /// Checks the cluster of `master` from a healthy machine.
    #[track_caller]
    pub(super) fn check_cluster(&self, master: &str) -> Diagnosis {
        self.doctor("", &format!("--master {master}"))
    }
}

/// The result of `mesos doctor --json`.
#[derive(Debug)]
pub(crate) struct Diagnosis {
    pub(crate) status: i32,
    pub(crate) report: Value,
}

impl Diagnosis {
    #[track_caller]
    pub(crate) fn new(finished: Finished) -> Self {
        let report: Value = serde_json::from_str(&finished.stdout).unwrap_or_else(|_| panic!("{finished:?}"));
        let status = finished.code.expect("an exit status");
        assert_eq!(report["passed"], status == 0, "{finished:?}");
        Self { status, report }
    }

    fn findings(&self) -> impl Iterator<Item = &Value> {
        self.report["findings"].as_array().unwrap().iter()
    }

    /// Returns `SEVERITY CODE` of each finding.
    pub(crate) fn all_codes(&self) -> Vec<String> {
        self.findings().map(|it| format!("{} {}", text(&it["severity"]), text(&it["code"]))).collect()
    }

    /// Like [`Self::all_codes`], without the findings that every simple test cluster has.
    pub(crate) fn codes(&self) -> Vec<String> {
        let is_usual =
            |code: &String| code.starts_with("warning security-") || code == "warning single-master";
        self.all_codes().into_iter().filter(|code| !is_usual(code)).collect()
    }

    /// Asserts the [codes](Self::codes), and the exit status that follows from them.
    #[track_caller]
    pub(crate) fn assert_codes(&self, expected: &[&str]) {
        assert_eq!(self.codes(), expected, "{:#}", self.report);
        let has_only_warnings = expected.iter().all(|code| code.starts_with("warning "));
        assert_eq!(self.status, if has_only_warnings { 0 } else { 1 });
    }

    /// Asserts that a finding with this code has a fix, and contains `part` in `SUBJECTS: PROBLEM; FIX`.
    #[track_caller]
    pub(crate) fn assert_reports(&self, code: &str, part: &str) {
        let is_match = |finding: &Value| {
            let subjects: Vec<_> = finding["subjects"].as_array().unwrap().iter().map(text).collect();
            let fix = text(&finding["fix"]);
            let line = format!("{}: {}; {fix}", subjects.join(", "), text(&finding["problem"]));
            finding["code"] == code && !fix.is_empty() && line.contains(part)
        };
        assert!(self.findings().any(is_match), "no {code} with '{part}' in {:#}", self.report);
    }
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}
