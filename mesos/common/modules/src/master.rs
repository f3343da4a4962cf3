//! The extensions of a master.

use std::fmt;
use std::sync::Arc;

use libprocess::{Future, Node, Promise};
use mesos_auth::cram_md5::Verifier;
use tonic::Request;

use crate::access::require_fail_closed;
use crate::remote::{Remote, Remotes, extension};
use crate::wire::VerifyDigestRequest;
use crate::{AccessModules, Allocator, Authenticator, Catalogue, Extension, ModuleError};

/// The extensions of a master. Empty by default.
#[derive(Debug, Clone, Default)]
pub struct MasterExtensions {
    /// The HTTP authentication and authorization modules.
    pub access: AccessModules,
    /// The verifier of CRAM-MD5 digests from agents and scheduler drivers.
    pub verifier: Option<Arc<dyn Verifier>>,
    /// The module that reviews offers before they are sent.
    pub allocator: Option<Extension<dyn Allocator>>,
}

/// The values of the master flags that can name modules. Names that are not listed as modules are skipped,
/// because they may refer to built-in implementations.
#[derive(Debug, Clone, Copy)]
pub struct MasterFlags<'a> {
    /// `--http_authenticators` and `--http_framework_authenticators`.
    pub http_authenticators: [&'a str; 2],
    /// `--authenticators`.
    pub authenticator: &'a str,
    /// `--authorizers`.
    pub authorizer: &'a str,
    /// `--allocator`.
    pub allocator: &'a str,
}

impl MasterExtensions {
    /// Loads the extensions that the flags name. Modules are started if necessary and queried with `GetInfo`.
    ///
    /// # Errors
    ///
    /// Fails if a module lacks the required service, has invalid parameters, or does not respond.
    pub async fn load(
        node: &Node,
        flags: MasterFlags<'_>,
        catalogue: &Catalogue,
    ) -> Result<Self, ModuleError> {
        let MasterFlags { http_authenticators, authenticator, authorizer, allocator } = flags;
        let mut remotes = Remotes::default();
        let access =
            AccessModules::load_named(&mut remotes, node, catalogue, &http_authenticators, authorizer);
        let mut all = Self { access: access.await?, ..Self::default() };
        if catalogue.has(authenticator) {
            let remote =
                remotes.get(node, authenticator, catalogue.listed(authenticator)?, "Authenticator").await?;
            let (node, module) = (node.clone(), authenticator.to_owned());
            all.verifier = Some(Arc::new(ModuleVerifier {
                node,
                module,
                remote: require_fail_closed(authenticator, remote)?,
            }));
        }
        if catalogue.has(allocator) {
            let remote = remotes.get(node, allocator, catalogue.listed(allocator)?, "Allocator").await?;
            all.allocator = Some(extension::<dyn Allocator>(remote, |remote| remote));
        }
        Ok(all)
    }
}

/// A CRAM-MD5 verifier that delegates to a module, so that the secrets never leave the module.
struct ModuleVerifier {
    node: Node,
    module: String,
    remote: Arc<Remote>,
}

impl Verifier for ModuleVerifier {
    fn verify(&self, principal: &str, challenge: &str, digest: &str) -> Future<bool> {
        let [principal, challenge, digest] = [principal, challenge, digest].map(str::to_owned);
        let (module, remote) = (self.module.clone(), Arc::clone(&self.remote));
        let (promise, future) = Promise::pair();
        self.node.run(promise.try_fulfil(async move {
            match remote
                .verify_digest(Request::new(VerifyDigestRequest { principal, challenge, digest }))
                .await
            {
                Ok(response) => Ok(response.into_inner().valid),
                Err(status) => Err(format!("call to module '{module}' failed: {}", status.message())),
            }
        }));
        future
    }
}

impl fmt::Debug for ModuleVerifier {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Verifier({})", self.module)
    }
}
