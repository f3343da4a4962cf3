//! The metrics under `master/operations/`.

use std::sync::Arc;

use libprocess::Pid;
use libprocess::metrics::{Metrics as Registry, PullGauge};
use mesos_api::v1::OperationState;
use mesos_api::v1::offer::operation::Type;

use super::{Totals, gauge};
use crate::process::MasterProcess;
use crate::view::View;

/// The path segments, with the operation types that each counts.
const TYPES: [(&str, &[Type]); 8] = [
    ("reserve/", &[Type::Reserve]),
    ("unreserve/", &[Type::Unreserve]),
    ("create/", &[Type::Create]),
    ("destroy/", &[Type::Destroy]),
    ("grow_volume/", &[Type::GrowVolume]),
    ("shrink_volume/", &[Type::ShrinkVolume]),
    ("create_disk/", &[Type::CreateDisk, Type::CreateVolume, Type::CreateBlock]),
    ("destroy_disk/", &[Type::DestroyDisk, Type::DestroyVolume, Type::DestroyBlock]),
];

const STATES: [(&str, Option<OperationState>); 9] = [
    ("total", None),
    ("pending", Some(OperationState::OperationPending)),
    ("recovering", Some(OperationState::OperationRecovering)),
    ("unreachable", Some(OperationState::OperationUnreachable)),
    ("finished", Some(OperationState::OperationFinished)),
    ("failed", Some(OperationState::OperationFailed)),
    ("error", Some(OperationState::OperationError)),
    ("dropped", Some(OperationState::OperationDropped)),
    ("gone_by_operator", Some(OperationState::OperationGoneByOperator)),
];

pub(super) fn gauges(registry: &Registry, master: &Pid<MasterProcess>) -> Vec<PullGauge> {
    let mut gauges = Vec::new();
    for (prefix, types) in TYPES.into_iter().chain([("", &[][..])]) {
        for (name, state) in STATES {
            let path = format!("master/operations/{prefix}{name}");
            gauges.extend(gauge(registry, master, &path, move |view| count(view, types, state)));
        }
    }
    gauges
}

/// Counts operations. An empty `types` or no `state` selects all.
async fn count(view: Arc<View>, types: &'static [Type], state: Option<OperationState>) -> Option<f64> {
    let all = Totals::of(&view).await?.operations.iter().chain(&view.snapshot.terminal_operations);
    let selected = all.filter(|(key, _)| {
        (types.is_empty() || types.contains(&key.0)) && state.is_none_or(|it| it == key.1)
    });
    Some(selected.map(|(_, count)| count).sum::<u64>() as f64)
}
