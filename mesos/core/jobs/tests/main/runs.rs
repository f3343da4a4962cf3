//! Batch and scheduled jobs.

use mesos_api::v1::TaskState;
use mesos_jobs::Change;
use mesos_jobs::RunState::{self, Canceled, Failed, Missed, Queued, Running, Skipped, Succeeded};

use crate::harness::Harness;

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
        assert_eq!((harness.launches.len(), states(&harness)), (launches, vec![state]));
    }
}

#[test]
fn successful_batch_job_runs_again_only_on_restart() {
    let mut harness = Harness::new(&["a"]);
    for _ in 0..2 {
        harness.apply("kind = 'batch'; command = 'finish'").run(5);
    }
    harness.change(Change::Restart {}).run(5);
    assert_eq!(states(&harness), [Succeeded; 2]);
}

#[test]
fn lost_task_is_not_repeated_without_retries() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("kind = 'batch'; command = 'long'").run(5);
    harness.report("job.0.1.run-1", TaskState::TaskUnreachable);
    harness.run(5);
    assert_eq!((harness.launches.len(), states(&harness)), (1, vec![Failed]));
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
        assert_eq!((&states(&harness)[..], harness.tasks.len()), (&expected[..], tasks), "{policy}");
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
    assert_eq!((harness.launches.len(), status.runs.len(), status.instances.len()), (100, 20, 3));
}
