//! The parent process of each container.
//!
//! The agent never starts a command directly. It starts the helper once as a *zygote*, which forks for each
//! container. The fork runs in two stages:
//!
//! * The *supervisor* leads its own session and outlives the agent. It copies the container's output to the
//!   sandbox, forwards signals, waits for the command, kills any leftover processes, and checkpoints the exit
//!   status.
//! * The *init* stage enters the isolation that the isolators prepared, fetches URIs as the container's user
//!   in a *fetch* stage, switches to that user, and executes the command. If the container has its own PID
//!   namespace, an additional process remains as its PID 1.
//!
//! The supervisor waits for one byte on its standard input before it releases the init stage, so that the
//! agent can checkpoint the pid first. On end of input it aborts the launch instead. On receiving the byte it
//! checkpoints that the command is starting. Whenever the agent is killed, the next agent can therefore
//! determine whether the command may have run and how it exited.
//!
//! The supervisor writes its pid to its standard output, followed by the launch result: `fetched`, or
//! `failed` and the reason. Once the byte has arrived, the launch proceeds even if the agent no longer reads
//! this output.

mod confine;
mod error;
mod fetch;
mod forwarder;
mod hooks;
mod hub;
mod init;
mod log;
mod output;
mod reaper;
mod report;
mod spec;
mod stdin;
mod supervisor;
mod switchboard;
mod task;
mod user;
pub(crate) mod zygote;

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode};

use error::HelperError;
pub(crate) use spec::{Spec, SwitchboardSpec};
pub(crate) use task::LAUNCHER;

use crate::runtime::ContainerDir;

/// The argument that precedes the container's runtime directory in a supervisor's command line.
pub(crate) const SUPERVISE: &str = "supervise";

/// The first argument of the fetch stage.
const FETCH: &str = "fetch";

/// The first argument of the stage that starts a task in an image.
pub(crate) const TASK: &str = "task";

/// Replaces [`TASK`] once the stage runs from a sealed file that the image cannot write to.
const TASK_SEALED: &str = "task-sealed";

/// The current executable, valid even if its file has been replaced.
const PROGRAM: &str = "/proc/self/exe";

/// The number of stage arguments: the stage name and the container's directory. Earlier arguments select the
/// helper.
const STAGE_ARGUMENTS: usize = 2;

/// Precedes the command's wait status in the init stage's final report, when that stage is not itself the
/// command. A failure reason may come before it, but never contains a NUL byte.
const EXITED: &str = "\0ended ";

/// The argument that makes the helper pull images instead of supervising a container. See
/// [`mesos_provisioner::Puller`].
pub const PULL: &str = "pull";

/// The supervisor's report to the agent when the command is about to run.
pub(crate) const FETCHED: &str = "fetched\n";

/// The prefix of the supervisor's report of a failed launch, followed by the reason.
pub(crate) const FAILED: &str = "failed ";

/// Runs the helper. This is the entry point of the program named by [`Helper`](crate::Helper); `arguments`
/// are those after [`Helper::arguments`](crate::Helper::arguments).
///
/// Must be called before the program starts any threads.
pub fn launch_main(arguments: Vec<OsString>) -> ExitCode {
    match arguments.as_slice() {
        [stage, _padding] if stage == zygote::STAGE => zygote::main(),
        [stage, directory] if Path::new(directory).is_absolute() => {
            let directory = ContainerDir::at(directory);
            match stage.to_str() {
                Some(FETCH) => fetch::main(&directory),
                Some(crate::freezer::STAGE) => crate::freezer::main(&directory),
                Some(TASK) => task::seal(&directory),
                Some(TASK_SEALED) => task::main(&directory),
                _ => usage(),
            }
        }
        [stage] if stage == PULL => mesos_provisioner::pull_main(Vec::new()),
        _ => usage(),
    }
}

fn usage() -> ExitCode {
    eprintln!("this is an internal command of the agent and cannot be run directly");
    ExitCode::FAILURE
}

/// Builds a command that runs this executable, at the path `program`, as another stage of a container.
fn stage(program: &Path, name: &str, directory: &ContainerDir) -> Command {
    let mut arguments: Vec<OsString> = std::env::args_os().collect();
    arguments.truncate(arguments.len().saturating_sub(STAGE_ARGUMENTS));
    let mut arguments = arguments.into_iter();
    let mut command = Command::new(program);
    if let Some(name) = arguments.next() {
        command.arg0(name);
    }
    command.args(arguments).arg(name).arg(directory.path());
    command
}
