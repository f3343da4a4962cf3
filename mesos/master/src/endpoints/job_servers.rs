//! `/job-servers`: the job servers that the web UI links to.

use libprocess::Pid;
use libprocess::http::{Request, Response};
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
    let servers = view.snapshot.frameworks.values().map(|framework| &framework.info).filter(|info| {
        info.labels.iter().flat_map(|it| &it.labels).any(|label| label.key == LABEL)
            && known.as_ref().is_none_or(|known| info.principal.as_ref().is_some_and(|it| known.contains(it)))
            && visibility.framework(info)
    });
    let servers = servers.map(|info| {
        json!({ "name": info.name, "principal": info.principal, "url": info.webui_url, "verified": known.is_some() })
    });
    Ok(Response::json(json!({ "job_servers": Vec::from_iter(servers) }).to_string()))
}

fn principals(identity: &Identity) -> Option<Vec<String>> {
    match &identity.flags.job_server_principals {
        Some(list) => Some(list.split(',').map(|principal| principal.trim().to_owned()).collect()),
        None => identity.security.as_ref()?.job_servers(),
    }
}
