//! Batch and scheduled jobs.

use mesos_job_api::RunState::{self, Canceled, Failed, Missed, Queued, Running, Skipped, Succeeded};
use mesos_job_api::view::{EventKind, JobState};
use mesos_job_api::{Change, RolloutState, Volumes};
use mesos_task_options::labels::{self, GRACEFUL_TIMEOUT_LABEL};

use crate::harness::{Condition, Harness, named_spec};

fn states(harness: &Harness) -> Vec<RunState> {
    harness.status().runs.iter().map(|run| run.state).collect()
}

#[test]
fn batch_job_retries_each_instance() {
    for (command, launches, state) in [("finish", 6, Succeeded), ("fail", 18, Failed)] {
        let mut harness = Harness::new(&["a"]);
        harness
            .apply(&format!("kind = 'batch'; command = '{command}'; count = 6; restart.retries = 2"))
            .run(20);
        harness.fail_over(0).run(20);
        assert_eq!((harness.launches().len(), states(&harness)), (launches, vec![state]));
    }
}

/// An agent that does not know the label still enforces the time, and one that does not know an option rejects the task.
#[test]
fn timeout_asks_for_its_grace_period_with_a_label_only() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'batch'; command = 'serve'; timeout = 60").run(5);
    let task = harness.launches()[0];
    assert_eq!(task.max_completion_time.map(|time| time.nanoseconds), Some(60_000_000_000));
    assert!(labels::has(task.labels.as_ref(), GRACEFUL_TIMEOUT_LABEL));
    assert_eq!(task.data, None);
}

#[test]
fn successful_batch_job_runs_again_only_on_restart() {
    let mut harness = Harness::new(&["a"]);
    for _ in 0..2 {
        harness.apply("kind = 'batch'; command = 'finish'").run(5);
    }
    harness.change(Change::Restart { pull: false }).run(5);
    assert_eq!(states(&harness), [Succeeded; 2]);
}

#[test]
fn lost_task_is_not_repeated_without_retries() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'batch'; command = 'long'").run(5);
    harness.set("a", Condition::Unreachable).run(5);
    assert_eq!((harness.launches().len(), states(&harness)), (1, vec![Failed]));
}

#[test]
fn overlap_policy_decides_about_a_run_that_is_due() {
    for (policy, expected, tasks) in [
        ("skip", [Running, Skipped, Skipped], 1),
        ("queue", [Running, Queued, Skipped], 1),
        ("replace", [Canceled, Canceled, Running], 1),
        ("allow", [Running; 3], 3),
    ] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'scheduled'; command = 'long'; schedule = {{ cron = '* * * * *', overlap = '{policy}' }}")).run(200);
        assert_eq!((&states(&harness)[..], harness.tasks().len()), (&expected[..], tasks), "{policy}");
    }
}

#[test]
fn at_most_the_latest_missed_run_starts() {
    for (policy, state) in [("run", Succeeded), ("skip", Missed)] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'scheduled'; command = 'finish'; schedule = {{ cron = '@hourly', missed = '{policy}' }}")).run(1);
        harness.fail_over(5 * 3600 + 600).run(5);
        harness.fail_over(0).run(5);
        assert_eq!((states(&harness), harness.status().runs[0].time), (vec![state], 5 * 3600));
    }
}

#[test]
fn history_of_runs_is_bounded() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'scheduled'; command = 'finish'; schedule.cron = '* * * * * *'").run(101);
    let status = harness.fail_over(0).status();
    assert_eq!((harness.launches().len(), status.runs.len(), status.instances.len()), (100, 20, 3));
}

#[test]
fn every_listed_run_keeps_its_tasks() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'scheduled'; command = 'finish'; schedule.cron = '* * * * * *'").run(40);
    for run in harness.fail_over(0).status().runs {
        let rows = harness.scheduler.run("job", run.number, &|_| true, harness.now()).unwrap();
        assert_eq!(rows[0].previous_task_id, Some(format!("job.0.{0}.run-{0}", run.number)));
        assert_eq!(rows[0].previous_agent_id.as_deref(), Some("a"));
    }
}

#[test]
fn restart_of_a_schedule_has_the_result_of_its_run() {
    for (command, rollout, state) in [
        ("work", RolloutState::Succeeded, JobState::Scheduled),
        ("crash", RolloutState::Failed, JobState::Failed),
    ] {
        let mut harness = Harness::new(&["a"]);
        harness.apply(&format!("kind = 'scheduled'; command = '{command}'; schedule.cron = '@daily'")).run(2);
        harness.change(Change::Restart { pull: false }).run(2);
        assert_eq!(harness.summary().rollout.state, RolloutState::InProgress);
        harness.run(10);
        let summary = harness.fail_over(0).summary();
        assert_eq!(summary.rollout.state, rollout);
        assert_eq!(summary.state, state);
        assert_eq!(summary.last_success, (command == "work").then_some(8));
    }
}

fn request(harness: &mut Harness, parameters: &[(&str, &str)]) -> Result<(), String> {
    let parameters = parameters.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
    harness.try_change("job", Change::Run { parameters }).map_err(|error| error.to_string())
}

#[test]
fn requested_runs_overlap_and_keep_their_parameters_as_text() {
    let mut harness = Harness::new(&["a"]);
    harness.apply(
        "kind = 'batch'; manual = true; command = 'work'; expand = true; env.COPY = '${TO}'; \
         parameters = { TO = { required = true }, STEP = 1 }",
    );
    harness.run(3);
    assert_eq!((harness.state(), harness.launches().len()), (JobState::Idle, 0));
    assert!(request(&mut harness, &[]).unwrap_err().starts_with("parameter TO is required"));
    assert_eq!(
        request(&mut harness, &[("TOO", "")]).unwrap_err(),
        "the job has no parameter 'TOO'; it has STEP, TO"
    );

    request(&mut harness, &[("TO", "${STEP}; $(id)")]).unwrap();
    request(&mut harness, &[("TO", "b"), ("STEP", "2")]).unwrap();
    harness.run(1);
    harness.fail_over(0).run(2);
    assert_eq!(harness.tasks().len(), 2);
    let values =
        harness.launches().into_iter().map(crate::images::variables).map(|it| (it["COPY"], it["STEP"]));
    assert_eq!(Vec::from_iter(values), [("${STEP}; $(id)", "1"), ("b", "2")]);
    harness.run(10);
    assert_eq!(harness.state(), JobState::Idle);
    assert!(harness.status().runs.iter().all(|run| run.state == Succeeded));
}

/// A manual job counts toward the limit without having instances, which keeps these tests cheap.
fn leave_room_for(instances: u32) -> Harness {
    let mut harness = Harness::new(&["a"]);
    let count = 100_000 - instances;
    harness
        .apply_named("large", &format!("kind = 'batch'; manual = true; command = 'work'; count = {count}"));
    harness
}

#[test]
fn instances_of_active_runs_count_toward_the_limit() {
    let mut harness = leave_room_for(5);
    harness.apply("kind = 'batch'; manual = true; command = 'work'; count = 2").run(1);
    request(&mut harness, &[]).unwrap();
    request(&mut harness, &[]).unwrap();
    assert!(request(&mut harness, &[]).unwrap_err().ends_with("would make 100001"));
    harness.run(1);
    harness.fail_over(0).run(1);
    let other = "command = 'serve'; count = 2";
    let planned = harness.scheduler.plan(&named_spec("other", other), Volumes::MustStay, &|_| true);
    assert_eq!(planned.unwrap_err(), harness.refusal("other", other));
    harness.run(15);
    harness.apply_named("other", other);
    request(&mut harness, &[]).unwrap();
}

#[test]
fn scheduled_run_beyond_the_limit_is_skipped_with_an_event() {
    for (overlap, expected) in [("allow", [Running, Skipped]), ("queue", [Running, Queued])] {
        let mut harness = leave_room_for(3);
        let schedule = format!("schedule = {{ cron = '* * * * *', overlap = '{overlap}' }}");
        harness.apply(&format!("kind = 'scheduled'; command = 'long'; count = 2; {schedule}")).run(130);
        harness.fail_over(0).run(2);
        assert_eq!(states(&harness), expected);
        let explanation = harness.scheduler.explain("job", None, &|_| true, harness.now()).unwrap();
        let is_explained = explanation.events[0].kind == EventKind::Skipped
            && explanation.reasons[0].starts_with("run 2 was skipped");
        assert_eq!(is_explained, overlap == "allow");
    }
}

#[test]
fn log_above_the_limit_opens_and_its_jobs_can_shrink() {
    let mut harness = leave_room_for(2);
    harness.apply("command = 'serve'; count = 2").run(5);
    for entry in &mut harness.log {
        *entry = String::from_utf8_lossy(entry).replace("99998", "100000").into();
    }
    harness.fail_over(0).run(5);
    assert!(harness.try_change("job", Change::Scale { count: 3 }).is_err());
    harness.apply("command = 'serve'; count = 2").change(Change::Scale { count: 1 }).run(15);
    assert_eq!(harness.tasks().len(), 1);
}

#[test]
fn rollout_ids_are_not_reused_after_a_purge() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'batch'; command = 'finish'").run(5);
    harness.change(Change::Stop { purge: true }).run(5);
    harness.fail_over(0).run(1);
    harness.apply("kind = 'batch'; command = 'finish'").run(5);
    let status = harness.status();
    assert_eq!((status.purged_rollouts, status.summary.rollout.id), (2, 3));
}
