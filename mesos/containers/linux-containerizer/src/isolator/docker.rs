//! Isolators for Docker images and volume plugins. None of them requires the Docker daemon.

mod driver;
pub(super) mod runtime;
pub(super) mod seccomp;
mod user;
pub(super) mod volume;
