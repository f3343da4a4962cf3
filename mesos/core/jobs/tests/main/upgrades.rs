//! Agents that lack features, and what a server keeps from earlier times.

use std::time::Duration;

use mesos_job_api::{Change, RolloutState};
use mesos_resources::Resources;
use mesos_task_options::features::Feature;

use crate::harness::{Condition, Harness};
use crate::volumes::{database, started};

const WITH_FILE: &str = "command = 'two'; count = 2; files = [{ path = 'conf', template = 'x' }]";

#[test]
fn job_avoids_the_agents_that_lack_a_feature_until_they_have_it() {
    for (feature, lines) in [
        (Feature::TaskOptions, "init = [{ name = 'first', command = 'true' }]"),
        (Feature::TaskOptions, "ports.http = 0; readiness = { port = 'http', path = '/', https = true }"),
        (Feature::Images, "image = 'busybox'"),
        (Feature::Mounts, "volumes = [{ path = 'etc', host_path = '/etc' }]"),
        (Feature::BridgeNetwork, "network = 'bridge'"),
    ] {
        let mut harness = Harness::new(&["a", "b"]);
        harness.cluster.missing_features.insert("a".to_owned(), feature);
        harness.apply(&format!("command = 'one'; count = 2; placement.max_per_agent = 1; {lines}")).run(20);
        assert_eq!(harness.placement(), "b");
        let problem = harness.status().instances.into_iter().find_map(|row| row.problem).unwrap();
        assert!(problem.contains(&format!("no {} on 1 agent", feature.describe())), "{problem}");
        harness.cluster.missing_features.clear();
        harness.run(10);
        assert_eq!(harness.placement(), "b a");
    }
}

#[test]
fn update_that_no_agent_supports_is_refused_and_stops_no_task() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.cluster.missing_features.insert("a".to_owned(), Feature::TaskOptions);
    harness.set("b", Condition::Deactivated).apply("command = 'one'; count = 2").run(15);
    let tasks = harness.tasks();
    harness.apply(&format!("{WITH_FILE}; update.min_healthy = 0")).run(400);
    assert_eq!((harness.tasks(), harness.summary().rollout.state), (tasks, RolloutState::RolledBack));

    harness.cluster.missing_features.insert("b".to_owned(), Feature::TaskOptions);
    harness.fail_over(0).run(2);
    let refusal = harness.refusal("job", WITH_FILE).to_string();
    assert!(
        refusal.contains("no agent can run this version") && refusal.ends_with("on 2 agents"),
        "{refusal}"
    );
}

#[test]
fn purged_job_forgets_its_volume_only_when_that_is_destroyed() {
    for is_destroyed in [false, true] {
        let mut harness = started(&["a", "b"], 1);
        harness.change(Change::Stop { purge: true }).run(3600);
        if is_destroyed {
            let empty = harness.cluster.agents["b"].clone();
            harness.cluster.agents.insert("a".to_owned(), empty);
        }
        harness.run(40);
        harness.cluster.agents.remove("a");
        harness.apply(&database(1, "path = 'data'")).run(30);
        assert_eq!(harness.placement(), if is_destroyed { "b" } else { "" });
    }
}

#[test]
fn instance_cannot_be_pinned_to_an_agent_without_its_volume() {
    let mut harness = started(&["a", "b"], 1);
    harness.change(Change::Stop { purge: false }).run(5);
    assert_eq!(harness.cluster.agents["b"].persistent_volumes(), Resources::new());
    let refusal = harness.try_change("job", Change::Pin { instance: 0, agent: "b".to_owned() }).unwrap_err();
    assert!(refusal.to_string().starts_with("b has no volume of instance 0"), "{refusal}");
}

#[test]
fn schedule_follows_a_corrected_clock_and_repeats_no_time() {
    const YEAR: Duration = Duration::from_hours(365 * 24);
    let mut harness = Harness::new(&["a"]);
    harness.cluster.now += YEAR;
    harness
        .fail_over(0)
        .apply("command = 'finish'; kind = 'scheduled'; schedule.cron = '* * * * *'")
        .run(130);
    assert_eq!(harness.launches().len(), 2);
    let (ahead, correct) = (harness.now(), stout::Time::EPOCH + Duration::from_secs(1000));
    harness.cluster.now = correct;
    harness.fail_over(0).run(130);
    assert_eq!(harness.launches().len(), 4);
    assert!(harness.summary().last_success < Some(harness.now().as_secs()));

    // It was the second clock that was wrong.
    harness.cluster.now = ahead;
    harness.fail_over(0).run(20);
    assert_eq!(harness.launches().len(), 4);
}

#[test]
fn run_is_repeated_after_a_wrong_clock_only_beyond_the_tolerated_skew() {
    for (skew, repeats) in [(20, 0), (90, 1)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply("command = 'finish'; kind = 'scheduled'; schedule.cron = '*/5 * * * *'");
        while harness.launches().is_empty() {
            harness.run(1);
        }
        let first_run = harness.now();
        harness.run(10);
        harness.fail_over(3600).run(10);
        assert_eq!(harness.launches().len(), 2);

        harness.cluster.now = first_run - Duration::from_secs(skew);
        harness.fail_over(0).run(skew + 20);
        assert_eq!(harness.launches().len(), 2 + repeats, "skew of {skew} s");
        harness.run(300);
        assert_eq!(harness.launches().len(), 3 + repeats, "skew of {skew} s");
    }
}
