//! The process that gets killed. It takes one container through its whole lifecycle and prints each phase.

use std::fs;
use std::io::{self, Read, Write};
use std::process::{Command, ExitCode, Stdio};

use mesos_api::v1::ContainerId;
use mesos_linux::trace::{Call, Trace};
use mesos_provisioner::Prune;
use nix::libc::O_ACCMODE;
use nix::sys::signal::{SIGKILL, kill};
use nix::unistd::Pid;

use super::machine::Machine;
use crate::fixture::{nested, until};

const ARGUMENT: &str = "crash-victim";
pub(super) const NESTING: &str = "nested launch";
pub(super) const DESTROYING: &str = "destroy";
const DONE: &str = "done";

/// Name prefixes of the system calls that change state regardless of their arguments.
const MUTATING_CALLS: [&str; 14] = [
    "mkdir",
    "rmdir",
    "rename",
    "unlink",
    "symlink",
    "link",
    "mknod",
    "mount",
    "move_mount",
    "umount",
    "syncfs",
    "execve",
    "sendmsg",
    "kill",
];

/// The point at which a victim was killed.
pub(super) struct Crash {
    point: usize,
    call: &'static str,
    pub(super) phase: String,
}

impl std::fmt::Debug for Crash {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "point {} ({} in {})", self.point, self.call, self.phase)
    }
}

/// Runs this program as the victim, if it was invoked as one.
pub(crate) fn main() -> Option<ExitCode> {
    std::env::args_os().nth(1).filter(|first| first == ARGUMENT)?;
    // The input arrives only after the tracer has attached.
    let machine: Machine = serde_json::from_reader(io::stdin()).unwrap();
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let id = ContainerId::from("victim");
        eprintln!("start");
        let agent = machine.agent().await;
        eprintln!("pull, provision and launch");
        agent.launch(&id, "victim", "exec sleep 86400").await;
        eprintln!("{NESTING}");
        agent.launch(&nested(&id, "task"), "victim", "exec sleep 86400").await;
        eprintln!("{DESTROYING}");
        agent.containerizer.destroy(&id).await.unwrap();
        eprintln!("remove");
        agent.containerizer.remove(&id).await.unwrap();
        eprintln!("image gc");
        agent.provisioner.prune(Prune::default()).await.unwrap();
        until(|| machine.count("store/gc") == 0).await;
        eprintln!("{DONE}");
    });
    Some(ExitCode::SUCCESS)
}

/// Runs a victim and kills it before step `point`, counting from 1. Returns `None` if it has fewer steps.
pub(super) fn kill_at(machine: &Machine, point: usize) -> Option<Crash> {
    let mut command = Command::new("/proc/self/exe");
    command.arg(ARGUMENT).env("TMPDIR", machine.directory.join("tmp"));
    let mut child = command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let (pid, mut stdin, input) =
        (child.id(), child.stdin.take().unwrap(), serde_json::to_vec(machine).unwrap());
    let follow = move || {
        let mut trace = Trace::of(pid, is_traced).unwrap();
        stdin.write_all(&input).unwrap();
        drop(stdin);
        let call = std::iter::from_fn(|| trace.next_call().unwrap()).filter(is_step).nth(point - 1)?;
        // Kill the caller too: a puller would notice its agent's exit only a few steps later.
        for process in [pid, call.thread] {
            let _ = kill(Pid::from_raw(process as i32), SIGKILL);
        }
        Some(call.name)
    };
    let call = std::thread::spawn(follow).join().unwrap();
    // A victim that exited on its own has already been reaped by the tracer.
    let _ = child.wait();
    let mut stderr = String::new();
    child.stderr.unwrap().read_to_string(&mut stderr).unwrap();
    let phase = stderr.lines().last().unwrap_or_default().to_owned();
    assert!(!stderr.contains("panicked") && (call.is_some() || phase == DONE), "point {point}: {stderr}");
    Some(Crash { point, call: call?, phase })
}

/// Returns whether to trace a process. Containers and plugins run untraced.
fn is_traced(pid: u32) -> bool {
    let line = fs::read_to_string(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    line.split('\0').any(|argument| [ARGUMENT, mesos_linux_containerizer::PULL].contains(&argument))
}

fn is_step(call: &Call) -> bool {
    match (call.name, call.arguments) {
        ("openat", [_, _, flags, ..]) => flags as i32 & O_ACCMODE != 0,
        // A message to a helper, puller or plugin. Standard error is excluded because it carries the phases.
        ("write", [descriptor, ..]) if descriptor != 2 => {
            let file = fs::read_link(format!("/proc/{}/fd/{descriptor}", call.thread));
            file.is_ok_and(|file| file.to_string_lossy().starts_with("pipe:"))
        }
        (name, _) => MUTATING_CALLS.iter().any(|changing| name.starts_with(changing)),
    }
}
