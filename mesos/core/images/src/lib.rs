//! Container image names, manifests, layers and garbage collection policy.
//!
//! This crate does no I/O: it works on data that the caller has read, and never downloads, unpacks or removes
//! anything. The modules, in the order in which a pull uses them:
//!
//! | Module | Purpose |
//! |---|---|
//! | [`name`] | Parses image names and determines their registry |
//! | [`registries`] | Resolves a registry's mirrors, certificates and use of plain HTTP |
//! | [`credentials`] | Looks up registry credentials |
//! | [`manifest`] | Parses the manifest formats of registries and archives |
//! | [`platform`] | Selects the image for the host's platform |
//! | [`layers`] | Computes layer IDs, so that identical layers are stored once |
//! | [`runtime`] | Applies an image's default command and environment |
//! | [`gc`] | Decides which images to remove and why the others are kept |
//!
//! ```
//! use mesos_images::{ImageName, Source};
//!
//! let source: Source = "https://registry-1.docker.io".parse()?;
//! let name = ImageName::parse("busybox", &source)?;
//! assert_eq!(name.to_string(), "docker.io/library/busybox:latest");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

pub mod credentials;
pub mod digest;
mod fields;
pub mod gc;
mod inventory;
pub mod layers;
pub mod manifest;
pub mod name;
pub mod platform;
pub mod registries;
pub mod runtime;

pub use credentials::{Credentials, Login};
pub use digest::Digest;
pub use inventory::{ImageSummary, Prune, PruneReport};
pub use layers::{Layer, LayerId};
pub use name::{ImageName, InvalidName, Source};
pub use platform::Platform;
pub use registries::{Endpoint, Registries};
pub use runtime::RuntimeConfig;
