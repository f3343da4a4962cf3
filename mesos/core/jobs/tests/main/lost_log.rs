//! The verdict on a job file before the server has found the tasks of a lost log.

use std::time::Duration;

use mesos_job_api::Change;
use mesos_job_api::view::JobState;
use mesos_jobs::Error;

use crate::harness::{Condition, Harness, spec};
use crate::volumes::database;

const TIMEOUT: Duration = Duration::from_secs(20);
const FILE: &str = "command = 'serve'; role = 'r'";
const KEEPS_COUNT: &str = "command = 'serve'; role = 'r'; keep_count = true";

/// Returns a cluster whose job has been scaled to three tasks on `a`.
fn scaled() -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("b", Condition::Deactivated).run(1);
    harness.apply_as("ann", "job", KEEPS_COUNT).unwrap();
    harness.change(Change::Scale { count: 3 }).run(15);
    harness
}

fn assert_is_protected(harness: &mut Harness, case: &str) {
    let tasks = harness.tasks();
    let refusal = harness.apply_as("bob", "job", FILE).unwrap_err().to_string();
    assert!(refusal.contains("belongs to an earlier job"), "{case}: {refusal}");
    harness.apply_as("ann", "job", KEEPS_COUNT).unwrap();
    harness.run(60);
    assert_eq!((harness.tasks(), harness.state()), (tasks, JobState::Running), "{case}");
}

#[test]
fn first_file_of_each_leader_is_judged_by_the_running_tasks() {
    for hides_state in [false, true] {
        for (requires_role, was_down) in [(false, false), (false, true), (true, false), (true, true)] {
            for leaders in [1, 2] {
                let mut harness = scaled();
                harness.cluster.hides_state = hides_state;
                harness.cluster.requires_role = requires_role;
                harness.log.clear();
                for _ in 0..leaders {
                    harness.cluster.is_down = was_down;
                    harness.fail_over(1).run(3);
                    harness.cluster.is_down = false;
                    harness.wait_for_log_check("r");
                }
                assert_is_protected(
                    &mut harness,
                    &format!("{hides_state}, {requires_role}, {was_down}, {leaders}"),
                );
            }
        }
    }
}

#[test]
fn file_that_could_harm_those_tasks_waits_for_the_master() {
    for hides_state in [false, true] {
        let mut harness = scaled();
        harness.cluster.hides_state = hides_state;
        harness.cluster.is_down = true;
        harness.restore(Vec::new()).wait_for_log_check("r");
        assert!(matches!(harness.refusal("job", KEEPS_COUNT), Error::LogNotChecked(_)));
        assert!(matches!(harness.apply_as("bob", "job", FILE), Err(Error::LogNotChecked(_))));

        assert!(harness.scheduler.retry_log_check(TIMEOUT, harness.now()));
        harness.wake().run(5);
        harness.cluster.is_down = false;
        harness.run(2);
        assert_is_protected(&mut harness, &hides_state.to_string());
    }
}

#[test]
fn administrator_can_apply_a_file_before_the_first_master_starts() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.is_down = true;
    harness.wait_for_log_check("r");
    harness.apply(FILE).run(5);
    harness.cluster.is_down = false;
    harness.run(20);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn request_does_not_wait_twice_for_a_master_that_hangs() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.ignores_inventory = true;
    harness.run(TIMEOUT.as_secs());
    assert!(!harness.scheduler.retry_log_check(TIMEOUT, harness.now()));
}

fn assert_is_refused_until_the_return_of_a(harness: &mut Harness, case: &str) {
    harness.wait_for_log_check("r");
    for (user, file) in [("ann", KEEPS_COUNT), ("bob", FILE)] {
        let refusal = harness.apply_as(user, "job", file).unwrap_err().to_string();
        assert!(refusal.contains("because it is waiting for agent a"), "{case}: {refusal}");
    }
    harness.set("a", Condition::Normal).prepare_change(&Change::apply(spec(FILE))).run(3);
    assert_is_protected(harness, case);
}

#[test]
fn file_that_could_harm_tasks_on_an_awaited_agent_is_refused() {
    for is_framework_hidden in [false, true] {
        let mut harness = scaled();
        harness.cluster.fail_over();
        harness.cluster.is_framework_hidden = is_framework_hidden;
        harness.set("a", Condition::Absent).restore(Vec::new()).run(20);
        harness.cluster.is_framework_hidden = false;
        assert_is_refused_until_the_return_of_a(&mut harness, &is_framework_hidden.to_string());
    }
}

#[test]
fn later_leader_refuses_such_a_file_while_its_master_expects_agents() {
    let mut harness = scaled();
    harness.restore(Vec::new()).run(5);
    harness.cluster.fail_over();
    harness.set("a", Condition::Absent).fail_over(1);
    assert_is_refused_until_the_return_of_a(&mut harness, "later leader");
}

#[test]
fn unreachable_tasks_keep_their_name_and_their_count() {
    let mut harness = scaled();
    harness.restore(Vec::new()).run(5);
    harness.set("a", Condition::Unreachable).fail_over(1).wait_for_log_check("r");
    assert_eq!(harness.scheduler.server_status(&|_| true).unclaimed["job"], 3);
    let refusal = harness.apply_as("bob", "job", FILE).unwrap_err().to_string();
    assert!(refusal.contains("belongs to an earlier job"), "{refusal}");
    harness.apply_as("ann", "job", KEEPS_COUNT).unwrap_err();

    // A new master knows only the agent.
    let tasks = std::mem::take(&mut harness.cluster.tasks);
    harness.fail_over(1).run(5);
    harness.cluster.tasks = tasks;
    assert_is_refused_until_the_return_of_a(&mut harness, "unreachable");
}

#[test]
fn absent_agent_refuses_no_file_once_all_jobs_have_been_applied_again() {
    let mut harness = scaled();
    harness.restore(Vec::new()).run(5);
    assert_is_protected(&mut harness, "recovery");
    harness.set("b", Condition::Absent).fail_over(1).run(10);
    harness.apply_as("bob", "other", KEEPS_COUNT).unwrap();
}

/// Returns a cluster whose later leader knows nothing of a stopped job with a volume on the absent agent `a`.
fn with_hidden_volume(condition: Condition) -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply_as("ann", "job", &database(1, "path = 'data'")).unwrap();
    harness.run(15);
    harness.change(Change::Stop { purge: false }).run(5);
    harness.restore(Vec::new()).run(5);
    harness.cluster.fail_over();
    harness.set("a", condition).fail_over(1).wait_for_log_check("db");
    harness
}

#[test]
fn volume_on_an_absent_agent_keeps_its_name_from_every_principal() {
    for condition in [Condition::Absent, Condition::Unreachable] {
        let mut harness = with_hidden_volume(condition);
        let file = database(1, "path = 'data'");
        for refusal in [harness.apply_as("bob", "job", FILE).unwrap_err(), harness.refusal("job", &file)] {
            assert!(refusal.to_string().contains("waiting for agent"), "{condition:?}: {refusal}");
        }
        harness.set("a", Condition::Normal).run(35);
        harness.apply(&file).run(15);
        assert_eq!((harness.placement(), harness.volumes().len()), ("a".to_owned(), 1), "{condition:?}");
    }
}

#[test]
fn operator_can_stop_waiting_for_that_agent() {
    let mut harness = with_hidden_volume(Condition::Unreachable);
    let wait = harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
    assert_eq!(wait.agents[0].id, "a");
    harness.apply_as("bob", "other", KEEPS_COUNT).unwrap();
}

/// Returns a cluster whose agent `a` has just returned with its tasks, after the operator stopped waiting for it.
fn with_returned_agent() -> Harness {
    let mut harness = scaled();
    harness.restore(Vec::new()).run(5);
    let tasks = std::mem::take(&mut harness.cluster.tasks);
    harness.set("a", Condition::Unreachable).fail_over(1);
    harness.scheduler.stop_waiting(harness.now()).unwrap_err();
    harness.run(5);
    harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
    harness.wake().run(5);
    harness.set("a", Condition::Normal).cluster.tasks = tasks;
    harness
}

#[test]
fn tasks_are_protected_when_an_agent_returns_that_the_operator_has_given_up() {
    let mut harness = with_returned_agent();
    harness.run(5);
    assert_is_protected(&mut harness, "given up");
}

#[test]
fn file_that_arrives_with_that_agent_is_judged_by_its_tasks() {
    let mut harness = with_returned_agent();
    let requested_at = harness.now();
    harness.prepare_change(&Change::apply(spec(FILE)));
    assert!(!harness.scheduler.has_agents_since(requested_at));
    harness.run(1);
    harness.wait_for_log_check("r");
    assert_is_protected(&mut harness, "at once");
}

#[test]
fn job_of_a_principal_leaves_the_tasks_of_another_user_that_return_later() {
    let mut harness = with_returned_agent();
    let tasks = harness.tasks();
    let change = Change::apply(spec(&format!("{FILE}; user = 'bob'")));
    let now = harness.now();
    harness.scheduler.change_by(Some("bob".to_owned()), "job", change, &|_| true, now).unwrap();
    harness.wake().run(60);
    assert_eq!(harness.scheduler.server_status(&|_| true).unclaimed["job"], 3);
    let running = harness.tasks();
    assert!(tasks.iter().all(|task| running.contains(task)), "{tasks:?} became {running:?}");
}

#[test]
fn next_absence_of_that_agent_is_not_given_up() {
    let mut harness = with_returned_agent();
    harness.run(5);
    harness.cluster.fail_over();
    harness.set("a", Condition::Absent).fail_over(1);
    assert_is_refused_until_the_return_of_a(&mut harness, "second absence");
}

#[test]
fn volume_keeps_its_name_during_the_next_absence_of_a_given_up_agent() {
    let mut harness = with_hidden_volume(Condition::Unreachable);
    harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
    harness.wake().run(5);
    harness.set("a", Condition::Normal).run(5);
    harness.set("a", Condition::Unreachable).fail_over(1).wait_for_log_check("db");
    let refusal = harness.apply_as("bob", "job", FILE).unwrap_err().to_string();
    assert!(refusal.contains("waiting for agent"), "{refusal}");
}

#[test]
fn agent_stays_given_up_when_another_returns_and_under_a_later_leader() {
    let mut harness = scaled();
    harness.restore(Vec::new()).run(5);
    harness.set("a", Condition::Unreachable).set("b", Condition::Unreachable).fail_over(1).run(5);
    assert_eq!(harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap().agents.len(), 2);
    harness.wake().set("a", Condition::Normal).run(5);
    harness.apply_as("bob", "first", KEEPS_COUNT).unwrap();
    harness.fail_over(1).run(5);
    harness.apply_as("bob", "second", KEEPS_COUNT).unwrap();
}

#[test]
fn new_server_without_jobs_does_not_begin_its_wait_again() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("b", Condition::Unreachable).fail_over(1).run(20);
    harness.scheduler.stop_waiting(harness.now()).unwrap().unwrap();
    harness.wake().run(5);
    harness.apply_as("bob", "job", KEEPS_COUNT).unwrap();
}

#[test]
fn owner_of_a_running_task_can_apply_its_file_while_an_agent_is_awaited() {
    let mut harness = scaled();
    harness.set("b", Condition::Absent).restore(Vec::new()).wait_for_log_check("r");
    harness.apply_as("ann", "job", KEEPS_COUNT).unwrap_err();
    harness.apply_as("ann", "job", &format!("{FILE}; count = 3")).unwrap();
}
