//! Windows. The items are documented in `unix.rs`.

use std::process::ExitCode;

pub(crate) use mesos_windows_containerizer::launch_main;

pub(crate) const DOCKER_EXECUTOR_MAIN: Option<fn() -> ExitCode> = None;
