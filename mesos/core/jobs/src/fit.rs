//! Whether an instance fits on an agent, and which resources it takes there.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::resource::{DiskInfo, ReservationInfo, disk_info, reservation_info};
use mesos_api::v1::{self, Attribute, DomainInfo, Unavailability};
use mesos_resources::{Ranges, Resource, Resources, Scalar, Value};
use stout::Time;

use crate::launch::mount;
use crate::spec::{Spec, Volume};

pub(crate) const AGENT_LIMIT: &str = "max_per_agent is reached";

/// The number of free ports among which new tasks rotate.
const PORTS_ROTATED: u64 = 1000;

/// How long before its maintenance an agent is vacated.
const MAINTENANCE_LEAD: Duration = Duration::from_mins(10);

pub(crate) fn is_imminent(window: &Unavailability, now: Time) -> bool {
    let start = window.start.nanoseconds;
    start <= (now + MAINTENANCE_LEAD).as_nanos()
        && window.duration.is_none_or(|it| start.saturating_add(it.nanoseconds) > now.as_nanos())
}

/// An agent's attributes and available resources.
#[derive(Debug)]
pub(crate) struct Host {
    /// Names and values, including `hostname`, `region` and `zone`. A name can occur several times.
    attributes: Vec<(String, String)>,
    resources: Resources,
}

/// The resources of one task.
#[derive(Debug, Default)]
pub(crate) struct Claim {
    pub(crate) resources: Vec<v1::Resource>,
    pub(crate) ports: BTreeMap<String, u16>,
    /// The disk to reserve and the volumes to create before the launch.
    pub(crate) reserve: Vec<v1::Resource>,
    pub(crate) create: Vec<v1::Resource>,
}

/// What an instance asks of an agent.
pub(crate) struct Request<'a> {
    pub(crate) spec: &'a Spec,
    pub(crate) index: u32,
    /// Varies the port, so that a client with a stale endpoint is unlikely to reach another task.
    pub(crate) serial: u64,
    /// The volumes that already hold data.
    pub(crate) used: &'a BTreeSet<String>,
    pub(crate) principal: &'a Option<String>,
}

impl Host {
    pub(crate) fn new(
        hostname: &str,
        domain: Option<&DomainInfo>,
        own: &[Attribute],
        mut resources: Resources,
    ) -> Self {
        let mut attributes = vec![("hostname".to_owned(), hostname.to_owned())];
        if let Some(domain) = domain.and_then(|it| it.fault_domain.clone()) {
            attributes
                .extend([("region".to_owned(), domain.region.name), ("zone".to_owned(), domain.zone.name)]);
        }
        for Attribute { name, text, scalar, .. } in own {
            let value = text.as_ref().map(|it| it.value.clone()).or(scalar.map(|it| it.value.to_string()));
            attributes.extend(value.map(|value| (name.clone(), value)));
        }
        resources.unallocate();
        Self { attributes, resources }
    }

    /// Returns the value to spread over, or the name of the attribute that rules out the agent.
    pub(crate) fn group<'a>(&self, spec: &'a Spec) -> Result<&str, &'a str> {
        let values = |name: &'a str| self.attributes.iter().filter(move |it| it.0 == name).map(|it| &*it.1);
        let is_same = |one: &str, other: &str| {
            one == other || one.parse::<f64>().is_ok_and(|it| other.parse() == Ok(it))
        };
        if let Some((name, _)) = spec
            .placement
            .attributes
            .iter()
            .find(|(name, wanted)| !values(name).any(|it| is_same(it, wanted)))
        {
            return Err(name);
        }
        match spec.placement.spread.as_deref() {
            None | Some("agent") => Ok(""),
            Some(name) => values(name).next().ok_or(name),
        }
    }

    pub(crate) fn has_volume(&self, id: &str) -> bool {
        self.resources.iter().any(|it| it.persistence_id() == Some(id))
    }

    /// Removes the resources of one instance, or returns what is missing.
    pub(crate) fn claim(&mut self, request: &Request<'_>) -> Result<Claim, String> {
        let (mut left, mut claim) = (self.resources.clone(), Claim::default());
        for volume in request.spec.persistent_volumes() {
            claim.add_volume(&mut left, volume, request)?;
        }
        for (name, amount) in request.spec.resources.amounts() {
            claim.add_scalar(&mut left, name, Scalar::from_f64(amount))?;
        }
        let (any, fixed): (Vec<_>, Vec<_>) = request.spec.ports.iter().partition(|(_, number)| **number == 0);
        for (name, number) in fixed.into_iter().chain(any) {
            claim.add_port(&mut left, name, *number, request.serial)?;
        }
        self.resources = left;
        Ok(claim)
    }
}

/// Returns the divisible resources with a name, reserved ones first.
fn candidates(left: &Resources, name: &str) -> Vec<Resource> {
    let is_plain =
        |it: &&Resource| it.name().as_str() == name && it.disk().is_none() && it.provider_id().is_none();
    let mut found: Vec<_> = left.iter().filter(is_plain).cloned().collect();
    found.sort_by_key(Resource::is_unreserved);
    found
}

impl Claim {
    fn add_scalar(&mut self, left: &mut Resources, name: &str, mut missing: Scalar) -> Result<(), String> {
        for mut part in candidates(left, name) {
            if !missing.is_zero() && part.scalar().is_some() && part.shrink(missing) {
                missing -= part.scalar().unwrap_or_default();
                left.remove(&part);
                self.resources.push(part.to_proto());
            }
        }
        if missing.is_zero() { Ok(()) } else { Err(format!("not enough {name}")) }
    }

    fn add_port(&mut self, left: &mut Resources, name: &str, number: u16, serial: u64) -> Result<(), String> {
        let select = |source: &Resource| {
            let ranges = source.ranges()?;
            let port = if number == 0 {
                ranges.iter().nth(serial.checked_rem(ranges.count().min(PORTS_ROTATED))? as usize)?
            } else {
                number.into()
            };
            let part = Resource::new("ports", Value::Ranges(Ranges::from_iter([port..=port]).into()));
            let part = v1::Resource { reservations: source.reservations().to_vec(), ..part.to_proto() };
            u16::try_from(port).ok().filter(|_| ranges.contains(port)).zip(Resource::from_proto(part).ok())
        };
        let missing = || {
            if number == 0 { "no free port".to_owned() } else { format!("port {number} is not available") }
        };
        let (port, part) = candidates(left, "ports").iter().find_map(select).ok_or_else(missing)?;
        left.remove(&part);
        self.resources.push(part.to_proto());
        self.ports.insert(name.to_owned(), port);
        Ok(())
    }

    fn add_volume(
        &mut self,
        left: &mut Resources,
        volume: &Volume,
        request: &Request<'_>,
    ) -> Result<(), String> {
        let id = volume.persistence_id(&request.spec.name, request.index);
        if let Some(existing) = left.iter().find(|it| it.persistence_id() == Some(&id)).cloned() {
            if volume.size.is_some_and(|size| existing.scalar() < Some(Scalar::from_f64(size.0.into()))) {
                return Err(format!("volume '{id}' exists with a smaller size"));
            }
            left.remove(&existing);
            let mut attached = existing.to_proto();
            attached.disk.get_or_insert_default().volume = Some(mount(volume));
            self.resources.push(attached);
            return Ok(());
        }
        let size = volume
            .size
            .filter(|_| !request.used.contains(&id))
            .ok_or_else(|| format!("volume '{id}' is not available to role '{}'", request.spec.role))?;
        let size = Scalar::from_f64(size.0.into());
        let mut disk = candidates(left, "disk")
            .into_iter()
            .find(|it| it.scalar() >= Some(size))
            .ok_or("not enough disk")?;
        disk.shrink(size);
        left.remove(&disk);
        let (mut disk, principal) = (disk.to_proto(), request.principal.clone());
        if disk.reservations.is_empty() {
            let (r#type, role) =
                (Some(reservation_info::Type::Dynamic.into()), Some(request.spec.role.clone()));
            disk.reservations.push(ReservationInfo {
                r#type,
                role,
                principal: principal.clone(),
                labels: None,
            });
            self.reserve.push(disk.clone());
        }
        disk.disk = Some(DiskInfo {
            persistence: Some(disk_info::Persistence { id, principal }),
            volume: Some(mount(volume)),
            source: None,
        });
        self.create.push(disk.clone());
        self.resources.push(disk);
        Ok(())
    }
}

/// Counts the agents for each reason that prevents a placement.
#[derive(Debug, Default)]
pub(crate) struct Shortage(BTreeMap<String, usize>);

impl Shortage {
    pub(crate) fn add(&mut self, reason: String) {
        *self.0.entry(reason).or_default() += 1;
    }

    pub(crate) fn add_attribute(&mut self, name: &str) {
        self.add(format!("attribute '{name}' is missing or different"));
    }

    pub(crate) fn describe(&self) -> Option<String> {
        let reasons = self.0.iter().take(5).map(|(reason, count)| {
            format!("{reason} on {count} agent{}", if *count == 1 { "" } else { "s" })
        });
        reasons.reduce(|all, next| format!("{all}; {next}"))
    }
}
