//! Rollouts, mostly of system jobs, that a server of 0.1.2 has begun.

use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_jobs::{Change, RolloutState};
use mesos_resources::Resources;

use crate::harness::{Condition, Harness};

const SERVICE: &str = "update.healthy_for = '20s'; update.timeout = '40s'";

/// Removes the fields that describe a rollout and that a server of 0.1.2 does not write.
pub(crate) fn reduce_log_to_0_1_2(harness: &mut Harness) {
    fn reduce(value: &mut serde_json::Value) {
        match value {
            serde_json::Value::Array(items) => items.iter_mut().for_each(reduce),
            serde_json::Value::Object(fields) => {
                let newer = ["evidence", "is_updating", "is_being_killed", "created", "room"];
                fields.retain(|name, _| !newer.contains(&&**name));
                fields.values_mut().for_each(reduce);
            }
            _ => {}
        }
    }
    for entry in &mut harness.log {
        let mut records = serde_json::from_slice(entry).unwrap();
        reduce(&mut records);
        *entry = serde_json::to_vec(&records).unwrap();
    }
}

const ZONE_A: &str = "; placement.attributes.zone = 'a'";

/// Returns the update of a system job at a moment, as 0.1.2 has stored it. The old task takes ten seconds to stop.
fn system_update_of_0_1_2(old_placement: &str, command: &str, placement: &str, moment: u64) -> Harness {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}{old_placement}")).run(60);
    harness.cluster.kill_delay = Duration::from_secs(10);
    harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}{placement}")).run(moment);
    reduce_log_to_0_1_2(&mut harness);
    harness
}

#[test]
fn broken_system_update_fails_if_its_agent_is_lost_while_the_server_is_upgraded() {
    for (old_placement, placement) in [("", ""), (ZONE_A, ZONE_A), ("", ZONE_A)] {
        for moment in 2..20 {
            for condition in [Condition::Unreachable, Condition::Deactivated] {
                let mut harness = system_update_of_0_1_2(old_placement, "hang", placement, moment);
                harness.set("a", condition).fail_over(30).run(150);
                let state = harness.summary().rollout.state;
                let case = format!("{condition:?} after {moment} s, from '{old_placement}' to '{placement}'");
                assert_eq!(state, RolloutState::RolledBack, "{case}");
            }
        }
    }
}

#[test]
fn upgrade_of_the_server_alone_does_not_fail_a_system_update() {
    for (placement, commands) in [("", "new"), (ZONE_A, "new"), ("; placement.attributes.zone = 'c'", "")] {
        for moment in 1..20 {
            let mut harness = system_update_of_0_1_2("", "new", placement, moment);
            harness.fail_over(3).run(150);
            let outcome = (harness.summary().rollout.state, harness.commands());
            assert_eq!(outcome, (RolloutState::Succeeded, commands.to_owned()), "{moment} s{placement}");
        }
    }
}

#[test]
fn system_update_of_0_1_2_does_not_count_as_untried_once_its_task_is_forgotten() {
    let mut harness = Harness::new(&["a1"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}{ZONE_A}")).run(60);
    // This agent has no room, and keeps the rollout open.
    harness.cluster.agents.insert("a2".to_owned(), Resources::parse("mem:1", "*").unwrap());
    harness.apply(&format!("kind = 'system'; command = 'hang'; {SERVICE}{ZONE_A}")).run(10);
    harness.set("a1", Condition::Deactivated).cluster.begin_drain("a1");
    harness.run(12);
    assert_eq!((harness.summary().rollout.state, harness.tasks().len()), (RolloutState::InProgress, 0));
    reduce_log_to_0_1_2(&mut harness);
    harness.set("a2", Condition::Unreachable).fail_over(30).run(150);
    assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack);
}

/// Returns an update that moves a system job to zone `a`, as 0.1.2 has stored it while the task in zone `b` stops.
fn narrowed_system_update_of_0_1_2(command: &str, condition_of_a: Condition, moment: u64) -> Harness {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
    harness.set("a", condition_of_a).run(10);
    harness.cluster.kill_delay = Duration::from_secs(20);
    harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}{ZONE_A}")).run(moment);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    reduce_log_to_0_1_2(&mut harness);
    harness
}

#[test]
fn system_update_for_a_deactivated_agent_stays_untried_through_an_upgrade() {
    for moment in 2..15 {
        let mut harness = narrowed_system_update_of_0_1_2("new", Condition::Deactivated, moment);
        harness.fail_over(3).run(150);
        assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded, "after {moment} s");
        harness.set("a", Condition::Normal).run(150);
        assert_eq!(harness.commands(), "new", "after {moment} s");
    }
}

#[test]
fn broken_system_update_that_also_removes_an_instance_fails_if_its_agent_is_lost_in_an_upgrade() {
    for moment in 2..15 {
        let mut harness = narrowed_system_update_of_0_1_2("hang", Condition::Normal, moment);
        harness.set("a", Condition::Unreachable).fail_over(30).run(150);
        assert_eq!(harness.summary().rollout.state, RolloutState::RolledBack, "after {moment} s");
    }
}

/// Returns an update that moves a system job to zone `a`, while the task in zone `b` is slow to stop. The new version
/// has started on `a1`, which is then lost. The deactivated `a2` has the old one.
fn system_update_whose_only_new_task_is_lost(command: &str, unreachable_delay: &str) -> Harness {
    let job = format!("kind = 'system'; restart.unreachable_delay = '{unreachable_delay}'; {SERVICE}");
    let mut harness = Harness::new(&["a1", "a2", "b"]);
    harness.cluster.lists_statuses = true;
    harness.apply(&format!("command = 'old'; {job}")).run(60);
    harness.set("a2", Condition::Deactivated).run(10);
    harness.cluster.kill_delay = Duration::from_secs(30);
    let old_task = harness.cluster.tasks_on("a1").remove(0);
    harness.apply(&format!("command = '{command}'; {job}{ZONE_A}")).run(3);
    harness.end_task(&old_task, TaskState::TaskKilled).run(5);
    assert_eq!(harness.cluster.tasks_on("a1").len(), 1);
    harness.set("a1", Condition::Unreachable).run(12);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    harness
}

#[test]
fn upgrade_does_not_change_the_outcome_of_a_system_update_whose_agent_was_lost_before() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        for delay in ["0s", "1m"] {
            for is_upgraded in [false, true] {
                let mut harness = system_update_whose_only_new_task_is_lost(command, delay);
                if is_upgraded {
                    reduce_log_to_0_1_2(&mut harness);
                }
                harness.fail_over(3).run(200);
                let state = harness.summary().rollout.state;
                assert_eq!(state, outcome, "'{command}', delay of {delay}, upgraded: {is_upgraded}");
            }
        }
    }
}

/// Replaces the log with a snapshot, as 0.1.2 would have written it.
pub(crate) fn compact_as_0_1_2(harness: &mut Harness) {
    harness.log = vec![harness.scheduler.snapshot().encode()];
    reduce_log_to_0_1_2(harness);
}

#[test]
fn snapshot_does_not_change_the_outcome_of_a_system_update_whose_agent_was_lost_before() {
    for (command, outcome) in [("hang", RolloutState::RolledBack), ("new", RolloutState::Succeeded)] {
        for delay in ["0s", "1m"] {
            let mut harness = system_update_whose_only_new_task_is_lost(command, delay);
            compact_as_0_1_2(&mut harness);
            harness.fail_over(3).run(200);
            let state = harness.summary().rollout.state;
            assert_eq!(state, outcome, "'{command}', delay of {delay}");
        }
    }
}

#[test]
fn untried_system_update_succeeds_after_a_snapshot() {
    for moment in 2..10 {
        let without_agents = system_update_of_0_1_2("", "new", "; placement.attributes.zone = 'c'", moment);
        let on_hold = narrowed_system_update_of_0_1_2("new", Condition::Deactivated, moment);
        for mut harness in [without_agents, on_hold] {
            assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
            compact_as_0_1_2(&mut harness);
            harness.fail_over(3).run(150);
            assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded, "after {moment} s");
        }
    }
}

/// Returns an update whose new task runs on `a1`. The agent `a2` has no room, and keeps the rollout open.
fn system_update_that_stays_open(command: &str) -> Harness {
    let job = "kind = 'system'; health.command = 'true'; update.healthy_for = '1m'; update.timeout = '2m'";
    let mut harness = Harness::new(&["a1"]);
    harness.cluster.lists_statuses = true;
    harness.cluster.has_executors = true;
    harness.apply(&format!("command = 'old'; {job}{ZONE_A}")).run(90);
    harness.cluster.agents.insert("a2".to_owned(), Resources::parse("mem:1", "*").unwrap());
    harness.apply(&format!("command = '{command}'; {job}{ZONE_A}")).run(10);
    assert_eq!(harness.commands(), command);
    harness
}

/// Drains `a1`, and loses `a2` while the server is upgraded some seconds later. Returns the outcome.
fn drain_and_upgrade(mut harness: Harness, moment: u64, is_compacted: bool) -> RolloutState {
    harness.cluster.kill_delay = Duration::from_secs(6);
    harness.set("a1", Condition::Deactivated).cluster.begin_drain("a1");
    harness.run(moment);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    if is_compacted {
        compact_as_0_1_2(&mut harness);
    } else {
        reduce_log_to_0_1_2(&mut harness);
    }
    harness.set("a2", Condition::Unreachable).fail_over(2).run(200);
    harness.summary().rollout.state
}

#[test]
fn health_before_a_drain_decides_a_system_update_of_0_1_2() {
    for (is_lapsing, outcome) in [(false, RolloutState::Succeeded), (true, RolloutState::RolledBack)] {
        for moment in 1..14 {
            for is_compacted in [false, true] {
                let mut harness = system_update_that_stays_open("new");
                let task = harness.tasks().remove(0);
                harness.cluster.set_lapsing(&task, is_lapsing);
                let state = drain_and_upgrade(harness, moment, is_compacted);
                assert_eq!(state, outcome, "after {moment} s, compacted: {is_compacted}");
            }
        }
    }
}

#[test]
fn system_update_of_0_1_2_does_not_rely_on_a_task_that_is_healthy_between_crashes() {
    for (crashes, outcome) in [(1, RolloutState::Succeeded), (2, RolloutState::RolledBack)] {
        for is_compacted in [false, true] {
            let mut harness = system_update_that_stays_open("new");
            for _ in 0..crashes {
                let task = harness.tasks().remove(0);
                harness.end_task(&task, TaskState::TaskFailed).run(8);
            }
            let state = drain_and_upgrade(harness, 12, is_compacted);
            assert_eq!(state, outcome, "{crashes} crashes, compacted: {is_compacted}");
        }
    }
}

#[test]
fn passed_observation_decides_a_system_update_of_0_1_2() {
    for (healthy_time, outcome) in [(20, RolloutState::RolledBack), (60, RolloutState::Succeeded)] {
        let job = "kind = 'system'; health.command = 'true'; update.healthy_for = '1m'; update.parallel = 2";
        let mut harness = Harness::new(&["a1", "a3"]);
        harness.cluster.lists_statuses = true;
        harness.cluster.has_executors = true;
        harness.apply(&format!("command = 'old'; {job}")).run(90);
        harness.cluster.agents.insert("a2".to_owned(), Resources::parse("mem:1", "*").unwrap());
        harness.apply(&format!("command = 'new'; {job}")).run(10);
        let failing = harness.cluster.tasks_on("a3").remove(0);
        harness.cluster.set_lapsing(&failing, true);
        harness.run(healthy_time);
        harness.cluster.kill_delay = Duration::from_secs(2);
        for agent in ["a1", "a3"] {
            harness.set(agent, Condition::Deactivated).cluster.begin_drain(agent);
            harness.run(8);
        }
        assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
        reduce_log_to_0_1_2(&mut harness);
        harness.set("a2", Condition::Unreachable).fail_over(2).run(200);
        assert_eq!(harness.summary().rollout.state, outcome, "healthy for {healthy_time} s");
    }
}

#[test]
fn tasks_of_a_purged_job_do_not_count_against_a_system_update_of_0_1_2() {
    let update = format!("kind = 'system'; command = 'hang'; {SERVICE}{ZONE_A}");
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.lists_statuses = true;
    harness.apply(&update).run(10);
    harness.change(Change::Stop { purge: true }).run(10);
    harness.set("a", Condition::Deactivated).apply(&format!("kind = 'system'; command = 'old'; {SERVICE}"));
    harness.run(60);
    harness.cluster.kill_delay = Duration::from_secs(20);
    harness.apply(&update).run(5);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    reduce_log_to_0_1_2(&mut harness);
    harness.fail_over(3).run(150);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}

#[test]
fn upgrade_does_not_restart_the_old_version_of_an_instance_whose_turn_has_begun() {
    for kind in ["kind = 'system'", "count = 3; placement.max_per_agent = 1"] {
        for moment in 1..100 {
            let job = format!("{kind}; update.parallel = 1; update.healthy_for = '15s'");
            let mut harness = Harness::new(&["a", "b", "c"]);
            harness.apply(&format!("command = 'old'; {job}")).run(90);
            harness.cluster.kill_delay = Duration::from_secs(10);
            harness.apply(&format!("command = 'new'; {job}")).run(moment);
            if moment % 2 == 0 {
                compact_as_0_1_2(&mut harness);
            } else {
                reduce_log_to_0_1_2(&mut harness);
            }
            harness.fail_over(3).run(200);
            let outcome = (harness.summary().rollout.state, harness.cluster.launches.len());
            assert_eq!(outcome, (RolloutState::Succeeded, 6), "{kind}, after {moment} s");
        }
    }
}

#[test]
fn system_update_of_0_1_2_has_not_begun_with_a_task_that_was_already_stopping() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}")).run(60);
    harness.set("a", Condition::Deactivated).run(10);
    harness.cluster.kill_delay = Duration::from_secs(20);
    harness.change(Change::Stop { purge: false }).run(2);
    harness.apply(&format!("kind = 'system'; command = 'new'; {SERVICE}{ZONE_A}")).run(3);
    assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
    reduce_log_to_0_1_2(&mut harness);
    harness.fail_over(3).run(150);
    assert_eq!(harness.summary().rollout.state, RolloutState::Succeeded);
}
