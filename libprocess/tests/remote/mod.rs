//! Messages between nodes, and links.

mod addresses;
#[cfg(feature = "serde")]
pub(crate) mod asks;
mod connections;
#[cfg(feature = "serde")]
mod duplex;
mod faults;
#[cfg(any(feature = "serde", feature = "tls"))]
pub(crate) mod relay;
mod replay;
#[cfg(feature = "serde")]
mod routers;
pub(crate) mod support;
