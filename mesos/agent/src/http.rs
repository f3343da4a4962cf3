//! The agent's HTTP endpoints.
//!
//! The agent's actor only takes short snapshots of the model. Requests are parsed and responses are built on
//! the connection tasks.

mod api;
mod common;
mod containers;
mod endpoints;
mod executor_api;
mod extension;
mod state_json;
mod storage;
mod view;

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_access::Action;
use mesos_api::media::{JSON, RECORDIO};
use mesos_daemon::flags::NetworkFlags;
use mesos_daemon::logging::levels;
use mesos_daemon::operations::{GET, POST, get_json};
use mesos_daemon::requests;

use self::storage::archives::TAR;
use crate::access::{EXECUTOR, READONLY, READWRITE};
use crate::process::AgentProcess;

/// The idle timeout for a client that is attached to a container's input.
const INPUT_IDLE_TIMEOUT: Duration = Duration::from_secs(30 * 24 * 3600);

/// The error response with which a handler returns early.
pub(crate) type ErrorResponse = Response;

/// Installs all routes.
pub(crate) fn install(cx: &mut Context<AgentProcess>, network: Arc<NetworkFlags>) {
    install_apis(cx, network);
    install_storage(cx);
    install_volume_archives(cx);
    install_containers(cx);
    install_agent_status(cx);
}

fn install_apis(cx: &mut Context<AgentProcess>, network: Arc<NetworkFlags>) {
    let route =
        Route::new("/api/v1/executor").realm(EXECUTOR).help("Handles calls to the v1 executor API (POST).");
    let flags = Arc::clone(&network);
    serve(cx, route, move |agent, request| {
        keeping_connection(Arc::clone(&flags), executor_api::call(agent, request))
    });

    let route =
        read_write("/api/v1/resource_provider").help("Handles calls to the v1 resource provider API (POST).");
    serve(cx, route, move |agent, request| {
        keeping_connection(Arc::clone(&network), provider_call(agent, request))
    });

    // An interactive client may be idle for a long time. Disconnects are detected by other means.
    let route = read_write("/api/v1")
        .stream_body_of(RECORDIO)
        .body_idle_timeout(INPUT_IDLE_TIMEOUT)
        .help("Handles calls to the v1 operator API (POST).");
    serve(cx, route, api::call);

    let route = read_write("/api/ext/v1")
        .help("Handles calls to the extension API, which is not part of Apache Mesos (POST).");
    serve(cx, route, extension::call);
}

fn install_storage(cx: &mut Context<AgentProcess>) {
    let route = read_write("/api/ext/v1/storage")
        .help("Handles calls that list, create, grow, snapshot and destroy CSI volumes (POST).");
    serve(cx, route, storage::call);

    let route = read_only("/storage")
        .operations(&[get_json("Storage")])
        .help("Returns the storage providers, pools, volumes and snapshots as JSON.");
    serve(cx, route, storage::endpoint);
}

fn install_volume_archives(cx: &mut Context<AgentProcess>) {
    let upload =
        |path: &str| read_write(path).stream_body().body_idle_timeout(storage::archives::IDLE_TIMEOUT);

    let help = "Returns a snapshot as a tar archive (POST). Required query parameters: provider, snapshot.";
    let operation = POST.required_query(&["provider", "snapshot"]).returns(TAR, "Binary");
    let route = read_write("/api/ext/v1/storage/export").operations(&[operation]).help(help);
    serve(cx, route, storage::archives::export);

    let help = "Creates a volume from a tar archive (POST). Required query parameters: provider, name, \
                profile, role, bytes.";
    let operation = POST
        .required_query(&["provider", "name", "profile", "role", "bytes"])
        .accepts(TAR, "Binary")
        .returns(JSON, "ImportedVolume");
    let route = upload("/api/ext/v1/storage/import").operations(&[operation]).help(help);
    serve(cx, route, storage::archives::import);

    let help = "Returns a persistent volume as a tar archive (POST). Required query parameters: role, name.";
    let operation = POST.required_query(&["role", "name"]).returns(TAR, "Binary");
    let route = read_write("/api/ext/v1/storage/export-volume").operations(&[operation]).help(help);
    serve(cx, route, storage::persistent::export);

    let help = "Replaces the files of a persistent volume with a tar archive (POST). Required query \
                parameters: role, name, replace.";
    let operation = POST.required_query(&["role", "name", "replace"]).accepts(TAR, "Binary");
    let route = upload("/api/ext/v1/storage/restore-volume").operations(&[operation]).help(help);
    serve(cx, route, storage::persistent::restore);
}

fn install_containers(cx: &mut Context<AgentProcess>) {
    for path in ["/containers", "/containers.json"] {
        let help = "Returns the status and resource usage of containers. Use ?container_id= to select one \
                    container.";
        let route =
            read_only(path).operations(&[get_json("ContainerList").query(&["container_id"])]).help(help);
        serve(cx, route, endpoints::containers);
    }

    let route = read_only("/task-command")
        .operations(&[get_json("TaskCommand").required_query(&["framework_id", "task_id"])])
        .help("Returns the command line of a task as JSON. Query parameters: framework_id, task_id.");
    serve(cx, route, endpoints::task_command);

    let route = read_only("/task-download")
        .operations(&[get_json("TaskDownload").required_query(&["framework_id", "task_id"])])
        .help(
            "Returns the progress of the URI that a task waits for. Query parameters: framework_id, task_id.",
        );
    serve(cx, route, endpoints::task_download);

    let help = "Returns the containerizer's pending operations and the time that each container spent in \
                each state.";
    let route = read_only("/containerizer/debug").operations(&[get_json("ContainerizerDebug")]).help(help);
    serve(cx, route, endpoints::containerizer_debug);

    for path in ["/monitor/statistics", "/monitor/statistics.json"] {
        let route = read_only(path)
            .operations(&[get_json("Statistics")])
            .help("Returns resource usage statistics for running executors.");
        serve(cx, route, endpoints::statistics);
    }
}

fn install_agent_status(cx: &mut Context<AgentProcess>) {
    for path in ["/state", "/state.json"] {
        let help =
            "Returns the state of the agent, including its resources, frameworks, executors and tasks.";
        let route = read_only(path).operations(&[get_json("AgentState")]).help(help);
        serve(cx, route, endpoints::state);
    }

    for path in ["/flags", "/flags.json"] {
        let route =
            read_only(path).operations(&[get_json("Flags")]).help("Returns this agent's flags as JSON.");
        serve(cx, route, endpoints::flags);
    }

    let route = Route::new("/health").operations(&[GET]).help("Returns 200 OK if the agent is running.");
    cx.serve_with(route, |request: Request| requests::logged(request, |_| Response::ok().into()));

    let route = read_write("/log-levels").operations(levels::OPERATIONS).help(levels::HELP);
    serve(cx, route, log_levels);
}

async fn log_levels(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    let (node, authorizer) =
        common::ask(&agent, |agent, cx| (cx.node().clone(), Arc::clone(&agent.setup.authorizer))).await?;
    levels::handle(&node, &*authorizer, &request).await
}

/// Exempts the connection of a successful call from the idle timeout.
async fn keeping_connection(
    network: Arc<NetworkFlags>,
    call: impl Future<Output = Result<Response, ErrorResponse>>,
) -> Result<Response, ErrorResponse> {
    Ok(network.keep_connection(call.await?))
}

/// Passes a call to the resource provider manager if the client is authorized to modify resource providers.
async fn provider_call(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    // Local providers authenticate with a token, or not at all if authentication is disabled.
    let principal = request.principal.as_ref();
    if principal.is_some_and(|principal| !principal.claims.contains_key("cid_prefix")) {
        let view = common::view(&agent).await?;
        common::allowed(&view, &request, Action::ModifyResourceProviderConfig).await?;
    }
    let manager = common::ask(&agent, |agent, _cx| agent.providers.clone()).await?;
    match manager {
        Some(manager) => Ok(manager.handle_request(request).await),
        None => Err(Response::service_unavailable("The agent is starting")),
    }
}

fn read_only(path: &str) -> Route {
    Route::new(path).realm(READONLY)
}

fn read_write(path: &str) -> Route {
    Route::new(path).realm(READWRITE)
}

fn serve<F>(
    cx: &mut Context<AgentProcess>,
    route: Route,
    handler: impl Fn(libprocess::Pid<AgentProcess>, Request) -> F + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response, ErrorResponse>> + Send + 'static,
{
    let agent = cx.pid();
    cx.serve_with(route.cancel_on_disconnect(), move |request: Request| {
        requests::logged(request, |request| {
            let response = handler(agent.clone(), request);
            Reply::later(async move { response.await.unwrap_or_else(|error| error) })
        })
    });
}
