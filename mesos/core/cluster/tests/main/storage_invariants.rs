//! Property tests for storage operations: accounting is consistent after every step, and every operation
//! eventually completes.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::internal::{ReregisterSlaveMessage, UpdateOperationStatusMessage};
use mesos_api::v1::{self, OperationState, OperationStatus, Uuid};
use mesos_cluster::{FromAgent, Input, ToAgent};
use mesos_resources::{Conversion, Resources};
use proptest::prelude::*;

use crate::feedback::{named, sent};
use crate::harness::*;
use crate::storage::{Storage, create, pool, volume};

/// A random event. The numbers are indexes into the existing entities.
#[derive(Clone, Debug)]
enum Event {
    /// The framework requests a volume. The message to the agent may be lost.
    Begin {
        named: bool,
        lost: bool,
    },
    End {
        operation: usize,
        fails: bool,
    },
    Acknowledge(usize),
    ResendStatuses,
    Resubscribe,
    /// The framework is removed and a new one subscribes.
    Replace,
    AgentDisconnects,
    /// The agent reregisters, and may send terminal statuses before its resource update.
    AgentReregisters {
        statuses_first: bool,
    },
    FailOver,
}

fn event() -> impl Strategy<Value = Event> {
    use Event::*;
    let n = 0..8usize;
    prop_oneof![
        6 => (any::<bool>(), prop::bool::weighted(0.1)).prop_map(|(named, lost)| Begin { named, lost }),
        5 => (n.clone(), prop::bool::weighted(0.3)).prop_map(|(operation, fails)| End { operation, fails }),
        4 => n.prop_map(Acknowledge),
        2 => Just(ResendStatuses),
        1 => Just(Resubscribe),
        1 => Just(Replace),
        1 => Just(AgentDisconnects),
        3 => any::<bool>().prop_map(|statuses_first| AgentReregisters { statuses_first }),
        1 => Just(FailOver),
    ]
}

fn is_pending(operation: &v1::Operation) -> bool {
    operation.latest_status.state() == OperationState::OperationPending
}

/// A cluster with a simulated agent that applies operations.
struct History {
    storage: Storage,
    /// The agent's reregistration message.
    reregistration: ReregisterSlaveMessage,
    /// The resource provider's total resources.
    total: Resources,
    /// The provider's operations, kept until their terminal status is acknowledged.
    operations: BTreeMap<Vec<u8>, v1::Operation>,
    /// The number of messages that the agent has processed.
    read: usize,
    is_connected: bool,
    count: u8,
}

impl History {
    fn new() -> Self {
        let storage = Storage::new();
        let mut reregistration = storage.world.reregistration_of(&storage.agent);
        reregistration.resource_version_uuid = Some([9; 16].into());
        let read = storage.world.messages(storage.link).len();
        let total = Resources::from_protos([pool(100.0)]).unwrap();
        Self {
            storage,
            reregistration,
            total,
            operations: BTreeMap::new(),
            read,
            is_connected: true,
            count: 0,
        }
    }

    fn next(&mut self) -> u8 {
        self.count += 1;
        self.count
    }

    /// Processes the agent's pending messages, or drops them if `is_lost` is set.
    fn read(&mut self, is_lost: bool) {
        while let Some(message) = self.storage.world.messages(self.storage.link).get(self.read).cloned() {
            self.read += 1;
            match message {
                _ if is_lost => {}
                ToAgent::ApplyOperation(apply) => {
                    let mut operation = v1::Operation {
                        framework_id: apply.framework_id,
                        info: apply.operation_info,
                        uuid: apply.operation_uuid,
                        ..Default::default()
                    };
                    operation.latest_status.set_state(OperationState::OperationPending);
                    self.operations.insert(operation.uuid.value.clone(), operation);
                }
                ToAgent::AcknowledgeOperation(message) => {
                    let uuid = &message.operation_uuid.value;
                    let status = self.operations.get(uuid).and_then(|it| it.latest_status.uuid.as_ref());
                    if status == Some(&message.status_uuid) {
                        self.operations.remove(uuid);
                    }
                }
                ToAgent::ReconcileOperations(message) => {
                    for requested in message.operations {
                        let uuid = requested.operation_uuid;
                        if !self.operations.contains_key(&uuid.value) {
                            let operation = v1::Operation { uuid: uuid.clone(), ..Default::default() };
                            self.operations.insert(uuid.value.clone(), operation);
                            self.end(&uuid.value, OperationState::OperationDropped, Vec::new());
                        }
                    }
                }
                _ => {}
            }
        }
    }

    fn end(&mut self, uuid: &[u8], state: OperationState, converted_resources: Vec<v1::Resource>) {
        let status_uuid = Some(Uuid::from([self.next(); 16]));
        let Some(operation) = self.operations.get_mut(uuid) else { return };
        let status = OperationStatus {
            state: state.into(),
            converted_resources,
            uuid: status_uuid,
            ..Default::default()
        };
        operation.latest_status = status;
        self.send_status(uuid);
    }

    /// Sends an operation's latest status to the master.
    fn send_status(&mut self, uuid: &[u8]) {
        let Some(operation) = self.operations.get(uuid).filter(|_| self.is_connected) else { return };
        let update = UpdateOperationStatusMessage {
            framework_id: operation.framework_id.clone(),
            slave_id: Some(self.storage.agent.clone()),
            status: operation.latest_status.clone(),
            latest_status: None,
            operation_uuid: operation.uuid.clone(),
        };
        self.storage.world.agent_sends(self.storage.link, FromAgent::OperationUpdate(update));
    }

    /// Sends the agent's resources and operations to the master.
    fn provide(&mut self) {
        let known = self.operations.values().filter(|operation| operation.info.r#type.is_some());
        let known = known.cloned().collect();
        self.storage.provide(self.total.to_protos(), known);
        self.read(false);
    }

    fn begin(&mut self, is_named: bool, is_lost: bool) {
        let name = format!("o{}", self.next());
        let Storage { world, framework, scheduler, .. } = &mut self.storage;
        let Some(offer) = world.offer(framework, "*").pop() else { return };
        let mut free = Resources::from_protos(offer.resources).unwrap();
        free.unallocate();
        let has_capacity = free.contains(&Resources::from_protos([pool(10.0)]).unwrap());
        let wanted = create(pool(10.0));
        let wanted = if is_named { named(&name, wanted) } else { wanted };
        world.accept(
            *scheduler,
            framework,
            &[offer.id],
            has_capacity.then_some(wanted).into_iter().collect(),
        );
        self.read(is_lost);
    }

    fn apply(&mut self, event: Event) {
        match event {
            Event::Begin { named, lost } => self.begin(named, lost),
            Event::End { operation, fails } => {
                let pending = self.operations.values().filter(|operation| is_pending(operation));
                let pending: Vec<Vec<u8>> = pending.map(|operation| operation.uuid.value.clone()).collect();
                let Some(uuid) = pending.get(operation % pending.len().max(1)) else { return };
                if fails {
                    return self.end(uuid, OperationState::OperationFailed, Vec::new());
                }
                let mut made = volume(&pool(10.0));
                let source = made.disk.as_mut().and_then(|disk| disk.source.as_mut()).unwrap();
                source.id = Some(format!("v{}", self.next()));
                let resources = |one: &v1::Resource| Resources::from_protos([one.clone()]).unwrap();
                let conversion = Conversion::new(resources(&pool(10.0)), resources(&made));
                self.total = self.total.convert(&conversion).unwrap();
                self.end(uuid, OperationState::OperationFinished, vec![made]);
            }
            Event::Acknowledge(n) => {
                let sent = self.sent();
                if let Some(status) = sent.get(n % sent.len().max(1)) {
                    self.acknowledge(status);
                }
            }
            Event::ResendStatuses => {
                let ended = self.operations.values().filter(|operation| !is_pending(operation));
                for uuid in ended.map(|operation| operation.uuid.value.clone()).collect::<Vec<_>>() {
                    self.send_status(&uuid);
                }
            }
            Event::Resubscribe => self.storage.subscribe_again(),
            Event::Replace => {
                self.storage.world.input(Input::SchedulerDisconnected(self.storage.scheduler));
                (self.storage.framework, self.storage.scheduler) = self.storage.world.framework(plain());
            }
            Event::AgentDisconnects => {
                self.is_connected = false;
                self.storage.world.input(Input::AgentDisconnected(self.storage.link));
            }
            Event::AgentReregisters { statuses_first } => {
                self.storage.world.reregister(peer(self.storage.link), self.reregistration.clone());
                self.is_connected = true;
                if statuses_first {
                    self.apply(Event::ResendStatuses);
                }
                self.provide();
            }
            Event::FailOver => {
                self.storage.world.fail_over();
                (self.read, self.is_connected) = (0, false);
            }
        }
        self.read(false);
    }

    /// Returns the statuses sent to the framework that can be acknowledged.
    fn sent(&self) -> Vec<OperationStatus> {
        let sent = sent(&self.storage.world, self.storage.scheduler).into_iter();
        sent.filter(|status| status.uuid.is_some()).collect()
    }

    fn acknowledge(&mut self, status: &OperationStatus) {
        if let (Some(id), Some(uuid)) = (&status.operation_id, &status.uuid) {
            self.storage.acknowledge(&id.value, uuid.clone());
            self.read(false);
        }
    }

    /// Reconnects the agent and the framework, and completes all operations.
    fn settle(&mut self) {
        self.apply(Event::AgentReregisters { statuses_first: false });
        self.apply(Event::Resubscribe);
        while self.operations.values().any(is_pending) {
            self.apply(Event::End { operation: 0, fails: false });
        }
        // The master acknowledges the operations of removed frameworks once it stops waiting for them.
        self.storage.world.advance(Duration::from_mins(10));
        self.apply(Event::ResendStatuses);
        for status in self.sent() {
            self.acknowledge(&status);
        }
    }
}

proptest! {
    #[test]
    fn no_disk_is_lost_and_every_operation_completes(events in prop::collection::vec(event(), 1..60)) {
        let mut history = History::new();
        for event in events {
            history.apply(event);
            history.storage.world.check();
        }
        history.settle();
        let Storage { world, agent, .. } = &history.storage;
        world.check();
        check_allocated(&world.cluster, &world.allocator);
        let agent = world.cluster.state().agent(agent).unwrap();
        prop_assert_eq!(agent.total.filter(|resource| resource.provider_id().is_some()), history.total);
        prop_assert!(agent.operations.is_empty() && history.operations.is_empty());
    }
}
