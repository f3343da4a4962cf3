//! `/job-servers` and `/dns-sources`: the job servers that the web UI links to, and that agents follow.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::v1::FrameworkInfo;
use mesos_discovery::{Source, Sources};
use serde_json::json;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::Identity;

/// The label of a job server's framework. Any framework can have it.
const LABEL: &str = "mesos.jobs";

/// Lists the frameworks of the known job servers. If none are known, all that claim to be one are unverified.
pub(crate) async fn list(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let visibility = gate::visibility(&master, &request).await?;
    let known = principals(&view.identity);
    let frameworks = view.snapshot.frameworks.values().map(|framework| &framework.info);
    let servers =
        frameworks.filter(|info| is_job_server(info, known.as_deref()) && visibility.framework(info));
    let servers = servers.map(|info| {
        json!({ "name": info.name, "principal": info.principal, "url": info.webui_url, "verified": known.is_some() })
    });
    Ok(Response::json(json!({ "job_servers": Vec::from_iter(servers) }).to_string()))
}

/// Lists the same for agents, which have no permission to view frameworks. Connected servers come first.
pub(crate) async fn sources(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let known = principals(&view.identity);
    let frameworks = view.snapshot.frameworks.values();
    let mut servers: Vec<_> = frameworks.filter(|it| is_job_server(&it.info, known.as_deref())).collect();
    servers.sort_by_key(|framework| (!framework.is_connected(), &framework.id));
    let sources = servers.into_iter().filter_map(|framework| {
        let info = &framework.info;
        Some(Source { name: info.name.clone(), url: info.webui_url.clone()?, verified: known.is_some() })
    });
    Ok(Response::json(json!(Sources { sources: sources.collect() }).to_string()))
}

pub(super) fn is_job_server(info: &FrameworkInfo, known: Option<&[String]>) -> bool {
    info.labels.iter().flat_map(|it| &it.labels).any(|label| label.key == LABEL)
        && known.is_none_or(|known| info.principal.as_ref().is_some_and(|it| known.contains(it)))
}

pub(crate) fn principals(identity: &Identity) -> Option<Vec<String>> {
    match &identity.flags.job_server_principals {
        Some(list) => Some(list.split(',').map(|principal| principal.trim().to_owned()).collect()),
        None => identity.security.as_ref()?.job_servers(),
    }
}
