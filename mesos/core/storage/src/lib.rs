//! What becomes of volumes and disks.
//!
//! A storage provider has room, and volumes in it. Frameworks see both as RAW disks: a pool for each [profile](profiles)
//! that can be cut into pieces, and each volume as a disk of its own. Operations turn them into disks that a container can
//! use, and back.
//!
//! - [`volume`] knows the way of one volume to a container and back;
//! - [`profiles`] says what kinds of disks there are, and what they mean to a plugin;
//! - [`disks`] makes resources of what a plugin has, and keeps those that frameworks have changed;
//! - [`conversion`] says what an operation asks of the plugin, and what it makes of a resource;
//! - [`provider`] says what is written down, done and told, and in which order.
//!
//! Nothing here reads a clock, a disk or a socket.

#![forbid(unsafe_code)]

pub mod conversion;
pub mod disks;
pub mod profiles;
pub mod provider;
pub mod volume;
