//! Which volumes and snapshots there are, and the rules for new ones.

use std::collections::BTreeMap;

use libprocess_grpc::Status;
use mesos_api::csi::v1;
use uuid::Uuid;

use crate::options::Backing;
use crate::record::{Snapshot, Source, Usage, Volume};
use crate::request::{self, Range};

/// The size of a volume for which nobody asks for one: 1 GiB.
const SIZE: i64 = 1 << 30;

/// The smallest image, in bytes: a file system wants some room for itself.
const IMAGE_MIN: i64 = 1 << 20;

/// Which volumes and snapshots there are.
#[derive(Debug, Default)]
pub(crate) struct Catalog {
    pub(crate) volumes: BTreeMap<String, Volume>,
    pub(crate) snapshots: BTreeMap<String, Snapshot>,
    /// The last number that was given.
    pub(crate) serial: u64,
}

/// A volume that is asked for.
#[derive(Debug)]
pub(crate) struct Wanted {
    name: String,
    range: Range,
    usages: Vec<Usage>,
    parameters: BTreeMap<String, String>,
    backing: Option<Backing>,
    source: Option<Source>,
}

impl Wanted {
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

/// What the parameters say. There is only one that means something.
pub(crate) fn backing(parameters: &BTreeMap<String, String>) -> Result<Option<Backing>, Status> {
    request::map("parameters", parameters)?;
    let unknown = parameters.keys().find(|key| *key != "backing");
    if let Some(key) = unknown {
        return Err(Status::invalid_argument(format!(
            "'parameters' has '{key}', and may only have 'backing'"
        )));
    }
    let backing = parameters.get("backing").map(|text| text.parse());
    backing.transpose().map_err(|error| Status::invalid_argument(format!("'parameters.backing': {error}")))
}

/// The kind of volume that can be used in all these ways.
pub(crate) fn backing_for(
    usages: &[Usage],
    asked: Option<Backing>,
    default: Backing,
) -> Result<Backing, Status> {
    let fits = |backing| usages.iter().try_for_each(|usage| usage.fits(backing));
    match asked {
        Some(backing) => fits(backing).map(|()| backing).map_err(Status::invalid_argument),
        None if fits(default).is_ok() => Ok(default),
        // An image is good for everything.
        None => Ok(Backing::Image),
    }
}

impl Catalog {
    /// The volume, or that there is none.
    pub(crate) fn volume(&mut self, id: &str) -> Result<&mut Volume, Status> {
        request::required("volume_id", id)?;
        self.volumes.get_mut(id).ok_or_else(|| Status::not_found(format!("there is no volume '{id}'")))
    }

    /// How many bytes volumes and snapshots have together.
    pub(crate) fn used(&self) -> i64 {
        let volumes = self.volumes.values().map(|volume| volume.capacity);
        volumes.chain(self.snapshots.values().map(|snapshot| snapshot.size)).fold(0, i64::saturating_add)
    }

    pub(crate) fn next_serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    /// The volume of this name, if there is one, and it is what is wanted.
    pub(crate) fn existing(&self, wanted: &Wanted) -> Result<Option<&Volume>, Status> {
        let Some(volume) = self.volumes.values().find(|volume| volume.name == wanted.name) else {
            return Ok(None);
        };
        let differs = if !wanted.range.holds(volume.capacity) {
            format!("has {} bytes", volume.capacity)
        } else if volume.parameters != wanted.parameters {
            "was made with other parameters".to_owned()
        } else if volume.source != wanted.source {
            "has another source".to_owned()
        } else if let Some(reason) = wanted.usages.iter().find_map(|usage| usage.fits(volume.backing).err()) {
            format!("cannot be used so: {reason}")
        } else {
            return Ok(Some(volume));
        };
        Err(Status::already_exists(format!("the volume '{}' is there already, and {differs}", volume.name)))
    }

    /// What is to be made, with so many bytes left.
    pub(crate) fn plan(&mut self, wanted: Wanted, default: Backing, room: i64) -> Result<Volume, Status> {
        let source = match &wanted.source {
            None => None,
            Some(Source::Snapshot(id)) => match self.snapshots.get(id) {
                Some(snapshot) => Some((snapshot.backing, snapshot.size, snapshot.fs_type.clone())),
                None => return Err(Status::not_found(format!("there is no snapshot '{id}'"))),
            },
            Some(Source::Volume(id)) => match self.volumes.get(id) {
                Some(volume) => Some((volume.backing, volume.capacity, volume.fs_type.clone())),
                None => return Err(Status::not_found(format!("there is no volume '{id}' to copy"))),
            },
        };
        let asked = wanted.backing.or(source.as_ref().map(|(backing, _, _)| *backing));
        let backing = backing_for(&wanted.usages, asked, default)?;
        if source.as_ref().is_some_and(|(of_source, _, _)| *of_source != backing) {
            return Err(Status::invalid_argument("the source of the volume has another 'backing'"));
        }
        let least = source.as_ref().map_or(0, |(_, size, _)| *size);
        let capacity = match wanted.range.required {
            0 if source.is_some() => least,
            0 => SIZE.min(wanted.range.limit),
            required => required,
        };
        let range = |text| Err(Status::out_of_range(text));
        if capacity < least || !wanted.range.holds(capacity) {
            return range(format!("the source of the volume has {least} bytes, which do not fit"));
        }
        if backing == Backing::Image && capacity < IMAGE_MIN {
            return range(format!("an image has at least {IMAGE_MIN} bytes, and not {capacity}"));
        }
        if capacity > room {
            let text = format!("{capacity} bytes are asked for, and {room} are left");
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

/// A page of what is in the order of its serial numbers, and the token of the next one.
///
/// A token is the number of the last one on its page: it stays good when that one is deleted, and what is made
/// meanwhile comes on the last page.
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
            Status::aborted(format!("'starting_token' {token:?} is none: begin with the first page again"))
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
    fn pages_hold_all_once_whatever_is_deleted_meanwhile() {
        let get = |all: &[u64], max, token: &str| {
            page(all.iter().copied(), |it| *it, 9, max, token).map_err(|status| status.code())
        };
        assert_eq!(get(&[3, 1, 2, 5], 2, ""), Ok((vec![1, 2], "2".to_owned())));
        // 2 is deleted, 6 is made.
        assert_eq!(get(&[3, 1, 5, 6], 2, "2"), Ok((vec![3, 5], "5".to_owned())));
        assert_eq!(get(&[3, 1, 5, 6], 2, "5"), Ok((vec![6], String::new())));
        assert_eq!(get(&[1, 2], 0, ""), Ok((vec![1, 2], String::new())));
        assert_eq!(get(&[1, 2], 0, "page two"), Err(libprocess_grpc::Code::Aborted));
        assert_eq!(get(&[1, 2], 0, "10"), Err(libprocess_grpc::Code::Aborted));
        assert_eq!(get(&[1, 2], -1, ""), Err(libprocess_grpc::Code::InvalidArgument));
    }
}
