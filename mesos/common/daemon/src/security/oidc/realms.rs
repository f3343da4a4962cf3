//! The authenticators of the realms in which a token is not what admits a client.

use std::sync::Arc;

use futures::FutureExt;
use futures::future::{BoxFuture, ready};
use libprocess::http::{AccessPolicy, Authentication, Authenticator, Request};
use libprocess::{Failure, Node};

/// Takes the place of the providers in a realm that is not for operators.
pub(crate) struct NoUsers;

impl Authenticator for NoUsers {
    fn scheme(&self) -> String {
        "Bearer".to_owned()
    }

    fn authenticate<'a>(&'a self, _: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        let reason = "This endpoint is not for the users of an identity provider".to_owned();
        ready(Ok(Authentication::Forbidden(reason))).boxed()
    }
}

/// Opens the realm of the pages that a browser needs before its login to all clients that use TLS. The others are
/// judged as in any realm without an authenticator.
pub fn admit_before_login(node: &Node, realm: &'static str) {
    if let Some(policy) = node.access_policy() {
        node.set_authenticator(realm, Arc::new(BeforeLogin { policy: Arc::clone(policy), realm }));
    }
}

struct BeforeLogin {
    policy: Arc<dyn AccessPolicy>,
    realm: &'static str,
}

impl Authenticator for BeforeLogin {
    fn scheme(&self) -> String {
        "Bearer".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        Box::pin(async move {
            match self.policy.default_authenticator(Some(self.realm), &request.path) {
                Some(usual) if !request.connection.is_encrypted => usual.authenticate(request).await,
                _ => Ok(Authentication::Anonymous),
            }
        })
    }
}
