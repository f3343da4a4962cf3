//! The catalog of volumes and snapshots, and the validation of new ones.

use std::collections::BTreeMap;

use libprocess_grpc::Status;
use mesos_api::csi::v1;
use uuid::Uuid;

use crate::damage::Damage;
use crate::options::Backing;
use crate::record::{Capability, Snapshot, Source, Volume};
use crate::request::{self, Range};
use crate::store::Kind;

/// The default volume size: 1 GiB.
const SIZE: i64 = 1 << 30;

/// The minimum image size in bytes, which leaves space for file system metadata.
const IMAGE_MIN: i64 = 1 << 20;

/// The existing volumes and snapshots.
#[derive(Debug, Default)]
pub(crate) struct Catalog {
    pub(crate) volumes: BTreeMap<String, Volume>,
    pub(crate) snapshots: BTreeMap<String, Snapshot>,
    /// Those that exist, but whose records cannot be read, by kind and ID.
    pub(crate) damaged: BTreeMap<(Kind, String), Damage>,
    /// The last serial number assigned.
    pub(crate) serial: u64,
}

/// A validated `CreateVolume` request.
#[derive(Debug)]
pub(crate) struct VolumeRequest {
    name: String,
    range: Range,
    usages: Vec<Capability>,
    parameters: BTreeMap<String, String>,
    backing: Option<Backing>,
    source: Option<Source>,
}

impl VolumeRequest {
    pub(crate) fn read(request: v1::CreateVolumeRequest) -> Result<Self, Status> {
        request::required("name", &request.name)?;
        let usages = request::usages(&request.volume_capabilities)?;
        let backing = backing(&request.parameters)?;
        Ok(Self {
            range: Range::read(request.capacity_range.as_ref())?,
            source: Source::read(request.volume_content_source.as_ref())?,
            name: request.name,
            usages,
            parameters: request.parameters,
            backing,
        })
    }
}

/// Parses the parameters. `backing` is the only supported key.
pub(crate) fn backing(parameters: &BTreeMap<String, String>) -> Result<Option<Backing>, Status> {
    request::map("parameters", parameters)?;
    let unknown = parameters.keys().find(|key| *key != "backing");
    if let Some(key) = unknown {
        return Err(Status::invalid_argument(format!(
            "unknown key '{key}' in 'parameters': only 'backing' is supported"
        )));
    }
    let backing = parameters.get("backing").map(|text| text.parse());
    backing
        .transpose()
        .map_err(|error| Status::invalid_argument(format!("invalid 'parameters.backing': {error}")))
}

/// Selects a backing that supports all the requested capabilities.
pub(crate) fn backing_for(
    usages: &[Capability],
    asked: Option<Backing>,
    default: Backing,
) -> Result<Backing, Status> {
    let fits = |backing| usages.iter().try_for_each(|usage| usage.fits(backing));
    match asked {
        Some(backing) => fits(backing).map(|()| backing).map_err(Status::invalid_argument),
        None if fits(default).is_ok() => Ok(default),
        // An image supports every capability.
        None => Ok(Backing::Image),
    }
}

impl Catalog {
    /// Fails if a volume or snapshot is damaged. Call this before concluding that it does not exist.
    pub(crate) fn check(&self, kind: Kind, id: &str) -> Result<(), Status> {
        self.damaged.get(&(kind, id.to_owned())).map_or(Ok(()), |damage| Err(damage.status()))
    }

    /// Returns the volume, or `NOT_FOUND` or its damage.
    pub(crate) fn volume(&mut self, id: &str) -> Result<&mut Volume, Status> {
        self.check(Kind::Volumes, id)?;
        self.volumes.get_mut(id).ok_or_else(|| Status::not_found(format!("volume '{id}' not found")))
    }

    /// Returns the combined size of all volumes and snapshots, in bytes.
    pub(crate) fn used(&self) -> i64 {
        let volumes = self.volumes.values().map(|volume| volume.capacity);
        let snapshots = self.snapshots.values().map(|snapshot| snapshot.size);
        volumes
            .chain(snapshots)
            .chain(self.damaged.values().map(|damage| damage.size))
            .fold(0, i64::saturating_add)
    }

    pub(crate) fn next_serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// Returns the existing volume with the requested name, if any, or `ALREADY_EXISTS` if it is incompatible
    /// with the request.
    pub(crate) fn existing(&self, wanted: &VolumeRequest) -> Result<Option<&Volume>, Status> {
        let Some(volume) = self.volumes.values().find(|volume| volume.name == wanted.name) else {
            return Ok(None);
        };
        let differs = if !wanted.range.holds(volume.capacity) {
            format!("has a capacity of {} bytes", volume.capacity)
        } else if volume.parameters != wanted.parameters {
            "was created with different parameters".to_owned()
        } else if volume.source != wanted.source {
            "has a different content source".to_owned()
        } else if let Some(reason) = wanted.usages.iter().find_map(|usage| usage.fits(volume.backing).err()) {
            format!("does not support the requested capability: {reason}")
        } else {
            return Ok(Some(volume));
        };
        Err(Status::already_exists(format!("volume '{}' already exists and {differs}", volume.name)))
    }

    /// Plans a new volume, given the available capacity in bytes.
    pub(crate) fn plan(
        &mut self,
        wanted: VolumeRequest,
        default: Backing,
        available: i64,
    ) -> Result<Volume, Status> {
        let source = match &wanted.source {
            None => None,
            Some(Source::Snapshot(id)) => {
                match self.check(Kind::Snapshots, id).map(|()| self.snapshots.get(id))? {
                    Some(snapshot) => Some((snapshot.backing, snapshot.size, snapshot.fs_type.clone())),
                    None => return Err(Status::not_found(format!("snapshot '{id}' not found"))),
                }
            }
            Some(Source::Volume(id)) => match self.check(Kind::Volumes, id).map(|()| self.volumes.get(id))? {
                Some(volume) => Some((volume.backing, volume.capacity, volume.fs_type.clone())),
                None => return Err(Status::not_found(format!("source volume '{id}' not found"))),
            },
        };
        let asked = wanted.backing.or(source.as_ref().map(|(backing, _, _)| *backing));
        let backing = backing_for(&wanted.usages, asked, default)?;
        if source.as_ref().is_some_and(|(of_source, _, _)| *of_source != backing) {
            return Err(Status::invalid_argument("the content source has a different 'backing'"));
        }
        let least = source.as_ref().map_or(0, |(_, size, _)| *size);
        let capacity = match wanted.range.required {
            0 if source.is_some() => least,
            0 => SIZE.min(wanted.range.limit),
            required => required,
        };
        let range = |text| Err(Status::out_of_range(text));
        if capacity < least || !wanted.range.holds(capacity) {
            return range(format!(
                "the content source is {least} bytes, which does not fit the requested capacity range"
            ));
        }
        if backing == Backing::Image && capacity < IMAGE_MIN {
            return range(format!(
                "an image must be at least {IMAGE_MIN} bytes, but {capacity} were requested"
            ));
        }
        if capacity > available {
            let text = format!("insufficient capacity: {capacity} bytes requested, {available} available");
            return Err(Status::resource_exhausted(text));
        }
        Ok(Volume {
            id: Uuid::new_v4().to_string(),
            serial: self.next_serial(),
            name: wanted.name,
            capacity,
            backing,
            parameters: wanted.parameters,
            source: wanted.source,
            fs_type: source.and_then(|(_, _, fs_type)| fs_type),
            attached: None,
            staged: None,
            published: BTreeMap::new(),
        })
    }
}

/// Returns one page of items in serial number order, and the token for the next page.
///
/// The token is the serial number of the last item on the page. It remains valid if that item is deleted, and
/// items created during pagination appear on the last page.
pub(crate) fn page<T>(
    all: impl Iterator<Item = T>,
    serial: impl Fn(&T) -> u64,
    last_serial: u64,
    max_entries: i32,
    starting_token: &str,
) -> Result<(Vec<T>, String), Status> {
    let max = usize::try_from(max_entries)
        .map_err(|_| Status::invalid_argument(format!("'max_entries' is negative: {max_entries}")))?;
    let after = match starting_token {
        "" => 0,
        token => token.parse().ok().filter(|after| *after <= last_serial).ok_or_else(|| {
            Status::aborted(format!("invalid 'starting_token' {token:?}: restart from the first page"))
        })?,
    };
    let mut rest: Vec<T> = all.filter(|item| serial(item) > after).collect();
    rest.sort_by_key(&serial);
    let has_more = max != 0 && rest.len() > max;
    if has_more {
        rest.truncate(max);
    }
    let token = rest.last().filter(|_| has_more).map(|last| serial(last).to_string());
    Ok((rest, token.unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pagination_returns_each_item_once_despite_deletions() {
        let get = |all: &[u64], max, token: &str| {
            page(all.iter().copied(), |it| *it, 9, max, token).map_err(|status| status.code())
        };
        assert_eq!(get(&[3, 1, 2, 5], 2, ""), Ok((vec![1, 2], "2".to_owned())));
        // Item 2 is deleted and item 6 is created.
        assert_eq!(get(&[3, 1, 5, 6], 2, "2"), Ok((vec![3, 5], "5".to_owned())));
        assert_eq!(get(&[3, 1, 5, 6], 2, "5"), Ok((vec![6], String::new())));
        assert_eq!(get(&[1, 2], 0, ""), Ok((vec![1, 2], String::new())));
        assert_eq!(get(&[1, 2], 0, "page two"), Err(libprocess_grpc::Code::Aborted));
        assert_eq!(get(&[1, 2], 0, "10"), Err(libprocess_grpc::Code::Aborted));
        assert_eq!(get(&[1, 2], -1, ""), Err(libprocess_grpc::Code::InvalidArgument));
    }
}
