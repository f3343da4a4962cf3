//! A master that shows its inventory only to a subscribed scheduler.

use mesos_api::v1::scheduler::call;
use mesos_api::v1::{Offer, TaskState, TaskStatus};
use mesos_job_api::view::JobState;
use mesos_job_api::{Change, RolloutState};
use mesos_jobs::{Effect, Event};

use crate::harness::{Condition, Harness};
use crate::volumes::database;

fn hiding(agents: &[&str]) -> Harness {
    let mut harness = Harness::new(agents);
    harness.cluster.hides_state = true;
    harness
}

fn with_database(agents: &[&str]) -> Harness {
    let mut harness = hiding(agents);
    harness.apply(&database(1, "path = 'data'")).run(15);
    assert_eq!((harness.state(), harness.placement()), (JobState::Running, "a".to_owned()));
    harness
}

fn calls(effects: &[Effect]) -> Vec<call::Type> {
    let calls = effects.iter().filter_map(|effect| match effect {
        Effect::Call(call) => Some(call.r#type()),
        _ => None,
    });
    calls.collect()
}

#[test]
fn first_job_starts_without_a_delay_or_a_second_framework() {
    let mut harness = hiding(&["a"]);
    harness.apply("command = 'serve'").run(1);
    assert_eq!((harness.tasks().len(), harness.cluster.frameworks_created), (1, 1));
}

#[test]
fn server_without_jobs_is_ready_and_does_not_poll() {
    for (requires_role, requests) in [(false, 2), (true, 1)] {
        let mut harness = hiding(&["a"]);
        harness.cluster.requires_role = requires_role;
        harness.run(100);
        assert!(!harness.scheduler.server_status(&|_| true).is_checking_log, "{requires_role}");
        assert_eq!(
            (harness.cluster.inventory_requests.len(), harness.cluster.frameworks_created),
            (requests, 0)
        );
    }
}

#[test]
fn records_of_a_lost_log_are_not_replaced_by_an_empty_set() {
    for requires_role in [false, true] {
        let mut harness = with_database(&["a"]);
        harness.cluster.requires_role = requires_role;
        let records = harness.directory.clone();
        harness.restore(Vec::new()).run(30);
        assert_eq!(harness.directory, records, "{requires_role}");
    }
}

#[test]
fn first_file_is_refused_if_no_subscription_is_accepted() {
    let mut harness = hiding(&["a"]);
    harness.cluster.requires_role = true;
    harness.cluster.denied_roles.insert("r".to_owned());
    harness.run(5);
    assert_eq!(harness.wait_for_log_check("r"), 1);
    let refusal = harness.apply_as("ann", "job", "command = 'serve'; role = 'r'").unwrap_err().to_string();
    assert!(refusal.contains("Not authorized"), "{refusal}");

    harness.cluster.denied_roles.clear();
    harness.wait_for_log_check("r");
    harness.apply("command = 'serve'; role = 'r'").run(15);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn status_names_an_inventory_that_fails_beside_a_subscription() {
    let mut harness = with_database(&["a"]);
    harness.cluster.fails_inventory = true;
    harness.change(Change::Restart { pull: false }).run(20);
    assert!(harness.reason().contains("cannot read the master's inventory"), "{}", harness.reason());
}

#[test]
fn server_without_its_log_takes_over_the_framework() {
    let mut harness = with_database(&["a", "b"]);
    let tasks = harness.tasks();
    harness.restore(Vec::new()).apply(&database(1, "path = 'data'")).run(30);
    assert_eq!((harness.tasks(), harness.state()), (tasks, JobState::Running));
    assert_eq!((harness.launches().len(), harness.cluster.frameworks_created), (1, 1));
}

#[test]
fn instance_waits_for_its_data_after_the_log_is_lost() {
    for condition in [Condition::Deactivated, Condition::Absent, Condition::Unreachable] {
        let mut harness = with_database(&["a", "b"]);
        harness.change(Change::Stop { purge: false }).run(10);
        harness.cluster.fail_over();
        harness.set("a", condition).restore(Vec::new()).apply(&database(1, "path = 'data'")).run(100);
        assert_eq!(harness.launches().len(), 1, "{condition:?}");
        harness.set("a", Condition::Normal).run(40);
        assert_eq!((harness.placement(), harness.volumes().len()), ("a".to_owned(), 1), "{condition:?}");
    }
}

#[test]
fn update_keeps_a_task_on_an_agent_that_accepts_no_tasks() {
    for condition in [Condition::Deactivated, Condition::Disconnected] {
        let mut harness = with_database(&["a"]);
        let update = database(1, "path = 'data'").replace("'one'", "'two'");
        assert_eq!(harness.set("a", condition).apply(&update).run(50), 1, "{condition:?}");
        harness.set("a", Condition::Normal).run(50);
        assert_eq!((harness.summary().rollout.state, &*harness.commands()), (RolloutState::Succeeded, "two"));
    }
}

#[test]
fn preliminary_subscription_only_declines_offers() {
    let mut harness = with_database(&["a", "b"]);
    harness.cluster.fail_over();
    // The comparison waits for the absent agent.
    harness.set("b", Condition::Absent).fail_over(1).run(1);
    harness.try_change("job", Change::Stop { purge: false }).unwrap();
    let unknown_task = TaskStatus {
        task_id: "unknown".into(),
        agent_id: Some("a".into()),
        state: TaskState::TaskRunning.into(),
        uuid: Some(vec![1; 16]),
        ..TaskStatus::default()
    };
    let now = harness.now();
    harness.scheduler.handle(Event::Update(Box::new(unknown_task)), now);
    harness.scheduler.handle(Event::Offers(vec![Offer::default()]), now);
    assert_eq!(calls(&harness.scheduler.advance(now).effects), [call::Type::Decline]);
}

#[test]
fn removal_of_the_temporary_framework_does_not_end_the_predecessors_tasks() {
    let mut harness = with_database(&["a"]);
    let tasks = harness.tasks();
    harness.restore(Vec::new()).send(Event::Error("Framework has been removed".to_owned())).run(5);
    harness.apply(&database(1, "path = 'data'")).run(30);
    assert_eq!((harness.tasks(), harness.state()), (tasks, JobState::Running));
    assert_eq!(harness.cluster.frameworks_created, 1);
}

#[test]
fn job_starts_anew_if_its_volume_was_destroyed_while_the_server_had_no_subscription() {
    let mut harness = with_database(&["a"]);
    harness.change(Change::Stop { purge: true }).run(10);
    harness.fail_over(1).run(5);
    harness.cluster.agents = Harness::new(&["a"]).cluster.agents;
    harness.run(60);
    harness.apply(&database(1, "path = 'data'")).run(30);
    assert_eq!(harness.state(), JobState::Running, "{}", harness.reason());
}
