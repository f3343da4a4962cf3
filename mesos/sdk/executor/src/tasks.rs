//! Task helpers shared by the bundled executors.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::TaskInfo;
use mesos_api::v1::framework_info::capability;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{CommandInfo, ExecutorId, FrameworkInfo, KillPolicy, TaskId, TaskState, TaskStatus};

/// The default time between SIGTERM and SIGKILL.
pub(crate) const KILL_GRACE_PERIOD: Duration = Duration::from_secs(3);

/// How long a connected executor waits for acknowledgements after its tasks have terminated.
pub(crate) const ACKNOWLEDGEMENT_WAIT_MAX: Duration = Duration::from_secs(60);

/// The acknowledgement timeout during shutdown, when no acknowledgement may ever arrive.
pub(crate) const LAST_ACKNOWLEDGEMENT_WAIT_MAX: Duration = Duration::from_secs(1);

/// Returns the grace period of a kill: the call's, the task's or the default, in that order.
pub(crate) fn grace_period(call: Option<&KillPolicy>, task: Option<&KillPolicy>) -> Duration {
    asked_grace_period(call, task).unwrap_or(KILL_GRACE_PERIOD)
}

/// Returns the grace period that the call or else the task specifies, if any.
pub(crate) fn asked_grace_period(call: Option<&KillPolicy>, task: Option<&KillPolicy>) -> Option<Duration> {
    let period = [call, task].into_iter().flatten().find_map(|policy| policy.grace_period.as_ref())?;
    Some(Duration::from_nanos(u64::try_from(period.nanoseconds).unwrap_or(0)))
}

/// Returns a command's own environment variables. Secrets cannot be resolved here and are omitted.
pub(crate) fn environment(command: &CommandInfo) -> BTreeMap<String, String> {
    let variables = command.environment.iter().flat_map(|environment| &environment.variables);
    variables
        .filter(|variable| !variable.name.is_empty() && !variable.name.contains(['=', '\0']))
        .filter_map(|variable| Some((variable.name.clone(), variable.value.clone()?)))
        .filter(|(_, value)| !value.contains('\0'))
        .collect()
}

/// Returns whether the framework supports `TASK_KILLING` updates.
pub(crate) fn wants_killing(framework: &FrameworkInfo) -> bool {
    framework.capabilities.iter().any(|c| c.r#type() == capability::Type::TaskKillingState)
}

pub(crate) fn status(executor_id: &ExecutorId, task_id: &TaskId, state: TaskState) -> TaskStatus {
    TaskStatus {
        task_id: task_id.clone(),
        executor_id: Some(executor_id.clone()),
        state: state as i32,
        ..TaskStatus::default()
    }
}

/// Formats a wait status for a status message.
pub(crate) fn describe(wait_status: i32) -> String {
    mesos_os::ExitStatus::from_wait_status(wait_status).to_string()
}

/// Returns how long a task may run, if that is limited.
pub(crate) fn max_completion_time(task: &TaskInfo) -> Option<Duration> {
    task.max_completion_time.map(|time| Duration::from_nanos(u64::try_from(time.nanoseconds).unwrap_or(0)))
}

/// Turns a terminal status into that of a task which ran for too long.
pub(crate) fn set_timed_out(status: &mut TaskStatus) {
    status.set_state(TaskState::TaskFailed);
    status.set_reason(Reason::MaxCompletionTimeReached);
    status.message = Some(format!("The task exceeded its max_completion_time: {}", status.message()));
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::DurationInfo;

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
            assert_eq!(describe(wait_status), words);
        }
    }

    #[test]
    fn grace_period_of_the_call_takes_precedence() {
        let policy = |nanoseconds| KillPolicy { grace_period: Some(DurationInfo { nanoseconds }) };
        let (one, two, negative) = (policy(1), policy(2), policy(-1));
        assert_eq!(grace_period(Some(&one), Some(&two)), Duration::from_nanos(1));
        assert_eq!(grace_period(Some(&KillPolicy::default()), Some(&two)), Duration::from_nanos(2));
        assert_eq!(grace_period(Some(&negative), Some(&two)), Duration::ZERO);
        assert_eq!(grace_period(None, None), KILL_GRACE_PERIOD);
    }
}
