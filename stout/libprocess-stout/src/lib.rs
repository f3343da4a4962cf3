//! Utilities that complement `std`: byte sizes, durations, flags, interval sets, versions and crash-safe
//! files.
//!
//! - [`Bytes`] and [`duration`] parse and format values such as `32MB` and `1.5hrs`.
//! - [`Time`] is a timestamp that tests can control, and [`Backoff`] computes retry delays.
//! - [`interval`] stores sets of integers as ranges, and [`Version`] compares semantic versions.
//! - [`fs`] writes files atomically and durably, also on a full disk, and [`path`] has the naming rules of Unix
//!   and Windows.
//! - [`proc`] lists and signals processes, and [`lower_priority`] lowers a thread's scheduling priority.
//! - [`recordio`] frames a byte stream as length-prefixed records.
//! - [`mod@flags`] parses command-line flags declared as struct fields.
//! - [`WireMessage`] is the trait for messages sent between actors over the network.
//!
//! The default features are `fs`, for the modules `fs`, `path` and `proc`, and `flags`.
//!
//! ```
//! use libprocess_stout::{Bytes, duration, interval::IntervalSet};
//!
//! let memory: Bytes = "1GB".parse()?;
//! let timeout = duration::parse("1.5mins")?;
//! let ports: IntervalSet = "[31000-32000]".parse()?;
//! assert_eq!((memory / 2).to_string(), "512MB");
//! assert_eq!(duration::format(timeout), "90secs");
//! assert_eq!(ports.count(), 1001);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod backoff;
mod bytes;
#[cfg(all(windows, feature = "certificates"))]
pub mod certificates;
pub mod duration;
pub mod error;
#[cfg(feature = "flags")]
pub mod flags;
#[cfg(feature = "fs")]
pub mod fs;
#[cfg(feature = "host-check")]
#[doc(hidden)]
pub mod host_check;
pub mod interval;
#[cfg(feature = "fs")]
mod os;
#[cfg(feature = "fs")]
pub mod path;
mod priority;
#[cfg(all(target_os = "linux", feature = "fs"))]
pub mod proc;
pub mod recordio;
#[doc(hidden)]
pub mod testing;
mod time;
mod version;
mod wire;

pub use backoff::Backoff;
pub use bytes::{Bytes, ParseBytesError};
pub use priority::lower_priority;
pub use time::Time;
pub use version::{ParseVersionError, Version};
pub use wire::WireMessage;
