//! `mesos job logs`, which reads the sandbox with the operator's own permissions.

use anyhow::{Context, Result};
use serde_json::json;

use super::client::Client;
use crate::args::SandboxArgs;
use crate::args::job::Logs;
use crate::commands::files::{last_lines_of, print_tail};
use crate::output::line;
use crate::sandbox::Sandbox;

pub(super) async fn logs(args: Logs) -> Result<()> {
    let status = Client::new(&args.job.server).await?.status(&args.job.name).await?;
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
    let place = SandboxArgs { master: args.job.server.master, framework: status.framework_id, task };
    let file = if args.stderr { "stderr" } else { "stdout" };
    if !args.job.server.json {
        return print_tail(Sandbox::find(&place), file, args.lines, args.follow).await;
    }
    let sandbox = Sandbox::find(&place).await?;
    let (start, end) = last_lines_of(&sandbox, file, args.lines).await?;
    let (text, _) = sandbox.read_ahead(file, start, end - start).await?;
    line(&json!({ "task_id": place.task, file: String::from_utf8_lossy(&text) }).to_string())
}
