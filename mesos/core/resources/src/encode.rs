//! Encodes resources directly to protobuf bytes, without building a message.
//!
//! The master constantly encodes every agent's resources into offers. A resource's amount changes often but
//! its metadata rarely does, so the encoded metadata is cached in its kind.

use mesos_api::{protobuf, v1};

use crate::value::{ranges_to_proto, set_to_proto};
use crate::{Resource, Scalar, Value, format};

/// Field numbers of `mesos.v1.Resource`.
const SCALAR: u32 = 3;
const RANGES: u32 = 4;
const SET: u32 = 5;
const ALLOCATION_INFO: u32 = 11;

/// The wire format of reservations; see [`format`](mod@format).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Form {
    /// The post-refinement format, with a list of reservations.
    Refined,
    /// The pre-refinement format, for peers that support only one reservation.
    PreRefinement,
}

impl Resource {
    /// Appends the resource's protobuf encoding, without its allocation role.
    ///
    /// Multiple reservations cannot be expressed in the [pre-refinement format](Form::PreRefinement), so they are
    /// always encoded as a list.
    pub fn encode(&self, form: Form, bytes: &mut Vec<u8>) {
        let known = match form {
            Form::Refined => &self.kind.encoded.refined,
            Form::PreRefinement => &self.kind.encoded.older,
        };
        bytes.extend_from_slice(known.get_or_init(|| self.encode_kind(form)));
        match &self.value {
            Value::Scalar(scalar) => protobuf::put(bytes, SCALAR, &v1::value::Scalar::from(*scalar)),
            Value::Ranges(ranges) => protobuf::put(bytes, RANGES, &ranges_to_proto(ranges)),
            Value::Set(items) => protobuf::put(bytes, SET, &set_to_proto(items)),
        }
    }

    /// Encodes everything except the amount and the allocation role.
    fn encode_kind(&self, form: Form) -> Box<[u8]> {
        let nothing = Resource { allocation: None, value: Value::Scalar(Scalar::ZERO), ..self.clone() };
        let mut proto = v1::Resource { scalar: None, ..nothing.to_proto() };
        if form == Form::PreRefinement {
            // A refined reservation is left unchanged.
            let _ = format::downgrade(&mut proto);
        }
        protobuf::encode(&proto).into()
    }
}

/// Appends the allocation role, which [`Resource::encode`] omits.
pub fn encode_allocation(role: &str, bytes: &mut Vec<u8>) {
    protobuf::put(bytes, ALLOCATION_INFO, &v1::resource::AllocationInfo { role: Some(role.to_owned()) });
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::properties::any_resources;

    proptest! {
        #[test]
        fn direct_encoding_matches_the_protobuf_message(resources in any_resources()) {
            for resource in resources.iter() {
                let mut bytes = Vec::new();
                resource.encode(Form::Refined, &mut bytes);
                prop_assert_eq!(protobuf::decode::<v1::Resource>(&bytes), Ok(resource.unallocated().to_proto()));

                encode_allocation("a/b", &mut bytes);
                let mut allocated = resource.clone();
                allocated.allocation = Some("a/b".into());
                prop_assert_eq!(protobuf::decode::<v1::Resource>(&bytes), Ok(allocated.to_proto()));

                let mut older = resource.unallocated().to_proto();
                let _ = format::downgrade(&mut older);
                let mut bytes = Vec::new();
                resource.encode(Form::PreRefinement, &mut bytes);
                prop_assert_eq!(protobuf::decode::<v1::Resource>(&bytes), Ok(older));
            }
        }
    }
}
