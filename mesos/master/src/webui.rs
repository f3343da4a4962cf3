//! The web UI and its proxy to agents.

use std::pin::pin;
use std::time::Duration;

use futures::future::select;
use libprocess::http::{
    Body, Client, ClientResponse, HeaderMap, Method, Request, Response, StatusCode, Writer, header, pipe,
};
use libprocess::{Node, Pid};
use mesos_access::Subject;
use mesos_daemon::requests::encode;
use mesos_daemon::security::is_guarded;
use mesos_daemon::webui;
use stout::error::chain;

use crate::gate::{self, Rejection};
use crate::process::{MASTER_ID, MasterProcess};

/// Serves the index page at `/`. Every master serves it, not only the leader.
pub(crate) async fn index(_master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    Ok(webui::asset(&request, "index.html"))
}

/// Serves the assets under `/static/`.
pub(crate) async fn asset(_master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let path = within_master(&request).strip_prefix("/static/").ok_or_else(Response::not_found)?;
    Ok(webui::asset(&request, path))
}

/// Returns the path without the optional `/master` prefix.
pub(crate) fn within_master(request: &Request) -> &str {
    if request.process == MASTER_ID { &request.rest } else { &request.path }
}

/// The agent endpoints that can be proxied through the master. All are read-only.
const PROXIED_ENDPOINTS: [&str; 10] = [
    "state",
    "flags",
    "containers",
    "storage",
    "task-command",
    "monitor/statistics",
    "metrics/snapshot",
    "files/browse",
    "files/read",
    "files/download",
];

/// The timeout for an agent to start its response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// The maximum number of bytes of an agent's response that are buffered for the client.
const PENDING_BYTES_MAX: usize = 256 << 10;

/// Proxies `/agents/AGENT/...` to the agent, for clients that can reach only the master. The request's
/// identity is forwarded, so the agent does its own authorization.
pub(crate) async fn proxy(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::require_get(&request)?;
    let view = gate::view(&master).await?;
    gate::check_admission(&view, &request)?;
    let below = within_master(&request).strip_prefix("/agents/").and_then(|rest| rest.split_once('/'));
    let (agent, path) =
        below.ok_or_else(|| Response::bad_request("Expecting a path such as /agents/AGENT_ID/state"))?;
    if !PROXIED_ENDPOINTS.contains(&path) {
        let text = format!(
            "Agent endpoint '{path}' is not available through the master: expected one of {}",
            PROXIED_ENDPOINTS.join(", ")
        );
        return Err(Response::not_found().with_text(text));
    }
    let found = view.snapshot.agent(&agent.into()).map(|agent| agent.peer.pid.clone());
    let pid = found.ok_or_else(|| {
        Response::not_found().with_text(format!("No agent '{agent}' is registered with this master"))
    })?;
    let url = url(agent_scheme(master.node()), &pid, path, &request);
    let client = gate::ask(&master, |master, _cx| master.client.clone()).await?;
    fetch(master.node(), &client, &url, identity_headers(&request, is_guarded(master.node()))).await
}

/// Assumes that agents have the same TLS settings as the master, and uses plain HTTP if downgrade is allowed.
fn agent_scheme(node: &Node) -> &'static str {
    if node.tls().is_some_and(|tls| !tls.settings().support_downgrade) { "https" } else { "http" }
}

/// Returns the URL of an agent's process.
pub(crate) fn agent_url(node: &Node, pid: &str) -> String {
    let (id, address) = pid.split_once('@').unwrap_or(("slave(1)", pid));
    format!("{}://{address}/{}", agent_scheme(node), encode(id))
}

/// Returns the headers that identify the client to an agent or a job server. A master that is closed or has the secure profile
/// vouches for the principal, so neither sees a password.
pub(crate) fn identity_headers(request: &Request, is_guarded: bool) -> HeaderMap {
    if is_guarded && request.principal.is_some() {
        return delegation_headers(request);
    }
    let credentials = request.headers.get(header::AUTHORIZATION);
    credentials.map(|value| (header::AUTHORIZATION, value.clone())).into_iter().collect()
}

/// Returns the headers with which the master vouches for the client's principal and groups.
fn delegation_headers(request: &Request) -> HeaderMap {
    let Some(principal) = &request.principal else { return HeaderMap::new() };
    let groups = principal.claims.get(Subject::GROUPS).map(|lines| lines.replace('\n', "\t"));
    let values = [
        (mesos_auth::ON_BEHALF_OF, Some(principal.value.clone().unwrap_or_default())),
        (mesos_auth::ON_BEHALF_OF_GROUPS, groups),
    ];
    let headers = values.into_iter().filter_map(|(name, value)| Some((name, value?))).map(|(name, value)| {
        Some((header::HeaderName::from_static(name), header::HeaderValue::from_bytes(value.as_bytes()).ok()?))
    });
    // Without the header the request would be the master's own. An empty name is that of no member.
    let nobody =
        (header::HeaderName::from_static(mesos_auth::ON_BEHALF_OF), header::HeaderValue::from_static(""));
    headers.collect::<Option<_>>().unwrap_or_else(|| HeaderMap::from_iter([nobody]))
}

/// Prevents a relayed response from being treated as one of the master's own pages.
pub(crate) fn as_foreign_content(response: Response) -> Response {
    response
        .with_header(header::CONTENT_SECURITY_POLICY, "sandbox; default-src 'none'")
        .with_header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
}

/// Returns the URL of an agent endpoint. File and metrics endpoints belong to the node rather than to the
/// agent process.
fn url(scheme: &str, pid: &str, path: &str, request: &Request) -> String {
    let (id, address) = pid.split_once('@').unwrap_or(("slave(1)", pid));
    let of_node = path.starts_with("files/") || path.starts_with("metrics/");
    let process = if of_node { String::new() } else { format!("{}/", encode(id)) };
    let mut url = format!("{scheme}://{address}/{process}{path}");
    let mut separator = '?';
    // Drop `jsonp`: a proxied script would run with the master's origin.
    for (name, value) in request.query.iter().filter(|(name, _)| *name != "jsonp") {
        url.push(separator);
        url.push_str(&encode(name));
        url.push('=');
        url.push_str(&encode(value));
        separator = '&';
    }
    url
}

async fn fetch(node: &Node, client: &Client, url: &str, headers: HeaderMap) -> Result<Response, Rejection> {
    let asked = client.request(Method::GET, url, headers, "");
    let upstream = node.clock().timeout(RESPONSE_TIMEOUT, asked).await.ok_or_else(|| {
        Response::gateway_timeout(format!(
            "The agent did not respond to the master within {RESPONSE_TIMEOUT:?}"
        ))
    })?;
    let upstream = upstream.map_err(|error| {
        let text = format!("The master failed to reach the agent: {}", chain(&error));
        Response::new(StatusCode::BAD_GATEWAY).with_text(text)
    })?;
    let (writer, reader) = pipe(PENDING_BYTES_MAX);
    let mut response = Response::new(upstream.status);
    for name in [header::CONTENT_TYPE, header::CONTENT_DISPOSITION, header::WWW_AUTHENTICATE] {
        if let Some(value) = upstream.headers.get(&name) {
            response.headers.insert(name, value.clone());
        }
    }
    if response.headers.contains_key(header::CONTENT_DISPOSITION) {
        // Prevent a file written by a task from being run as a script by the master's pages.
        response = response.with_header(header::CONTENT_TYPE, "application/octet-stream");
    }
    response.body = Body::Stream(reader);
    let gone = writer.closed();
    // The agent may stall indefinitely, so stop forwarding when the client disconnects.
    node.run(async move {
        select(pin!(gone), pin!(forward_body(upstream, writer))).await;
    });
    Ok(as_foreign_content(response))
}

/// Forwards a response body with backpressure.
async fn forward_body(mut upstream: ClientResponse, writer: Writer) {
    while let Some(chunk) = upstream.chunk().await {
        match chunk {
            Ok(chunk) => {
                if !writer.write(chunk) {
                    return;
                }
                writer.drained().await;
            }
            Err(error) => return writer.fail(chain(&error)),
        }
    }
    writer.close();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proxy_url_keeps_the_query_except_jsonp() {
        let request = Request::get("/agents/A/files/read?path=/a%20b%26c&offset=1&jsonp=f");
        assert_eq!(
            url("http", "slave(1)@10.0.0.1:5051", "files/read", &request),
            "http://10.0.0.1:5051/files/read?path=%2Fa%20b%26c&offset=1"
        );
        assert_eq!(
            url("https", "slave(1)@[::1]:5051", "state", &Request::get("/agents/A/state")),
            "https://[::1]:5051/slave%281%29/state"
        );
    }
}
