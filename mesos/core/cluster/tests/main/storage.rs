//! CREATE_VOLUME on offered resources. A resource provider applies it, and the result is offered later.

use mesos_api::internal::update_slave_message::{Operations, ResourceProvider, ResourceProviders};
use mesos_api::internal::{ApplyOperationMessage, UpdateOperationStatusMessage, UpdateSlaveMessage};
use mesos_api::v1::agent_info::capability::Type as Capability;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::CreateVolume;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{
    AgentId, FrameworkId, OperationState, OperationStatus, Resource, ResourceProviderInfo, Uuid, agent_info,
    value,
};
use mesos_cluster::{ConnectionId, FromAgent, ToAgent};

use crate::harness::*;

const POOL: &str = r#"{"provider_id":{"value":"p"},"name":"disk","type":"SCALAR","scalar":{"value":100},
    "disk":{"source":{"type":"RAW","profile":"fs"}}}"#;

pub(crate) fn pool(megabytes: f64) -> Resource {
    let mut pool: Resource = mesos_api::json::from_slice(POOL.as_bytes()).unwrap();
    pool.scalar = Some(value::Scalar { value: megabytes });
    pool
}

/// Returns the volume created from a part of the pool.
pub(crate) fn volume(source: &Resource) -> Resource {
    let mut volume = source.clone();
    let source = volume.disk.as_mut().unwrap().source.as_mut().unwrap();
    source.set_type(SourceType::Mount);
    source.id = Some("v".into());
    volume
}

pub(crate) fn create(source: Resource) -> Operation {
    let mut create = CreateVolume { source, ..Default::default() };
    create.set_target_type(SourceType::Mount);
    Operation::create_volume(create)
}

pub(crate) struct Storage {
    pub(crate) world: World,
    pub(crate) agent: AgentId,
    pub(crate) link: ConnectionId,
    pub(crate) framework: FrameworkId,
    pub(crate) scheduler: ConnectionId,
}

impl Storage {
    /// Creates a framework, and an agent whose resource provider has a 100 MB pool.
    pub(crate) fn new() -> Self {
        Self::with(&[
            Capability::ResourceProvider,
            Capability::AgentOperationFeedback,
            Capability::ResizeVolume,
        ])
    }

    /// Like [`Self::new`], with these agent capabilities in addition to the default ones.
    pub(crate) fn with(capabilities: &[Capability]) -> Self {
        let mut storage = Self::with_resources(capabilities, "cpus:4;mem:1024");
        storage.provide(vec![pool(100.0)], Vec::new());
        storage
    }

    /// Creates a framework, and an agent with these resources and no resource provider.
    pub(crate) fn with_resources(capabilities: &[Capability], resources: &str) -> Self {
        let mut world = World::new();
        let link = world.connection();
        let mut message = register_message(link, resources);
        let capabilities = capabilities.iter().map(|it| agent_info::Capability { r#type: Some(*it as i32) });
        message.agent_capabilities.extend(capabilities);
        message.resource_version_uuid = Some(Uuid { value: vec![9; 16] });
        world.register(peer(link), message);
        let agent = world.cluster.state().agents.keys().next_back().unwrap().clone();
        let (framework, scheduler) = world.framework(plain());
        Self { world, agent, link, framework, scheduler }
    }

    pub(crate) fn provide(
        &mut self,
        total_resources: Vec<Resource>,
        operations: Vec<mesos_api::v1::Operation>,
    ) {
        let provider = ResourceProvider {
            info: Some(ResourceProviderInfo { id: Some("p".into()), ..ResourceProviderInfo::default() }),
            total_resources,
            operations: Operations { operations },
            resource_version_uuid: Uuid { value: vec![1; 16] },
        };
        let update = UpdateSlaveMessage {
            slave_id: self.agent.clone(),
            update_oversubscribed_resources: Some(false),
            resource_providers: Some(ResourceProviders { providers: vec![provider] }),
            ..UpdateSlaveMessage::default()
        };
        self.world.agent_sends(self.link, FromAgent::Update(update));
    }

    /// Accepts an offer for an operation on 40 MB of the pool.
    fn begin(&mut self) -> ApplyOperationMessage {
        self.accept(create(pool(40.0))).expect("the operation is sent")
    }

    /// Accepts an offer for an operation and returns the message sent to the agent, if any.
    pub(crate) fn accept(&mut self, operation: Operation) -> Option<ApplyOperationMessage> {
        let offer = self.world.one_offer(&self.framework);
        let before = self.world.messages(self.link).len();
        self.world.accept(self.scheduler, &self.framework, &[offer.id], vec![operation]);
        self.world.messages(self.link).into_iter().skip(before).find_map(|message| match message {
            ToAgent::ApplyOperation(message) => Some(*message),
            _ => None,
        })
    }

    pub(crate) fn end(
        &mut self,
        apply: &ApplyOperationMessage,
        state: OperationState,
        converted: Vec<Resource>,
    ) {
        let status = OperationStatus {
            state: state.into(),
            converted_resources: converted,
            uuid: Some(Uuid { value: vec![3; 16] }),
            ..OperationStatus::default()
        };
        let update = UpdateOperationStatusMessage {
            framework_id: Some(self.framework.clone()),
            slave_id: Some(self.agent.clone()),
            status,
            latest_status: None,
            operation_uuid: apply.operation_uuid.clone(),
        };
        self.world.agent_sends(self.link, FromAgent::OperationUpdate(update));
    }

    /// Returns the disks in a new offer.
    pub(crate) fn offered(&mut self) -> Vec<(SourceType, f64)> {
        let offer = self.world.one_offer(&self.framework);
        let disks = offer.resources.iter().filter(|resource| resource.name == "disk");
        let mut disks: Vec<_> = disks
            .map(|disk| {
                let source = disk.disk.as_ref().and_then(|disk| disk.source.as_ref()).unwrap();
                (source.r#type(), disk.scalar.as_ref().unwrap().value)
            })
            .collect();
        disks.sort_by(|a, b| a.1.total_cmp(&b.1));
        disks
    }
}

#[test]
fn pending_operation_holds_its_disk_and_the_result_is_offered() {
    let mut storage = Storage::new();
    let apply = storage.begin();
    assert_eq!(apply.resource_version_uuid.uuid.value, [1; 16]);
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Raw, 60.0)]);
    let source = apply.operation_info.create_volume.as_ref().unwrap().source.clone();
    storage.end(&apply, OperationState::OperationFinished, vec![volume(&source)]);
    // A duplicate status has no effect.
    storage.end(&apply, OperationState::OperationFinished, vec![volume(&source)]);
    assert!(storage.world.cluster.state().agent(&storage.agent).unwrap().operations.is_empty());
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Mount, 40.0)]);
}

#[test]
fn disk_of_a_failed_operation_is_offered_again() {
    let mut storage = Storage::new();
    let apply = storage.begin();
    storage.end(&apply, OperationState::OperationFailed, Vec::new());
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Raw, 100.0)]);
}

/// The agent sends the new total before the status.
#[test]
fn conversion_already_in_the_total_is_not_applied_twice() {
    let mut storage = Storage::new();
    let apply = storage.begin();
    let made = volume(&pool(40.0));
    let mut latest_status = OperationStatus { converted_resources: vec![made.clone()], ..Default::default() };
    latest_status.set_state(OperationState::OperationFinished);
    let operation = mesos_api::v1::Operation {
        framework_id: Some(storage.framework.clone()),
        info: apply.operation_info.clone(),
        latest_status,
        uuid: apply.operation_uuid.clone(),
        ..Default::default()
    };
    storage.provide(vec![pool(60.0), made.clone()], vec![operation]);
    storage.world.check();
    storage.end(&apply, OperationState::OperationFinished, vec![made]);
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Mount, 40.0), (SourceType::Raw, 60.0)]);
}

#[test]
fn operation_continues_after_its_framework_is_removed() {
    let mut storage = Storage::new();
    let apply = storage.begin();
    let teardown = typed(mesos_api::v1::scheduler::call::Type::Teardown);
    let framework = storage.framework.clone();
    storage.world.call(storage.scheduler, &framework, teardown);
    storage.world.check();
    (storage.framework, storage.scheduler) = storage.world.framework(plain());
    storage.end(&apply, OperationState::OperationFinished, vec![volume(&pool(40.0))]);
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Mount, 40.0), (SourceType::Raw, 60.0)]);
}

#[test]
fn removing_an_agent_releases_its_operations() {
    let mut storage = Storage::new();
    storage.begin();
    let gone = mesos_api::internal::UnregisterSlaveMessage { slave_id: storage.agent.clone() };
    storage.world.agent_sends(storage.link, FromAgent::Unregister(gone));
    storage.world.check();
    assert!(storage.world.cluster.state().framework(&storage.framework).unwrap().allocated().is_empty());
}

#[test]
fn create_volume_requires_an_offered_raw_disk_of_a_provider() {
    let mut storage = Storage::new();
    let offer = storage.world.one_offer(&storage.framework);
    let mut own = pool(40.0);
    own.provider_id = None;
    let operations = vec![create(own), create(volume(&pool(40.0))), create(pool(101.0))];
    storage.world.accept(storage.scheduler, &storage.framework, &[offer.id], operations);
    let messages = storage.world.messages(storage.link);
    assert!(!messages.iter().any(|message| matches!(message, ToAgent::ApplyOperation(_))), "{messages:?}");
    storage.world.check();
    assert_eq!(storage.offered(), [(SourceType::Raw, 100.0)]);
}
