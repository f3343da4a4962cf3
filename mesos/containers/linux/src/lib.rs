//! What a Linux kernel offers to keep processes apart, as safe calls.
//!
//! [`cgroups`] bound and measure what groups of processes use, in version 1 and 2; [`namespaces`] and [`mounts`]
//! decide what a process sees; [`capabilities`], [`limits`] and [`seccomp`] what it may do. What a container
//! *should* be is for others to say.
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
mod error;
pub mod limits;
pub mod mounts;
pub mod namespaces;
pub mod perf;
pub mod process;
pub mod program;
pub mod reaper;
pub mod seccomp;
pub mod trace;
pub mod xfs;

pub use error::KernelError;
