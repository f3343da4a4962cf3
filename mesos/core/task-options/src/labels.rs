//! The labels of tasks and of their statuses.

use mesos_api::v1::{Label, Labels};

/// On a task: its `data` holds [`TaskOptions`](crate::TaskOptions).
pub const OPTIONS_LABEL: &str = "mesos.ext.options";

/// On a task: its framework stops it before it starts a successor. If the task's agent is deactivated, the master
/// remembers the framework, so that a drain can ask it whether the move has finished.
pub const STOPS_FIRST_LABEL: &str = "mesos.ext.stops_first";

/// On a task: at its `max_completion_time` it gets its grace period, like in any other kill. An executor that does not
/// know this label kills it at once.
pub const GRACEFUL_TIMEOUT_LABEL: &str = "mesos.ext.graceful_timeout";

/// On a framework: if a task is to be killed, the master adds this label to the statuses that reconcile it or report its
/// return. It sends such a status as soon as an operator kills the task or drains its agent.
pub const KILL_PENDING_LABEL: &str = "mesos.ext.kill_pending";

/// On an executor or a command task: the agent adds this label to each status of a task whose image it has from a
/// registry. Its value there is the digest that the image's name stood for.
pub const IMAGE_DIGEST_LABEL: &str = "mesos.ext.image_digest";

/// On the terminal status of a task with options: the exit code, as a shell would report it.
pub const EXIT_CODE_LABEL: &str = "mesos.ext.exit_code";

/// On the terminal status of a main task: the name of the init step or sidecar that made it fail.
pub const FAILED_MEMBER_LABEL: &str = "mesos.ext.failed_member";

fn find<'a>(labels: Option<&'a Labels>, key: &str) -> Option<&'a Label> {
    labels?.labels.iter().find(|label| label.key == key)
}

/// Returns whether there is a label with this key.
pub fn has(labels: Option<&Labels>, key: &str) -> bool {
    find(labels, key).is_some()
}

/// Returns the value of a label.
pub fn value<'a>(labels: Option<&'a Labels>, key: &str) -> Option<&'a str> {
    find(labels, key)?.value.as_deref()
}

/// Adds a label.
pub fn add(labels: &mut Option<Labels>, key: &str, value: &str) {
    labels.get_or_insert_default().labels.push(Label { key: key.to_owned(), value: Some(value.to_owned()) });
}
