//! Whether an instance fits on an agent, and which resources it takes there.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::offer::operation::GrowVolume;
use mesos_api::v1::resource::{DiskInfo, ReservationInfo, disk_info, reservation_info};
use mesos_api::v1::{self, Attribute, DomainInfo};
use mesos_job_api::spec::{EXECUTOR_RESOURCES, Requests, Size, Source, Spec, Volume};
use mesos_resources::{Ranges, Resource, Resources, Scalar, Value};

use crate::amounts::Amounts;
use crate::launch::sandbox_mount;
use crate::room::Room;
use crate::shortage::Misfit;
use crate::task::Task;

/// The number of free ports among which new tasks rotate.
const PORTS_ROTATED: u64 = 1000;

/// The names and values of an agent's attributes, including `hostname`, `region` and `zone`. A name can occur several
/// times.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attributes(Vec<(String, String)>);

impl Attributes {
    pub(crate) fn new(hostname: &str, domain: Option<&DomainInfo>, own: &[Attribute]) -> Self {
        let mut all = vec![("hostname".to_owned(), hostname.to_owned())];
        if let Some(domain) = domain.and_then(|domain| domain.fault_domain.clone()) {
            all.push(("region".to_owned(), domain.region.name));
            all.push(("zone".to_owned(), domain.zone.name));
        }
        for Attribute { name, text, scalar, .. } in own {
            match (text, scalar) {
                (Some(text), _) => all.push((name.clone(), text.value.clone())),
                (None, Some(scalar)) => all.push((name.clone(), scalar.value.to_string())),
                (None, None) => {}
            }
        }
        Self(all)
    }

    fn values<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter(move |(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// Returns the value over which a job spreads its tasks, if the agent suits the job.
    pub(crate) fn group(&self, spec: &Spec) -> Result<&str, Misfit> {
        for (name, wanted) in &spec.placement.attributes {
            if !self.values(name).any(|value| is_same_value(value, wanted)) {
                return Err(Misfit::Attribute(name.clone()));
            }
        }
        match spec.placement.spread.as_deref() {
            None | Some("agent") => Ok(""),
            Some(name) => self.values(name).next().ok_or_else(|| Misfit::Attribute(name.to_owned())),
        }
    }
}

fn is_same_value(one: &str, other: &str) -> bool {
    one == other || one.parse::<f64>().is_ok_and(|number| other.parse() == Ok(number))
}

/// The available resources of an agent.
#[derive(Clone, Debug, Default)]
pub(crate) struct Available(Resources);

/// What an instance asks of an agent.
#[derive(Clone, Copy)]
pub(crate) struct Request<'a> {
    pub(crate) spec: &'a Spec,
    pub(crate) index: u32,
    /// Varies the port, so that a client with a stale endpoint is unlikely to reach another task.
    pub(crate) serial: u64,
    /// The ports to take instead of any free ones, if they are free.
    pub(crate) preferred_ports: Option<&'a BTreeMap<String, u16>>,
    /// The volumes that already hold data, and must not be created.
    pub(crate) used: Option<&'a BTreeSet<String>>,
    pub(crate) principal: Option<&'a str>,
    /// What is kept for this instance.
    pub(crate) room: Option<&'a Room>,
    /// The ports that are kept for others.
    pub(crate) held_ports: Option<&'a BTreeSet<u16>>,
    /// The definition of the task that it replaces, whose volumes may have to grow.
    pub(crate) replaced: Option<&'a Spec>,
}

impl<'a> Request<'a> {
    pub(crate) fn new(spec: &'a Spec, index: u32) -> Self {
        Self {
            spec,
            index,
            serial: 0,
            preferred_ports: None,
            used: None,
            principal: None,
            room: None,
            held_ports: None,
            replaced: None,
        }
    }
}

/// The resources of an instance, by their user.
#[derive(Debug, Default)]
pub(crate) struct Shares {
    /// These include the ports and the volumes.
    pub(crate) task: Vec<v1::Resource>,
    /// In the order of [`Spec::members`].
    pub(crate) members: Vec<Vec<v1::Resource>>,
    pub(crate) executor: Vec<v1::Resource>,
}

/// What an instance takes from an agent.
#[derive(Debug, Default)]
pub(crate) struct Claim {
    pub(crate) shares: Shares,
    pub(crate) ports: BTreeMap<String, u16>,
    /// The disk to reserve and the volumes to create before the launch.
    pub(crate) reserve: Vec<v1::Resource>,
    pub(crate) create: Vec<v1::Resource>,
    /// The volumes that are smaller than the job declares.
    pub(crate) grow: Vec<GrowVolume>,
}

impl Available {
    pub(crate) fn new(mut resources: Resources) -> Self {
        resources.unallocate();
        Self(resources)
    }

    pub(crate) fn has_volume(&self, id: &str) -> bool {
        self.0.iter().any(|resource| resource.persistence_id() == Some(id))
    }

    pub(crate) fn has_volume_with_prefix(&self, prefix: &str) -> bool {
        self.0.iter().filter_map(|resource| resource.persistence_id()).any(|id| id.starts_with(prefix))
    }

    /// Returns the divisible scalar resources.
    pub(crate) fn amounts(&self) -> Amounts {
        Amounts::by_name(|name| {
            candidates(&self.0, name).iter().filter_map(Resource::scalar).map(Scalar::as_f64).sum()
        })
    }

    pub(crate) fn disk_for_new_volumes(&self, request: &Request<'_>) -> Amounts {
        let mut megabytes = 0.0;
        for volume in &request.spec.volumes {
            let Source::Local { size, .. } = volume.source else { continue };
            let id = volume.persistence_id(&request.spec.name, request.index);
            if !self.has_volume(&id) && request.used.is_none_or(|used| !used.contains(&id)) {
                megabytes += f64::from(size.0);
            }
        }
        Amounts::by_name(|name| if name == "disk" { megabytes } else { 0.0 })
    }

    pub(crate) fn has_port(&self, number: u16) -> bool {
        self.0.ports().is_some_and(|ports| ports.contains(number.into()))
    }

    /// Removes the resources of one instance.
    pub(crate) fn claim(&mut self, request: &Request<'_>) -> Result<Claim, Misfit> {
        self.claim_except(request, &[])
    }

    /// Removes what an instance needs in addition to the resources of its task on this agent.
    pub(crate) fn claim_in_place_of(&mut self, task: &Task, request: &Request<'_>) -> Result<(), Misfit> {
        let mut after_update = self.clone();
        for (name, amount) in &task.amounts {
            after_update.0.insert(Resource::new(name.as_str(), Value::Scalar(Scalar::from_f64(*amount))));
        }
        for port in task.ports.values() {
            after_update.0.insert(single_port((*port).into()));
        }
        after_update.claim_except(request, &task.volumes)?;
        let growth = &self.0 - &after_update.0;
        self.0 -= &growth;
        Ok(())
    }

    fn claim_except(&mut self, request: &Request<'_>, held_volumes: &[String]) -> Result<Claim, Misfit> {
        let mut left = self.0.clone();
        let mut claim = Claim::default();
        for volume in request.spec.persistent_volumes() {
            let id = volume.persistence_id(&request.spec.name, request.index);
            if !held_volumes.contains(&id) {
                claim.add_volume(&mut left, volume, id, request)?;
            } else if let Some(before) = request.replaced.and_then(|spec| local_size(spec, volume))
                && let Some(after) = local_size(request.spec, volume).filter(|after| *after > before)
            {
                claim.add_disk(&mut left, megabytes(Size(after - before)), request)?;
            }
        }
        claim.shares.task.extend(take_requests(&mut left, &request.spec.resources)?);
        for member in request.spec.members() {
            claim.shares.members.push(take_requests(&mut left, &member.resources)?);
        }
        if request.spec.is_group() {
            claim.shares.executor = take_requests(&mut left, &EXECUTOR_RESOURCES)?;
        }
        claim.add_ports(&mut left, request)?;
        self.0 = left;
        Ok(claim)
    }
}

/// Returns the megabytes that a definition gives the local volume with the same ID.
pub(crate) fn local_size(spec: &Spec, volume: &Volume) -> Option<u32> {
    match spec.local_volumes().find(|other| other.local_id() == volume.local_id())?.source {
        Source::Local { size, .. } => Some(size.0),
        Source::Named { .. } | Source::HostPath { .. } | Source::Temporary => None,
    }
}

fn single_port(port: u64) -> Resource {
    Resource::new("ports", Value::Ranges(Ranges::from_iter(std::iter::once(port..=port)).into()))
}

fn megabytes(size: Size) -> Scalar {
    Scalar::from_f64(size.0.into())
}

/// Returns the divisible resources with a name, reserved ones first.
fn candidates(left: &Resources, name: &str) -> Vec<Resource> {
    let is_plain =
        |it: &&Resource| it.name().as_str() == name && it.disk().is_none() && it.provider_id().is_none();
    let mut found: Vec<_> = left.iter().filter(is_plain).cloned().collect();
    found.sort_by_key(Resource::is_unreserved);
    found
}

fn nth_port(ranges: &Ranges, mut position: u64) -> Option<u64> {
    for range in ranges.ranges() {
        let last_position = range.end() - range.start();
        if position <= last_position {
            return Some(range.start() + position);
        }
        position -= last_position + 1;
    }
    None
}

/// Returns a port of a resource, and that part of the resource. The number 0 selects any port.
fn select_port(source: &Resource, number: u16, serial: u64) -> Option<(u16, Resource)> {
    let ranges = source.ranges()?;
    let port = if number == 0 {
        let position = serial.checked_rem(ranges.count().min(PORTS_ROTATED))?;
        nth_port(ranges, position)?
    } else {
        number.into()
    };
    if !ranges.contains(port) {
        return None;
    }
    let part = v1::Resource { reservations: source.reservations().to_vec(), ..single_port(port).to_proto() };
    Some((u16::try_from(port).ok()?, Resource::from_proto(part).ok()?))
}

fn take_requests(left: &mut Resources, requests: &Requests) -> Result<Vec<v1::Resource>, Misfit> {
    let mut taken = Vec::new();
    for (name, amount) in requests.amounts() {
        let mut missing = Scalar::from_f64(amount);
        for mut part in candidates(left, name) {
            if missing.is_zero() || part.scalar().is_none() {
                continue;
            }
            let is_small_enough = part.shrink(missing);
            if is_small_enough {
                missing -= part.scalar().unwrap_or_default();
                left.remove(&part);
                taken.push(part.to_proto());
            }
        }
        if !missing.is_zero() {
            return Err(Misfit::Resource(name));
        }
    }
    Ok(taken)
}

impl Claim {
    /// Takes the fixed ports, then the preferred ones, and then any.
    fn add_ports(&mut self, left: &mut Resources, request: &Request<'_>) -> Result<(), Misfit> {
        let (any, fixed): (Vec<_>, Vec<_>) = request.spec.ports.iter().partition(|(_, port)| port.host == 0);
        for (name, port) in fixed {
            // One number can serve both protocols.
            if self.ports.values().any(|taken| *taken == port.host) {
                self.ports.insert(name.clone(), port.host);
            } else {
                self.add_port(left, name, port.host, request)?;
            }
        }
        let mut unassigned = Vec::new();
        for (name, _) in any {
            let preferred = request.preferred_ports.and_then(|ports| ports.get(name));
            if preferred.is_none_or(|number| self.add_port(left, name, *number, request).is_err()) {
                unassigned.push(name);
            }
        }
        unassigned.into_iter().try_for_each(|name| self.add_port(left, name, 0, request))
    }

    fn add_port(
        &mut self,
        left: &mut Resources,
        name: &str,
        number: u16,
        request: &Request<'_>,
    ) -> Result<(), Misfit> {
        let mut sources = candidates(left, "ports");
        if let Some(held) = request.held_ports.filter(|held| !held.is_empty()) {
            if held.contains(&number) && sources.iter().any(|source| select_port(source, number, 0).is_some())
            {
                return Err(Misfit::Held);
            }
            let mut others = left.clone();
            for port in held {
                for (_, part) in sources.iter().filter_map(|source| select_port(source, *port, 0)) {
                    others.remove(&part);
                }
            }
            sources = candidates(&others, "ports");
        }
        let selected = sources.iter().find_map(|source| select_port(source, number, request.serial));
        let Some((port, part)) = selected else {
            return Err(if number == 0 { Misfit::NoPort } else { Misfit::Port(number) });
        };
        left.remove(&part);
        self.shares.task.push(part.to_proto());
        self.ports.insert(name.to_owned(), port);
        Ok(())
    }

    fn add_volume(
        &mut self,
        left: &mut Resources,
        volume: &Volume,
        id: String,
        request: &Request<'_>,
    ) -> Result<(), Misfit> {
        let existing = left.iter().find(|resource| resource.persistence_id() == Some(&id)).cloned();
        let holds_data = request.used.is_some_and(|used| used.contains(&id));
        match (existing, &volume.source) {
            (Some(existing), source) => {
                left.remove(&existing);
                let mut attached = match source {
                    Source::Local { size, .. } if existing.scalar() < Some(megabytes(*size)) => {
                        self.add_growth(left, &existing, megabytes(*size))?
                    }
                    _ => existing.to_proto(),
                };
                attached.disk.get_or_insert_default().volume = Some(sandbox_mount(volume));
                self.shares.task.push(attached);
                Ok(())
            }
            (None, Source::Local { size, .. }) if !holds_data => {
                let mut disk = self.add_disk(left, megabytes(*size), request)?;
                let principal = request.principal.map(str::to_owned);
                disk.disk = Some(DiskInfo {
                    persistence: Some(disk_info::Persistence { id, principal }),
                    volume: Some(sandbox_mount(volume)),
                    source: None,
                });
                self.create.push(disk.clone());
                self.shares.task.push(disk);
                Ok(())
            }
            (None, _) => Err(Misfit::VolumeUnavailable { id, role: request.spec.role.clone() }),
        }
    }

    /// Takes the disk that a volume lacks, with the volume's own reservation. Returns the grown volume.
    fn add_growth(
        &mut self,
        left: &mut Resources,
        volume: &Resource,
        size: Scalar,
    ) -> Result<v1::Resource, Misfit> {
        let sized = |disk: &Resource, size: Scalar| v1::Resource {
            scalar: Some(v1::value::Scalar { value: size.as_f64() }),
            ..disk.to_proto()
        };
        let missing = size - volume.scalar().unwrap_or_default();
        let addition = v1::Resource { disk: None, ..sized(volume, missing) };
        let can_reserve =
            matches!(volume.reservations(), [it] if it.r#type() == reservation_info::Type::Dynamic);
        let suits = |disk: &Resource| {
            disk.reservations() == volume.reservations() || can_reserve && disk.is_unreserved()
        };
        let found =
            candidates(left, "disk").into_iter().find(|disk| suits(disk) && disk.scalar() >= Some(missing));
        let mut disk = found.ok_or(Misfit::Resource("disk"))?;
        disk.shrink(missing);
        left.remove(&disk);
        if disk.is_unreserved() {
            self.reserve.push(addition.clone());
        }
        self.grow.push(GrowVolume { volume: volume.to_proto(), addition });
        Ok(sized(volume, size))
    }

    /// Takes the disk for a new volume, and reserves it unless it is reserved.
    fn add_disk(
        &mut self,
        left: &mut Resources,
        size: Scalar,
        request: &Request<'_>,
    ) -> Result<v1::Resource, Misfit> {
        let large_enough = candidates(left, "disk").into_iter().find(|disk| disk.scalar() >= Some(size));
        let mut disk = large_enough.ok_or(Misfit::Resource("disk"))?;
        disk.shrink(size);
        left.remove(&disk);
        let mut disk = disk.to_proto();
        if disk.reservations.is_empty() {
            disk.reservations.push(ReservationInfo {
                r#type: Some(reservation_info::Type::Dynamic.into()),
                role: Some(request.spec.role.clone()),
                principal: request.principal.map(str::to_owned),
                labels: None,
            });
            self.reserve.push(disk.clone());
        }
        Ok(disk)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_counted_across_ranges() {
        let ranges = Ranges::from_iter([1..=2, 5..=5, 8..=9]);
        let ports: Vec<_> = (0..6).map(|position| nth_port(&ranges, position)).collect();
        assert_eq!(ports, [Some(1), Some(2), Some(5), Some(8), Some(9), None]);
    }
}
