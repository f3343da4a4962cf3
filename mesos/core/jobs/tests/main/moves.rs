//! When the migration of an instance counts as finished.

mod unreported;
mod without_stop_first;

use mesos_api::v1::TaskState;
use mesos_job_api::view::{JobState, Migration};
use mesos_job_api::{Change, Volumes};
use mesos_resources::Resources;

use crate::harness::{Condition, Harness};

const SERVICE: &str = "update = { stop_first = true, healthy_for = '30s', drain_delay = '5s' }; ports.http = 0; \
                       readiness.command = 'a'; command = 'a'";

/// Returns a service on agent `a`. Agent `b` is deactivated.
fn started() -> Harness {
    let harness = started_with(SERVICE, 60);
    assert_eq!(harness.placement(), "a");
    harness
}

fn started_with(file: &str, seconds: u64) -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.set("b", Condition::Deactivated).apply(file).run(seconds);
    harness
}

fn migrate(harness: &mut Harness) {
    request_move(harness, "a").run(15);
}

fn request_move<'a>(harness: &'a mut Harness, agent: &str) -> &'a mut Harness {
    harness.set(agent, Condition::Deactivated).change(Change::Migrate { agents: vec![agent.to_owned()] })
}

fn remaining(harness: &Harness) -> (usize, usize) {
    remaining_on(harness, "a")
}

/// Returns the number of tasks on an agent, and of the instances that have not finished leaving it.
fn remaining_on(harness: &Harness, agent: &str) -> (usize, usize) {
    let verdict = harness.scheduler.drain_verdict(&[agent.to_owned()], &|_| true, harness.now());
    (verdict.effects.iter().map(|it| it.tasks).sum(), verdict.moves.iter().map(|it| it.instances).sum())
}

fn crash_twice(harness: &mut Harness, prefix: &str) {
    for _ in 0..2 {
        let task = harness.tasks().into_iter().find(|id| id.starts_with(prefix)).unwrap();
        harness.end_task(&task, TaskState::TaskFailed).run(10);
    }
}

/// Runs until agent `a` is empty, and returns the number of instances that have not finished leaving it.
fn moving_once_empty(harness: &mut Harness) -> usize {
    for _ in 0..120 {
        if let (0, moving) = remaining(harness) {
            return moving;
        }
        harness.run(1);
    }
    panic!("the agent still has a task: {:?}", harness.status());
}

#[test]
fn move_outlasts_a_crash_and_a_failover_until_the_successor_has_stayed_healthy() {
    let mut harness = started();
    migrate(harness.set("b", Condition::Normal));
    assert_eq!((harness.summary().healthy, remaining(&harness)), (1, (0, 1)));
    let successor = harness.tasks().remove(0);
    harness.end_task(&successor, TaskState::TaskFailed).run(20);
    harness.fail_over(1).run(5);
    assert_eq!(remaining(&harness), (0, 1));
    harness.run(40);
    assert_eq!(remaining(&harness), (0, 0));
}

#[test]
fn instance_in_an_update_is_awaited_until_its_job_stops() {
    let mut harness = started();
    let service = SERVICE.replace("stop_first = true, ", "");
    harness.apply(&format!("{service}; placement.max_per_agent = 1")).run(60);
    harness.change(Change::Restart { pull: false }).run(8);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (0, (1, 0)));
    migrate(&mut harness);
    assert_eq!(remaining(&harness), (0, 1));
    harness.change(Change::Stop { purge: false }).run(1);
    assert_eq!(remaining(&harness), (0, 0));
}

#[test]
fn instance_that_was_broken_is_not_awaited() {
    for is_being_repaired in [false, true] {
        let mut harness = started();
        harness.cluster.set_outage("job", true);
        harness.run(60);
        if is_being_repaired {
            harness.apply(&format!("{SERVICE}; env.FIX = 'yes'")).run(10);
        }
        migrate(&mut harness);
        assert_eq!(remaining(&harness), (0, 0), "{is_being_repaired}");
    }
}

#[test]
fn instance_that_keeps_crashing_is_awaited_only_once_it_has_stayed_healthy() {
    for (seconds, awaited) in [(0, 0), (30, 1)] {
        let mut harness = started();
        harness.apply(&SERVICE.replace("stop_first = true, ", "")).run(60);
        crash_twice(&mut harness, "job.0.");
        harness.run(seconds);
        assert_eq!(harness.summary().healthy, 1);
        migrate(harness.set("b", Condition::Normal));
        assert_eq!(remaining(&harness).1, awaited, "{seconds}");
    }
}

#[test]
fn instance_that_has_crashed_is_awaited_if_it_stops_first() {
    for (stops_first, has_new_leader) in [(true, false), (true, true), (false, false), (false, true)] {
        let service = SERVICE.replace("stop_first = true", &format!("stop_first = {stops_first}"));
        let mut harness = started_with(&service, 10);
        crash_twice(&mut harness, "job.0.");
        if has_new_leader {
            harness.fail_over(1).run(3);
        } else {
            harness.set("a", Condition::Disconnected).run(30);
            harness.set("a", Condition::Normal).run(3);
        }
        migrate(harness.set("b", Condition::Normal));
        let successor = harness.cluster.tasks_on("b").remove(0);
        harness.end_task(&successor, TaskState::TaskFailed).run(1);
        assert_eq!(remaining(&harness).1, usize::from(stops_first), "new leader: {has_new_leader}");
        harness.run(90);
        assert_eq!(remaining(&harness), (0, 0));
    }
}

#[test]
fn instance_that_has_crashed_is_awaited_while_a_canary_lacks_stop_first() {
    let mut harness = started_with(&format!("count = 2; {SERVICE}"), 60);
    let canary = SERVICE.replace("stop_first = true", "canaries = 1");
    harness.apply(&format!("count = 2; {canary}; env.NEW = 'yes'")).run(60);
    assert_eq!(harness.state(), JobState::AwaitingPromotion);
    crash_twice(&mut harness, "job.1.");
    harness.fail_over(1).run(3);
    migrate(harness.set("b", Condition::Normal));
    assert_eq!(moving_once_empty(&mut harness), 1);
    harness.run(90);
    assert_eq!((harness.summary().healthy, remaining(&harness)), (2, (0, 0)));
}

#[test]
fn instance_that_has_crashed_is_awaited_if_stop_first_arrives_during_the_move() {
    for is_rollback in [false, true] {
        let mut harness = started();
        harness.apply(&SERVICE.replace("stop_first = true, ", "")).run(60);
        crash_twice(&mut harness, "job.0.");
        harness.fail_over(1).run(3);
        migrate(&mut harness);
        assert_eq!(remaining(&harness), (1, 0));
        if is_rollback {
            harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay });
        } else {
            harness.apply(SERVICE);
        }
        assert_eq!(moving_once_empty(harness.set("b", Condition::Normal)), 1, "rollback: {is_rollback}");
        harness.run(90);
        assert_eq!((harness.summary().healthy, remaining(&harness)), (1, (0, 0)));
    }
}

#[test]
fn instance_that_has_crashed_is_awaited_once_its_working_task_is_stopped() {
    for has_lapsed in [false, true] {
        let mut harness = started();
        crash_twice(&mut harness, "job.0.");
        migrate(&mut harness);
        assert_eq!(remaining(&harness), (1, 0));
        if has_lapsed {
            let task = harness.tasks().remove(0);
            harness.cluster.set_lapsing(&task, true);
            harness.run(1);
            harness.cluster.set_lapsing(&task, false);
        }
        assert_eq!(moving_once_empty(harness.set("b", Condition::Normal)), 1, "lapse: {has_lapsed}");
    }
}

#[test]
fn instance_is_awaited_if_a_promotion_has_stopped_its_task() {
    for (was_down, seconds) in [(false, 3), (false, 12), (true, 3), (true, 12)] {
        let mut harness = started_with(&format!("count = 2; {SERVICE}"), 60);
        harness.cluster.set_outage("job", was_down);
        harness.run(60);
        let canary = SERVICE.replace("stop_first = true", "stop_first = true, canaries = 1");
        harness.apply(&format!("count = 2; {canary}; env.NEW = 'yes'"));
        harness.cluster.set_outage("job", false);
        harness.run(60);
        if !was_down {
            crash_twice(&mut harness, "job.1.");
        }
        harness.change(Change::Promote {}).run(seconds);
        migrate(&mut harness);
        assert_eq!(remaining(&harness).1, 2, "was down: {was_down}, after {seconds} s");
        harness.set("b", Condition::Normal).run(200);
        assert_eq!((harness.summary().healthy, remaining(&harness)), (2, (0, 0)));
    }
}

#[test]
fn instance_whose_broken_task_is_stopped_first_is_not_awaited() {
    let mut harness = started();
    harness.cluster.set_outage("job", true);
    harness.run(60);
    migrate(harness.set("b", Condition::Normal));
    assert_eq!(moving_once_empty(&mut harness), 0);
}

#[test]
fn instance_that_was_stopped_first_is_awaited_by_a_drain_of_its_next_agent() {
    let mut harness = started();
    crash_twice(&mut harness, "job.0.");
    request_move(harness.set("b", Condition::Normal), "a").run(3);
    harness.cluster.set_outage("job", true);
    harness.run(12);
    assert_eq!((harness.summary().healthy, harness.cluster.tasks_on("b").len()), (0, 1));

    request_move(&mut harness, "b").run(10);
    assert_eq!(remaining_on(&harness, "b").1, 1);
    harness.cluster.set_outage("job", false);
    harness.set("a", Condition::Normal).run(90);
    assert_eq!(remaining_on(&harness, "b").1, 0);
}

#[test]
fn task_without_volumes_moves_during_an_update_that_adds_one() {
    let service = "role = 'r'; readiness.command = 'a'; command = 'a'";
    let mut harness = started_with(service, 60);
    *harness.cluster.agents.get_mut("b").unwrap() += Resources::parse("disk:1000", "*").unwrap();
    let outlook = |harness: &Harness, agent: &str| {
        let verdict = harness.scheduler.drain_verdict(&[agent.to_owned()], &|_| true, harness.now());
        (verdict.effects[0].migration, verdict.interruptions[0].is_pinned)
    };
    harness.set("a", Condition::Deactivated);
    harness.apply(&format!("{service}; volumes = [{{ path = 'data', size = 1 }}]")).run(10);
    assert_eq!(outlook(&harness, "a"), (Migration::Moves, false));
    assert_eq!(request_move(&mut harness, "a").run(10), 1);
    assert_eq!(harness.set("b", Condition::Normal).run(60), 1);
    assert_eq!((remaining(&harness), outlook(&harness, "b")), ((0, 0), (Migration::Stays, true)));
}
