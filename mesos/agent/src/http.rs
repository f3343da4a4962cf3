//! What the agent answers over HTTP.
//!
//! Nothing here runs in the agent's process but short looks at the model: requests are read, and answers
//! put together, on the connections' tasks.

mod api;
mod containers;
mod endpoints;
mod executor_api;
mod extension;
mod gate;
mod state_json;
mod view;

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_access::Action;
use mesos_api::media::RECORDIO;
use mesos_daemon::logging::levels;
use mesos_daemon::requests;

use crate::access::{EXECUTOR, READONLY, READWRITE};
use crate::process::AgentProcess;

/// How long a client that is attached to the input of a container may say nothing.
const INPUT_SILENCE_MAX: Duration = Duration::from_secs(30 * 24 * 3600);

/// What a handler gives up with.
pub(crate) type Refused = Response;

/// Installs all routes.
pub(crate) fn install(cx: &mut Context<AgentProcess>) {
    route(cx, EXECUTOR, "/api/v1/executor", "The API for executors.", executor_api::call);
    route(cx, READWRITE, "/api/v1/resource_provider", "The API for resource providers.", provider_call);
    let operators =
        Route::new("/api/v1").help("The API for operators.").realm(READWRITE).stream_body_of(RECORDIO);
    // Who types into a container may think for long; that he is there shows otherwise.
    route_with(cx, operators.body_silence_max(INPUT_SILENCE_MAX), api::call);
    route(cx, READWRITE, "/api/ext/v1", "Calls beyond those of Mesos (POST).", extension::call);
    for path in ["/state", "/state.json"] {
        route(
            cx,
            READONLY,
            path,
            "Everything about the agent: its resources, executors and tasks.",
            endpoints::state,
        );
    }
    for path in ["/flags", "/flags.json"] {
        route(cx, READONLY, path, "The flags of the agent.", endpoints::flags);
    }
    for path in ["/containers", "/containers.json"] {
        route(
            cx,
            READONLY,
            path,
            "Status and usage of the containers; ?container_id= for one.",
            endpoints::containers,
        );
    }
    let debug = "What the containerizer is doing, and how long each container was in each state.";
    route(cx, READONLY, "/containerizer/debug", debug, endpoints::containerizer_debug);
    for path in ["/monitor/statistics", "/monitor/statistics.json"] {
        route(cx, READONLY, path, "What executors use.", endpoints::statistics);
    }
    cx.serve("/health", "Whether the agent is up.", |request: Request| {
        requests::logged(request, |_| Response::ok().into())
    });
    route(cx, READWRITE, "/log-levels", levels::HELP, log_levels);
}

async fn log_levels(agent: Pid<AgentProcess>, request: Request) -> Result<Response, Refused> {
    let (node, authorizer) =
        gate::ask(&agent, |agent, cx| (cx.node().clone(), Arc::clone(&agent.setup.authorizer))).await?;
    levels::answer(&node, &*authorizer, &request).await
}

/// The manager of the providers answers those who may say what the agent has.
async fn provider_call(agent: Pid<AgentProcess>, request: Request) -> Result<Response, Refused> {
    // The agent's own providers show a token, or nothing where nobody must.
    let principal = request.principal.as_ref();
    if principal.is_some_and(|principal| !principal.claims.contains_key("cid_prefix")) {
        let view = gate::view(&agent).await?;
        gate::allowed(&view, &request, Action::ModifyResourceProviderConfig).await?;
    }
    let manager = gate::ask(&agent, |agent, _cx| agent.providers.clone()).await?;
    match manager {
        Some(manager) => Ok(manager.answer(request).await),
        None => Err(Response::service_unavailable("The agent is starting")),
    }
}

fn route<F>(
    cx: &mut Context<AgentProcess>,
    realm: &str,
    path: &str,
    help: &'static str,
    handler: impl Fn(libprocess::Pid<AgentProcess>, Request) -> F + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response, Refused>> + Send + 'static,
{
    route_with(cx, Route::new(path).help(help).realm(realm), handler);
}

fn route_with<F>(
    cx: &mut Context<AgentProcess>,
    route: Route,
    handler: impl Fn(libprocess::Pid<AgentProcess>, Request) -> F + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response, Refused>> + Send + 'static,
{
    let agent = cx.pid();
    cx.serve_with(route, move |request: Request| {
        requests::logged(request, |request| {
            let answer = handler(agent.clone(), request);
            Reply::later(async move { answer.await.unwrap_or_else(|refused| refused) })
        })
    });
}
