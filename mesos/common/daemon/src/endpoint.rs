//! Authorization of HTTP endpoints.

use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_auth::{Authorizer, subject_of};

use crate::requests::checked;

/// The ACL path that controls access to the metrics in every format.
pub const METRICS: &str = "/metrics/snapshot";

/// Checks that the sender of a request may read the endpoint at `path`, such as `/metrics/snapshot`.
///
/// # Errors
///
/// Returns a 403 response if access is denied, or 500 if the authorizer fails.
pub fn authorize<A: Authorizer + ?Sized>(
    authorizer: &A,
    request: &Request,
    path: &str,
) -> impl Future<Output = Result<(), Response>> + Send + use<A> {
    let subject = subject_of(request.principal.as_ref());
    let allowed = authorizer.authorize(&subject, Action::GetEndpointWithPath, Object::of_value(path));
    async move {
        match allowed.await {
            Ok(true) => Ok(()),
            Ok(false) => Err(Response::forbidden("Not authorized to use this endpoint")),
            Err(error) => {
                Err(Response::internal_server_error(format!("failed to authorize the request: {error}")))
            }
        }
    }
}

/// Requires authorization for the node's metrics endpoints.
pub fn guard_metrics(node: &Node, authorizer: &Arc<dyn Authorizer>) {
    for path in ["/metrics", METRICS] {
        guard(node, authorizer, path, METRICS);
    }
}

/// Requires authorization for `path` on the node, using the ACLs for the endpoint `name`.
pub fn guard(node: &Node, authorizer: &Arc<dyn Authorizer>, path: &str, name: &'static str) {
    let authorizer = Arc::clone(authorizer);
    node.authorize(path, move |request| checked(request, authorize(&*authorizer, request, name)));
}
