//! Invariants that must hold once all faults are repaired.

use std::collections::BTreeMap;
use std::sync::Arc;

use libprocess_test::Simulation;
use mesos_api::v1::TaskState;
use mesos_cluster::Snapshot;
use mesos_resources::Resources;
use mesos_workload::{Phase, Workload};

use crate::cluster::Cluster;
use crate::supervision::now;

fn ensure(holds: bool, otherwise: &str) -> Result<(), String> {
    if holds { Ok(()) } else { Err(otherwise.to_owned()) }
}

/// Returns the leading master's state, once it has recovered the registry.
pub(crate) fn leader_state(sim: &mut Simulation, cluster: &Cluster) -> Result<Arc<Snapshot>, String> {
    let leader = cluster.leader(sim).ok_or("there is no leader")?;
    let reply = cluster.running.lock().masters[&leader].master.snapshot();
    let state = now(sim, reply).ok_or("the leader has terminated")?;
    ensure(
        !state.agents.is_empty() || !state.recovered_agents.is_empty(),
        "the leader has no agent in its registry",
    )?;
    Ok(state)
}

/// Like [`leader_state`], but also requires every machine to be up and every agent and scheduler to be connected.
pub(crate) fn fully_recovered(sim: &mut Simulation, cluster: &Cluster) -> Result<Arc<Snapshot>, String> {
    ensure(cluster.all().into_iter().all(|id| sim.is_up(id)), "a machine is down")?;
    let state = leader_state(sim, cluster)?;
    let connected = state.agents.values().filter(|agent| agent.is_connected()).count();
    ensure(connected == cluster.agents.len(), &format!("{connected} agents are connected"))?;
    let ledger = cluster.ledger.lock();
    let active = ledger.frameworks.values().filter(|id| state.framework(id).is_some_and(|it| it.is_active()));
    ensure(active.count() == cluster.schedulers.len(), "a scheduler has not reregistered")?;
    Ok(state)
}

fn workloads(sim: &mut Simulation, cluster: &Cluster) -> Vec<Workload> {
    let replies: Vec<_> = cluster.running.lock().agents.values().map(|agent| agent.workload()).collect();
    replies.into_iter().filter_map(|reply| now(sim, reply)).collect()
}

/// Asserts that the allocator's total and allocated resources equal the master's.
pub(crate) fn check_accounting(sim: &mut Simulation, cluster: &Cluster) {
    let state = leader_state(sim, cluster).expect("there is no leader");
    let leader = cluster.leader(sim).expect("there is no leader");
    let allocator = cluster.running.lock().masters[&leader]
        .allocator
        .lock()
        .clone()
        .expect("the allocator has not started");
    let reply = allocator.read(|allocation| (allocation.total().clone(), allocation.allocated().clone()));
    let (total, allocated) = now(sim, reply).expect("the allocator did not reply");
    let sum = |all: Resources| all.scalars().quantities();
    let agents = || state.agents.values();
    assert_eq!(total, sum(agents().map(|agent| agent.total.clone()).sum()), "total resources");
    let taken = agents().map(|agent| &agent.allocated() + &agent.offered);
    assert_eq!(allocated, sum(taken.sum()), "offered or used resources");
}

/// The tasks that a component considers live.
type Tasks<'a> = BTreeMap<&'a str, TaskState>;

/// Checks that a component's view of the tasks matches those that are actually running.
fn check_view(component: &str, reported: &Tasks<'_>, real: &Tasks<'_>) -> Result<(), String> {
    match reported.keys().chain(real.keys()).find(|task| reported.get(*task) != real.get(*task)) {
        Some(task) => Err(format!(
            "{task} is {:?} according to {component}, but actually {:?}",
            reported.get(task),
            real.get(task)
        )),
        None => Ok(()),
    }
}

/// Checks that every task has terminated or is a long-running service, and that the schedulers, master and
/// agents agree.
pub(crate) fn tasks(sim: &mut Simulation, cluster: &Cluster) -> Result<(), String> {
    let running: Vec<_> = cluster.machines.iter().flat_map(|machine| machine.tasks()).collect();
    ensure(
        running.iter().all(|task| cluster.ledger.lock().tasks[task].service),
        "a finite task is still running",
    )?;
    let real: Tasks<'_> = running.iter().map(|task| (task.as_str(), TaskState::TaskRunning)).collect();
    let state = fully_recovered(sim, cluster)?;
    {
        let ledger = cluster.ledger.lock();
        let live =
            ledger.tasks.iter().filter(|(_, entry)| !entry.state.is_terminal() && !entry.is_stranded(&state));
        check_view(
            "its scheduler",
            &live.map(|(task, entry)| (task.as_str(), entry.state)).collect(),
            &real,
        )?;
    }
    let known = state.frameworks.values().flat_map(|framework| framework.tasks.values());
    check_view("the master", &known.map(|task| (task.id().value.as_str(), task.state())).collect(), &real)?;
    let workloads = workloads(sim, cluster);
    let registered = workloads.iter().filter(|workload| workload.phase() == Phase::Running);
    ensure(registered.count() == cluster.agents.len(), "an agent is not registered")?;
    let known = workloads.iter().flat_map(|workload| workload.live_tasks());
    check_view(
        "its agent",
        &known.map(|(_, _, task)| (task.task_id.value.as_str(), task.state())).collect(),
        &real,
    )?;
    let frameworks = workloads.iter().flat_map(|workload| workload.frameworks().values());
    let executors: usize = frameworks.map(|framework| framework.executors.len()).sum();
    let containers: usize = cluster.machines.iter().map(|machine| machine.count()).sum();
    let counts = format!("{executors} executors and {containers} containers for {} tasks", real.len());
    ensure(executors == real.len() && containers == real.len(), &counts)?;
    cluster.ledger.lock().check_all_delivered()
}
