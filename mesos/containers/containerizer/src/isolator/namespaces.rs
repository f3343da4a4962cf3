//! Isolators that show a container less of the machine.

pub(super) mod ipc;
pub(super) mod pid;

use std::path::PathBuf;

use mesos_linux::namespaces::Namespace;

use super::{Problem, Subject};
use crate::isolation::IsolationOptions;
use crate::runtime::ContainerDir;

/// What is mounted for a namespace must not be seen by others.
fn needs_mounts(options: &IsolationOptions) -> Result<(), Problem> {
    match options.uses("filesystem/linux") {
        true => Ok(()),
        false => Err("it needs filesystem/linux: add that to --isolation".into()),
    }
}

/// The file that stands for a namespace of a container that runs.
pub(super) fn of(namespace: Namespace, subject: &Subject) -> Result<PathBuf, Problem> {
    let pid = subject.directory.read_number::<u32>(ContainerDir::COMMAND_PID)?;
    Ok(namespace.of(pid.ok_or("the parent's command does not run")?))
}
