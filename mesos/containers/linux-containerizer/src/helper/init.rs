//! The init stage, which sets up the container and executes the command.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fs::File;
use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use mesos_api::v1::CommandInfo;
use mesos_linux::mounts::Missing;
use mesos_linux::namespaces::Children;
use mesos_linux::process::exit;
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal};
use nix::unistd::{dup2_stderr, dup2_stdin, dup2_stdout, setsid};

use super::fetch::fetch_in_child;
use super::stdin::Stdin;
use super::user::User;
use super::{FETCHED, HelperError, Spec, confine, reaper};
use crate::launch_info::LaunchInfo;
use crate::runtime::ContainerDir;

/// The pipes between the init stage and the supervisor.
pub(super) struct Pipes {
    /// Receives one byte when the command may run.
    pub(super) go: PipeReader,
    /// Carries the launch result. Closed once the command is executed.
    pub(super) report: PipeWriter,
    pub(super) stdout: PipeWriter,
    pub(super) stderr: PipeWriter,
}

/// Runs the command of `directory`, unless the supervisor aborts the launch first.
pub(super) fn init(directory: &ContainerDir, spec: &Spec, pipes: Pipes) -> ! {
    match connect(pipes) {
        Ok(report) => fail(&report, run(directory, spec, &report)),
        Err(_) => exit(1),
    }
}

/// Reports why the command could not be started, and exits.
fn fail(mut report: &File, Err(error): Result<Infallible, HelperError>) -> ! {
    let problem = stout::error::chain(&error);
    let _ = writeln!(io::stderr(), "{problem}");
    let _ = report.write_all(problem.as_bytes());
    exit(1)
}

/// Replaces the inherited pipes to the agent, waits until the command may run, and returns the report pipe.
fn connect(Pipes { mut go, report, stdout, stderr }: Pipes) -> io::Result<File> {
    dup2_stdin(File::open("/dev/null")?)?;
    dup2_stdout(stdout)?;
    dup2_stderr(stderr)?;
    go.read_exact(&mut [0])?;
    Ok(OwnedFd::from(report).into())
}

fn run(directory: &ContainerDir, spec: &Spec, report: &File) -> Result<Infallible, HelperError> {
    let command = spec.command()?;
    let isolation = &spec.isolation;
    exit_with_parent()?;
    // Open it now, because its path is not visible inside the container.
    let stdin = Stdin::open(directory, spec)?;
    confine::join_cgroups(isolation)?;
    if !command.uris.is_empty() {
        fetch_in_child(directory, spec)?;
    }
    // An image has its own user database.
    let user = spec.user.as_deref().filter(|_| spec.task.is_none() && !spec.stand_in);
    let user = User::of_command(user, isolation)?;
    let console = stdin.console(isolation);
    confine::enter(isolation)?;
    let stdin = stdin.through_console(console);
    let stdin = if isolation.children == Children::New { reaper::split(report, stdin, spec)? } else { stdin };
    become_command(spec, &command, &user, stdin, report)
}

/// Performs the remaining setup inside the container and executes the command.
fn become_command(
    spec: &Spec,
    command: &CommandInfo,
    user: &User,
    stdin: Stdin,
    mut report: &File,
) -> Result<Infallible, HelperError> {
    let isolation = &spec.isolation;
    // The supervisor blocked signals, and the command would inherit that mask.
    SigSet::all().thread_unblock().map_err(HelperError::system_call("unblock signals"))?;
    setsid().map_err(HelperError::system_call("create a session"))?;
    stdin.take_control()?;
    user.assume_within(isolation)?;
    // Switching users resets the parent death signal. A container cannot be identified without its
    // supervisor.
    exit_with_parent()?;
    if !is_supervisor_alive(report) {
        return Err(HelperError::Precondition("the supervisor has exited".into()));
    }
    if spec.requires_program && command.shell == Some(false) {
        change_directory(isolation, &spec.sandbox)?;
        require_program(&spec.environment, command.value())?;
    }
    // The command runs even if the agent has exited.
    let _ = report.write_all(FETCHED.as_bytes());
    change_directory(isolation, &spec.sandbox)?;
    stdin.connect()?;
    confine::drop_privileges(isolation)?;
    Err(exec(&spec.environment, command))
}

/// Fails if `exec` will not find the program. Its other errors end the command after the launch.
fn require_program(environment: &BTreeMap<String, String>, program: &str) -> Result<(), HelperError> {
    let may_exist = |path: &Path| path.try_exists().unwrap_or(true);
    let is_found = match environment.get("PATH") {
        _ if program.contains('/') => may_exist(Path::new(program)),
        Some(path) => std::env::split_paths(path).any(|directory| may_exist(&directory.join(program))),
        None => true,
    };
    match is_found {
        true => Ok(()),
        false => Err(HelperError::Exec { program: program.into(), cause: Errno::ENOENT.into() }),
    }
}

/// Changes into the command's working directory: the sandbox, unless the image specifies another.
pub(super) fn change_directory(isolation: &LaunchInfo, sandbox: &Path) -> Result<(), HelperError> {
    let sandbox = isolation.sandbox.as_deref().unwrap_or(sandbox);
    let (what, path) = match isolation.working_directory() {
        Some(directory) => ("the image's working directory", directory),
        None => ("the sandbox", sandbox.to_owned()),
    };
    let entered = match isolation.leaves_host_root() {
        true => confine::in_root(&path, Missing::Fail).and_then(|place| place.enter()),
        false => std::env::set_current_dir(&path),
    };
    entered.map_err(|cause| HelperError::ChangeDirectory { what, path, cause })
}

/// Arranges for this process to be killed when its parent exits.
pub(super) fn exit_with_parent() -> Result<(), HelperError> {
    prctl::set_pdeathsig(Signal::SIGKILL).map_err(HelperError::system_call("set the parent death signal"))
}

/// Returns whether the supervisor still holds the report pipe open. The parent pid is of no use here, because
/// the parent is not visible from a new PID namespace.
fn is_supervisor_alive(report: &File) -> bool {
    let mut polled = [PollFd::new(report.as_fd(), PollFlags::empty())];
    match poll(&mut polled, PollTimeout::ZERO) {
        Ok(_) => !polled[0].revents().is_some_and(|events| events.contains(PollFlags::POLLERR)),
        Err(_) => true,
    }
}

/// Executes the command. Returns only on failure, with the reason.
pub(super) fn exec(environment: &BTreeMap<String, String>, info: &CommandInfo) -> HelperError {
    let value = info.value.as_deref().unwrap_or_default();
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
    let cause = command.env_clear().envs(environment).exec();
    HelperError::Exec { program: command.get_program().into(), cause }
}
