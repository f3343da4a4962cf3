//! Validation of request fields.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use libprocess_grpc::Status;
use mesos_api::csi::v1::{CapacityRange, VolumeCapability};

use crate::record::Capability;

/// The length limit for names and IDs.
const TEXT_MAX: usize = 128;

/// The length limit for paths.
const PATH_MAX: usize = 4096;

/// The limit on the combined size of a map's keys and values.
const MAP_MAX: usize = 4096;

/// Validates a required name or ID.
pub(crate) fn required<'a>(field: &str, value: &'a str) -> Result<&'a str, Status> {
    text(field, value, TEXT_MAX)
}

fn text<'a>(field: &str, value: &'a str, max: usize) -> Result<&'a str, Status> {
    let invalid = |what: String| Err(Status::invalid_argument(format!("'{field}' {what}")));
    match value {
        "" => invalid("is required".into()),
        _ if value.len() > max => {
            invalid(format!("is {} bytes long, exceeding the limit of {max}", value.len()))
        }
        _ if value.chars().any(|letter| letter.is_control()) => invalid("contains control characters".into()),
        _ => Ok(value),
    }
}

/// Validates a `volume_path`. It is only compared with the volume's recorded paths, and is never opened
/// unless it matches one.
pub(crate) fn volume_path<'a>(field: &str, value: &'a str) -> Result<&'a str, Status> {
    text(field, value, PATH_MAX)
}

/// Validates a required path, which must be absolute and contain no `..`.
pub(crate) fn path<'a>(field: &str, value: &'a str) -> Result<&'a Path, Status> {
    let path = Path::new(text(field, value, PATH_MAX)?);
    let plain = path.components().all(|part| matches!(part, Component::RootDir | Component::Normal(_)));
    if path.is_absolute() && plain && path.parent().is_some() {
        return Ok(path);
    }
    Err(Status::invalid_argument(format!("'{field}' must be an absolute path without '..'")))
}

/// Parses a required volume capability.
pub(crate) fn usage(capability: Option<&VolumeCapability>) -> Result<Capability, Status> {
    Capability::read(capability.ok_or_else(|| Status::invalid_argument("'volume_capability' is required"))?)
}

/// Parses a list of volume capabilities, which must not be empty.
pub(crate) fn usages(capabilities: &[VolumeCapability]) -> Result<Vec<Capability>, Status> {
    if capabilities.is_empty() {
        return Err(Status::invalid_argument("'volume_capabilities' is required"));
    }
    capabilities.iter().map(Capability::read).collect()
}

pub(crate) fn map(field: &str, value: &BTreeMap<String, String>) -> Result<(), Status> {
    let length: usize = value.iter().map(|(key, value)| key.len() + value.len()).sum();
    if length > MAP_MAX {
        let text = format!("'{field}' is {length} bytes long, exceeding the limit of {MAP_MAX}");
        return Err(Status::invalid_argument(text));
    }
    Ok(())
}

/// A capacity range in bytes. An unset end of the range is unlimited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Range {
    pub(crate) required: i64,
    pub(crate) limit: i64,
}

impl Range {
    pub(crate) fn read(range: Option<&CapacityRange>) -> Result<Self, Status> {
        let Some(range) = range else { return Ok(Self { required: 0, limit: i64::MAX }) };
        let invalid = |text: &str| Err(Status::invalid_argument(format!("'capacity_range' {text}")));
        match (range.required_bytes, range.limit_bytes) {
            (0, 0) => invalid("must set 'required_bytes' or 'limit_bytes'"),
            (required, limit) if required < 0 || limit < 0 => invalid("must not be negative"),
            (required, limit) if limit != 0 && required > limit => {
                invalid("has a 'limit_bytes' below its 'required_bytes'")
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
    fn paths_must_be_absolute_and_unambiguous() {
        for good in ["/a", "/var/lib/x y/target"] {
            assert!(path("p", good).is_ok(), "{good}");
        }
        for bad in ["", "/", "a/b", "/a/../etc", "..", "/a\0b"] {
            assert!(path("p", bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn capacity_range_must_be_set_and_satisfiable() {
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
