//! The inventory that a scheduler can read with its own credentials.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object, Subject};
use mesos_cluster::{Framework, TaskDetail};
use mesos_daemon::media;

use super::scheduler_access::{Caller, authentication_guard};
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::view::View;

/// Returns the agents, and the caller's frameworks with the given name. An anonymous caller without a subscription
/// gets no more than from `/state`.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    if let Some((name, _)) = request.query.iter().find(|(name, _)| *name != "name" && *name != "tasks") {
        return Err(Response::bad_request(format!("unknown query parameter '{name}'")));
    }
    let detail = match request.query.get("tasks") {
        None | Some("full") => TaskDetail::Full,
        Some("ids") => TaskDetail::Ids,
        Some(other) => {
            return Err(Response::bad_request(format!(
                "invalid 'tasks': expected 'full' or 'ids', not '{other}'"
            )));
        }
    };
    let content_type = media::acceptable(&request)?;
    let caller = Caller::identify(&master, &request, guard(&master, &view, &request).await?).await?;
    let subject = match &caller {
        Caller::Subscriber(framework) => Subject::of_framework(framework),
        Caller::Authenticated(_) | Caller::Anyone => gate::subject(&request),
    };
    let approvers = gate::approvers_of(&master, subject, &[Action::RegisterFramework]).await?;
    let name = request.query.get("name").map(str::to_owned);
    let renderer = view.identity.renderer.clone();
    let render = move || {
        let is_selected = |framework: &Framework| {
            name.as_ref() == Some(&framework.info.name) && may_see(&caller, framework)
        };
        let has_role = |role: &str| {
            matches!(caller, Caller::Anyone)
                || approvers.allow(Action::RegisterFramework, || Object::of_value(role))
        };
        media::respond(content_type, &view.snapshot.inventory(&is_selected, &has_role, detail))
    };
    gate::work(&renderer, render).await
}

/// Returns the setting that hides some state from the sender of an anonymous request.
async fn guard(
    master: &Pid<MasterProcess>,
    view: &View,
    request: &Request,
) -> Result<Option<&'static str>, Rejection> {
    if let Some(flag) = authentication_guard(&view.identity.flags) {
        return Ok(Some(flag));
    }
    let visibility = gate::visibility(master, request).await?;
    Ok((!visibility.is_everything()).then_some("ACLs that hide state"))
}

/// A subscriber has not proved its principal, so beside its own framework it sees only an abandoned one with the same
/// name and principal, which the master would let it take over.
fn may_see(caller: &Caller, framework: &Framework) -> bool {
    let is_predecessor = matches!(caller, Caller::Subscriber(own)
        if !framework.is_connected() && framework.info.name == own.name && framework.info.principal == own.principal);
    is_predecessor || caller.owns(&framework.info)
}
