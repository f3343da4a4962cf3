//! A private host for real daemons and tasks: namespaces with only loopback and their own processes, and a cgroup.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::time::Duration;

use mesos_linux::cgroups::{Cgroup, Hierarchies};
use nix::sys::signal::{SigSet, Signal, kill};
use nix::unistd::{Pid, geteuid};
use stout::proc;

use crate::daemon::until;
use crate::{binary, usage};

/// Passes the host's directory to the process inside.
const VARIABLE: &str = "MESOS_BENCH_HOST";

/// The shell stays as process 1, where it reaps orphans.
const INIT: &str = r#"ip link set lo up && "$@"; exit"#;

/// The user and group `nobody`.
const NOBODY: u32 = 65534;

/// The arguments of every long-running task, by which it is recognized.
pub const TASK: [&str; 2] = ["/bin/sleep", "86400"];

/// The user that daemons and tasks run as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum User {
    /// Can use cgroups.
    Root,
    /// Cannot use cgroups.
    Nobody,
}

/// The private host, seen from inside.
#[derive(Debug)]
pub struct Host {
    directory: PathBuf,
    /// Accounts for all daemons and tasks.
    cgroup: Cgroup,
}

impl Host {
    /// Returns the private host that this process runs on, if any.
    pub fn current() -> Option<Self> {
        let directory = PathBuf::from(std::env::var_os(VARIABLE)?);
        let hierarchies = Hierarchies::mounted().expect("failed to list the cgroup hierarchies");
        let unified = hierarchies.unified().expect("this benchmark requires a mount of cgroups v2");
        let cgroup = Cgroup::new(&unified, name_of(&directory));
        cgroup.child("daemons").create().expect("failed to create a cgroup");
        Some(Self { directory, cgroup })
    }

    /// Runs this program again on a new private host, and then removes all that is left of it.
    pub fn run_inside() -> ExitCode {
        if !geteuid().is_root() {
            eprintln!("This benchmark requires root.");
            return ExitCode::FAILURE;
        }
        let mesos = binary::mesos();
        let directory = tempfile::Builder::new()
            .prefix("mesos-bench-")
            .permissions(Permissions::from_mode(0o755))
            .tempdir()
            .expect("failed to create a directory");
        let mut inside = Command::new("unshare")
            .args(["--net", "--pid", "--kill-child", "--mount-proc", "sh", "-c", INIT, "sh"])
            .arg(std::env::current_exe().expect("failed to find the current executable"))
            .args(std::env::args().skip(1))
            .envs([(VARIABLE, directory.path()), (binary::VARIABLE, &mesos)])
            .spawn()
            .expect("failed to start unshare");
        // Ctrl-C ends only the processes inside, so that the cleanup still happens.
        SigSet::from(Signal::SIGINT).thread_block().expect("failed to block a signal");
        let status = inside.wait().expect("failed to wait for unshare");
        for hierarchy in Hierarchies::mounted().expect("failed to list the cgroup hierarchies").all() {
            let cgroup = Cgroup::new(&hierarchy, name_of(directory.path()));
            cgroup.destroy(Duration::from_secs(60)).expect("failed to remove a cgroup");
        }
        if status.success() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
    }

    /// Returns the name of the cgroup for containers.
    pub fn cgroups_root(&self) -> String {
        format!("{}/containers", name_of(&self.directory))
    }

    /// Copies a program to where every user can execute it.
    pub fn install(&self, program: &Path) -> PathBuf {
        let copy = self.directory.join(program.file_name().expect("a program has a name"));
        std::fs::copy(program, &copy).expect("failed to copy a program");
        copy
    }

    /// Kills all daemons and tasks, and returns an empty work directory that belongs to `user`.
    pub fn reset(&self, user: User) -> PathBuf {
        // The signal reaches every process of the namespace except process 1 and this one, if there is any.
        let _ = kill(Pid::from_raw(-1), Signal::SIGKILL);
        until("all processes to exit", || self.processes().next().is_none());
        let work = self.directory.join("work");
        stout::fs::remove_dir(&work).expect("failed to remove the work directory");
        std::fs::create_dir(&work).expect("failed to create the work directory");
        let owner = (user == User::Nobody).then_some(NOBODY);
        std::os::unix::fs::chown(&work, owner, owner).expect("failed to change the owner");
        work
    }

    /// Returns a command for a daemon, whose descendants count toward [`cpu`](Self::cpu).
    pub fn daemon(&self, program: &Path, user: User) -> Command {
        let id = if user == User::Nobody { NOBODY } else { 0 };
        let mut command = Command::new("sh");
        command.args(["-c", r#"echo $$ >"$0" && exec "$@""#]);
        command.arg(self.cgroup.path().join("daemons/cgroup.procs"));
        command.args(["setpriv", "--clear-groups", &format!("--reuid={id}"), &format!("--regid={id}")]);
        command.arg(program).current_dir(&self.directory);
        command.env_clear().env("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        command
    }

    /// Returns the CPU time of all daemons and tasks so far, including those that have exited.
    pub fn cpu(&self) -> Duration {
        let values = self.cgroup.read_values("cpu.stat").expect("failed to read cpu.stat");
        Duration::from_micros(values["usage_usec"])
    }

    /// Returns the process IDs of the running [`TASK`]s.
    pub fn tasks(&self) -> Vec<u32> {
        self.processes().filter(|pid| is_task(*pid)).collect()
    }

    /// Returns the process IDs of the daemons and their helpers.
    pub fn overhead(&self) -> Vec<u32> {
        self.processes().filter(|pid| !is_task(*pid)).collect()
    }

    /// Returns the memory of the daemons and their helpers in MiB.
    pub fn memory(&self) -> f64 {
        self.overhead().into_iter().filter_map(usage::memory).sum()
    }

    fn processes(&self) -> impl Iterator<Item = u32> {
        let all = proc::snapshot().expect("failed to list the processes");
        let running = all.into_iter().filter(|process| !process.has_exited());
        running.map(|process| process.pid).filter(|pid| ![1, std::process::id()].contains(pid))
    }
}

fn name_of(directory: &Path) -> String {
    directory.file_name().expect("the directory has a name").to_string_lossy().into_owned()
}

fn is_task(pid: u32) -> bool {
    let line = std::fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    line.split_terminator('\0').eq(TASK)
}
