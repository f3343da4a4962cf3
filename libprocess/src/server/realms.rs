//! Authentication realms and per-endpoint authorization.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use futures::FutureExt;
use parking_lot::RwLock;

use super::firewall::canonical;
use crate::http::{Authenticator, Request, Response, Route};
use crate::routes::{Authorization, Endpoint, Guard};
use crate::{Node, NodeBuilder};

/// A node's authenticators by realm and authorization checks by endpoint path.
#[derive(Default)]
pub(super) struct Realms {
    authenticators: RwLock<HashMap<String, Arc<dyn Authenticator>>>,
    authorizations: RwLock<HashMap<String, Authorization>>,
    /// The realm of the read-only built-in endpoints.
    pages: Option<String>,
    /// The realm of the built-in endpoints that change state, if it differs from `pages`.
    settings: Option<String>,
}

impl Realms {
    fn set(&self, realm: String, authenticator: Arc<dyn Authenticator>) {
        let replaced = self.authenticators.write().insert(realm, authenticator);
        drop(replaced); // Drop it outside the lock.
    }

    /// Returns the authentication and authorization checks for an endpoint.
    pub(super) fn guard(&self, process: &str, endpoint: &Endpoint) -> Guard {
        let realm = endpoint.route.realm.as_deref();
        let authenticator = realm.and_then(|realm| self.authenticators.read().get(realm).cloned());
        let authorizations = self.authorizations.read();
        let authorization = match authorizations.is_empty() {
            true => None,
            false => authorizations.get(&canonical(&format!("/{process}/{}", endpoint.route.path))).cloned(),
        };
        Guard { authenticator, authorization }
    }
}

fn in_realm(realm: Option<&String>, route: Route) -> Route {
    match realm {
        Some(realm) => route.realm(realm),
        None => route,
    }
}

impl fmt::Debug for Realms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.authenticators.read().keys()).finish()
    }
}

/// Logins for routes and built-in pages, by [realm](Route::realm).
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl NodeBuilder {
    /// Sets the authenticator for all routes in a realm. Unlike [`Node::set_authenticator`], it is in effect
    /// from the very first request.
    pub fn authenticator(mut self, realm: impl Into<String>, authenticator: Arc<dyn Authenticator>) -> Self {
        self.server().realms.set(realm.into(), authenticator);
        self
    }

    /// Sets the authentication realm of the read-only built-in endpoints (`/metrics`, `/metrics/snapshot`,
    /// `/__processes__`). `/help` never requires authentication.
    pub fn pages_realm(mut self, realm: impl Into<String>) -> Self {
        self.server().realms.pages = Some(realm.into());
        self
    }

    /// Sets the authentication realm of the built-in endpoints that change state, namely
    /// [`/logging/toggle`](crate::Logging). The default is the realm of the [read-only
    /// endpoints](NodeBuilder::pages_realm).
    pub fn settings_realm(mut self, realm: impl Into<String>) -> Self {
        self.server().realms.settings = Some(realm.into());
        self
    }
}

/// Logins for routes and built-in pages, by [realm](Route::realm).
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl Node {
    /// Sets the authenticator for all routes in a realm, replacing any previous one. Routes in a realm that
    /// has no authenticator are open to all clients.
    ///
    /// ```
    /// # #[cfg(feature = "tls")] {
    /// use std::sync::Arc;
    ///
    /// use libprocess::Node;
    /// use libprocess::http::BasicAuthenticator;
    ///
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let node = Node::builder().start().await?;
    /// let basic = BasicAuthenticator::new("printers", [("ann", "hunter2")]);
    /// node.set_authenticator("printers", Arc::new(basic));
    /// # node.shutdown().await;
    /// # std::io::Result::Ok(()) })?;
    /// # }
    /// # std::io::Result::Ok(())
    /// ```
    pub fn set_authenticator(&self, realm: impl Into<String>, authenticator: Arc<dyn Authenticator>) {
        self.server().settings.realms.set(realm.into(), authenticator);
    }

    /// Removes the authenticator of a realm, which opens its routes to all clients.
    pub fn unset_authenticator(&self, realm: &str) {
        let removed = self.server().settings.realms.authenticators.write().remove(realm);
        drop(removed); // Drop it outside the lock.
    }

    /// Sets the authorization check for one endpoint. This is intended for built-in endpoints such as
    /// `/metrics/snapshot`.
    ///
    /// `check` runs after authentication and before the handler. If it returns `Err`, that response is sent
    /// to the client. If it takes longer than 30 seconds, the response is 503.
    ///
    /// ```
    /// use libprocess::Node;
    /// use libprocess::http::{Request, Response};
    ///
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let node = Node::builder().pages_realm("operators").start().await?;
    /// node.authorize("/metrics/snapshot", |request: &Request| {
    ///     let known = request.principal.is_some();
    ///     async move { if known { Ok(()) } else { Err(Response::forbidden("only for operators")) } }
    /// });
    /// # node.shutdown().await;
    /// # std::io::Result::Ok(()) })?;
    /// # std::io::Result::Ok(())
    /// ```
    pub fn authorize<F>(&self, path: &str, check: impl Fn(&Request) -> F + Send + Sync + 'static)
    where
        F: Future<Output = Result<(), Response>> + Send + 'static,
    {
        let check: Authorization = Arc::new(move |request| check(request).boxed());
        let replaced = self.server().settings.realms.authorizations.write().insert(canonical(path), check);
        drop(replaced); // Drop it outside the lock.
    }

    /// Places `route` in the [realm of the read-only built-in endpoints](crate::NodeBuilder::pages_realm), if
    /// one is set.
    pub fn in_pages_realm(&self, route: Route) -> Route {
        in_realm(self.server().settings.realms.pages.as_ref(), route)
    }

    /// Places `route` in the realm of the built-in endpoints that change state.
    pub(crate) fn in_settings_realm(&self, route: Route) -> Route {
        let realms = &self.server().settings.realms;
        in_realm(realms.settings.as_ref().or(realms.pages.as_ref()), route)
    }

    pub(super) fn guard(&self, process: &str, endpoint: &Endpoint) -> Guard {
        self.server().settings.realms.guard(process, endpoint)
    }
}
