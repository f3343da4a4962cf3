//! The task of `mesos run`.

use anyhow::{Context as _, bail};
use mesos_api::v1::{DurationInfo, KillPolicy, TaskId, TaskInfo};

use crate::args::Run;
use crate::commands::command_info::{command_info, uris};

/// Builds the task from the command line.
pub(super) fn task(args: &Run) -> anyhow::Result<TaskInfo> {
    let nanoseconds = i64::try_from(args.grace_period.as_nanos()).context("--grace-period is too long")?;
    let shell = match (args.command.as_slice(), args.program.as_slice()) {
        ([line], []) => Some(line.clone()),
        ([], [_, ..]) => None,
        _ => bail!("no command was given"),
    };
    let mut command = command_info(shell, args.program.clone(), args.environment.clone(), args.user.clone());
    command.uris = uris(args.uris.clone());
    Ok(TaskInfo {
        name: args.name.clone(),
        task_id: TaskId { value: format!("{}-{}", args.name, uuid::Uuid::new_v4()) },
        resources: args.resources.to_protos(),
        command: Some(command),
        kill_policy: Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds }) }),
        ..Default::default()
    })
}
