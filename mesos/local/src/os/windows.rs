//! Windows. The items are documented in `unix.rs`.

use std::process::ExitCode;

pub(crate) use mesos_windows_containerizer::launch_main;

pub(crate) const DOCKER_EXECUTOR_MAIN: Option<fn() -> ExitCode> = None;

/// The default would cap each task's CPU, even on an idle workstation.
pub(crate) const ISOLATION: &str = "filesystem/windows";
