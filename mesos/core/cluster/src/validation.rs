//! Validation of messages from schedulers, agents and operators.
//!
//! The errors that these functions return are meant to be shown to the sender.

pub mod agent;
pub(crate) mod agent_support;
pub mod call;
pub mod check;
pub mod command;
pub mod container;
mod csi_volume;
pub mod executor;
pub mod framework;
pub mod group;
pub mod id;
pub mod maintenance;
pub mod offer;
pub mod operation;
pub mod quota;
pub(crate) mod reservation_update;
pub mod resource;
pub mod task;
pub(crate) mod volume_use;

/// The result of a validation, with an error message on failure.
pub type ValidationResult = Result<(), String>;

/// Prefixes a validation error with context.
pub(crate) fn with_context(validated: ValidationResult, what: &str) -> ValidationResult {
    validated.map_err(|error| format!("{what}: {error}"))
}
