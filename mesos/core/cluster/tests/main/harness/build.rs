//! Message builders and accounting checks for tests.

use std::collections::BTreeMap;

use mesos_api::internal;
use mesos_api::v1::framework_info::{Capability, capability::Type as Capable};
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::resource::ReservationInfo;
use mesos_api::v1::resource::reservation_info::Type as ReservationType;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::task_status::Source;
use mesos_api::v1::{
    AgentId, AgentInfo, CommandInfo, ExecutorInfo, FrameworkId, FrameworkInfo, OperationState, TaskGroupInfo,
    TaskInfo, TaskState, TaskStatus, agent_info, executor_info,
};
use mesos_cluster::{AgentPeer, Cluster, ConnectionId, SchedulerPeer};
use mesos_resources::Resources;

use super::Allocator;

pub(crate) fn resources(text: &str) -> Resources {
    Resources::parse(text, "*").unwrap()
}

pub(crate) fn typed(r#type: call::Type) -> Call {
    Call { r#type: Some(r#type as i32), ..Call::default() }
}

/// Returns a framework with the role "*" and no capabilities.
pub(crate) fn plain() -> FrameworkInfo {
    FrameworkInfo { user: "nobody".into(), name: "plain".into(), ..FrameworkInfo::default() }
}

pub(crate) fn capable(capabilities: &[Capable]) -> FrameworkInfo {
    let capabilities =
        capabilities.iter().map(|capability| Capability { r#type: Some(*capability as i32) }).collect();
    FrameworkInfo { capabilities, ..plain() }
}

pub(crate) fn partition_aware() -> FrameworkInfo {
    capable(&[Capable::PartitionAware])
}

pub(crate) fn driver(connection: ConnectionId) -> SchedulerPeer {
    SchedulerPeer::Pid { connection, pid: format!("scheduler-{}@10.1.0.1:6000", connection.0) }
}

pub(crate) fn peer(connection: ConnectionId) -> AgentPeer {
    AgentPeer {
        connection,
        pid: format!("slave(1)@10.0.0.{}:5051", connection.0),
        ip: format!("10.0.0.{}", connection.0),
    }
}

pub(crate) fn register_message(connection: ConnectionId, text: &str) -> internal::RegisterSlaveMessage {
    use agent_info::capability::Type;
    let capabilities = [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement];
    internal::RegisterSlaveMessage {
        slave: AgentInfo {
            hostname: format!("host{}", connection.0),
            resources: resources(text).to_protos(),
            checkpoint: Some(true),
            ..AgentInfo::default()
        },
        version: Some("1.5.0".into()),
        agent_capabilities: capabilities
            .map(|it| agent_info::Capability { r#type: Some(it as i32) })
            .to_vec(),
        ..Default::default()
    }
}

/// Returns a command task that uses `cpus:1;mem:32`.
pub(crate) fn task(id: &str, agent: &AgentId) -> TaskInfo {
    TaskInfo {
        name: id.into(),
        task_id: id.into(),
        agent_id: agent.clone(),
        resources: resources("cpus:1;mem:32").to_protos(),
        command: Some(CommandInfo { value: Some("true".into()), ..CommandInfo::default() }),
        ..TaskInfo::default()
    }
}

/// Returns a task whose executor uses `cpus:0.1;mem:32`.
pub(crate) fn executor_task(id: &str, agent: &AgentId, executor: &str) -> TaskInfo {
    TaskInfo {
        command: None,
        executor: Some(ExecutorInfo {
            executor_id: executor.into(),
            command: Some(CommandInfo::default()),
            resources: resources("cpus:0.1;mem:32").to_protos(),
            ..ExecutorInfo::default()
        }),
        ..task(id, agent)
    }
}

pub(crate) fn launch(tasks: Vec<TaskInfo>) -> Operation {
    Operation::launch(operation::Launch { task_infos: tasks })
}

/// Returns a task group whose default executor uses `cpus:0.1;mem:32;disk:32`.
pub(crate) fn launch_group(framework: &FrameworkId, executor: &str, tasks: Vec<TaskInfo>) -> Operation {
    let executor = ExecutorInfo {
        r#type: Some(executor_info::Type::Default as i32),
        executor_id: executor.into(),
        framework_id: Some(framework.clone()),
        resources: resources("cpus:0.1;mem:32;disk:32").to_protos(),
        ..ExecutorInfo::default()
    };
    Operation::launch_group(operation::LaunchGroup { executor, task_group: TaskGroupInfo { tasks } })
}

pub(crate) fn status_update(
    framework: &FrameworkId,
    agent: &AgentId,
    task: &str,
    state: TaskState,
    latest: Option<TaskState>,
    uuid: &[u8],
) -> internal::StatusUpdate {
    internal::StatusUpdate {
        framework_id: framework.clone(),
        slave_id: Some(agent.clone()),
        status: TaskStatus {
            task_id: task.into(),
            state: state as i32,
            source: Some(Source::Executor as i32),
            uuid: Some(uuid.to_vec()),
            ..TaskStatus::default()
        },
        uuid: Some(uuid.to_vec()),
        latest_state: latest.map(|state| state as i32),
        ..Default::default()
    }
}

/// Asserts that the accounting of agents, frameworks, offers and the allocator is consistent.
pub(crate) fn check_accounting(cluster: &Cluster, allocator: &Allocator) {
    let state = cluster.state();
    for (id, agent) in state.agents.iter() {
        let mut held = agent.allocated() + &agent.offered;
        held.unallocate();
        assert!(
            agent.total.contains(&held.non_shared()),
            "{id} has {} but {held} is used or offered",
            agent.total
        );
        let mut offered = Resources::new();
        for offer in &agent.offers {
            offered += &state.offers[offer].resources;
        }
        assert_eq!(offered, agent.offered, "offers of {id}");
        assert!(agent.is_offerable() || agent.offers.is_empty(), "{id} is offered");
        assert_eq!(agent.deactivation, state.deactivated_agents.get(id).copied(), "{id}");
        let mut used: BTreeMap<FrameworkId, Resources> = BTreeMap::new();
        for (framework, tasks) in agent.tasks.iter() {
            for task in tasks.keys() {
                let task = &state.frameworks[framework].tasks[task];
                assert_eq!(task.agent_id(), id);
                if task.holds_resources() {
                    *used.entry(framework.clone()).or_default() += &task.resources;
                }
            }
        }
        for (framework, executors) in &agent.executors {
            for executor in executors.values() {
                let own = Resources::from_protos(executor.resources.iter().cloned()).unwrap();
                *used.entry(framework.clone()).or_default() += own;
            }
        }
        // Resources that a resource provider is converting.
        for operation in agent.operations.values() {
            let is_pending = operation.latest_status.state() == OperationState::OperationPending;
            let source = mesos_resources::consumed(&operation.info).filter(|_| is_pending).cloned();
            if let Some(framework) = &operation.framework_id {
                *used.entry(framework.clone()).or_default() += Resources::from_protos(source).unwrap();
            }
        }
        used.retain(|_, used| !used.is_empty());
        let recorded: BTreeMap<_, _> =
            agent.used.iter().map(|(id, used)| (id.clone(), used.clone())).collect();
        assert_eq!(used, recorded, "resources used on {id}");
        for (framework, tasks) in &agent.pending_tasks {
            for task in tasks.keys() {
                assert!(state.frameworks[framework].pending_tasks.contains_key(task));
            }
        }
    }
    for (id, framework) in &state.frameworks {
        for task in framework.tasks.values() {
            let agent = &state.agents[task.agent_id()];
            assert!(agent.tasks[id].contains_key(task.id()));
        }
        for (agent, used) in framework.used_by_agent() {
            assert_eq!(state.agents[agent].used.get(id), Some(used), "resources used by {id} on {agent}");
        }
        for offer in framework.offers.keys() {
            assert!(state.offers.contains_key(offer));
        }
        assert!(framework.is_active() || framework.offers.is_empty(), "{id} is inactive but has offers");
        for role in &framework.roles {
            assert!(state.roles[role].contains_key(id));
        }
    }
    for (role, frameworks) in &state.roles {
        for id in frameworks.keys() {
            let framework = &state.frameworks[id];
            let holds = framework.used().any(|used| used.allocations().any(|(held, _)| held == role));
            assert!(framework.roles.contains(role) || holds, "{id} is listed under {role}");
        }
    }
    for (id, offer) in &state.offers {
        assert!(state.agents[&offer.agent].offers.contains(id));
        assert!(state.frameworks[&*offer.framework].offers.contains_key(id));
    }
    let active: Vec<_> = state.frameworks.values().map(|it| (it.id.clone(), it.is_active())).collect();
    assert_eq!(allocator.frameworks.clone().into_iter().collect::<Vec<_>>(), active);
    for (id, entry) in &allocator.agents {
        let agent = &state.agents[id];
        assert_eq!(entry.active, agent.is_offerable(), "{id}");
        assert_eq!(entry.total, agent.total, "total of {id}");
    }
    assert_eq!(allocator.agents.len(), state.agents.len());
}

/// Asserts that the allocator's allocations equal the used and offered resources. This holds only while
/// nothing is awaiting authorization.
pub(crate) fn check_allocated(cluster: &Cluster, allocator: &Allocator) {
    let state = cluster.state();
    let mut expected: BTreeMap<(FrameworkId, AgentId), Resources> = BTreeMap::new();
    for (id, framework) in &state.frameworks {
        for (agent, used) in framework.used_by_agent() {
            *expected.entry((id.clone(), agent.clone())).or_default() += used;
        }
        for offer in framework.offers.values() {
            *expected.entry((id.clone(), offer.agent.clone())).or_default() += &offer.resources;
        }
    }
    assert_eq!(allocator.allocated, expected);
}

/// Returns a dynamic reservation for a role, without a principal.
pub(crate) fn dynamic(role: &str) -> ReservationInfo {
    ReservationInfo {
        r#type: Some(ReservationType::Dynamic as i32),
        role: Some(role.into()),
        ..ReservationInfo::default()
    }
}
