//! Tests of the public API.

mod chronos;
mod input;
mod marathon;
mod schemas;

use mesos_job_import::{Job, Omission, convert};
use serde_json::Value;

/// Converts an input with one job.
fn job(input: &Value) -> Job {
    let mut import = convert(&input.to_string()).unwrap_or_else(|error| panic!("{input}: {error}"));
    assert_eq!(import.jobs.len(), 1, "{input}");
    import.jobs.remove(0)
}

/// Parses a job's file, which must be valid.
fn file(job: &Job) -> Value {
    mesos_job_api::Spec::parse(&job.toml).unwrap_or_else(|error| panic!("{error}\n{}", job.toml));
    toml::from_str(&job.toml).unwrap_or_else(|error| panic!("{error}\n{}", job.toml))
}

fn fields(omitted: &[Omission]) -> Vec<&str> {
    omitted.iter().map(|omission| omission.field.as_str()).collect()
}

const APP: &str = include_str!("../samples/marathon-app.json");
const GROUP: &str = include_str!("../samples/marathon-group.json");
const CHRONOS_JOBS: &str = include_str!("../samples/chronos-jobs.json");
