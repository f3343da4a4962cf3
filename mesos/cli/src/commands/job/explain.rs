//! `mesos explain job`.

use anyhow::Result;
use mesos_job_api::Spec;
use mesos_job_api::view::{Explanation, InstanceEvent, OutputLocation, format_time};
use serde_json::{Map, json};

use super::client::Client;
use crate::api::{Api, NotFound};
use crate::args::Master;
use crate::args::job::Explain;
use crate::commands::agent_name::agents;
use crate::commands::files::excerpt_of;
use crate::output::{line, multiline, note, plain, print, table};
use crate::sandbox::Sandbox;

const PRINTED_EVENTS_MAX: usize = 20;
const OUTPUT_BYTES_MAX: u64 = 64 << 10;

pub(crate) async fn explain(args: &Explain) -> Result<()> {
    let client = Client::new(&args.job.server).await?;
    let explanation = client.explanation(&args.job.name, args.instance).await?;
    let mut tails = Vec::new();
    if let Some(output) = &explanation.output {
        match read_tails(&args.job.server.master, output, args.lines).await {
            Ok(read) => tails = read,
            Err(error) => note(&plain(&format!(
                "warning: cannot read the output of task {}: {error:#}",
                output.task_id
            ))),
        }
    }
    if args.job.server.json {
        let mut document = json!(explanation);
        document["tails"] =
            Map::from_iter(tails.into_iter().map(|(file, text)| (file.to_owned(), text.into()))).into();
        return line(&document.to_string());
    }
    let Explanation { summary, reasons, events, output } = &explanation;
    let state = summary.state.to_string().replace('_', " ");
    line(&plain(&format!("{}: {state}, version {}", summary.name, summary.version)))?;
    reasons.iter().try_for_each(|reason| line(&format!("  {}", multiline(reason))))?;
    if reasons.is_empty() {
        line("  nothing is wrong")?;
    }
    if !events.is_empty() {
        let rows: Vec<_> = events.iter().take(PRINTED_EVENTS_MAX).rev().map(event_row).collect();
        print(format!("\n{}", table(["TIME", "INSTANCE", "TASK", "EVENT", "DETAILS"], &rows)).as_bytes())?;
    }
    let Some(OutputLocation { task_id, container, .. }) = output else { return Ok(()) };
    let origin = container.as_ref().map(|name| format!("'{name}' in ")).unwrap_or_default();
    for (file, text) in tails.iter().filter(|(_, text)| !text.trim().is_empty()) {
        line(&format!("\n{}", plain(&format!("the end of the {file} of {origin}task {task_id}:"))))?;
        line(&format!("  {}", multiline(text)))?;
    }
    Ok(())
}

fn event_row(event: &InstanceEvent) -> [String; 5] {
    [
        format_time(event.time, &Spec::default()),
        event.instance.to_string(),
        plain(&event.task_id),
        event.kind.to_string(),
        plain(&event.message),
    ]
}

/// Skips a file that does not exist, as in a container that never started.
async fn read_tails(
    master: &Master,
    output: &OutputLocation,
    lines: usize,
) -> Result<Vec<(&'static str, String)>> {
    let master = Api::master(master).await?;
    let agents = agents(&master).await?;
    let agent =
        agents.iter().find(|it| it.agent_info.id.as_ref().is_some_and(|id| id.value == output.agent_id));
    let Some(agent) = agent else { anyhow::bail!("its agent is not registered") };
    let sandbox = Sandbox::at(master.agent(agent)?, output.directory.clone());
    let mut tails = Vec::new();
    for file in ["stdout", "stderr"] {
        if sandbox.read(file, u64::MAX >> 1).await.is_err_and(|error| error.is::<NotFound>()) {
            continue;
        }
        tails.push((file, excerpt_of(&sandbox, file, lines, OUTPUT_BYTES_MAX).await?));
    }
    Ok(tails)
}
