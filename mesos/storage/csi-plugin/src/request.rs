//! What every request is checked for.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use libprocess_grpc::Status;
use mesos_api::csi::v1::{CapacityRange, VolumeCapability};

use crate::record::Usage;

/// The longest name or id.
const TEXT_MAX: usize = 128;

/// The longest path.
const PATH_MAX: usize = 4096;

/// The longest that the keys and values of a map may be together.
const MAP_MAX: usize = 4096;

/// A name or id that must be there.
pub(crate) fn required<'a>(field: &str, value: &'a str) -> Result<&'a str, Status> {
    text(field, value, TEXT_MAX)
}

fn text<'a>(field: &str, value: &'a str, max: usize) -> Result<&'a str, Status> {
    let wrong = |what: String| Err(Status::invalid_argument(format!("'{field}' {what}")));
    match value {
        "" => wrong("is missing".into()),
        _ if value.len() > max => wrong(format!("has {} bytes, and may have {max} at most", value.len())),
        _ if value.chars().any(|letter| letter.is_control()) => wrong("contains control characters".into()),
        _ => Ok(value),
    }
}

/// Where a volume is said to be: it is compared with where it is, and never opened if it is another.
pub(crate) fn place<'a>(field: &str, value: &'a str) -> Result<&'a str, Status> {
    text(field, value, PATH_MAX)
}

/// A path that must be there, and lead somewhere in one way only.
pub(crate) fn path<'a>(field: &str, value: &'a str) -> Result<&'a Path, Status> {
    let path = Path::new(text(field, value, PATH_MAX)?);
    let plain = path.components().all(|part| matches!(part, Component::RootDir | Component::Normal(_)));
    if path.is_absolute() && plain && path.parent().is_some() {
        return Ok(path);
    }
    Err(Status::invalid_argument(format!("'{field}' must be an absolute path without '..'")))
}

/// The one way in which a volume is to be used.
pub(crate) fn usage(capability: Option<&VolumeCapability>) -> Result<Usage, Status> {
    Usage::read(capability.ok_or_else(|| Status::invalid_argument("'volume_capability' is missing"))?)
}

/// The ways in which it is to be usable: at least one.
pub(crate) fn usages(capabilities: &[VolumeCapability]) -> Result<Vec<Usage>, Status> {
    if capabilities.is_empty() {
        return Err(Status::invalid_argument("'volume_capabilities' is missing"));
    }
    capabilities.iter().map(Usage::read).collect()
}

pub(crate) fn map(field: &str, value: &BTreeMap<String, String>) -> Result<(), Status> {
    let length: usize = value.iter().map(|(key, value)| key.len() + value.len()).sum();
    if length > MAP_MAX {
        let text = format!("'{field}' has {length} bytes, and may have {MAP_MAX} at most");
        return Err(Status::invalid_argument(text));
    }
    Ok(())
}

/// Bounds in bytes. Nothing is as good as no bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Range {
    pub(crate) required: i64,
    pub(crate) limit: i64,
}

impl Range {
    pub(crate) fn read(range: Option<&CapacityRange>) -> Result<Self, Status> {
        let Some(range) = range else { return Ok(Self { required: 0, limit: i64::MAX }) };
        let wrong = |text: &str| Err(Status::invalid_argument(format!("'capacity_range' {text}")));
        match (range.required_bytes, range.limit_bytes) {
            (0, 0) => wrong("has neither 'required_bytes' nor 'limit_bytes'"),
            (required, limit) if required < 0 || limit < 0 => wrong("is negative"),
            (required, limit) if limit != 0 && required > limit => {
                wrong("has a 'limit_bytes' below its 'required_bytes'")
            }
            (required, 0) => Ok(Self { required, limit: i64::MAX }),
            (required, limit) => Ok(Self { required, limit }),
        }
    }

    pub(crate) fn holds(self, size: i64) -> bool {
        (self.required..=self.limit).contains(&size)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_lead_to_one_place() {
        for good in ["/a", "/var/lib/x y/target"] {
            assert!(path("p", good).is_ok(), "{good}");
        }
        for bad in ["", "/", "a/b", "/a/../etc", "..", "/a\0b"] {
            assert!(path("p", bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn ranges_have_a_bound_that_can_be_kept() {
        let read = |required_bytes, limit_bytes| {
            let range = CapacityRange { required_bytes, limit_bytes };
            Range::read(Some(&range)).map_err(|status| status.message().to_owned())
        };
        assert_eq!(read(5, 0), Ok(Range { required: 5, limit: i64::MAX }));
        assert_eq!(read(0, 5), Ok(Range { required: 0, limit: 5 }));
        assert!(read(5, 5).unwrap().holds(5));
        for (required, limit) in [(0, 0), (-1, 0), (0, -1), (6, 5)] {
            assert!(read(required, limit).is_err(), "{required} {limit}");
        }
    }
}
