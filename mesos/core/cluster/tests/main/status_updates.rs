//! Status updates, acknowledgements, and the termination of tasks and executors.

use std::time::Duration;

use mesos_api::internal::{ExitedExecutorMessage, StatusUpdate, StatusUpdateMessage};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{FrameworkInfo, TaskState};
use mesos_cluster::{ConnectionId, FromAgent, Input, SchedulerEvent, ToAgent};

use crate::harness::*;

#[test]
fn update_is_forwarded_to_the_scheduler_and_its_acknowledgement_to_the_agent() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let uuid = world.update(link, &id, &agent, "t", TaskState::TaskRunning);
    let status = world.last_status(connection);
    assert_eq!((status.state(), status.uuid.as_ref()), (TaskState::TaskRunning, Some(&uuid)));
    let events = world.events(connection);
    let Some(SchedulerEvent::Update { agent_pid, .. }) = events.last() else { panic!("{events:?}") };
    assert_eq!(agent_pid.as_deref(), Some(peer(link).pid.as_str()));
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    let messages = world.messages(link);
    let Some(ToAgent::Acknowledge(message)) = messages.last() else { panic!("{messages:?}") };
    assert_eq!((&message.task_id, &message.uuid), (&"t".into(), &uuid));
    let counters = world.cluster.counters();
    assert_eq!((counters.valid_status_updates, counters.valid_status_update_acknowledgements), (1, 1));
    assert_eq!(world.cluster.state().tasks_by_state.get(TaskState::TaskRunning), 1);
    assert_eq!(world.observations().last(), Some(&"task updated"));
    world.check();
}

#[test]
fn terminal_task_frees_its_resources_immediately_and_completes_when_acknowledged() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let uuid = world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    assert_eq!(world.allocator.free(&agent), resources("cpus:4;mem:1024"));
    assert!(world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some());
    assert_eq!(world.cluster.counters().tasks_finished, 1);
    world.check();
    // A repeated terminal update is not counted again.
    world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    assert_eq!(world.cluster.counters().tasks_finished, 1);

    world.acknowledge(connection, &id, &agent, "t", &uuid);
    assert!(
        world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some(),
        "the acknowledged UUID is stale"
    );
    let uuid = world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    assert!(world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_none());
    assert_eq!(world.completed(&id)[&"t".into()], TaskState::TaskFinished);
    world.check();
    check_allocated(&world.cluster, &world.allocator);
}

/// The agent's latest state is ahead of the update that the scheduler has acknowledged.
#[test]
fn resources_are_free_when_the_latest_state_is_terminal() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let uuid = world.uuid();
    let latest = Some(TaskState::TaskFailed);
    let update = status_update(&id, &agent, "t", TaskState::TaskRunning, latest, &uuid);
    world.agent_sends(link, FromAgent::StatusUpdate(StatusUpdateMessage { update, pid: None }));
    assert_eq!(world.allocator.free(&agent), resources("cpus:4;mem:1024"));
    let task = world.cluster.state().framework(&id).unwrap().task(&"t".into()).unwrap().clone();
    assert_eq!((task.state(), task.reported_state()), (TaskState::TaskFailed, TaskState::TaskRunning));
    // Acknowledging the TASK_RUNNING update does not complete the task.
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    assert!(world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some());
    world.check();
}

#[test]
fn task_is_counted_once_when_only_its_latest_state_is_terminal() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let uuid = world.uuid();
    let latest = Some(TaskState::TaskFinished);
    let update = status_update(&id, &agent, "t", TaskState::TaskRunning, latest, &uuid);
    world.agent_sends(link, FromAgent::StatusUpdate(StatusUpdateMessage { update, pid: None }));
    assert_eq!(world.cluster.counters().tasks_finished, 1);
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    assert_eq!(world.cluster.counters().tasks_finished, 1);
    world.check();
}

#[test]
fn terminal_state_is_final() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    world.update(link, &id, &agent, "t", TaskState::TaskFailed);
    world.update(link, &id, &agent, "t", TaskState::TaskRunning);
    let task = world.cluster.state().framework(&id).unwrap().task(&"t".into()).unwrap().clone();
    assert_eq!(task.state(), TaskState::TaskFailed);
    world.check();
}

#[test]
fn invalid_acknowledgements_have_no_effect() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (other, other_link) = world.agent("cpus:0.1;mem:1");
    let (id, connection) = world.framework(plain());
    let offer = world.offer(&id, "*").into_iter().find(|offer| offer.agent_id == agent).unwrap();
    world.accept(connection, &id, &[offer.id], vec![launch(vec![task("t", &agent)])]);
    // This master has not sent an update yet, so the acknowledgement was meant for another master.
    let acknowledged = |world: &World, link| {
        world.messages(link).iter().filter(|it| matches!(it, ToAgent::Acknowledge(_))).count()
    };
    world.acknowledge(connection, &id, &agent, "t", &[7; 16]);
    assert_eq!(acknowledged(&world, link), 0);
    let uuid = world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    world.acknowledge(connection, &id, &other, "t", &uuid);
    assert_eq!(acknowledged(&world, other_link), 1, "the acknowledgement is forwarded to the named agent");
    world.acknowledge(connection, &id, &agent, "t", &[7; 15]);
    world.acknowledge(connection, &id, &"nobody".into(), "t", &uuid);
    assert!(world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some());
    assert_eq!(world.cluster.counters().invalid_status_update_acknowledgements, 3);
}

#[test]
fn invalid_updates_are_ignored() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (_, stranger) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    let offer = world.offer(&id, "*").into_iter().find(|offer| offer.agent_id == agent).unwrap();
    world.accept(connection, &id, &[offer.id], vec![launch(vec![task("t", &agent)])]);
    world.update(stranger, &id, &agent, "t", TaskState::TaskRunning);
    world.update(link, &id, &agent, "t", TaskState::TaskUnreachable);
    world.update(link, &id, &agent, "t", TaskState::TaskUnknown);
    let update = status_update(&id, &agent, "t", TaskState::TaskRunning, None, b"short");
    world.agent_sends(link, FromAgent::StatusUpdate(StatusUpdateMessage { update, pid: None }));
    assert!(world.statuses(connection).is_empty());
    assert_eq!(world.cluster.counters().invalid_status_updates, 4);
    world.check();
}

#[test]
fn update_for_an_unknown_task_is_forwarded() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    let uuid = world.update(link, &id, &agent, "ghost", TaskState::TaskLost);
    assert_eq!(world.last_status(connection).task_id, "ghost".into());
    world.acknowledge(connection, &id, &agent, "ghost", &uuid);
    assert!(matches!(world.messages(link).last(), Some(ToAgent::Acknowledge(_))));
}

#[test]
fn update_for_a_disconnected_framework_frees_resources_but_is_not_forwarded() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(FrameworkInfo { failover_timeout: Some(60.0), ..plain() });
    world.launch(connection, &id, &["t"]);
    world.input(Input::SchedulerDisconnected(connection));
    world.update(link, &id, &agent, "t", TaskState::TaskFinished);
    assert!(world.statuses(connection).is_empty());
    assert_eq!(world.allocator.free(&agent), resources("cpus:4;mem:1024"));
    let task = world.cluster.state().framework(&id).unwrap().task(&"t".into()).unwrap().clone();
    assert_eq!(task.info().status_update_state, None, "no update was sent to the scheduler");
    world.check();
}

#[test]
fn status_history_keeps_the_newest_of_each_run() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    for state in [TaskState::TaskStarting, TaskState::TaskRunning, TaskState::TaskRunning] {
        world.update(link, &id, &agent, "t", state);
    }
    let task = world.cluster.state().framework(&id).unwrap().task(&"t".into()).unwrap().clone();
    let states: Vec<_> = task.info().statuses.iter().map(|status| status.state()).collect();
    assert_eq!(states, [TaskState::TaskStarting, TaskState::TaskRunning]);
}

#[test]
fn event_stream_reports_state_changes_and_check_results() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    world.update(link, &id, &agent, "t", TaskState::TaskRunning);
    world.effects.clear();
    world.update(link, &id, &agent, "t", TaskState::TaskRunning);
    assert!(world.observations().is_empty(), "an unchanged state emits no event");
    let uuid = world.uuid();
    let mut update = status_update(&id, &agent, "t", TaskState::TaskRunning, None, &uuid);
    update.status.reason = Some(Reason::TaskHealthCheckStatusUpdated as i32);
    update.status.healthy = Some(true);
    world.agent_sends(link, FromAgent::StatusUpdate(StatusUpdateMessage { update, pid: None }));
    assert_eq!(world.observations(), ["task updated"]);
}

#[test]
fn executor_exit_frees_its_resources_and_is_reported() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    let offer = world.one_offer(&id);
    world.accept(connection, &id, &[offer.id], vec![launch(vec![executor_task("t", &agent, "e")])]);
    world.update(link, &id, &agent, "t", TaskState::TaskFailed);
    let exited = ExitedExecutorMessage {
        slave_id: agent.clone(),
        framework_id: id.clone(),
        executor_id: "e".into(),
        status: 7 << 8,
    };
    world.agent_sends(link, FromAgent::ExecutorExited(exited.clone()));
    assert_eq!(world.allocator.free(&agent), resources("cpus:4;mem:1024"));
    let events = world.events(connection);
    let failure = events.last().unwrap().clone().into_event().failure.unwrap();
    assert_eq!((failure.executor_id, failure.status), (Some("e".into()), Some(7 << 8)));
    // A duplicate exit message is ignored.
    world.agent_sends(link, FromAgent::ExecutorExited(exited));
    assert_eq!(world.events(connection).len(), events.len());
    world.check();
    check_allocated(&world.cluster, &world.allocator);
}

#[test]
fn snapshot_is_unaffected_by_later_changes() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let before = world.cluster.snapshot();
    world.update(link, &id, &agent, "t", TaskState::TaskRunning);
    world.call(connection, &id, typed(mesos_api::v1::scheduler::call::Type::Teardown));
    let task = before.framework(&id).unwrap().task(&"t".into()).unwrap();
    assert_eq!(task.state(), TaskState::TaskStaging);
    assert!(world.cluster.snapshot().framework(&id).is_none());
}

/// Returns how many times the update with this UUID was sent to the scheduler, and how many times its
/// acknowledgement was sent to the agent.
fn delivery_counts(
    world: &World,
    scheduler: ConnectionId,
    agent: ConnectionId,
    uuid: &[u8],
) -> (usize, usize) {
    let statuses = world.statuses(scheduler).into_iter();
    let messages = world.messages(agent).into_iter();
    let acknowledged = |message: &ToAgent| matches!(message, ToAgent::Acknowledge(it) if it.uuid == uuid);
    (statuses.filter(|status| status.uuid() == uuid).count(), messages.filter(acknowledged).count())
}

fn send(world: &mut World, link: ConnectionId, update: &StatusUpdate) {
    let message = StatusUpdateMessage { update: update.clone(), pid: Some(peer(link).pid) };
    world.agent_sends(link, FromAgent::StatusUpdate(message));
}

/// The agent was killed between the update and its acknowledgement, so it resends an update that the
/// scheduler has already handled.
#[test]
fn resent_acknowledged_update_is_acknowledged_by_the_master() {
    for state in [TaskState::TaskRunning, TaskState::TaskFinished] {
        let mut world = World::new();
        let (agent, link) = world.agent("cpus:4;mem:1024");
        let (id, connection) = world.framework(FrameworkInfo { checkpoint: Some(true), ..plain() });
        world.launch(connection, &id, &["t"]);
        let uuid = world.uuid();
        let update = status_update(&id, &agent, "t", state, Some(state), &uuid);
        send(&mut world, link, &update);
        world.input(Input::AgentDisconnected(link));
        world.acknowledge(connection, &id, &agent, "t", &uuid);
        assert_eq!(delivery_counts(&world, connection, link, &uuid), (1, 0), "the agent is disconnected");
        let message = world.reregistration_of(&agent);
        world.reregister(peer(link), message);
        send(&mut world, link, &update);
        assert_eq!(delivery_counts(&world, connection, link, &uuid), (1, 1));
        let known = world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some();
        assert_eq!(
            known,
            state == TaskState::TaskRunning,
            "an acknowledged terminal update completes the task"
        );
        // The same applies to a completed task.
        send(&mut world, link, &update);
        assert_eq!(delivery_counts(&world, connection, link, &uuid), (1, 2));
        world.check();
        check_allocated(&world.cluster, &world.allocator);
    }
}

#[test]
fn completed_task_reported_by_a_returning_unreachable_agent_is_completed_again() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let (uuid, state) = (world.uuid(), TaskState::TaskFailed);
    let update = status_update(&id, &agent, "t", state, Some(state), &uuid);
    send(&mut world, link, &update);
    let message = world.reregistration_of(&agent);
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    world.input(Input::PingsTimedOut(agent.clone()));
    world.reregister(peer(link), message);
    let is_known = |world: &World| world.cluster.state().framework(&id).unwrap().task(&"t".into()).is_some();
    assert!(is_known(&world));
    send(&mut world, link, &update);
    assert!(!is_known(&world));
    world.check();
}

/// Agents resend in-flight updates when they reregister, and again when they receive a framework update.
#[test]
fn duplicate_update_is_forwarded_only_as_a_retry_or_to_a_new_connection() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(FrameworkInfo { failover_timeout: Some(1e6), ..plain() });
    world.launch(connection, &id, &["t"]);
    world.advance(Duration::from_secs(1));
    let uuid = world.uuid();
    let state = TaskState::TaskRunning;
    let mut update = status_update(&id, &agent, "t", state, Some(state), &uuid);
    send(&mut world, link, &update);
    world.advance(Duration::from_secs(2));
    update.latest_state = Some(TaskState::TaskFinished as i32);
    send(&mut world, link, &update);
    assert_eq!(delivery_counts(&world, connection, link, &uuid), (1, 0));
    assert_eq!(world.allocator.free(&agent), resources("cpus:4;mem:1024"), "the latest state is applied");
    world.advance(Duration::from_secs(8));
    send(&mut world, link, &update);
    assert_eq!(delivery_counts(&world, connection, link, &uuid), (2, 0), "a retry");

    let again = FrameworkInfo { id: Some(id.clone()), failover_timeout: Some(1e6), ..plain() };
    world.advance(Duration::from_secs(1));
    let (_, second) = world.framework(again);
    send(&mut world, link, &update);
    assert_eq!(delivery_counts(&world, second, link, &uuid), (1, 0), "the new scheduler has not received it");
    world.check();
}
