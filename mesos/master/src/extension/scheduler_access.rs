//! Identifies the caller of the inventory and agent directory endpoints.

use std::sync::Arc;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::v1::FrameworkInfo;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::scheduler_api::STREAM_ID;

/// The header of a refusal that the stream ID of a subscription would avoid.
const SUBSCRIPTION_REQUIRED: &str = "Mesos-Subscription-Required";

pub(super) enum Caller {
    /// A scheduler that has authenticated as this principal.
    Authenticated(String),
    /// An anonymous scheduler with the stream ID of this framework's subscription.
    Subscriber(Arc<FrameworkInfo>),
    /// An anonymous caller from whom the master hides nothing.
    Anyone,
}

impl Caller {
    /// Identifies the sender of a request. `guard` names the setting that hides the response from anonymous callers, if
    /// there is one.
    pub(super) async fn identify(
        master: &Pid<MasterProcess>,
        request: &Request,
        guard: Option<&str>,
    ) -> Result<Self, Rejection> {
        if let Some(principal) = request.principal.as_ref().and_then(|principal| principal.value.clone()) {
            return Ok(Self::Authenticated(principal));
        }
        let Some(guard) = guard else { return Ok(Self::Anyone) };
        let Some(stream_id) = request.header(STREAM_ID).map(str::to_owned) else {
            return Err(refusal(guard));
        };
        let framework = gate::ask(master, move |master, _cx| master.subscriber(&stream_id)).await?;
        framework.map(Self::Subscriber).ok_or_else(|| refusal(guard))
    }

    /// Returns whether the caller is the scheduler of a framework, or counts as such.
    pub(super) fn owns(&self, framework: &FrameworkInfo) -> bool {
        match self {
            Self::Authenticated(principal) => framework.principal.as_ref() == Some(principal),
            Self::Subscriber(own) => framework.id == own.id,
            Self::Anyone => true,
        }
    }
}

/// Returns the flag that hides all state from anonymous callers, if it is set.
pub(super) fn authentication_guard(flags: &crate::Flags) -> Option<&'static str> {
    flags.access.authenticate_http_readonly.then_some("--authenticate_http_readonly")
}

fn refusal(guard: &str) -> Response {
    let text = format!(
        "with {guard}, this endpoint requires --authenticate_http_frameworks, or the {STREAM_ID} header of a current \
         subscription"
    );
    Response::forbidden(text).with_header(SUBSCRIPTION_REQUIRED, "true")
}

impl MasterProcess {
    /// Returns the framework whose accepted subscription has this stream ID.
    fn subscriber(&self, stream_id: &str) -> Option<Arc<FrameworkInfo>> {
        let id = self.cluster.framework_of(self.peers.find_stream(stream_id)?)?;
        Some(Arc::clone(&self.cluster.state().framework(id)?.info))
    }
}
