//! The adapter between the HTTP server and a node.

use std::net::SocketAddr;
use std::sync::{Arc, Once};

use tracing::warn;

use super::exposure::Senders;
use super::firewall::Firewall;
use crate::http::{AccessPolicy, MessageOrigin, Verdict};
use crate::http::{Admission, Arrival, Delivery, Incoming, Reply, Request, Response, Service};
use crate::node::WeakNode;
use crate::pid::AnyProcess;
use crate::routes::{Admitted, Endpoint, Progress};
use crate::tls::Tls;
use crate::{Clock, Node, NodeBuilder, Upid};

/// The server's view of a node. It does not keep the node alive.
pub(super) struct NodeService {
    node: WeakNode,
    clock: Clock,
    firewall: Firewall,
    address: SocketAddr,
    policy: Option<Arc<dyn AccessPolicy>>,
    senders: Senders,
    /// Any client can cause a rejection, so only the first is logged.
    first_rejection: Once,
}

impl NodeService {
    pub(super) fn new(node: &Node) -> Arc<Self> {
        Arc::new(Self {
            node: node.downgrade(),
            clock: node.clock().clone(),
            firewall: node.server().settings.firewall.clone(),
            address: node.address(),
            policy: node.access_policy().cloned(),
            senders: node.server().senders,
            first_rejection: Once::new(),
        })
    }

    /// Resolves a request to its endpoint and access checks.
    fn find(&self, node: &Node, request: &mut Request) -> Result<Admitted, Admission> {
        if let Some(response) = self.policy.as_ref().and_then(|policy| policy.intercept(request)) {
            return Err(response.into());
        }
        let disabled = || Response::forbidden(format!("Endpoint '{}' is disabled", request.path));
        if self.firewall.refuses(request) {
            return Err(disabled().into());
        }
        if node.is_draining() {
            return Err(Response::service_unavailable("shutting down").into());
        }
        let Destination { process, endpoint, path } = destination(node, request)?;
        let id = process.as_ref().map_or("", |process| process.shared().upid().id());
        if self.firewall.refuses_endpoint(id, &endpoint) {
            return Err(disabled().into());
        }
        request.params = endpoint.parameters(path).map_err(Response::bad_request)?;
        let mut guard = node.guard(id, &endpoint);
        if let (Some(policy), None) = (&self.policy, &guard.authenticator) {
            guard.authenticator =
                policy.default_authenticator(endpoint.route.realm.as_deref(), &endpoint.route.path);
        }
        Ok(Admitted { endpoint, guard, progress: Progress::default() })
    }
}

struct Destination<'a> {
    /// `None` for a mounted service.
    process: Option<Arc<dyn AnyProcess>>,
    endpoint: Arc<Endpoint>,
    /// The path relative to the process.
    path: &'a str,
}

/// Looks for a service mounted below the root, then for a route of a process, then for a service at the root.
fn destination<'a>(node: &Node, request: &'a Request) -> Result<Destination<'a>, Admission> {
    let mounts = &node.server().mounts;
    let mounted = |endpoint| Destination { process: None, endpoint, path: &request.path };
    if let Some(endpoint) = mounts.find(&request.path).filter(|endpoint| !endpoint.route.path.is_empty()) {
        return Ok(mounted(endpoint));
    }
    if let Some((process, path)) = addressee(node, request) {
        if !process.shared().is_initialized() {
            // The process has not registered its routes yet.
            return Err(Admission::Waits(process.drained()));
        }
        if let Some(endpoint) = process.shared().endpoint(path)
            && (!endpoint.route.is_builtin || node.server().serves_builtin_pages())
        {
            return Ok(Destination { process: Some(process), endpoint, path });
        }
    }
    mounts.find("").map(mounted).ok_or_else(|| no_route(node).into())
}

/// The delegate, for [Mesos](crate::interop).
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl NodeBuilder {
    /// Sets the process that handles requests whose path names no process. For example, with `master`,
    /// `/state` is served as `/master/state`. While that process is not running, such requests receive a 503
    /// response.
    pub fn delegate(mut self, id: impl Into<String>) -> Self {
        self.server().delegate = Some(id.into());
        self
    }
}

/// Returns the process that handles a request and the path relative to it. Falls back to the delegate if the
/// path names no process.
fn addressee<'a>(node: &Node, request: &'a Request) -> Option<(Arc<dyn AnyProcess>, &'a str)> {
    if let Some(process) = node.process(&request.process) {
        return Some((process, &request.rest));
    }
    let delegate = node.delegate().and_then(|id| node.process(id));
    delegate.map(|process| (process, request.path.as_str()))
}

/// Returns the response for an unmatched request. A missing delegate means that the node is starting or
/// stopping, so clients get a 503, which they retry, instead of a 404.
fn no_route(node: &Node) -> Response {
    let is_away = |id: &str| node.process(id).is_none_or(|process| process.shared().has_ended());
    match node.delegate() {
        Some(id) if is_away(id) => Response::service_unavailable(format!("Process '{id}' is not running")),
        _ => Response::not_found(),
    }
}

impl Service for NodeService {
    fn message(&self, message: Incoming) -> Delivery {
        let Incoming { from, id, name, body } = message;
        let pid = from.parse().unwrap_or_else(|_| Upid::nobody());
        self.deliver(Arrival { from: &pid, sender: &from, id: &id, name: &name, body })
    }

    fn deliver(&self, arrival: Arrival<'_>) -> Delivery {
        let Arrival { from, id, name, body, .. } = arrival;
        match self.node.upgrade() {
            Some(node) if node.network().receive(&node, from, id, name, body) => Delivery::Delivered,
            _ => Delivery::NoSuchProcess,
        }
    }

    fn check_message(&self, origin: &MessageOrigin<'_>) -> Verdict {
        if let Some(policy) = &self.policy {
            return policy.check_message(self.address, origin);
        }
        let has_mounts = || self.node.upgrade().is_some_and(|node| node.server().has_mounts());
        let Some(reason) = self.senders.objection(origin, has_mounts) else { return Verdict::Accept };
        self.first_rejection.call_once(|| {
            let fix = "set `verify_cert` in the TLS settings, or call `access_policy` or `open_to_anyone`";
            warn!(from = %origin.from, reason, fix, "rejecting a message");
        });
        Verdict::Reject(reason)
    }

    fn tls(&self) -> Option<Tls> {
        self.policy.as_ref()?.tls()
    }

    fn admit(&self, request: &mut Request) -> Admission {
        let Some(node) = self.node.upgrade() else { return Admission::Refused(Response::not_found()) };
        match self.find(&node, request) {
            Ok(admitted) => {
                let body_policy = admitted.endpoint.body_policy(request);
                request.admitted = Some(admitted);
                Admission::Granted(body_policy)
            }
            Err(not_now) => not_now,
        }
    }

    fn route(&self, mut request: Box<Request>) -> Reply {
        // A request that was not admitted has no route.
        let Some(admitted) = request.admitted.take() else { return Response::not_found().into() };
        match admitted.respond(&self.clock, request) {
            Reply::Later(response) => {
                let in_flight = self.node.upgrade().map(|node| node.in_flight());
                Reply::later(futures::FutureExt::inspect(response, |_| drop(in_flight)))
            }
            now => now,
        }
    }
}
