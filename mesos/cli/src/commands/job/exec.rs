//! `mesos job exec`, which reaches the agent with the operator's own permissions.

use std::io::IsTerminal;
use std::process::ExitCode;

use anyhow::{Context, Result};
use mesos_job_api::view::{InstanceState, InstanceStatus, Status};

use super::client::Client;
use super::logs::check_container;
use crate::api::Api;
use crate::args::SandboxArgs;
use crate::args::job::Exec;
use crate::commands::containers::exec::{Session, run_in};
use crate::sandbox::{Sandbox, find_task};

pub(super) async fn exec(args: Exec) -> Result<ExitCode> {
    let status = Client::at(&args.addresses, &args.master).await?.status(&args.name).await?;
    check_container(&status, args.container.as_deref())?;
    let main = select(&status, &args).and_then(|row| row.task_id.clone()).with_context(|| {
        let which =
            args.instance.map_or_else(|| "no instance".to_owned(), |index| format!("no instance {index}"));
        format!("job {0} has {which} that is running; see 'mesos job status {0}'", args.name)
    })?;
    let id = args.container.as_ref().map_or_else(|| main.clone(), |name| format!("{main}.{name}"));
    let not_running = || format!("task {id} is not running; see 'mesos job status {}'", args.name);

    let master = Api::master(&args.master).await?;
    let place = SandboxArgs { master: args.master.clone(), framework: status.framework_id, task: id.clone() };
    let task = find_task(&master, &place, false).await.with_context(not_running)?;
    let container =
        task.statuses.iter().rev().find_map(|it| it.container_status.as_ref()?.container_id.clone());
    let container = container.filter(|_| !task.state().is_terminal()).with_context(not_running)?;
    let sandbox = Sandbox::of(&master, &task.agent_id, &task.framework_id, &main.into()).await?;

    let is_on_terminal = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let session = Session {
        interactive: !args.no_stdin,
        tty: args.tty || is_on_terminal && !args.no_tty,
        environment: Vec::new(),
        user: None,
        program: args.program,
    };
    run_in(sandbox.agent().clone(), container, session).await
}

/// Returns the row of the most useful task: a healthy one of the lowest instance, in its latest version.
fn select<'a>(status: &'a Status, args: &Exec) -> Option<&'a InstanceStatus> {
    let rank = |row: &InstanceStatus| match row.state {
        InstanceState::Running => Some(0),
        InstanceState::Starting | InstanceState::Unhealthy | InstanceState::Draining => Some(1),
        // An init step runs before its main task.
        InstanceState::Staging if args.container.is_some() => Some(2),
        _ => None,
    };
    let rows =
        status.instances.iter().rev().filter(|row| args.instance.is_none_or(|index| index == row.index));
    rows.filter(|row| rank(row).is_some()).min_by_key(|row| (rank(row), row.index))
}
