//! The actor that holds the provider connections.

use std::collections::BTreeMap;

use libprocess::http::Response;
use libprocess::{Context, Future, Process, Promise, collect};
use mesos_api::ContentType;
use mesos_api::v1::resource_provider::call::{self, Type, UpdatePublishResourcesStatus};
use mesos_api::v1::resource_provider::event::{PublishResources, Subscribed};
use mesos_api::v1::resource_provider::{Call, Event};
use mesos_api::v1::{Resource, ResourceProviderId, ResourceProviderInfo, Uuid};
use mesos_daemon::stream::EventStream;
use mesos_resources::Resources;
use tracing::{info, warn};

use super::{ProviderState, Report, Reporter, STREAM_ID};

/// The limit on bytes buffered for a slow provider. A provider that exceeds it is disconnected.
const STREAM_BYTES_MAX: usize = 64 << 20;

/// The connected providers.
pub(crate) struct ManagerProcess {
    report: Reporter,
    providers: BTreeMap<ResourceProviderId, Connected>,
}

struct Connected {
    info: ResourceProviderInfo,
    stream: EventStream,
    stream_id: String,
    /// The pending publish requests, by request UUID.
    publishing: BTreeMap<Vec<u8>, Promise<Result<(), String>>>,
}

impl Process for ManagerProcess {
    const ID_PREFIX: &'static str = "resource-provider-manager";

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.providers.values().for_each(|provider| provider.stream.close());
    }
}

impl ManagerProcess {
    pub(super) fn new(report: Reporter) -> Self {
        Self { report, providers: BTreeMap::new() }
    }

    pub(super) fn providers(&self) -> Vec<ResourceProviderInfo> {
        self.providers.values().map(|provider| provider.info.clone()).collect()
    }

    /// Subscribes a provider, replacing its previous connection if it has one.
    pub(super) fn subscribe(
        &mut self,
        cx: &mut Context<Self>,
        id: ResourceProviderId,
        mut info: ResourceProviderInfo,
        media: ContentType,
    ) -> Response {
        info.id = Some(id.clone());
        if let Some(earlier) = self.providers.get(&id) {
            earlier.stream.close();
        }
        let (stream, response) = EventStream::open(media, STREAM_BYTES_MAX);
        let stream_id = uuid::Uuid::new_v4().to_string();
        let response = response.with_header(STREAM_ID, stream_id.as_str());
        let subscribed = Subscribed { provider_id: id.clone() };
        stream.send(&Event::subscribed(subscribed));
        cx.spawn(stream.closed(), {
            let (id, stream_id) = (id.clone(), stream_id.clone());
            move |manager, _cx, ()| manager.disconnected(&id, &stream_id)
        });
        info!(%id, name = %info.name, r#type = %info.r#type, "resource provider subscribed");
        let connected = Connected { info, stream, stream_id, publishing: BTreeMap::new() };
        if let Some(earlier) = self.providers.insert(id, connected) {
            earlier.fail("the resource provider resubscribed");
        }
        response
    }

    /// Reports the removal to the agent, after all earlier reports from these providers.
    pub(super) fn removed(&self, ids: Vec<ResourceProviderId>) {
        (self.report)(Report::Removed(ids));
    }

    fn disconnected(&mut self, id: &ResourceProviderId, stream_id: &str) {
        // A newer connection may have replaced this one.
        if self.providers.get(id).is_none_or(|provider| provider.stream_id != stream_id) {
            return;
        }
        warn!(%id, "resource provider disconnected");
        if let Some(provider) = self.providers.remove(id) {
            provider.fail("the resource provider disconnected");
        }
        (self.report)(Report::Disconnected(id.clone()));
    }

    /// Handles any call except `SUBSCRIBE`.
    pub(super) fn call(
        &mut self,
        call: Call,
        stream_id: Option<&str>,
        reason: Option<String>,
    ) -> Result<Response, Response> {
        let kind = call.r#type();
        if kind == Type::Unknown {
            return Err(Response::not_implemented("Unknown call type"));
        }
        let id = call.resource_provider_id.unwrap_or_default();
        let Some(provider) = self.providers.get_mut(&id) else {
            return Err(Response::bad_request("Resource provider is not subscribed"));
        };
        let Some(stream_id) = stream_id else {
            let text = format!("All non-subscribe calls should include the '{STREAM_ID}' header");
            return Err(Response::bad_request(text));
        };
        if provider.stream_id != stream_id {
            let text = format!("The stream ID '{stream_id}' does not match that of resource provider {id}");
            return Err(Response::bad_request(text));
        }
        match kind {
            Type::UpdateState => {
                let state = provider.state(call.update_state.unwrap_or_default());
                let state = state.map_err(Response::bad_request)?;
                (self.report)(Report::State(Box::new(state)));
            }
            Type::UpdateOperationStatus => {
                let update = Box::new(call.update_operation_status.unwrap_or_default());
                (self.report)(Report::Status(id, update));
            }
            Type::UpdatePublishResourcesStatus => {
                provider.published(call.update_publish_resources_status.unwrap_or_default(), reason);
            }
            Type::Subscribe | Type::Unknown => {}
        }
        Ok(Response::accepted())
    }

    pub(super) fn send(&mut self, id: &ResourceProviderId, event: &Event) {
        match self.providers.get(id) {
            Some(provider) => {
                provider.stream.send(event);
            }
            None => {
                warn!(%id, event = event.r#type().as_str_name(), "dropping event: resource provider is not connected")
            }
        }
    }

    pub(super) fn publish(&mut self, resources: Vec<Resource>) -> Future<Result<(), String>> {
        let mut of_provider: BTreeMap<ResourceProviderId, Vec<Resource>> = BTreeMap::new();
        for resource in resources {
            if let Some(id) = resource.provider_id.clone() {
                of_provider.entry(id).or_default().push(resource);
            }
        }
        let mut waiting = Vec::new();
        for (id, resources) in of_provider {
            let Some(provider) = self.providers.get_mut(&id) else {
                return Future::ready(Err(format!("resource provider {id} is not connected")));
            };
            let uuid = uuid::Uuid::new_v4().as_bytes().to_vec();
            let (promise, future) = Promise::pair();
            provider.publishing.insert(uuid.clone(), promise);
            let publish = PublishResources { uuid: Uuid { value: uuid }, resources };
            let event = Event::publish_resources(publish);
            provider.stream.send(&event);
            waiting.push(future);
        }
        collect(waiting).then(|outcomes| outcomes.into_iter().collect())
    }
}

impl Connected {
    /// Converts an update to the provider's state. Validation has already checked that every resource carries
    /// the provider's ID.
    fn state(&self, update: call::UpdateState) -> Result<ProviderState, String> {
        Ok(ProviderState {
            info: self.info.clone(),
            version: update.resource_version_uuid,
            resources: Resources::from_protos(update.resources)
                .map_err(|error| format!("'update_state.resources': {error}"))?,
            operations: update.operations,
        })
    }

    fn published(&mut self, update: UpdatePublishResourcesStatus, reason: Option<String>) {
        let Some(promise) = self.publishing.remove(&update.uuid.value) else {
            warn!(name = %self.info.name, "ignoring publish status for an unknown request");
            return;
        };
        promise.set(match update.status() {
            call::update_publish_resources_status::Status::Ok => Ok(()),
            _ => {
                let reason = reason.map(|reason| format!(": {reason}")).unwrap_or_default();
                Err(format!("resource provider '{}' failed to publish the resources{reason}", self.info.name))
            }
        });
    }

    fn fail(self, reason: &str) {
        self.publishing.into_values().for_each(|promise| promise.set(Err(reason.to_owned())));
    }
}
