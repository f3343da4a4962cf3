//! Whether one policy may replace another.

use std::collections::HashSet;

use crate::Policy;

/// Returns whether `offered` descends from `installed`, whose digest is given. Where an earlier release has left a gap
/// in the ancestors, a later revision that keeps all revocations passes.
pub(crate) fn may_replace(offered: &Policy, installed: &Policy, installed_digest: &str) -> bool {
    let mut same_revision =
        offered.ancestors.iter().filter(|it| it.revision == installed.revision).peekable();
    if same_revision.peek().is_some() {
        return same_revision.any(|ancestor| installed_digest.starts_with(&ancestor.digest));
    }
    let revoked: HashSet<_> = offered.revoked.iter().collect();
    offered == installed
        || offered.revision > installed.revision
            && installed.revoked.iter().all(|serial| revoked.contains(serial))
}
