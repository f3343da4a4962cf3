//! Isolators that give containers their own Linux namespaces. They require `filesystem/linux`, because the
//! mounts for a namespace must not be visible to other containers.

pub(super) mod ipc;
pub(super) mod pid;

use std::path::PathBuf;

use mesos_linux::namespaces::Namespace;

use super::{BoxError, Subject};
use crate::runtime::ContainerDir;

/// Returns the path of a running container's namespace file.
pub(super) fn of(namespace: Namespace, subject: &Subject) -> Result<PathBuf, BoxError> {
    let pid = subject.directory.read_number::<u32>(ContainerDir::COMMAND_PID)?;
    Ok(namespace.of(pid.ok_or("the parent's command is not running")?))
}
