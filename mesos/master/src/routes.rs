//! The master's HTTP routes.

use std::future::Future;

use libprocess::http::{Operation, Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_api::media::JSON;
use mesos_daemon::logging::levels;
use mesos_daemon::operations::{GET, get_json, post_form, post_json};
use mesos_daemon::requests;
use mesos_daemon::security::secrets::RESOLVE_ROUTE;

use crate::access::{READONLY, READWRITE, SCHEDULER};
use crate::endpoints::{
    changes, connectivity, drain_lock, drain_verdict, job_proxy, job_servers, login, memory, viewer,
};
use crate::extension::{explanation, secrets};
use crate::gate::Rejection;
use crate::process::MasterProcess;
use crate::{endpoints, extension, operator_api, scheduler_api, webui};

/// The realm of the routes that a browser needs for its login at an OIDC provider. They are public over TLS.
const BEFORE_LOGIN: &str = "mesos-master-public";

/// Installs all routes. Handlers occupy the master actor only long enough to submit a call or take a view.
pub(crate) fn install(cx: &mut Context<MasterProcess>, has_web_login: bool) {
    install_web_ui(cx, has_web_login);
    install_web_ui_data(cx);
    install_operator_apis(cx);
    install_agent_apis(cx);
    install_scheduler_apis(cx);
    install_cluster_state(cx);
    install_master_status(cx);
    install_resource_changes(cx);
    install_maintenance(cx);
    install_role_settings(cx);
}

fn install_web_ui(cx: &mut Context<MasterProcess>, has_web_login: bool) {
    if has_web_login {
        mesos_daemon::security::oidc::admit_before_login(cx.node(), BEFORE_LOGIN);
    }
    let page =
        |path: &str| if has_web_login { Route::new(path).realm(BEFORE_LOGIN) } else { Route::new(path) };

    let route = page("").help("Serves the web UI.");
    serve(cx, route, webui::index);

    let route = page("static").help("Serves the static assets of the web UI.");
    serve(cx, route, webui::asset);

    let help = "Proxies GET requests for agents/AGENT/... to the agent with ID AGENT, for example \
                .../state and .../files/read.";
    let route = read_only("agents").help(help);
    serve(cx, route, webui::proxy);

    let route = page("redirect").operations(&[GET.status(307)]).help("Redirects to the leading master.");
    serve(cx, route, endpoints::redirect);

    let help = "Names the OIDC provider of the web UI (GET), or exchanges a code or refresh token with it \
                (POST).";
    let route = page("login").help(help);
    serve(cx, route, login::endpoint);
}

fn install_web_ui_data(cx: &mut Context<MasterProcess>) {
    let route = read_only("viewer").help("Returns the client's principal, and what the web UI may show it.");
    serve(cx, route, viewer::endpoint);

    let route = read_only("job-reads")
        .help("Relays the web UI's GET requests for job-reads/ADDRESS/... to a trusted job server.");
    serve(cx, route, job_proxy::read);

    let help = "Relays the web UI's POST requests for job-actions/ADDRESS/JOB/ACTION to a trusted job \
                server.";
    let route = read_write("job-actions").help(help);
    serve(cx, route, job_proxy::act);

    let help = "Returns the memory that the executors of a framework use, as JSON. Query parameters: \
                framework_id, and prefix, of the task IDs.";
    let route = read_only("memory-usage")
        .operations(&[get_json("MemoryUsage").required_query(&["framework_id"]).query(&["prefix"])])
        .help(help);
    serve(cx, route, memory::endpoint);

    let route = read_only("job-servers")
        .operations(&[get_json("JobServers")])
        .help("Returns the job servers as JSON.");
    serve(cx, route, job_servers::list);

    let help = "Returns the services that a drain of an agent would interrupt, according to the job servers.";
    let route = read_only("drain-verdict")
        .operations(&[get_json("DrainVerdicts").required_query(&["agent"])])
        .help(help);
    serve(cx, route, drain_verdict::endpoint);

    let help = "Takes the lock of the drain checks for up to a minute (POST), and returns its token, or null if \
                it is held. Query parameter: release, a token to give back.";
    let route = read_write("drain-lock").help(help);
    serve(cx, route, drain_lock::endpoint);
}

fn install_operator_apis(cx: &mut Context<MasterProcess>) {
    let route = read_write("api/v1").help("Handles calls to the v1 operator API (POST).");
    serve(cx, route, operator_api::call);

    let route = read_write("api/ext/v1")
        .help("Handles calls to the extension API, which is not part of Apache Mesos (POST).");
    serve(cx, route, extension::call);

    let route =
        read_write("api/ext/v1/storage").help("Handles calls about the owners of CSI volumes (POST).");
    serve(cx, route, extension::storage::call);

    let route = read_write("api/ext/v1/secrets").help("Handles calls to the secret store (POST).");
    serve(cx, route, secrets::call);
}

fn install_agent_apis(cx: &mut Context<MasterProcess>) {
    let route = Route::new(RESOLVE_ROUTE).help("Gives an agent a task's secret (POST).");
    serve(cx, route, secrets::resolve);

    let route = Route::new(mesos_discovery::SOURCES_ROUTE)
        .help("Lists the job servers whose DNS records agents serve.");
    serve(cx, route, job_servers::sources);
}

fn install_scheduler_apis(cx: &mut Context<MasterProcess>) {
    let route = scheduler("api/v1/scheduler").help("Handles calls to the v1 scheduler API (POST).");
    serve(cx, route, scheduler_api::call);

    let help = "Returns the agents with their persistent volumes, and the caller's frameworks with their \
                tasks. Query parameters: name, of the frameworks, and tasks, which is full or ids.";
    let route = scheduler("api/ext/v1/scheduler/inventory").help(help);
    serve(cx, route, extension::inventory::endpoint);

    let help = "Returns the state, the release and the features of each agent, including the absent ones.";
    let route = scheduler("api/ext/v1/scheduler/agents").help(help);
    serve(cx, route, extension::directory::endpoint);
}

fn install_cluster_state(cx: &mut Context<MasterProcess>) {
    for path in ["state", "state.json"] {
        let route = read_only(path)
            .operations(&[get_json("MasterState")])
            .help("Returns the full cluster state as JSON.");
        serve(cx, route, endpoints::state);
    }

    let route = read_only("state-summary")
        .operations(&[get_json("StateSummary")])
        .help("Returns a summary of agents and frameworks, with task counts, as JSON.");
    serve(cx, route, endpoints::summary);

    let route = read_only("slaves")
        .operations(&[get_json("AgentList").query(&["slave_id", "limit", "offset", "fields"])])
        .help("Returns the agents as JSON. Query parameters: slave_id, limit, offset, fields.");
    serve(cx, route, endpoints::agents);

    let route = read_only("frameworks")
        .operations(&[get_json("FrameworkList").query(&["framework_id", "limit", "offset", "fields"])])
        .help("Returns the frameworks as JSON. Query parameters: framework_id, limit, offset, fields.");
    serve(cx, route, endpoints::frameworks);

    for path in ["tasks", "tasks.json"] {
        let help = "Returns tasks as JSON, newest first. Query parameters: framework_id, task_id, limit, \
                    offset, fields, order=asc.";
        let route = read_only(path)
            .operations(&[get_json("TaskList").query(&[
                "framework_id",
                "task_id",
                "limit",
                "offset",
                "fields",
                "order",
            ])])
            .help(help);
        serve(cx, route, endpoints::tasks);
    }

    for path in ["roles", "roles.json"] {
        let route = read_only(path).operations(&[get_json("RoleList")]).help("Returns the roles as JSON.");
        serve(cx, route, endpoints::roles);
    }

    let route = read_only("roles/explain")
        .operations(&[get_json("RoleExplanation").required_query(&["role"])])
        .help("Explains why a role is not receiving offers, as JSON. Required query parameter: role.");
    serve(cx, route, explanation::endpoint);
}

fn install_master_status(cx: &mut Context<MasterProcess>) {
    let route =
        read_only("flags").operations(&[get_json("Flags")]).help("Returns this master's flags as JSON.");
    serve(cx, route, endpoints::flags);

    let route = Route::new("health").operations(&[GET]).help("Returns 200 OK if the master is healthy.");
    serve(cx, route, endpoints::health);

    let route = Route::new(mesos_coordination::LEADER_ROUTE)
        .operations(&[get_json("Leader")])
        .help("Returns the ID and PID of this master, and the PID of the leader, as JSON.");
    serve(cx, route, connectivity::leader);

    let route = read_only("agent-conditions")
        .operations(&[get_json("AgentConditions")])
        .help("Returns the agents that report a condition, such as a full disk, as JSON.");
    serve(cx, route, extension::conditions::endpoint);

    let route = read_only("connection-failures")
        .operations(&[get_json("ConnectionFailures")])
        .help("Returns the agents and drivers that the master cannot connect to, as JSON.");
    serve(cx, route, connectivity::failures);

    let route = read_write("log-levels").operations(levels::OPERATIONS).help(levels::HELP);
    serve(cx, route, endpoints::log_levels);
}

fn install_resource_changes(cx: &mut Context<MasterProcess>) {
    let route = read_write("teardown")
        .operations(&[post_form("TeardownForm")])
        .help("Tears down the framework given by frameworkId (POST).");
    serve(cx, route, changes::teardown);

    let route = read_write("reserve")
        .operations(&[post_form("ResourcesForm").status(202)])
        .help("Reserves resources on the agent given by slaveId (POST).");
    serve(cx, route, changes::reserve);

    let route = read_write("unreserve")
        .operations(&[post_form("ResourcesForm").status(202)])
        .help("Unreserves resources on the agent given by slaveId (POST).");
    serve(cx, route, changes::unreserve);

    let route = read_write("create-volumes")
        .operations(&[post_form("VolumesForm").status(202)])
        .help("Creates persistent volumes on the agent given by slaveId (POST).");
    serve(cx, route, changes::create_volumes);

    let route = read_write("destroy-volumes")
        .operations(&[post_form("VolumesForm").status(202)])
        .help("Destroys persistent volumes on the agent given by slaveId (POST).");
    serve(cx, route, changes::destroy_volumes);
}

fn install_maintenance(cx: &mut Context<MasterProcess>) {
    let route = read_write("machine/down")
        .operations(&[post_json("Machines")])
        .help("Takes machines down for maintenance (POST).");
    serve(cx, route, changes::machine_down);

    let route = read_write("machine/up")
        .operations(&[post_json("Machines")])
        .help("Brings machines back up after maintenance (POST).");
    serve(cx, route, changes::machine_up);

    let route = read_write("maintenance/schedule")
        .operations(&[get_json("MaintenanceSchedule"), post_json("MaintenanceSchedule")])
        .help("Returns the maintenance schedule as JSON (GET), or replaces it (POST).");
    serve(cx, route, changes::maintenance_schedule);

    let route = read_only("maintenance/status")
        .operations(&[get_json("MaintenanceStatus")])
        .help("Returns the machines that are draining or down as JSON.");
    serve(cx, route, changes::maintenance_status);
}

fn install_role_settings(cx: &mut Context<MasterProcess>) {
    let help = "Returns all quotas as JSON (GET), or sets a role's quota (POST). Use quota/ROLE to read \
                (GET) or remove (DELETE) the quota of one role.";
    let route =
        read_write("quota").operations(&[get_json("QuotaStatus"), post_json("QuotaRequest")]).help(help);
    serve(cx, route, endpoints::roles::quota);

    let help = "Returns all role weights as JSON (GET), or updates the weights of the given roles (PUT). \
                Use weights/ROLE to read the weight of one role.";
    let route = read_write("weights")
        .operations(&[get_json("Weights"), Operation::new("PUT").accepts(JSON, "Weights")])
        .help(help);
    serve(cx, route, endpoints::roles::weights);
}

fn read_only(path: &str) -> Route {
    Route::new(path).realm(READONLY)
}

fn read_write(path: &str) -> Route {
    Route::new(path).realm(READWRITE)
}

fn scheduler(path: &str) -> Route {
    Route::new(path).realm(SCHEDULER)
}

/// Serves a route with an asynchronous handler. A route without a realm does not require authentication.
fn serve<H, F>(cx: &mut Context<MasterProcess>, route: Route, handler: H)
where
    H: Fn(Pid<MasterProcess>, Request) -> F + Send + Sync + 'static,
    F: Future<Output = Result<Response, Rejection>> + Send + 'static,
{
    let master = cx.pid();
    cx.serve_with(route.cancel_on_disconnect(), move |request| {
        requests::logged(request, |request| {
            let response = handler(master.clone(), request);
            Reply::later(async move { response.await.unwrap_or_else(|rejection| rejection) })
        })
    });
}
