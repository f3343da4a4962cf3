//! Somebody who keeps changing the registry, which a cluster by itself seldom does: so faults meet writes.

use futures::FutureExt;
use libprocess::Future;
use libprocess_test::Simulation;
use mesos_api::v1::WeightInfo;
use mesos_cluster::Snapshot;
use mesos_registry::{Operation, OperationError};

use crate::cluster::Cluster;

/// Gives weights to roles that nobody uses, to another one each time.
#[derive(Default)]
pub(crate) struct Operator {
    answers: Vec<(String, Future<Result<bool, OperationError>>)>,
}

impl Operator {
    /// Asks every master: also one that leads no more, and does not know it yet.
    pub(crate) fn write(&mut self, sim: &Simulation, cluster: &Cluster) {
        for (_, running) in cluster.running.lock().masters.iter().filter(|(id, _)| sim.is_up(**id)) {
            let role = format!("role-{}", self.answers.len());
            let weight = WeightInfo { role: Some(role.clone()), weight: 2.0 };
            self.answers.push((role, running.registrar.apply(Operation::UpdateWeights(vec![weight]))));
        }
    }

    /// That a master who has read the registry since knows of all that was acknowledged.
    pub(crate) fn check(self, state: &Snapshot) {
        for (role, answer) in self.answers {
            let acknowledged = matches!(answer.now_or_never(), Some(Ok(Ok(_))));
            assert!(
                !acknowledged || state.weights.contains_key(&role),
                "the registry has lost the weight of {role}"
            );
        }
    }
}
