//! Resource types and arithmetic.
//!
//! [`Resources`] is the central collection, used for an agent's total, a task's requirements and an offer's
//! contents. It is always canonical: equivalent resources are merged, empty ones are removed, and
//! reservations are in the post-refinement format. Scalars are fixed-point numbers with three decimal places,
//! so addition and subtraction accumulate no rounding error.
//!
//! - [`Resource`] is one entry of the collection. [`Value`], [`Scalar`] and [`Ranges`] are amounts.
//! - [`Quantities`] holds scalar amounts by name, for arithmetic that ignores reservations and allocations.
//! - [`Conversion`] describes the effect of an offer operation, and [`Resources::apply`] performs it.
//! - [`validate`] checks external input, [`format`](mod@format) converts between the two wire formats of
//!   reservations, and [`roles`] handles role names.
//!
//! ```
//! use mesos_resources::Resources;
//!
//! let agent = Resources::parse("cpus:4;mem:1024;ports:[31000-32000];disk(web):100", "*")?;
//! let task = Resources::parse("cpus:0.1;mem:32", "*")?;
//! assert!(agent.contains(&task));
//! let rest = &agent - &task;
//! assert_eq!(rest.cpus(), Some(3.9));
//! assert_eq!(rest + task, agent);
//! # Ok::<(), mesos_resources::ResourceError>(())
//! ```
#![forbid(unsafe_code)]

mod apply;
mod display;
pub mod encode;
mod error;
pub mod format;
mod kind;
mod limits;
mod name;
mod parse;
mod quantities;
mod reservation_update;
mod resize;
mod resource;
mod resources;
pub mod roles;
mod scalar;
pub mod validate;
mod value;

pub use apply::{
    Conversion, apply_checkpointed, consumed, conversions, is_operation_terminal, operation_provider_id,
};
pub use error::ResourceError;
pub use limits::ResourceLimits;
pub use name::Name;
pub use quantities::Quantities;
pub use reservation_update::reservation_update;
pub use resource::Resource;
pub use resources::Resources;
pub use scalar::Scalar;
pub use value::{Ranges, Value};

#[cfg(test)]
mod properties;
