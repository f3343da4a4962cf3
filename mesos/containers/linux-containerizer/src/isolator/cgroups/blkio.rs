//! `cgroups/blkio`: measures a container's block I/O.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::cgroup_info::blkio::{Operation, Statistics, Value, cfq, throttling};
use mesos_api::v1::{ResourceStatistics, device};
use mesos_linux::cgroups::{Cgroup, Version};

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::Processes;

struct Blkio(Controller);

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Blkio(Controller::new(options, "blkio", Some("io"))?)))
}

/// Values by device. The key `None` holds the totals over all devices.
type ByDevice = BTreeMap<Option<(u64, u64)>, Vec<Value>>;

fn operation(name: &str) -> Option<Operation> {
    Some(match name {
        "Total" => Operation::Total,
        "Read" => Operation::Read,
        "Write" => Operation::Write,
        "Sync" => Operation::Sync,
        "Async" => Operation::Async,
        _ => return None,
    })
}

/// Parses lines such as `8:0 Read 4096`, `Total 4096` and `8:0 12`.
fn parse(text: &str) -> ByDevice {
    let mut found = ByDevice::new();
    for line in text.lines() {
        let mut words: Vec<&str> = line.split_ascii_whitespace().collect();
        let Some(value) = words.pop().and_then(|value| value.parse().ok()) else { continue };
        let device = words.first().and_then(|word| number(word));
        let op = words.last().and_then(|name| operation(name)).map(|operation| operation as i32);
        // Skip operations that the protobuf message cannot represent, such as discard.
        if op.is_some() || (device.is_some() && words.len() == 1) {
            found.entry(device).or_default().push(Value { op, value: Some(value) });
        }
    }
    found
}

fn number(text: &str) -> Option<(u64, u64)> {
    let (major, minor) = text.split_once(':')?;
    Some((major.parse().ok()?, minor.parse().ok()?))
}

fn device(number: Option<(u64, u64)>) -> Option<device::Number> {
    number.map(|(major_number, minor_number)| device::Number { major_number, minor_number })
}

/// Reads a statistics file. Returns no values if the kernel does not provide it.
fn read(cgroup: &Cgroup, file: &str) -> ByDevice {
    cgroup.read(file).map(|text| parse(&text)).unwrap_or_default()
}

fn throttled(cgroup: &Cgroup) -> Vec<throttling::Statistics> {
    let [mut serviced, mut bytes] = match cgroup.version() {
        Version::V1 => {
            ["blkio.throttle.io_serviced", "blkio.throttle.io_service_bytes"].map(|file| read(cgroup, file))
        }
        Version::V2 => unified(&cgroup.read("io.stat").unwrap_or_default()),
    };
    let devices: BTreeSet<_> = serviced.keys().chain(bytes.keys()).copied().collect();
    let statistics = |number| throttling::Statistics {
        device: device(number),
        io_serviced: serviced.remove(&number).unwrap_or_default(),
        io_service_bytes: bytes.remove(&number).unwrap_or_default(),
    };
    devices.into_iter().map(statistics).collect()
}

/// Parses lines such as `8:0 rbytes=1 wbytes=2 rios=3 wios=4`.
fn unified(text: &str) -> [ByDevice; 2] {
    let mut found = [ByDevice::new(), ByDevice::new()];
    for line in text.lines() {
        let mut words = line.split_ascii_whitespace();
        let Some(device) = words.next().and_then(number) else { continue };
        for (name, value) in words.filter_map(|word| word.split_once('=')) {
            let (place, operation) = match name {
                "rios" => (0, Operation::Read),
                "wios" => (0, Operation::Write),
                "rbytes" => (1, Operation::Read),
                "wbytes" => (1, Operation::Write),
                _ => continue,
            };
            let value = Value { op: Some(operation as i32), value: value.parse().ok() };
            found[place].entry(Some(device)).or_default().push(value);
        }
    }
    found
}

/// Reads the statistics of the CFQ scheduler, which was removed in Linux 5.0.
fn scheduled(cgroup: &Cgroup, suffix: &str) -> Vec<cfq::Statistics> {
    let file = |name: &str| read(cgroup, &format!("blkio.{name}{suffix}"));
    let mut all: BTreeMap<Option<(u64, u64)>, cfq::Statistics> = BTreeMap::new();
    let mut fill = |name: &str, set: fn(&mut cfq::Statistics, Vec<Value>)| {
        for (number, values) in file(name) {
            let new = || cfq::Statistics { device: device(number), ..Default::default() };
            set(all.entry(number).or_insert_with(new), values);
        }
    };
    fill("sectors", |to, values| to.sectors = values.first().and_then(|value| value.value));
    fill("time", |to, values| to.time = values.first().and_then(|value| value.value));
    fill("io_serviced", |to, values| to.io_serviced = values);
    fill("io_service_bytes", |to, values| to.io_service_bytes = values);
    fill("io_service_time", |to, values| to.io_service_time = values);
    fill("io_wait_time", |to, values| to.io_wait_time = values);
    fill("io_merged", |to, values| to.io_merged = values);
    fill("io_queued", |to, values| to.io_queued = values);
    all.into_values().collect()
}

impl Isolator for Blkio {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        self.0.prepare(launch, info).map(drop)
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        if subject.id.is_root() {
            let cgroup = self.0.cgroup(subject);
            statistics.blkio_statistics = Some(Statistics {
                cfq: scheduled(&cgroup, ""),
                cfq_recursive: scheduled(&cgroup, "_recursive"),
                throttling: throttled(&cgroup),
            });
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.0.cleanup(subject)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_grouped_by_device_and_operation() {
        let found = parse("8:0 Read 1\n8:0 Write 2\n8:0 Discard 3\n8:16 7\nTotal 10\nodd\n");
        let value = |op: Option<Operation>, value| Value { op: op.map(|op| op as i32), value: Some(value) };
        assert_eq!(found[&Some((8, 0))], [value(Some(Operation::Read), 1), value(Some(Operation::Write), 2)]);
        assert_eq!(found[&Some((8, 16))], [value(None, 7)]);
        assert_eq!(found[&None], [value(Some(Operation::Total), 10)]);

        let [serviced, bytes] = unified("8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=5\n");
        assert_eq!(
            serviced[&Some((8, 0))],
            [value(Some(Operation::Read), 3), value(Some(Operation::Write), 4)]
        );
        assert_eq!(bytes[&Some((8, 0))], [value(Some(Operation::Read), 1), value(Some(Operation::Write), 2)]);
    }
}
