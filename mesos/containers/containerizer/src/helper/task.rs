//! What a command executor starts where its task has an image.
//!
//! The executor itself is a program of the machine, and runs there. It starts its task by this stage, which moves into
//! the image, becomes the user, and turns into the task's command. Nothing of the task's environment counts before that:
//! this stage runs as root.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::os::unix::process::CommandExt;
use std::process::ExitCode;

use mesos_api::v1::CommandInfo;
use mesos_linux::program::Sealed;

use super::fetch::identity;
use super::init::{become_user, change_directory, exec};
use super::{PROGRAM, Spec, TASK_SEALED, confine, stage};
use crate::launch_info::LaunchInfo;
use crate::runtime::ContainerDir;

/// The variable that tells the executor how to start its task: words, one a line.
pub(crate) const LAUNCHER: &str = "MESOS_TASK_LAUNCHER";

/// The variable by which the executor tells the task's command, as the JSON of a `CommandInfo`.
const COMMAND: &str = "MESOS_TASK_COMMAND";

/// Begins anew as a program that the image cannot write to: the executor has started this one by its path.
pub(super) fn seal(directory: &ContainerDir) -> ExitCode {
    let error = match Sealed::of(PROGRAM.as_ref()) {
        Ok(sealed) => stage(&sealed.path(), TASK_SEALED, directory).exec(),
        Err(error) => error,
    };
    eprintln!("failed to keep this program from the image: {error}");
    ExitCode::FAILURE
}

pub(super) fn main(directory: &ContainerDir) -> ExitCode {
    let Err(problem) = run(directory);
    eprintln!("{problem}");
    ExitCode::FAILURE
}

fn run(directory: &ContainerDir) -> Result<Infallible, String> {
    let spec = Spec::read(directory)?;
    let info = spec.task.as_ref().ok_or("the task of this container has no image")?;
    let command = std::env::var(COMMAND).map_err(|_| "there is no command".to_owned())?;
    let command: CommandInfo = mesos_api::json::from_str(&command)
        .map_err(|error| format!("failed to read the command: {error}"))?;
    let command = match &info.image {
        Some(image) => image.command(&command).map_err(|error| error.to_string())?,
        None => command,
    };
    // An image has users of its own.
    let user = spec.user.as_deref().map(|name| Ok::<_, String>((name, identity(name)?))).transpose()?;
    confine::enter(info)?;
    confine::limit(info)?;
    if let Some((name, identity)) = user {
        become_user(name, &identity, info.effective_capabilities)?;
    }
    change_directory(info, &spec.sandbox)?;
    confine::give_up_rights(info)?;
    Err(exec(&environment(info, &spec, &command), &command))
}

/// The executor's, then the image's, then the task's own; the later wins.
fn environment(info: &LaunchInfo, spec: &Spec, command: &CommandInfo) -> BTreeMap<String, String> {
    let text = |text: std::ffi::OsString| text.to_string_lossy().into_owned();
    let mut all: BTreeMap<_, _> =
        std::env::vars_os().map(|(name, value)| (text(name), text(value))).collect();
    all.retain(|name, _| name != LAUNCHER && name != COMMAND);
    let sandbox = info.sandbox.as_ref().unwrap_or(&spec.sandbox);
    all.insert("MESOS_SANDBOX".into(), sandbox.display().to_string());
    all.extend(info.environment.clone());
    let own = command.environment.iter().flat_map(|environment| &environment.variables);
    all.extend(own.map(|variable| (variable.name.clone(), variable.value.clone().unwrap_or_default())));
    all
}
