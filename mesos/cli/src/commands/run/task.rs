//! The task of `mesos run`.

use anyhow::{Context as _, bail};
use mesos_api::oci::{ProcessOptions, User};
use mesos_api::v1::{CommandInfo, DurationInfo, KillPolicy, TaskId, TaskInfo};

use crate::args::Run;
use crate::commands::command_info::{command_info, image_container, uris};
use crate::output::note;

/// Builds the task from the command line.
pub(super) fn task(args: &Run) -> anyhow::Result<TaskInfo> {
    let nanoseconds = i64::try_from(args.grace_period.as_nanos()).context("--grace-period is too long")?;
    let shell = match (args.command.as_slice(), args.program.as_slice()) {
        ([line], []) => Some(line.clone()),
        ([], [_, ..]) => None,
        ([], []) if args.image.is_some() => None,
        _ => bail!("no command was given"),
    };
    let mut command = command_info(shell, args.program.clone(), args.environment.clone(), args.user.clone());
    command.uris = uris(args.uris.clone());
    if args.image.is_some() {
        use_image(args, &mut command);
    }
    Ok(TaskInfo {
        container: args.image.as_deref().map(image_container),
        name: args.name.clone(),
        task_id: TaskId { value: format!("{}-{}", args.name, uuid::Uuid::new_v4()) },
        resources: args.resources.to_protos(),
        command: Some(command),
        kill_policy: Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds }) }),
        ..Default::default()
    })
}

fn use_image(args: &Run, command: &mut CommandInfo) {
    if !command.shell() {
        // The arguments follow the entrypoint.
        command.value = None;
    }
    let mut options = ProcessOptions::default();
    if args.user.is_none() && args.default_user.is_none() {
        options.user = User::OfImage;
    }
    options.prepares_volumes = true;
    options.add_to(command);
    if !args.uris.is_empty() || !args.volumes.is_empty() {
        note(
            "note: the files of --uri and --volume are in $MESOS_SANDBOX, not in the image's working directory",
        );
    }
}
