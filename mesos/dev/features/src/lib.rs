//! Makes `cargo test --workspace` reuse what `cargo run` has compiled.
//!
//! Cargo compiles a crate and all its dependents again if its features differ. This package is a default member of
//! the workspace, and its manifest requests the features that the tests add. Nothing depends on it, so
//! `cargo install`, `--package mesos-cli` and users of the libraries do not get them.

#![forbid(unsafe_code)]

// Cargo would report these dependencies as unused.
use {digest as _, either as _, getrandom as _, libprocess as _, rand_core as _, tonic as _, zerocopy as _};
