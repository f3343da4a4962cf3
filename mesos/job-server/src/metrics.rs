//! The server's metrics. Only the leader exports those of the jobs.

use std::collections::BTreeMap;

use libprocess::metrics::{Described, Gauge, Metrics};
use mesos_job_api::RunState;
use mesos_job_api::view::{JobState, Summary};

const ELECTED: &str = "jobs/elected";
const DISCONNECTED: &str = "jobs/master_disconnected";
const LOG_UNREADABLE: &str = "jobs/log/unreadable";

/// The Prometheus names and help texts of the job server's metrics.
pub const METRICS: [Described; 13] = [
    Described::gauge(ELECTED, "mesos_jobs_elected", "1 if this job server is the leader."),
    Described::gauge(
        DISCONNECTED,
        "mesos_jobs_master_disconnected",
        "1 if the leading job server has had no contact with a master for 15 seconds.",
    ),
    Described::gauge(
        LOG_UNREADABLE,
        "mesos_jobs_log_unreadable",
        "1 if the job log has an entry of a newer version, so that this server cannot lead.",
    ),
    Described::gauge(
        "jobs/log/recovered",
        "mesos_jobs_log_recovered",
        "1 once this job server's replica has recovered, 0 before.",
    ),
    Described::gauge(
        "jobs/log/ensemble_size",
        "mesos_jobs_log_replicas",
        "Number of known replicas of the job log.",
    ),
    Described::gauge(
        "jobs/log/last_position",
        "mesos_jobs_log_last_position",
        "Last position that this job server's replica has received.",
    ),
    Described::gauge(
        "jobs/log/learned_position",
        "mesos_jobs_log_learned_position",
        "Position up to which this job server's replica has learned every entry.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/desired",
        "mesos_job_instances_desired",
        "Number of instances that a service should have.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/healthy",
        "mesos_job_instances_healthy",
        "Number of a service's instances that have a healthy task.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/pending",
        "mesos_job_instances_pending",
        "Number of a job's instances that wait for resources or volumes.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/degraded",
        "mesos_job_degraded",
        "1 if a service's state is degraded or failed, which includes an instance that keeps crashing.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/last_run_succeeded",
        "mesos_job_last_run_succeeded",
        "1 if the latest run with a result has succeeded, 0 if it has failed. Absent for a stopped job.",
    ),
    Described::gauge(
        "jobs/by_name/{mesos_job}/last_success_secs",
        "mesos_job_last_success_timestamp_seconds",
        "Unix time at which a run last succeeded.",
    ),
];

/// Registered gauges by name. Dropping one removes it.
type Registered = BTreeMap<String, Gauge>;

pub(crate) struct Gauges {
    metrics: Metrics,
    of_server: Registered,
    of_jobs: BTreeMap<String, Registered>,
}

/// The values of the server's own metrics.
#[derive(Clone, Copy, Default)]
pub(crate) struct Sample {
    pub(crate) is_elected: bool,
    pub(crate) is_disconnected: bool,
    pub(crate) is_log_unreadable: bool,
}

impl Gauges {
    pub(crate) fn new(metrics: Metrics) -> Self {
        metrics.describe(&METRICS);
        Self { metrics, of_server: Registered::new(), of_jobs: BTreeMap::new() }
    }

    pub(crate) fn publish(&mut self, sample: Sample) {
        let values = BTreeMap::from([
            (ELECTED.to_owned(), f64::from(sample.is_elected)),
            (DISCONNECTED.to_owned(), f64::from(sample.is_disconnected)),
            (LOG_UNREADABLE.to_owned(), f64::from(sample.is_log_unreadable)),
        ]);
        replace(&self.metrics, &mut self.of_server, values);
    }

    /// Removes the job's metrics if it has no summary.
    pub(crate) fn publish_job(&mut self, name: &str, summary: Option<&Summary>) {
        let Some(summary) = summary else {
            self.of_jobs.remove(name);
            return;
        };
        let values = values_of(summary).into_iter();
        let values = values.map(|(metric, value)| (format!("jobs/by_name/{name}/{metric}"), value)).collect();
        replace(&self.metrics, self.of_jobs.entry(name.to_owned()).or_default(), values);
    }

    pub(crate) fn remove_jobs(&mut self) {
        self.of_jobs.clear();
    }
}

fn replace(metrics: &Metrics, registered: &mut Registered, values: BTreeMap<String, f64>) {
    registered.retain(|name, _| values.contains_key(name));
    for (name, value) in values {
        if let Some(gauge) = registered.get(&name) {
            gauge.set(value);
        } else if let Ok(gauge) = metrics.gauge(&name) {
            gauge.set(value);
            registered.insert(name, gauge);
        }
    }
}

fn values_of(job: &Summary) -> Vec<(&'static str, f64)> {
    let mut values = vec![("pending", job.pending as f64)];
    if job.kind.is_service() {
        values.push(("desired", job.count.into()));
        values.push(("healthy", job.healthy as f64));
        values.push(("degraded", matches!(job.state, JobState::Degraded | JobState::Failed).into()));
    }
    if let Some(run) = job.last_result.filter(|_| job.state != JobState::Stopped) {
        values.push(("last_run_succeeded", (run.state == RunState::Succeeded).into()));
    }
    if let Some(time) = job.last_success {
        values.push(("last_success_secs", time as f64));
    }
    values
}
