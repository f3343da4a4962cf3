//! `network/ports`: terminates a container that listens on host ports that it was not allocated.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::value::{Range, Ranges};
use mesos_api::v1::{Resource, value};
use mesos_linux::KernelError;
use mesos_linux::cgroups::Cgroup;
use procfs_core::net::{TcpNetEntries, TcpState};
use procfs_core::{ExplicitSystemInfo, FromReadSI};

use crate::Termination;
use crate::isolation::{IsolationOptions, PortRange};
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, LimitWatch, Subject};
use crate::launcher::linux::LinuxLauncher;
use crate::runtime::Resources;

struct Ports {
    launcher: Arc<LinuxLauncher>,
    interval: Duration,
    /// The ports to check. Defaults to all.
    watched: Option<Vec<PortRange>>,
    allowed: Arc<ContainerMap<Vec<PortRange>>>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    if options.launcher.as_deref() == Some("posix") {
        return Err("--launcher=linux is required to track a container's processes".into());
    }
    Ok(Box::new(Ports {
        launcher: Arc::new(LinuxLauncher::new(options)?),
        interval: options.container_ports_watch_interval.max(Duration::from_millis(1)),
        watched: options.agent_ports.clone(),
        allowed: Arc::default(),
    }))
}

fn ranges(resources: &Resources) -> Vec<PortRange> {
    let ports = resources.iter().filter(|resource| resource.name == "ports");
    let ranges = ports.filter_map(|resource| resource.ranges.as_ref()).flat_map(|ranges| &ranges.range);
    ranges.map(|range| (range.begin, range.end)).collect()
}

fn contains_port(ranges: &[PortRange], port: u64) -> bool {
    ranges.iter().any(|(begin, end)| (*begin..=*end).contains(&port))
}

/// Parses `/proc/net/tcp` into a map from inode to port for listening sockets.
fn parse(text: &str) -> BTreeMap<u64, u64> {
    // The parser uses only the byte order.
    let is_little_endian = cfg!(target_endian = "little");
    let host = ExplicitSystemInfo { boot_time_secs: 0, ticks_per_second: 0, page_size: 0, is_little_endian };
    let sockets = TcpNetEntries::from_read(text.as_bytes(), &host).into_iter().flat_map(|table| table.0);
    let listening = sockets.filter(|socket| socket.state == TcpState::Listen);
    listening.map(|socket| (socket.inode, socket.local_address.port().into())).collect()
}

/// Returns the ports on which the processes of a cgroup and its descendants listen.
fn listening_ports(cgroup: &Cgroup, sockets: &BTreeMap<u64, u64>) -> Result<BTreeSet<u64>, KernelError> {
    let mut ports = BTreeSet::new();
    for pid in cgroup.processes()? {
        // Skip processes that have exited in the meantime.
        for entry in fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten() {
            let Ok(target) = fs::read_link(entry.path()) else { continue };
            let target = target.to_string_lossy();
            let inode =
                target.strip_prefix("socket:[").and_then(|rest| rest.strip_suffix(']')?.parse::<u64>().ok());
            ports.extend(inode.and_then(|inode| sockets.get(&inode)));
        }
    }
    for child in cgroup.children()? {
        // Skip cgroups that have been removed in the meantime.
        ports.extend(listening_ports(&child, sockets).unwrap_or_default());
    }
    Ok(ports)
}

fn limitation(id: &mesos_containerizer_api::Id, ports: &BTreeSet<u64>) -> Termination {
    let range = ports.iter().map(|port| Range { begin: *port, end: *port }).collect();
    let text: Vec<String> = ports.iter().map(|port| format!("{port}-{port}")).collect();
    let message = format!("Container {id} is listening on unallocated port(s): [{}]", text.join(","));
    let resource = Resource {
        name: "ports".into(),
        r#type: value::Type::Ranges as i32,
        ranges: Some(Ranges { range }),
        ..Default::default()
    };
    Termination::limited(Reason::ContainerLimitation, message, vec![resource])
}

impl Isolator for Ports {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        subjects.iter().try_for_each(|subject| self.update(subject))
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        // A container with its own network namespace may use any port.
        if subject.id.is_root() && !super::cni::has_network(subject) {
            self.allowed.insert(&subject.id, ranges(&subject.record.resources));
        }
        Ok(())
    }

    fn watch(&self, subject: &Subject) -> Option<LimitWatch> {
        let (allowed, id, interval) = (Arc::clone(&self.allowed), subject.id.clone(), self.interval);
        let cgroup = subject.record.placement.cgroup(self.launcher.hierarchy(), subject.id.names());
        let watched = self.watched.clone();
        allowed.get(&id)?;
        Some(Box::pin(async move {
            loop {
                tokio::time::sleep(interval).await;
                // The entry is removed when the container is cleaned up.
                let now = allowed.get(&id)?;
                let (cgroup, watched) = (cgroup.clone(), watched.clone());
                let scan = move || {
                    let read = |file| fs::read_to_string(file).unwrap_or_default();
                    let mut sockets = parse(&read("/proc/net/tcp"));
                    sockets.append(&mut parse(&read("/proc/net/tcp6")));
                    let mut ports = listening_ports(&cgroup, &sockets).unwrap_or_default();
                    ports.retain(|port| watched.as_ref().is_none_or(|watched| contains_port(watched, *port)));
                    ports.retain(|port| !contains_port(&now, *port));
                    ports
                };
                let taken = libprocess::run_blocking(scan).await.ok()?;
                if !taken.is_empty() {
                    return Some(limitation(&id, &taken));
                }
            }
        }))
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.allowed.remove(&subject.id);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn listening_sockets_are_indexed_by_inode() {
        let text = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n\
                    0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 123 1 0\n\
                    1: 0100007F:1F91 0100007F:1F90 01 00000000:00000000 00:00000000 00000000     0        0 124 1 0\n";
        assert_eq!(parse(text), [(123, 8080)].into());
        assert!(contains_port(&[(1, 2), (5, 9)], 9) && !contains_port(&[(1, 2), (5, 9)], 3));
    }
}
