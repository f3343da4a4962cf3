//! Starting and signaling a task's process.

use std::collections::BTreeMap;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::Stdio;

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{CommandInfo, Environment};
use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::proc;
use tokio::process::Command;

/// Set if the task has an image and the executor does not. Holds the program that starts a command in the
/// image and its arguments, one per line.
const LAUNCHER: &str = "MESOS_TASK_LAUNCHER";

/// Passes the command to the launcher, as a JSON `CommandInfo`.
const COMMAND: &str = "MESOS_TASK_COMMAND";

/// A process and its descendants.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Child {
    pid: u32,
    /// The start time, which distinguishes the process from a later one with the same PID.
    start_ticks: u64,
}

impl Child {
    /// Starts a command in `directory`. The returned future resolves to its wait status.
    ///
    /// # Errors
    ///
    /// Returns a message if the command cannot be executed.
    pub(crate) fn start(
        info: &CommandInfo,
        environment: &BTreeMap<String, String>,
        directory: &Path,
        stdout: fn() -> Stdio,
    ) -> Result<(Self, impl Future<Output = i32> + Send + use<>), String> {
        let command = match std::env::var(LAUNCHER) {
            Ok(launcher) => in_image(&launcher, info, environment),
            Err(_) => on_machine(info, environment)?,
        };
        let program = command.as_std().get_program().to_string_lossy().into_owned();
        let spawn = |mut command: Command| {
            command.current_dir(directory).process_group(0).stdin(Stdio::null()).stdout(stdout()).spawn()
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
        let ended = async move { child.wait().await.map_or(0, ExitStatusExt::into_raw) };
        Ok((Self { pid, start_ticks }, ended))
    }

    pub(crate) fn pid(self) -> u32 {
        self.pid
    }

    /// Sends a signal to the process and its descendants. Blocks while it scans `/proc`.
    pub(crate) fn signal(self, signal: Signal) -> io::Result<()> {
        let alive = proc::stat(self.pid)?.is_some_and(|stat| stat.start_ticks == self.start_ticks);
        if !alive || self.pid == 0 {
            return Ok(());
        }
        let root = Pid::from_raw(self.pid as i32);
        // Stop the process first, so that it cannot fork before the signal arrives.
        let stopped = kill(root, Signal::SIGSTOP);
        proc::signal_process_tree(self.pid, &[self.pid], signal)?;
        let sent = kill(root, signal).and(kill(root, Signal::SIGCONT));
        match stopped.and(sent) {
            Ok(()) | Err(Errno::ESRCH) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

/// The executor's authentication token, which must not be passed to the task.
const TOKEN: &str = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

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
        let (_, ended) = Child::start(&shell(script), &environment, directory.path(), Stdio::null).unwrap();
        assert_eq!(ended.await, 3 << 8);
        assert!(directory.path().join("file").exists());
    }

    #[tokio::test]
    async fn signal_reaches_all_descendants() {
        let directory = tempfile::tempdir().unwrap();
        let script = "sleep 600 & (setsid sleep 600; true) & echo > ready; wait; wait";
        let (child, ended) =
            Child::start(&shell(script), &BTreeMap::new(), directory.path(), Stdio::null).unwrap();
        let below = || {
            let below = proc::process_tree(&proc::snapshot().unwrap(), child.pid(), &[]);
            below.into_iter().filter(|pid| proc::stat(*pid).is_ok_and(|stat| stat.is_some())).count()
        };
        while !directory.path().join("ready").exists() || below() < 3 {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        let members = proc::process_tree(&proc::snapshot().unwrap(), child.pid(), &[]);
        tokio::task::spawn_blocking(move || child.signal(Signal::SIGTERM)).await.unwrap().unwrap();
        assert_eq!(ended.await, 15);
        for pid in members {
            while proc::stat(pid).unwrap().is_some_and(|stat| !stat.has_exited()) {
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
        }
        child.signal(Signal::SIGKILL).unwrap();
    }

    #[tokio::test]
    async fn script_without_an_interpreter_line_runs_with_its_arguments() {
        let directory = tempfile::tempdir().unwrap();
        let start = |info| Child::start(&info, &BTreeMap::new(), directory.path(), Stdio::null).unwrap().1;
        // Another thread's child could inherit a file that this process writes, which would make it busy.
        assert_eq!(start(shell("echo 'exit $1' > script; chmod +x script")).await, 0);
        let arguments = vec!["script".to_owned(), "7".to_owned()];
        assert_eq!(start(CommandInfo { shell: Some(false), arguments, ..shell("./script") }).await, 7 << 8);
    }

    #[tokio::test]
    async fn start_failure_reports_the_cause() {
        let directory = tempfile::tempdir().unwrap();
        let start = |info: CommandInfo| {
            Child::start(&info, &BTreeMap::new(), directory.path(), Stdio::null).err().unwrap()
        };
        let nope = CommandInfo { shell: Some(false), ..shell("./nope") };
        assert_eq!(start(nope), "Failed to exec './nope': No such file or directory");
        assert_eq!(start(CommandInfo::default()), "The task has no command");
    }
}
