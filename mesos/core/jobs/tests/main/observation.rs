//! New tasks whose agent disconnects before they have been healthy for long enough.

use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_job_api::{Change, RolloutState};
use mesos_resources::Resources;

use crate::harness::{Condition, Harness, spec};

const SERVICE: &str = "update.healthy_for = '20s'; update.timeout = '40s'";

#[test]
fn old_task_stays_until_the_agent_of_its_successor_returns() {
    let update = |more: &str| Change::apply(spec(&format!("command = 'b'; count = 2; {SERVICE}{more}")));
    let changes = [
        update(""),
        update("; update.canaries = 1; update.promote = 'auto'"),
        Change::Restart { pull: false },
        Change::Migrate { agents: vec!["a".to_owned()] },
    ];
    for change in changes {
        let mut harness = Harness::new(&["a", "b"]);
        harness
            .set("b", Condition::Deactivated)
            .apply(&format!("command = 'a'; count = 2; {SERVICE}"))
            .run(60);
        let old = harness.tasks();
        harness.set("a", Condition::Deactivated).set("b", Condition::Normal).change(change).run(10);
        harness.set("b", Condition::Disconnected).run(60);
        harness.fail_over(0).run(60);
        assert_eq!(harness.cluster.tasks_on("a"), old);
        assert!(harness.status().first_problem().unwrap().contains("without a connection"));

        harness.set("b", Condition::Normal).run(60);
        assert_eq!(["a", "b"].map(|agent| harness.cluster.tasks_on(agent).len()), [0, 2]);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
    }
}

#[test]
fn observation_starts_over_when_the_agent_returns() {
    for condition in [Condition::Disconnected, Condition::Absent] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("command = 'a'; {SERVICE}")).run(15);
        harness.set("a", condition);
        if condition == Condition::Absent {
            harness.cluster.fail_over();
        }
        harness.run(60);
        harness.set("a", Condition::Normal).run(18);
        assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
        harness.run(30);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
    }
}

#[test]
fn earlier_task_on_a_disconnected_agent_does_not_hold_up_scaling() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("command = 'a'; count = 2; {SERVICE}")).run(60);
    harness.set("a", Condition::Disconnected).fail_over(0).run(5);
    harness.change(Change::Scale { count: 3 }).run(35);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn time_without_a_master_does_not_count() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("command = 'a'; {SERVICE}")).run(60);
    harness.apply(&format!("command = 'b'; {SERVICE}")).run(5);
    harness.cluster.fail_over();
    harness.cluster.is_down = true;
    harness.run(25);
    harness.cluster.is_down = false;
    harness.run(18);
    assert_eq!(harness.commands(), "a b");
    harness.run(30);
    assert_eq!((harness.summary().rollout.state, &*harness.commands()), (RolloutState::Succeeded, "b"));
}

#[test]
fn successor_that_returns_within_its_unreachable_delay_is_kept() {
    let service = "update.healthy_for = '20s'; restart.unreachable_delay = '1h'";
    let mut harness = Harness::new(&["a", "b"]);
    harness.set("b", Condition::Deactivated).apply(&format!("command = 'a'; {service}")).run(60);
    harness.set("a", Condition::Deactivated).set("b", Condition::Normal);
    harness.apply(&format!("command = 'b'; {service}")).run(10);
    let successor = harness.cluster.tasks_on("b");
    harness.set("b", Condition::Unreachable).run(60);
    harness.set("b", Condition::Normal).run(60);
    assert_eq!((harness.summary().rollout.state, harness.tasks()), (RolloutState::Succeeded, successor));
}

#[test]
fn system_job_observes_a_returned_task_before_it_updates_the_next() {
    let job = "kind = 'system'; update.healthy_for = '20s'; update.stop_first = true; restart.unreachable_delay = '1h'";
    for outage in 30..35 {
        let mut harness = Harness::new(&["a", "b"]);
        harness.apply(&format!("command = 'old'; {job}")).run(60);
        harness.apply(&format!("command = 'new'; {job}")).run(12);
        harness.set("a", Condition::Unreachable).run(outage);
        harness.set("a", Condition::Normal).run(18);
        assert_eq!(harness.commands(), "new old");
        harness.run(60);
        assert_eq!(harness.commands(), "new new");
    }
}

#[test]
fn system_job_does_not_succeed_with_an_unobserved_task() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("kind = 'system'; command = 'a'; {SERVICE}")).run(10);
    harness.set("b", Condition::Disconnected).run(60);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness.set("b", Condition::Unreachable).run(10);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

/// Returns a system job on agents `a` and `b`, whose update has just started a task on one of them.
fn system_update_at(agent: &str) -> Harness {
    let job =
        format!("kind = 'system'; update.stop_first = true; restart.unreachable_delay = '1h'; {SERVICE}");
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("command = 'old'; {job}")).run(60);
    harness.apply(&format!("command = 'new'; {job}")).run(if agent == "a" { 8 } else { 32 });
    assert_eq!(harness.commands(), if agent == "a" { "new old" } else { "new new" });
    harness
}

#[test]
fn system_job_does_not_overlook_a_failure_that_a_returning_agent_reports() {
    for agent in ["a", "b"] {
        let mut harness = system_update_at(agent);
        let (commands, task) = (harness.commands(), harness.cluster.tasks_on(agent).remove(0));
        harness.set(agent, Condition::Disconnected).run(30);
        harness.set(agent, Condition::Normal).end_task(&task, TaskState::TaskFailed).run(18);
        assert_eq!(
            (harness.summary().rollout.state, harness.commands()),
            (RolloutState::InProgress, commands)
        );
        harness.run(60);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
    }
}

#[test]
fn deactivation_does_not_shorten_an_observation() {
    let mut harness = system_update_at("b");
    harness.set("b", Condition::Deactivated).run(7);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness.run(20);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn timeout_names_the_unreachable_instance() {
    let mut harness = system_update_at("a");
    harness.set("a", Condition::Unreachable).run(60);
    assert!(harness.error().contains("instance 0 waits for a task on an unreachable"), "{}", harness.error());
}

#[test]
fn version_that_has_only_failed_on_deactivated_agents_does_not_succeed() {
    for (command, has_predecessor) in [("new", true), ("new", false), ("hang", true)] {
        let mut harness = Harness::new(&["a"]);
        if has_predecessor {
            harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
        }
        harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}")).run(10);
        harness.set("a", Condition::Deactivated).run(6);
        if command == "new" {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFailed);
        }
        harness.run(60);
        let outcome = if has_predecessor { RolloutState::RolledBack } else { RolloutState::Failed };
        assert_eq!(harness.summary().rollout.state, outcome);
        assert!(harness.error().contains("no active agent is left"), "{}", harness.error());
    }
}

#[test]
fn system_update_does_not_time_out_while_the_agent_of_a_starting_task_is_disconnected() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
    harness.apply(&format!("kind = 'system'; command = 'hang'; {SERVICE}")).run(10);
    harness.set("a", Condition::Disconnected).run(70);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness.set("a", Condition::Normal).run(90);
    assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack);
}

#[test]
fn system_update_that_loses_its_last_agent_is_judged_by_what_its_tasks_have_shown() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
        harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}")).run(10);
        let task = harness.tasks().remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(10);
        harness.set("a", Condition::Unreachable).run(15);
        assert_eq!(harness.summary().rollout.state, outcome);
    }
}

#[test]
fn timeout_starts_over_when_a_deactivated_agent_returns() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("kind = 'system'; command = 'hang'; {SERVICE}")).run(10);
    harness.set("a", Condition::Disconnected).run(60);
    harness.set("a", Condition::Deactivated).run(35);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness.run(10);
    harness.end_task("job.0.1", TaskState::TaskKilled).run(10);
    harness.fail_over(0).run(10);
    assert_eq!(harness.summary().rollout.state, RolloutState::Failed);
}

#[test]
fn drain_of_the_last_agent_does_not_count_against_a_system_update() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
        harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}")).run(10);
        harness.cluster.kill_delay = Duration::from_secs(5);
        harness.set("a", Condition::Deactivated).cluster.begin_drain("a");
        harness.run(20);
        assert_eq!(harness.summary().rollout.state, outcome);
    }
}

#[test]
fn broken_system_update_is_rolled_back_whenever_its_last_agent_is_deactivated() {
    for moment in 2..20 {
        for has_failover in [false, true] {
            let mut harness = Harness::new(&["a"]);
            harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
            harness.cluster.kill_delay = Duration::from_secs(10);
            harness.apply(&format!("kind = 'system'; command = 'hang'; {SERVICE}")).run(moment);
            harness.set("a", Condition::Deactivated);
            if has_failover {
                harness.fail_over(0);
            }
            harness.run(90);
            let state = harness.summary().rollout.state;
            assert_eq!(state, RolloutState::RolledBack, "after {moment} s, failover: {has_failover}");
            harness.set("a", Condition::Normal).run(60);
            assert_eq!(harness.commands(), "old");
        }
    }
}

#[test]
fn system_job_can_be_confined_to_agents_that_do_not_exist_yet() {
    for command in ["hang", "new"] {
        for moment in 0..15 {
            let mut harness = Harness::new(&["a", "b"]);
            harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
            harness.cluster.kill_delay = Duration::from_secs(3);
            let job = format!("kind = 'system'; command = '{command}'; {SERVICE}");
            harness.apply(&job).run(moment);
            harness.apply(&format!("{job}; placement.attributes.zone = 'c'")).run(60);
            let outcome = (harness.summary().rollout.state, harness.tasks().len());
            assert_eq!(outcome, (RolloutState::Succeeded, 0), "{command}, after {moment} s");
        }
    }
}

#[test]
fn failover_during_the_drain_of_the_last_agent_does_not_change_the_outcome() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        for moment in 0..5 {
            for downtime in [0, 30] {
                let mut harness = Harness::new(&["a"]);
                harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
                harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}")).run(10);
                harness.cluster.kill_delay = Duration::from_secs(5);
                harness.set("a", Condition::Deactivated).cluster.begin_drain("a");
                harness.run(moment);
                harness.fail_over(downtime).run(60);
                let state = harness.summary().rollout.state;
                assert_eq!(state, outcome, "{command}, after {moment} s, down for {downtime} s");
            }
        }
    }
}

#[test]
fn system_job_can_be_confined_by_a_new_leader_that_reads_the_agents_late() {
    for command in ["hang", "new"] {
        for moment in 0..15 {
            let mut harness = Harness::new(&["a", "b"]);
            harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
            harness.cluster.kill_delay = Duration::from_secs(3);
            let job = format!("kind = 'system'; command = '{command}'; {SERVICE}");
            harness.apply(&job).run(moment);
            harness.cluster.fails_inventory = true;
            harness.apply(&format!("{job}; placement.attributes.zone = 'c'")).run(1);
            harness.fail_over(0).run(3);
            harness.cluster.fails_inventory = false;
            harness.run(60);
            let outcome = (harness.summary().rollout.state, harness.tasks().len());
            assert_eq!(outcome, (RolloutState::Succeeded, 0), "{command}, after {moment} s");
        }
    }
}

#[derive(Clone, Copy, Debug)]
enum Fate {
    Drained,
    DrainedWhileUnhealthy,
    CrashesWhileDeactivated,
}

/// Returns how a system update ends if its two new tasks meet these fates, three seconds apart.
fn outcome_of(fates: [Fate; 2], failover_at: Option<usize>) -> RolloutState {
    let job = |command| {
        format!(
            "kind = 'system'; command = '{command}'; health.command = 'a'; update.parallel = 2; {SERVICE}"
        )
    };
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.apply(&job("old")).run(30);
    harness.apply(&job("new")).run(8);
    assert_eq!((harness.commands(), harness.placement()), ("new new".to_owned(), "a b".to_owned()));
    harness.cluster.kill_delay = Duration::from_secs(8);
    let tasks = harness.tasks();
    for second in 0..14 {
        if let 0 | 3 = second {
            let index = second / 3;
            let (agent, task) = (["a", "b"][index], &tasks[index]);
            harness.set(agent, Condition::Deactivated);
            match fates[index] {
                Fate::Drained => harness.cluster.begin_drain(agent),
                Fate::DrainedWhileUnhealthy => {
                    harness.cluster.set_lapsing(task, true);
                    harness.run(1);
                    harness.cluster.begin_drain(agent);
                }
                Fate::CrashesWhileDeactivated => harness.cluster.end_task(task, TaskState::TaskFailed, None),
            }
        }
        harness.run(1);
        if failover_at == Some(second) {
            harness.fail_over(0);
        }
    }
    harness.run(20);
    harness.summary().rollout.state
}

#[test]
fn last_new_task_decides_a_system_update_whenever_the_leader_changes() {
    let outcomes = [
        (Fate::Drained, RolloutState::Succeeded),
        (Fate::DrainedWhileUnhealthy, RolloutState::RolledBack),
        (Fate::CrashesWhileDeactivated, RolloutState::RolledBack),
    ];
    for (first, _) in outcomes {
        for (last, expected) in outcomes {
            for failover_at in [None].into_iter().chain((0..14).map(Some)) {
                let outcome = outcome_of([first, last], failover_at);
                assert_eq!(outcome, expected, "{first:?}, then {last:?}, failover: {failover_at:?}");
            }
        }
    }
}

#[test]
fn return_of_an_excluded_agent_does_not_change_the_outcome() {
    let job = "kind = 'system'; restart.unreachable_delay = '1h'; update.healthy_for = '20s'";
    let outcomes = [
        // The old task is still stopping.
        ("hang", 8, RolloutState::RolledBack),
        ("hang", 20, RolloutState::RolledBack),
        ("new", 20, RolloutState::Succeeded),
    ];
    for (command, moment, outcome) in outcomes {
        for has_failover in [false, true] {
            let mut harness = Harness::new(&["a1", "b"]);
            harness.apply(&format!("command = 'old'; {job}")).run(60);
            // This agent has no room, and keeps the rollout open until it is deactivated.
            harness.cluster.agents.insert("a2".to_owned(), Resources::parse("mem:1", "*").unwrap());
            harness.set("b", Condition::Unreachable).run(10);
            harness.cluster.kill_delay = Duration::from_secs(10);
            harness.apply(&format!("command = '{command}'; placement.attributes.zone = 'a'; {job}"));
            harness.run(moment);
            harness.set("a1", Condition::Deactivated).cluster.begin_drain("a1");
            harness.run(12);
            if has_failover {
                harness.fail_over(0);
            }
            harness.set("b", Condition::Normal).run(6);
            assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
            harness.set("a2", Condition::Deactivated).run(90);
            let state = harness.summary().rollout.state;
            assert_eq!(state, outcome, "{command}, after {moment} s, failover: {has_failover}");
        }
    }
}

#[test]
fn system_update_outlasts_a_restart_of_the_master_or_of_its_only_agent() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        for condition in [Condition::Absent, Condition::Disconnected] {
            for moment in 0..10 {
                let mut harness = Harness::new(&["a"]);
                harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
                harness.cluster.kill_delay = Duration::from_secs(5);
                harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}")).run(moment);
                harness.set("a", condition);
                if condition == Condition::Absent {
                    harness.cluster.fail_over();
                }
                harness.run(20);
                harness.set("a", Condition::Normal).run(150);
                let state = harness.summary().rollout.state;
                assert_eq!(state, outcome, "{command}, {condition:?} after {moment} s");
            }
        }
    }
}

/// Returns a system update whose old task has ended, and whose agent was not offered again before a restart.
fn vacated_system_update(condition: Condition) -> Harness {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
    harness.cluster.kill_delay = Duration::from_secs(5);
    harness.apply(&format!("kind = 'system'; command = 'new'; {SERVICE}")).run(3);
    assert_eq!(harness.commands(), "old");
    let task = harness.tasks().remove(0);
    harness.end_task(&task, TaskState::TaskKilled).set("a", condition).run(100);
    harness
}

#[test]
fn system_update_without_a_task_waits_until_its_agent_returns_or_is_unreachable() {
    let outcomes =
        [(Condition::Normal, RolloutState::Succeeded), (Condition::Unreachable, RolloutState::RolledBack)];
    for condition in [Condition::Absent, Condition::Disconnected] {
        for (fate, outcome) in outcomes {
            let mut harness = vacated_system_update(condition);
            assert_eq!(harness.summary().rollout.state, RolloutState::InProgress, "{condition:?}");
            harness.set("a", fate).run(35);
            assert_eq!(harness.summary().rollout.state, outcome, "{condition:?}, then {fate:?}");
        }
    }
}

#[test]
fn system_update_waits_for_a_task_that_was_lost_while_no_server_was_leading() {
    let outcomes = [
        (false, true, RolloutState::Succeeded),
        (true, true, RolloutState::RolledBack),
        (false, false, RolloutState::RolledBack),
        (true, false, RolloutState::RolledBack),
    ];
    for (has_lapsed, returns, outcome) in outcomes {
        for placement in ["", "; placement.attributes.zone = 'a'"] {
            let job = format!(
                "kind = 'system'; health.command = 'a'; restart.unreachable_delay = '1m'; {SERVICE}{placement}"
            );
            let mut harness = Harness::new(&["a"]);
            harness.cluster.has_executors = true;
            harness.apply(&format!("command = 'old'; {job}")).run(60);
            harness.apply(&format!("command = 'new'; {job}")).run(10);
            let task = harness.tasks().remove(0);
            harness.cluster.set_lapsing(&task, has_lapsed);
            harness.set("a", Condition::Unreachable).fail_over(30).run(10);
            harness.fail_over(0).run(10);
            assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
            if returns {
                harness.set("a", Condition::Normal);
            }
            harness.run(150);
            let state = harness.summary().rollout.state;
            assert_eq!(state, outcome, "lapsed: {has_lapsed}, returns: {returns}{placement}");
        }
    }
}

#[test]
fn system_update_does_not_rely_on_a_task_that_was_gone_while_no_server_was_leading() {
    for state in [TaskState::TaskGone, TaskState::TaskGoneByOperator, TaskState::TaskLost] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
        harness.apply(&format!("kind = 'system'; command = 'new'; {SERVICE}")).run(10);
        let task = harness.tasks().remove(0);
        harness.set("a", Condition::Deactivated).end_task(&task, state);
        harness.fail_over(30).run(60);
        assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack, "{state:?}");
        assert!(harness.error().contains("is not known to be healthy"), "{}", harness.error());
    }
}

#[test]
fn system_update_does_not_rely_on_a_task_that_is_healthy_between_crashes() {
    for condition in [Condition::Unreachable, Condition::Deactivated] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
        harness.apply(&format!("kind = 'system'; command = 'new'; {SERVICE}")).run(8);
        for _ in 0..2 {
            let task = harness.tasks().remove(0);
            harness.end_task(&task, TaskState::TaskFailed).run(8);
        }
        assert_eq!((harness.summary().healthy, harness.summary().rollout.failures), (1, 2));
        harness.set("a", condition);
        if condition == Condition::Deactivated {
            harness.cluster.begin_drain("a");
        }
        harness.run(150);
        assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack, "{condition:?}");
    }
}

#[test]
fn rollout_waits_for_any_inactive_agent_of_a_master_without_the_directory_until_that_is_upgraded() {
    use RolloutState::{InProgress, Succeeded};
    for kind in ["kind = 'system'", "count = 1"] {
        for (condition, outcome) in
            [(Condition::Deactivated, Succeeded), (Condition::Disconnected, InProgress)]
        {
            let mut harness = Harness::new(&["a"]);
            harness.cluster.lacks_directory = true;
            harness.apply(&format!("{kind}; command = 'old'; {SERVICE}")).run(60);
            harness.apply(&format!("{kind}; command = 'new'; {SERVICE}")).run(10);
            harness.set("a", condition).run(300);
            assert_eq!(harness.summary().rollout.state, InProgress, "{kind}, {condition:?}");
            harness.cluster.lacks_directory = false;
            harness.run(45);
            assert_eq!(harness.summary().rollout.state, outcome, "{kind}, {condition:?}");
        }
    }
}

#[test]
fn failed_rollout_does_not_succeed_while_the_agent_of_its_task_is_disconnected() {
    for kind in ["service", "system"] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = '{kind}'; command = 'a'; update.max_failures = 1; {SERVICE}")).run(5);
        let task = harness.tasks().remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(10);
        assert_eq!((harness.summary().rollout.state, harness.summary().healthy), (RolloutState::Failed, 1));
        harness.set("a", Condition::Disconnected).run(60);
        harness.set("a", Condition::Normal).run(18);
        assert_eq!(harness.summary().rollout.state, RolloutState::Failed, "{kind}");
        harness.run(30);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded, "{kind}");
    }
}

#[test]
fn flapping_task_on_a_deactivated_agent_holds_up_a_system_rollout_until_it_is_drained() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("kind = 'system'; command = 'a'; health.command = 'a'; {SERVICE}")).run(8);
    let task = harness.cluster.tasks_on("a").remove(0);
    harness.set("a", Condition::Deactivated);
    for round in 0..16 {
        harness.cluster.set_lapsing(&task, round % 2 == 0);
        harness.run(6);
    }
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness.cluster.begin_drain("a");
    harness.run(10);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn slow_task_on_a_deactivated_agent_may_lapse_after_the_timeout() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("kind = 'system'; command = 'a'; health.command = 'a'; {SERVICE}")).run(8);
    let task = harness.cluster.tasks_on("a").remove(0);
    harness.set("a", Condition::Deactivated);
    for (is_lapsing, seconds) in [(true, 34), (false, 10), (true, 4), (false, 30)] {
        harness.cluster.set_lapsing(&task, is_lapsing);
        harness.run(seconds);
        assert_ne!(harness.summary().rollout.state, RolloutState::Failed);
    }
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn reconnection_restarts_the_timeout_of_a_flapping_task_on_a_deactivated_agent() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("kind = 'system'; command = 'a'; health.command = 'a'; {SERVICE}")).run(8);
    let task = harness.cluster.tasks_on("a").remove(0);
    harness.set("a", Condition::Deactivated);
    for round in 0..6 {
        harness.cluster.set_lapsing(&task, round % 2 == 0);
        harness.run(3);
    }
    harness.set("a", Condition::Disconnected).run(60);
    harness.set("a", Condition::Deactivated).run(5);
    for (is_lapsing, seconds) in [(true, 4), (false, 30)] {
        harness.cluster.set_lapsing(&task, is_lapsing);
        harness.run(seconds);
        assert_ne!(harness.summary().rollout.state, RolloutState::Failed);
    }
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}
