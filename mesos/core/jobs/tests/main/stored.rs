//! The stored format. The fixture is a log with a snapshot and later entries, and must never be regenerated.

use mesos_jobs::Change;

use crate::harness::Harness;

#[test]
fn log_of_format_1_keeps_tasks_versions_secrets_and_runs() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.log = include_str!("format-1.jsonl").lines().map(Vec::from).collect();
    harness.fail_over(65).run(10);
    assert!(harness.launches.is_empty());
    let tasks = harness.status().instances.into_iter().filter_map(|it| it.task_id);
    assert_eq!(Vec::from_iter(tasks), ["job.0.3", "job.1.4"]);
    assert_eq!(harness.scheduler.status("tick", &|_| true, harness.now).unwrap().runs.len(), 1);
    assert!(String::from_utf8(harness.scheduler.snapshot().encode()).unwrap().contains("sesame"));

    harness.change(Change::Rollback { version: None }).run(10);
    assert_eq!(harness.status().spec.command.as_deref(), Some("one"));
    assert!(harness.reason().contains("volume 'job.0.data'"), "{}", harness.reason());
}
