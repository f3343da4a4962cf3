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

use libprocess::http::{Operation, Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_access::Action;
use mesos_api::media::{JSON, RECORDIO};
use mesos_daemon::flags::NetworkFlags;
use mesos_daemon::logging::levels;
use mesos_daemon::operations::{GET, POST, UNDESCRIBED, get_json};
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
    let help = "Handles calls to the v1 executor API (POST).";
    let flags = Arc::clone(&network);
    route(cx, EXECUTOR, "/api/v1/executor", UNDESCRIBED, help, move |agent, request| {
        keeping_connection(Arc::clone(&flags), executor_api::call(agent, request))
    });
    let help = "Handles calls to the v1 resource provider API (POST).";
    route(cx, READWRITE, "/api/v1/resource_provider", UNDESCRIBED, help, move |agent, request| {
        keeping_connection(Arc::clone(&network), provider_call(agent, request))
    });
    let operators = Route::new("/api/v1")
        .help("Handles calls to the v1 operator API (POST).")
        .realm(READWRITE)
        .stream_body_of(RECORDIO);
    // An interactive client may be idle for a long time. Disconnects are detected by other means.
    route_with(cx, operators.body_idle_timeout(INPUT_IDLE_TIMEOUT), api::call);
    route(
        cx,
        READWRITE,
        "/api/ext/v1",
        UNDESCRIBED,
        "Handles calls to the extension API, which is not part of Apache Mesos (POST).",
        extension::call,
    );
    let help = "Handles calls that list, create, grow, snapshot and destroy CSI volumes (POST).";
    route(cx, READWRITE, "/api/ext/v1/storage", UNDESCRIBED, help, storage::call);
    let help = "Returns a snapshot as a tar archive (POST). Required query parameters: provider, snapshot.";
    route(
        cx,
        READWRITE,
        "/api/ext/v1/storage/export",
        &[POST.required_query(&["provider", "snapshot"]).returns(TAR, "Binary")],
        help,
        storage::archives::export,
    );
    let help = "Creates a volume from a tar archive (POST). Required query parameters: provider, name, profile, \
                role, bytes.";
    let import = Route::new("/api/ext/v1/storage/import").help(help).realm(READWRITE).stream_body();
    let upload =
        POST.required_query(&["provider", "name", "profile", "role", "bytes"]).accepts(TAR, "Binary");
    let import = import.operations(&[upload.returns(JSON, "ImportedVolume")]);
    route_with(cx, import.body_idle_timeout(storage::archives::IDLE_TIMEOUT), storage::archives::import);
    let help = "Returns a persistent volume as a tar archive (POST). Required query parameters: role, name.";
    let download = &[POST.required_query(&["role", "name"]).returns(TAR, "Binary")];
    route(cx, READWRITE, "/api/ext/v1/storage/export-volume", download, help, storage::persistent::export);
    let help = "Replaces the files of a persistent volume with a tar archive (POST). Required query parameters: role, \
                name, replace.";
    let restore = Route::new("/api/ext/v1/storage/restore-volume").help(help).realm(READWRITE).stream_body();
    let restore =
        restore.operations(&[POST.required_query(&["role", "name", "replace"]).accepts(TAR, "Binary")]);
    route_with(cx, restore.body_idle_timeout(storage::archives::IDLE_TIMEOUT), storage::persistent::restore);
    let help = "Returns the storage providers, pools, volumes and snapshots as JSON.";
    route(cx, READONLY, "/storage", &[get_json("Storage")], help, storage::endpoint);
    for path in ["/state", "/state.json"] {
        route(
            cx,
            READONLY,
            path,
            &[get_json("AgentState")],
            "Returns the state of the agent, including its resources, frameworks, executors and tasks.",
            endpoints::state,
        );
    }
    for path in ["/flags", "/flags.json"] {
        route(
            cx,
            READONLY,
            path,
            &[get_json("Flags")],
            "Returns this agent's flags as JSON.",
            endpoints::flags,
        );
    }
    for path in ["/containers", "/containers.json"] {
        route(
            cx,
            READONLY,
            path,
            &[get_json("ContainerList").query(&["container_id"])],
            "Returns the status and resource usage of containers. Use ?container_id= to select one \
             container.",
            endpoints::containers,
        );
    }
    let command = "Returns the command line of a task as JSON. Query parameters: framework_id, task_id.";
    route(
        cx,
        READONLY,
        "/task-command",
        &[get_json("TaskCommand").required_query(&["framework_id", "task_id"])],
        command,
        endpoints::task_command,
    );
    let debug = "Returns the containerizer's pending operations and the time that each container spent in each \
         state.";
    route(
        cx,
        READONLY,
        "/containerizer/debug",
        &[get_json("ContainerizerDebug")],
        debug,
        endpoints::containerizer_debug,
    );
    for path in ["/monitor/statistics", "/monitor/statistics.json"] {
        route(
            cx,
            READONLY,
            path,
            &[get_json("Statistics")],
            "Returns resource usage statistics for running executors.",
            endpoints::statistics,
        );
    }
    cx.serve_with(
        Route::new("/health").help("Returns 200 OK if the agent is running.").operations(&[GET]),
        |request: Request| requests::logged(request, |_| Response::ok().into()),
    );
    route(cx, READWRITE, "/log-levels", levels::OPERATIONS, levels::HELP, log_levels);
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

fn route<F>(
    cx: &mut Context<AgentProcess>,
    realm: &str,
    path: &str,
    operations: &[Operation],
    help: &'static str,
    handler: impl Fn(libprocess::Pid<AgentProcess>, Request) -> F + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response, ErrorResponse>> + Send + 'static,
{
    route_with(cx, Route::new(path).help(help).operations(operations).realm(realm), handler);
}

fn route_with<F>(
    cx: &mut Context<AgentProcess>,
    route: Route,
    handler: impl Fn(libprocess::Pid<AgentProcess>, Request) -> F + Send + Sync + 'static,
) where
    F: Future<Output = Result<Response, ErrorResponse>> + Send + 'static,
{
    let agent = cx.pid();
    cx.serve_with(route, move |request: Request| {
        requests::logged(request, |request| {
            let response = handler(agent.clone(), request);
            Reply::later(async move { response.await.unwrap_or_else(|error| error) })
        })
    });
}
