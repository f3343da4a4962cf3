//! The task of `mesos run`.

use std::collections::BTreeMap;

use anyhow::{Context as _, bail};
use mesos_api::oci::{ProcessOptions, User};
use mesos_api::v1::{CommandInfo, DurationInfo, KillPolicy, TaskId, TaskInfo, value};
use mesos_resources::Resources;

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
    let (resources, limits) = resources(args)?;
    Ok(TaskInfo {
        container: args.image.as_deref().map(image_container),
        name: args.name.clone(),
        task_id: TaskId { value: format!("{}-{}", args.name, uuid::Uuid::new_v4()) },
        resources: resources.to_protos(),
        limits,
        command: Some(command),
        kill_policy: Some(KillPolicy { grace_period: Some(DurationInfo { nanoseconds }) }),
        ..Default::default()
    })
}

/// Returns the task's requests and limits. Where `--resources` omits CPU or memory, the task requests a
/// small amount and has no limit.
fn resources(args: &Run) -> anyhow::Result<(Resources, BTreeMap<String, value::Scalar>)> {
    let mut requests = args.resources.clone().unwrap_or_default();
    let mut limits = BTreeMap::new();
    let mem = if args.image.is_some() { "512" } else { "32" };
    for (name, amount) in [("cpus", "0.1"), ("mem", mem)] {
        if requests.get_scalar(name).is_none() {
            requests += &Resources::parse(&format!("{name}:{amount}"), "*")?;
            limits.insert(name.to_owned(), value::Scalar { value: f64::INFINITY });
        }
    }
    Ok((requests, limits))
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

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::args::{Args, Command};

    #[test]
    fn only_the_listed_resources_are_limited() {
        for (flag, requested, unlimited) in [
            ("--quiet", "cpus:0.1;mem:32", &["cpus", "mem"][..]),
            ("--image=busybox", "cpus:0.1;mem:512", &["cpus", "mem"]),
            ("--resources=cpus:2", "cpus:2;mem:32", &["mem"]),
            ("--resources=mem:1GB", "cpus:0.1;mem:1024", &["cpus"]),
            ("--resources=cpus:2;mem:64", "cpus:2;mem:64", &[]),
        ] {
            let Command::Run(run) = Args::parse_from(["mesos", "run", flag, "true"]).command else {
                panic!()
            };
            let (requests, limits) = resources(&run).unwrap();
            assert_eq!(requests, Resources::parse(requested, "*").unwrap(), "{flag}");
            assert_eq!(limits.keys().collect::<Vec<_>>(), unlimited, "{flag}");
            assert!(limits.values().all(|limit| limit.value.is_infinite()), "{flag}");
        }
    }
}
