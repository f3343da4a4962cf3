//! DRAIN_AGENT, DEACTIVATE_AGENT and REACTIVATE_AGENT.

use mesos_api::internal::{ExitedExecutorMessage, archive};
use mesos_api::v1::FrameworkId;
use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, DrainConfig, DrainState, DurationInfo, FrameworkInfo, KillPolicy, TaskState};
use mesos_cluster::{ConnectionId, FromAgent, Input, OperatorAction, OperatorError, SchedulerEvent, ToAgent};
use mesos_task_options::labels::{self, KILL_PENDING_LABEL, STOPS_FIRST_LABEL};

use crate::harness::*;

fn done(world: &mut World, action: OperatorAction) {
    let request = world.operate(action);
    assert_eq!(world.reply(request), Some(Ok(())));
}

fn drain(agent: &AgentId, config: DrainConfig) -> OperatorAction {
    OperatorAction::DrainAgent { agent: agent.clone(), config }
}

/// Returns an agent's drain state.
fn state(world: &World, agent: &AgentId) -> Option<DrainState> {
    let state = world.cluster.state();
    let registered = state.agent(agent).and_then(|agent| agent.to_response().drain_info);
    let known = state.deactivated_agents.get(agent).and_then(|known| known.drain);
    assert!(registered.is_none() || registered == known);
    let stored = world.registry.deactivated_agents().iter().find(|one| one.agent_id == *agent);
    assert_eq!(stored.and_then(|one| one.drain_info), known);
    known.map(|drain| drain.state())
}

/// Returns the tasks that an agent was asked to kill, with their kill policies.
fn kills(world: &World, link: ConnectionId) -> Vec<(String, Option<KillPolicy>)> {
    let messages = world.messages(link).into_iter().filter_map(|message| match message {
        ToAgent::KillTask(message) => Some((message.task_id.value, message.kill_policy)),
        _ => None,
    });
    messages.collect()
}

#[test]
fn deactivated_agent_keeps_its_tasks_and_is_not_offered() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let offer = world.one_offer(&id);
    done(&mut world, OperatorAction::DeactivateAgent(agent.clone()));
    assert!(world.events(connection).contains(&SchedulerEvent::Rescind(offer.id)));
    assert!(world.offer(&id, "*").is_empty());
    assert!(kills(&world, link).is_empty());
    let shown = world.cluster.state().agent(&agent).unwrap().to_response();
    assert_eq!((shown.active, shown.deactivated, shown.drain_info), (false, Some(true), None));
    world.check();

    done(&mut world, OperatorAction::ReactivateAgent(agent.clone()));
    assert_eq!(world.offer(&id, "*").len(), 1);
    let shown = world.cluster.state().agent(&agent).unwrap().to_response();
    assert_eq!((shown.active, shown.deactivated), (true, None));
    world.check();
}

#[test]
fn deactivation_drops_tasks_awaiting_authorization() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(partition_aware());
    let offer = world.one_offer(&id);
    world.authorizer = Authorizer::Waiting;
    let request = world.operate(OperatorAction::DeactivateAgent(agent.clone()));
    world.registrar_responds = false;
    world.flush_authorizer(true);
    world.accept(connection, &id, &[offer.id], vec![launch(vec![task("t", &agent)])]);
    world.flush_registrar();
    assert_eq!(world.reply(request), Some(Ok(())));
    let status = world.last_status(connection);
    assert_eq!((status.state(), status.reason()), (TaskState::TaskDropped, Reason::InvalidOffers));
    world.flush_authorizer(true);
    assert!(!world.messages(link).iter().any(|it| matches!(it, ToAgent::RunTask(_))));
    world.check();
}

#[test]
fn agent_is_drained_once_its_tasks_and_executors_have_terminated() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    let offer = world.one_offer(&id);
    let tasks = vec![task("a", &agent), executor_task("b", &agent, "e")];
    world.accept(connection, &id, &[offer.id], vec![launch(tasks)]);
    let period = DurationInfo { nanoseconds: 7 };
    done(&mut world, drain(&agent, DrainConfig { max_grace_period: Some(period), mark_gone: None }));
    let policy = Some(KillPolicy { grace_period: Some(period) });
    assert_eq!(kills(&world, link), [("a".to_owned(), policy), ("b".to_owned(), policy)]);

    for task in ["a", "b"] {
        assert_eq!(state(&world, &agent), Some(DrainState::Draining));
        let uuid = world.update(link, &id, &agent, task, TaskState::TaskKilled);
        assert_eq!(state(&world, &agent), Some(DrainState::Draining), "{task} is not acknowledged");
        world.acknowledge(connection, &id, &agent, task, &uuid);
    }
    // The remaining executor is idle, so it is shut down.
    let messages = world.messages(link);
    let Some(ToAgent::ShutdownExecutor(message)) = messages.last() else { panic!("{messages:?}") };
    assert_eq!(message.executor_id, Some("e".into()));
    assert_eq!(state(&world, &agent), Some(DrainState::Draining));
    let exited = ExitedExecutorMessage {
        slave_id: agent.clone(),
        framework_id: id.clone(),
        executor_id: "e".into(),
        status: 0,
    };
    world.agent_sends(link, FromAgent::ExecutorExited(exited));
    assert_eq!(state(&world, &agent), Some(DrainState::Drained));
    // Deactivating a drained agent leaves it drained.
    done(&mut world, OperatorAction::DeactivateAgent(agent.clone()));
    assert_eq!(state(&world, &agent), Some(DrainState::Drained));
    assert!(world.offer(&id, "*").is_empty());
    world.check();
}

#[test]
fn drain_continues_after_master_failover() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let info = FrameworkInfo { checkpoint: Some(true), ..plain() };
    let (id, connection) = world.framework(info.clone());
    world.launch(connection, &id, &["t"]);
    done(&mut world, drain(&agent, DrainConfig::default()));
    let message = world.reregistration_of(&agent);
    world.fail_over();
    assert_eq!(state(&world, &agent), Some(DrainState::Draining));
    let connection = world.subscribe(FrameworkInfo { id: Some(id.clone()), ..info });
    world.reregister(peer(link), message.clone());
    assert_eq!(kills(&world, link), [("t".to_owned(), None)]);
    assert!(world.offer(&id, "*").is_empty());
    world.check();

    // The drain resumes after a disconnection.
    world.input(Input::AgentDisconnected(link));
    world.check();
    world.reregister(peer(link), message);
    assert_eq!(kills(&world, link).len(), 2);
    let uuid = world.update(link, &id, &agent, "t", TaskState::TaskKilled);
    world.acknowledge(connection, &id, &agent, "t", &uuid);
    assert_eq!(state(&world, &agent), Some(DrainState::Drained));
    let message = world.reregistration_of(&agent);
    world.fail_over();
    world.reregister(peer(link), message);
    assert_eq!(state(&world, &agent), Some(DrainState::Drained));
    done(&mut world, OperatorAction::ReactivateAgent(agent.clone()));
    assert_eq!(state(&world, &agent), None);
    world.check();
}

#[test]
fn drained_agent_is_marked_gone_if_requested() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    done(&mut world, drain(&agent, DrainConfig { max_grace_period: None, mark_gone: Some(true) }));
    assert_eq!(world.shutdown_text(link).as_deref(), Some("Agent has been marked gone"));
    assert!(world.cluster.state().gone_agents.contains_key(&agent));
    assert_eq!(state(&world, &agent), None);
    world.check();
}

#[test]
fn unknown_invalid_or_unauthorized_drain_requests_are_rejected() {
    let mut world = World::new();
    let nobody: AgentId = "nobody".into();
    for action in [
        drain(&nobody, DrainConfig::default()),
        OperatorAction::DeactivateAgent(nobody.clone()),
        OperatorAction::ReactivateAgent(nobody.clone()),
    ] {
        let request = world.operate(action);
        assert!(matches!(world.reply(request), Some(Err(OperatorError::NotFound(_)))));
    }
    let (agent, _) = world.agent("cpus:4;mem:1024");
    let period = DurationInfo { nanoseconds: -1 };
    let wrong = drain(&agent, DrainConfig { max_grace_period: Some(period), mark_gone: None });
    let request = world.operate(wrong);
    let Some(Err(OperatorError::Invalid(text))) = world.reply(request) else { panic!() };
    assert!(text.contains("max_grace_period"), "{text}");
    world.authorizer = Authorizer::Rules(|_, _, _| false);
    for action in [drain(&agent, DrainConfig::default()), OperatorAction::ReactivateAgent(agent)] {
        let request = world.operate(action);
        assert_eq!(world.reply(request), Some(Err(OperatorError::Forbidden)));
    }
}

/// Starts a framework with the task `t`, which has a label, and deactivates the agent.
fn deactivate_with_task(world: &mut World, agent: &AgentId, label: &str) -> (FrameworkId, ConnectionId) {
    let (id, connection) = world.framework(plain());
    let offer = world.one_offer(&id);
    let mut labelled = task("t", agent);
    labels::add(&mut labelled.labels, label, "true");
    world.accept(connection, &id, &[offer.id], vec![launch(vec![labelled])]);
    done(world, OperatorAction::DeactivateAgent(agent.clone()));
    (id, connection)
}

fn vacating(world: &World, agent: &AgentId) -> usize {
    world.cluster.state().vacating_frameworks(agent).count()
}

#[test]
fn framework_whose_task_stops_first_is_vacating_until_the_drain() {
    for (label, expected) in [(STOPS_FIRST_LABEL, 1), ("other", 0)] {
        let mut world = World::new();
        let (agent, link) = world.agent("cpus:4;mem:1024");
        let (id, connection) = deactivate_with_task(&mut world, &agent, label);
        done(&mut world, OperatorAction::DeactivateAgent(agent.clone()));
        let uuid = world.update(link, &id, &agent, "t", TaskState::TaskKilled);
        world.acknowledge(connection, &id, &agent, "t", &uuid);
        done(&mut world, OperatorAction::DeactivateAgent(agent.clone()));
        assert_eq!(vacating(&world, &agent), expected, "{label}");
        done(&mut world, drain(&agent, DrainConfig::default()));
        assert_eq!(vacating(&world, &agent), 0);
    }
}

#[test]
fn reactivation_or_teardown_ends_vacating() {
    let mut world = World::new();
    let (agent, _) = world.agent("cpus:4;mem:1024");
    let (id, connection) = deactivate_with_task(&mut world, &agent, STOPS_FIRST_LABEL);
    done(&mut world, OperatorAction::ReactivateAgent(agent.clone()));
    assert_eq!(vacating(&world, &agent), 0);
    done(&mut world, OperatorAction::DeactivateAgent(agent.clone()));
    assert_eq!(vacating(&world, &agent), 1);
    world.call(connection, &id, typed(call::Type::Teardown));
    assert_eq!(vacating(&world, &agent), 0);
}

#[test]
fn new_master_takes_vacating_frameworks_from_the_agents_report() {
    for (label, has_ended, expected) in
        [(STOPS_FIRST_LABEL, false, 1), (STOPS_FIRST_LABEL, true, 1), ("other", true, 0)]
    {
        let mut world = World::new();
        let (agent, link) = world.agent("cpus:4;mem:1024");
        deactivate_with_task(&mut world, &agent, label);
        let mut message = world.reregistration_of(&agent);
        if has_ended {
            let mut tasks = std::mem::take(&mut message.tasks);
            tasks[0].state = TaskState::TaskKilled as i32;
            let framework_info = message.frameworks.remove(0);
            message.completed_frameworks.push(archive::Framework { framework_info, pid: None, tasks });
        }
        world.fail_over();
        world.reregister(peer(link), message);
        assert_eq!(vacating(&world, &agent), expected, "{label} {has_ended}");
    }
}

#[test]
fn only_a_framework_that_asks_for_it_learns_of_a_pending_kill() {
    for (label, expected) in [(KILL_PENDING_LABEL, &[false, true, true][..]), ("other", &[false, false])] {
        let mut world = World::new();
        let (agent, _) = world.agent("cpus:4;mem:1024");
        let mut info = plain();
        labels::add(&mut info.labels, label, "");
        let (id, connection) = world.framework(info);
        world.launch(connection, &id, &["t"]);
        let reconcile = || Call::reconcile(call::Reconcile::default());
        world.call(connection, &id, reconcile());
        done(&mut world, drain(&agent, DrainConfig::default()));
        done(&mut world, OperatorAction::ReactivateAgent(agent.clone()));
        world.call(connection, &id, reconcile());
        let statuses = world.statuses(connection);
        let pending = statuses.iter().map(|status| labels::has(status.labels.as_ref(), KILL_PENDING_LABEL));
        assert_eq!(Vec::from_iter(pending), expected, "{label}");
    }
}

#[test]
fn first_status_of_a_task_that_returns_to_a_drain_reports_its_pending_kill() {
    for is_reactivated in [false, true] {
        let mut world = World::new();
        let (agent, link) = world.agent("cpus:4;mem:1024");
        let mut info = partition_aware();
        labels::add(&mut info.labels, KILL_PENDING_LABEL, "");
        let (id, connection) = world.framework(info);
        world.launch(connection, &id, &["t"]);
        let message = world.reregistration_of(&agent);
        world.input(Input::PingsTimedOut(agent.clone()));
        done(&mut world, drain(&agent, DrainConfig::default()));
        if is_reactivated {
            done(&mut world, OperatorAction::ReactivateAgent(agent.clone()));
        }
        world.reregister(peer(link), message);
        let statuses = world.statuses(connection);
        let returned = statuses.iter().find(|status| status.reason() == Reason::AgentReregistered).unwrap();
        assert_eq!(labels::has(returned.labels.as_ref(), KILL_PENDING_LABEL), !is_reactivated);
    }
}
