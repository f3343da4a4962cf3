//! Workspace-wide checks, run by `cargo test --workspace`: dependencies respect the layers, each third-party
//! crate has a note, each workspace crate is listed in `ARCHITECTURE.md`, and duplicated information is
//! consistent.
//!
//! To regenerate the generated documentation pages, run `MESOS_UPDATE_PAGES=1 cargo test -p mesos-xtask`.

#![forbid(unsafe_code)]

#[cfg(test)]
mod book;
#[cfg(test)]
mod build_graph;
pub mod features;
pub mod layers;
#[cfg(test)]
mod monitoring;
pub mod pages;
pub mod readme;
#[cfg(test)]
mod releases;
#[cfg(test)]
mod systems;
#[cfg(test)]
mod threads;
pub mod workspace;
