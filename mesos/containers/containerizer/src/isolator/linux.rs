//! Isolators that take rights away from a container's processes.

pub(super) mod capabilities;
pub(super) mod nnp;
pub(super) mod seccomp;
