//! The stage through which a command executor starts a task that has an image.
//!
//! The executor itself runs from the host filesystem. It starts its task through this stage, which enters the
//! image, switches to the user, and executes the task's command. The task's environment is not applied before
//! then, because this stage runs as root.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::os::unix::process::CommandExt;
use std::process::ExitCode;

use mesos_api::oci;
use mesos_api::v1::CommandInfo;
use mesos_linux::program::Sealed;

use super::init::{change_directory, exec};
use super::user::User;
use super::{HelperError, PROGRAM, Spec, TASK_SEALED, confine, stage};
use crate::launch_info::LaunchInfo;
use crate::launcher::plain_variables;
use crate::runtime::ContainerDir;

/// The environment variable that gives the executor the command line for starting its task, one argument per
/// line.
pub(crate) const LAUNCHER: &str = "MESOS_TASK_LAUNCHER";

/// The environment variable in which the executor passes the task's command, as a JSON-encoded `CommandInfo`.
const COMMAND: &str = "MESOS_TASK_COMMAND";

/// Re-executes this program from a sealed copy that the image cannot write to, since the executor started it
/// by path.
pub(super) fn seal(directory: &ContainerDir) -> ExitCode {
    let error = match Sealed::of(PROGRAM.as_ref()) {
        Ok(sealed) => stage(&sealed.path(), TASK_SEALED, directory).exec(),
        Err(error) => error,
    };
    eprintln!("failed to run a sealed copy of the helper executable: {error}");
    ExitCode::FAILURE
}

pub(super) fn main(directory: &ContainerDir) -> ExitCode {
    let Err(error) = run(directory);
    eprintln!("{}", stout::error::chain(&error));
    ExitCode::FAILURE
}

fn run(directory: &ContainerDir) -> Result<Infallible, HelperError> {
    let spec = Spec::read(directory)?;
    let no_image = || HelperError::Precondition("the task of this container has no image".into());
    let info = spec.task.as_ref().ok_or_else(no_image)?;
    let command = std::env::var(COMMAND)
        .map_err(|_| HelperError::Precondition(format!("{COMMAND} is not set or is not valid UTF-8")))?;
    let command: CommandInfo =
        mesos_api::json::from_str(&command).map_err(HelperError::setup("parse the command"))?;
    let command = info.complete(&command).map_err(|error| HelperError::ImageCommand(error.into()))?;
    let user = User::of_command(spec.user.as_deref(), info)?;
    confine::enter(info)?;
    user.assume_within(info)?;
    change_directory(info, &spec.sandbox)?;
    confine::drop_privileges(info)?;
    Err(exec(&environment(info, &spec, &command), &command))
}

/// Returns the variables of the task or of one of its checks.
fn environment(info: &LaunchInfo, spec: &Spec, command: &CommandInfo) -> BTreeMap<String, String> {
    let mut own = plain_variables(command);
    let mut all = match &info.process {
        Some(process) => {
            own.retain(|name, _| !name.starts_with(oci::VARIABLE_PREFIX));
            process.environment.clone()
        }
        None => inherited_environment(info, spec),
    };
    all.extend(own);
    all
}

/// Merges the environments of the executor and the image. The latter takes precedence.
fn inherited_environment(info: &LaunchInfo, spec: &Spec) -> BTreeMap<String, String> {
    let text = |text: std::ffi::OsString| text.to_string_lossy().into_owned();
    let mut all: BTreeMap<_, _> =
        std::env::vars_os().map(|(name, value)| (text(name), text(value))).collect();
    all.retain(|name, _| name != LAUNCHER && name != COMMAND);
    let sandbox = info.sandbox.as_ref().unwrap_or(&spec.sandbox);
    all.insert("MESOS_SANDBOX".into(), sandbox.display().to_string());
    all.extend(info.environment.clone());
    all
}
