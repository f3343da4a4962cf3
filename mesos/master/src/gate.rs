//! Checks and helpers shared by all HTTP handlers.

use std::sync::Arc;

use libprocess::http::header::HeaderValue;
use libprocess::http::{Method, Request, Response, accepts_encoding};
use libprocess::{Context, Future, FutureError, Pid};
use mesos_access::{Action, Subject};
use mesos_api::v1::MasterInfo;
use mesos_auth::{Approvers, subject_of};
use mesos_daemon::endpoint;

use crate::authorization::{VIEW, Visibility};
use crate::document::Document;
use crate::process::{MASTER_ID, MasterProcess, NOT_RECOVERED};
use crate::renderer::{DocumentKind, RenderRequest, StateRenderer};
use crate::view::View;

/// The response with which a handler rejects a request.
pub(crate) type Rejection = Response;

/// Runs `f` in the master actor. Fails with `503 Service Unavailable` if the actor has terminated.
pub(crate) async fn ask<T: Send + 'static>(
    master: &Pid<MasterProcess>,
    f: impl FnOnce(&mut MasterProcess, &mut Context<MasterProcess>) -> T + Send + 'static,
) -> Result<T, Rejection> {
    master.ask(f).await.map_err(|_| shutting_down())
}

fn shutting_down() -> Response {
    Response::service_unavailable("The master is shutting down")
}

/// Returns the current view of the master.
pub(crate) async fn view(master: &Pid<MasterProcess>) -> Result<Arc<View>, Rejection> {
    ask(master, |master, _cx| master.view()).await
}

/// Runs the initial checks of the v1 APIs in the same order as Mesos: the principal has a name, this master
/// is the leader and has recovered, and the method is `POST`.
pub(crate) async fn enter(master: &Pid<MasterProcess>, request: &Request) -> Result<Arc<View>, Rejection> {
    let view = enter_by_any_method(master, request).await?;
    require_post(request)?;
    Ok(view)
}

/// Like [`enter`], but without the method check, for endpoints that dispatch on the method.
pub(crate) async fn enter_by_any_method(
    master: &Pid<MasterProcess>,
    request: &Request,
) -> Result<Arc<View>, Rejection> {
    let view = view(master).await?;
    check_admission(&view, request)?;
    Ok(view)
}

/// Runs the checks of [`enter_by_any_method`] against an existing view.
pub(crate) fn check_admission(view: &View, request: &Request) -> Result<(), Rejection> {
    require_named_principal(request)?;
    require_leader(view, request)?;
    is_recovered(view)
}

/// Rejects principals that have only claims, which the master does not support.
pub(crate) fn require_named_principal(request: &Request) -> Result<(), Rejection> {
    if request.principal.as_ref().is_none_or(|principal| principal.value.is_some()) {
        return Ok(());
    }
    Err(Response::forbidden(
        "The request's authenticated principal contains claims, but no value string. The master currently \
         requires that principals have a value",
    ))
}

/// Redirects the client to the leader unless this master is the leader.
pub(crate) fn require_leader(view: &View, request: &Request) -> Result<(), Rejection> {
    match view.leader() {
        Some(_) if view.is_leader() => Ok(()),
        Some(leader) => Err(redirect(leader, request)),
        None => Err(no_leader()),
    }
}

/// Rejects the request until the registry has been recovered.
pub(crate) fn is_recovered(view: &View) -> Result<(), Rejection> {
    if view.is_recovered() { Ok(()) } else { Err(Response::service_unavailable(NOT_RECOVERED)) }
}

/// Rejects any method other than `POST`.
pub(crate) fn require_post(request: &Request) -> Result<(), Rejection> {
    if request.method == Method::POST {
        return Ok(());
    }
    Err(Response::method_not_allowed(&["POST"], &request.method))
}

/// Rejects any method other than `GET` and `HEAD`.
pub(crate) fn require_get(request: &Request) -> Result<(), Rejection> {
    if matches!(request.method, Method::GET | Method::HEAD) {
        return Ok(());
    }
    Err(Response::method_not_allowed(&["GET", "HEAD"], &request.method))
}

/// Returns the client's approvers for `actions`.
pub(crate) async fn approvers(
    master: &Pid<MasterProcess>,
    request: &Request,
    actions: &'static [Action],
) -> Result<Approvers, Rejection> {
    approvers_of(master, subject(request), actions).await
}

/// Returns a subject's approvers for `actions`.
pub(crate) async fn approvers_of(
    master: &Pid<MasterProcess>,
    subject: Subject,
    actions: &'static [Action],
) -> Result<Approvers, Rejection> {
    let asked =
        ask(master, move |master, _cx| Approvers::ask(&*master.authorizer, &subject, actions)).await?;
    asked
        .await
        .map_err(|error| Response::internal_server_error(format!("failed to authorize the request: {error}")))
}

/// Checks that the client may read the metrics.
pub(crate) async fn authorize_metrics(
    master: &Pid<MasterProcess>,
    request: &Request,
) -> Result<(), Rejection> {
    let authorizer = ask(master, |master, _cx| Arc::clone(&master.authorizer)).await?;
    endpoint::authorize(&*authorizer, request, endpoint::METRICS).await
}

/// Returns the client's visibility.
pub(crate) async fn visibility(
    master: &Pid<MasterProcess>,
    request: &Request,
) -> Result<Visibility, Rejection> {
    Ok(Visibility::new(approvers(master, request, VIEW).await?))
}

/// Renders a cacheable document, filtered by the client's visibility.
pub(crate) async fn render(
    request: &Request,
    view: Arc<View>,
    visibility: Visibility,
    kind: DocumentKind,
) -> Result<Document, Rejection> {
    // A JSONP response needs the uncompressed text.
    let compressed = request.method != Method::HEAD
        && request.query.get("jsonp").is_none()
        && accepts_encoding(&request.headers, "gzip");
    let renderer = view.identity.renderer.clone();
    let render_request = RenderRequest { kind, compressed, view, visibility };
    let mut rendered = DiscardOnDrop(renderer.ask_future(|renderer, cx| renderer.render(cx, render_request)));
    (&mut rendered.0).await.map_err(|error| match error {
        FutureError::Failed(reason) => Response::internal_server_error(reason.to_string()),
        _ => shutting_down(),
    })
}

/// A future that is discarded on drop, which cancels rendering when the client disconnects.
struct DiscardOnDrop<T>(Future<T>);

impl<T> Drop for DiscardOnDrop<T> {
    fn drop(&mut self) {
        self.0.discard();
    }
}

/// Runs slow work, such as a scan of all tasks in a large cluster, at low CPU priority.
pub(crate) async fn work(
    renderer: &Pid<StateRenderer>,
    work: impl FnOnce() -> Response + Send + 'static,
) -> Result<Response, Rejection> {
    let done = crate::renderer::work(renderer, crate::renderer::QueuePosition::Back, work);
    done.await.map_err(|_| Response::internal_server_error("failed to build the response"))
}

/// Returns the subject that sent the request.
pub(crate) fn subject(request: &Request) -> Subject {
    subject_of(request.principal.as_ref())
}

/// Returns a redirect to the same path and query on the leader. The URL has no scheme, so the client keeps
/// its own.
pub(crate) fn redirect(leader: &MasterInfo, request: &Request) -> Response {
    let path = if request.process == MASTER_ID {
        request.path.clone()
    } else {
        // The node delegated this path to the master, so add the master's prefix.
        format!("/{MASTER_ID}{}", request.path)
    };
    let target = mesos_daemon::requests::target(&path, request);
    let mut response = Response::temporary_redirect(&format!("{}{target}", base(leader)));
    // For clients that cannot resolve the leader's hostname.
    if let Ok(pid) = HeaderValue::from_str(leader.pid()) {
        response.headers.insert(mesos_coordination::LEADER_HEADER, pid);
    }
    response
}

/// Returns the `//host:port` prefix of a master's URLs.
pub(crate) fn base(leader: &MasterInfo) -> String {
    let host = leader
        .hostname
        .clone()
        .unwrap_or_else(|| leader.address.as_ref().and_then(|a| a.ip.clone()).unwrap_or_default());
    match host.parse::<std::net::Ipv6Addr>() {
        Ok(_) => format!("//[{host}]:{}", leader.port),
        Err(_) => format!("//{host}:{}", leader.port),
    }
}

/// Returns the response for when this master knows of no leader.
pub(crate) fn no_leader() -> Response {
    Response::service_unavailable("No leader elected")
}

#[cfg(test)]
mod tests {
    use libprocess::http::Principal;

    use super::*;

    fn leader() -> MasterInfo {
        MasterInfo { hostname: Some("m1".into()), port: 5050, ..MasterInfo::default() }
    }

    fn location(request: &Request) -> String {
        redirect(&leader(), request).headers["location"].to_str().unwrap().to_owned()
    }

    #[test]
    fn redirect_keeps_path_and_query() {
        assert_eq!(
            location(&Request::get("/master/state?jsonp=a%20b")),
            "//m1:5050/master/state?jsonp=a%20b"
        );
        assert_eq!(location(&Request::get("/api/v1/scheduler")), "//m1:5050/master/api/v1/scheduler");
    }

    #[test]
    fn principal_needs_a_name() {
        let mut request = Request::get("/state");
        assert!(require_named_principal(&request).is_ok());
        request.principal = Some(Principal::default());
        assert_eq!(require_named_principal(&request).unwrap_err().status, 403);
        request.principal = Some(Principal::new("ops"));
        assert!(require_named_principal(&request).is_ok());
    }

    #[test]
    fn calls_require_post() {
        assert!(require_post(&Request::post("/api/v1", "")).is_ok());
        let rejection = require_post(&Request::get("/api/v1")).unwrap_err();
        assert_eq!((rejection.status.as_u16(), rejection.headers["allow"].to_str().unwrap()), (405, "POST"));
    }
}
