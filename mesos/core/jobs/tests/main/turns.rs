//! Updates while checks fail, and updates that stop first or edit files.

use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::view::{InstanceState, JobState};
use mesos_job_api::{Change, RolloutState, Volumes};
use mesos_jobs::Event;
use mesos_task_options::messages::OWN_INSTANCES;

use crate::harness::{Condition, Harness};

const RING: &str = "count = 3; role = 'r'; volumes = [{ path = 'data', size = 1 }]; update.parallel = 1; update.max_failures = 99";

fn started(lines: &str) -> Harness {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.cluster.has_executors = true;
    for total in harness.cluster.agents.values_mut() {
        *total += mesos_resources::Resources::parse("disk:1000", "*").unwrap();
    }
    harness.apply(lines).run(30);
    harness
}

fn fail_checks(harness: &mut Harness, seconds: u64) {
    harness.cluster.set_outage("job", true);
    harness.run(seconds);
    harness.cluster.set_outage("job", false);
}

#[test]
fn tasks_whose_turn_has_not_come_outlast_an_outage() {
    for check in ["readiness.command = 'a'", "health.command = 'a'"] {
        let mut harness = started(&format!("{RING}; {check}; command = 'old'"));
        harness.apply(&format!("{RING}; {check}; command = 'hang'")).run(10);
        fail_checks(&mut harness, 60);
        harness.run(70);
        assert_eq!(harness.commands(), "hang old old", "{check}");
    }
}

#[test]
fn service_that_is_down_is_repaired_at_once() {
    let mut harness = started(&format!("{RING}; readiness.command = 'a'; command = 'old'"));
    harness.cluster.set_outage("job", true);
    harness.run(30);
    harness.apply(&format!("{RING}; readiness.command = 'a'; command = 'new'")).run(3);
    assert_eq!(harness.commands(), "new new new");
}

/// Returns a service whose tasks have just become unready.
fn lapsing() -> Harness {
    let mut harness = started(&format!("{RING}; readiness.command = 'a'; command = 'old'"));
    harness.cluster.set_outage("job", true);
    harness.run(1);
    harness
}

fn apply_fix(harness: &mut Harness, seconds: u64) -> usize {
    harness.apply(&format!("{RING}; readiness.command = 'a'; command = 'new'")).run(seconds);
    harness.commands().matches("new").count()
}

#[test]
fn update_that_begins_during_a_lapse_takes_turns_until_parallel_is_raised() {
    let mut harness = lapsing();
    assert_eq!(apply_fix(&mut harness, 40), 1);
    let ring = RING.replace("parallel = 1", "parallel = 3");
    harness.apply(&format!("{ring}; readiness.command = 'a'; command = 'new'")).run(5);
    assert_eq!(harness.commands(), "new new new");
}

#[test]
fn healthy_task_keeps_its_fallback_if_its_agent_was_away_when_the_update_began() {
    let mut harness = lapsing();
    let healthy = harness.cluster.tasks_on("c").remove(0);
    harness.cluster.set_lapsing(&healthy, false);
    harness.run(30);
    harness.set("c", Condition::Disconnected).prepare_change(&Change::Restart { pull: false }).run(1);
    apply_fix(&mut harness, 2);
    harness.set("c", Condition::Normal).run(5);
    harness.end_task(&healthy, TaskState::TaskFailed).run(10);
    assert_eq!(harness.commands(), "new new old");
}

#[test]
fn repair_starts_the_successors_of_broken_tasks_on_disconnected_agents() {
    let service = "count = 3; update.parallel = 1; readiness.command = 'a'";
    for (was_one_healthy, started_tasks) in [(false, 3), (true, 2)] {
        let mut harness = started(&format!("{service}; command = 'old'"));
        assert_eq!(harness.placement(), "a b c");
        harness.cluster.set_outage("job", true);
        let on_a = harness.cluster.tasks_on("a").remove(0);
        harness.cluster.set_lapsing(&on_a, !was_one_healthy);
        harness.run(30);
        harness.set("a", Condition::Disconnected).set("b", Condition::Disconnected);
        harness.prepare_change(&Change::Restart { pull: false }).run(1);
        harness.apply(&format!("{service}; command = 'new'")).run(5);
        let commands = harness.commands();
        assert_eq!((commands.matches("new").count(), commands.matches("old").count()), (started_tasks, 2));
    }
}

#[test]
fn tasks_that_recover_while_their_agents_are_disconnected_take_turns() {
    let ring = format!("{RING}; update.min_healthy = 1; readiness.command = 'a'");
    for (was_one_healthy, has_failover) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut harness = started(&format!("{ring}; command = 'old'"));
        let old = harness.tasks();
        for task in &old[usize::from(was_one_healthy)..] {
            harness.cluster.set_lapsing(task, true);
        }
        harness.run(30);
        for agent in ["a", "b", "c"] {
            harness.set(agent, Condition::Disconnected);
        }
        harness.prepare_change(&Change::Restart { pull: false }).run(1);
        harness.apply(&format!("{ring}; command = 'hang'")).run(5);
        if has_failover {
            harness.fail_over(1).run(5);
        }
        for agent in ["a", "b", "c"] {
            harness.set(agent, Condition::Normal);
        }
        for task in &old {
            harness.cluster.set_lapsing(task, false);
        }
        let case = format!("one was healthy: {was_one_healthy}, failover: {has_failover}");
        harness.run(60);
        assert_eq!(harness.commands(), "hang old old", "{case}");
    }
}

#[test]
fn task_on_an_agent_that_is_away_does_not_hold_up_a_repair() {
    for condition in [Condition::Disconnected, Condition::Absent] {
        let mut harness = lapsing();
        let agent = harness.placement().split(' ').next_back().unwrap().to_owned();
        harness.set(&agent, condition).fail_over(1).run(30);
        assert!(apply_fix(&mut harness, 5) >= 2, "{condition:?}: {}", harness.commands());
    }
}

#[test]
fn instance_that_stops_first_never_runs_twice() {
    let lines = "update.stop_first = true; ports.http = 0";
    let mut harness = started(&format!("{lines}; command = 'old'"));
    harness.apply(&format!("{lines}; command = 'new'"));
    for second in 0..40 {
        if second == 20 {
            let agent = harness.placement();
            harness.set(&agent, Condition::Deactivated).change(Change::Migrate { agents: vec![agent] });
        }
        harness.tick(&mut |harness, _| assert!(harness.tasks().len() <= 1));
    }
    assert_eq!((harness.commands().as_str(), harness.launches().len()), ("new", 3));
}

#[test]
fn task_on_an_agent_that_may_be_disconnected_does_not_stop_first() {
    for condition in [Condition::Disconnected, Condition::Deactivated] {
        let mut harness = started("update.stop_first = true; command = 'old'");
        let agent = harness.placement();
        harness.set(&agent, condition).apply("update.stop_first = true; command = 'new'").run(60);
        assert_eq!((harness.commands().as_str(), harness.summary().healthy), ("old", 1));
        harness.set(&agent, Condition::Normal).run(60);
        assert_eq!((harness.commands().as_str(), harness.state()), ("new", JobState::Running));
    }
}

#[test]
fn successor_waits_for_a_stopping_task_on_an_unreachable_agent() {
    let lines = "update = { stop_first = true, drain_delay = '10s', timeout = '1h' }; ports.http = 0; \
                 restart.unreachable_delay = '10m'";
    for has_returned in [true, false] {
        let mut harness = started(&format!("{lines}; command = 'old'"));
        let agent = harness.placement();
        harness.apply(&format!("{lines}; command = 'new'")).run(5);
        assert_eq!(harness.summary().healthy, 0);
        harness.set(&agent, Condition::Unreachable).run(590);
        assert_eq!(harness.commands(), "old");

        if has_returned {
            harness.set(&agent, Condition::Normal);
            for _ in 0..30 {
                harness.tick(&mut |harness, _| assert!(harness.tasks().len() <= 1));
            }
        } else {
            harness.run(30);
            assert_eq!(harness.commands(), "old new");
            harness.set(&agent, Condition::Normal).run(30);
        }
        assert_eq!((harness.commands().as_str(), harness.state()), ("new", JobState::Running));
    }
}

const PATIENT: &str = "update = { stop_first = true, drain_delay = '10s', timeout = '1h' }; ports.http = 0; \
                       restart.unreachable_delay = '10m'; command = 'a'";

/// Returns a job that was stopped before or after its agent became unreachable, and that agent.
fn stopped_with_a_missing_task(stop: Change, is_lost_first: bool) -> (Harness, String) {
    let mut harness = started(PATIENT);
    let agent = harness.placement();
    if is_lost_first {
        harness.set(&agent, Condition::Unreachable).run(5);
        harness.change(stop).run(5);
    } else {
        harness.change(stop).run(5);
        harness.set(&agent, Condition::Unreachable).run(5);
    }
    (harness, agent)
}

#[test]
fn instance_that_is_started_again_waits_for_its_unreachable_task() {
    for is_lost_first in [true, false] {
        for stop in [Change::Stop { purge: false }, Change::Scale { count: 0 }] {
            let (mut harness, agent) = stopped_with_a_missing_task(stop, is_lost_first);
            assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
            assert!(harness.reason().contains("its agent is unreachable"), "{}", harness.reason());
            harness.fail_over(1).run(5);
            harness.apply(PATIENT).run(500);
            assert_eq!(harness.launches().len(), 1);

            harness.set(&agent, Condition::Normal);
            for _ in 0..40 {
                harness.tick(&mut |harness, _| assert!(harness.tasks().len() <= 1));
            }
            assert_eq!((harness.launches().len(), harness.state()), (2, JobState::Running));
        }
    }
}

#[test]
fn wait_of_a_stopped_instance_ends_after_the_delay_or_a_purge() {
    let (mut harness, agent) = stopped_with_a_missing_task(Change::Stop { purge: false }, true);
    harness.run(600);
    assert_eq!(harness.status().instances[0].state, InstanceState::Stopped);
    harness.set(&agent, Condition::Normal).run(30);
    assert!(harness.tasks().is_empty());

    let (mut harness, _) = stopped_with_a_missing_task(Change::Stop { purge: true }, true);
    harness.apply(PATIENT).run(30);
    assert_eq!(harness.state(), JobState::Running);
}

#[test]
fn task_that_cannot_move_stays_once_its_agent_is_reactivated() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("update.stop_first = true; command = 'old'").run(30);
    harness.set("a", Condition::Deactivated).change(Change::Migrate { agents: vec!["a".to_owned()] }).run(20);
    harness.set("a", Condition::Normal).run(40);
    assert_eq!((harness.status().instances.len(), harness.launches().len()), (1, 1));
    harness.apply("update.stop_first = true; command = 'new'").run(30);
    assert_eq!((harness.commands().as_str(), harness.state()), ("new", JobState::Running));
}

#[test]
fn update_on_full_agents_replaces_a_task_whose_migration_was_abandoned() {
    let file = |command: &str| format!("count = 2; placement.max_per_agent = 1; command = '{command}'");
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&file("old")).run(30);
    harness.set("a", Condition::Deactivated).change(Change::Migrate { agents: vec!["a".to_owned()] }).run(20);
    harness.set("a", Condition::Normal).run(40);
    assert_eq!(harness.launches().len(), 2);
    harness.apply(&file("new")).run(120);
    assert_eq!((harness.commands().as_str(), harness.state()), ("new new", JobState::Running));
}

#[test]
fn rollback_to_a_version_without_stop_first_never_runs_twice() {
    for command in ["new", "hang"] {
        let mut harness = started("health.command = 'a'; command = 'old'");
        harness.apply(&format!("health.command = 'a'; command = '{command}'; update.stop_first = true"));
        for second in 0..400 {
            if second == 40 && command == "new" {
                harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay });
            }
            harness.tick(&mut |harness, _| assert!(harness.tasks().len() <= 1, "{command}"));
        }
        assert_eq!((harness.commands().as_str(), harness.launches().len()), ("old", 3));
    }
}

#[test]
fn edit_reaches_the_next_instance_only_after_a_check() {
    let edited = |harness: &Harness| harness.status().instances.iter().filter(|row| row.version == 2).count();
    for check in ["health", "readiness"] {
        let lines = |text| {
            format!(
                "command = 'a'; count = 3; {check} = {{ command = 'a', interval = 60 }}; update.timeout = 30; \
                 files = [{{ path = 'f', template = '{text}', on_edit = 'SIGHUP' }}]"
            )
        };
        let mut harness = started(&lines("one"));
        harness.apply(&lines("two")).run(40);
        harness.fail_over(0).run(60);
        assert_eq!(edited(&harness), 1, "{check}");
        harness.run(200);
        assert_eq!((edited(&harness), harness.state()), (3, JobState::Running));
    }
}

#[test]
fn edit_keeps_the_tasks_through_canaries_and_a_rollback() {
    let lines = |text| {
        format!(
            "command = 'a'; count = 3; update.canaries = 1; files = [{{ path = 'f', template = '{text}', on_edit = 'SIGHUP' }}]"
        )
    };
    let versions =
        |harness: &Harness| Vec::from_iter(harness.status().instances.iter().map(|row| row.version));
    let mut harness = started(&lines("one"));
    let tasks = harness.tasks();
    harness.apply(&lines("two")).run(20);
    assert_eq!((harness.state(), versions(&harness)), (JobState::AwaitingPromotion, vec![2, 1, 1]));
    harness.fail_over(0).run(20);
    harness.change(Change::Promote {}).run(30);
    assert_eq!((harness.state(), versions(&harness)), (JobState::Running, vec![2; 3]));
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(30);
    assert_eq!((harness.state(), versions(&harness)), (JobState::Running, vec![3; 3]));
    assert_eq!(harness.tasks(), tasks);
}

#[test]
fn edit_that_is_not_confirmed_fails() {
    let lines =
        |text| format!("command = 'a'; files = [{{ path = 'f', template = '{text}', on_edit = 'nothing' }}]");
    let mut harness = started(&lines("one"));
    harness.cluster.has_executors = false;
    harness.apply(&lines("two")).run(310);
    assert_ne!(harness.summary().rollout.state, RolloutState::Succeeded);
    assert_eq!(harness.summary().version, 1);
}

#[test]
fn first_members_get_a_complete_list() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.set("b", Condition::Deactivated);
    let file = r#"files = [{ path = 'f', template = '{{ instances("p") }}', on_change = 'nothing' }]"#;
    harness.apply(&format!("command = 'hang'; count = 2; ports.p = 0; {file}")).run(10);
    assert_eq!((harness.tasks().len(), harness.cluster.messages.len()), (1, 0));
    harness.set("b", Condition::Normal).run(10);
    let lists = harness.cluster.messages.iter().map(|(_, list)| (list.job.as_str(), list.tasks.len()));
    assert_eq!(std::collections::BTreeSet::from_iter(lists), [(OWN_INSTANCES, 2)].into());
}

#[test]
fn version_with_a_restarting_sidecar_does_not_succeed() {
    let mut harness = started("command = 'old'");
    harness
        .apply("command = 'new'; sidecars = [{ name = 'ship', command = 'a', restart_alone = true }]")
        .run(2);
    let task_id = format!("{}.ship", harness.tasks().pop().unwrap()).into();
    let message = Some("it exited".to_owned());
    let status = TaskStatus {
        task_id,
        state: TaskState::TaskRunning.into(),
        healthy: Some(false),
        message,
        ..Default::default()
    };
    harness.send(Event::Update(Box::new(status))).run(320);
    assert_eq!(harness.commands(), "old");
    assert!(harness.error().contains("sidecar 'ship' is restarting: it exited"), "{}", harness.error());
}
