//! The helper processes that an agent launches, as subcommands of the program that embeds the agent.

use std::ffi::OsString;
use std::process::ExitCode;

use mesos_agent::{Helper, Parts, Program};

use crate::os;

/// The parent process of each container.
const CONTAINER: &str = "containerizer-launch";
/// The executor for command tasks.
const COMMAND_EXECUTOR: &str = "command-executor";
/// The executor for task groups.
const DEFAULT_EXECUTOR: &str = "default-executor";
/// The executor for Docker containers.
const DOCKER_EXECUTOR: &str = "docker-executor";

/// Runs the helper selected by this process' arguments and returns its exit code. Returns `None` if the
/// process was not started as a helper and should continue normally. Must be called before any thread is
/// spawned.
pub fn dispatch() -> Option<ExitCode> {
    helper(std::env::args_os().skip(1).collect())
}

fn helper(mut arguments: Vec<OsString>) -> Option<ExitCode> {
    let command = arguments.first()?.to_str()?.to_owned();
    let rest = arguments.split_off(1);
    match command.as_str() {
        CONTAINER => Some(os::launch_main(rest)),
        COMMAND_EXECUTOR => Some(mesos_executor::command::main(rest)),
        DEFAULT_EXECUTOR => Some(mesos_executor::default::main(rest)),
        DOCKER_EXECUTOR => os::DOCKER_EXECUTOR_MAIN.map(|main| main()),
        _ => None,
    }
}

/// Returns agent [`Parts`] that use the current executable for all helpers.
pub fn parts() -> Parts {
    let path = std::env::current_exe().unwrap_or_else(|_| mesos_os::own_executable());
    let program = |command: &str| Program { path: path.clone(), arguments: vec![command.to_owned()] };
    Parts {
        command_executor: Some(program(COMMAND_EXECUTOR)),
        default_executor: Some(program(DEFAULT_EXECUTOR)),
        docker_executor: Some(Helper { program: path.clone(), arguments: vec![DOCKER_EXECUTOR.to_owned()] }),
        container_helper: Some(Helper { program: path.clone(), arguments: vec![CONTAINER.to_owned()] }),
        ..Parts::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_helpers_are_dispatched() {
        assert!(helper(Vec::new()).is_none());
        assert!(helper(vec!["run".into(), "containerizer-launch".into()]).is_none());
    }
}
