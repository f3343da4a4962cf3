//! `cgroups/perf_event`: periodically samples a container's hardware and software performance counters.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use mesos_api::v1::{PerfStatistics, ResourceStatistics};
use mesos_linux::cgroups::Cgroup;
use mesos_linux::perf::Counters;
use serde_json::{Map, Value, json};

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, Launch, LimitWatch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::Processes;

struct PerfEvent {
    controller: Controller,
    events: Arc<Vec<String>>,
    interval: Duration,
    duration: Duration,
    samples: Arc<ContainerMap<PerfStatistics>>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let events = options
        .perf_events
        .as_deref()
        .ok_or("--perf_events is required, for example task-clock,context-switches")?;
    if options.perf_duration > options.perf_interval {
        return Err("--perf_duration must not be longer than --perf_interval".into());
    }
    let controller = Controller::new(options, "perf_event", Some("perf_event"))?;
    let events: Vec<String> = events.split(',').map(|event| event.trim().to_owned()).collect();
    let root = Cgroup::new(&controller.hierarchy, &controller.root);
    Counters::of_cgroup(root.path(), events.iter().map(String::as_str)).map_err(|error| {
        format!("--perf_events: {}; run 'perf list' to see the events that this host supports", error.cause)
    })?;
    Ok(Box::new(PerfEvent {
        controller,
        events: Arc::new(events),
        interval: options.perf_interval,
        duration: options.perf_duration,
        samples: Arc::default(),
    }))
}

/// Takes one sample. Event names are mapped to protobuf fields: `L1-dcache-loads` becomes `l1_dcache_loads`.
async fn sample(cgroup: &Cgroup, events: &[String], duration: Duration) -> Option<PerfStatistics> {
    let begin = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let mut counters = Counters::of_cgroup(cgroup.path(), events.iter().map(String::as_str)).ok()?;
    tokio::time::sleep(duration).await;
    let mut values: Map<String, Value> = Map::new();
    for (name, count) in counters.read().ok()? {
        // The kernel reports clocks in nanoseconds, but the protobuf message uses milliseconds.
        let value = if name.ends_with("-clock") { json!(count as f64 / 1e6) } else { json!(count) };
        values.insert(name.to_lowercase().replace('-', "_"), value);
    }
    values.insert("timestamp".into(), json!(begin.as_secs_f64()));
    values.insert("duration".into(), json!(duration.as_secs_f64()));
    mesos_api::json::from_value(&Value::Object(values)).ok()
}

impl Isolator for PerfEvent {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        self.controller.prepare(launch, info).map(drop)
    }

    fn watch(&self, subject: &Subject) -> Option<LimitWatch> {
        if !subject.id.is_root() {
            return None;
        }
        let (cgroup, samples, id) =
            (self.controller.cgroup(subject), Arc::clone(&self.samples), subject.id.clone());
        let (events, interval, duration) = (Arc::clone(&self.events), self.interval, self.duration);
        Some(Box::pin(async move {
            while cgroup.exists() {
                if let Some(sample) = sample(&cgroup, &events, duration).await {
                    samples.insert(&id, sample);
                }
                tokio::time::sleep(interval.saturating_sub(duration).max(Duration::from_millis(1))).await;
            }
            samples.remove(&id);
            None
        }))
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        statistics.perf = self.samples.get(&subject.id).map(|sample| *sample);
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.samples.remove(&subject.id);
        self.controller.cleanup(subject)
    }
}
