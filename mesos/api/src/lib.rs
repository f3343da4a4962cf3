//! Mesos wire types, their JSON encoding, and RecordIO framing.
//!
//! # One set of types for v0 and v1
//!
//! Mesos defines every message twice: unversioned ("v0"), such as `mesos.SlaveInfo`, and versioned, such as
//! `mesos.v1.AgentInfo`. Both have the same wire format, so they share one Rust type with the v1 name. The
//! codecs handle the differences: [`json`] writes `agent_id` and [`json::v0`] writes `slave_id`.
//!
//! | module | packages |
//! | --- | --- |
//! | [`v1`] | `mesos.v1` and its subpackages; also used for their v0 counterparts |
//! | [`v0`] | types that exist only in the package `mesos`: ACLs, module lists, URIs |
//! | [`internal`] | `mesos.internal`: messages between master, agents and drivers, the registry |
//! | [`internal::log`], [`internal::state`], [`internal::slave`] | the replicated log and other on-disk state |
//! | [`resource_provider`], [`csi::state`] | state that storage resource providers checkpoint |
//! | [`csi::v1`], [`csi::v0_2`], [`csi::v0_1`] | the Container Storage Interface |
//!
//! # Reading and writing
//!
//! ```
//! use mesos_api::v1::scheduler::Call;
//! use mesos_api::{json, protobuf};
//!
//! let call = Call { framework_id: Some("web".into()), ..Call::teardown() };
//! let text = json::to_string(&call);
//! assert_eq!(text, r#"{"framework_id":{"value":"web"},"type":"TEARDOWN"}"#);
//! assert_eq!(json::from_str(&text), Ok(call.clone()));
//! assert_eq!(protobuf::decode(&protobuf::encode(&call)), Ok(call));
//! ```
//!
//! Calls, events, responses and offer operations have a constructor for each type, such as `Call::kill(payload)`,
//! which sets both the type and its payload.
//!
//! Messages gain fields, and enums gain values, as features of later Mesos versions are added. Build other messages
//! with `..Default::default()`, and give a `match` on an enum a wildcard arm.
//!
//! Messages that processes exchange by name implement [`stout::WireMessage`]. Message streams are framed with
//! [`recordio`].

#![forbid(unsafe_code)]

mod budget;
mod condition;
mod disk;
pub mod footprint;
mod generated;
mod ids;
pub mod json;
pub mod media;
mod message;
pub mod oci;
mod path;
pub mod protobuf;
pub mod redact;
mod task;

pub use generated::docker;
pub use generated::mesos::{ext, internal, resource_provider, v0, v1};
pub use json::JsonError;
pub use media::ContentType;
pub use message::Message;
pub use protobuf::DecodeError;
pub use stout::recordio;

/// The Container Storage Interface: plugin messages, and the volume state that Mesos stores.
pub mod csi {
    pub use crate::generated::csi::{v0 as v0_2, v0_1, v1};
    pub use crate::generated::mesos::csi::state;
}

/// Returns the serialized `FileDescriptorSet` of all packages in this crate, including the v0 ones.
#[must_use]
pub fn descriptors() -> &'static [u8] {
    include_bytes!("../generated/descriptors.bin")
}

/// Returns the import path and the text of each `.proto` file of the v1 and extension APIs.
#[must_use]
pub fn proto_files() -> &'static [(&'static str, &'static str)] {
    &include!("../generated/proto_files.rs")
}

/// The header of the requests that an agent or an executor sends where a task tells it to: fetches, image pulls and
/// checks. A daemon admits such a request only with a credential, whatever its connection is.
pub const FOR_TASK_HEADER: &str = "mesos-for-task";
