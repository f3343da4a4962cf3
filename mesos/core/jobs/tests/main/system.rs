//! Jobs with one instance on each agent.

use mesos_job_api::Change;
use mesos_job_api::view::JobState;
use mesos_jobs::Error;

use crate::harness::{Condition, Harness};

fn system(command: &str) -> String {
    format!("kind = 'system'; command = '{command}'; placement.attributes.zone = 'a'")
}

fn started(agents: &[&str]) -> Harness {
    let mut harness = Harness::new(agents);
    harness.apply(&system("one")).run(15);
    assert_eq!(harness.state(), JobState::Running);
    harness
}

#[test]
fn instances_follow_the_matching_agents() {
    let mut harness = started(&["a1", "a2", "b1"]);
    assert_eq!(harness.placement(), "a1 a2");

    let resources = harness.cluster.agents["a1"].clone();
    harness.cluster.agents.insert("a3".to_owned(), resources);
    harness.fail_over(0).run(10);
    assert_eq!(harness.tasks(), ["job.0.1", "job.1.2", "job.2.3"]);

    harness.set("a2", Condition::Unreachable).run(10);
    assert_eq!((harness.state(), harness.summary().count), (JobState::Running, 2));
    harness.set("a2", Condition::Normal).run(10);
    assert_eq!(harness.placement(), "a1 a2 a3");

    harness.apply(&system("one").replace("'a'", "'b'")).run(20);
    assert_eq!((harness.state(), &*harness.placement()), (JobState::Running, "b1"));
    harness.change(Change::Stop { purge: true }).run(5);
    assert!(harness.tasks().is_empty() && harness.scheduler.list(&|_| true).is_empty());
}

#[test]
fn update_replaces_one_task_at_a_time_and_never_runs_two_on_an_agent() {
    let mut harness = started(&["a1", "a2", "a3"]);
    harness.apply(&system("two"));
    for _ in 0..40 {
        harness.tick(&mut |harness, _| {
            assert!(harness.cluster.agents.keys().all(|agent| harness.cluster.tasks_on(agent).len() <= 1));
            assert!(harness.summary().healthy >= 2);
        });
    }
    assert_eq!((harness.state(), &*harness.commands()), (JobState::Running, "two two two"));
}

#[test]
fn deactivated_agent_keeps_its_task_and_is_updated_later() {
    let mut harness = started(&["a1", "a2"]);
    harness.set("a2", Condition::Deactivated).apply(&system("two")).run(30);
    assert_eq!((harness.state(), &*harness.commands()), (JobState::Running, "two one"));
    harness.set("a2", Condition::Normal).run(30);
    assert_eq!(harness.commands(), "two two");
}

#[test]
fn tasks_are_adopted_after_the_log_is_lost() {
    let mut harness = started(&["a1", "a2"]);
    harness.restore(Vec::new()).apply(&system("one")).run(20);
    assert_eq!(harness.state(), JobState::Running);
    assert_eq!(harness.tasks(), ["job.0.1", "job.1.2"]);
}

#[test]
fn scaling_and_a_second_user_of_its_port_are_refused() {
    let mut harness = Harness::new(&["a1"]);
    harness.apply(&format!("{}; ports.http = 1080", system("one"))).run(5);
    assert!(harness.try_change("job", Change::Scale { count: 2 }).is_err());
    let other = "command = 'a'; ports.web = 1080; placement.attributes.zone = 'a'";
    let Error::Field(problem) = harness.refusal("other", other) else { panic!("expected a field") };
    assert_eq!(problem.to_string(), "ports.web: job 'job' has port 1080 on the same agents");
    harness.apply_named("other", &other.replace("zone = 'a'", "zone = 'b'"));
}
