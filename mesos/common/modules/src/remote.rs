//! gRPC clients that implement the extension traits for out-of-process modules.

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Clock, Node};
use libprocess_grpc::{CallOptions, CallResult, Channel, Runtime};
use tokio::sync::oneshot;
use tonic::{Code, Request, Response, Status};
use tracing::{info, warn};

use crate::health_checks::{HealthChecker, Serving};
use crate::program::{Health, Program};
use crate::wire::*;
use crate::{
    Allocator, Authenticator, Authorizer, ContainerLogger, DiskProfileAdaptor, Extension, Hook, Isolator,
    ModuleError, ObjectAuthorizer, OnFailure, QosController, ResourceEstimator, SecretResolver,
};

/// The gRPC path of a method of `modules.proto`.
macro_rules! path {
    ($service:ident, $method:ident) => {
        concat!("/mesos.ext.modules.v1.", stringify!($service), "/", stringify!($method))
    };
}

/// How long a module has to respond to `GetInfo` when the daemon starts.
pub(crate) const STARTUP_TIMEOUT: Duration = Duration::from_secs(30);

/// The default call timeout.
const DEADLINE: Duration = Duration::from_secs(5);

/// The delay before repeating a call whose connection broke.
const RETRY_WAIT: Duration = Duration::from_millis(50);

/// A module that is called over gRPC, and launched by the daemon if it has a `command` parameter.
pub(crate) struct Remote {
    client: Client,
    on_failure: OnFailure,
    /// The module's response to `GetInfo`, if it has responded.
    pub(crate) info: Option<GetInfoResponse>,
    pub(crate) has_health_service: bool,
    /// Dropped to end the health checks.
    _checked: oneshot::Sender<()>,
    _program: Option<Program>,
}

/// The gRPC client for a module.
#[derive(Clone)]
struct Client {
    module: String,
    runtime: Runtime,
    clock: Clock,
    channel: Channel,
    deadline: Duration,
    /// Records responses and timeouts, if the daemon launched the module.
    health: Option<Health>,
}

/// The module parameters that the daemon itself interprets.
#[derive(Debug, PartialEq)]
pub(crate) struct ConnectionConfig {
    pub(crate) location: Location,
    deadline: Duration,
    pub(crate) on_failure: OnFailure,
}

#[derive(Debug, PartialEq)]
pub(crate) enum Location {
    /// The module is already running at this endpoint.
    Endpoint(String),
    /// The module is launched with this command and receives the parameters that the daemon does not
    /// interpret.
    Command(String, BTreeMap<String, String>),
}

impl ConnectionConfig {
    /// Parses the parameters. Returns `None` if they contain neither `endpoint` nor `command`.
    pub(crate) fn read(module: &str, parameters: &[(String, String)]) -> Result<Option<Self>, ModuleError> {
        let mut parameters: BTreeMap<String, String> = parameters.iter().cloned().collect();
        let invalid = |parameter: &str, reason: String| ModuleError::Parameter {
            module: module.to_owned(),
            parameter: parameter.to_owned(),
            reason,
        };
        let (endpoint, command) = (parameters.remove("endpoint"), parameters.remove("command"));
        if endpoint.is_none() && command.is_none() {
            return Ok(None);
        }
        let deadline = match parameters.remove("deadline") {
            None => DEADLINE,
            Some(text) => match stout::duration::parse(&text) {
                Ok(deadline) if !deadline.is_zero() => deadline,
                _ => {
                    return Err(invalid(
                        "deadline",
                        format!("expected a positive duration such as '5secs', got '{text}'"),
                    ));
                }
            },
        };
        let on_failure = match parameters.remove("on_failure").as_deref() {
            None | Some("closed") => OnFailure::Closed,
            Some("open") => OnFailure::Open,
            Some(other) => {
                return Err(invalid("on_failure", format!("expected 'open' or 'closed', got '{other}'")));
            }
        };
        let location = match (endpoint, command) {
            (Some(_), Some(_)) => {
                return Err(invalid("command", "cannot be combined with 'endpoint'".to_owned()));
            }
            (None, command) => Location::Command(command.unwrap_or_default(), parameters),
            (Some(endpoint), None) => match parameters.into_keys().next() {
                Some(other) => {
                    let reason = "only modules launched with 'command' accept custom parameters".to_owned();
                    return Err(invalid(&other, reason));
                }
                None => Location::Endpoint(endpoint),
            },
        };
        Ok(Some(Self { location, deadline, on_failure }))
    }
}

impl Remote {
    /// Connects to a module, launching it first if it has a command, and waits for its `GetInfo` response.
    /// Returns `None` if the parameters contain neither `endpoint` nor `command`.
    pub(crate) async fn connect(
        node: &Node,
        module: &str,
        parameters: &[(String, String)],
    ) -> Result<Option<Self>, ModuleError> {
        let Some(config) = ConnectionConfig::read(module, parameters)? else { return Ok(None) };
        let (endpoint, program) = match config.location {
            Location::Endpoint(endpoint) => (endpoint, None),
            Location::Command(command, parameters) => {
                let program = Program::start(node, module, command, &parameters);
                let program = program.map_err(|error| ModuleError::Start {
                    module: module.to_owned(),
                    reason: error.to_string(),
                })?;
                (program.endpoint().to_owned(), Some(program))
            }
        };
        let channel = Channel::new(&endpoint).map_err(|error| ModuleError::Parameter {
            module: module.to_owned(),
            parameter: "endpoint".to_owned(),
            reason: error.to_string(),
        })?;
        let (runtime, health) = (Runtime::new(node), program.as_ref().map(|program| program.health.clone()));
        let clock = node.clock().clone();
        let client =
            Client { module: module.to_owned(), runtime, clock, channel, deadline: config.deadline, health };
        let exited = async {
            match &program {
                Some(program) => program.exited(module).await,
                None => std::future::pending().await,
            }
        };
        let ready = tokio::select! {
            ready = client.wait_until_ready() => ready,
            error = exited => Err(error),
        };
        let (info, serving) = match ready {
            Ok((info, serving)) => {
                info!(module, name = info.name, version = info.version, "connected to module");
                (Some(info), Some(serving))
            }
            Err(error) if config.on_failure == OnFailure::Open => {
                warn!(module, reason = %error, "module is unavailable; continuing without it until it responds");
                (None, None)
            }
            Err(error) => return Err(error),
        };
        let (_checked, dropped) = oneshot::channel();
        if serving == Some(Serving::Yes) {
            let (checker, health) = (client.health_checker(), client.health.clone());
            node.run(async move {
                tokio::select! {
                    () = checker.watch(health.as_ref()) => {}
                    _ = dropped => {}
                }
            });
        }
        let has_health_service = serving == Some(Serving::Yes);
        Ok(Some(Self {
            client,
            on_failure: config.on_failure,
            info,
            has_health_service,
            _checked,
            _program: program,
        }))
    }

    /// Returns whether the module has said that it implements `service`.
    pub(crate) fn has_service(&self, service: &str) -> bool {
        self.info.iter().flat_map(|info| &info.services).any(|has| has == service)
    }

    /// Returns the module's policy for failed calls.
    pub(crate) fn on_failure(&self) -> OnFailure {
        self.on_failure
    }

    /// Checks that the module implements `service`.
    pub(crate) fn require_service(&self, service: &'static str) -> Result<(), ModuleError> {
        match &self.info {
            Some(GetInfoResponse { services, .. }) if !self.has_service(service) => {
                Err(ModuleError::Service {
                    module: self.client.module.clone(),
                    service,
                    has: if services.is_empty() { "none".to_owned() } else { services.join(", ") },
                })
            }
            _ => Ok(()),
        }
    }
}

impl Client {
    /// Waits for the response to `GetInfo`, and then until any health service reports that the module is serving.
    async fn wait_until_ready(&self) -> Result<(GetInfoResponse, Serving), ModuleError> {
        let silent = |reason| ModuleError::Silent { module: self.module.clone(), reason };
        let started = self.clock.now();
        let info = self.call(STARTUP_TIMEOUT, path!(Module, GetInfo), Request::new(GetInfoRequest {})).await;
        let info = info.map_err(|status| silent(status.message().to_owned()))?;
        let remaining = STARTUP_TIMEOUT.saturating_sub(self.clock.now() - started);
        match self.health_checker().wait_until_serving(remaining).await {
            Serving::No(reason) => Err(silent(reason)),
            serving => Ok((info, serving)),
        }
    }

    fn health_checker(&self) -> HealthChecker {
        let Self { module, runtime, clock, channel, deadline, .. } = self.clone();
        HealthChecker { module, runtime, clock, channel, deadline }
    }

    /// Calls a method, and repeats the call until the deadline whenever the connection breaks. That can happen
    /// several times for one crash, because a dying process still accepts connections. If the module itself
    /// responds with `UNAVAILABLE`, the call is repeated once.
    async fn call<Q, A>(&self, deadline: Duration, path: &'static str, request: Request<Q>) -> CallResult<A>
    where
        Q: prost::Message + Clone + 'static,
        A: prost::Message + Default + 'static,
    {
        let (metadata, _, request) = request.into_parts();
        let metadata = &metadata;
        let once = |request, deadline| async move {
            let options = CallOptions::default().deadline(deadline).metadata(metadata.clone());
            let result = self.runtime.call(&self.channel, path, request, options);
            result.await.unwrap_or_else(|error| Err(Status::internal(error.to_string())))
        };
        let (started, mut remaining, mut was_refused) = (self.clock.now(), deadline, false);
        let result = loop {
            let status = match once(request.clone(), remaining).await {
                Err(status) if status.code() == Code::Unavailable => status,
                result => break result,
            };
            let is_refusal = status.source().is_none();
            remaining = deadline.saturating_sub(self.clock.now() - started).saturating_sub(RETRY_WAIT);
            if remaining.is_zero() || (is_refusal && was_refused) {
                break Err(status);
            }
            was_refused |= is_refusal;
            let _ = self.clock.sleep(RETRY_WAIT).await;
        };
        if let Some(health) = &self.health {
            match result.as_ref().map_err(Status::code) {
                // A server that enforces the deadline itself may cancel the call.
                Err(Code::DeadlineExceeded | Code::Cancelled) => health.record_timeout(started),
                Err(Code::Unavailable) => {}
                _ => health.record_response(),
            }
        }
        result
    }
}

/// Implements a service trait by forwarding each call to the module.
macro_rules! forward_calls {
    ($($service:ident { $($method:ident $name:ident($request:ident) -> $response:ident;)* })*) => {$(
        #[tonic::async_trait]
        impl $service for Remote {
            $(async fn $method(&self, request: Request<$request>) -> CallResult<Response<$response>> {
                let response = self.client.call(self.client.deadline, path!($service, $name), request);
                response.await.map(Response::new)
            })*
        }
    )*};
}

forward_calls! {
    SecretResolver {
        resolve_secret ResolveSecret(ResolveSecretRequest) -> ResolveSecretResponse;
    }
    Hook {
        decorate_task DecorateTask(DecorateTaskRequest) -> DecorateTaskResponse;
        decorate_executor DecorateExecutor(DecorateExecutorRequest) -> DecorateExecutorResponse;
        executor_removed ExecutorRemoved(ExecutorRemovedRequest) -> ExecutorRemovedResponse;
    }
    Isolator {
        prepare Prepare(PrepareRequest) -> PrepareResponse;
        update Update(UpdateRequest) -> UpdateResponse;
        cleanup Cleanup(CleanupRequest) -> CleanupResponse;
    }
    ContainerLogger {
        prepare_logger PrepareLogger(PrepareLoggerRequest) -> PrepareLoggerResponse;
    }
    DiskProfileAdaptor {
        get_profiles GetProfiles(GetProfilesRequest) -> GetProfilesResponse;
    }
    ResourceEstimator {
        estimate Estimate(EstimateRequest) -> EstimateResponse;
    }
    QosController {
        get_corrections GetCorrections(GetCorrectionsRequest) -> GetCorrectionsResponse;
    }
    Authenticator {
        authenticate Authenticate(AuthenticateRequest) -> AuthenticateResponse;
        verify_digest VerifyDigest(VerifyDigestRequest) -> VerifyDigestResponse;
    }
    Allocator {
        review_offers ReviewOffers(ReviewOffersRequest) -> ReviewOffersResponse;
    }
    Authorizer {
        get_approver GetApprover(GetApproverRequest) -> GetApproverResponse;
    }
    ObjectAuthorizer {
        authorize Authorize(AuthorizeRequest) -> AuthorizeResponse;
    }
}

/// Wraps a remote module as an extension for one service.
pub(crate) fn extension<T: ?Sized>(remote: Arc<Remote>, service: fn(Arc<Remote>) -> Arc<T>) -> Extension<T> {
    Extension {
        module: remote.client.module.clone(),
        on_failure: remote.on_failure,
        service: service(remote),
    }
}

/// The connected modules, cached so that a module with several services is started only once.
#[derive(Default)]
pub(crate) struct Remotes(BTreeMap<String, Arc<Remote>>);

impl Remotes {
    /// Returns the module, connecting to it if necessary, and checks that it implements `service`.
    pub(crate) async fn get(
        &mut self,
        node: &Node,
        module: &str,
        parameters: &[(String, String)],
        service: &'static str,
    ) -> Result<Arc<Remote>, ModuleError> {
        let remote = self.connect(node, module, parameters, service).await?;
        remote.require_service(service)?;
        Ok(remote)
    }

    /// Returns the module, connecting to it if necessary. `service` is for the error about a built-in module.
    pub(crate) async fn connect(
        &mut self,
        node: &Node,
        module: &str,
        parameters: &[(String, String)],
        service: &'static str,
    ) -> Result<Arc<Remote>, ModuleError> {
        if !self.0.contains_key(module) {
            let remote = Remote::connect(node, module, parameters).await?;
            let remote = remote.ok_or_else(|| ModuleError::Kind { name: module.to_owned(), service })?;
            self.0.insert(module.to_owned(), Arc::new(remote));
        }
        Ok(Arc::clone(&self.0[module]))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(parameters: &[(&str, &str)]) -> Result<Option<ConnectionConfig>, String> {
        let parameters: Vec<_> =
            parameters.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        ConnectionConfig::read("m", &parameters).map_err(|error| error.to_string())
    }

    #[test]
    fn daemon_parameters_are_separated_from_module_parameters() {
        let config = read(&[("command", "m"), ("deadline", "2secs"), ("on_failure", "open"), ("realm", "x")]);
        let parameters = BTreeMap::from([("realm".to_owned(), "x".to_owned())]);
        let (location, deadline) = (Location::Command("m".to_owned(), parameters), Duration::from_secs(2));
        assert_eq!(config, Ok(Some(ConnectionConfig { location, deadline, on_failure: OnFailure::Open })));
        assert_eq!(read(&[("size", "5")]), Ok(None));
    }

    #[test]
    fn invalid_parameter_is_rejected_by_name() {
        for (parameters, part) in [
            (&[("endpoint", "a:1"), ("command", "m")][..], "'command' for module 'm': cannot be combined"),
            (&[("endpoint", "a:1"), ("realm", "x")], "'realm' for module 'm': only"),
            (&[("endpoint", "a:1"), ("deadline", "soon")], "'deadline'"),
            (&[("endpoint", "a:1"), ("deadline", "0secs")], "'deadline'"),
            (&[("endpoint", "a:1"), ("on_failure", "ignore")], "expected 'open' or 'closed'"),
        ] {
            let error = read(parameters).unwrap_err();
            assert!(error.contains(part), "{error}");
        }
    }
}
