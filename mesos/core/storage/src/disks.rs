//! Conversion of a plugin's storage pools and volumes to disk resources.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::resource::disk_info::Source;
use mesos_api::v1::resource::disk_info::source::Type;
use mesos_api::v1::resource::{DiskInfo, ReservationInfo};
use mesos_api::v1::value::Scalar as ScalarProto;
use mesos_api::v1::{self, Label, Labels, ResourceProviderId};
use mesos_resources::{Resource, Resources, Scalar};

/// The maximum number of volumes per provider.
pub const VOLUMES_MAX: usize = 10_000;

/// The storage pools and volumes that a plugin currently reports.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Inventory {
    /// The available capacity in bytes, by profile. Profiles that were not queried are absent.
    pub pools: BTreeMap<String, u64>,
    /// The existing volumes, or `None` if the plugin does not list volumes or was not queried.
    pub volumes: Option<Vec<ReportedVolume>>,
    /// Whether an invalid response was discarded, in which case the plugin must be queried again.
    pub is_incomplete: bool,
}

/// A volume reported by a plugin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedVolume {
    /// The CSI volume ID.
    pub id: String,
    /// The capacity in bytes.
    pub bytes: u64,
    /// The CSI volume context.
    pub context: BTreeMap<String, String>,
}

/// The provider that owns a set of disks.
#[derive(Debug, Clone, PartialEq)]
pub struct Owner {
    /// The provider ID.
    pub id: ResourceProviderId,
    /// The default reservations of all its disks.
    pub reservations: Vec<ReservationInfo>,
}

/// Returns the CSI volume ID of a disk, or `None` for a storage pool.
#[must_use]
pub fn volume_id(disk: &Resource) -> Option<&str> {
    disk.disk()?.source.as_ref()?.id.as_deref()
}

/// Converts bytes to megabytes, rounding down to a thousandth so that capacity is never overstated.
#[must_use]
pub fn megabytes(bytes: u64) -> Scalar {
    let thousandths = (u128::from(bytes) * 1000) >> 20;
    Scalar::from_thousandths(i64::try_from(thousandths).unwrap_or(i64::MAX))
}

/// Converts megabytes to bytes.
#[must_use]
pub fn bytes(megabytes: Scalar) -> u64 {
    let thousandths = u128::from(megabytes.thousandths().unsigned_abs());
    u64::try_from((thousandths << 20) / 1000).unwrap_or(u64::MAX)
}

impl Owner {
    fn disk(&self, size: Scalar, source: Source) -> v1::Resource {
        v1::Resource {
            provider_id: Some(self.id.clone()),
            name: "disk".to_owned(),
            r#type: v1::value::Type::Scalar.into(),
            scalar: Some(ScalarProto { value: size.as_f64() }),
            reservations: self.reservations.clone(),
            disk: Some(DiskInfo { source: Some(source), ..DiskInfo::default() }),
            ..v1::Resource::default()
        }
    }

    /// Returns the RAW disk that represents a profile's storage pool.
    #[must_use]
    pub fn pool(&self, profile: &str, size: Scalar) -> v1::Resource {
        let source =
            Source { r#type: Type::Raw.into(), profile: Some(profile.to_owned()), ..Source::default() };
        self.disk(size, source)
    }

    /// Returns the RAW disk that represents an unused volume.
    #[must_use]
    pub fn volume(&self, volume: &ReportedVolume) -> v1::Resource {
        let source = Source {
            r#type: Type::Raw.into(),
            id: Some(volume.id.clone()),
            metadata: labels(&volume.context),
            ..Source::default()
        };
        self.disk(megabytes(volume.bytes), source)
    }

    /// Returns whether a disk is unchanged since the provider first offered it.
    fn is_unmodified(&self, resource: &Resource) -> bool {
        let raw = resource.disk_source() == Some(Type::Raw);
        raw && resource.reservations() == self.reservations.as_slice() && resource.persistence_id().is_none()
    }

    /// Returns the provider's new total resources, given its previous resources and the plugin's current
    /// report.
    ///
    /// Disks that frameworks have reserved or converted are kept even if the plugin does not report them,
    /// because they may contain data. All other disks follow the plugin's report.
    #[must_use]
    pub fn reconcile(&self, previous: &Resources, inventory: &Inventory) -> Resources {
        let mut total = Resources::new();
        let listed: BTreeSet<&str> =
            inventory.volumes.iter().flatten().map(|volume| volume.id.as_str()).collect();
        let mut seen = BTreeSet::new();
        let mut taken: BTreeMap<&str, Scalar> = BTreeMap::new();
        for resource in previous {
            let source = resource.disk().and_then(|disk| disk.source.as_ref());
            let (id, profile) = (
                source.and_then(|source| source.id.as_deref()),
                source.and_then(|source| source.profile.as_deref()),
            );
            let is_kept = match (id, profile) {
                (Some(id), _) => {
                    seen.insert(id);
                    !self.is_unmodified(resource) || inventory.volumes.is_none() || listed.contains(id)
                }
                (None, Some(profile)) if inventory.pools.contains_key(profile) => {
                    let is_kept = !self.is_unmodified(resource);
                    if is_kept {
                        *taken.entry(profile).or_default() += resource.scalar().unwrap_or_default();
                    }
                    is_kept
                }
                // The plugin was not queried about this pool.
                (None, _) => true,
            };
            if is_kept {
                total.insert(resource.clone());
            }
        }
        let pools = inventory.pools.iter().map(|(profile, bytes)| {
            // The plugin's available capacity includes the capacity that frameworks have reserved.
            let reserved = taken.get(profile.as_str()).copied().unwrap_or_default();
            self.pool(profile, megabytes(*bytes) - reserved)
        });
        let new = inventory.volumes.iter().flatten().filter(|volume| !seen.contains(volume.id.as_str()));
        let resources = pools.chain(new.map(|volume| self.volume(volume)));
        // Empty disks are dropped. The others are always valid, because their reservations were validated
        // earlier.
        total.extend(resources.filter_map(|resource| Resource::from_proto(resource).ok()));
        total
    }
}

/// Converts a volume context to labels for frameworks.
pub(crate) fn labels(context: &BTreeMap<String, String>) -> Option<Labels> {
    let label = |(key, value): (&String, &String)| Label { key: key.clone(), value: Some(value.clone()) };
    (!context.is_empty()).then(|| Labels { labels: context.iter().map(label).collect() })
}

#[cfg(test)]
mod tests {
    use super::*;

    const MB: u64 = 1 << 20;

    fn owner() -> Owner {
        Owner { id: ResourceProviderId { value: "p".into() }, reservations: Vec::new() }
    }

    fn inventory(pools: &[(&str, u64)], volumes: &[(&str, u64)]) -> Inventory {
        let volume = |(id, bytes): &(&str, u64)| ReportedVolume {
            id: (*id).to_owned(),
            bytes: *bytes,
            context: BTreeMap::new(),
        };
        let pools = pools.iter().map(|(profile, bytes)| ((*profile).to_owned(), *bytes)).collect();
        Inventory { pools, volumes: Some(volumes.iter().map(volume).collect()), is_incomplete: false }
    }

    fn sizes(resources: &Resources) -> Vec<(String, f64)> {
        let mut sizes: Vec<_> = resources
            .iter()
            .map(|resource| {
                let source = resource.disk().and_then(|disk| disk.source.clone()).unwrap_or_default();
                let reserved = if resource.is_reserved() { " reserved" } else { "" };
                let name = format!("{}{reserved}", source.id.or(source.profile).unwrap_or_default());
                (name, resource.scalar().unwrap_or_default().as_f64())
            })
            .collect();
        sizes.sort_by(|a, b| a.0.cmp(&b.0));
        sizes
    }

    fn reserve(resource: v1::Resource) -> Resource {
        let reservation = ReservationInfo { role: Some("r".into()), ..ReservationInfo::default() };
        let reservation = ReservationInfo {
            r#type: Some(v1::resource::reservation_info::Type::Dynamic.into()),
            ..reservation
        };
        Resource::from_proto(v1::Resource { reservations: vec![reservation], ..resource }).unwrap()
    }

    #[test]
    fn megabytes_never_overstate_capacity() {
        for bytes_there in [0, 1, 1048, 1049, MB, MB + 1, 123_456_789, u64::MAX >> 12] {
            let promised = bytes(megabytes(bytes_there));
            assert!(promised <= bytes_there && bytes_there - promised <= 1100, "{bytes_there} {promised}");
        }
        assert_eq!(bytes(megabytes(2048 * MB)), 2048 * MB);
    }

    #[test]
    fn pools_and_volumes_are_raw_disks() {
        let total = owner()
            .reconcile(&Resources::new(), &inventory(&[("a", 2048 * MB), ("b", 0)], &[("v", 512 * MB)]));
        assert_eq!(sizes(&total), [("a".to_owned(), 2048.0), ("v".to_owned(), 512.0)]);
        assert!(
            total.iter().all(|disk| disk.disk_source() == Some(Type::Raw) && disk.provider_id() == Some("p"))
        );
        // Reconciliation is idempotent.
        assert_eq!(owner().reconcile(&total, &inventory(&[("a", 2048 * MB)], &[("v", 512 * MB)])), total);
    }

    #[test]
    fn reserved_disks_survive_reconciliation() {
        let owner = owner();
        let mut previous =
            owner.reconcile(&Resources::new(), &inventory(&[("a", 100 * MB)], &[("v", MB), ("w", MB)]));
        let volume = ReportedVolume { id: "v".into(), bytes: MB, context: BTreeMap::new() };
        previous.remove(&Resource::from_proto(owner.volume(&volume)).unwrap());
        previous.insert(reserve(owner.volume(&volume)));
        previous.remove(&Resource::from_proto(owner.pool("a", Scalar::from_f64(30.0))).unwrap());
        previous.insert(reserve(owner.pool("a", Scalar::from_f64(30.0))));
        // The plugin has lost both volumes, and reports a new volume and less capacity.
        let total = owner.reconcile(&previous, &inventory(&[("a", 80 * MB)], &[("x", MB)]));
        let expected = [("a", 50.0), ("a reserved", 30.0), ("v reserved", 1.0), ("x", 1.0)];
        assert_eq!(sizes(&total), expected.map(|(name, size)| (name.to_owned(), size)));
        // The available capacity is less than the reserved amount.
        let total = owner.reconcile(&previous, &inventory(&[("a", 10 * MB)], &[]));
        assert_eq!(sizes(&total), [("a reserved".to_owned(), 30.0), ("v reserved".to_owned(), 1.0)]);
    }

    #[test]
    fn unqueried_pools_and_volumes_are_kept() {
        let owner = owner();
        let previous = owner.reconcile(&Resources::new(), &inventory(&[("a", 100 * MB)], &[("v", MB)]));
        let only_b = Inventory { pools: [("b".to_owned(), MB)].into(), ..Inventory::default() };
        let expected = [("a", 100.0), ("b", 1.0), ("v", 1.0)].map(|(name, size)| (name.to_owned(), size));
        assert_eq!(sizes(&owner.reconcile(&previous, &only_b)), expected);
    }
}
