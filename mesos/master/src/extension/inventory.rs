//! The inventory that a scheduler can read with its own credentials.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_cluster::{Framework, TaskDetail};
use mesos_daemon::media;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

/// Returns the agents, and the caller's frameworks with the given name. An anonymous caller gets no more than from
/// `/state`.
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
    let principal = request.principal.as_ref().and_then(|principal| principal.value.clone());
    if principal.is_none() && view.identity.flags.access.authenticate_http_readonly {
        return Err(Response::forbidden(
            "with --authenticate_http_readonly, the inventory also requires --authenticate_http_frameworks",
        ));
    }
    let approvers = gate::approvers(&master, &request, &[Action::RegisterFramework]).await?;
    let visibility = gate::visibility(&master, &request).await?;
    if principal.is_none() && !visibility.is_everything() {
        return Err(Response::forbidden(
            "with ACLs that hide state, the inventory requires --authenticate_http_frameworks",
        ));
    }
    let name = request.query.get("name").map(str::to_owned);
    let renderer = view.identity.renderer.clone();
    let render = move || {
        let is_selected = |framework: &Framework| {
            let is_own = principal.is_none() || framework.info.principal == principal;
            is_own && name.as_ref() == Some(&framework.info.name)
        };
        let has_role = |role: &str| {
            principal.is_none() || approvers.allow(Action::RegisterFramework, || Object::of_value(role))
        };
        media::respond(content_type, &view.snapshot.inventory(&is_selected, &has_role, detail))
    };
    gate::work(&renderer, render).await
}
