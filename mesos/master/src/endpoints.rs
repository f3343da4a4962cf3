//! The HTTP endpoints that predate the v1 API.

pub(crate) mod changes;
pub(crate) mod connectivity;
pub(crate) mod drain_lock;
pub(crate) mod drain_verdict;
pub(crate) mod job_proxy;
pub(crate) mod job_servers;
pub(crate) mod login;
pub(crate) mod memory;
pub(crate) mod roles;
pub(crate) mod viewer;

pub(crate) use job_servers::principals as job_server_principals;
use std::sync::Arc;

use libprocess::Pid;
use libprocess::http::{Method, Request, Response, StatusCode, header};
use mesos_access::{Action, Object};
use mesos_api::media::JSON;

use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::{MASTER_ID, MasterProcess};
use crate::renderer::DocumentKind;
use crate::state_json::{self, Agents, Order, Roles, Selection, Tasks};
use crate::view::View;

/// The default limit on the number of tasks returned by `/tasks`.
const TASKS_MAX: usize = 100;

pub(crate) async fn state(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let flags = gate::approvers(&master, &request, &[Action::ViewFlags]).await?;
    let with_flags = flags.allow(Action::ViewFlags, Object::any);
    cached_response(master, request, DocumentKind::State { with_flags }).await
}

pub(crate) async fn summary(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    cached_response(master, request, DocumentKind::Summary).await
}

pub(crate) async fn agents(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    uncached_response(master, request, |request, view, visibility| {
        let selection = Selection::of(&request.query, None)?;
        Ok(state_json::to_vec(&Agents { view, visibility, only: request.query.get("slave_id"), selection }))
    })
    .await
}

pub(crate) async fn frameworks(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    uncached_response(master, request, |request, view, visibility| {
        let selection = Selection::of(&request.query, None)?;
        Ok(state_json::frameworks_document(view, visibility, request.query.get("framework_id"), &selection))
    })
    .await
}

pub(crate) async fn tasks(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    uncached_response(master, request, |request, view, visibility| {
        let query = &request.query;
        Ok(state_json::to_vec(&Tasks {
            view,
            visibility,
            framework: query.get("framework_id"),
            task: query.get("task_id"),
            order: match query.get("order") {
                Some("asc") => Order::Ascending,
                None | Some("" | "des" | "desc") => Order::Descending,
                Some(_) => return Err("Invalid 'order': expected asc or desc".to_owned()),
            },
            selection: Selection::of(query, Some(TASKS_MAX))?,
        }))
    })
    .await
}

pub(crate) async fn roles(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    uncached_response(master, request, |_, view, visibility| {
        Ok(state_json::to_vec(&Roles::new(view, visibility)))
    })
    .await
}

/// Responds with a frequently requested, cacheable document.
async fn cached_response(
    master: Pid<MasterProcess>,
    request: Request,
    page: DocumentKind,
) -> Result<Response, Rejection> {
    let ReadRequest { view, visibility, tag } = ReadRequest::admit(&master, &request, Some(page)).await?;
    let document = gate::render(&request, view, visibility, page).await?;
    let response = match request.query.get("jsonp") {
        None => document.response(JSON),
        // The JSONP wrapper makes this a different document, which is not cached.
        callback => Response::jsonp(document.parts().concat(), callback),
    };
    Ok(tagged(response, tag))
}

/// Responds with a document rendered for this request only, or with 400 if the query is invalid.
async fn uncached_response(
    master: Pid<MasterProcess>,
    request: Request,
    document: impl FnOnce(&Request, &View, &Visibility) -> Result<Vec<u8>, String> + Send + 'static,
) -> Result<Response, Rejection> {
    let ReadRequest { view, visibility, tag } = ReadRequest::admit(&master, &request, None).await?;
    let renderer = view.identity.renderer.clone();
    let work = move || match document(&request, &view.restricted(&visibility), &visibility) {
        Ok(json) => tagged(Response::jsonp(json, request.query.get("jsonp")), tag),
        Err(problem) => Response::bad_request(problem),
    };
    gate::work(&renderer, work).await
}

/// An admitted read request: the view and the client's visibility.
struct ReadRequest {
    view: Arc<View>,
    visibility: Visibility,
    /// The `ETag` of the view. It is set only for clients that may view everything, which all get the same
    /// content.
    tag: Option<String>,
}

impl ReadRequest {
    /// Admits a read request, or fails with `304 Not Modified` if the client's copy is current.
    async fn admit(
        master: &Pid<MasterProcess>,
        request: &Request,
        page: Option<DocumentKind>,
    ) -> Result<Self, Rejection> {
        gate::require_named_principal(request)?;
        let view = gate::view(master).await?;
        gate::require_leader(&view, request)?;
        let visibility = gate::visibility(master, request).await?;
        let kind = if page == Some(DocumentKind::State { with_flags: false }) { "-" } else { "" };
        let tag = visibility
            .is_everything()
            .then(|| format!("W/\"{}-{}{kind}\"", view.identity.info.id, view.version));
        if matches!(request.method, Method::GET | Method::HEAD) && matches_etag(request, tag.as_deref()) {
            return Err(tagged(Response::new(StatusCode::NOT_MODIFIED), tag));
        }
        Ok(Self { view, visibility, tag })
    }
}

/// Returns whether the request's `If-None-Match` header matches `tag`.
fn matches_etag(request: &Request, tag: Option<&str>) -> bool {
    let Some(tag) = tag else { return false };
    let known = request.headers.get_all(header::IF_NONE_MATCH).iter().filter_map(|tags| tags.to_str().ok());
    // `If-None-Match` uses weak comparison (RFC 9110, 13.1.2).
    let is_same = |known: &str| known.trim_start_matches("W/") == tag.trim_start_matches("W/");
    known.flat_map(|tags| tags.split(',')).map(str::trim).any(|known| known == "*" || is_same(known))
}

fn tagged(response: Response, tag: Option<String>) -> Response {
    match tag {
        // Clients must revalidate every time, because any change invalidates the document.
        Some(tag) if !response.status.is_client_error() => {
            response.with_header(header::ETAG, tag).with_header(header::CACHE_CONTROL, "no-cache")
        }
        _ => response,
    }
}

/// Returns this master's own flags, without redirecting to the leader.
pub(crate) async fn flags(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    if request.method != libprocess::http::Method::GET {
        return Err(Response::method_not_allowed(&["GET"], &request.method));
    }
    let approvers = gate::approvers(&master, &request, &[Action::ViewFlags]).await?;
    if !approvers.allow(Action::ViewFlags, Object::any) {
        return Err(Response::forbidden("Not authorized to view the flags"));
    }
    let view = gate::view(&master).await?;
    let json = state_json::to_vec(
        &serde_json::json!({ "flags": mesos_daemon::security::effective_flags(&view.identity.flags) }),
    );
    Ok(Response::jsonp(json, request.query.get("jsonp")))
}

/// Reads or sets this master's own log levels, without redirecting to the leader.
pub(crate) async fn log_levels(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let (node, authorizer) =
        gate::ask(&master, |master, cx| (cx.node().clone(), Arc::clone(&master.authorizer))).await?;
    mesos_daemon::logging::levels::handle(&node, &*authorizer, &request).await
}

/// Returns `200 OK`: a master that responds is healthy.
pub(crate) async fn health(_master: Pid<MasterProcess>, _request: Request) -> Result<Response, Rejection> {
    Ok(Response::ok())
}

/// Redirects to the leader. The URL has no scheme, so the client keeps its own.
pub(crate) async fn redirect(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let path = if request.process == MASTER_ID { request.rest.as_str() } else { request.path.as_str() };
    // Redirecting a subpath would send a client that follows redirects into a loop.
    if path != "/redirect" {
        return Err(Response::not_found());
    }
    let view = gate::view(&master).await?;
    let leader = view.leader().ok_or_else(gate::no_leader)?;
    Ok(Response::temporary_redirect(&gate::base(leader)))
}
