//! The simulated workload on the agents.

use std::time::{SystemTime, UNIX_EPOCH};

use bench_support::resources::{allocated, resources};
use mesos_api::internal::{ReregisterSlaveMessage, StatusUpdate, StatusUpdateMessage, archive};
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{
    AgentId, AgentInfo, FrameworkId, FrameworkInfo, Task, TaskId, TaskState, TaskStatus, agent_info,
};
use stout::WireMessage;

/// Number of frameworks. Each has tasks on every agent.
const FRAMEWORKS: usize = 5;

/// Running tasks per framework and agent. There are as many completed tasks.
const TASKS: usize = 2;

/// Returns the number of completed tasks per framework.
pub(crate) const fn completed_tasks(agents: usize) -> usize {
    agents * TASKS
}

/// Returns the encoded reregistration message of an agent.
pub(crate) fn report(agent: usize) -> Vec<u8> {
    use agent_info::capability::Type;
    let frameworks: Vec<FrameworkInfo> = (0..FRAMEWORKS).map(framework).collect();
    let tasks = |framework: usize, state| (0..TASKS).map(move |number| task(agent, framework, number, state));
    let archived = (0..FRAMEWORKS).map(|number| archive::Framework {
        framework_info: framework(number),
        pid: None,
        tasks: tasks(number, TaskState::TaskFinished).collect(),
    });
    let capabilities = [Type::MultiRole, Type::HierarchicalRole, Type::ReservationRefinement];
    let message = ReregisterSlaveMessage {
        slave: AgentInfo {
            hostname: format!("host-{agent}.example.net"),
            port: Some(5051),
            // The agent is fully used, so that offers do not affect the measurement.
            resources: resources("cpus:1;mem:50"),
            id: Some(agent_id(agent)),
            checkpoint: Some(true),
            ..AgentInfo::default()
        },
        tasks: (0..FRAMEWORKS).flat_map(|number| tasks(number, TaskState::TaskRunning)).collect(),
        completed_frameworks: archived.collect(),
        frameworks,
        version: Some("1.5.2".to_owned()),
        agent_capabilities: capabilities
            .map(|capability| agent_info::Capability { r#type: Some(capability as i32) })
            .to_vec(),
        ..ReregisterSlaveMessage::default()
    };
    message.encode_wire()
}

/// Returns a status update for a task of the first framework: still running, and healthy.
pub(crate) fn update(agent: usize, number: u64) -> StatusUpdateMessage {
    let uuid = u128::from(number).to_be_bytes().to_vec();
    let status = TaskStatus {
        uuid: Some(uuid.clone()),
        healthy: Some(true),
        reason: Some(Reason::TaskHealthCheckStatusUpdated as i32),
        ..status(agent, &task_id(agent, 0, 0, TaskState::TaskRunning), TaskState::TaskRunning, now())
    };
    let update = StatusUpdate {
        framework_id: framework_id(0),
        executor_id: None,
        slave_id: Some(agent_id(agent)),
        latest_state: Some(status.state),
        timestamp: now(),
        uuid: Some(uuid),
        status,
    };
    StatusUpdateMessage { update, pid: None }
}

/// Returns the wall-clock time in seconds, which is comparable across processes.
pub(crate) fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("the clock is before 1970").as_secs_f64()
}

pub(crate) fn framework(number: usize) -> FrameworkInfo {
    FrameworkInfo {
        user: "nobody".to_owned(),
        name: format!("framework {number}"),
        id: Some(framework_id(number)),
        checkpoint: Some(true),
        failover_timeout: Some(1e6),
        ..FrameworkInfo::default()
    }
}

fn framework_id(number: usize) -> FrameworkId {
    FrameworkId { value: format!("6f2bb6b5-8f0c-4a35-9ef7-2f1c3b3d9a10-{number:04}") }
}

fn agent_id(number: usize) -> AgentId {
    AgentId { value: format!("6f2bb6b5-8f0c-4a35-9ef7-2f1c3b3d9a10-S{number}") }
}

fn task_id(agent: usize, framework: usize, number: usize, state: TaskState) -> TaskId {
    // Scatter the IDs so that insertion order is unrelated to map order.
    let place = ((agent * FRAMEWORKS + framework) * TASKS + number) as u64;
    let scattered = place.wrapping_mul(0x9e37_79b9_7f4a_7c15);
    TaskId { value: format!("{scattered:016x}-{}", state as i32) }
}

fn task(agent: usize, framework: usize, number: usize, state: TaskState) -> Task {
    let task_id = task_id(agent, framework, number, state);
    let running = status(agent, &task_id, TaskState::TaskRunning, 1.5e9 + agent as f64);
    let mut statuses = vec![running];
    if state != TaskState::TaskRunning {
        statuses.push(status(agent, &task_id, state, 1.6e9 + agent as f64));
    }
    Task {
        name: "task".to_owned(),
        task_id,
        framework_id: framework_id(framework),
        agent_id: agent_id(agent),
        state: state as i32,
        resources: allocated("cpus:0.1;mem:5"),
        statuses,
        status_update_state: Some(state as i32),
        ..Task::default()
    }
}

fn status(agent: usize, task: &TaskId, state: TaskState, timestamp: f64) -> TaskStatus {
    TaskStatus {
        task_id: task.clone(),
        state: state as i32,
        source: Some(Source::Executor as i32),
        agent_id: Some(agent_id(agent)),
        timestamp: Some(timestamp),
        ..TaskStatus::default()
    }
}
