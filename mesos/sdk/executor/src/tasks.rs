//! Task helpers shared by the bundled executors.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::CommandInfo;
use mesos_os::ExitStatus;
use mesos_task_options::lifecycle::Exit;

/// The default time between SIGTERM and SIGKILL.
pub(crate) const KILL_GRACE_PERIOD: Duration = Duration::from_secs(3);

/// Returns a command's own environment variables. Secrets cannot be resolved here and are omitted.
pub(crate) fn environment(command: &CommandInfo) -> BTreeMap<String, String> {
    let variables = command.environment.iter().flat_map(|environment| &environment.variables);
    variables
        .filter(|variable| !variable.name.is_empty() && !variable.name.contains(['=', '\0']))
        .filter_map(|variable| Some((variable.name.clone(), variable.value.clone()?)))
        .filter(|(_, value)| !value.contains('\0'))
        .collect()
}

/// Describes the end of a process with this wait status. `subject` is the word for it in the message.
pub(crate) fn exit(subject: &str, wait_status: i32) -> Exit {
    let status = ExitStatus::from_wait_status(wait_status);
    Exit {
        is_success: wait_status == 0,
        code: Some(status.shell_code()),
        message: format!("{subject} {status}"),
        ..Exit::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wait_statuses_are_formatted() {
        for (wait_status, words) in [
            (0, "exited with status 0"),
            (3 << 8, "exited with status 3"),
            (9, "terminated with signal Killed"),
            (15, "terminated with signal Terminated"),
            (11 | 0x80, "terminated with signal Segmentation fault (core dumped)"),
            (40, "terminated with signal 40"),
        ] {
            assert_eq!(exit("It", wait_status).message, format!("It {words}"));
        }
    }
}
