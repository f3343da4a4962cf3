//! The conditions that agents report.

use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::ext::v1::{AgentCondition, AgentConditionsMessage, RegistrationExtension};
use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::AgentId;
use mesos_cluster::{ConnectionId, FromAgent, Input, OperatorAction, ReportReader, SchedulerEvent, ToAgent};
use stout::WireMessage;

use crate::harness::*;

fn condition(kind: Kind, prevents_launches: bool) -> AgentCondition {
    AgentCondition {
        kind: Some(kind.into()),
        prevents_launches: Some(prevents_launches),
        ..Default::default()
    }
}

fn disk_full() -> Vec<AgentCondition> {
    vec![condition(Kind::DiskFull, true)]
}

fn announce(
    world: &mut World,
    link: ConnectionId,
    message: &ReregisterSlaveMessage,
    conditions: Vec<AgentCondition>,
) {
    let mut extension = RegistrationExtension::default();
    extension.announcement.get_or_insert_default().conditions = conditions;
    let bytes = [message.encode_wire(), mesos_api::protobuf::encode(&extension)].concat();
    let report = ReportReader::default().read(&bytes.into()).map(Box::new);
    world.input(Input::ReregisterAgent { peer: peer(link), principal: None, report });
}

fn healthy_agent(world: &mut World) -> (AgentId, ConnectionId) {
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let message = world.reregistration_of(&agent);
    announce(world, link, &message, Vec::new());
    (agent, link)
}

fn report(world: &mut World, link: ConnectionId, agent: &AgentId, conditions: Vec<AgentCondition>) {
    let message = AgentConditionsMessage { agent_id: agent.clone(), conditions };
    world.agent_sends(link, FromAgent::Conditions(message));
}

#[test]
fn agent_that_cannot_start_tasks_keeps_them_and_is_not_offered() {
    let mut world = World::new();
    let (agent, link) = healthy_agent(&mut world);
    let (id, connection) = world.framework(plain());
    world.launch(connection, &id, &["t"]);
    let offer = world.one_offer(&id);
    report(&mut world, link, &agent, disk_full());
    assert!(world.events(connection).contains(&SchedulerEvent::Rescind(offer.id)));
    assert!(world.offer(&id, "*").is_empty());
    assert!(!world.messages(link).iter().any(|it| matches!(it, ToAgent::KillTask(_))));
    assert!(world.cluster.state().agent(&agent).unwrap().to_response().active);
    world.check();

    report(&mut world, link, &agent, vec![condition(Kind::DiskPressure, false)]);
    assert_eq!(world.offer(&id, "*").len(), 1);
    world.check();
}

#[test]
fn conditions_and_deactivation_are_independent() {
    let mut world = World::new();
    let (agent, link) = healthy_agent(&mut world);
    let (id, _) = world.framework(plain());
    report(&mut world, link, &agent, disk_full());
    world.operate(OperatorAction::DeactivateAgent(agent.clone()));
    world.operate(OperatorAction::ReactivateAgent(agent.clone()));
    assert!(world.offer(&id, "*").is_empty());

    world.operate(OperatorAction::DeactivateAgent(agent.clone()));
    report(&mut world, link, &agent, Vec::new());
    assert!(world.offer(&id, "*").is_empty());

    world.operate(OperatorAction::ReactivateAgent(agent));
    assert_eq!(world.offer(&id, "*").len(), 1);
    world.check();
}

#[test]
fn each_registration_replaces_the_conditions() {
    let mut world = World::new();
    let (agent, link) = healthy_agent(&mut world);
    let message = world.reregistration_of(&agent);
    let (id, connection) = world.framework(plain());
    let offer = world.one_offer(&id);
    announce(&mut world, link, &message, disk_full());
    assert!(world.events(connection).contains(&SchedulerEvent::Rescind(offer.id)));
    world.check();

    world.fail_over();
    let link = world.connection();
    announce(&mut world, link, &message, disk_full());
    let (id, _) = world.framework(plain());
    assert!(world.offer(&id, "*").is_empty());

    world.input(Input::AgentDisconnected(link));
    announce(&mut world, link, &message, disk_full());
    assert!(world.offer(&id, "*").is_empty());

    // It has returned to a release that announces nothing.
    world.reregister(peer(link), message);
    assert_eq!(world.offer(&id, "*").len(), 1);
    world.check();
}

#[test]
fn only_the_agent_itself_reports_its_conditions() {
    let mut world = World::new();
    let (agent, _) = healthy_agent(&mut world);
    let (other, other_link) = healthy_agent(&mut world);
    report(&mut world, other_link, &agent, disk_full());
    for id in [agent, other] {
        assert_eq!(world.cluster.state().agent(&id).unwrap().conditions(), []);
    }
}

#[test]
fn excess_conditions_are_cut_and_the_obstacle_is_kept() {
    let mut world = World::new();
    let (agent, link) = healthy_agent(&mut world);
    let long = AgentCondition { message: Some("€".repeat(1000)), ..condition(Kind::Oversize, false) };
    let message = world.reregistration_of(&agent);
    announce(&mut world, link, &message, [vec![long; 100], disk_full()].concat());
    let agent = world.cluster.state().agent(&agent).unwrap();
    assert_eq!(agent.conditions().len(), 64);
    assert_eq!(agent.conditions()[1].message().len(), 510);
    assert!(!agent.is_offerable());
}
