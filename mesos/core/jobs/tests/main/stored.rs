//! The stored format. The fixture is a log with a snapshot and later entries, and must never be regenerated.

use std::collections::BTreeSet;

use mesos_job_api::{Change, Volumes};
use mesos_jobs::State;
use serde_json::Value;

use crate::harness::{Condition, Harness};
use crate::volumes::database;

const FORMAT_1: &str = include_str!("format-1.jsonl");

#[test]
fn log_of_format_1_keeps_tasks_versions_secrets_and_runs() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.log = FORMAT_1.lines().map(Vec::from).collect();
    harness.set("a", Condition::Absent).set("b", Condition::Absent).fail_over(65).run(10);
    assert!(harness.launches().is_empty());
    let tasks = harness.status().instances.into_iter().filter_map(|it| it.task_id);
    assert_eq!(Vec::from_iter(tasks), ["job.0.3", "job.1.4"]);
    assert_eq!(harness.scheduler.status("tick", &|_| true, harness.now()).unwrap().runs.len(), 1);
    assert!(String::from_utf8(harness.scheduler.snapshot().encode()).unwrap().contains("sesame"));

    harness.set("a", Condition::Normal).set("b", Condition::Normal);
    harness.change(Change::Rollback { version: None, volumes: Volumes::MustStay }).run(10);
    assert_eq!(harness.status().spec.command.as_deref(), Some("one"));
    assert!(harness.reason().contains("volume 'job.0.data'"), "{}", harness.reason());
}

/// Adds the paths of the keys in every stored definition. The maps `env`, `ports` and `secrets` have the user's keys.
fn collect_keys(value: &Value, path: &str, keys: &mut BTreeSet<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_keys(item, path, keys)),
        Value::Object(fields)
            if !path.ends_with("env") && !path.ends_with("ports") && !path.ends_with("secrets") =>
        {
            for (key, field) in fields {
                let path =
                    if path.is_empty() && key != "spec" { String::new() } else { format!("{path}.{key}") };
                collect_keys(field, &path, keys);
                keys.insert(path);
            }
        }
        _ => {}
    }
}

fn keys_beyond_format_1(lines: &str) -> Vec<String> {
    let keys_of = |entry: &[u8]| {
        let mut keys = BTreeSet::new();
        collect_keys(&serde_json::from_slice(entry).unwrap(), "", &mut keys);
        keys
    };
    let mut harness = Harness::new(&["a"]);
    harness.apply(lines).run(3);
    let known = keys_of(FORMAT_1.lines().next().unwrap().as_bytes());
    keys_of(&harness.scheduler.snapshot().encode()).difference(&known).cloned().collect()
}

#[test]
fn definition_has_new_keys_only_if_the_job_uses_them() {
    let plain = database(1, "path = 'data'");
    for (lines, expected) in [
        (format!("{plain}; keep_count = true"), &[][..]),
        (format!("{plain}; restart.unreachable_delay = 5"), &[".spec.restart.unreachable_delay"]),
        (database(1, "path = 'data', id = 'a'"), &[".spec.volumes.id"]),
        (format!("image = 'a'; {}", database(1, "path = '/data'")), &[".spec.volumes.image_path"]),
        (format!("{plain}; expand = true; network = 'bridge'"), &[".spec.expand", ".spec.network"]),
        (format!("{plain}; update.canaries = 1"), &[".spec.update.canaries"]),
    ] {
        assert_eq!(keys_beyond_format_1(&lines), expected, "{lines}");
    }
}

#[test]
fn definition_with_an_unknown_key_is_not_replayed() {
    let entry = FORMAT_1.lines().next().unwrap().replace(r#""image":null"#, r#""image":null,"affinity":[]"#);
    let error = State::default().replay(entry.as_bytes()).unwrap_err();
    assert!(error.to_string().contains("unknown field `affinity`"), "{error}");
}
