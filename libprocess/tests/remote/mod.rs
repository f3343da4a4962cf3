//! Messages between nodes, and links.

mod addresses;
#[cfg(feature = "serde")]
pub(crate) mod asks;
mod connections;
mod faults;
mod replay;
mod support;
