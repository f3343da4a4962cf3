//! Linux.

use std::process::ExitCode;

pub(crate) use mesos_linux_containerizer::launch_main;

/// The `main` of the Docker executor, if the system has one.
pub(crate) const DOCKER_EXECUTOR_MAIN: Option<fn() -> ExitCode> = Some(mesos_docker::executor_main);
