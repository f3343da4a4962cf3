//! A healthy task is stopped only when that helps.

use mesos_api::v1::TaskState;
use mesos_job_api::view::{InstanceState, JobState};
use mesos_job_api::{Change, RolloutState};

use crate::harness::{Condition, Harness};
use crate::services::{outcome, running};

const DATABASE: &str = "role = 'db'; volumes = [{ path = 'data', size = 10 }]";

#[test]
fn tasks_survive_a_partition_and_the_loss_of_the_registry() {
    for condition in [Condition::Unreachable, Condition::Unknown] {
        let mut harness = running(&["a", "b"], 4);
        let before = harness.tasks();
        harness.cluster.fail_over();
        harness.set("a", condition).set("b", condition).run(200);
        harness.fail_over(0).run(5);
        harness.set("a", Condition::Normal).set("b", Condition::Normal).run(100);
        assert_eq!(harness.tasks(), before, "{condition:?}");
        assert_eq!(harness.state(), JobState::Running);
    }
}

#[test]
fn agents_that_return_one_by_one_to_a_master_without_a_registry_lose_no_task() {
    let mut harness = running(&["a", "b"], 4);
    let before = harness.tasks();
    harness.cluster.fail_over();
    harness.set("a", Condition::Unknown).set("b", Condition::Unknown).run(5);
    harness.set("a", Condition::Normal).run(30);
    harness.set("b", Condition::Normal).run(100);
    assert_eq!(harness.tasks(), before);
}

#[test]
fn update_stops_no_task_while_the_master_denies_the_role() {
    for lines in [DATABASE, "role = 'db'; count = 2", "role = 'db'; update.stop_first = true"] {
        let mut harness = Harness::new(&["a"]);
        harness.apply_named("other", "command = 'one'; role = 'web'");
        harness.apply(&format!("command = 'one'; {lines}")).run(20);
        let before = harness.tasks();
        harness.cluster.denied_roles.insert("db".to_owned());
        harness.cluster.fail_over();
        harness.run(10);

        harness.apply(&format!("command = 'two'; {lines}")).run(100);
        assert_eq!(harness.tasks(), before, "{lines}");

        harness.cluster.denied_roles.clear();
        harness.run(120);
        assert_eq!(outcome(&harness).0, RolloutState::Succeeded, "{lines}");
    }
}

#[test]
fn task_that_returns_is_killed_if_its_replacement_is_healthy() {
    let mut harness = running(&["a", "b"], 1);
    harness.set("a", Condition::Unreachable).run(3);
    harness.set("a", Condition::Normal).run(1);
    assert_eq!(harness.tasks(), ["job.0.2"]);
}

#[test]
fn job_can_wait_for_an_unreachable_task() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply("command = 'one'; restart.unreachable_delay = '10m'").run(12);
    harness.set("a", Condition::Unreachable).run(590);
    assert_eq!(harness.status().instances[0].state, InstanceState::Unreachable);
    assert_eq!(harness.launches().len(), 1);
    harness.run(20);
    assert_eq!(harness.placement(), "a b");
}

#[test]
fn batch_task_that_returns_in_time_completes_its_run() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'batch'; command = 'work'; restart.unreachable_delay = '1m'").run(2);
    harness.set("a", Condition::Unreachable).run(30);
    harness.set("a", Condition::Normal).run(2);
    assert_eq!(harness.state(), JobState::Succeeded);
    assert_eq!(harness.launches().len(), 1);
}

#[test]
fn task_whose_agent_died_with_the_master_is_replaced_after_75_seconds() {
    let mut harness = running(&["a", "b"], 1);
    harness.cluster.destroy_tasks("a");
    harness.cluster.fail_over();
    harness.set("a", Condition::Absent).run(80);
    let endpoints = harness.scheduler.endpoints(None, None, &|_| true).unwrap();
    assert_eq!(Vec::from_iter(endpoints.iter().map(|it| &*it.hostname)), ["b"]);
}

#[test]
fn old_task_stays_if_its_successor_could_not_start_in_its_place() {
    for (old, change, cause) in [
        ("ports.http = 1000", "placement.attributes.zone = 'x'", "attribute 'zone' is missing or different"),
        ("ports.http = 1000", "resources.cpus = 0.5", "not enough cpus"),
        (DATABASE, "resources.cpus = 0.5", "not enough cpus"),
        (DATABASE, "resources.gpus = 1", "not enough gpus"),
        (DATABASE, "placement.attributes.zone = 'x'", "attribute 'zone' is missing or different"),
        // The agent is full, so it is never offered.
        ("ports.http = 1000; resources.mem = 4096", "placement.attributes.zone = 'x'", "attribute 'zone'"),
    ] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'one'; {old}")).run(12);
        let lowest = harness.apply(&format!("command = 'one'; {old}; {change}")).run(310);
        assert_eq!(lowest, 1, "{change}");
        assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 1), "{change}");
        assert!(harness.error().contains(cause), "{}", harness.error());
    }
}

#[test]
fn old_task_stays_on_an_agent_that_accepts_no_tasks() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("command = 'one'; {DATABASE}")).run(12);
    let lowest =
        harness.set("a", Condition::Deactivated).apply(&format!("command = 'two'; {DATABASE}")).run(100);
    assert_eq!(lowest, 1);
    assert!(harness.reason().starts_with("new tasks are not accepted on a"), "{}", harness.reason());
    harness.set("a", Condition::Normal).run(20);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1));
}

#[test]
fn old_task_makes_room_if_that_helps() {
    for lacks_inventory in [false, true] {
        for (old, change) in [
            ("ports.http = 1000", ""),
            ("ports.http = 1000; resources.mem = 4096", ""),
            ("placement.max_per_agent = 1", ""),
            (DATABASE, "resources.cpus = 0.4"),
        ] {
            let mut harness = Harness::new(&["a"]);
            harness.cluster.lacks_inventory = lacks_inventory;
            harness.apply(&format!("command = 'one'; {old}")).run(12);
            harness.apply(&format!("command = 'two'; {old}; {change}")).run(30);
            assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 1), "{old}");
        }
    }
}

#[test]
fn instances_do_not_count_on_the_same_free_resources() {
    let mut harness = Harness::new(&["a"]);
    let file = format!("command = 'one'; count = 3; update.parallel = 3; {DATABASE}");
    harness.apply(&file).run(12);
    harness.apply(&format!("{file}; resources.cpus = 0.2")).run(100);
    assert_eq!(harness.summary().healthy, 3);
}

#[test]
fn agent_whose_launches_fail_is_avoided_and_not_blamed_on_the_version() {
    let mut harness = running(&["a", "b", "c"], 3);
    harness.set("b", Condition::DiskFull);
    let lowest = harness.apply("command = 'two'; count = 3; update.max_failures = 1").run(60);
    assert_eq!(lowest, 3);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 2, 3));
}

#[test]
fn batch_task_that_could_not_be_launched_tries_another_agent() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("a", Condition::DiskFull).apply("kind = 'batch'; command = 'finish'").run(10);
    assert_eq!(harness.state(), JobState::Succeeded);
    harness.set("b", Condition::DiskFull).change(Change::Restart { pull: false }).run(20);
    assert_eq!(harness.state(), JobState::Failed);
}

#[test]
fn failed_rollback_completes_when_the_cause_is_gone() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("command = 'one'; count = 2; {DATABASE}")).run(12);
    harness.set("b", Condition::DiskFull).apply(&format!("command = 'two'; count = 2; {DATABASE}")).run(700);
    assert_eq!(harness.state(), JobState::Failed);
    harness.set("b", Condition::Normal).run(120);
    assert_eq!(outcome(&harness), (RolloutState::RolledBack, 1, 2));
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn scaling_down_keeps_a_healthy_instance_in_place_of_one_that_is_down() {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.apply("command = 'one'; count = 3; placement.max_per_agent = 1").run(12);
    harness.set("a", Condition::Deactivated).end_task("job.0.1", TaskState::TaskKilled).run(5);
    let lowest = harness.change(Change::Scale { count: 2 }).run(30);
    assert_eq!(lowest, 2);
    assert_eq!(outcome(&harness), (RolloutState::Succeeded, 1, 2));
    let lowest = harness.set("a", Condition::Normal).run(10);
    assert_eq!(lowest, 2);
    assert_eq!(harness.placement(), "a b");
}
