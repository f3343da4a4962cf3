//! Who gets the resources of a full cluster.

use mesos_api::v1::TaskState;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState};

use crate::harness::{Condition, Harness};

const DATABASE: &str = "command = 'db'; role = 'r'; volumes = [{ path = 'data', size = 1 }]";

#[test]
fn database_keeps_its_room_through_restarts_and_crashes() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(DATABASE).run(20);
    harness.apply_named("other", "command = 'other'; count = 9; priority = 9").run(20);
    for round in 0..4 {
        harness.change(Change::Restart { pull: false }).run(21 + round);
        let task = harness.tasks().remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(1);
        harness.fail_over(0).run(20);
        assert_eq!(harness.commands(), "db other other other");
    }
}

#[test]
fn instance_keeps_the_quota_that_it_has_freed() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.limits.insert("r".to_owned(), 2);
    harness.apply(DATABASE).run(20);
    harness.apply_named("other", "command = 'other'; count = 9; role = 'r'; priority = 9").run(20);
    for round in 0..4 {
        harness.change(Change::Restart { pull: false }).run(40 + round);
        assert_eq!(harness.commands(), "db other");
    }
}

#[test]
fn task_is_not_stopped_if_its_role_is_above_its_quota() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(DATABASE).run(20);
    harness.cluster.limits.insert("r".to_owned(), 0);
    harness.change(Change::Restart { pull: false }).run(400);
    assert_eq!(harness.launches().len(), 1);
    assert!(harness.error().contains("quota limit allows no more cpus"), "{}", harness.error());
}

#[test]
fn waiting_instance_names_the_guarantee_of_another_role() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.idle_guarantee = 3;
    harness.apply("command = 'a'; count = 2").run(10);
    assert!(
        harness.reason().contains("guarantees of other roles hold back the free cpus"),
        "{}",
        harness.reason()
    );
}

#[test]
fn new_agent_goes_to_the_system_job_and_then_by_priority_in_any_role() {
    for delay in 0..6 {
        let mut harness = Harness::new(&["a"]);
        harness.set("a", Condition::Unknown);
        harness.apply_named("a-low", "command = 'low'; count = 9; role = 'a'; priority = -1");
        harness.apply_named("b-plain", "command = 'plain'; role = 'b'");
        harness.apply_named("c-high", "command = 'high'; role = 'c'; priority = 1");
        harness.apply_named("d-system", "command = 'system'; role = 'd'; kind = 'system'").run(20 + delay);
        harness.set("a", Condition::Normal).run(30);
        assert_eq!(harness.commands(), "low plain high system", "{delay}");
    }
}

#[test]
fn system_job_that_was_passed_over_gets_freed_resources_first() {
    let system = |command, cpus| format!("kind = 'system'; command = '{command}'; resources.cpus = {cpus}");
    for role in ["*", "A", "z"] {
        let other =
            |cpus| format!("command = 'other'; placement.attributes.hostname = 'a'; resources.cpus = {cpus}");
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply_named("big", &other(0.4)).apply(&format!("{}; role = 'm'", system("old", 0.1))).run(20);
        harness.apply(&format!("{}; role = 'm'", system("new", 0.2))).run(60);
        harness.apply_named("waiting", &format!("{}; role = '{role}'; priority = 99", other(0.4))).run(20);
        harness.try_change("big", Change::Stop { purge: true }).unwrap();
        harness.run(60);
        assert_eq!(harness.commands(), "new new", "{role}");
    }
}

#[test]
fn update_of_a_system_job_passes_over_full_agents() {
    let system = |command, cpus| format!("kind = 'system'; command = '{command}'; resources.cpus = {cpus}");
    let filler = |agent, cpus| {
        format!("command = 'other'; placement.attributes.hostname = '{agent}'; resources.cpus = {cpus}")
    };
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.apply_named("on-a", &filler("a", 0.4)).apply_named("on-b", &filler("b", 0.3)).run(10);
    harness.apply(&system("old", 0.1)).run(20);
    harness.apply(&system("new", 0.2)).run(60);
    assert_eq!(harness.commands(), "old new other other");
    assert_eq!(
        (harness.summary().rollout.state, harness.state()),
        (RolloutState::Succeeded, JobState::Degraded)
    );

    for job in ["on-a", "on-b"] {
        harness.try_change(job, Change::Stop { purge: true }).unwrap();
    }
    harness.run(60);
    assert_eq!((harness.commands().as_str(), harness.state()), ("new new new", JobState::Running));
}

#[test]
fn new_job_does_not_disturb_those_that_wait_for_room() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply_named("filler", "command = 'other'; resources.cpus = 0.3; count = 2").run(5);
    let waiting = "command = 'waits'; resources.cpus = 0.2";
    for number in 0..10 {
        harness.apply_named(&format!("waiting-{number}"), waiting);
    }
    harness.run(6);
    // Its offers complete what the others know.
    harness.apply_named("last", waiting).run(1);
    harness.try_change("last", Change::Stop { purge: true }).unwrap();
    harness.run(1);
    harness.advanced.clear();
    harness.apply(waiting).run(6);
    assert_eq!(Vec::from_iter(&harness.advanced), ["job"]);
    assert!(harness.reason().contains("not enough cpus on 2 agents"), "{}", harness.reason());

    harness.try_change("filler", Change::Stop { purge: true }).unwrap();
    harness.run(10);
    assert_eq!(harness.commands(), "waits waits waits waits");
}
