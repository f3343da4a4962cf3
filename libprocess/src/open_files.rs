//! Partitions the open file limit, so that remote peers cannot exhaust all file descriptors.

use crate::os::open_files_max;

/// Returns the share for incoming connections: half of the limit.
pub(crate) fn for_incoming() -> usize {
    open_files_max() / 2
}

/// Returns the share for outgoing connections: three eighths of the limit. Untrusted peers can trigger these
/// too. A node with many links needs almost as many outgoing connections as incoming ones.
#[cfg(feature = "remote")]
pub(crate) fn for_outgoing() -> usize {
    open_files_max() / 8 * 3
}
