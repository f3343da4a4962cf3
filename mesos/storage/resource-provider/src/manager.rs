//! The resource provider manager, which relays messages between an agent and its providers.

mod process;
mod registry;
mod validation;

use std::path::PathBuf;

use libprocess::http::{Method, Request, Response};
use libprocess::sync::Mutex;
use libprocess::{Future, Node, Pid};
use mesos_api::v1::resource_provider::call::{Type, UpdateOperationStatus};
use mesos_api::v1::resource_provider::event::{AcknowledgeOperationStatus, ApplyOperation};
use mesos_api::v1::resource_provider::{Call, Event, event};
use mesos_api::v1::{Operation, Resource, ResourceProviderId, ResourceProviderInfo, Uuid};
use mesos_daemon::media::{acceptable, decode_call};
use mesos_resources::Resources;
use percent_encoding::percent_decode_str;
use stout::error::chain;

use process::ManagerProcess;
use registry::Registry;
pub use registry::RemovalError;

/// The header that associates a call with its subscription.
pub(crate) const STREAM_ID: &str = "Mesos-Stream-Id";

/// The header with the percent-encoded reason for a failed publish request, for which the call has no field.
pub(crate) const ERROR_MESSAGE: &str = "mesos-error-message";

/// A notification from the manager to the agent.
#[derive(Debug, Clone, PartialEq)]
pub enum Report {
    /// The full current state of a provider.
    State(Box<ProviderState>),
    /// An operation status update.
    Status(ResourceProviderId, Box<UpdateOperationStatus>),
    /// A provider disconnected. It may resubscribe.
    Disconnected(ResourceProviderId),
    /// An operator permanently removed these providers, either just now or before the agent started.
    Removed(Vec<ResourceProviderId>),
}

/// The full state of a provider.
#[derive(Debug, Clone, PartialEq)]
pub struct ProviderState {
    /// The provider's description, including its ID.
    pub info: ResourceProviderInfo,
    /// The resource version, which changes whenever the resources change other than through an operation.
    pub version: Uuid,
    /// The provider's total resources.
    pub resources: Resources,
    /// The pending operations.
    pub operations: Vec<Operation>,
}

/// A handle to the actor that an agent's resource providers subscribe to with
/// `POST /api/v1/resource_provider`. Clones refer to the same manager.
#[derive(Clone, Debug)]
pub struct Manager {
    pid: Pid<ManagerProcess>,
    /// Locked from the lookup until the actor has the result, so that a provider cannot subscribe while it is
    /// being removed.
    registry: Mutex<Option<Registry>>,
}

impl Manager {
    /// Starts a manager with no providers. `report` is called with their updates, in order. Subscriptions are
    /// rejected until the manager is [opened](Self::open).
    pub fn start(node: &Node, report: impl Fn(Report) + Send + 'static) -> Self {
        Self { pid: node.spawn(ManagerProcess::new(Box::new(report))), registry: Mutex::new(None) }
    }

    /// Loads the registry from `meta`, the metadata directory for the agent's ID, and starts accepting
    /// subscriptions. Later calls have no effect.
    ///
    /// If the agent `has_run_before` with this ID but there is no registry, the IDs that providers present
    /// are trusted for the lifetime of this manager.
    ///
    /// The future completes with an error if the registry cannot be read or written.
    pub fn open(&self, meta: PathBuf, has_run_before: bool) -> Future<Result<(), String>> {
        let this = self.clone();
        let open = async move {
            let mut slot = this.registry.lock().await?;
            if slot.is_none() {
                let opened = this.pid.node().run_blocking(move || Registry::open(&meta, has_run_before));
                let registry = slot.insert(opened.await??);
                let removed: Vec<_> = registry.removed().cloned().collect();
                if !removed.is_empty() {
                    this.pid.tell(move |manager, _cx| manager.removed(removed));
                }
            }
            Ok(())
        };
        self.pid.node().run(async { open.await.map_err(|error: registry::RegistryError| chain(&error)) })
    }

    /// Permanently removes a disconnected provider. The future completes after the removal has been persisted
    /// and reported.
    pub fn remove(&self, id: ResourceProviderId) -> Future<Result<(), RemovalError>> {
        let this = self.clone();
        self.pid.node().run(async move {
            let mut slot = this.registry.lock().await.map_err(|_| RemovalError::Closed)?;
            let registry = slot.as_mut().ok_or(RemovalError::Closed)?;
            let connected = this.providers().await.map_err(|_| RemovalError::Closed)?;
            if connected.iter().any(|info| info.id.as_ref() == Some(&id)) {
                return Err(RemovalError::Connected(id));
            }
            registry.remove(this.pid.node(), &id).await?;
            this.pid
                .ask(move |manager, _cx| manager.removed(vec![id]))
                .await
                .map_err(|_| RemovalError::Closed)
        })
    }

    /// Returns the type and name of a provider that has ever subscribed and has not been removed.
    pub async fn name_of(&self, id: &ResourceProviderId) -> Option<(String, String)> {
        let slot = self.registry.lock().await.ok()?;
        slot.as_ref()?.find(id).map(|entry| (entry.r#type().to_owned(), entry.name().to_owned()))
    }

    /// Stops the manager and disconnects all providers.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// Handles an HTTP request from a provider.
    pub async fn handle_request(&self, request: Request) -> Response {
        self.handle(request).await.unwrap_or_else(|refused| refused)
    }

    async fn handle(&self, request: Request) -> Result<Response, Response> {
        if request.method != Method::POST {
            return Err(Response::method_not_allowed(&["POST"], &request.method));
        }
        let call: Call = decode_call(&request)?;
        validation::call(&call).map_err(|error| {
            Response::bad_request(format!("Failed to validate ResourceProvider::Call: {error}"))
        })?;
        let stream_id = request.header(STREAM_ID).map(str::to_owned);
        let shutting_down = |_| Response::service_unavailable("The agent is shutting down");
        if call.r#type() != Type::Subscribe {
            let reason = request
                .header(ERROR_MESSAGE)
                .map(|it| percent_decode_str(it).decode_utf8_lossy().into_owned());
            let taken = self.pid.ask(move |manager, _cx| manager.call(call, stream_id.as_deref(), reason));
            return taken.await.map_err(shutting_down)?;
        }
        let media = acceptable(&request)?;
        if stream_id.is_some() {
            let text = format!("Subscribe calls should not include the '{STREAM_ID}' header");
            return Err(Response::bad_request(text));
        }
        let (this, info) = (self.clone(), call.subscribe.unwrap_or_default().resource_provider_info);
        // Run on the node, so that a client disconnect cannot cancel the task between the registry write and
        // the in-memory update.
        let subscribed = self.pid.node().run(async move {
            let mut slot = this.registry.lock().await.map_err(shutting_down)?;
            let closed = || Response::service_unavailable(RemovalError::Closed.to_string());
            let id = slot.as_mut().ok_or_else(closed)?.admit(this.pid.node(), &info).await?;
            this.pid
                .ask(move |manager, cx| manager.subscribe(cx, id, info, media))
                .await
                .map_err(shutting_down)
        });
        subscribed.await.map_err(shutting_down)?
    }

    /// Forwards an operation to its provider. If the provider is disconnected, the operation is dropped, and
    /// the master reconciles it after the provider resubscribes.
    pub fn apply(&self, provider: ResourceProviderId, operation: ApplyOperation) {
        let event = Event::apply_operation(operation);
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Forwards the master's acknowledgement of an operation status.
    pub fn acknowledge(&self, provider: ResourceProviderId, acknowledged: AcknowledgeOperationStatus) {
        let event = Event::acknowledge_operation_status(acknowledged);
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Asks a provider to reconcile operations that are known to the master but not to the agent.
    pub fn reconcile(&self, provider: ResourceProviderId, operation_uuids: Vec<Uuid>) {
        let event = Event::reconcile_operations(event::ReconcileOperations { operation_uuids });
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Asks providers to publish resources for use by containers. The agent's own resources need no
    /// publishing.
    ///
    /// The future completes with an error if a provider fails or is not connected. There is no timeout.
    pub fn publish(&self, resources: Vec<Resource>) -> Future<Result<(), String>> {
        self.pid.ask_future(move |manager, _cx| manager.publish(resources))
    }

    /// Returns the connected providers.
    pub fn providers(&self) -> Future<Vec<ResourceProviderInfo>> {
        self.pid.ask(|manager, _cx| manager.providers())
    }
}

/// Validates the type and name of a provider or a plugin.
pub(crate) fn validate_type_and_name(kind: &str, name: &str) -> Result<(), String> {
    validation::identifiers("type", kind)?;
    validation::identifier("name", name)
}

/// The callback that delivers reports to the agent.
type Reporter = Box<dyn Fn(Report) + Send>;
