//! Admits an agent's executors that show no token, by the container that their connection comes from.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

use futures::FutureExt;
use futures::future::{BoxFuture, Shared};
use libprocess::http::{Inbound, Principal, Request};

use super::{Caller, Gate};

/// The messages that a v0 executor sends to its agent.
const MESSAGES: [&str; 4] = [
    "mesos.internal.RegisterExecutorMessage",
    "mesos.internal.ReregisterExecutorMessage",
    "mesos.internal.StatusUpdateMessage",
    "mesos.internal.ExecutorToFrameworkMessage",
];

/// The routes that an executor uses.
const ROUTES: [&str; 2] = ["/api/v1", "/api/v1/executor"];
/// The route that a resource provider uses in addition.
const PROVIDER_ROUTE: &str = "/api/v1/resource_provider";

/// What an agent knows about its executors.
pub trait Executors: Send + Sync {
    /// Returns the claims of the token of the executor in whose container the caller runs.
    fn identify(&self, caller: Arc<Caller>) -> BoxFuture<'static, Option<Principal>>;

    /// Lets a caller name `sender` in its messages, if both are in the container of one executor.
    fn admit(&self, caller: Arc<Caller>, sender: SocketAddr) -> BoxFuture<'static, Option<SenderLease>>;
}

/// While this exists, the agent takes the messages from an address for those of one container. It is dropped after the
/// last message of its connection has been delivered.
pub type SenderLease = Arc<dyn Send + Sync>;

type Identification = Shared<BoxFuture<'static, Option<Principal>>>;
type Admission = Shared<BoxFuture<'static, Option<SenderLease>>>;

/// What has been found out about the executor at the other end of a connection.
#[derive(Default)]
pub(super) struct ExecutorNote {
    principal: OnceLock<Identification>,
    sender: OnceLock<(SocketAddr, Admission)>,
}

impl Gate {
    /// Admits an agent's executors without their tokens. Only the first call has an effect.
    pub fn accept_executors(&self, executors: Arc<dyn Executors>) {
        self.executors.get_or_init(|| executors);
    }

    /// Returns the executor that has sent a request, if it is for a route that executors use. The look-up starts when
    /// the result is first polled.
    pub(super) fn executor(&self, request: &Request) -> Option<Identification> {
        let executors = self.executors.get().filter(|_| ROUTES.contains(&within_agent(request)))?;
        let note = self.note(&request.connection)?;
        let identification = note.executor.principal.get_or_init(|| {
            let executors = Arc::clone(executors);
            note.caller.clone().then(move |caller| executors.identify(caller)).boxed().shared()
        });
        Some(identification.clone())
    }

    /// Returns the admission of a message that a v0 executor may have sent. A connection has only one sender.
    pub(super) fn executor_sender<'a>(
        &self,
        connection: &'a Inbound,
        sender: SocketAddr,
        name: &str,
    ) -> Option<&'a Admission> {
        let executors = self.executors.get().filter(|_| MESSAGES.contains(&name))?;
        let note = self.note(connection)?;
        let (first, admission) = note.executor.sender.get_or_init(|| {
            let executors = Arc::clone(executors);
            (sender, note.caller.clone().then(move |caller| executors.admit(caller, sender)).boxed().shared())
        });
        (*first == sender).then_some(admission)
    }
}

/// Returns whether a request is for a route that accepts the tokens of an agent.
pub(super) fn accepts_tokens(request: &Request) -> bool {
    let path = within_agent(request);
    ROUTES.contains(&path) || path == PROVIDER_ROUTE
}

fn within_agent(request: &Request) -> &str {
    if request.process.starts_with("slave(") { &request.rest } else { &request.path }
}
