//! Re-exports all of [`libprocess_stout`], which is the name under which this code is published.
//!
//! ```
//! assert_eq!("1GB".parse::<stout::Bytes>()? / 2, "512MB".parse()?);
//! # Ok::<(), stout::ParseBytesError>(())
//! ```

#![forbid(unsafe_code)]

pub use libprocess_stout::*;
