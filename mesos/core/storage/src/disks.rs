//! Conversion of a plugin's storage pools and volumes to disk resources.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::StorageVolume;
use mesos_api::v1::resource::disk_info::Source;
use mesos_api::v1::resource::disk_info::source::Type;
use mesos_api::v1::resource::{DiskInfo, ReservationInfo};
use mesos_api::v1::value::Scalar as ScalarProto;
use mesos_api::v1::{self, Label, Labels, ResourceProviderId};
use mesos_resources::{Resource, Resources, Scalar};

/// The maximum number of volumes per provider.
pub const VOLUMES_MAX: usize = 10_000;

/// The size at which a volume is offered if the plugin does not know its size.
const UNKNOWN_SIZE_BYTES: u64 = 1 << 20;

/// The storage pools and volumes that a plugin currently reports.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Inventory {
    /// The available capacity in bytes, by profile. Profiles that were not queried are absent.
    pub pools: BTreeMap<String, u64>,
    /// The existing volumes that the provider may offer, or `None` if they were not listed.
    pub volumes: Option<Vec<ReportedVolume>>,
}

/// A volume reported by a plugin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReportedVolume {
    /// The CSI volume ID.
    pub id: String,
    /// The capacity in bytes, or 0 if it is unknown.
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

/// Returns the profile of a disk or storage pool.
#[must_use]
pub fn profile(disk: &Resource) -> Option<&str> {
    disk.disk()?.source.as_ref()?.profile.as_deref()
}

/// Returns the size of a disk in bytes.
#[must_use]
pub fn size(disk: &Resource) -> u64 {
    bytes(disk.scalar().unwrap_or_default())
}

/// Describes a volume for the storage API, without its users and errors.
#[must_use]
pub fn describe(disk: &Resource) -> StorageVolume {
    let principal = match disk.disk().and_then(|disk| disk.persistence.as_ref()) {
        Some(persistence) => persistence.principal.clone(),
        None => disk.reservations().last().and_then(|reservation| reservation.principal.clone()),
    };
    StorageVolume {
        name: disk.volume_name().map(str::to_owned),
        id: volume_id(disk).map(str::to_owned),
        r#type: disk.disk_source().map(Into::into),
        profile: profile(disk).map(str::to_owned),
        role: disk.reservation_role().map(str::to_owned),
        bytes: Some(size(disk)),
        principal,
        ..StorageVolume::default()
    }
}

/// Returns the volume context that a disk carries as its metadata.
pub(crate) fn context(source: &Source) -> BTreeMap<String, String> {
    let labels = source.metadata.iter().flat_map(|metadata| &metadata.labels);
    labels.map(|label| (label.key.clone(), label.value.clone().unwrap_or_default())).collect()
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
        let size = Some(megabytes(volume.bytes)).filter(|size| !size.is_zero());
        self.disk(size.unwrap_or_else(|| megabytes(UNKNOWN_SIZE_BYTES)), source)
    }

    /// Returns whether a disk is unchanged since the provider first offered it.
    pub(crate) fn is_unmodified(&self, resource: &Resource) -> bool {
        let raw = resource.disk_source() == Some(Type::Raw);
        raw && resource.reservations() == self.reservations.as_slice() && resource.persistence_id().is_none()
    }

    /// Returns the provider's new total resources, given its previous resources and the plugin's current
    /// report.
    ///
    /// Disks that frameworks have reserved or converted are kept even if the plugin does not report them,
    /// because they may contain data. So are the `pinned` disks, which pending work needs. All other disks
    /// follow the plugin's report.
    #[must_use]
    pub fn reconcile(&self, previous: &Resources, inventory: &Inventory, pinned: &Resources) -> Resources {
        let mut listed: BTreeMap<&str, &ReportedVolume> =
            inventory.volumes.iter().flatten().map(|volume| (volume.id.as_str(), volume)).collect();
        let pinned_ids: BTreeSet<&str> = pinned.iter().filter_map(volume_id).collect();
        let mut reserved: BTreeMap<&str, Scalar> = BTreeMap::new();
        let mut kept = Vec::new();
        for resource in previous {
            let is_kept = match (volume_id(resource), profile(resource)) {
                (Some(id), _) => {
                    let is_fixed = !self.is_unmodified(resource)
                        || inventory.volumes.is_none()
                        || pinned_ids.contains(id);
                    let is_kept =
                        is_fixed || listed.get(id).is_some_and(|volume| is_current(resource, volume));
                    if is_kept {
                        listed.remove(id);
                    }
                    is_kept
                }
                (None, Some(profile)) if inventory.pools.contains_key(profile) => {
                    let is_kept = !self.is_unmodified(resource);
                    if is_kept {
                        *reserved.entry(profile).or_default() += resource.scalar().unwrap_or_default();
                    }
                    is_kept
                }
                // The plugin was not queried about this pool.
                (None, _) => true,
            };
            if is_kept {
                kept.push(resource.clone());
            }
        }
        let pools = inventory.pools.iter().map(|(name, bytes)| {
            // The plugin's available capacity includes the capacity that frameworks have reserved.
            let available = megabytes(*bytes) - reserved.get(name.as_str()).copied().unwrap_or_default();
            self.pool(name, available.max(self.unreserved_capacity(pinned, name)))
        });
        let new = pools.chain(listed.into_values().map(|volume| self.volume(volume)));
        // Empty disks are dropped. The others are always valid, because their reservations were validated
        // earlier.
        kept.into_iter().chain(new.filter_map(|resource| Resource::from_proto(resource).ok())).collect()
    }

    /// Returns the part of a profile's pool that has only the default reservations.
    pub(crate) fn unreserved_capacity(&self, resources: &Resources, name: &str) -> Scalar {
        let is_pool = |disk: &&Resource| {
            volume_id(disk).is_none() && profile(disk) == Some(name) && self.is_unmodified(disk)
        };
        resources.iter().find(is_pool).and_then(Resource::scalar).unwrap_or_default()
    }
}

/// Returns whether a RAW disk still matches its volume.
fn is_current(disk: &Resource, volume: &ReportedVolume) -> bool {
    let source = disk.disk().and_then(|disk| disk.source.as_ref());
    (volume.bytes == 0 || disk.scalar() == Some(megabytes(volume.bytes)))
        && source.is_some_and(|source| source.metadata == labels(&volume.context))
}

/// Converts a volume context to labels for frameworks.
pub(crate) fn labels(context: &BTreeMap<String, String>) -> Option<Labels> {
    let label = |(key, value): (&String, &String)| Label { key: key.clone(), value: Some(value.clone()) };
    (!context.is_empty()).then(|| Labels { labels: context.iter().map(label).collect() })
}

/// Validates a name that becomes a directory name.
///
/// # Errors
///
/// Returns a message that names `field` and the rule.
pub fn check_name(field: &str, name: &str, bytes_max: usize) -> Result<(), String> {
    let is_valid = name.len() <= bytes_max
        && name.starts_with(|first: char| first.is_ascii_alphanumeric())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || "._-".contains(letter));
    is_valid.then_some(()).ok_or_else(|| {
        format!(
            "'{field}' must be 1 to {bytes_max} letters, digits, periods, hyphens or underscores, starting \
             with a letter or digit"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const MB: u64 = 1 << 20;

    fn owner() -> Owner {
        Owner { id: ResourceProviderId { value: "p".into() }, reservations: Vec::new() }
    }

    fn reconcile(previous: &Resources, inventory: &Inventory) -> Resources {
        owner().reconcile(previous, inventory, &Resources::new())
    }

    fn inventory(pools: &[(&str, u64)], volumes: &[(&str, u64)]) -> Inventory {
        let volume = |(id, bytes): &(&str, u64)| ReportedVolume {
            id: (*id).to_owned(),
            bytes: *bytes,
            context: BTreeMap::new(),
        };
        let pools = pools.iter().map(|(profile, bytes)| ((*profile).to_owned(), *bytes)).collect();
        Inventory { pools, volumes: Some(volumes.iter().map(volume).collect()) }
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
        let total =
            reconcile(&Resources::new(), &inventory(&[("a", 2048 * MB), ("b", 0)], &[("v", 512 * MB)]));
        assert_eq!(sizes(&total), [("a".to_owned(), 2048.0), ("v".to_owned(), 512.0)]);
        assert!(
            total.iter().all(|disk| disk.disk_source() == Some(Type::Raw) && disk.provider_id() == Some("p"))
        );
        // Reconciliation is idempotent.
        assert_eq!(reconcile(&total, &inventory(&[("a", 2048 * MB)], &[("v", 512 * MB)])), total);
    }

    #[test]
    fn reserved_disks_survive_reconciliation() {
        let owner = owner();
        let mut previous =
            reconcile(&Resources::new(), &inventory(&[("a", 100 * MB)], &[("v", MB), ("w", MB)]));
        let volume = ReportedVolume { id: "v".into(), bytes: MB, context: BTreeMap::new() };
        previous.remove(&Resource::from_proto(owner.volume(&volume)).unwrap());
        previous.insert(reserve(owner.volume(&volume)));
        previous.remove(&Resource::from_proto(owner.pool("a", Scalar::from_f64(30.0))).unwrap());
        previous.insert(reserve(owner.pool("a", Scalar::from_f64(30.0))));
        // The plugin has lost both volumes, and reports a new volume and less capacity.
        let total = reconcile(&previous, &inventory(&[("a", 80 * MB)], &[("x", MB)]));
        let expected = [("a", 50.0), ("a reserved", 30.0), ("v reserved", 1.0), ("x", 1.0)];
        assert_eq!(sizes(&total), expected.map(|(name, size)| (name.to_owned(), size)));
        // The available capacity is less than the reserved amount.
        let total = reconcile(&previous, &inventory(&[("a", 10 * MB)], &[]));
        assert_eq!(sizes(&total), [("a reserved".to_owned(), 30.0), ("v reserved".to_owned(), 1.0)]);
    }

    #[test]
    fn unqueried_pools_and_volumes_are_kept() {
        let previous = reconcile(&Resources::new(), &inventory(&[("a", 100 * MB)], &[("v", MB)]));
        let only_b = Inventory { pools: [("b".to_owned(), MB)].into(), ..Inventory::default() };
        let expected = [("a", 100.0), ("b", 1.0), ("v", 1.0)].map(|(name, size)| (name.to_owned(), size));
        assert_eq!(sizes(&reconcile(&previous, &only_b)), expected);
    }

    #[test]
    fn idle_volume_follows_its_reported_size_unless_that_is_unknown() {
        let mut total = Resources::new();
        for (reported, offered) in [(0, 1.0), (5 * MB, 5.0), (0, 5.0), (8 * MB, 8.0)] {
            total = reconcile(&total, &inventory(&[], &[("v", reported)]));
            assert_eq!(sizes(&total), [("v".to_owned(), offered)]);
        }
    }

    #[test]
    fn pinned_disks_survive_reconciliation() {
        let pinned = reconcile(&Resources::new(), &inventory(&[("a", 30 * MB)], &[("v", MB)]));
        assert_eq!(owner().reconcile(&pinned, &inventory(&[("a", 10 * MB)], &[]), &pinned), pinned);
    }
}
