//! State machines for storage volumes and disk resources.
//!
//! A storage provider manages capacity and the volumes created from it. Frameworks see both as RAW disks: one
//! divisible storage pool per [profile](profiles), and one disk per volume. Operations convert RAW disks into
//! disks that a container can use, and back.
//!
//! - [`volume`] models the CSI lifecycle of a single volume.
//! - [`profiles`] maps disk profiles to volume capabilities and plugin parameters.
//! - [`disks`] converts a plugin's pools and volumes to resources, preserving those that frameworks have
//!   changed.
//! - [`conversion`] plans the plugin calls and the resource conversion for an operation.
//! - [`provider`] orders checkpoints, ownership claims, plugin calls and status updates.
//!
//! This crate performs no I/O and does not read the clock.

#![forbid(unsafe_code)]

pub mod conversion;
pub mod disks;
pub mod profiles;
pub mod provider;
pub mod volume;
