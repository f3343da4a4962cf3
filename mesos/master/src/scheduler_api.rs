//! The v1 scheduler API.

mod ignored_fields;

use std::sync::Arc;

use libprocess::Future;
use libprocess::http::{Request, Response};
use libprocess::{Context, Pid};
use mesos_access::{Action, Object, Subject};
use mesos_api::ext::v1::{SchedulerResponse, scheduler_response};
use mesos_api::media::ContentType;
use mesos_api::v1::OperationStatus;
use mesos_api::v1::scheduler::{Call, call};
use mesos_cluster::OperatorError;
use mesos_cluster::{ConnectionId, FrameworkState, Input, SchedulerPeer, Subscribe, validation};
use mesos_daemon::security::permission;
use mesos_daemon::stream::EventStream;
use tracing::warn;
use uuid::Uuid;

use crate::gate::{self, Rejection};
use crate::operator_actions;
use crate::peers::Subscription;
use crate::process::MasterProcess;

/// The header that ties the calls of a scheduler to its event stream.
pub(crate) const STREAM_ID: &str = "Mesos-Stream-Id";

/// Handles a scheduler call. The first check that fails determines the error response.
pub(crate) async fn call(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    // Decode outside the master actor to avoid delaying its other work. A decoding error is reported only
    // after the leadership checks.
    let call = read(master.node(), &request);
    let warning = call
        .as_ref()
        .ok()
        .and_then(|call| Some((call.framework_id.clone()?, ignored_fields::warning(&request, call)?)));
    let outcome = gate::ask(&master, move |master, cx| {
        gate::check_admission(&master.view(), &request)?;
        gate::require_post(&request)?;
        master
            .handle_scheduler_call(cx, &request, call?)
            .map(|outcome| (outcome, Arc::clone(&master.identity)))
    });
    let (outcome, identity) = outcome.await??;
    let mut response = match outcome {
        Outcome::Ready(response) => response,
        Outcome::Pending(done) => operator_actions::outcome(done).await.map(|()| Response::ok())?,
    };
    // Clients of Mesos expect 202 without a body, and ignore this header.
    if let Some((framework, warning)) = warning {
        warn!(%framework, "{warning}");
        response = response.with_header("Warning", format!("299 - \"{warning}\""));
    }
    Ok(identity.flags.network.keep_connection(response))
}

/// Returns whether the framework on a connection may still use its roles.
async fn may_stay_subscribed(master: Pid<MasterProcess>, connection: ConnectionId) -> bool {
    let asked = master.ask(move |master, _cx| {
        let info = &master.cluster.state().framework(master.cluster.framework_of(connection)?)?.info;
        let subject = Subject::of_framework(info);
        let object = Object::any().with_framework(Arc::clone(info));
        Some(master.authorizer.authorize(&subject, Action::RegisterFramework, object))
    });
    match asked.await {
        Ok(Some(allowed)) => allowed.await.unwrap_or(true),
        _ => true,
    }
}

/// The result of a call that the master has accepted.
enum Outcome {
    Ready(Response),
    Pending(Future<Result<(), OperatorError>>),
}

fn read(node: &libprocess::Node, request: &Request) -> Result<Call, Rejection> {
    let mut call = mesos_daemon::media::decode_call(request)?;
    let subject = match &request.principal {
        Some(principal) => mesos_auth::subject_of(Some(principal)),
        None => crate::security::anonymous_scheduler(node),
    };
    record_groups(&subject, &mut call);
    validation::call::call(&call, principal(request))
        .map_err(|error| Response::bad_request(format!("Failed to validate scheduler::Call: {error}")))?;
    Ok(call)
}

pub(crate) fn record_groups(subject: &Subject, call: &mut Call) {
    let subscribing = call.subscribe.iter_mut().map(|subscribe| &mut subscribe.framework_info);
    let updating = call.update_framework.iter_mut().map(|update| &mut update.framework_info);
    subscribing.chain(updating).for_each(|info| subject.record_groups(info));
}

fn operation_statuses(operation_statuses: Vec<OperationStatus>) -> SchedulerResponse {
    SchedulerResponse::reconcile_operations(scheduler_response::ReconcileOperations { operation_statuses })
}

fn principal(request: &Request) -> Option<&str> {
    request.principal.as_ref()?.value.as_deref()
}

impl MasterProcess {
    fn handle_scheduler_call(
        &mut self,
        cx: &mut Context<Self>,
        request: &Request,
        call: Call,
    ) -> Result<Outcome, Rejection> {
        match (call.r#type(), call.subscribe) {
            (call::Type::Subscribe, Some(subscribe)) => {
                let content_type = mesos_daemon::media::acceptable(request)?;
                if request.headers.contains_key(STREAM_ID) {
                    return Err(Response::bad_request(
                        "Subscribe calls should not include the 'Mesos-Stream-Id' header",
                    ));
                }
                let principal = principal(request).map(str::to_owned);
                Ok(Outcome::Ready(self.subscribe(cx, content_type, subscribe, principal)))
            }
            (_, subscribe) => {
                let call = Call { subscribe, ..call };
                self.scheduler_call(cx, request, call)
            }
        }
    }

    /// Opens an event stream and subscribes the scheduler. The outcome of the subscription is reported on the
    /// stream.
    fn subscribe(
        &mut self,
        cx: &mut Context<Self>,
        content_type: ContentType,
        mut subscribe: call::Subscribe,
        principal: Option<String>,
    ) -> Response {
        let info = &mut subscribe.framework_info;
        if let (Some(principal), None) = (&principal, &info.principal) {
            warn!(%principal, framework = %info.name, "FrameworkInfo has no principal; using the authenticated principal");
            info.principal = Some(principal.clone());
        }
        let (stream, response) = EventStream::open(content_type, self.stream_bytes_max);
        let stream_id = Uuid::new_v4().to_string();
        let response = response.with_header(STREAM_ID, stream_id.as_str());
        let closed = stream.closed();
        let connection = self.peers.add_stream(Subscription { stream, stream_id });
        cx.spawn(closed, move |master, cx, ()| {
            // Skip this if the model closed the stream.
            if master.peers.subscription(connection).is_some() {
                master.step(cx, Input::SchedulerDisconnected(connection));
                master.peers.release(connection);
                master.peers.forget_released(|it| master.cluster.is_registering(it));
            }
        });
        if principal.is_some() && mesos_daemon::security::is_guarded(cx.node()) {
            let master = cx.pid();
            permission::watch(cx.node(), &response, move || may_stay_subscribed(master.clone(), connection));
        }
        let peer = SchedulerPeer::Http(connection);
        self.step(
            cx,
            Input::Subscribe(Subscribe { peer, principal, subscribe: Box::new(subscribe), force: true }),
        );
        response
    }

    /// Handles any call other than `SUBSCRIBE`, provided that it comes from the framework's current
    /// scheduler.
    fn scheduler_call(
        &mut self,
        cx: &mut Context<Self>,
        request: &Request,
        call: Call,
    ) -> Result<Outcome, Rejection> {
        let framework = call.framework_id.as_ref().and_then(|id| self.cluster.state().framework(id));
        let Some(framework) = framework else {
            return Err(Response::bad_request("Framework cannot be found"));
        };
        if let Some(principal) = principal(request)
            && framework.info.principal.as_deref() != Some(principal)
        {
            return Err(Response::bad_request(format!(
                "Authenticated principal '{principal}' does not match principal '{}' set in `FrameworkInfo`",
                framework.info.principal(),
            )));
        }
        let connection = match &framework.state {
            FrameworkState::Active(SchedulerPeer::Http(connection))
            | FrameworkState::Inactive(SchedulerPeer::Http(connection)) => *connection,
            FrameworkState::Active(_) | FrameworkState::Inactive(_) => {
                return Err(Response::forbidden("Framework is not connected via HTTP"));
            }
            FrameworkState::Disconnected { .. } | FrameworkState::Recovered => {
                return Err(Response::forbidden("Framework is not subscribed"));
            }
        };
        let Some(stream_id) = request.header(STREAM_ID) else {
            return Err(Response::bad_request(
                "All non-subscribe calls should include the 'Mesos-Stream-Id' header",
            ));
        };
        if self.peers.subscription(connection).is_none_or(|subscription| subscription.stream_id != stream_id)
        {
            return Err(Response::bad_request(format!(
                "The stream ID '{stream_id}' included in this request didn't match the stream ID currently \
                 associated with framework ID {}",
                framework.id,
            )));
        }
        match call.r#type() {
            call::Type::Unknown => Err(Response::not_implemented("Unsupported call type UNKNOWN")),
            call::Type::UpdateFramework => {
                let update = call.update_framework.unwrap_or_default();
                let input = |request| Input::UpdateFramework { from: connection, request, update };
                Ok(Outcome::Pending(self.request(cx, input)))
            }
            call::Type::ReconcileOperations => {
                // Mesos 1.6 and 1.7 return the statuses in the response, and later versions send events. Do
                // both, because frameworks may rely on either.
                let content_type = mesos_daemon::media::acceptable(request)?;
                let asked = call.reconcile_operations.as_ref().map_or(&[][..], |it| &it.operations);
                let response =
                    operation_statuses(self.cluster.state().operation_statuses(&framework.id, asked));
                self.step(cx, Input::Call { from: connection, call: Box::new(call) });
                Ok(Outcome::Ready(mesos_daemon::media::respond(content_type, &response)))
            }
            _ => {
                self.step(cx, Input::Call { from: connection, call: Box::new(call) });
                Ok(Outcome::Ready(Response::accepted()))
            }
        }
    }
}
