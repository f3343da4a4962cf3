//! Safe wrappers around the Linux kernel's process isolation features.
//!
//! [`cgroups`] (v1 and v2) limit and measure the resource usage of groups of processes. [`namespaces`] and
//! [`mounts`] control what a process can see, and [`capabilities`], [`limits`] and [`seccomp`] control what
//! it can do. This crate provides only the mechanisms and leaves container policy to its callers.
//!
//! ```no_run
//! use std::time::Duration;
//!
//! use mesos_linux::cgroups::{Cgroup, Hierarchies};
//!
//! let hierarchies = Hierarchies::mounted()?;
//! let freezer = hierarchies.find("freezer").expect("a freezer");
//! let cgroup = Cgroup::new(&freezer, "example");
//! cgroup.create()?;
//! cgroup.add(std::process::id())?;
//! assert_eq!(cgroup.processes()?, [std::process::id()]);
//! # Ok::<(), mesos_linux::KernelError>(())
//! ```

#![cfg(target_os = "linux")]

pub mod capabilities;
pub mod cgroups;
pub mod conntrack;
mod error;
pub mod limits;
pub mod links;
pub mod mounts;
pub mod namespaces;
mod netlink;
pub mod perf;
pub mod process;
pub mod program;
pub mod reaper;
pub mod seccomp;
pub mod trace;
pub mod trial;
pub mod user_namespace;
pub mod xfs;

pub use error::KernelError;
