//! Isolators that provide secrets to containers.

pub(super) mod environment;
pub(super) mod volume;
