//! An operator that keeps changing the registry, so that faults coincide with writes. A cluster rarely writes
//! to it on its own.

use futures::FutureExt;
use libprocess::Future;
use libprocess_test::Simulation;
use mesos_api::v1::WeightInfo;
use mesos_cluster::Snapshot;
use mesos_registry::{Operation, OperationError};

use crate::cluster::Cluster;

/// Sets the weight of a new, unused role on each write.
#[derive(Default)]
pub(crate) struct Operator {
    replies: Vec<(String, Future<Result<bool, OperationError>>)>,
}

impl Operator {
    /// Writes through every running master, including one that does not yet know that it was deposed.
    pub(crate) fn write(&mut self, sim: &Simulation, cluster: &Cluster) {
        for (_, running) in cluster.running.lock().masters.iter().filter(|(id, _)| sim.is_up(**id)) {
            let role = format!("role-{}", self.replies.len());
            let weight = WeightInfo { role: Some(role.clone()), weight: 2.0 };
            self.replies.push((role, running.registrar.apply(Operation::UpdateWeights(vec![weight]))));
        }
    }

    /// Asserts that `state`, recovered from the registry afterward, contains every acknowledged write.
    pub(crate) fn check(self, state: &Snapshot) {
        for (role, reply) in self.replies {
            let acknowledged = matches!(reply.now_or_never(), Some(Ok(Ok(_))));
            assert!(
                !acknowledged || state.weights.contains_key(&role),
                "the registry has lost the weight of {role}"
            );
        }
    }
}
