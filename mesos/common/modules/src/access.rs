//! Authenticator and authorizer modules.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, FutureExt};
use libprocess::http::{self, Authentication, Principal};
use libprocess::{Failure, Future, Node, Promise};
use mesos_access::{Acls, Action, Subject};
use mesos_auth::Approver;
use parking_lot::Mutex;
use stout::Time;
use tonic::{Request, Status};

use crate::object_authorizer::ObjectModuleAuthorizer;
use crate::remote::{Remote, Remotes};
use crate::wire::{self, AuthenticateRequest, AuthenticateResponse, GetApproverRequest};
use crate::{Authenticator, Authorizer, Catalogue, ModuleError, OnFailure};

/// The maximum number of cached authorizer responses.
const CACHE_ENTRIES_MAX: usize = 10_000;

/// The maximum time that a response is cached, regardless of the validity that the module requests.
const CACHE_TTL_MAX: Duration = Duration::from_hours(1);

/// The modules that provide authentication and authorization. Empty by default.
#[derive(Clone, Default)]
pub struct AccessModules {
    /// The HTTP authenticators, by module name.
    pub authenticators: BTreeMap<String, Arc<dyn http::Authenticator>>,
    /// The authorizer, if a module provides it.
    pub authorizer: Option<Arc<dyn mesos_auth::Authorizer>>,
}

impl AccessModules {
    /// Loads the modules among the comma-separated `authenticators` and the `authorizer`, for a daemon that has no
    /// other extensions.
    ///
    /// # Errors
    ///
    /// Fails if a module lacks the required service, has invalid parameters, or does not respond.
    pub async fn load(
        node: &Node,
        catalogue: &Catalogue,
        authenticators: &str,
        authorizer: &str,
    ) -> Result<Self, ModuleError> {
        Self::load_named(&mut Remotes::default(), node, catalogue, &[authenticators], authorizer).await
    }

    /// Loads the named modules. Names that are not in the catalog are skipped, because they may refer to
    /// built-in implementations.
    pub(crate) async fn load_named(
        remotes: &mut Remotes,
        node: &Node,
        catalogue: &Catalogue,
        authenticators: &[&str],
        authorizer: &str,
    ) -> Result<Self, ModuleError> {
        let mut modules = Self::default();
        for name in authenticators.iter().flat_map(|names| names.split(',')).map(str::trim) {
            if catalogue.has(name) && !modules.authenticators.contains_key(name) {
                let service = remotes.get(node, name, catalogue.listed(name)?, "Authenticator").await?;
                let authenticator = ModuleAuthenticator {
                    module: name.to_owned(),
                    service: require_fail_closed(name, service)?,
                };
                modules.authenticators.insert(name.to_owned(), Arc::new(authenticator));
            }
        }
        if catalogue.has(authorizer) {
            let remote =
                remotes.connect(node, authorizer, catalogue.listed(authorizer)?, "Authorizer").await?;
            let remote = require_fail_closed(authorizer, remote)?;
            let by_acls = remote.require_service("Authorizer").map(|()| {
                Arc::new(ModuleAuthorizer::new(node, authorizer, Arc::clone(&remote)))
                    as Arc<dyn mesos_auth::Authorizer>
            });
            modules.authorizer = Some(match remote.has_service("ObjectAuthorizer") {
                true => Arc::new(ObjectModuleAuthorizer::new(node, authorizer, remote, by_acls.ok())),
                false => by_acls?,
            });
        }
        Ok(modules)
    }
}

impl fmt::Debug for AccessModules {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (names, authorizer) = (self.authenticators.keys(), self.authorizer.is_some());
        f.debug_struct("AccessModules")
            .field("authenticators", &names)
            .field("authorizer", &authorizer)
            .finish()
    }
}

/// Rejects `on_failure=open`, because authentication and authorization must fail closed.
pub(crate) fn require_fail_closed(module: &str, remote: Arc<Remote>) -> Result<Arc<Remote>, ModuleError> {
    match remote.on_failure() {
        OnFailure::Closed => Ok(remote),
        OnFailure::Open => Err(ModuleError::Parameter {
            module: module.to_owned(),
            parameter: "on_failure".to_owned(),
            reason: "must be 'closed': authentication and authorization modules cannot fail open".to_owned(),
        }),
    }
}

/// An HTTP authenticator that delegates to a module.
struct ModuleAuthenticator<A: ?Sized> {
    module: String,
    service: Arc<A>,
}

impl<A: Authenticator + ?Sized> ModuleAuthenticator<A> {
    async fn ask(&self, request: &http::Request) -> Result<Authentication, Failure> {
        let mut headers: BTreeMap<String, String> = BTreeMap::new();
        for (name, value) in &request.headers {
            let value = String::from_utf8_lossy(value.as_bytes());
            let all = headers.entry(name.as_str().to_owned()).or_default();
            if !all.is_empty() {
                all.push_str(", ");
            }
            all.push_str(&value);
        }
        let (method, path) = (request.method.to_string(), request.path.clone());
        let call_request = AuthenticateRequest { method, path, headers };
        let response = self.service.authenticate(Request::new(call_request)).await;
        let response = response.map_err(|status| self.failed(&status))?.into_inner();
        principal(response).map_err(|problem| format!("module '{}' {problem}", self.module).into())
    }

    fn failed(&self, status: &Status) -> Failure {
        format!("call to module '{}' failed: {}", self.module, status.message()).into()
    }
}

/// Converts a module's response to an authentication result.
pub(crate) fn principal(response: AuthenticateResponse) -> Result<Authentication, &'static str> {
    if let Some(wire::Principal { value, claims }) = response.principal {
        if value.as_deref().unwrap_or_default().is_empty() && claims.is_empty() {
            return Err("returned a principal with neither a value nor claims");
        }
        let claims = claims.into_iter().collect();
        return Ok(Authentication::Authenticated(Principal { value, claims }));
    }
    match (response.forbidden, response.challenges.is_empty()) {
        (Some(reason), _) => Ok(Authentication::Forbidden(reason)),
        (None, false) => Ok(Authentication::Unauthorized(response.challenges)),
        (None, true) => Err("returned none of 'principal', 'challenges' and 'forbidden'"),
    }
}

impl<A: Authenticator + ?Sized> http::Authenticator for ModuleAuthenticator<A> {
    fn scheme(&self) -> String {
        self.module.clone()
    }

    fn authenticate<'a>(
        &'a self,
        request: &'a http::Request,
    ) -> BoxFuture<'a, Result<Authentication, Failure>> {
        self.ask(request).boxed()
    }
}

pub(crate) fn wire_subject(subject: &Subject) -> Option<wire::Principal> {
    let claims = subject.claims.clone().into_iter().collect();
    (!subject.is_unknown()).then(|| wire::Principal { value: subject.principal.clone(), claims })
}

pub(crate) fn read_acls(text: &str) -> Result<Acls, Failure> {
    Ok(Acls::from_json(&mesos_auth::json::from_str(text)?)?)
}

/// An authorizer that delegates to a module and caches each response for the time that the module specifies.
struct ModuleAuthorizer<A: ?Sized> {
    node: Node,
    module: String,
    service: Arc<A>,
    cache: Arc<Mutex<ApproverCache>>,
}

type ApproverCache = BTreeMap<(Subject, Action), (Arc<dyn Approver>, Time)>;

impl<A: Authorizer + ?Sized> ModuleAuthorizer<A> {
    fn new(node: &Node, module: &str, service: Arc<A>) -> Self {
        Self { node: node.clone(), module: module.to_owned(), service, cache: Arc::default() }
    }
}

impl<A: Authorizer + ?Sized> mesos_auth::Authorizer for ModuleAuthorizer<A> {
    fn approver(&self, subject: &Subject, action: Action) -> Future<Arc<dyn Approver>> {
        let (key, now) = ((subject.clone(), action), self.node.now());
        match self.cache.lock().get(&key) {
            Some((approver, until)) if *until > now => return Future::ready(Arc::clone(approver)),
            _ => {}
        }
        let (promise, future) = Promise::pair();
        let (module, service, cache) =
            (self.module.clone(), Arc::clone(&self.service), Arc::clone(&self.cache));
        let ask = async move {
            let (subject, action) = &key;
            let call_request =
                GetApproverRequest { subject: wire_subject(subject), action: action.name().to_owned() };
            let response = service.get_approver(Request::new(call_request)).await;
            let response = response
                .map_err(|status| format!("call to module '{module}' failed: {}", status.message()))?
                .into_inner();
            let acls = read_acls(&response.acls)
                .map_err(|error| format!("module '{module}' returned invalid ACLs: {error}"))?;
            let approver: Arc<dyn Approver> = Arc::new(acls.approver(subject, *action));
            let valid =
                Duration::try_from_secs_f64(response.valid_secs).unwrap_or_default().min(CACHE_TTL_MAX);
            if !valid.is_zero() {
                let mut cache = cache.lock();
                if cache.len() >= CACHE_ENTRIES_MAX {
                    cache.clear();
                }
                cache.insert(key, (Arc::clone(&approver), now + valid));
            }
            Ok::<_, String>(approver)
        };
        self.node.run(promise.try_fulfil(ask));
        future
    }
}

#[cfg(test)]
mod tests {
    use libprocess::Clock;
    use mesos_access::Object;
    use mesos_auth::Authorizer as _;
    use tonic::Response;

    use super::*;
    use crate::wire::GetApproverResponse;

    #[test]
    fn response_maps_to_an_authentication_result_or_an_error() {
        let named = |value: Option<&str>| wire::Principal {
            value: value.map(str::to_owned),
            claims: BTreeMap::new(),
        };
        let response = |principal| AuthenticateResponse { principal, ..Default::default() };
        let ann = principal(response(Some(named(Some("ann")))));
        assert_eq!(ann, Ok(Authentication::Authenticated(Principal::new("ann"))));
        for nobody in [None, Some("")] {
            assert!(
                principal(response(Some(named(nobody)))).unwrap_err().contains("neither a value nor claims")
            );
        }
        assert!(principal(response(None)).unwrap_err().contains("returned none of"));
        let challenges = vec!["Basic realm=\"r\"".to_owned()];
        let unauthorized = AuthenticateResponse { challenges: challenges.clone(), ..Default::default() };
        assert_eq!(principal(unauthorized), Ok(Authentication::Unauthorized(challenges)));
        let refused = AuthenticateResponse { forbidden: Some("never".into()), ..Default::default() };
        assert_eq!(principal(refused), Ok(Authentication::Forbidden("never".into())));
    }

    /// An authorizer that counts its calls.
    #[derive(Default)]
    struct CountingAuthorizer(Mutex<u32>);

    #[tonic::async_trait]
    impl Authorizer for CountingAuthorizer {
        async fn get_approver(
            &self,
            request: Request<GetApproverRequest>,
        ) -> Result<Response<GetApproverResponse>, Status> {
            *self.0.lock() += 1;
            let GetApproverRequest { subject, action } = request.into_inner();
            let acls = match (subject.and_then(|subject| subject.value).as_deref(), action.as_str()) {
                (Some("ann"), "VIEW_ROLE") => r#"{"permissive": true}"#,
                (_, "RUN_TASK") => r#"{"run_task": []}"#,
                _ => r#"{"permissive": false}"#,
            };
            Ok(Response::new(GetApproverResponse { acls: acls.into(), valid_secs: 5.0 }))
        }
    }

    #[tokio::test]
    async fn authorizer_response_is_cached_until_it_expires() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        let counts = Arc::new(CountingAuthorizer::default());
        let authorizer = ModuleAuthorizer::new(&node, "counts", Arc::clone(&counts));
        let may = async |name: &str| {
            authorizer
                .authorize(&Subject::named(name), Action::ViewRole, Object::of_value("r"))
                .await
                .unwrap()
        };
        assert!(may("ann").await && !may("bob").await && may("ann").await);
        assert_eq!(*counts.0.lock(), 2);
        clock.advance(Duration::from_secs(5)).await;
        assert!(may("ann").await);
        assert_eq!(*counts.0.lock(), 3);
        let invalid = authorizer.approver(&Subject::unknown(), Action::RunTask).await;
        let invalid = invalid.err().unwrap().to_string();
        assert!(invalid.contains("module 'counts' returned invalid ACLs: 'run_task'"), "{invalid}");
        node.shutdown().await;
    }
}
