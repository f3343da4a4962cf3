//! A task that is not healthy may have recovered while its agent could not report that.

use mesos_job_api::{Change, RolloutState, Volumes};

use super::{remaining, remaining_on, started_with};
use crate::harness::{Condition, Harness};

const SERVICE: &str = "readiness.command = 'a'; command = 'a'";

/// Returns a service and its unready task, whose replacement began while its agent was disconnected.
fn replaced_while_disconnected(is_migration: bool) -> (Harness, String) {
    let mut harness = started_with(SERVICE, 60);
    let task = harness.tasks().remove(0);
    harness.cluster.set_lapsing(&task, true);
    harness.run(60);
    let change = if is_migration {
        Change::Migrate { agents: vec!["a".to_owned()] }
    } else {
        Change::Restart { pull: false }
    };
    harness.set("a", Condition::Disconnected).prepare_change(&change).run(1);
    harness.change(change).run(60);
    assert_eq!(harness.tasks(), [task.as_str()], "migration: {is_migration}");
    harness.set("a", Condition::Deactivated).run(8);
    (harness, task)
}

#[test]
fn task_stays_if_its_agent_returns_and_reports_it_healthy() {
    for is_migration in [true, false] {
        let (mut harness, task) = replaced_while_disconnected(is_migration);
        harness.cluster.set_lapsing(&task, false);
        harness.run(60);
        assert_eq!((harness.summary().healthy, harness.tasks()), (1, vec![task]));
    }
}

#[test]
fn task_is_stopped_if_it_is_still_broken_after_its_agent_has_returned() {
    for is_migration in [true, false] {
        let (mut harness, _) = replaced_while_disconnected(is_migration);
        harness.run(20);
        assert_eq!(remaining(&harness), (0, 0), "migration: {is_migration}");
    }
}

#[test]
fn migration_stops_a_broken_task_if_an_older_master_does_not_show_the_deactivation() {
    let mut harness = started_with(SERVICE, 60);
    harness.cluster.lacks_directory = true;
    harness.cluster.set_outage("job", true);
    harness.run(60);
    let change = Change::Migrate { agents: vec!["a".to_owned()] };
    harness.set("a", Condition::Deactivated).prepare_change(&change).run(1);
    harness.change(change).run(3);
    assert_eq!(remaining(&harness), (0, 0));
}

#[test]
fn task_stays_if_its_agent_disconnects_during_its_lapse() {
    let mut harness = started_with(SERVICE, 60);
    let task = harness.tasks().remove(0);
    harness.cluster.set_lapsing(&task, true);
    harness.set("b", Condition::Normal).run(1);
    harness.change(Change::Restart { pull: false }).run(3);
    let successor = harness.tasks().remove(1);
    harness.cluster.set_lapsing(&successor, true);
    harness.run(3);
    harness.set("a", Condition::Disconnected).run(60);
    assert!(harness.tasks().contains(&task));
}

#[test]
fn canary_stays_until_its_successor_is_ready_if_the_agent_of_the_old_task_is_disconnected() {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.cluster.has_executors = true;
    harness.set("b", Condition::Deactivated).set("c", Condition::Deactivated).apply(SERVICE).run(60);
    harness.set("a", Condition::Deactivated).set("b", Condition::Normal);
    harness.apply(&format!("{SERVICE}; update.canaries = 1; env.NEW = 'yes'")).run(60);
    let canary = harness.cluster.tasks_on("b").remove(0);
    let change = Change::Migrate { agents: vec!["b".to_owned()] };
    harness.set("a", Condition::Disconnected).set("b", Condition::Deactivated).prepare_change(&change).run(1);
    harness.change(change).run(30);
    assert_eq!((harness.cluster.tasks_on("b"), remaining_on(&harness, "b")), (vec![canary], (1, 1)));
    harness.set("c", Condition::Normal).run(30);
    assert_eq!((harness.cluster.tasks_on("c").len(), remaining_on(&harness, "b")), (1, (0, 0)));
}

#[test]
fn serving_task_is_not_retired_in_favor_of_one_on_a_disconnected_agent() {
    let rollback = Change::Rollback { version: None, volumes: Volumes::MustStay };
    let migration = Change::Migrate { agents: vec!["a".to_owned()] };
    for (change, lost, kept) in [(Change::Promote {}, "b", "a"), (migration, "b", "a"), (rollback, "a", "b")]
    {
        let mut harness = started_with(SERVICE, 60);
        harness.set("a", Condition::Deactivated).set("b", Condition::Normal);
        harness.apply(&format!("{SERVICE}; update.canaries = 1; env.NEW = 'yes'")).run(60);
        let serving = harness.cluster.tasks_on(kept);
        harness.set(lost, Condition::Disconnected).prepare_change(&change).run(1);
        harness.change(change).run(60);
        assert_eq!(harness.cluster.tasks_on(kept), serving, "{lost} is lost");
        assert_ne!(harness.summary().rollout.state, RolloutState::Succeeded);
        harness.set(lost, Condition::Normal).run(30);
        assert_eq!(harness.placement(), lost);
    }
}

/// Returns a service with one instance on each of two agents, and the agent of instance 0.
fn pair(lines: &str) -> (Harness, String) {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("count = 2; placement.max_per_agent = 1; {SERVICE}; {lines}")).run(60);
    let first = harness.status().instances.remove(0).agent_id.unwrap();
    (harness, first)
}

#[test]
fn scaling_down_keeps_a_stand_in_for_a_task_on_a_disconnected_agent() {
    let (mut harness, first) = pair("env.A = 'a'");
    let change = Change::Scale { count: 1 };
    harness.set(&first, Condition::Disconnected).prepare_change(&change).run(1);
    harness.change(change).run(60);
    assert_eq!(harness.placement(), "a b");
    harness.set(&first, Condition::Normal).run(10);
    assert_eq!(harness.placement(), first);
}

#[test]
fn task_on_a_disconnected_agent_does_not_count_toward_min_healthy() {
    let (mut harness, first) = pair("update.min_healthy = 1; update.timeout = '30s'");
    let other = if first == "a" { "b" } else { "a" };
    let tasks = harness.tasks();
    harness.set(other, Condition::Disconnected).change(Change::Restart { pull: false }).run(60);
    assert_eq!(harness.tasks(), tasks);
    harness.set(other, Condition::Normal).run(90);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn stand_in_stays_if_the_agent_of_a_recovering_instance_disconnects() {
    let (mut harness, first) = pair("update.healthy_for = '20s'");
    let task = harness.cluster.tasks_on(&first).remove(0);
    harness.cluster.set_lapsing(&task, true);
    harness.run(1);
    harness.change(Change::Scale { count: 1 }).run(60);
    harness.cluster.set_lapsing(&task, false);
    harness.run(5);
    harness.set(&first, Condition::Disconnected).run(60);
    assert_eq!(harness.placement(), "a b");
    harness.set(&first, Condition::Normal).run(10);
    assert_eq!(harness.placement(), first);
}

#[test]
fn version_that_hangs_times_out_while_an_old_task_is_on_a_disconnected_agent() {
    let service = "count = 3; placement.max_per_agent = 1; readiness.command = 'a'; \
                   update = { parallel = 3, min_healthy = 1, timeout = '20s' }";
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("{service}; command = 'old'")).run(60);
    harness.set("c", Condition::Disconnected).prepare_change(&Change::Restart { pull: false }).run(1);
    harness.apply(&format!("{service}; command = 'hang'")).run(15);
    assert!(harness.commands().contains("hang"), "{}", harness.commands());
    harness.run(25);
    assert!(harness.error().contains("made no progress for 20s"), "{:?}", harness.status());
}

#[test]
fn starting_task_on_a_disconnected_agent_does_not_end_the_suspension_of_the_timeout() {
    let service = "count = 4; placement.max_per_agent = 2; readiness.command = 'a'; \
                   update = { stop_first = true, parallel = 2, min_healthy = 2, timeout = '25s' }";
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("{service}; command = 'old'")).run(60);
    assert_eq!(harness.placement(), "a b a b");
    harness.apply(&format!("{service}; command = 'new'")).run(1);
    let starting = harness.tasks().remove(1);
    assert_eq!(harness.commands(), "new new old old");
    harness.cluster.set_lapsing(&starting, true);
    harness.run(1);
    // Instance 2 cannot stop, because instance 3 no longer counts toward min_healthy.
    harness.set("b", Condition::Disconnected).run(60);
    harness.set("b", Condition::Normal).cluster.set_lapsing(&starting, false);
    harness.run(60);
    assert_eq!(harness.commands(), "new new new new", "{}", harness.error());
}
