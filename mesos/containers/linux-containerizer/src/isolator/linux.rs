//! Isolators that restrict the privileges of a container's processes.

pub(super) mod capabilities;
pub(super) mod devices;
pub(super) mod nnp;
pub(super) mod seccomp;
