//! `/job-servers` and `/dns-sources`: the job servers that the web UI shows, and that agents follow.

use std::net::SocketAddr;

use libprocess::http::{HeaderMap, Request, Response};
use libprocess::{Node, Pid};
use mesos_access::Subject;
use mesos_api::v1::{AgentId, FrameworkId, FrameworkInfo};
use mesos_daemon::security::gate::Gate;
use mesos_discovery::{FRAMEWORK_LABEL, Source, Sources};
use serde_json::json;

use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::{Identity, View};
use crate::webui::identity_headers;

/// The port of a job server on the master's host, at which the CLI looks for it too.
const DEFAULT_PORT: u16 = 5052;

/// Why the master relays requests to a job server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Trust {
    /// The operator has named its address or its authenticated principal. It gets the user's credentials.
    Verified,
    /// It is at the default address of a master that checks no credentials. It gets none, and only the user's name from a
    /// closed master.
    Presumed,
}

/// A job server whose responses the web UI shows.
pub(super) struct Server {
    pub(super) framework: FrameworkId,
    pub(super) address: SocketAddr,
    pub(super) trust: Trust,
    scheme: &'static str,
    is_guarded: bool,
}

impl Server {
    pub(super) fn url(&self, target: &str) -> String {
        format!("{}://{}{target}", self.scheme, self.address)
    }

    /// Returns the headers that identify the client of `request`.
    pub(super) fn credentials(&self, request: &Request) -> HeaderMap {
        match self.trust {
            // A request that names nobody has all rights of a closed master.
            Trust::Presumed if !self.is_guarded || request.principal.is_none() => HeaderMap::new(),
            Trust::Presumed | Trust::Verified => identity_headers(request, self.is_guarded),
        }
    }
}

/// Returns the visible job servers that are more than a claim, one for each address. Connected ones come first.
pub(super) fn trusted(node: &Node, view: &View, visibility: &Visibility) -> Vec<Server> {
    let mut claimants: Vec<_> =
        view.snapshot.frameworks.values().filter(|it| is_job_server(&it.info)).collect();
    claimants.sort_by_key(|framework| (!framework.is_connected(), &framework.id));
    let mut servers: Vec<Server> = Vec::new();
    for framework in claimants.into_iter().filter(|it| visibility.framework(&it.info)) {
        let Some((scheme, address)) = origin(framework.info.webui_url()) else { continue };
        let Some(trust) = trust(node, &framework.info, address, &view.identity) else { continue };
        // A claim must not make the master send credentials in plain text.
        let scheme =
            if node.tls().is_some_and(|tls| !tls.settings().support_downgrade) { "https" } else { scheme };
        if servers.iter().all(|server| server.address != address) {
            let is_guarded = mesos_daemon::security::is_guarded(node);
            servers.push(Server { framework: framework.id.clone(), address, trust, scheme, is_guarded });
        }
    }
    servers
}

fn origin(url: &str) -> Option<(&'static str, SocketAddr)> {
    let (scheme, rest) = url.split_once("://")?;
    let scheme = ["http", "https"].into_iter().find(|known| *known == scheme)?;
    Some((scheme, rest.split('/').next()?.parse().ok()?))
}

fn trust(node: &Node, info: &FrameworkInfo, address: SocketAddr, identity: &Identity) -> Option<Trust> {
    let (flags, own) = (&identity.flags, node.address());
    let known = Known::of(node, identity);
    if !known.includes(info) {
        return None;
    }
    let has_proven_principal = match known {
        Known::Principals(_) => flags.authenticate_frameworks && flags.authenticate_http_frameworks,
        Known::Owners => flags.job_server_addresses.is_empty(),
        Known::None => false,
    };
    let is_listed = flags.job_server_addresses.iter().any(|listed| listed.parse() == Ok(address));
    if has_proven_principal || is_listed || address == own {
        return Some(Trust::Verified);
    }
    let is_default =
        address.port() == DEFAULT_PORT && (address.ip() == own.ip() || address.ip().is_loopback());
    let is_open = !flags.access.authenticate_http_readonly && !flags.access.authenticate_http_readwrite;
    (is_default && is_open && flags.job_server_addresses.is_empty()).then_some(Trust::Presumed)
}

/// Lists the frameworks of the known job servers. If none are known, all that claim to be one are unverified.
pub(crate) async fn list(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let visibility = gate::visibility(&master, &request).await?;
    let known = Known::of(master.node(), &view.identity);
    let trusted = trusted(master.node(), &view, &visibility);
    let frameworks = view.snapshot.frameworks.values();
    let servers = frameworks.filter(|it| known.includes(&it.info) && visibility.framework(&it.info));
    let servers = servers.map(|framework| {
        let info = &framework.info;
        let server = trusted.iter().find(|server| server.framework == framework.id);
        json!({
            "name": info.name,
            "principal": info.principal,
            "url": info.webui_url,
            "verified": known != Known::None,
            "framework_id": framework.id.value,
            "connected": framework.is_connected(),
            "relayed_to": server.map(|server| server.address),
        })
    });
    let deactivated = view.snapshot.deactivated_agents.keys();
    let vacated = deactivated.filter(|agent| !vacating(&view, &visibility, agent).is_empty());
    let body = json!({
        "job_servers": Vec::from_iter(servers),
        "draining_agents": draining(&view),
        "vacated_agents": Vec::from_iter(vacated.map(|agent| &agent.value)),
    });
    Ok(Response::json(body.to_string()))
}

/// Returns the agents whose tasks a drain is about to kill, although their job servers may still count on them.
pub(super) fn draining(view: &View) -> Vec<&str> {
    let snapshot = &view.snapshot;
    let draining = snapshot.deactivated_agents.iter().filter(|(_, state)| state.draining().is_some());
    let reachable = draining.filter(|(id, _)| !snapshot.unreachable_agents.contains_key(*id));
    reachable.map(|(id, _)| id.value.as_str()).collect()
}

/// Returns the names of the visible job servers that may be moving instances off an agent.
pub(super) fn vacating(view: &View, visibility: &Visibility, agent: &AgentId) -> Vec<String> {
    let frameworks = view.snapshot.vacating_frameworks(agent);
    let servers = frameworks.filter(|info| is_job_server(info) && visibility.framework(info));
    servers.map(|info| info.name.clone()).collect()
}

/// Lists the same for agents, which have no permission to view frameworks. Connected servers come first.
pub(crate) async fn sources(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let known = Known::of(master.node(), &view.identity);
    let frameworks = view.snapshot.frameworks.values();
    let mut servers: Vec<_> = frameworks.filter(|it| known.includes(&it.info)).collect();
    servers.sort_by_key(|framework| (!framework.is_connected(), &framework.id));
    let sources = servers.into_iter().filter_map(|framework| {
        let info = &framework.info;
        Some(Source { name: info.name.clone(), url: info.webui_url.clone()?, verified: known != Known::None })
    });
    Ok(Response::json(json!(Sources { sources: sources.collect() }).to_string()))
}

/// Returns whether a framework claims to be a job server.
pub(super) fn is_job_server(info: &FrameworkInfo) -> bool {
    info.labels.iter().flat_map(|it| &it.labels).any(|label| label.key == FRAMEWORK_LABEL)
}

/// The frameworks whose claim to be a job server is verified.
#[derive(Debug, PartialEq, Eq)]
enum Known {
    /// Those with these principals.
    Principals(Vec<String>),
    /// Those that a closed master has admitted with all rights, as it does job servers that have joined.
    Owners,
    None,
}

impl Known {
    fn of(node: &Node, identity: &Identity) -> Self {
        match principals(identity) {
            Some(principals) => Self::Principals(principals),
            None if Gate::of(node).is_some_and(|gate| gate.is_closed()) => Self::Owners,
            None => Self::None,
        }
    }

    /// Returns whether a framework is one of them. If none are known, every claim counts.
    fn includes(&self, info: &FrameworkInfo) -> bool {
        is_job_server(info)
            && match self {
                Self::Principals(known) => info.principal.as_ref().is_some_and(|it| known.contains(it)),
                Self::Owners => info.principal.is_none() || Subject::of_framework(info).is_owner(),
                Self::None => true,
            }
    }
}

pub(crate) fn principals(identity: &Identity) -> Option<Vec<String>> {
    match &identity.flags.job_server_principals {
        Some(list) => Some(list.split(',').map(|principal| principal.trim().to_owned()).collect()),
        None => identity.security.as_ref()?.job_servers(),
    }
}
