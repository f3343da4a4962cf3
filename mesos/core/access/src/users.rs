//! The Unix users that processes run as. Authorization and the agent both resolve them here.

use mesos_api::oci::ProcessOptions;
use mesos_api::v1::{CommandInfo, ExecutorInfo, FrameworkInfo, TaskInfo};

use crate::Object;

/// Returns the user of an executor, which also owns its sandbox and fetches its URIs. A command executor has the
/// user of its task.
#[must_use]
pub fn of_executor<'a>(executor: &'a ExecutorInfo, framework: &'a FrameworkInfo) -> &'a str {
    named_by(executor).unwrap_or(&framework.user)
}

/// Returns the object for which `RUN_TASK` decides whether a process may run as `user`.
#[must_use]
pub fn object(user: &str, framework: Option<&FrameworkInfo>) -> Object {
    let command = CommandInfo { user: Some(user.to_owned()), ..CommandInfo::default() };
    let object = Object::any().with_task_info(TaskInfo { command: Some(command), ..TaskInfo::default() });
    match framework {
        Some(framework) => object.with_framework(framework.clone()),
        None => object,
    }
}

/// Returns the user that the object runs, or will run, as.
pub(crate) fn of_object(object: &Object) -> Option<&str> {
    let task = object.task.as_ref().and_then(|task| task.user.as_deref());
    let command = || object.task_info.as_ref()?.command.as_ref()?.user.as_deref();
    task.or_else(command).or_else(|| of_its_executor(object))
}

/// Returns the users of all processes that launching a task starts: the task, its executor and its checks.
pub(crate) fn of_launch(object: &Object) -> impl Iterator<Item = Option<&str>> {
    let task = object.task_info.as_ref();
    let executor = task.and_then(|task| task.executor.as_ref()).map(|_| of_its_executor(object));
    // A check that names no user has its task's.
    let check = task.and_then(|task| task.check.as_ref()?.command.as_ref()?.command.user.as_deref());
    let health_check = task.and_then(|task| task.health_check.as_ref()?.command.as_ref()?.user.as_deref());
    let checks = check.into_iter().chain(health_check).map(Some);
    std::iter::once(of_object(object)).chain(executor).chain(checks)
}

/// Returns the users that a task and its executor need in order to run as a user of their image.
pub fn of_images(task: &TaskInfo) -> impl Iterator<Item = String> {
    let of_executor = task.executor.as_ref().and_then(|executor| executor.command.as_ref());
    task.command
        .iter()
        .chain(of_executor)
        .filter_map(|command| ProcessOptions::of(command)?.user.to_authorize())
}

/// A task's executor takes precedence over the object's.
fn of_its_executor(object: &Object) -> Option<&str> {
    let of_task = object.task_info.as_ref().and_then(|task| task.executor.as_ref());
    let named = of_task.into_iter().chain(object.executor.as_deref()).find_map(named_by);
    named.or(object.framework.as_ref().map(|framework| framework.user.as_str()))
}

fn named_by(executor: &ExecutorInfo) -> Option<&str> {
    executor.command.as_ref()?.user.as_deref()
}
