//! Cluster-wide ownership of CSI volumes.

use std::time::Duration;

use mesos_access::Action;
use mesos_api::ext::v1::volume_claim::Access::{self, Exclusive, Idle, Shared, SingleWriter, Unknown};
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{ClaimVolumesMessage, VolumeClaim, VolumeOwner};
use mesos_api::internal::UnregisterSlaveMessage;
use mesos_api::v1::AgentId;
use mesos_cluster::{ConnectionId, FromAgent, Input, OperatorAction, OperatorError, ToAgent};

use crate::harness::*;
use crate::storage::{Storage, pool, volume};

type Agent = (AgentId, ConnectionId);

fn owner(id: &str, claims: &[(&str, Access)]) -> VolumeOwner {
    let claim = |(id, access): &(&str, Access)| VolumeClaim {
        volume_id: (*id).into(),
        access: Some((*access).into()),
    };
    VolumeOwner {
        id: id.into(),
        backend: "san".into(),
        claims: claims.iter().map(claim).collect(),
        ..VolumeOwner::default()
    }
}

impl World {
    fn response(&self, agent: &Agent) -> Option<Vec<Denial>> {
        self.messages(agent.1).into_iter().find_map(|message| match message {
            ToAgent::VolumesClaimed(response) if response.request == 7 => Some(response.denials),
            _ => None,
        })
    }

    /// Sends an owner's claims, and returns the denials if the master has responded.
    fn request(&mut self, agent: &Agent, owner: VolumeOwner) -> Option<Vec<Denial>> {
        self.effects.clear();
        self.agent_sends(
            agent.1,
            FromAgent::ClaimVolumes(ClaimVolumesMessage { request: 7, owner: Some(owner) }),
        );
        self.response(agent)
    }

    /// Returns whether an owner's only claim, on the volume "v", is granted.
    fn claim(&mut self, agent: &Agent, id: &str, access: Access) -> bool {
        self.request(agent, owner(id, &[("v", access)])).unwrap().is_empty()
    }

    /// Returns an owner's claims, which must be the same in memory and in the registry.
    fn claims(&self, id: &str) -> Vec<(&str, Access)> {
        let owner = self.cluster.state().volume_owners.get(id);
        assert_eq!(owner, self.registry.volume_owners().find(|it| it.id == id));
        owner.iter().flat_map(|it| &it.claims).map(|it| (it.volume_id.as_str(), it.access())).collect()
    }
}

fn two_agents() -> (World, Agent, Agent) {
    let mut world = World::new();
    let (a, b) = (world.agent("cpus:1"), world.agent("cpus:1"));
    (world, a, b)
}

#[test]
fn only_compatible_claims_are_granted_together() {
    let all = [Idle, Shared, SingleWriter, Exclusive, Unknown];
    for (held, granted) in [
        (Idle, &all[1..]),
        (Shared, &[Shared, SingleWriter]),
        (SingleWriter, &[Shared]),
        (Exclusive, &[]),
        (Unknown, &[]),
    ] {
        for wanted in all {
            let (mut world, a, b) = two_agents();
            assert!(world.claim(&a, "a", held));
            let is_granted = world.claim(&b, "b", wanted);
            assert_eq!(is_granted, granted.contains(&wanted), "{held:?} {wanted:?}");
            assert_eq!(world.claims("b").len(), usize::from(is_granted));
            assert_eq!(world.claims("a").is_empty(), held == Idle && is_granted, "only IDLE is revoked");
        }
    }
}

#[test]
fn denial_names_the_owner_until_it_gives_up_the_volume() {
    let (mut world, a, b) = two_agents();
    world.request(&a, VolumeOwner { name: Some("fast".into()), ..owner("a", &[("v", Exclusive)]) });
    let denials = world.request(&b, owner("b", &[("v", Idle), ("w", Idle)])).unwrap();
    let reason = "claimed by 'fast' on host1 (owner a)".to_owned();
    assert_eq!(denials, [Denial { volume_ids: vec!["v".into()], reason, temporary: Some(false) }]);
    assert_eq!(world.claims("b"), [("w", Idle)]);
    let elsewhere = VolumeOwner { backend: "nas".into(), ..owner("c", &[("v", Exclusive)]) };
    assert_eq!(world.request(&b, elsewhere), Some(Vec::new()));
    world.request(&a, owner("a", &[]));
    assert!(world.claim(&b, "b", Idle) && !world.cluster.state().volume_owners.contains_key("a"));
}

#[test]
fn denied_upgrade_keeps_the_weaker_claim() {
    let (mut world, a, b) = two_agents();
    assert!(world.claim(&a, "a", Shared) && world.claim(&b, "b", Shared));
    assert!(!world.claim(&a, "a", Exclusive));
    assert_eq!(world.claims("a"), [("v", Shared)]);
    assert!(!world.claim(&b, "b", Exclusive));
    // A denied downgrade gives the volume up.
    assert!(!world.claim(&a, "a", Idle) && world.claim(&b, "b", Exclusive));
}

#[test]
fn creating_owner_defers_new_idle_claims_of_others() {
    let (mut world, a, b) = two_agents();
    assert!(world.claim(&b, "b", Idle));
    let creating = |claims| VolumeOwner { creating: Some(true), ..owner("a", claims) };
    world.request(&a, creating(&[]));
    let wanted = owner("b", &[("v", Idle), ("w", Idle), ("x", Exclusive)]);
    let denials = world.request(&b, wanted.clone()).unwrap();
    assert!(matches!(&denials[..], [it] if it.volume_ids == ["w"] && it.temporary()), "{denials:?}");
    assert_eq!(world.request(&a, creating(&[("y", Idle)])), Some(Vec::new()));
    world.request(&a, owner("a", &[]));
    assert_eq!(world.request(&b, wanted), Some(Vec::new()));
}

#[test]
fn response_follows_the_registry_write() {
    let (mut world, a, b) = two_agents();
    world.registrar_responds = false;
    for (agent, id) in [(&a, "a"), (&b, "b")] {
        assert_eq!(world.request(agent, owner(id, &[("v", Exclusive)])), None);
    }
    world.flush_registrar();
    assert_eq!([&a, &b].map(|agent| world.response(agent).unwrap().len()), [0, 1]);
}

#[test]
fn claims_of_an_unregistered_agent_are_ignored() {
    let mut world = World::new();
    let stranger = ("x".into(), world.connection());
    assert_eq!(world.request(&stranger, owner("a", &[("v", Exclusive)])), None);
    assert_eq!(world.claims("a"), []);
}

#[test]
fn claims_outlive_their_agent_and_pass_to_its_successor() {
    let departures: [fn(&mut World, &Agent); 3] = [
        |world, _| world.fail_over(),
        |world, agent| {
            world.agent_sends(
                agent.1,
                FromAgent::Unregister(UnregisterSlaveMessage { slave_id: agent.0.clone() }),
            );
        },
        |world, agent| {
            world.input(Input::AgentDisconnected(agent.1));
            world.advance(Duration::from_hours(1));
            assert!(world.cluster.state().unreachable_agents.contains_key(&agent.0));
        },
    ];
    for depart in departures {
        let mut world = World::new();
        let old = world.agent("cpus:1");
        assert!(world.claim(&old, "a", Exclusive));
        depart(&mut world, &old);
        let (new, other) = (world.agent("cpus:1"), world.agent("cpus:1"));
        assert!(!world.claim(&other, "b", Exclusive));
        assert!(world.claim(&new, "a", Exclusive));
        world.operate(OperatorAction::MarkAgentGone(old.0));
        assert_eq!(world.claims("a"), [("v", Exclusive)]);
    }
}

#[test]
fn two_connected_agents_cannot_share_an_owner_id() {
    let (mut world, a, copy) = two_agents();
    assert!(world.claim(&a, "a", Exclusive));
    world.request(&copy, owner("a", &[("v", Exclusive)]));
    let is_rejection = |message| matches!(message, ToAgent::VolumesClaimed(it) if it.rejection.is_some());
    assert!(world.messages(copy.1).into_iter().any(is_rejection));
    world.request(&copy, owner("a", &[]));
    assert_eq!(world.claims("a"), [("v", Exclusive)]);
    world.input(Input::AgentDisconnected(a.1));
    assert!(world.claim(&copy, "a", Exclusive));
}

#[test]
fn marking_an_agent_gone_releases_its_claims_even_across_a_failover() {
    for fails in [false, true] {
        let (mut world, a, _) = two_agents();
        assert!(world.claim(&a, "a", Exclusive));
        world.registrar_responds = false;
        world.operate(OperatorAction::MarkAgentGone(a.0));
        world.flush_registrar();
        assert_eq!(world.registry.volume_owners().count(), 1, "the release is a second write");
        if fails {
            world.fail_over()
        } else {
            world.flush_registrar()
        }
        assert_eq!(world.claims("a"), []);
        world.registrar_responds = true;
        let b = world.agent("cpus:1");
        assert!(world.claim(&b, "b", Exclusive));
    }
}

#[test]
fn operator_releases_an_owner() {
    let (mut world, a, b) = two_agents();
    world.request(&a, VolumeOwner { creating: Some(true), ..owner("a", &[("v", Exclusive)]) });
    let release = || OperatorAction::ReleaseVolumeOwner("a".into());
    world.authorizer = Authorizer::Rules(|_, action, _| action != Action::MarkAgentGone);
    let request = world.operate(release());
    assert_eq!(world.reply(request), Some(Err(OperatorError::Forbidden)));
    (world.authorizer, world.registrar_responds) = (Authorizer::Permissive, false);
    let request = world.operate(release());
    assert_eq!(world.reply(request), None);
    world.registrar_responds = true;
    world.flush_registrar();
    assert_eq!(world.reply(request), Some(Ok(())));
    let request = world.operate(release());
    assert!(matches!(world.reply(request), Some(Err(OperatorError::NotFound(_)))));
    assert!(world.claim(&b, "b", Idle));
}

#[test]
fn volume_used_by_an_agent_without_claims_is_not_offered_elsewhere() {
    let mut storage = Storage::new();
    storage.provide(vec![volume(&pool(40.0))], Vec::new());
    let (user, mut world) = ((storage.agent, storage.link), storage.world);
    let other = world.agent("cpus:1");
    assert_eq!(world.request(&other, owner("b", &[("v", Idle)])).unwrap()[0].reason, "in use on host1");
    assert!(world.claim(&user, "a", Idle));
}

#[test]
fn limit_denies_new_claims_and_keeps_existing_ones() {
    let (mut world, a, b) = two_agents();
    assert!(world.claim(&a, "a", Exclusive));
    world.request(&b, owner("b", &[("w", Shared)]));
    let ids: Vec<_> = (0..19_999).map(|number| number.to_string()).collect();
    let claims: Vec<_> =
        ids.iter().map(|id| (id.as_str(), Shared)).chain([("v", Exclusive), ("w", Shared)]).collect();
    let denials = world.request(&a, owner("a", &claims)).unwrap();
    assert!(matches!(&denials[..], [it] if it.volume_ids == ["w"] && it.reason.contains("limit")));
    assert_eq!(world.claims("a").len(), 20_000);
}

#[test]
fn duplicate_claims_count_as_the_strongest() {
    let (mut world, a, b) = two_agents();
    let duplicates = [("v", Idle), ("v", Exclusive), ("v", Shared)];
    assert_eq!(world.request(&a, owner("a", &duplicates)), Some(Vec::new()));
    assert_eq!(world.claims("a"), [("v", Exclusive)]);
    assert_eq!(world.request(&b, owner("b", &duplicates)).unwrap()[0].volume_ids, ["v"]);
}
