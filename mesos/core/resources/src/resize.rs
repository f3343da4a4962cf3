//! Growing and shrinking of persistent volumes.

use mesos_api::v1::offer::operation::{GrowVolume, ShrinkVolume};
use mesos_api::v1::resource::disk_info::source::Type as SourceType;

use crate::{Conversion, Resource, ResourceError, Resources, Scalar, Value};

impl Resources {
    /// Returns whether these resources have the persistent volume, with any size.
    pub fn has_volume(&self, volume: &Resource) -> bool {
        volume.is_persistent_volume() && self.iter().any(|other| other.same_kind(volume))
    }
}

fn with_size(disk: &Resource, size: Scalar) -> Resource {
    Resource { value: Value::Scalar(size), ..disk.clone() }
}

fn invalid<T>(text: impl Into<String>) -> Result<T, ResourceError> {
    Err(ResourceError::Operation(text.into()))
}

/// Returns the size of a volume that can be resized. `call` is the name of the operation's field.
fn resizable_size(volume: &Resource, call: &str) -> Result<Scalar, ResourceError> {
    let problem = match volume.scalar() {
        _ if volume.is_shared() => "is a shared persistent volume, which cannot be resized",
        _ if volume.provider_id().is_some() => "belongs to a resource provider and cannot be resized",
        _ if volume.disk_source() == Some(SourceType::Mount) => "is on a MOUNT disk, which cannot be resized",
        Some(size) if volume.is_persistent_volume() && !size.is_zero() => return Ok(size),
        _ => "is not a persistent volume",
    };
    invalid(format!("'{call}.volume' {problem}"))
}

pub(crate) fn grow(grow: &GrowVolume) -> Result<Conversion, ResourceError> {
    let volume = Resource::from_proto(grow.volume.clone())?;
    let size = resizable_size(&volume, "grow_volume")?;
    let addition = Resource::from_proto(grow.addition.clone())?;
    let Some(added) = addition.scalar().filter(|added| !added.is_zero()) else {
        return invalid("'grow_volume.addition' must be greater than zero");
    };
    let space = with_size(&volume.without_volume(), added);
    if !space.same_kind(&addition) {
        return invalid(format!(
            "'grow_volume.addition' must be free space with the volume's disk and reservations: expected \
             {space}, found {addition}"
        ));
    }
    let grown = with_size(&volume, size + added);
    Ok(Conversion::new([volume, addition].into_iter().collect(), grown.into()))
}

pub(crate) fn shrink(shrink: &ShrinkVolume) -> Result<Conversion, ResourceError> {
    let volume = Resource::from_proto(shrink.volume.clone())?;
    let size = resizable_size(&volume, "shrink_volume")?;
    let freed = Scalar::from_f64(shrink.subtract.value);
    if freed.is_zero() {
        return invalid("'shrink_volume.subtract' must be greater than zero");
    }
    if freed >= size {
        return invalid(format!("'shrink_volume.subtract' must be less than the volume's size of {size}"));
    }
    let converted = [with_size(&volume, size - freed), with_size(&volume.without_volume(), freed)];
    Ok(Conversion::new(volume.into(), converted.into_iter().collect()))
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::{self, value};

    use super::*;

    const SPACE: &str = r#"{"name":"disk","type":"SCALAR","scalar":{"value":10},
        "reservations":[{"type":"DYNAMIC","role":"r"}],"disk":{"source":{"type":"PATH","path":{"root":"/a"}}}}"#;

    fn disk(json: &str, size: f64) -> v1::Resource {
        v1::Resource {
            scalar: Some(value::Scalar { value: size }),
            ..mesos_api::json::from_str(json).unwrap()
        }
    }

    fn volume() -> String {
        SPACE.replace(r#""source""#, r#""persistence":{"id":"v"},"source""#)
    }

    fn shrink_by(volume: &str, amount: f64) -> Result<Conversion, ResourceError> {
        shrink(&ShrinkVolume { volume: disk(volume, 10.0), subtract: value::Scalar { value: amount } })
    }

    #[test]
    fn shrinking_reverses_growing() {
        let grown = grow(&GrowVolume { volume: disk(&volume(), 7.0), addition: disk(SPACE, 3.0) }).unwrap();
        assert_eq!(grown.converted.to_protos(), [disk(&volume(), 10.0)]);
        assert_eq!(shrink_by(&volume(), 3.0), Ok(Conversion::new(grown.converted, grown.consumed)));
    }

    #[test]
    fn addition_must_be_free_space_of_the_same_disk() {
        for (addition, size) in [
            (SPACE.to_owned(), 0.0),
            (SPACE.replace("/a", "/b"), 1.0),
            (SPACE.replace(r#""r""#, r#""s""#), 1.0),
            (volume(), 1.0),
        ] {
            let error = grow(&GrowVolume { volume: disk(&volume(), 7.0), addition: disk(&addition, size) });
            assert!(error.unwrap_err().to_string().starts_with("'grow_volume.addition' must"), "{addition}");
        }
    }

    #[test]
    fn shrinking_must_remove_a_part_of_the_volume() {
        for amount in [0.0, 0.0001, -1.0, 10.0, 11.0, f64::NAN, f64::INFINITY] {
            let error = shrink_by(&volume(), amount).unwrap_err().to_string();
            assert!(error.starts_with("'shrink_volume.subtract' must"), "{amount}: {error}");
        }
    }

    #[test]
    fn only_unshared_volumes_on_the_agents_divisible_disks_are_resized() {
        let with = |field: &str| volume().replacen('{', &format!("{{{field},"), 1);
        for (volume, expected) in [
            (SPACE.to_owned(), "not a persistent volume"),
            (with(r#""shared":{}"#), "shared"),
            (with(r#""provider_id":{"value":"p"}"#), "resource provider"),
            (volume().replace("PATH", "MOUNT"), "MOUNT"),
        ] {
            let grown = grow(&GrowVolume { volume: disk(&volume, 7.0), addition: disk(SPACE, 3.0) });
            for result in [grown, shrink_by(&volume, 1.0)] {
                assert!(result.unwrap_err().to_string().contains(expected), "{volume}");
            }
        }
    }
}
