//! `mesos images`.

use anyhow::{Context as _, anyhow, bail};
use mesos_api::ContentType;
use mesos_api::ext::v1::agent_call::PruneImages;
use mesos_api::ext::v1::{AgentCall, AgentResponse, StoredImage};
use mesos_api::v1::image::{self, Docker};
use mesos_api::v1::{Image, master};

use crate::api::Api;
use crate::args::{self, ListImages};
use crate::commands::agent_name::matches_name;
use crate::output::{self, NONE, ago, line, note, plain, size, table};

/// The agents' responses by hostname, and an error if any agent failed to respond.
struct Responses {
    responses: Vec<(String, AgentResponse)>,
    all: anyhow::Result<()>,
}

pub(super) async fn list(args: ListImages) -> anyhow::Result<()> {
    let call = AgentCall::list_images();
    let mut rows = Vec::new();
    let Responses { responses, all } = query_agents(&args, &call).await?;
    for (agent, response) in responses {
        for image in response.list_images.unwrap_or_default().images {
            let last_used = ago(image.last_used_secs());
            let containers = match image.containers.len() {
                0 => NONE.to_owned(),
                count => count.to_string(),
            };
            rows.push([plain(&image.name), size(image.bytes()), last_used, containers, plain(&agent)]);
        }
    }
    if !args.list.json {
        output::print(table(["IMAGE", "SIZE", "LAST USED", "CONTAINERS", "AGENT"], &rows).as_bytes())?;
    }
    all
}

pub(super) async fn prune(args: args::PruneImages) -> anyhow::Result<()> {
    let image = |name: &String| Image {
        r#type: image::Type::Docker as i32,
        docker: Some(Docker { name: name.clone(), ..Default::default() }),
        ..Default::default()
    };
    let prune_images = PruneImages {
        excluded_images: args.exclude.iter().map(image).collect(),
        dry_run: Some(args.dry_run),
        wanted_bytes: args.free.map(|free| free.0),
    };
    let call = AgentCall::prune_images(prune_images);
    let (mut rows, mut freed) = (Vec::new(), 0u64);
    let Responses { responses, all } = query_agents(&args.images, &call).await?;
    for (agent, response) in responses {
        let report = response.prune_images.unwrap_or_default();
        freed = freed.saturating_add(report.freed_bytes());
        let removed = if args.dry_run { "would be removed" } else { "removed" };
        let mut row = |image: &StoredImage, what: String| {
            rows.push([plain(&image.name), size(image.bytes()), what, plain(&agent)]);
        };
        report.removed.iter().for_each(|image| row(image, removed.to_owned()));
        report
            .kept
            .iter()
            .for_each(|image| row(image, format!("kept: {}", plain(&image.reasons.join(", ")))));
        for layer in &report.held {
            let why = format!("kept: {}", plain(&layer.reasons.join(", ")));
            rows.push(["(layer without an image)".to_owned(), size(layer.bytes()), why, plain(&agent)]);
        }
    }
    if !args.images.list.json {
        output::print(table(["IMAGE", "SIZE", "WHAT", "AGENT"], &rows).as_bytes())?;
        let free = if args.dry_run { "would be freed" } else { "freed or pending deletion" };
        line(&format!("{} {free}", size(freed)))?;
    }
    all
}

/// Sends a call to each selected agent, printing the responses if `--json` is set. A failing agent does not
/// prevent the other results from being reported.
async fn query_agents(args: &ListImages, call: &AgentCall) -> anyhow::Result<Responses> {
    let (mut responses, mut failures) = (Vec::new(), 0);
    let form = if args.list.json { ContentType::Json } else { ContentType::Protobuf };
    for (hostname, agent) in agents(args).await? {
        match agent.raw_agent_extension(call, form).await {
            Ok(response) if args.list.json => line(&response)?,
            Ok(response) => {
                let response = form.decode(&response);
                let response =
                    response.with_context(|| format!("agent {hostname} returned an invalid response"))?;
                responses.push((hostname, response));
            }
            Err(error) => {
                note(&format!("warning: {error:#}"));
                failures += 1;
            }
        }
    }
    let all = if failures == 0 {
        Ok(())
    } else {
        Err(anyhow!("{failures} agent(s) did not respond or refused the request"))
    };
    Ok(Responses { responses, all })
}

/// Returns the hostname and a client for each selected agent.
async fn agents(args: &ListImages) -> anyhow::Result<Vec<(String, Api)>> {
    if let Some(address) = &args.direct.0 {
        let agent = Api::new("agent", " (--agent)", address.clone(), args.list.master.timeout);
        return Ok(vec![(address.to_string(), agent.with_credentials(&args.list.master.login))]);
    }
    let master = Api::master(&args.list.master).await?;
    let response = master.call_master(master::Call::get_agents()).await?;
    let known = response.get_agents.unwrap_or_default().agents;
    if let Some(name) = args.agents.iter().find(|name| !known.iter().any(|agent| matches_name(agent, name))) {
        bail!("unknown agent '{name}': run 'mesos agents' to list agents");
    }
    let is_selected =
        |agent: &&_| args.agents.is_empty() || args.agents.iter().any(|name| matches_name(agent, name));
    let selected = known.iter().filter(is_selected);
    selected.map(|agent| Ok((agent.agent_info.hostname.clone(), master.agent(agent)?))).collect()
}
