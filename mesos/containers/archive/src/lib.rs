//! Reads compressed files and tar archives, for the fetcher and for image layers.
//!
//! This crate only decodes. Its callers decide where each entry is written.
//!
//! ```
//! use mesos_archive::{Decompressor, TarReader};
//!
//! let empty_archive = [0; 1024];
//! let mut archive = TarReader::new(Decompressor::new(&empty_archive[..])?);
//! assert!(archive.next_entry()?.is_none());
//! # Ok::<(), std::io::Error>(())
//! ```

#![forbid(unsafe_code)]

mod compression;
mod header;
mod pax;
mod reader;
mod sparse;
#[cfg(test)]
mod tests;

pub use compression::Decompressor;
pub use reader::{CopyError, Entry, EntryKind, TarReader};

fn invalid(problem: impl Into<String>) -> std::io::Error {
    std::io::Error::new(std::io::ErrorKind::InvalidData, problem.into())
}
