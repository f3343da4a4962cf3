//! Updates that begin with canaries.

use mesos_api::v1::TaskState;
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState, Volumes};

use crate::harness::{Condition, Harness};

fn updated_to(command: &str, more: &str) -> Harness {
    let lines = |command: &str| format!("command = '{command}'; count = 3; update.canaries = 1{more}");
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&lines("one")).run(15);
    assert_eq!(harness.state(), JobState::Running, "the first version has no canaries");
    assert_eq!(harness.apply(&lines(command)).run(60), 3);
    harness
}

#[test]
fn canary_runs_beside_the_old_tasks_until_it_is_promoted() {
    let mut harness = updated_to("two", "");
    assert_eq!((harness.state(), &*harness.commands()), (JobState::AwaitingPromotion, "one two one one"));

    // Neither the timeout, nor a failover, nor the failures of other instances end the wait.
    for _ in 0..4 {
        let last = harness.tasks().pop().unwrap();
        harness.end_task(&last, TaskState::TaskFailed).run(100);
        harness.fail_over(0).run(5);
    }
    assert_eq!((harness.state(), &*harness.commands()), (JobState::AwaitingPromotion, "one two one one"));

    assert_eq!(harness.change(Change::Promote {}).run(40), 3);
    assert_eq!((harness.state(), &*harness.commands()), (JobState::Running, "two two two"));
    let error = harness.try_change("job", Change::Promote {}).unwrap_err();
    assert_eq!(error.to_string(), "the job has no canaries to promote");
}

#[test]
fn healthy_canary_can_be_promoted_automatically() {
    let harness = updated_to("two", "; update.promote = 'auto'");
    assert_eq!((harness.state(), &*harness.commands()), (JobState::Running, "two two two"));
}

#[test]
fn crashing_canary_is_rolled_back_and_no_old_task_restarts() {
    let harness = updated_to("crash", "; update.promote = 'auto'");
    assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack);
    assert_eq!(harness.tasks(), ["job.0.1", "job.1.2", "job.2.3"]);
}

#[test]
fn unhealthy_canary_cannot_be_promoted_and_a_rollback_removes_it() {
    let mut harness = updated_to("hang", "");
    let error = harness.try_change("job", Change::Promote {}).unwrap_err();
    assert!(error.to_string().contains("instance 0 is not healthy"), "{error}");
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(20);
    assert_eq!(harness.state(), JobState::Running);
    assert_eq!(harness.tasks(), ["job.0.1", "job.1.2", "job.2.3"]);
}

#[test]
fn canaries_that_await_promotion_must_pass_again_after_a_fault() {
    let mut harness = Harness::new(&["a"]);
    for command in ["a", "b"] {
        let update = "update = { canaries = 1, promote = 'manual', healthy_for = '20s' }";
        harness.apply(&format!("command = '{command}'; {update}")).run(60);
    }
    let passes = |harness: &Harness| harness.status().canary_problem.is_none();
    assert!(passes(&harness));
    let canary = harness.tasks().remove(1);
    harness.end_task(&canary, TaskState::TaskKilled).run(10);
    assert_eq!((harness.tasks().len(), passes(&harness)), (2, false));
    harness.run(30);
    assert!(passes(&harness));

    harness.set("a", Condition::Absent).cluster.fail_over();
    for is_down in [true, false] {
        harness.cluster.is_down = is_down;
        harness.run(10);
        assert!(!passes(&harness), "{is_down}");
    }
    harness.set("a", Condition::Normal).run(60);
    assert_eq!((harness.state(), passes(&harness)), (JobState::AwaitingPromotion, true));
}

#[test]
fn canary_does_not_pass_while_its_agent_is_disconnected() {
    let mut harness = updated_to("two", "");
    let tasks = harness.tasks();
    harness.set("a", Condition::Disconnected).set("b", Condition::Disconnected).run(6);
    assert!(harness.status().canary_problem.unwrap().contains("without a connection"));
    harness.set("a", Condition::Normal).set("b", Condition::Normal).run(6);
    assert!(harness.status().canary_problem.unwrap().contains("not known to have been healthy"));
    harness.run(10);
    assert_eq!((harness.status().canary_problem, harness.tasks()), (None, tasks));
}
