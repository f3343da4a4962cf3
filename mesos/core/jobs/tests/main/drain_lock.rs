//! Updates while a drain is between its last check and its kills.

use mesos_api::v1::TaskState;
use mesos_job_api::view::{InstanceState, Interruption, JobState};
use mesos_job_api::{Change, RolloutState};
use mesos_jobs::Effect;

use crate::harness::{Condition, Harness};

const VOLUME: &str = "role = 'db'; volumes = [{ path = 'data', size = 10 }]";

fn running(harness: &Harness) -> Vec<String> {
    let rows = harness.status().instances.into_iter();
    rows.filter(|row| row.state == InstanceState::Running).filter_map(|row| row.task_id).collect()
}

fn check_under_lock(harness: &mut Harness) {
    harness.cluster.is_drain_locked = true;
    harness.prepare_drain(&["a".to_owned(), "b".to_owned()]).run(1);
}

#[test]
fn update_stops_no_task_under_the_lock_and_then_succeeds() {
    for kind in ["update.parallel = 1", "update.stop_first = true", VOLUME] {
        for moment in 0..25 {
            let mut harness = Harness::new(&["a", "b"]);
            let service = "command = 'a'; count = 3; ports.http = 0; update.min_healthy = 2";
            harness.apply(&format!("{service}; update.timeout = '30s'; {kind}")).run(60);
            let old = harness.tasks();
            harness.change(Change::Restart { pull: false }).run(moment);
            check_under_lock(&mut harness);
            let counted = running(&harness);
            harness.run(50);
            harness.fail_over(0).run(10);
            let left = running(&harness);
            assert!(counted.iter().all(|task| left.contains(task)), "{kind}, after {moment} s: {left:?}");

            harness.cluster.is_drain_locked = false;
            assert!(harness.run(90) >= 2);
            assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded, "{kind}, after {moment} s");
            assert!(harness.tasks().iter().all(|task| !old.contains(task)));
        }
    }
}

#[test]
fn job_can_start_and_stop_under_the_lock() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("command = 'a'; count = 2; update.min_healthy = 1; {VOLUME}")).run(60);
    check_under_lock(&mut harness);
    harness.change(Change::Scale { count: 3 }).run(30);
    assert_eq!(harness.summary().healthy, 3);
    harness.change(Change::Stop { purge: false }).run(20);
    assert_eq!(harness.state(), JobState::Stopped);
}

#[test]
fn scaling_down_does_not_succeed_until_the_lock_is_released() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply("command = 'a'; count = 3; update.min_healthy = 1").run(60);
    check_under_lock(&mut harness);
    harness.change(Change::Scale { count: 1 }).run(30);
    assert_eq!((harness.summary().rollout.state, harness.tasks().len()), (RolloutState::InProgress, 3));
    assert!(harness.reason().contains("paused while a drain"));
    harness.cluster.is_drain_locked = false;
    harness.run(10);
    assert_eq!((harness.summary().rollout.state, harness.tasks().len()), (RolloutState::Succeeded, 1));
}

#[test]
fn frequent_drains_prevent_neither_an_update_nor_its_rollback() {
    for (command, outcome) in [("b", RolloutState::Succeeded), ("hang", RolloutState::RolledBack)] {
        let mut harness = Harness::new(&["a", "b"]);
        let service = "count = 2; placement.max_per_agent = 1; update = { min_healthy = 1, timeout = '30s' }";
        harness.apply(&format!("command = 'a'; {service}")).run(60);
        harness.apply(&format!("command = '{command}'; {service}"));
        for _ in 0..30 {
            check_under_lock(&mut harness);
            harness.cluster.is_drain_locked = false;
            harness.run(3);
        }
        assert_eq!(harness.summary().rollout.state, outcome);
    }
}

#[test]
fn lock_counts_as_held_while_it_cannot_be_read() {
    for fails_at_once in [false, true] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply("command = 'a'; count = 3; update.min_healthy = 1").run(60);
        harness.cluster.fails_inventory = fails_at_once;
        let requested_at = harness.now();
        check_under_lock(&mut harness);
        harness.scheduler.end_wait_for_drain_lock(requested_at);
        harness.cluster.fails_inventory = true;
        harness.change(Change::Scale { count: 1 }).run(30);
        assert_eq!(harness.tasks().len(), 3);

        harness.cluster.fails_inventory = false;
        harness.cluster.is_drain_locked = false;
        harness.run(20);
        assert_eq!((harness.summary().rollout.state, harness.tasks().len()), (RolloutState::Succeeded, 1));
    }
}

#[test]
fn move_begins_if_its_request_is_repeated_just_as_the_release_is_read() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("b", Condition::Deactivated).apply("command = 'a'; update.min_healthy = 1").run(90);
    harness.set("a", Condition::Deactivated).set("b", Condition::Normal);
    let migrate = || Change::Migrate { agents: vec!["a".to_owned()] };
    check_under_lock(&mut harness);
    harness.change(migrate()).run(5);
    assert_eq!(harness.placement(), "a");

    harness.cluster.is_drain_locked = false;
    let now = harness.now();
    let effects = harness.scheduler.advance(now).effects;
    let [Effect::ReadInventory(scope)] = effects[..] else { panic!("{effects:?}") };
    harness.cluster.send_inventory(scope);
    for event in harness.cluster.events.drain(..) {
        harness.scheduler.handle(event, now);
    }
    harness.change(migrate()).run(30);
    assert_eq!(harness.placement(), "b");
}

fn pair(update: &str) -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    let service = "command = 'a'; count = 2; placement.max_per_agent = 1";
    harness.apply(&format!("{service}; update = {{ min_healthy = 1, {update} }}")).run(60);
    harness
}

fn refusals_to_drain_a(harness: &mut Harness) -> Vec<Interruption> {
    let drained = ["a".to_owned()];
    harness.prepare_drain(&drained).run(1);
    let found = harness.scheduler.drain_verdict(&drained, &|_| true, harness.now()).interruptions;
    found.into_iter().filter(|it| it.breaks_min_healthy).collect()
}

#[test]
fn drain_does_not_count_on_a_task_whose_agent_is_disconnected() {
    let message = "job job would have 0 of 2 instances healthy, but its min_healthy is 1 (a task on a \
                   disconnected agent counts again shortly after its return)";
    for lacks_directory in [false, true] {
        let mut harness = pair("parallel = 1");
        harness.cluster.lacks_directory = lacks_directory;
        let refusal = refusals_to_drain_a(harness.set("b", Condition::Disconnected)).remove(0);
        assert_eq!((refusal.message.as_str(), refusal.is_in_doubt), (message, true));
        harness.set("b", Condition::Unreachable).run(1);
        assert!(!refusals_to_drain_a(&mut harness)[0].is_in_doubt);
    }
}

#[test]
fn drain_awaits_the_reports_of_an_agent_whose_disconnection_went_unnoticed() {
    let mut harness = pair("parallel = 1");
    harness.set("b", Condition::Disconnected).run(10);
    harness.set("b", Condition::Normal).run(2);
    assert!(refusals_to_drain_a(&mut harness)[0].is_in_doubt);
    assert!(refusals_to_drain_a(&mut harness).is_empty());
}

#[test]
fn drain_warns_while_the_master_refuses_the_agents_and_asks_again_each_time() {
    let mut harness = pair("parallel = 1");
    harness.cluster.lacks_inventory = true;
    assert!(refusals_to_drain_a(harness.set("b", Condition::Disconnected)).is_empty());
    let verdict = harness.scheduler.drain_verdict(&["a".to_owned()], &|_| true, harness.now());
    let [warning] = &verdict.interruptions[..] else { panic!("{verdict:?}") };
    assert!(warning.is_in_doubt && warning.message.contains("may go below its min_healthy"), "{warning:?}");
    harness.cluster.lacks_inventory = false;
    assert_eq!(refusals_to_drain_a(&mut harness).len(), 1);
}

#[test]
fn drain_counts_on_no_task_if_the_agents_cannot_be_read() {
    for has_restarted in [false, true] {
        let mut harness = pair("parallel = 1");
        harness.cluster.fails_inventory = true;
        if has_restarted {
            harness.fail_over(1);
        }
        let requested_at = harness.now();
        harness.scheduler.end_wait_for_drain_lock(requested_at);
        let refusal = refusals_to_drain_a(&mut harness).remove(0);
        assert!(refusal.is_in_doubt && refusal.message.contains("until the master responds"), "{refusal:?}");
        harness.cluster.fails_inventory = false;
        harness.run(5);
        assert!(refusals_to_drain_a(&mut harness).is_empty());
    }
}

#[test]
fn update_awaits_the_reports_of_an_agent_whose_disconnection_went_unnoticed() {
    let mut harness = pair("stop_first = true");
    let [live, dead] = ["a", "b"].map(|agent| harness.cluster.tasks_on(agent).remove(0));
    harness.set("b", Condition::Disconnected).run(10);
    harness.set("b", Condition::Normal).change(Change::Restart { pull: false }).run(3);
    assert!(running(&harness).contains(&live));
    harness.end_task(&dead, TaskState::TaskFailed);
    assert_eq!(harness.run(90), 1);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}
