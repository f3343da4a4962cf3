//! `/job-reads` and `/job-actions`: relay the web UI's requests to a trusted job server.
//!
//! The relay gives the web UI one origin and one login. The master decides whom to trust from its own flags
//! and from authenticated principals, never from a framework's claim, and forces the type of each relayed
//! response.

use std::time::Duration;

use libprocess::Pid;
use libprocess::http::{Method, Request, Response, StatusCode, header};
use mesos_daemon::requests::target;
use stout::error::chain;

use super::job_servers::{Server, Trust, trusted};
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::webui::{as_foreign_content, within_master};

/// The routes under `/jobs/v1` that the web UI reads.
const READABLE: [&str; 5] = ["jobs", "history", "definitions", "problems", "explain"];
const READ_TIMEOUT: Duration = Duration::from_secs(8);
/// A change waits for a list of agents, and for the log.
const ACTION_TIMEOUT: Duration = Duration::from_secs(60);
const RESPONSE_BYTES_MAX: usize = 128 << 20;

/// Handles `GET /job-reads/ADDRESS/PATH`.
pub(crate) async fn read(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    if request.method != Method::GET {
        return Err(Response::method_not_allowed(&["GET"], &request.method));
    }
    let parts = segments(&request);
    match parts.as_slice() {
        [address, route, ..] if READABLE.contains(route) => {
            relay(&master, &request, address, &parts[1..].join("/"), READ_TIMEOUT).await
        }
        _ => Err(Response::bad_request("Expecting a path such as /job-reads/ADDRESS/jobs")),
    }
}

/// Handles `POST /job-actions/ADDRESS/JOB/ACTION`.
pub(crate) async fn act(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::require_post(&request)?;
    match segments(&request).as_slice() {
        [address, job, action] => {
            relay(&master, &request, address, &format!("jobs/{job}/{action}"), ACTION_TIMEOUT).await
        }
        _ => Err(Response::bad_request("Expecting a path such as /job-actions/ADDRESS/JOB/restart")),
    }
}

/// Returns the segments after the route's own, or none if they could lead to another route.
fn segments(request: &Request) -> Vec<&str> {
    let parts: Vec<_> = within_master(request).split('/').skip(2).collect();
    if parts.iter().any(|part| matches!(*part, "" | "." | "..")) { Vec::new() } else { parts }
}

async fn relay(
    master: &Pid<MasterProcess>,
    request: &Request,
    address: &str,
    path: &str,
    timeout: Duration,
) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(master, request).await?;
    let visibility = gate::visibility(master, request).await?;
    let server =
        trusted(master.node(), &view, &visibility).into_iter().find(|it| it.address.to_string() == address);
    let server = server
        .ok_or_else(|| Response::not_found().with_text(format!("No trusted job server is at {address}")))?;
    let url = server.url(&target(&format!("/jobs/v1/{path}"), request));
    let client = gate::ask(master, |master, _cx| master.client.clone()).await?;
    let exchange = async {
        let sent =
            client.request(request.method.clone(), &url, server.credentials(request), request.body.clone());
        let response = sent.await.map_err(|error| chain(&error))?;
        let (status, challenge) = (response.status, response.headers.get(header::WWW_AUTHENTICATE).cloned());
        let body = response.bytes(RESPONSE_BYTES_MAX).await.map_err(|error| chain(&error))?;
        Ok::<_, String>((status, challenge, body))
    };
    let outcome = master.node().clock().timeout(timeout, exchange).await;
    let outcome =
        outcome.ok_or_else(|| Response::gateway_timeout(not_responding(&server, request, "timed out")))?;
    let (status, challenge, body) =
        outcome.map_err(|cause| bad_gateway(not_responding(&server, request, &cause)))?;
    let mut response = Response::new(status).with_body(if status.is_success() { JSON } else { TEXT }, body);
    match (status, server.trust) {
        (StatusCode::UNAUTHORIZED, Trust::Presumed) => {
            return Err(bad_gateway(format!(
                "The job server requires credentials. To pass them on, set the master's --job_server_addresses={address}"
            )));
        }
        (StatusCode::UNAUTHORIZED, Trust::Verified) if request.principal.is_some() => {
            return Err(bad_gateway(
                "The job server has rejected your login. Give it the master's credentials".to_owned(),
            ));
        }
        (StatusCode::UNAUTHORIZED, Trust::Verified) => {
            response.headers.extend(challenge.map(|value| (header::WWW_AUTHENTICATE, value)));
        }
        _ if status.is_redirection() => {
            return Err(Response::service_unavailable("Another job server is taking over"));
        }
        _ => {}
    }
    Ok(as_foreign_content(response))
}

const JSON: &str = mesos_api::media::JSON;
const TEXT: &str = "text/plain; charset=utf-8";

fn not_responding(server: &Server, request: &Request, cause: &str) -> String {
    let doubt = if request.method == Method::GET { "" } else { ", and the change may or may not be stored" };
    format!("The job server at {} is not responding{doubt}: {cause}", server.address)
}

fn bad_gateway(text: String) -> Response {
    Response::new(StatusCode::BAD_GATEWAY).with_text(text)
}
