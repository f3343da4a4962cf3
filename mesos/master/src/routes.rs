//! The master's HTTP routes.

use std::future::Future;

use libprocess::http::{Reply, Request, Response, Route};
use libprocess::{Context, Pid};
use mesos_daemon::logging::levels;
use mesos_daemon::requests;

use crate::access::{READONLY, READWRITE, SCHEDULER};
use crate::endpoints::changes;
use crate::extension::explanation;
use crate::gate::Refused;
use crate::process::MasterProcess;
use crate::{endpoints, extension, operator_api, scheduler_api, webui};

/// In no realm: for everybody.
const OPEN: &str = "";

/// Sets all routes up. None of them needs a turn of the master for longer than it takes to hand
/// over a call or a view.
pub(crate) fn install(cx: &mut Context<MasterProcess>) {
    add(cx, OPEN, &[""], "The web page.", webui::index);
    add(cx, OPEN, &["static"], "What the web page is made of.", webui::asset);
    add(
        cx,
        READONLY,
        &["agents"],
        "What the agent AGENT answers to GET of agents/AGENT/..., such as .../state and .../files/read.",
        webui::through,
    );
    add(cx, READWRITE, &["api/v1"], "Calls of operators (POST).", operator_api::call);
    add(cx, READWRITE, &["api/ext/v1"], "Calls beyond those of Mesos (POST).", extension::call);
    add(cx, SCHEDULER, &["api/v1/scheduler"], "Calls of schedulers (POST).", scheduler_api::call);
    add(cx, READONLY, &["state", "state.json"], "All there is, as JSON.", endpoints::state);
    add(
        cx,
        READONLY,
        &["state-summary"],
        "Agents and frameworks with numbers of tasks, as JSON.",
        endpoints::summary,
    );
    add(
        cx,
        READONLY,
        &["slaves"],
        "The agents, as JSON; slave_id, limit, offset and fields select.",
        endpoints::agents,
    );
    add(
        cx,
        READONLY,
        &["frameworks"],
        "The frameworks, as JSON; framework_id, limit, offset and fields select.",
        endpoints::frameworks,
    );
    add(
        cx,
        READONLY,
        &["tasks", "tasks.json"],
        "Tasks by time, as JSON; limit, offset, fields, order=asc, framework_id and task_id select.",
        endpoints::tasks,
    );
    add(cx, READONLY, &["roles", "roles.json"], "The roles, as JSON.", endpoints::roles);
    add(
        cx,
        READONLY,
        &["roles/explain"],
        "Why a role gets nothing now, as JSON; role names it.",
        explanation::endpoint,
    );
    add(cx, READONLY, &["flags"], "The flags of this master, as JSON.", endpoints::flags);
    add(cx, OPEN, &["health"], "200 if the master is healthy.", endpoints::health);
    add(cx, OPEN, &["redirect"], "Redirects to the leading master.", endpoints::redirect);
    install_changes(cx);
}

fn install_changes(cx: &mut Context<MasterProcess>) {
    add(cx, READWRITE, &["log-levels"], levels::HELP, endpoints::log_levels);
    add(cx, READWRITE, &["teardown"], "Tears the framework frameworkId down (POST).", changes::teardown);
    add(cx, READWRITE, &["reserve"], "Reserves resources of the agent slaveId (POST).", changes::reserve);
    add(
        cx,
        READWRITE,
        &["unreserve"],
        "Takes reservations on the agent slaveId back (POST).",
        changes::unreserve,
    );
    add(
        cx,
        READWRITE,
        &["create-volumes"],
        "Creates volumes on the agent slaveId (POST).",
        changes::create_volumes,
    );
    add(
        cx,
        READWRITE,
        &["destroy-volumes"],
        "Destroys volumes on the agent slaveId (POST).",
        changes::destroy_volumes,
    );
    add(
        cx,
        READWRITE,
        &["machine/down"],
        "Takes machines down for maintenance (POST).",
        changes::machine_down,
    );
    add(cx, READWRITE, &["machine/up"], "Brings machines up after maintenance (POST).", changes::machine_up);
    add(
        cx,
        READWRITE,
        &["maintenance/schedule"],
        "The maintenance schedule, as JSON; POST replaces it.",
        changes::maintenance_schedule,
    );
    add(
        cx,
        READONLY,
        &["maintenance/status"],
        "The machines that are draining or down, as JSON.",
        changes::maintenance_status,
    );
    add(
        cx,
        READWRITE,
        &["quota"],
        "Quotas, or that of quota/ROLE, as JSON; POST sets one, DELETE of quota/ROLE removes it.",
        endpoints::roles::quota,
    );
    add(
        cx,
        READWRITE,
        &["weights"],
        "Weights of roles, or that of weights/ROLE, as JSON; PUT sets some.",
        endpoints::roles::weights,
    );
}

/// Answers requests to the paths, to those who may get at the realm, with what a future gives.
fn add<H, F>(cx: &mut Context<MasterProcess>, realm: &str, paths: &[&str], help: &'static str, handler: H)
where
    H: Fn(Pid<MasterProcess>, Request) -> F + Copy + Send + Sync + 'static,
    F: Future<Output = Result<Response, Refused>> + Send + 'static,
{
    for path in paths {
        let master = cx.pid();
        let route = Route::new(path).help(help);
        let route = if realm == OPEN { route } else { route.realm(realm) };
        cx.serve_with(route, move |request| {
            requests::logged(request, |request| {
                let answer = handler(master.clone(), request);
                Reply::later(async move { answer.await.unwrap_or_else(|refused| refused) })
            })
        });
    }
}
