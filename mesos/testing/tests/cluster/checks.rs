//! What must hold once all faults are mended.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Future;
use libprocess_test::Simulation;
use mesos_api::v1::{FrameworkId, TaskState};
use mesos_cluster::{Snapshot, is_terminal};
use mesos_resources::Resources;
use mesos_workload::{Phase, Workload};

use crate::cluster::{Cluster, RunningMaster};

/// An answer from a machine that is well takes no time.
fn now<T>(sim: &mut Simulation, answer: Future<T>) -> T {
    sim.wait(Duration::ZERO, answer).expect("an answer at once").expect("it goes on")
}

/// Asks the master that leads, which must be the only one.
fn ask_leader<T>(
    sim: &mut Simulation,
    cluster: &Cluster,
    question: impl FnOnce(&RunningMaster) -> Future<T>,
) -> T {
    let leader = now(sim, cluster.ensemble.ask(|ensemble, _cx| ensemble.leader()));
    let leader = leader.expect("a master leads");
    let id = cluster.masters.iter().find(|id| sim.address(**id) == leader.address());
    let id = id.expect("the leader is one of the masters");
    let answer = question(&cluster.running.lock().masters[id]);
    now(sim, answer)
}

fn snapshot(sim: &mut Simulation, cluster: &Cluster) -> Arc<Snapshot> {
    ask_leader(sim, cluster, |leader| leader.master.snapshot())
}

fn workloads(sim: &mut Simulation, cluster: &Cluster) -> Vec<Workload> {
    let answers: Vec<_> = {
        let running = cluster.running.lock();
        cluster.agents.iter().map(|id| running.agents[id].workload()).collect()
    };
    answers.into_iter().map(|answer| now(sim, answer)).collect()
}

/// The CPUs that a framework has, and those that it is offered.
fn cpus(state: &Snapshot, framework: &FrameworkId) -> (f64, f64) {
    let sum = |all: Resources| all.cpus().unwrap_or_default();
    let used = state.agents.values().filter_map(|agent| agent.used.get(framework)).cloned().map(sum).sum();
    let offers = state.offers.values().filter(|offer| *offer.framework == *framework);
    (used, offers.map(|offer| sum(offer.resources.clone())).sum())
}

/// That no role has or is offered more than its limit; says whether all have what they are guaranteed.
pub(crate) fn quotas(sim: &mut Simulation, cluster: &Cluster) -> bool {
    let state = snapshot(sim, cluster);
    let mut served = true;
    for quota in &cluster.shape.quotas {
        let framework = cluster.ledger.lock().frameworks[&quota.role].clone();
        let (used, offered) = cpus(&state, &framework);
        for limit in &quota.limits {
            assert!(
                used + offered <= limit.value,
                "{} has {used} CPUs and is offered {offered}: its limit is {}",
                quota.role,
                limit.value
            );
        }
        served &= quota.guarantees.iter().all(|guarantee| used >= guarantee.value);
    }
    served
}

/// That the allocator counts what the master counts, and nothing beyond.
pub(crate) fn books(sim: &mut Simulation, cluster: &Cluster) {
    let state = snapshot(sim, cluster);
    let (total, allocated) = ask_leader(sim, cluster, |leader| {
        let allocator = leader.allocator.lock().clone().expect("a master that leads has one");
        allocator.read(|allocation| (allocation.total().clone(), allocation.allocated().clone()))
    });
    let sum = |all: Resources| all.scalars().quantities();
    let agents = || state.agents.values();
    assert_eq!(total, sum(agents().map(|agent| agent.total.clone()).sum()), "in total");
    let taken = agents().map(|agent| &agent.allocated() + &agent.offered);
    assert_eq!(allocated, sum(taken.sum()), "offered or in use");
}

/// That all agents are back, and that schedulers, master and agents say the same of each task.
pub(crate) fn tasks(sim: &mut Simulation, cluster: &Cluster) {
    let state = snapshot(sim, cluster);
    let connected = state.agents.values().filter(|agent| agent.is_connected()).count();
    assert_eq!(connected, cluster.agents.len(), "connected agents");
    let workloads = workloads(sim, cluster);
    assert!(
        workloads.iter().all(|workload| workload.phase() == Phase::Running),
        "an agent is not registered"
    );
    let of_agents = workloads.iter().flat_map(|workload| workload.live_tasks());
    let of_agents: BTreeMap<String, TaskState> =
        of_agents.map(|(_, _, task)| (task.task_id.value.clone(), task.state())).collect();
    let of_master = state.frameworks.values().flat_map(|framework| framework.tasks.values());
    let of_master: BTreeMap<String, TaskState> =
        of_master.map(|task| (task.id().value.clone(), task.state())).collect();
    let of_schedulers: BTreeMap<String, TaskState> = {
        let ledger = cluster.ledger.lock();
        let live = ledger.tasks.iter().filter(|(_, entry)| !is_terminal(entry.state));
        live.map(|(task, entry)| (task.clone(), entry.state)).collect()
    };
    assert_eq!(of_schedulers, of_master, "schedulers and master differ");
    assert_eq!(of_master, of_agents, "master and agents differ");
    let executors = workloads.iter().flat_map(|workload| workload.frameworks().values());
    let executors: usize = executors.map(|framework| framework.executors.len()).sum();
    let containers: usize = cluster.machines.iter().map(|machine| machine.count()).sum();
    assert_eq!(containers, executors, "containers and executors");
}
