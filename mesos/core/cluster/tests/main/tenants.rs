//! The owners of frameworks, and the secrets of roles.

use std::sync::Arc;
use std::time::Duration;

use mesos_access::Action;
use mesos_api::ext::v1::{SecretInfo, StoredSecret};
use mesos_api::v1::scheduler::call;
use mesos_api::v1::{FrameworkId, FrameworkInfo};
use mesos_cluster::{ConnectionId, Input, OperatorAction, OperatorError, SchedulerPeer, Subscribe};

use crate::harness::*;

const REFUSAL: &str = "Changing framework's principal is not allowed";

fn subscribe(world: &mut World, principal: &str, id: Option<&FrameworkId>) -> ConnectionId {
    let connection = world.connection();
    let framework_info = FrameworkInfo { id: id.cloned(), ..plain() };
    world.input(Input::Subscribe(Subscribe {
        peer: SchedulerPeer::Http(connection),
        principal: Some(principal.into()),
        subscribe: Box::new(call::Subscribe { framework_info, ..Default::default() }),
        force: true,
    }));
    connection
}

#[test]
fn owner_is_known_after_a_failover_before_any_agent_returns() {
    let mut world = World::new();
    world.agent("cpus:4;mem:1024");
    let first = subscribe(&mut world, "ann", None);
    let id = world.subscribed(first).unwrap();
    world.fail_over();
    let thief = subscribe(&mut world, "bob", Some(&id));
    assert_eq!(world.errors(thief), [REFUSAL]);
    let owner = subscribe(&mut world, "ann", Some(&id));
    assert_eq!(world.subscribed(owner), Some(id.clone()));

    world.call(owner, &id, typed(call::Type::Teardown));
    assert_eq!(world.registry.framework_owners().len(), 1, "the absent agent may have its tasks");
}

#[test]
fn teardown_removes_the_owner() {
    let mut world = World::new();
    let connection = subscribe(&mut world, "ann", None);
    let id = world.subscribed(connection).unwrap();
    assert_eq!(world.registry.framework_owners()[&id], "ann");
    world.call(connection, &id, typed(call::Type::Teardown));
    assert!(world.registry.framework_owners().is_empty());
}

#[test]
fn framework_without_a_stored_owner_gets_the_one_that_its_agent_reports() {
    let mut world = World::new();
    let (agent, link) = world.agent("cpus:4;mem:1024");
    let (id, connection) = world.framework(FrameworkInfo { principal: Some("ann".into()), ..plain() });
    world.launch(connection, &id, &["t"]);
    assert!(world.registry.framework_owners().is_empty());
    let message = world.reregistration_of(&agent);
    world.fail_over();

    let [thief, owner] = ["bob", "ann"].map(|principal| subscribe(&mut world, principal, Some(&id)));
    assert!(world.events(thief).is_empty() && world.events(owner).is_empty());
    world.reregister(peer(link), message);
    assert_eq!(world.errors(thief), [REFUSAL]);
    assert_eq!(world.subscribed(owner), Some(id.clone()));
    assert_eq!(world.registry.framework_owners()[&id], "ann");
    world.check();
}

#[test]
fn subscription_without_a_known_owner_waits_only_until_the_agents_time_out() {
    let mut world = World::new();
    world.agent("cpus:4;mem:1024");
    let (id, _) = world.framework(plain());
    world.fail_over();
    let [gone, waiting] = ["bob", "ann"].map(|principal| subscribe(&mut world, principal, Some(&id)));
    world.input(Input::SchedulerDisconnected(gone));
    world.advance(Duration::from_secs(601));
    assert_eq!(world.subscribed(gone), None);
    assert_eq!(world.subscribed(waiting), Some(id));
}

fn set_secret(world: &mut World, role: &str, name: &str, bytes: usize) -> Result<(), OperatorError> {
    let info = SecretInfo { role: role.into(), name: name.into(), ..Default::default() };
    let secret = StoredSecret { info, encrypted: vec![0; bytes] };
    let request = world.operate(OperatorAction::SetSecret(Arc::new(secret)));
    world.reply(request).unwrap()
}

#[test]
fn secrets_survive_a_failover_and_are_limited_for_each_top_level_role() {
    let mut world = World::new();
    set_secret(&mut world, "web", "a", 600 << 10).unwrap();
    set_secret(&mut world, "web", "a", 700 << 10).unwrap();
    world.fail_over();
    assert!(matches!(set_secret(&mut world, "web/api", "b", 400 << 10), Err(OperatorError::Conflict(_))));
    set_secret(&mut world, "data", "b", 400 << 10).unwrap();
    for (role, name) in [("web", ""), ("web", "a b"), ("web", &"a".repeat(129)), ("a//b", "a")] {
        assert!(
            matches!(set_secret(&mut world, role, name, 1), Err(OperatorError::Invalid(_))),
            "{role} {name}"
        );
    }

    let remove = |world: &mut World| {
        let request = world.operate(OperatorAction::RemoveSecret(("web".into(), "a".into())));
        world.reply(request).unwrap()
    };
    remove(&mut world).unwrap();
    assert!(matches!(remove(&mut world), Err(OperatorError::NotFound(_))));
    world.authorizer = Authorizer::Rules(|_, action, _| action != Action::RegisterFramework);
    assert!(set_secret(&mut world, "web", "a", 1).is_err());
    assert_eq!(Vec::from_iter(world.registry.secrets().keys()), [&("data".to_owned(), "b".to_owned())]);
}
