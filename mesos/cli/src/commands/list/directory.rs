//! `mesos agents --features` and `--awaited`.

use std::collections::BTreeMap;

use mesos_api::ext::v1::agent_directory::agent::{FeatureSource, State};
use serde::Serialize;
use serde_json::json;

use crate::agent_directory;
use crate::api::Api;
use crate::args::List;
use crate::args::job::Addresses;
use crate::commands::job::Client;
use crate::output::{note, plain, table};

pub(in crate::commands) async fn features(args: &List) -> anyhow::Result<Vec<u8>> {
    let mut directory = agent_directory::with_features(&Api::master(&args.master).await?).await?;
    directory.agents.retain(|agent| agent.state() == State::Registered);
    if args.json {
        return Ok(format!("{}\n", mesos_api::json::to_string(&directory)).into());
    }
    let rows = directory.agents.iter().map(|agent| {
        let features = match agent.feature_source() {
            FeatureSource::Announced => agent.features.join(","),
            FeatureSource::Inferred => {
                format!("{} (inferred)", agent.features.join(",")).trim_start().to_owned()
            }
            _ => "unknown".to_owned(),
        };
        [agent.agent_id.value.as_str(), agent.hostname(), agent.release.as_deref().unwrap_or("-"), &features]
            .map(plain)
    });
    Ok(table(["ID", "HOSTNAME", "RELEASE", "FEATURES"], &rows.collect::<Vec<_>>()).into())
}

#[derive(Default, Serialize)]
struct Awaited {
    id: String,
    hostname: Option<String>,
    awaited_by: Vec<&'static str>,
}

pub(in crate::commands) async fn awaited(args: &List, servers: &Addresses) -> anyhow::Result<Vec<u8>> {
    let mut all = BTreeMap::<String, Awaited>::new();
    let mut add = |id: String, hostname: Option<String>, waiter| {
        let agent = all.entry(id.clone()).or_insert(Awaited { id, hostname, ..Awaited::default() });
        agent.awaited_by.push(waiter);
    };
    let directory = agent_directory::fetch(&Api::master(&args.master).await?).await?;
    for agent in directory.agents.into_iter().filter(|agent| agent.state() == State::Expected) {
        add(agent.agent_id.value, agent.hostname, "master");
    }
    let status = async { Client::at(servers, &args.master).await?.server_status().await };
    match status.await.map(|status| status.waiting.unwrap_or_default()) {
        Ok(wait) => {
            if wait.unknown_agents {
                note("the job server also waits up to a minute for agents that the master does not know");
            }
            wait.agents.into_iter().for_each(|agent| add(agent.id, agent.hostname, "job server"));
        }
        // A cluster need not have a job server.
        Err(error) if servers.server.is_empty() => {
            note(&plain(&format!("warning: no job server is asked: {error:#}")))
        }
        Err(error) => return Err(error),
    }
    if args.json {
        return Ok(format!("{}\n", json!(Vec::from_iter(all.values()))).into());
    }
    let row = |agent: &Awaited| {
        [plain(&agent.id), plain(agent.hostname.as_deref().unwrap_or("-")), agent.awaited_by.join(", ")]
    };
    Ok(table(["ID", "HOSTNAME", "AWAITED BY"], &Vec::from_iter(all.values().map(row))).into())
}
