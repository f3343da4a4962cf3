//! Who provides resources to an agent, and what the two say to each other.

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

use process::ManagerProcess;
use registry::Registry;
pub use registry::RemovalError;

/// The header that ties calls to the subscription they belong to.
pub(crate) const STREAM_ID: &str = "Mesos-Stream-Id";

/// What the agent is told of providers.
#[derive(Debug, Clone, PartialEq)]
pub enum Report {
    /// All that a provider has now.
    State(Box<ProviderState>),
    /// What became of an operation.
    Status(ResourceProviderId, Box<UpdateOperationStatus>),
    /// A provider is gone; it may come back.
    Disconnected(ResourceProviderId),
    /// These providers never come back: an operator has said so, now or before the agent was started.
    Removed(Vec<ResourceProviderId>),
}

/// All that a provider has.
#[derive(Debug, Clone, PartialEq)]
pub struct ProviderState {
    /// Who it is; with its id.
    pub info: ResourceProviderInfo,
    /// Changes whenever the resources do in a way that nobody asked for.
    pub version: Uuid,
    /// Its resources.
    pub resources: Resources,
    /// The operations that are not over.
    pub operations: Vec<Operation>,
}

/// The resource providers of an agent: an actor that they subscribe at, by
/// `POST /api/v1/resource_provider`. Clones are the same manager.
#[derive(Clone, Debug)]
pub struct Manager {
    pid: Pid<ManagerProcess>,
    /// Held from the look at it until the actor knows the outcome: nobody subscribes while he is being removed.
    registry: Mutex<Option<Registry>>,
}

impl Manager {
    /// Starts a manager without providers; `report` is called with what they say, in order. It takes none before
    /// it is [opened](Self::open).
    pub fn start(node: &Node, report: impl Fn(Report) + Send + 'static) -> Self {
        Self { pid: node.spawn(ManagerProcess::new(Box::new(report))), registry: Mutex::new(None) }
    }

    /// Takes up the registry in `meta`, the directory of the agent's id, and takes providers from then on. Later calls
    /// change nothing.
    ///
    /// If the agent `has_run_before` under this id and there is no registry, providers are believed the ids that they
    /// bring, for as long as this manager runs.
    ///
    /// The future is ready with the reason when the registry cannot be read or written.
    pub fn open(&self, meta: PathBuf, has_run_before: bool) -> Future<Result<(), String>> {
        let this = self.clone();
        self.pid.node().run(async move {
            let mut slot = this.registry.lock().await.map_err(|error| error.to_string())?;
            if slot.is_none() {
                let opened = this.pid.node().run_blocking(move || Registry::open(&meta, has_run_before));
                let registry = slot.insert(opened.await.map_err(|error| error.to_string())??);
                let removed: Vec<_> = registry.removed().cloned().collect();
                if !removed.is_empty() {
                    this.pid.tell(move |manager, _cx| manager.removed(removed));
                }
            }
            Ok(())
        })
    }

    /// Removes a provider that is away, for good. That is on disk, and reported, when the future is ready.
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

    /// The type and the name of a provider that has subscribed at any time, and is not removed.
    pub async fn name_of(&self, id: &ResourceProviderId) -> Option<(String, String)> {
        let slot = self.registry.lock().await.ok()?;
        slot.as_ref()?.find(id).map(|entry| (entry.r#type().to_owned(), entry.name().to_owned()))
    }

    /// Ends it: all providers are disconnected.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// Answers a request of a provider.
    pub async fn answer(&self, request: Request) -> Response {
        self.take(request).await.unwrap_or_else(|refused| refused)
    }

    async fn take(&self, request: Request) -> Result<Response, Response> {
        if request.method != Method::POST {
            return Err(Response::method_not_allowed(&["POST"], &request.method));
        }
        let call: Call = decode_call(&request)?;
        validation::call(&call).map_err(|error| {
            Response::bad_request(format!("Failed to validate ResourceProvider::Call: {error}"))
        })?;
        let stream_id = request.header(STREAM_ID).map(str::to_owned);
        let ending = |_| Response::service_unavailable("The agent is shutting down");
        if call.r#type() != Type::Subscribe {
            let taken = self.pid.ask(move |manager, _cx| manager.call(call, stream_id.as_deref()));
            return taken.await.map_err(ending)?;
        }
        let media = acceptable(&request)?;
        if stream_id.is_some() {
            let text = format!("Subscribe calls should not include the '{STREAM_ID}' header");
            return Err(Response::bad_request(text));
        }
        let (this, info) = (self.clone(), call.subscribe.unwrap_or_default().resource_provider_info);
        // On the node: a client that goes must not end it between the file and what is known of that.
        let subscribed = self.pid.node().run(async move {
            let mut slot = this.registry.lock().await.map_err(ending)?;
            let closed = || Response::service_unavailable(RemovalError::Closed.to_string());
            let id = slot.as_mut().ok_or_else(closed)?.admit(this.pid.node(), &info).await?;
            this.pid.ask(move |manager, cx| manager.subscribe(cx, id, info, media)).await.map_err(ending)
        });
        subscribed.await.map_err(ending)?
    }

    /// Passes an operation on. One whose provider is not there is dropped: the master asks about it when the
    /// provider is back.
    pub fn apply(&self, provider: ResourceProviderId, operation: ApplyOperation) {
        let event = Event { apply_operation: Some(operation), ..of(event::Type::ApplyOperation) };
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Passes on that the master knows a status.
    pub fn acknowledge(&self, provider: ResourceProviderId, acknowledged: AcknowledgeOperationStatus) {
        let event = Event {
            acknowledge_operation_status: Some(acknowledged),
            ..of(event::Type::AcknowledgeOperationStatus)
        };
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Asks a provider about operations that the master knows and the agent does not.
    pub fn reconcile(&self, provider: ResourceProviderId, operation_uuids: Vec<Uuid>) {
        let event = Event {
            reconcile_operations: Some(event::ReconcileOperations { operation_uuids }),
            ..of(event::Type::ReconcileOperations)
        };
        self.pid.tell(move |manager, _cx| manager.send(&provider, &event));
    }

    /// Has providers make resources ready for containers. Those of the agent itself always are.
    ///
    /// The future is ready with the reason when a provider fails or is not there; it waits for as long as one takes.
    pub fn publish(&self, resources: Vec<Resource>) -> Future<Result<(), String>> {
        self.pid.ask_future(move |manager, _cx| manager.publish(resources))
    }

    /// Who is connected.
    pub fn providers(&self) -> Future<Vec<ResourceProviderInfo>> {
        self.pid.ask(|manager, _cx| manager.providers())
    }
}

fn of(kind: event::Type) -> Event {
    Event { r#type: Some(kind.into()), ..Event::default() }
}

/// Checks the type and the name of a provider or a plugin.
pub(crate) fn identifiers_are_sound(kind: &str, name: &str) -> Result<(), String> {
    validation::identifiers("type", kind)?;
    validation::identifier("name", name)
}

/// How reports leave.
type Reporter = Box<dyn Fn(Report) + Send>;
