//! Who may read an endpoint.

use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Request, Response};
use mesos_access::{Action, Object};
use mesos_auth::{Authorizer, subject_of};

use crate::requests::checked;

/// The endpoint whose readers may read the metrics, in whatever form.
pub const METRICS: &str = "/metrics/snapshot";

/// Asks the authorizer whether the sender of a request may read the endpoint at `path`, such as
/// `/metrics/snapshot`.
///
/// # Errors
///
/// The answer: 403 if not, 500 if the authorizer failed.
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

/// Lets only those read the metrics of a node who may, from now on.
pub fn guard_metrics(node: &Node, authorizer: &Arc<dyn Authorizer>) {
    for path in ["/metrics", METRICS] {
        guard(node, authorizer, path, METRICS);
    }
}

/// Lets only those at `path` of a node, from now on, who may read the endpoint that access control lists know as `name`.
pub fn guard(node: &Node, authorizer: &Arc<dyn Authorizer>, path: &str, name: &'static str) {
    let authorizer = Arc::clone(authorizer);
    node.authorize(path, move |request| checked(request, authorize(&*authorizer, request, name)));
}
