//! Isolators that connect containers to networks or monitor their use of the host network.

pub(super) mod cni;
pub(super) mod ports;
