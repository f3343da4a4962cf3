//! A framework that reserves capacity, creates disks from it and persistent volumes on them, keeps the first
//! disk and destroys the others. It derives each step from its offers.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::json::from_str;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{
    Create, CreateVolume, Destroy, DestroyVolume, Reserve, Type, Unreserve,
};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::value::Scalar;
use mesos_api::v1::{self, FrameworkId, FrameworkInfo, OperationState, OperationStatus};
use mesos_cluster::{Offer, SchedulerEvent};
use mesos_resources::{Resource, Resources, is_operation_terminal};
use mesos_storage::disks::volume_id;

#[derive(Default)]
pub(crate) struct Framework {
    id: Option<FrameworkId>,
    /// The number of disks still to request.
    wanted: usize,
    /// The number of operations submitted.
    pub(crate) asked: usize,
    /// The operations with no terminal status yet.
    pub(crate) open: BTreeSet<String>,
    /// All terminal states received, by operation ID.
    pub(crate) ends: BTreeMap<String, BTreeSet<OperationState>>,
    /// The volumes whose data the framework no longer needs.
    pub(crate) released: BTreeSet<String>,
    /// The volume that the framework keeps: the first one that it is offered.
    kept: Option<String>,
    /// The last offer with a provider's resources.
    pub(crate) last_offer: Resources,
}

impl Framework {
    pub(crate) fn new(wanted: usize) -> Self {
        Self { wanted, ..Self::default() }
    }

    pub(crate) fn subscribe(&self) -> call::Subscribe {
        let info = r#"{"user":"u","name":"n","roles":["r"],"failover_timeout":1e6,"checkpoint":true,
            "capabilities":[{"type":"MULTI_ROLE"},{"type":"RESERVATION_REFINEMENT"}]}"#;
        let framework_info = FrameworkInfo { id: self.id.clone(), ..from_str(info).unwrap() };
        call::Subscribe { framework_info, ..Default::default() }
    }

    fn call(&self, kind: call::Type) -> Call {
        Call { r#type: Some(kind.into()), framework_id: self.id.clone(), ..Call::default() }
    }

    pub(crate) fn reconcile(&self) -> Option<Call> {
        let ask = |id: &String| call::reconcile_operations::Operation {
            operation_id: id.as_str().into(),
            ..Default::default()
        };
        let reconcile_operations =
            Some(call::ReconcileOperations { operations: self.open.iter().map(ask).collect() });
        (!self.open.is_empty())
            .then(|| Call { reconcile_operations, ..self.call(call::Type::ReconcileOperations) })
    }

    pub(crate) fn handle_event(&mut self, event: SchedulerEvent) -> Vec<Call> {
        match event {
            SchedulerEvent::Subscribed { framework, .. } => self.id = Some(framework),
            SchedulerEvent::Offers { offers, .. } => {
                return offers.iter().map(|it| self.accept(it)).collect();
            }
            SchedulerEvent::OperationUpdate(update) => return self.note(update.status).into_iter().collect(),
            _ => {}
        }
        Vec::new()
    }

    fn note(&mut self, status: OperationStatus) -> Option<Call> {
        let (state, operation_id) = (status.state(), status.operation_id?);
        if is_operation_terminal(state) {
            self.ends.entry(operation_id.value.clone()).or_default().insert(state);
        }
        // `OPERATION_UNKNOWN` means that the operation was lost before it was recorded anywhere.
        if is_operation_terminal(state) || state == OperationState::OperationUnknown {
            self.open.remove(&operation_id.value);
        }
        let acknowledge_operation_status = Some(call::AcknowledgeOperationStatus {
            agent_id: status.agent_id,
            resource_provider_id: status.resource_provider_id,
            uuid: status.uuid?.value,
            operation_id,
        });
        Some(Call { acknowledge_operation_status, ..self.call(call::Type::AcknowledgeOperationStatus) })
    }

    fn accept(&mut self, offer: &Offer) -> Call {
        if offer.resources.iter().any(|it| it.provider_id().is_some()) {
            self.last_offer = offer.resources.clone();
        }
        let disks = offer.resources.iter().filter(|it| it.provider_id().is_some());
        let mut operations: Vec<_> = disks.flat_map(|disk| self.next_for(disk)).collect();
        for operation in &mut operations {
            self.asked += 1;
            let id = format!("{}-{}", operation.r#type().as_str_name(), self.asked);
            operation.id = Some(id.as_str().into());
            self.open.insert(id);
        }
        let accept = Some(call::Accept { offer_ids: vec![offer.id.clone()], operations, filters: None });
        Call { accept, ..self.call(call::Type::Accept) }
    }

    fn next_for(&mut self, disk: &Resource) -> Vec<Operation> {
        let mut changed = disk.to_proto();
        let info = changed.disk.as_mut().unwrap();
        match volume_id(disk) {
            None if disk.is_reserved() => vec![operation(Type::Unreserve, changed)],
            None if self.wanted > 0 => {
                self.wanted -= 1;
                changed.scalar = Some(Scalar { value: 10.0 });
                changed.reservations = vec![from_str(r#"{"type":"DYNAMIC","role":"r"}"#).unwrap()];
                vec![operation(Type::Reserve, changed.clone()), operation(Type::CreateVolume, changed)]
            }
            _ if disk.disk_source() == Some(SourceType::Raw) => Vec::new(),
            Some(id) if !disk.is_persistent_volume() => {
                info.persistence = Some(from_str(&format!(r#"{{"id":"{id}"}}"#)).unwrap());
                info.volume = Some(from_str(r#"{"container_path":"data","mode":"RW"}"#).unwrap());
                vec![operation(Type::Create, changed)]
            }
            None => Vec::new(),
            Some(id) if self.kept.get_or_insert_with(|| id.to_owned()) == id => Vec::new(),
            Some(id) => {
                self.released.insert(id.to_owned());
                (info.persistence, info.volume) = (None, None);
                vec![operation(Type::Destroy, disk.to_proto()), operation(Type::DestroyVolume, changed)]
            }
        }
    }
}

fn operation(kind: Type, disk: v1::Resource) -> Operation {
    let mut it = Operation { r#type: Some(kind.into()), ..Operation::default() };
    match kind {
        Type::Reserve => it.reserve = Some(Reserve { resources: vec![disk], ..Default::default() }),
        Type::Unreserve => it.unreserve = Some(Unreserve { resources: vec![disk] }),
        Type::Create => it.create = Some(Create { volumes: vec![disk] }),
        Type::Destroy => it.destroy = Some(Destroy { volumes: vec![disk] }),
        Type::CreateVolume => {
            it.create_volume = Some(CreateVolume { source: disk, target_type: SourceType::Mount.into() })
        }
        _ => it.destroy_volume = Some(DestroyVolume { volume: disk }),
    }
    it
}
