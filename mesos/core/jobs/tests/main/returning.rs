//! A task returns from an unreachable agent while the agent of its replacement is disconnected.

use mesos_api::v1::TaskState;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState};
use mesos_jobs::Event;

use crate::harness::{Condition, Harness};

/// Returns a service whose task on the unreachable agent a has a healthy replacement on b, and those two tasks.
fn replaced(lines: &str) -> (Harness, String, String) {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("command = 'one'; {lines}")).run(60);
    harness.set("a", Condition::Unreachable).run(600);
    let [original, replacement] = ["a", "b"].map(|agent| harness.cluster.tasks_on(agent).remove(0));
    assert_eq!(harness.summary().healthy, 1);
    (harness, original, replacement)
}

fn return_while_replacement_is_disconnected(harness: &mut Harness) {
    harness.set("b", Condition::Disconnected).set("a", Condition::Normal).run(60);
}

#[test]
fn task_without_a_replacement_is_kept_after_a_long_absence_of_its_agent() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'one'").run(60);
    let original = harness.cluster.tasks_on("a");
    harness.set("a", Condition::Unreachable).run(1800);
    harness.set("a", Condition::Normal).run(60);
    assert_eq!(harness.cluster.tasks_on("a"), original);
    assert_eq!((harness.launches().len(), harness.state()), (1, JobState::Running));
}

#[test]
fn task_takes_over_if_the_agent_of_its_replacement_becomes_unreachable() {
    let (mut harness, original, _) = replaced("env.A = 'a'");
    return_while_replacement_is_disconnected(&mut harness);
    let fewest_healthy = harness.set("b", Condition::Unreachable).run(120);
    assert_eq!(harness.cluster.tasks_on("a"), [original]);
    assert_eq!((fewest_healthy, harness.launches().len(), harness.state()), (1, 2, JobState::Running));
}

#[test]
fn task_is_killed_once_the_agent_of_its_replacement_is_back() {
    for fails_over in [false, true] {
        let (mut harness, _, replacement) = replaced("env.A = 'a'");
        return_while_replacement_is_disconnected(&mut harness);
        if fails_over {
            harness.fail_over(1).run(10);
        }
        assert_eq!(harness.placement(), "a b");
        harness.set("b", Condition::Normal).run(10);
        assert_eq!(harness.tasks(), [replacement]);
    }
}

#[test]
fn task_stays_if_the_end_of_its_replacement_is_reported_a_moment_after_the_reconnection() {
    for (is_outdated, fails_over) in [(false, false), (true, false), (false, true)] {
        let (mut harness, original, _) = replaced("env.A = 'a'");
        if is_outdated {
            harness.apply("command = 'two'").run(120);
        }
        let replacement = harness.cluster.tasks_on("b").remove(0);
        return_while_replacement_is_disconnected(&mut harness);
        harness.set("b", Condition::Normal);
        if fails_over {
            harness.fail_over(0);
        }
        harness.run(3);
        let fewest_healthy = harness.end_task(&replacement, TaskState::TaskFailed).run(3);
        assert!(harness.tasks().contains(&original), "outdated: {is_outdated}, failover: {fails_over}");
        assert_eq!(fewest_healthy, 1);
    }
}

#[test]
fn task_of_an_earlier_version_stays_until_it_has_a_successor_on_a_connected_agent() {
    for later in [Condition::Normal, Condition::Unreachable] {
        let (mut harness, original, _) = replaced("env.A = 'a'");
        harness.apply("command = 'two'").run(120);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
        return_while_replacement_is_disconnected(&mut harness);
        assert_eq!(harness.cluster.tasks_on("a"), [original.as_str()]);
        let fewest_healthy = harness.set("b", later).run(120);
        assert_eq!(fewest_healthy, 1, "{later:?}");
        assert!(!harness.tasks().contains(&original), "{later:?}");
    }
}

#[test]
fn task_that_must_run_alone_is_killed() {
    let (mut harness, _, replacement) = replaced("update.stop_first = true");
    return_while_replacement_is_disconnected(&mut harness);
    assert_eq!(harness.tasks(), [replacement]);
}

/// Returns a service whose original task has returned while the agents cannot be read, that task and its replacement.
fn returned_without_agents() -> (Harness, String, String) {
    let (mut harness, original, replacement) = replaced("env.A = 'a'");
    harness.cluster.fails_inventory = true;
    harness.set("a", Condition::Normal).run(60);
    assert_eq!(harness.placement(), "a b");
    (harness, original, replacement)
}

#[test]
fn task_is_killed_only_when_the_agents_can_be_read_again() {
    let (mut harness, _, replacement) = returned_without_agents();
    harness.cluster.fails_inventory = false;
    harness.run(3);
    assert_eq!(harness.tasks(), [replacement]);
}

#[test]
fn new_leader_that_finds_a_returned_task_chooses_only_when_the_agents_can_be_read() {
    let (mut harness, _, replacement) = returned_without_agents();
    harness.fail_over(1).run(60);
    assert_eq!(harness.placement(), "a b");
    harness.cluster.fails_inventory = false;
    let fewest_healthy = harness.run(3);
    assert_eq!((harness.tasks(), fewest_healthy), (vec![replacement], 1));
}

#[test]
fn task_is_not_forgotten_if_its_agent_registers_late_with_a_new_master() {
    for (fails_over, stops) in [(false, false), (false, true), (true, false), (true, true)] {
        let (mut harness, original, _) = returned_without_agents();
        harness.cluster.fail_over();
        harness.set("a", Condition::Absent).set("b", Condition::Absent);
        harness.cluster.fails_inventory = false;
        if fails_over {
            harness.fail_over(1);
        }
        harness.run(20);
        harness.set("a", Condition::Normal).run(3);
        if stops {
            harness.change(Change::Stop { purge: false }).run(2);
            assert_eq!(harness.cluster.tasks_on("a").len(), 0, "failover: {fails_over}");
        } else {
            harness.set("b", Condition::Unreachable).run(120);
            assert_eq!((harness.cluster.tasks_on("a"), harness.launches().len()), (vec![original], 2));
        }
    }
}

#[test]
fn stop_waits_for_a_returned_task_whose_agent_has_not_registered_with_a_new_master() {
    let (mut harness, ..) = returned_without_agents();
    harness.cluster.fail_over();
    harness.set("a", Condition::Absent).run(5);
    harness.change(Change::Stop { purge: false }).run(10);
    assert_ne!(harness.state(), JobState::Stopped);
    harness.set("a", Condition::Normal).run(5);
    assert_eq!((harness.tasks().len(), harness.state()), (0, JobState::Stopped));
}

#[test]
fn task_takes_over_from_a_lost_replacement_while_the_agents_cannot_be_read() {
    let (mut harness, original, _) = returned_without_agents();
    harness.set("b", Condition::Disconnected).run(60);
    harness.set("b", Condition::Unreachable).run(3);
    assert_eq!(harness.cluster.tasks_on("a"), [original]);
    assert_eq!((harness.summary().healthy, harness.launches().len()), (1, 2));
}

#[test]
fn stopping_the_job_stops_both_tasks_while_the_agents_cannot_be_read() {
    for purge in [false, true] {
        let (mut harness, ..) = returned_without_agents();
        harness.change(Change::Stop { purge }).run(10);
        assert_eq!(harness.tasks().len(), 0, "purge: {purge}");
    }
}

#[test]
fn request_for_the_agents_that_hangs_does_not_delay_a_choice_that_no_longer_depends_on_it() {
    for stops in [true, false] {
        let (mut harness, original, _) = replaced("env.A = 'a'");
        harness.cluster.ignores_inventory = true;
        harness.set("a", Condition::Normal).run(5);
        if stops {
            harness.set("b", Condition::Disconnected).change(Change::Stop { purge: false }).run(1);
            assert_eq!(harness.cluster.tasks_on("a").len(), 0);
        } else {
            harness.set("b", Condition::Unreachable).run(1);
            assert_eq!((harness.cluster.tasks_on("a"), harness.summary().healthy), (vec![original], 1));
        }
    }
}

#[test]
fn new_leader_keeps_both_tasks_while_the_agents_cannot_be_read() {
    let (mut harness, ..) = replaced("env.A = 'a'");
    return_while_replacement_is_disconnected(&mut harness);
    harness.cluster.fails_inventory = true;
    harness.fail_over(1).run(120);
    assert_eq!(harness.placement(), "a b");
}

/// What restarts around the return of a task.
#[derive(Clone, Copy, Debug)]
enum Restart {
    Nothing,
    ServerBefore,
    ServerAfter,
    ServerTwice,
    Subscription,
}

/// Returns each combination of whether the original task is outdated, and a restart.
fn cases_without_inventory() -> impl Iterator<Item = (bool, Restart)> {
    use Restart::{Nothing, ServerAfter, ServerBefore, ServerTwice, Subscription};
    let restarts = [Nothing, ServerBefore, ServerAfter, ServerTwice, Subscription];
    restarts.into_iter().flat_map(|restart| [(false, restart), (true, restart)])
}

fn replaced_without_inventory(is_outdated: bool) -> (Harness, String, String) {
    let (mut harness, original, _) = replaced("env.A = 'a'");
    harness.cluster.lacks_inventory = true;
    if is_outdated {
        harness.apply("command = 'two'").run(120);
    }
    let replacement = harness.cluster.tasks_on("b").remove(0);
    (harness, original, replacement)
}

fn return_with(harness: &mut Harness, restart: Restart) {
    harness.set("a", Condition::Normal);
    match restart {
        Restart::Nothing => {}
        Restart::ServerBefore => {
            harness.fail_over(0);
        }
        Restart::ServerAfter => {
            harness.fail_over_after_a_step();
        }
        Restart::ServerTwice => {
            harness.fail_over(0).run(5);
            harness.fail_over(0);
        }
        Restart::Subscription => {
            harness.run(2);
            harness.send(Event::CallFailed("timeout".to_owned()));
        }
    }
}

#[test]
fn task_is_killed_after_two_minutes_if_the_master_never_lists_its_agents() {
    for (is_outdated, restart) in cases_without_inventory() {
        let (mut harness, _, replacement) = replaced_without_inventory(is_outdated);
        return_with(&mut harness, restart);
        harness.run(100);
        assert_eq!(harness.placement(), "a b", "{is_outdated}, {restart:?}");
        let fewest_healthy = harness.run(40);
        assert_eq!((harness.tasks(), fewest_healthy), (vec![replacement], 1), "{is_outdated}, {restart:?}");
    }
}

#[test]
fn task_takes_over_from_a_lost_replacement_if_the_master_never_lists_its_agents() {
    for (is_outdated, restart) in cases_without_inventory() {
        let (mut harness, original, _) = replaced_without_inventory(is_outdated);
        harness.set("b", Condition::Disconnected);
        return_with(&mut harness, restart);
        harness.run(85);
        harness.set("b", Condition::Unreachable).run(1);
        assert!(harness.tasks().contains(&original), "{is_outdated}, {restart:?}");
        assert_eq!(harness.run(200), 1, "{is_outdated}, {restart:?}");
        assert_eq!(harness.tasks().contains(&original), !is_outdated, "{restart:?}");
    }
}

#[test]
fn two_minutes_start_over_after_the_master_has_hung() {
    for (is_outdated, restart) in cases_without_inventory() {
        let (mut harness, original, _) = replaced_without_inventory(is_outdated);
        harness.set("b", Condition::Disconnected);
        return_with(&mut harness, restart);
        harness.run(10);
        harness.cluster.fails_inventory = true;
        harness.run(60);
        harness.cluster.fails_inventory = false;
        harness.run(85);
        assert_eq!(harness.cluster.tasks_on("a"), [original], "{is_outdated}, {restart:?}");
    }
}

#[test]
fn task_is_not_forgotten_if_its_agent_becomes_unreachable_again_during_the_wait() {
    let (mut harness, original, _) = replaced_without_inventory(false);
    harness.set("a", Condition::Normal).run(10);
    harness.set("a", Condition::Unreachable).run(200);
    harness.set("b", Condition::Unreachable).run(10);
    harness.set("a", Condition::Normal).run(10);
    assert_eq!((harness.cluster.tasks_on("a"), harness.summary().healthy), (vec![original], 1));
}

#[test]
fn update_waits_for_the_resources_of_a_returned_task_instead_of_stopping_its_replacement() {
    let (mut harness, ..) = replaced("ports.http = 1099");
    harness.cluster.lacks_inventory = true;
    harness.set("a", Condition::Normal).run(10);
    let fewest_healthy = harness.apply("command = 'two'; ports.http = 1099").run(200);
    assert_eq!((harness.placement().as_str(), fewest_healthy), ("a", 1));
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn task_that_returns_between_two_subscriptions_stays_while_its_replacement_is_disconnected() {
    let (mut harness, original, _) = replaced("env.A = 'a'");
    harness.send(Event::CallFailed("timeout".to_owned()));
    return_while_replacement_is_disconnected(&mut harness);
    assert_eq!(harness.cluster.tasks_on("a"), [original]);
}

#[test]
fn task_that_must_run_alone_is_killed_at_once_if_the_master_never_lists_its_agents() {
    for restart in [Restart::Nothing, Restart::ServerBefore] {
        let (mut harness, _, replacement) = replaced("update.stop_first = true");
        harness.cluster.lacks_inventory = true;
        return_with(&mut harness, restart);
        harness.run(10);
        assert_eq!(harness.tasks(), [replacement], "{restart:?}");
    }
}

#[test]
fn stopping_the_job_stops_both_tasks() {
    let (mut harness, ..) = replaced("env.A = 'a'");
    return_while_replacement_is_disconnected(&mut harness);
    harness.change(Change::Stop { purge: false }).run(10);
    assert_eq!(harness.cluster.tasks_on("a").len(), 0);
    harness.set("b", Condition::Normal).run(10);
    assert_eq!((harness.tasks().len(), harness.state()), (0, JobState::Stopped));
}

#[test]
fn task_is_not_forgotten_if_a_stop_or_a_failover_precedes_the_list_of_agents() {
    for stops in [true, false] {
        let (mut harness, ..) = replaced("env.A = 'a'");
        harness.set("a", Condition::Normal);
        let now = harness.now();
        while let Some(event) = harness.cluster.events.pop_front() {
            harness.scheduler.handle(event, now);
        }
        if stops {
            harness.change(Change::Stop { purge: false });
        } else {
            harness.fail_over(0);
        }
        harness.run(10);
        assert_eq!(harness.tasks().len(), usize::from(!stops));
    }
}
