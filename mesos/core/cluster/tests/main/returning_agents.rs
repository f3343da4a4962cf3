//! Agents that return to a master whose registry is older than they are, or that has moved on without them.

use std::time::Duration;

use mesos_api::ext::v1 as ext;
use mesos_api::internal::ReregisterSlaveMessage;
use mesos_api::v1::{AgentId, DrainConfig, FrameworkInfo, MachineId, TaskState, TimeInfo, Unavailability};
use mesos_cluster::{AgentPeer, ConnectionId, Input, OperatorAction, ReportReader, ToAgent};
use stout::WireMessage;

use crate::harness::*;

const RESOURCES: &str = "cpus:4;mem:1024";

fn checkpointing() -> FrameworkInfo {
    FrameworkInfo { checkpoint: Some(true), failover_timeout: Some(3600.0), ..partition_aware() }
}

fn kills(world: &World, link: ConnectionId) -> usize {
    let is_kill =
        |it: &&ToAgent| matches!(it, ToAgent::KillTask(_) | ToAgent::Drain(_) | ToAgent::Shutdown(_));
    world.messages(link).iter().filter(is_kill).count()
}

#[test]
fn returning_task_with_a_duplicate_id_is_killed_unseen() {
    let mut world = World::new();
    let (first, first_link) = world.agent(RESOURCES);
    let (framework, scheduler) = world.framework(checkpointing());
    world.launch(scheduler, &framework, &["t"]);
    let report = world.reregistration_of(&first);
    world.fail_over();
    let (second, _) = world.agent(RESOURCES);
    let (_, scheduler) = world.framework(FrameworkInfo { id: Some(framework.clone()), ..checkpointing() });
    assert_eq!(world.launch(scheduler, &framework, &["t"]), second);

    // The first kill may be lost.
    for _ in 0..2 {
        world.effects.clear();
        world.reregister(peer(first_link), report.clone());
        assert_eq!(kills(&world, first_link), 1);
    }
    world.update(first_link, &framework, &first, "t", TaskState::TaskKilled);
    assert!(matches!(world.messages(first_link).last(), Some(ToAgent::Acknowledge(_))));
    assert_eq!(world.states(scheduler, "t"), []);
    assert_eq!(
        *world.cluster.state().framework(&framework).unwrap().task(&"t".into()).unwrap().agent_id(),
        second
    );
    world.check();
}

#[test]
fn restored_registry_stops_no_task() {
    for is_down in [false, true] {
        let mut world = World::new();
        let (agent, link) = world.agent(RESOURCES);
        let (framework, scheduler) = world.framework(checkpointing());
        world.launch(scheduler, &framework, &["t"]);
        let report = world.reregistration_of(&agent);
        let machines = vec![MachineId::from(&world.cluster.state().agent(&agent).unwrap().machine)];
        if is_down {
            let unavailability = Some(Unavailability { start: TimeInfo { nanoseconds: 0 }, duration: None });
            world.operate(OperatorAction::PlanMaintenance { machines: machines.clone(), unavailability });
            world.operate(OperatorAction::StartMaintenance(machines));
        } else {
            world
                .operate(OperatorAction::DrainAgent { agent: agent.clone(), config: DrainConfig::default() });
        }
        assert!(kills(&world, link) > 0);
        world.registry.mark_restored();
        world.fail_over();
        assert!(world.cluster.state().may_lack_agents);
        world.advance(Duration::from_secs(60));
        assert!(!world.cluster.state().may_lack_agents);
        // The review is stored.
        world.fail_over();
        world.reregister(peer(link), report);
        assert_eq!(kills(&world, link), 0);
        assert!(world.cluster.state().schedules.is_empty());
        assert_eq!(world.cluster.state().agent(&agent).unwrap().is_active(), is_down);
    }
}

#[test]
fn agent_that_became_unreachable_under_a_wrong_clock_expires() {
    let mut world = World::new();
    let start = world.now;
    world.now += Duration::from_hours(24 * 3650);
    let (agent, _) = world.agent(RESOURCES);
    world.input(Input::PingsTimedOut(agent.clone()));
    world.now = start;
    world.fail_over();
    assert_eq!(world.cluster.state().unreachable_agents[&agent], start);
}

/// Returns whether an agent whose certificate lacks its hostname is admitted.
fn admits_unproven(
    world: &mut World,
    id: &AgentId,
    peer: AgentPeer,
    report: &ReregisterSlaveMessage,
) -> bool {
    let mut report = ReportReader::default().read(&report.encode_wire().into()).unwrap();
    report.mark_hostname_unproven();
    world.input(Input::ReregisterAgent { peer, principal: None, report: Ok(Box::new(report)) });
    world.cluster.state().agent(id).is_some()
}

#[test]
fn only_an_agent_with_a_stored_exemption_keeps_a_hostname_that_its_certificate_lacks() {
    let mut world = World::new();
    let [(old, old_link), (proven, proven_link)] = [(); 2].map(|()| world.agent(RESOURCES));
    let [old_report, proven_report] = [&old, &proven].map(|id| world.reregistration_of(id));
    let exemption = ext::HostnameExemption {
        agent_id: old.clone(),
        hostname: old_report.slave.hostname.clone(),
        ip: peer(old_link).ip,
    };
    let mut stored = ext::RegistryHandover::default();
    let handover = stored.handover.insert(ext::Handover::default());
    handover.master_id = world.registry.master().map(|master| master.id.clone());
    handover.hostname_exemptions.push(exemption);
    let bytes = [world.registry.encode(), mesos_api::protobuf::encode(&stored)].concat();
    world.registry = mesos_registry::Registry::decode(&bytes).unwrap();

    world.fail_over();
    assert!(!admits_unproven(&mut world, &proven, peer(proven_link), &proven_report));
    let elsewhere = AgentPeer { ip: "10.9.9.9".to_owned(), ..peer(old_link) };
    assert!(!admits_unproven(&mut world, &old, elsewhere, &old_report));
    assert!(admits_unproven(&mut world, &old, peer(old_link), &old_report));
}
