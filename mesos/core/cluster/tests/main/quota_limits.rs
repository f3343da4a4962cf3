//! UPDATE_QUOTA, which sets quotas with limits atomically.

use mesos_access::Action;
use mesos_api::ext::v1::{Amount, QuotaConfig};
use mesos_api::v1::FrameworkInfo;
use mesos_api::v1::framework_info::capability::Type as Capable;
use mesos_cluster::{OperatorAction, OperatorError, SchedulerEvent};

use crate::harness::*;

fn config(role: &str, guarantees: &str, limits: &str) -> QuotaConfig {
    let amounts = |text: &str| {
        let parts = text.split(';').filter_map(|part| part.split_once(':'));
        parts.map(|(name, value)| Amount { name: name.to_owned(), value: value.parse().unwrap() }).collect()
    };
    QuotaConfig {
        role: role.to_owned(),
        guarantees: amounts(guarantees),
        limits: amounts(limits),
        ..QuotaConfig::default()
    }
}

fn update(configs: &[QuotaConfig]) -> OperatorAction {
    OperatorAction::UpdateQuota { configs: configs.to_vec(), force: false }
}

#[track_caller]
fn done(world: &mut World, action: OperatorAction) {
    let request = world.operate(action);
    assert_eq!(world.reply(request), Some(Ok(())));
}

#[track_caller]
fn rejected(world: &mut World, action: OperatorAction) -> OperatorError {
    let before = world.cluster.state().quotas.clone();
    let request = world.operate(action);
    let error = world.reply(request).expect("the request gets a reply").expect_err("the request is rejected");
    assert_eq!(world.cluster.state().quotas, before);
    error
}

fn rescinded(world: &World, connection: mesos_cluster::ConnectionId) -> usize {
    let events = world.events(connection);
    events.iter().filter(|event| matches!(event, SchedulerEvent::Rescind(_))).count()
}

#[test]
fn invalid_quota_rejects_the_whole_update_and_names_the_field() {
    let mut world = World::with(|options| {
        options.roles = Some(["*", "a", "a/b", "a/b/c", "n"].map(str::to_owned).into());
    });
    world.agent("cpus:4;mem:1024");
    done(&mut world, update(&[config("a", "cpus:1", "cpus:3"), config("a/b/c", "", "cpus:2")]));
    let good = config("n", "cpus:1", "");
    for (bad, part) in [
        (config("", "cpus:1", ""), "'update_quota.quota_configs[1].role' is not a valid role"),
        (config("*", "cpus:1", ""), "[1].role' must not be the default role '*'"),
        (config("other", "cpus:1", ""), "not listed in --roles"),
        (good.clone(), "[1].role' is a duplicate of role 'n'"),
        (config("a", "cpus:-1", ""), "[1].guarantees[cpus]' is -1"),
        (config("a", "", "mem:NaN"), "[1].limits[mem]' is NaN"),
        (config("a", "", "mem:1e300"), "[1].limits[mem]' is 1"),
        (config("a", "cpus:0.0004", ""), "[1].guarantees[cpus]' is 0.0004"),
        (config("a", "", "ports:1"), "[1].limits' contains range resource 'ports'"),
        (config("a", "", ":1"), "without a resource name"),
        (config("a", "cpus:1;cpus:1", ""), "[1].guarantees' contains duplicate resource 'cpus'"),
        (config("a", "cpus:2", "cpus:1"), "[1].limits[cpus]' is 1, which is less than the guarantee of 2"),
        (config("a/b", "cpus:1", ""), "[1].guarantees' must be empty"),
        (
            config("a/b", "", "cpus:4"),
            "cpus limit of role 'a/b' (4) would exceed the limit of its ancestor 'a' (3)",
        ),
        (
            config("a", "", "cpus:1"),
            "cpus limit of role 'a/b/c' (2) would exceed the limit of its ancestor 'a' (1)",
        ),
        (QuotaConfig { guarantee_is_limit: Some(true), ..config("a", "cpus:1", "") }, "SET_QUOTA"),
    ] {
        let error = rejected(&mut world, update(&[good.clone(), bad]));
        assert!(matches!(&error, OperatorError::Invalid(text) if text.contains(part)), "{part}: {error:?}");
    }
    assert!(matches!(rejected(&mut world, update(&[])), OperatorError::Invalid(_)));
    let many: Vec<_> = (0..1001).map(|number| config(&format!("r{number}"), "", "")).collect();
    assert!(matches!(rejected(&mut world, update(&many)), OperatorError::Invalid(_)));
}

#[test]
fn guarantees_over_cluster_capacity_need_force_unless_they_decrease() {
    let mut world = World::new();
    world.agent("cpus:4;mem:1024");
    let both = [config("a", "cpus:3", ""), config("b", "cpus:2", "")];
    let error = rejected(&mut world, update(&both));
    assert!(matches!(&error, OperatorError::Conflict(text) if text.contains("cpus:5")), "{error:?}");
    done(&mut world, OperatorAction::UpdateQuota { configs: both.to_vec(), force: true });
    done(&mut world, update(&[config("a", "cpus:2.5", "cpus:9")]));
    assert!(matches!(
        rejected(&mut world, update(&[config("b", "cpus:2.1", "")])),
        OperatorError::Conflict(_)
    ));
}

#[test]
fn limits_survive_a_failover_and_are_removed_with_their_quota() {
    let mut world = World::new();
    world.agent("cpus:4;mem:1024");
    done(&mut world, update(&[config("a", "cpus:1", "cpus:3"), config("a/b", "", "cpus:2")]));
    let before = world.cluster.state().quotas.clone();
    assert_eq!(before.len(), 2);
    world.fail_over();
    assert_eq!(world.cluster.state().quotas, before);
    done(&mut world, OperatorAction::RemoveQuota("a".to_owned()));
    done(&mut world, update(&[config("a/b", "", "")]));
    assert!(world.cluster.state().quotas.is_empty());
    world.fail_over();
    assert!(world.cluster.state().quotas.is_empty());
}

#[test]
fn lowering_a_limit_rescinds_offers_to_the_role_and_its_descendants() {
    let mut world = World::new();
    for _ in 0..3 {
        world.agent("cpus:2;mem:512");
    }
    let (id, connection) = world.framework(plain());
    world.offer(&id, "*");
    done(&mut world, update(&[config("a", "", "cpus:1")]));
    assert_eq!(rescinded(&world, connection), 0, "a limit does not rescind other roles' offers");
    done(&mut world, update(&[config("a", "cpus:1", "cpus:1")]));
    assert_eq!(rescinded(&world, connection), 1);

    let mut world = World::new();
    world.agent("cpus:2;mem:512");
    let in_role = FrameworkInfo { roles: vec!["a/b".to_owned()], ..capable(&[Capable::MultiRole]) };
    let (id, connection) = world.framework(in_role);
    world.offer(&id, "a/b");
    done(&mut world, update(&[config("a", "", "cpus:1")]));
    assert_eq!(rescinded(&world, connection), 1);
    world.check();
}

#[test]
fn every_role_needs_authorization() {
    let mut world = World::new();
    world.agent("cpus:4;mem:1024");
    world.authorizer = Authorizer::Rules(|_, action, object| {
        assert_eq!(action, Action::UpdateQuota);
        object.value.as_deref() == Some("a")
    });
    done(&mut world, update(&[config("a", "cpus:1", "")]));
    let both = update(&[config("a", "cpus:2", ""), config("b", "cpus:1", "")]);
    assert_eq!(rejected(&mut world, both), OperatorError::Forbidden);
}
