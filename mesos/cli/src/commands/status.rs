//! Maps a task's terminal status update to an exit status.

use mesos_api::v1::{TaskState, TaskStatus};
use mesos_os::Signal;

/// Returns whether no update will follow: the task has terminated, or the master does not know it.
pub(super) fn is_last(state: TaskState) -> bool {
    state.is_terminal() || state == TaskState::TaskUnknown
}

/// Returns the exit status for a terminated task: the command's own if the update reports it, with 128 + N
/// for signal N as in a shell.
pub(super) fn exit_status(status: &TaskStatus) -> u8 {
    match status.state() {
        TaskState::TaskFinished => 0,
        _ => command_status(status.message()).unwrap_or(1),
    }
}

fn command_status(message: &str) -> Option<u8> {
    if let Some((_, name)) = message.split_once("terminated with signal ") {
        return signal_number(name).and_then(|signal| signal.checked_add(128));
    }
    let (_, status) = message.split_once("exited with status ")?;
    let digits: String = status.chars().take_while(char::is_ascii_digit).collect();
    digits.parse().ok().filter(|status| *status != 0)
}

fn signal_number(name: &str) -> Option<u8> {
    let name = name.split([':', '(']).next().unwrap_or(name).trim();
    let known = (1..=64)
        .find(|number| Signal::new(i32::from(*number)).is_some_and(|signal| signal.description() == name));
    known.or_else(|| name.parse().ok().filter(|number| (1..=64).contains(number)))
}

/// Returns whether the update reports the command's own exit, rather than a failure to run it.
pub(super) fn is_command_exit(status: &TaskStatus) -> bool {
    status.state() == TaskState::TaskFinished || command_status(status.message()).is_some()
}

/// Formats a status update. The first line ends with the reason and `suffix`, and any further lines of the
/// update's message follow it.
pub(super) fn describe(status: &TaskStatus, suffix: &str) -> String {
    let message = crate::output::multiline(status.message());
    let (summary, details) = message.split_at(message.find('\n').unwrap_or(message.len()));
    let mut text = status.state().as_str_name().to_owned();
    if !summary.is_empty() {
        text.push_str(": ");
        text.push_str(summary);
    }
    if let Some(reason) = status.reason {
        let reason = mesos_api::v1::task_status::Reason::try_from(reason);
        if let Ok(reason) = reason {
            text.push_str(&format!(" ({})", reason.as_str_name()));
        }
    }
    text + suffix + details
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn further_lines_of_a_message_follow_the_reason() {
        let message = "Memory limit exceeded\n\nMEMORY STATISTICS: \nanon 1\x1b[2J\n";
        let mut status = TaskStatus { message: Some(message.to_owned()), ..TaskStatus::default() };
        status.set_state(TaskState::TaskFailed);
        status.set_reason(mesos_api::v1::task_status::Reason::ContainerLimitationMemory);
        let expected = "TASK_FAILED: Memory limit exceeded (REASON_CONTAINER_LIMITATION_MEMORY) for task 'a'\n  \
                        MEMORY STATISTICS: \n  anon 1\u{fffd}[2J";
        assert_eq!(describe(&status, " for task 'a'"), expected);
    }

    #[test]
    fn exit_status_is_taken_from_the_command() {
        let check = |state: TaskState, message: &str, expected| {
            let mut status = TaskStatus { message: Some(message.to_owned()), ..TaskStatus::default() };
            status.set_state(state);
            assert_eq!(exit_status(&status), expected, "{message}");
        };
        check(TaskState::TaskFinished, "Command exited with status 0", 0);
        check(TaskState::TaskFailed, "Command exited with status 7", 7);
        check(TaskState::TaskFailed, "Command terminated with signal Killed", 137);
        check(TaskState::TaskFailed, "Command terminated with signal Segmentation fault (core dumped)", 139);
        check(TaskState::TaskFailed, "Command terminated with signal 40", 168);
        check(TaskState::TaskFailed, "Command terminated with signal Nobody", 1);
        check(TaskState::TaskFailed, "Failed to launch container: no such user", 1);
        check(TaskState::TaskFailed, "Command exited with status 0", 1);
        check(TaskState::TaskFailed, "Command exited with status 9999", 1);
        check(TaskState::TaskLost, "", 1);
    }
}
