//! System rollouts of 0.1.2 that have no active agent left, with every combination of lost records.

use std::collections::BTreeMap;
use std::time::Duration;

use mesos_api::v1::TaskState;
use mesos_jobs::RolloutState::{self, Failed, InProgress, RolledBack, Succeeded};
use mesos_jobs::{Change, Volumes};
use mesos_resources::Resources;

use crate::harness::{Condition, Harness};
use crate::system_upgrade::{compact_as_0_1_2, reduce_log_to_0_1_2};

const JOB: &str =
    "kind = 'system'; health.command = 'true'; update.healthy_for = '30s'; update.timeout = '2m'";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Version {
    Good,
    /// It crashes twice, and then passes its observation.
    SlowToSettle,
    /// It passes its observation, and then crashes with its host.
    OnFailingHost,
    NeverHealthy,
    /// It is healthy, and then fails its checks.
    Lapsing,
    /// It is healthy between its crashes.
    Crashing,
}

impl Version {
    const ALL: [Self; 6] = [
        Self::Good,
        Self::SlowToSettle,
        Self::OnFailingHost,
        Self::NeverHealthy,
        Self::Lapsing,
        Self::Crashing,
    ];

    fn is_good(self) -> bool {
        matches!(self, Self::Good | Self::SlowToSettle | Self::OnFailingHost)
    }
}

/// What happens to the only agent that has a new task.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Departure {
    Drained,
    StillDraining,
    Lost,
    LostWhileDraining,
}

#[derive(Clone, Copy, Debug)]
struct Case {
    version: Version,
    departure: Departure,
    is_compacted: bool,
    has_new_master: bool,
    /// The tasks of such a definition have no label that identifies it.
    has_secret: bool,
}

impl Case {
    fn all() -> Vec<Self> {
        use Departure::{Drained, Lost, LostWhileDraining, StillDraining};
        let mut cases = Vec::new();
        for version in Version::ALL {
            for departure in [Drained, StillDraining, Lost, LostWhileDraining] {
                cases.extend((0..8).map(|bits| Self {
                    version,
                    departure,
                    is_compacted: bits & 1 != 0,
                    has_new_master: bits & 2 != 0,
                    has_secret: bits & 4 != 0,
                }));
            }
        }
        cases
    }

    /// Returns the rollout just before the upgrade. The old task on the excluded agent `b` is slow to stop, and keeps it open.
    fn prepare(self) -> Harness {
        let secret = if self.has_secret { "; secrets.KEY.value = 'x'" } else { "" };
        let command = if self.version == Version::NeverHealthy { "hang" } else { "new" };
        let mut harness = Harness::new(&["a", "b"]);
        harness.cluster.lists_statuses = true;
        harness.cluster.has_executors = true;
        harness.apply(&format!("command = 'old'; {JOB}{secret}")).run(90);
        harness.cluster.kill_delay = Duration::from_secs(600);
        harness
            .apply(&format!("command = '{command}'; {JOB}{secret}; placement.attributes.zone = 'a'"))
            .run(5);
        finish_kills(&mut harness, "a", 10);
        match self.version {
            Version::Good | Version::NeverHealthy => {}
            Version::SlowToSettle => {
                crash(&mut harness, 8);
                crash(&mut harness, 40);
            }
            Version::OnFailingHost => {
                harness.run(30);
                crash(&mut harness, 0);
            }
            Version::Lapsing => lapse(&mut harness, "a"),
            Version::Crashing => {
                crash(&mut harness, 8);
                crash(&mut harness, 8);
            }
        }
        if self.departure != Departure::Lost {
            harness.set("a", Condition::Deactivated).cluster.begin_drain("a");
            harness.run(2);
        }
        if self.departure == Departure::Drained {
            finish_kills(&mut harness, "a", 12);
        }
        if matches!(self.departure, Departure::Lost | Departure::LostWhileDraining) {
            harness.set("a", Condition::Unreachable).run(12);
        }
        assert_eq!(harness.summary().rollout.state, InProgress, "{self:?}");
        harness
    }

    /// Returns the rollout after the upgrade.
    fn upgraded(self) -> Harness {
        let mut harness = self.prepare();
        if self.is_compacted {
            compact_as_0_1_2(&mut harness);
        } else {
            reduce_log_to_0_1_2(&mut harness);
        }
        if self.has_new_master {
            harness.cluster.fail_over();
        }
        replace_server(&mut harness);
        harness
    }

    /// Returns whether the log or the master shows that no task has passed its observation.
    fn has_record_of_fault(self) -> bool {
        let is_listed = !self.has_new_master && (!self.is_compacted || !self.has_secret);
        match self.version {
            Version::Good | Version::SlowToSettle | Version::OnFailingHost => false,
            Version::NeverHealthy => is_listed || !self.is_compacted,
            Version::Lapsing | Version::Crashing => is_listed,
        }
    }
}

fn finish_kills(harness: &mut Harness, agent: &str, then_wait: u64) {
    for task in harness.cluster.tasks_on(agent) {
        harness.end_task(&task, TaskState::TaskKilled);
    }
    harness.run(then_wait);
}

/// Lets another server take over, and then all kills finish.
fn replace_server(harness: &mut Harness) {
    harness.fail_over(2).run(10);
    harness.cluster.kill_delay = Duration::ZERO;
    if harness.cluster.condition("a").is_registered() {
        finish_kills(harness, "a", 0);
    }
    finish_kills(harness, "b", 150);
}

fn crash(harness: &mut Harness, then_wait: u64) {
    let task = harness.cluster.tasks_on("a").remove(0);
    harness.end_task(&task, TaskState::TaskFailed).run(then_wait);
}

fn lapse(harness: &mut Harness, agent: &str) {
    let task = harness.cluster.tasks_on(agent).remove(0);
    harness.cluster.set_lapsing(&task, true);
    harness.run(2);
}

fn add_agent(harness: &mut Harness, name: &str) {
    harness.cluster.agents.insert(name.to_owned(), Resources::parse("cpus:4;mem:4096", "*").unwrap());
    harness.run(10);
}

fn outcome(harness: &Harness) -> (RolloutState, String) {
    let tasks = harness.cluster.tasks_on("a2");
    let launch = harness.launches().into_iter().find(|launch| tasks.contains(&launch.task_id.value));
    let command = launch.and_then(|launch| launch.command.clone()).unwrap_or_default();
    (harness.summary().rollout.state, command.value().to_owned())
}

/// Checks that the rollout has failed, and that the command in its error restores the earlier version.
fn assert_revoked(harness: &mut Harness, context: &str) {
    assert_eq!(harness.summary().rollout.state, Failed, "{context}");
    let error = harness.error();
    assert!(error.starts_with("version 2 has no task that stays healthy"), "{context}: {error}");
    let command = format!("'mesos job rollback {}'", harness.summary().name);
    assert!(error.contains(&command), "{context}: {error}");
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(1200);
    assert_eq!(outcome(harness), (Succeeded, "old".to_owned()), "{context}");
}

#[test]
fn good_version_succeeds_and_stays() {
    for case in Case::all().into_iter().filter(|case| case.version.is_good()) {
        let mut unchanged = case.prepare();
        replace_server(&mut unchanged);
        assert_eq!(unchanged.summary().rollout.state, Succeeded, "without an upgrade: {case:?}");
        let mut harness = case.upgraded();
        assert_eq!(harness.summary().rollout.state, Succeeded, "{case:?}");
        add_agent(&mut harness, "a2");
        harness.run(150);
        assert_eq!(outcome(&harness), (Succeeded, "new".to_owned()), "{case:?}");
    }
}

#[test]
fn broken_version_is_rolled_back_at_once_if_a_record_shows_its_fault() {
    for case in Case::all().into_iter().filter(|case| case.has_record_of_fault()) {
        assert_eq!(case.upgraded().summary().rollout.state, RolledBack, "{case:?}");
    }
}

#[test]
fn any_other_broken_version_fails_when_its_next_task_does() {
    let is_in_doubt = |case: &Case| !case.version.is_good() && !case.has_record_of_fault();
    for case in Case::all().into_iter().filter(is_in_doubt) {
        let mut harness = case.upgraded();
        // The doubt must be stored.
        harness.log = vec![harness.scheduler.snapshot().encode()];
        harness.fail_over(2).run(30);
        add_agent(&mut harness, "a2");
        if case.version == Version::Lapsing {
            lapse(&mut harness, "a2");
        }
        while case.version == Version::Crashing && harness.summary().rollout.state == Succeeded {
            assert!(harness.launches().len() < 30, "{case:?}");
            for task in harness.cluster.tasks_on("a2") {
                harness.end_task(&task, TaskState::TaskFailed);
            }
            harness.run(10);
        }
        if case.version != Version::Crashing {
            harness.run(300);
        }
        assert_revoked(&mut harness, &format!("{case:?}"));
    }
}

/// This is why no server can decide such a rollout without trying the version again.
#[test]
fn log_of_0_1_2_is_the_same_for_a_good_and_a_broken_version() {
    let log_of = |version| {
        let departure = Departure::Lost;
        let case = Case { version, departure, is_compacted: true, has_new_master: true, has_secret: false };
        let mut harness = case.prepare();
        compact_as_0_1_2(&mut harness);
        harness.log
    };
    assert_eq!(log_of(Version::Good), log_of(Version::Lapsing));
}

#[test]
fn version_that_may_have_passed_is_not_rolled_back_for_the_loss_of_a_later_task() {
    for has_new_master in [false, true] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.cluster.has_executors = true;
        harness.cluster.lists_statuses = true;
        harness.apply(&format!("command = 'old'; {JOB}")).run(90);
        harness.cluster.kill_delay = Duration::from_secs(20);
        harness.apply(&format!("command = 'new'; {JOB}; update.parallel = 1")).run(65);
        assert_eq!(harness.summary().rollout.state, InProgress);
        reduce_log_to_0_1_2(&mut harness);
        if has_new_master {
            harness.cluster.fail_over();
        }
        harness.set("a", Condition::Unreachable).set("b", Condition::Unreachable).fail_over(30).run(300);
        assert_eq!(harness.summary().rollout.state, Succeeded, "new master: {has_new_master}");
    }
}

#[test]
fn success_is_revoked_if_the_version_cannot_start() {
    for command in ["fail", "unpullable"] {
        let mut harness = Harness::new(&["b"]);
        harness.cluster.has_executors = true;
        harness.apply(&format!("command = 'old'; {JOB}")).run(90);
        harness.cluster.kill_delay = Duration::from_secs(20);
        harness.apply(&format!("command = '{command}'; {JOB}; placement.attributes.zone = 'a'")).run(5);
        compact_as_0_1_2(&mut harness);
        harness.fail_over(2).run(60);
        assert_eq!(harness.summary().rollout.state, Succeeded, "{command}");
        add_agent(&mut harness, "a2");
        harness.run(300);
        assert_revoked(&mut harness, command);
    }
}

/// Returns a good version whose success is provisional, and whose first task since then runs on `a2`.
fn provisional_success_with_a_new_agent() -> Harness {
    let (version, departure) = (Version::Good, Departure::Lost);
    let mut harness =
        Case { version, departure, is_compacted: true, has_new_master: true, has_secret: false }.upgraded();
    add_agent(&mut harness, "a2");
    harness
}

#[test]
fn faulty_agent_does_not_revoke_a_success_while_another_has_a_healthy_task() {
    let mut harness = provisional_success_with_a_new_agent();
    let healthy = harness.cluster.tasks_on("a2");
    harness.set("a3", Condition::DiskFull);
    add_agent(&mut harness, "a3");
    harness.run(300);
    assert_eq!((harness.summary().rollout.state, harness.cluster.tasks_on("a2")), (Succeeded, healthy));
}

#[test]
fn failures_before_a_task_works_do_not_revoke_a_success() {
    let mut harness = provisional_success_with_a_new_agent();
    for wait in [3, 6, 12, 300] {
        let task = harness.cluster.tasks_on("a2").remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(wait);
    }
    assert_eq!(outcome(&harness), (Succeeded, "new".to_owned()));
}

#[test]
fn short_lapse_after_crashes_does_not_revoke_a_success() {
    let mut harness = provisional_success_with_a_new_agent();
    // The timeout begins with the second crash. No task lasts for its observation, and the last one runs at its end.
    for wait in [10, 25, 25, 30, 45] {
        let task = harness.cluster.tasks_on("a2").remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(wait);
    }
    let tasks = harness.cluster.tasks_on("a2");
    lapse(&mut harness, "a2");
    harness.cluster.set_lapsing(&tasks[0], false);
    harness.run(300);
    assert_eq!((harness.summary().rollout.state, harness.cluster.tasks_on("a2")), (Succeeded, tasks));
}

#[test]
fn drain_of_a_task_that_is_not_healthy_does_not_revoke_a_success() {
    let mut harness = provisional_success_with_a_new_agent();
    lapse(&mut harness, "a2");
    harness.set("a2", Condition::Deactivated).cluster.begin_drain("a2");
    harness.run(300);
    assert_eq!(harness.summary().rollout.state, Succeeded);
}

#[test]
fn passed_observation_makes_a_success_final() {
    let mut harness = provisional_success_with_a_new_agent();
    harness.run(30);
    lapse(&mut harness, "a2");
    harness.run(300);
    assert_eq!(outcome(&harness), (Succeeded, "new".to_owned()));
}

#[test]
fn faulty_agent_does_not_revoke_a_success_while_a_task_is_awaited() {
    for (has_lapsed, returns) in [(false, true), (true, true), (false, false)] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.cluster.has_executors = true;
        let job = format!("{JOB}; restart.unreachable_delay = '20m'");
        harness.apply(&format!("command = 'old'; {job}")).run(90);
        harness.cluster.kill_delay = Duration::from_secs(600);
        harness.apply(&format!("command = 'new'; {job}; placement.attributes.zone = 'a'")).run(5);
        finish_kills(&mut harness, "a", 40);
        let awaited = harness.cluster.tasks_on("a");
        harness.cluster.set_lapsing(&awaited[0], has_lapsed);
        harness.run(2);
        harness.set("a", Condition::Unreachable).run(12);
        compact_as_0_1_2(&mut harness);
        replace_server(&mut harness);
        harness.set("a2", Condition::DiskFull);
        add_agent(&mut harness, "a2");
        harness.run(600);
        assert_eq!(harness.summary().rollout.state, Succeeded, "lapsed: {has_lapsed}");

        if returns {
            harness.set("a", Condition::Normal).run(5);
            harness.cluster.set_lapsing(&awaited[0], false);
            harness.run(1200);
            assert_eq!(
                (harness.summary().rollout.state, harness.cluster.tasks_on("a")),
                (Succeeded, awaited)
            );
        } else {
            harness.run(600);
            assert!(
                harness.error().starts_with("version 2 has no task that stays healthy"),
                "{}",
                harness.error()
            );
        }
    }
}

/// At any time, one of the tasks is healthy between its crashes.
#[test]
fn crashes_on_many_agents_revoke_a_success() {
    for agents_max in [4, usize::MAX] {
        let mut harness = provisional_success_with_a_new_agent();
        let mut agents = vec!["a2".to_owned()];
        let mut ages = BTreeMap::new();
        let mut seconds = 0;
        while harness.summary().rollout.state == Succeeded {
            // The limit is the timeout, and the life of one task.
            assert!(seconds < 180, "up to {agents_max} agents");
            if seconds % 7 == 0 && agents.len() < agents_max {
                let name = format!("a{}", agents.len() + 2);
                harness
                    .cluster
                    .agents
                    .insert(name.clone(), Resources::parse("cpus:4;mem:4096", "*").unwrap());
                agents.push(name);
            }
            for task in agents.iter().flat_map(|agent| harness.cluster.tasks_on(agent)).collect::<Vec<_>>() {
                let age = ages.entry(task.clone()).or_insert(0);
                *age += 1;
                if *age == 18 {
                    harness.end_task(&task, TaskState::TaskFailed);
                }
            }
            harness.run(1);
            seconds += 1;
        }
        assert_revoked(&mut harness, &format!("up to {agents_max} agents"));
    }
}

#[test]
fn task_that_is_healthy_at_the_timeout_may_finish_its_observation() {
    let mut harness = provisional_success_with_a_new_agent();
    lapse(&mut harness, "a2");
    harness.run(100);
    add_agent(&mut harness, "a3");
    let healthy = harness.cluster.tasks_on("a3");
    harness.run(300);
    assert_eq!((harness.summary().rollout.state, harness.cluster.tasks_on("a3")), (Succeeded, healthy));
}

/// Returns a good version whose success has been revoked, because its only task fails its checks on `a2`.
fn revoked_success() -> Harness {
    let mut harness = provisional_success_with_a_new_agent();
    lapse(&mut harness, "a2");
    harness.run(300);
    assert_eq!(outcome(&harness), (Failed, "new".to_owned()));
    harness
}

/// A good agent appears at any time before, at or after the revocation, which a faulty agent causes.
#[test]
fn revocation_stops_no_task_and_ends_once_one_has_passed() {
    for delay in (0..150).step_by(5) {
        let mut harness = provisional_success_with_a_new_agent();
        // The timeout begins with the second crash. The last task extends it, and ends while the good one is observed.
        for wait in [10, 25, 25, 30, 25] {
            let task = harness.cluster.tasks_on("a2").remove(0);
            harness.end_task(&task, TaskState::TaskFailed).run(wait);
        }
        lapse(&mut harness, "a2");
        harness.run(delay);
        add_agent(&mut harness, "a3");
        let healthy = harness.cluster.tasks_on("a3");
        assert_eq!(healthy.len(), 1, "after {delay} s");
        harness.set("a2", Condition::DiskFull);
        let task = harness.cluster.tasks_on("a2").remove(0);
        harness.end_task(&task, TaskState::TaskFailed).run(600);
        let outcome = (harness.summary().rollout.state, harness.cluster.tasks_on("a3"));
        assert_eq!(outcome, (Succeeded, healthy), "after {delay} s");
    }
}

#[test]
fn next_server_reinstates_a_success_although_one_agent_still_fails() {
    let mut harness = revoked_success();
    harness.log = vec![harness.scheduler.snapshot().encode()];
    harness.fail_over(2).run(30);
    add_agent(&mut harness, "a3");
    assert_eq!(harness.summary().rollout.state, Failed);
    harness.run(40);
    let rollout = harness.summary().rollout;
    assert_eq!((rollout.state, rollout.error), (Succeeded, None));

    lapse(&mut harness, "a3");
    harness.run(600);
    assert_eq!(harness.summary().rollout.state, Succeeded);
}

#[test]
fn revoked_success_does_not_return_with_the_loss_of_all_agents() {
    let mut harness = revoked_success();
    harness.set("a2", Condition::Unreachable).run(600);
    assert_eq!(harness.summary().rollout.state, Failed);
    harness.cluster.fail_over();
    harness.fail_over(2).run(900);
    assert_eq!(harness.summary().rollout.state, Failed);
}

#[test]
fn task_on_a_disconnected_agent_neither_confirms_nor_reinstates_a_success() {
    for is_revoked in [false, true] {
        let mut harness = if is_revoked { revoked_success() } else { provisional_success_with_a_new_agent() };
        lapse(&mut harness, "a2");
        add_agent(&mut harness, "a3");
        harness.set("a3", Condition::Disconnected).run(60);
        harness.set("a3", Condition::Normal).run(5);
        lapse(&mut harness, "a3");
        harness.run(300);
        assert_eq!(harness.summary().rollout.state, Failed, "revoked: {is_revoked}");
    }
}

/// Returns a reinstated success, and the old task that the deactivated agent `c` has kept.
fn reinstated_success_with_an_old_task() -> (Harness, Vec<String>) {
    let mut harness = Harness::new(&["a", "b", "c"]);
    harness.cluster.has_executors = true;
    harness.apply(&format!("command = 'old'; {JOB}")).run(90);
    let old = harness.cluster.tasks_on("c");
    harness.set("b", Condition::Deactivated).set("c", Condition::Deactivated).run(30);
    harness.apply(&format!("command = 'new'; {JOB}")).run(15);
    compact_as_0_1_2(&mut harness);
    harness.set("a", Condition::Unreachable).cluster.fail_over();
    harness.fail_over(2).run(60);
    add_agent(&mut harness, "a2");
    lapse(&mut harness, "a2");
    harness.run(300);
    assert_eq!(outcome(&harness), (Failed, "new".to_owned()));
    let task = harness.cluster.tasks_on("a2").remove(0);
    harness.cluster.set_lapsing(&task, false);
    harness.run(60);
    assert_eq!(outcome(&harness), (Succeeded, "new".to_owned()));
    (harness, old)
}

#[test]
fn rollback_after_a_reinstated_success_keeps_the_tasks_of_the_earlier_version() {
    let (mut harness, old) = reinstated_success_with_an_old_task();
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(100);
    harness.set("c", Condition::Normal).run(300);
    assert_eq!(outcome(&harness), (Succeeded, "old".to_owned()));
    assert_eq!(harness.cluster.tasks_on("c"), old);
}

#[test]
fn reinstated_success_goes_on_to_replace_old_tasks() {
    let (mut harness, _) = reinstated_success_with_an_old_task();
    harness.set("b", Condition::Normal).set("c", Condition::Normal).run(300);
    let status = harness.status();
    assert_eq!((status.summary.rollout.state, status.summary.healthy), (Succeeded, 3));
    assert!(!harness.commands().contains("old"), "{}", harness.commands());
}
