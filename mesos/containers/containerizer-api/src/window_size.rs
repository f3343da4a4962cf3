//! Terminal sizes.

use mesos_api::v1::TtyInfo;
use serde::{Deserialize, Serialize};

/// The size of a terminal in characters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct WindowSize {
    /// The number of lines.
    pub rows: u16,
    /// The number of characters per line.
    pub columns: u16,
}

impl WindowSize {
    /// Returns the window size in `info`, with each dimension clamped to the maximum that a terminal
    /// supports.
    pub fn of(info: &TtyInfo) -> Option<Self> {
        let within = |value: u32| u16::try_from(value).unwrap_or(u16::MAX);
        let size = info.window_size.as_ref()?;
        Some(Self { rows: within(size.rows), columns: within(size.columns) })
    }
}
