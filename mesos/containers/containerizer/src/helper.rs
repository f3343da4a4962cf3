//! The parent process of each container.
//!
//! An agent starts no command by itself. It starts the helper once, as a *zygote*, and has that copy itself for each
//! container. The copy goes on in two stages:
//!
//! * the *supervisor* leads a session of its own, outlives the agent, pumps the container's output
//!   into the sandbox, passes signals on, waits for the command, ends whatever the command leaves
//!   behind, and writes down how the command ended;
//! * the *init* stage moves into what isolators have prepared, has the URIs fetched with the user's
//!   rights by a *fetch* stage, becomes the user, and then turns into the command. Where the container
//!   has processes to itself, one more stays as its process 1.
//!
//! The supervisor waits for one byte on its standard input before it lets the second stage go on, so
//! that the agent can write the pid down first; the end of the input instead makes it give up. With
//! the byte it writes down that the command begins. So wherever an agent is killed, the next one knows
//! whether anything of the command can have run, and how it ended.
//!
//! On its standard output the supervisor tells its pid, and then how the launch went: `fetched`, or `failed` and why.
//! After the byte it makes no difference whether anybody is there to be told.

mod confine;
mod copy;
mod fetch;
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
pub(crate) mod zygote;

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode};

pub(crate) use spec::{Spec, SwitchboardSpec};
pub(crate) use task::LAUNCHER;

use crate::runtime::ContainerDir;

/// What stands in the command line of a supervisor before the container's runtime directory.
pub(crate) const SUPERVISE: &str = "supervise";

/// The first argument of the stage that fetches.
const FETCH: &str = "fetch";

/// The first argument of what starts a task in an image.
pub(crate) const TASK: &str = "task";

/// The same, once it runs from a file that the image cannot write to.
const TASK_SEALED: &str = "task-sealed";

/// This same program, even if its file was replaced meanwhile.
const PROGRAM: &str = "/proc/self/exe";

/// How many arguments a stage has: its name, and the container's directory. Those before are what leads into it.
const STAGE_ARGUMENTS: usize = 2;

/// What the second stage reports last where it is not the command itself, before the command's wait status. The zero
/// is in no reason for a failure, which may come before it.
const ENDED: &str = "\0ended ";

/// The argument with which the helper pulls images, instead of being the parent of a container: see
/// [`mesos_provisioner::Puller`].
pub const PULL: &str = "pull";

/// What the supervisor tells the agent once the command is about to run.
pub(crate) const FETCHED: &str = "fetched\n";

/// What it tells instead, before the reason.
pub(crate) const FAILED: &str = "failed ";

/// The helper's `main`, for the program that [`Helper`](crate::Helper) names: `arguments` are those
/// after [`Helper::arguments`](crate::Helper::arguments).
///
/// It must run before the program starts a thread.
pub fn launch_main(arguments: Vec<OsString>) -> ExitCode {
    match arguments.as_slice() {
        [stage, _room] if stage == zygote::STAGE => zygote::main(),
        [stage, directory] if Path::new(directory).is_absolute() => {
            let directory = ContainerDir::at(directory);
            match stage.to_str() {
                Some(FETCH) => fetch::main(&directory),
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
    eprintln!("this is started by the agent, and for no one else to use");
    ExitCode::FAILURE
}

/// This same program, by one of its paths, as another stage of a container.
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
