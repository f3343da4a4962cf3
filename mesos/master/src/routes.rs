//! The master's HTTP routes.

use std::future::Future;

use libprocess::http::{Operation, Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_api::media::JSON;
use mesos_daemon::logging::levels;
use mesos_daemon::operations::{GET, UNDESCRIBED, get_json, post_form, post_json};
use mesos_daemon::requests;
use mesos_daemon::security::secrets::RESOLVE_ROUTE;

use crate::access::{READONLY, READWRITE, SCHEDULER};
use crate::endpoints::{changes, connectivity, drain_verdict, job_proxy, job_servers, login, memory, viewer};
use crate::extension::{explanation, secrets};
use crate::gate::Rejection;
use crate::process::MasterProcess;
use crate::{endpoints, extension, operator_api, scheduler_api, webui};

/// No realm: the route does not require authentication.
const OPEN: &str = "";
/// A realm that never has an authenticator, so its routes stay public under the secure profile.
const BEFORE_LOGIN: &str = "mesos-master-public";

/// Installs all routes. Handlers occupy the master actor only long enough to submit a call or take a view.
pub(crate) fn install(cx: &mut Context<MasterProcess>, has_web_login: bool) {
    install_web_ui(cx, has_web_login);
    add(
        cx,
        READWRITE,
        &["api/v1"],
        UNDESCRIBED,
        "Handles calls to the v1 operator API (POST).",
        operator_api::call,
    );
    add(
        cx,
        READWRITE,
        &["api/ext/v1"],
        UNDESCRIBED,
        "Handles calls to the extension API, which is not part of Apache Mesos (POST).",
        extension::call,
    );
    add(
        cx,
        READWRITE,
        &["api/ext/v1/storage"],
        UNDESCRIBED,
        "Handles calls about the owners of CSI volumes (POST).",
        extension::storage::call,
    );
    add(
        cx,
        READWRITE,
        &["api/ext/v1/secrets"],
        UNDESCRIBED,
        "Handles calls to the secret store (POST).",
        secrets::call,
    );
    add(cx, OPEN, &[RESOLVE_ROUTE], UNDESCRIBED, "Gives an agent a task's secret (POST).", secrets::resolve);
    add(
        cx,
        OPEN,
        &[mesos_discovery::SOURCES_ROUTE],
        UNDESCRIBED,
        "Lists the job servers whose DNS records agents serve.",
        job_servers::sources,
    );
    add(
        cx,
        SCHEDULER,
        &["api/v1/scheduler"],
        UNDESCRIBED,
        "Handles calls to the v1 scheduler API (POST).",
        scheduler_api::call,
    );
    add(
        cx,
        SCHEDULER,
        &["api/ext/v1/scheduler/inventory"],
        UNDESCRIBED,
        "Returns the agents with their persistent volumes, and the caller's frameworks with their tasks. Query \
         parameters: name, of the frameworks, and tasks, which is full or ids.",
        extension::inventory::endpoint,
    );
    add(
        cx,
        SCHEDULER,
        &["api/ext/v1/scheduler/agents"],
        UNDESCRIBED,
        "Returns the state, the release and the features of each agent, including the absent ones.",
        extension::directory::endpoint,
    );
    add(
        cx,
        READONLY,
        &["state", "state.json"],
        &[get_json("MasterState")],
        "Returns the full cluster state as JSON.",
        endpoints::state,
    );
    add(
        cx,
        READONLY,
        &["state-summary"],
        &[get_json("StateSummary")],
        "Returns a summary of agents and frameworks, with task counts, as JSON.",
        endpoints::summary,
    );
    add(
        cx,
        READONLY,
        &["slaves"],
        &[get_json("AgentList").query(&["slave_id", "limit", "offset", "fields"])],
        "Returns the agents as JSON. Query parameters: slave_id, limit, offset, fields.",
        endpoints::agents,
    );
    add(
        cx,
        READONLY,
        &["frameworks"],
        &[get_json("FrameworkList").query(&["framework_id", "limit", "offset", "fields"])],
        "Returns the frameworks as JSON. Query parameters: framework_id, limit, offset, fields.",
        endpoints::frameworks,
    );
    add(
        cx,
        READONLY,
        &["tasks", "tasks.json"],
        &[get_json("TaskList").query(&["framework_id", "task_id", "limit", "offset", "fields", "order"])],
        "Returns tasks as JSON, newest first. Query parameters: framework_id, task_id, limit, offset, \
         fields, order=asc.",
        endpoints::tasks,
    );
    add(
        cx,
        READONLY,
        &["roles", "roles.json"],
        &[get_json("RoleList")],
        "Returns the roles as JSON.",
        endpoints::roles,
    );
    add(
        cx,
        READONLY,
        &["roles/explain"],
        &[get_json("RoleExplanation").required_query(&["role"])],
        "Explains why a role is not receiving offers, as JSON. Required query parameter: role.",
        explanation::endpoint,
    );
    add(
        cx,
        READONLY,
        &["flags"],
        &[get_json("Flags")],
        "Returns this master's flags as JSON.",
        endpoints::flags,
    );
    add(cx, OPEN, &["health"], &[GET], "Returns 200 OK if the master is healthy.", endpoints::health);
    add(
        cx,
        OPEN,
        &[mesos_coordination::LEADER_ROUTE],
        &[get_json("Leader")],
        "Returns the ID and PID of this master, and the PID of the leader, as JSON.",
        connectivity::leader,
    );
    add(
        cx,
        READONLY,
        &["connection-failures"],
        &[get_json("ConnectionFailures")],
        "Returns the agents and drivers that the master cannot connect to, as JSON.",
        connectivity::failures,
    );
    install_changes(cx);
}

fn install_web_ui(cx: &mut Context<MasterProcess>, has_web_login: bool) {
    let pages = if has_web_login { BEFORE_LOGIN } else { OPEN };
    add(cx, pages, &[""], UNDESCRIBED, "Serves the web UI.", webui::index);
    add(cx, pages, &["static"], UNDESCRIBED, "Serves the static assets of the web UI.", webui::asset);
    add(
        cx,
        READONLY,
        &["agents"],
        UNDESCRIBED,
        "Proxies GET requests for agents/AGENT/... to the agent with ID AGENT, for example .../state and \
         .../files/read.",
        webui::proxy,
    );
    add(
        cx,
        pages,
        &["redirect"],
        &[GET.status(307)],
        "Redirects to the leading master.",
        endpoints::redirect,
    );
    let help =
        "Names the OIDC provider of the web UI (GET), or exchanges a code or refresh token with it (POST).";
    add(cx, pages, &["login"], UNDESCRIBED, help, login::endpoint);
    let help = "Returns the client's principal, and what the web UI may show it.";
    add(cx, READONLY, &["viewer"], UNDESCRIBED, help, viewer::endpoint);
    let help = "Relays the web UI's GET requests for job-reads/ADDRESS/... to a trusted job server.";
    add(cx, READONLY, &["job-reads"], UNDESCRIBED, help, job_proxy::read);
    let help =
        "Relays the web UI's POST requests for job-actions/ADDRESS/JOB/ACTION to a trusted job server.";
    add(cx, READWRITE, &["job-actions"], UNDESCRIBED, help, job_proxy::act);
    add(
        cx,
        READONLY,
        &["memory-usage"],
        &[get_json("MemoryUsage").required_query(&["framework_id"]).query(&["prefix"])],
        "Returns the memory that the executors of a framework use, as JSON. Query parameters: framework_id, and \
         prefix, of the task IDs.",
        memory::endpoint,
    );
    add(
        cx,
        READONLY,
        &["job-servers"],
        &[get_json("JobServers")],
        "Returns the job servers as JSON.",
        job_servers::list,
    );
    add(
        cx,
        READONLY,
        &["drain-verdict"],
        &[get_json("DrainVerdicts").required_query(&["agent"])],
        "Returns the services that a drain of an agent would interrupt, according to the job servers.",
        drain_verdict::endpoint,
    );
}

fn install_changes(cx: &mut Context<MasterProcess>) {
    add(cx, READWRITE, &["log-levels"], levels::OPERATIONS, levels::HELP, endpoints::log_levels);
    add(
        cx,
        READWRITE,
        &["teardown"],
        &[post_form("TeardownForm")],
        "Tears down the framework given by frameworkId (POST).",
        changes::teardown,
    );
    add(
        cx,
        READWRITE,
        &["reserve"],
        &[post_form("ResourcesForm").status(202)],
        "Reserves resources on the agent given by slaveId (POST).",
        changes::reserve,
    );
    add(
        cx,
        READWRITE,
        &["unreserve"],
        &[post_form("ResourcesForm").status(202)],
        "Unreserves resources on the agent given by slaveId (POST).",
        changes::unreserve,
    );
    add(
        cx,
        READWRITE,
        &["create-volumes"],
        &[post_form("VolumesForm").status(202)],
        "Creates persistent volumes on the agent given by slaveId (POST).",
        changes::create_volumes,
    );
    add(
        cx,
        READWRITE,
        &["destroy-volumes"],
        &[post_form("VolumesForm").status(202)],
        "Destroys persistent volumes on the agent given by slaveId (POST).",
        changes::destroy_volumes,
    );
    add(
        cx,
        READWRITE,
        &["machine/down"],
        &[post_json("Machines")],
        "Takes machines down for maintenance (POST).",
        changes::machine_down,
    );
    add(
        cx,
        READWRITE,
        &["machine/up"],
        &[post_json("Machines")],
        "Brings machines back up after maintenance (POST).",
        changes::machine_up,
    );
    add(
        cx,
        READWRITE,
        &["maintenance/schedule"],
        &[get_json("MaintenanceSchedule"), post_json("MaintenanceSchedule")],
        "Returns the maintenance schedule as JSON (GET), or replaces it (POST).",
        changes::maintenance_schedule,
    );
    add(
        cx,
        READONLY,
        &["maintenance/status"],
        &[get_json("MaintenanceStatus")],
        "Returns the machines that are draining or down as JSON.",
        changes::maintenance_status,
    );
    add(
        cx,
        READWRITE,
        &["quota"],
        &[get_json("QuotaStatus"), post_json("QuotaRequest")],
        "Returns all quotas as JSON (GET), or sets a role's quota (POST). Use quota/ROLE to read (GET) or \
         remove (DELETE) the quota of one role.",
        endpoints::roles::quota,
    );
    add(
        cx,
        READWRITE,
        &["weights"],
        &[get_json("Weights"), Operation::new("PUT").accepts(JSON, "Weights")],
        "Returns all role weights as JSON (GET), or updates the weights of the given roles (PUT). Use \
         weights/ROLE to read the weight of one role.",
        endpoints::roles::weights,
    );
}

/// Serves `paths` with an asynchronous handler, subject to the authentication of `realm`.
fn add<H, F>(
    cx: &mut Context<MasterProcess>,
    realm: &str,
    paths: &[&str],
    operations: &[Operation],
    help: &'static str,
    handler: H,
) where
    H: Fn(Pid<MasterProcess>, Request) -> F + Copy + Send + Sync + 'static,
    F: Future<Output = Result<Response, Rejection>> + Send + 'static,
{
    for path in paths {
        let master = cx.pid();
        let route = Route::new(path).help(help).operations(operations);
        let route = if realm == OPEN { route } else { route.realm(realm) };
        cx.serve_with(route, move |request| {
            requests::logged(request, |request| {
                let response = handler(master.clone(), request);
                Reply::later(async move { response.await.unwrap_or_else(|rejection| rejection) })
            })
        });
    }
}
