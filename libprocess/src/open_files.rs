//! Partitions the open file limit, so that remote peers cannot exhaust all file descriptors.

use nix::sys::resource::{Resource, getrlimit};

fn all() -> usize {
    let limit = getrlimit(Resource::RLIMIT_NOFILE).ok();
    limit.and_then(|(soft, _)| usize::try_from(soft).ok()).unwrap_or(usize::MAX)
}

/// Returns the share for incoming connections: half of the limit.
pub(crate) fn for_incoming() -> usize {
    all() / 2
}

/// Returns the share for outgoing connections: three eighths of the limit. Untrusted peers can trigger these
/// too. A node with many links needs almost as many outgoing connections as incoming ones.
#[cfg(feature = "remote")]
pub(crate) fn for_outgoing() -> usize {
    all() / 8 * 3
}
