//! `mesos job logs`, which reads the sandbox with the operator's own permissions.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::json;
use tokio::time::sleep;

use super::client::Client;
use crate::args::SandboxArgs;
use crate::args::job::Logs;
use crate::commands::files::{follow, last_lines_of, print_tail};
use crate::os::Interrupts;
use crate::output::{line, note, plain};
use crate::sandbox::Sandbox;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub(super) async fn logs(args: Logs) -> Result<()> {
    let client = Client::new(&args.job.server).await?;
    let place = find_task(&client, &args).await?;
    let file = if args.stderr { "stderr" } else { "stdout" };
    if args.follow && !args.previous {
        let mut interrupts = Interrupts::listen()?;
        return tokio::select! {
            () = interrupts.next() => Ok(()),
            result = follow_instance(&client, &args, place, file) => result,
        };
    }
    if !args.job.server.json {
        return print_tail(Sandbox::find(&place), file, args.lines, args.follow).await;
    }
    let sandbox = Sandbox::find(&place).await?;
    let (start, end) = last_lines_of(&sandbox, file, args.lines).await?;
    let (text, _) = sandbox.read_ahead(file, start, end - start).await?;
    line(&json!({ "task_id": place.task, file: String::from_utf8_lossy(&text) }).to_string())
}

async fn find_task(client: &Client, args: &Logs) -> Result<SandboxArgs> {
    let status = client.status(&args.job.name).await?;
    let rows = status
        .instances
        .into_iter()
        .filter(|it| it.index == args.instance && args.run.is_none_or(|run| run == it.run));
    let task = rows.rev().find_map(|it| it.task_id.filter(|_| !args.previous).or(it.previous_task_id));
    let task = task.with_context(|| {
        format!(
            "instance {} does not exist or has not started such a task; see 'mesos job status'",
            args.instance
        )
    })?;
    Ok(SandboxArgs { master: args.job.server.master.clone(), framework: status.framework_id, task })
}

/// Follows a task's file, and then that of each task that replaces it.
async fn follow_instance(client: &Client, args: &Logs, mut place: SandboxArgs, file: &str) -> Result<()> {
    let (mut lines, mut seen) = (args.lines, BTreeSet::from([place.task.clone()]));
    loop {
        place = tokio::select! {
            result = follow(Sandbox::find(&place), file, lines) => return result,
            next = replacement(client, args, &place.task, file) => next,
        };
        note(&plain(&format!("following task {}", place.task)));
        // A rollback returns to a task whose output is already printed.
        lines = if seen.insert(place.task.clone()) { usize::MAX } else { args.lines };
    }
}

/// Waits until the instance has another task whose file is readable.
async fn replacement(client: &Client, args: &Logs, current: &str, file: &str) -> SandboxArgs {
    loop {
        sleep(POLL_INTERVAL).await;
        if let Ok(next) = find_task(client, args).await
            && next.task != current
            && let Ok(sandbox) = Sandbox::find(&next).await
            && last_lines_of(&sandbox, file, 0).await.is_ok()
        {
            return next;
        }
    }
}
