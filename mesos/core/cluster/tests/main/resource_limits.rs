//! Rejection of resource amounts that could overflow the allocator's sums.

use mesos_api::internal::update_slave_message::{ResourceProvider, ResourceProviders};
use mesos_api::internal::{ReregisterSlaveMessage, UpdateSlaveMessage};
use mesos_api::v1::Resource;
use mesos_cluster::{FromAgent, OperatorAction};

use crate::harness::*;

fn huge() -> Vec<Resource> {
    resources("cpus:9e15").to_protos()
}

fn rejection(world: &mut World, resources: &str) -> Option<String> {
    let link = world.connection();
    world.register(peer(link), register_message(link, resources));
    world.shutdown_text(link)
}

#[test]
fn agent_over_the_resource_limit_is_rejected_with_a_reason() {
    let mut world = World::new();
    for resources in ["cpus:9e15", "cpus(a):6e9;cpus(b):6e9"] {
        assert!(rejection(&mut world, resources).unwrap().contains("at most 10000000000 of 'cpus'"));
    }
    assert!(world.cluster.state().agents.is_empty());
}

#[test]
fn marking_an_agent_gone_frees_capacity_under_the_cluster_limit() {
    let mut world = World::new();
    let agents: Vec<_> = (0..300).map(|_| world.agent("disk:1e10").0).collect();
    assert!(rejection(&mut world, "disk:1e10").unwrap().contains("over all agents must not exceed"));
    world.operate(OperatorAction::MarkAgentGone(agents[0].clone()));
    assert_eq!(rejection(&mut world, "disk:1e10"), None);
}

#[test]
fn reregistration_over_the_resource_limit_is_rejected() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(plain());
    let offer = world.one_offer(&id);
    world.accept(connection, &id, &[offer.id], vec![launch(vec![executor_task("t", &agent, "e")])]);
    let message = world.reregistration_of(&agent);
    world.fail_over();
    let mut is_admitted = |change: fn(&mut ReregisterSlaveMessage)| {
        let mut message = message.clone();
        change(&mut message);
        world.reregister(peer(link), message);
        world.cluster.state().agents.contains_key(&agent)
    };
    assert!(!is_admitted(|it| it.slave.resources = huge()));
    assert!(!is_admitted(|it| it.tasks[0].resources = huge()));
    assert!(!is_admitted(|it| it.executor_infos[0].resources = huge()));
    assert!(is_admitted(|_| {}));
}

#[test]
fn agent_update_over_the_resource_limit_is_ignored() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4");
    let empty = UpdateSlaveMessage { slave_id: agent.clone(), ..UpdateSlaveMessage::default() };
    let providers = vec![ResourceProvider { total_resources: huge(), ..ResourceProvider::default() }];
    for message in [
        UpdateSlaveMessage { oversubscribed_resources: huge(), ..empty.clone() },
        UpdateSlaveMessage { resource_providers: Some(ResourceProviders { providers }), ..empty },
    ] {
        world.agent_sends(link, FromAgent::Update(message));
        assert_eq!(world.cluster.state().agents[&agent].total, resources("cpus:4"));
    }
}
