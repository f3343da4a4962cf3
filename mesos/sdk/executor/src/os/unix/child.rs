//! Starting and signaling a task's process.

use std::collections::BTreeMap;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Stdio;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{CommandInfo, Environment};
use mesos_os::ProcessList;
use nix::errno::Errno;
use nix::sys::signal::{Signal, kill, killpg};
use nix::unistd::{Pid, tcsetpgrp};
use stout::proc;
use tokio::process::Command;

use crate::command::{Streams, TOKEN};

/// Set if the task has an image and the executor does not. Holds the program that starts a command in the
/// image and its arguments, one per line.
const LAUNCHER: &str = "MESOS_TASK_LAUNCHER";

/// Passes the command to the launcher, as a JSON `CommandInfo`.
const COMMAND: &str = "MESOS_TASK_COMMAND";

/// Set if the task is stopped with the signal of this number, which only its main process gets.
const STOP_SIGNAL: &str = "MESOS_TASK_STOP_SIGNAL";

/// The interval between checks for signaled processes that outlive the command.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A process ID with its start time, which distinguishes the process from a later one with the same ID.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct ProcessId {
    pid: u32,
    start_ticks: u64,
}

impl ProcessId {
    fn of(stat: &proc::Stat) -> Self {
        Self { pid: stat.pid, start_ticks: stat.start_ticks }
    }

    fn is_running(self) -> bool {
        proc::stat(self.pid).ok().flatten().is_some_and(|stat| Self::of(&stat) == self && !stat.has_exited())
    }
}

/// A process and its descendants.
#[derive(Debug, Clone)]
pub(crate) struct Child {
    root: ProcessId,
    /// The descendants at the time of the last signal. They cannot be traced once their parents have exited.
    signaled: Arc<Mutex<Vec<ProcessId>>>,
    /// The descendants at the time when only the process itself was asked to stop.
    spared: Arc<Mutex<Vec<ProcessId>>>,
    stop_signal: Option<Signal>,
    /// The processes of the executor's container.
    container: Arc<Mutex<ProcessList>>,
}

impl Child {
    /// Starts a command in `directory`. The returned future resolves to its wait status. After a signal, it also waits
    /// for the descendants, so that a shell does not cut their grace period short.
    ///
    /// # Errors
    ///
    /// Returns a message if the command cannot be executed.
    pub(crate) fn start(
        info: &CommandInfo,
        environment: &BTreeMap<String, String>,
        directory: &Path,
        streams: Streams,
    ) -> Result<(Self, impl Future<Output = i32> + Send + use<>), String> {
        let command = match std::env::var(LAUNCHER) {
            Ok(launcher) => in_image(&launcher, info, environment),
            Err(_) => on_machine(info, environment)?,
        };
        let program = command.as_std().get_program().to_string_lossy().into_owned();
        let spawn = |mut command: Command| {
            let inherit_if = |condition| if condition { Stdio::inherit() } else { Stdio::null() };
            command
                .stdin(inherit_if(streams == Streams::Terminal))
                .stdout(inherit_if(streams != Streams::None));
            command.env_remove(ProcessList::VARIABLE).current_dir(directory).process_group(0).spawn()
        };
        let spawned = match spawn(command) {
            Err(error) if error.raw_os_error() == Some(Errno::ENOEXEC as i32) => {
                spawn(on_machine(&through_shell(info), environment)?)
            }
            spawned => spawned,
        };
        let mut child =
            spawned.map_err(|error| format!("Failed to exec '{program}': {}", described(&error)))?;
        let pid = child.id().unwrap_or_default();
        let start_ticks = proc::stat(pid).ok().flatten().map(|stat| stat.start_ticks).unwrap_or_default();
        let group = Pid::from_raw(pid as i32);
        // Only the foreground group can read from a terminal. An earlier read has stopped the command.
        if streams == Streams::Terminal && tcsetpgrp(io::stdin(), group).is_ok() {
            let _ = killpg(group, Signal::SIGCONT);
        }
        let container = ProcessList::parse(&std::env::var(ProcessList::VARIABLE).unwrap_or_default());
        let started = Self {
            root: ProcessId { pid, start_ticks },
            signaled: Arc::default(),
            spared: Arc::default(),
            stop_signal: std::env::var(STOP_SIGNAL)
                .ok()
                .and_then(|it| Signal::try_from(it.parse::<i32>().ok()?).ok()),
            container: Arc::new(Mutex::new(container)),
        };
        let tree = started.clone();
        let ended = async move {
            let status = child.wait().await.unwrap_or_default();
            if let Some(signal) = tree.stop_signal.filter(|signal| status.signal() == Some(*signal as i32)) {
                tree.signal_spared(signal);
            }
            while tree.has_survivors() {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            status.into_raw()
        };
        Ok((started, ended))
    }

    pub(crate) fn pid(&self) -> u32 {
        self.root.pid
    }

    fn signaled(&self) -> MutexGuard<'_, Vec<ProcessId>> {
        self.signaled.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has_survivors(&self) -> bool {
        let mut signaled = self.signaled();
        signaled.retain(|process| process.is_running());
        !signaled.is_empty()
    }

    fn processes(&self) -> io::Result<Vec<proc::Stat>> {
        let processes = self.container.lock().unwrap_or_else(PoisonError::into_inner).read()?;
        // Something may have moved the executor out of its cgroup.
        let is_own = processes.iter().any(|process| process.pid == std::process::id());
        if is_own { Ok(processes) } else { proc::snapshot() }
    }

    /// Includes the container's daemonized processes in the next signal. Blocks while it lists them.
    pub(crate) fn adopt_orphans(&self) -> io::Result<()> {
        if self.stop_signal.is_some() {
            return Ok(());
        }
        // They have become siblings of the executor. Their environment shows that they are from its container.
        let Ok(directory) = std::env::var("MESOS_DIRECTORY") else { return Ok(()) };
        let variable = format!("MESOS_DIRECTORY={directory}");
        let is_orphan = |process: &&proc::Stat| {
            process.ppid == std::os::unix::process::parent_id()
                && process.pid != std::process::id()
                && std::fs::read(format!("/proc/{}/environ", process.pid))
                    .is_ok_and(|all| all.split(|byte| *byte == 0).any(|one| one == variable.as_bytes()))
        };
        let processes = self.processes()?;
        self.signaled().extend(processes.iter().filter(is_orphan).map(ProcessId::of));
        Ok(())
    }

    /// Sends a signal to the process and its descendants. Blocks while it lists them.
    pub(crate) fn signal(&self, signal: Signal) -> io::Result<()> {
        if let Some(stop_signal) = self.stop_signal.filter(|_| signal == Signal::SIGTERM) {
            return self.signal_main_process(stop_signal);
        }
        let mut signaled = self.signaled();
        let descendants =
            if self.root.is_running() { self.signal_tree(self.root.pid, signal)? } else { Vec::new() };
        let earlier = std::mem::replace(&mut *signaled, descendants);
        for process in earlier {
            if !signaled.contains(&process) && process.is_running() {
                signaled.extend(self.signal_tree(process.pid, signal)?);
                signaled.push(process);
            }
        }
        if signal == Signal::SIGKILL {
            // A process that survives this cannot be waited for.
            signaled.clear();
        }
        Ok(())
    }

    fn signal_main_process(&self, signal: Signal) -> io::Result<()> {
        let processes = self.processes()?;
        let tree = proc::process_tree(&processes, self.root.pid, &[self.root.pid]);
        let descendants = processes.iter().filter(|process| tree.contains(&process.pid)).map(ProcessId::of);
        *self.spared.lock().unwrap_or_else(PoisonError::into_inner) = descendants.collect();
        if self.root.is_running() {
            // It may exit at any time.
            let _ = kill(Pid::from_raw(self.root.pid as i32), signal);
        }
        Ok(())
    }

    /// Passes on the signal that has killed the main process. A shell does not do that for its children.
    fn signal_spared(&self, signal: Signal) {
        let mut spared = std::mem::take(&mut *self.spared.lock().unwrap_or_else(PoisonError::into_inner));
        spared.retain(|process| {
            process.is_running() && kill(Pid::from_raw(process.pid as i32), signal).is_ok()
        });
        self.signaled().extend(spared);
    }

    /// Signals a process and its descendants, and returns the descendants that received the signal.
    fn signal_tree(&self, pid: u32, signal: Signal) -> io::Result<Vec<ProcessId>> {
        let root = Pid::from_raw(pid as i32);
        // Stop the process first, so that it cannot fork before the signal arrives.
        let stopped = kill(root, Signal::SIGSTOP);
        let recipients = proc::signal_tree_among(&mut || self.processes(), pid, &[pid], signal);
        match stopped.and(kill(root, signal).and(kill(root, Signal::SIGCONT))) {
            Ok(()) | Err(Errno::ESRCH) => Ok(recipients?.sent.iter().map(ProcessId::of).collect()),
            Err(error) => Err(error.into()),
        }
    }
}

fn on_machine(info: &CommandInfo, environment: &BTreeMap<String, String>) -> Result<Command, String> {
    let value = info.value.as_deref().unwrap_or_default();
    if value.is_empty() {
        return Err("The task has no command".to_owned());
    }
    let mut command;
    if info.shell.unwrap_or(true) {
        command = Command::new("/bin/sh");
        command.arg0("sh").arg("-c").arg(value);
    } else {
        command = Command::new(value);
        let mut arguments = info.arguments.iter();
        if let Some(name) = arguments.next() {
            command.arg0(name);
        }
        command.args(arguments);
    }
    command.env_remove(TOKEN).envs(environment);
    Ok(command)
}

/// Wraps a program so that the shell runs it, as `execvp` does for a script without a `#!` line.
fn through_shell(info: &CommandInfo) -> CommandInfo {
    let words = ["sh", "-c", r#"exec "$0" "$@""#, info.value()].map(str::to_owned);
    let arguments = words.into_iter().chain(info.arguments.iter().skip(1).cloned()).collect();
    CommandInfo { shell: Some(false), value: Some("/bin/sh".to_owned()), arguments, ..CommandInfo::default() }
}

/// Builds the launcher command. The launcher runs as root, so the task's variables are passed as data and not
/// added to its environment.
fn in_image(launcher: &str, info: &CommandInfo, environment: &BTreeMap<String, String>) -> Command {
    let variable = |(name, value): (&String, &String)| Variable {
        name: name.clone(),
        value: Some(value.clone()),
        ..Variable::default()
    };
    let variables = environment.iter().map(variable).collect();
    let wanted = CommandInfo { environment: Some(Environment { variables }), ..info.clone() };
    let mut words = launcher.lines();
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words).env_remove(TOKEN).env(COMMAND, mesos_api::json::to_string(&wanted));
    command
}

/// Formats the error as `perror` would.
fn described(error: &io::Error) -> String {
    match error.raw_os_error() {
        Some(code) => Errno::from_raw(code).desc().to_owned(),
        None => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shell(script: &str) -> CommandInfo {
        CommandInfo { value: Some(script.into()), ..Default::default() }
    }

    #[tokio::test]
    async fn wait_status_is_that_of_the_command() {
        let directory = tempfile::tempdir().unwrap();
        let environment = [("A".to_owned(), "b".to_owned())].into();
        let script = "test \"$A\" = b && echo x > file; exit 3";
        let (_, ended) = Child::start(&shell(script), &environment, directory.path(), Streams::None).unwrap();
        assert_eq!(ended.await, 3 << 8);
        assert!(directory.path().join("file").exists());
    }

    #[tokio::test]
    async fn signal_reaches_all_descendants() {
        let directory = tempfile::tempdir().unwrap();
        let script = "sleep 600 & (setsid sleep 600; true) & echo > ready; wait; wait";
        let (child, ended) =
            Child::start(&shell(script), &BTreeMap::new(), directory.path(), Streams::None).unwrap();
        let below = || {
            let below = proc::process_tree(&proc::snapshot().unwrap(), child.pid(), &[]);
            below.into_iter().filter(|pid| proc::stat(*pid).is_ok_and(|stat| stat.is_some())).count()
        };
        while !directory.path().join("ready").exists() || below() < 3 {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        let members = proc::process_tree(&proc::snapshot().unwrap(), child.pid(), &[]);
        child.signal(Signal::SIGTERM).unwrap();
        assert_eq!(ended.await, 15);
        for pid in members {
            while proc::stat(pid).unwrap().is_some_and(|stat| !stat.has_exited()) {
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
        }
        child.signal(Signal::SIGKILL).unwrap();
    }

    #[tokio::test]
    async fn mesos_6933_descendants_get_their_grace_period_behind_a_shell() {
        let wait = "echo > ready; while :; do sleep 0.05; done";
        for (launcher, handler) in [
            ("", "sleep 0.3; echo > done; exit"),
            ("setsid", "sleep 0.3; echo > done; exit"),
            ("", "echo > done"),
        ] {
            let directory = tempfile::tempdir().unwrap();
            let script = format!("{launcher} sh -c 'trap \"{handler}\" TERM; {wait}'; true");
            let (child, ended) =
                Child::start(&shell(&script), &BTreeMap::new(), directory.path(), Streams::None).unwrap();
            let ended = tokio::spawn(ended);
            let created = async |name| {
                while !directory.path().join(name).exists() {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            };
            created("ready").await;
            child.signal(Signal::SIGTERM).unwrap();
            if !handler.ends_with("exit") {
                created("done").await;
                assert!(!ended.is_finished());
                child.signal(Signal::SIGKILL).unwrap();
            }
            assert_eq!(ended.await.unwrap(), 15);
            assert!(directory.path().join("done").exists(), "{script}");
        }
    }

    #[tokio::test]
    async fn script_without_an_interpreter_line_runs_with_its_arguments() {
        let directory = tempfile::tempdir().unwrap();
        let start = |info| Child::start(&info, &BTreeMap::new(), directory.path(), Streams::None).unwrap().1;
        // Another thread's child could inherit a file that this process writes, which would make it busy.
        assert_eq!(start(shell("echo 'exit $1' > script; chmod +x script")).await, 0);
        let arguments = vec!["script".to_owned(), "7".to_owned()];
        assert_eq!(start(CommandInfo { shell: Some(false), arguments, ..shell("./script") }).await, 7 << 8);
    }

    #[tokio::test]
    async fn start_failure_reports_the_cause() {
        let directory = tempfile::tempdir().unwrap();
        let start = |info: CommandInfo| {
            Child::start(&info, &BTreeMap::new(), directory.path(), Streams::None).err().unwrap()
        };
        let nope = CommandInfo { shell: Some(false), ..shell("./nope") };
        assert_eq!(start(nope), "Failed to exec './nope': No such file or directory");
        assert_eq!(start(CommandInfo::default()), "The task has no command");
    }
}
