//! Isolators that give containers a network, or watch over what they do with the machine's.

pub(super) mod cni;
pub(super) mod ports;
