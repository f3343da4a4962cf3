//! Linux.

use std::process::ExitCode;

/// The `main` of the container helper.
pub(crate) fn launch_main(arguments: Vec<std::ffi::OsString>) -> ExitCode {
    match arguments.split_first() {
        Some((first, rest)) if first == mesos_dns::STANDBY_ARGUMENT => mesos_dns::standby_main(rest),
        _ => mesos_linux_containerizer::launch_main(arguments),
    }
}

/// The `main` of the Docker executor, if the system has one.
pub(crate) const DOCKER_EXECUTOR_MAIN: Option<fn() -> ExitCode> = Some(mesos_docker::executor_main);

/// The agents' `--isolation`. The default caps no CPU, so it suits a workstation too.
pub(crate) const ISOLATION: &str = "";
