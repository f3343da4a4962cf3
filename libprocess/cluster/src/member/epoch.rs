//! The epoch, which is the most significant part of a fencing token.

use std::sync::atomic::Ordering;

use crate::FencingToken;
use crate::shared::Shared;

impl Shared {
    /// Asks for an epoch that is greater than that of `token`.
    #[allow(dead_code)]
    pub(crate) fn raise_epoch_above(&self, token: FencingToken) {
        self.least_epoch.fetch_max(token.generation.saturating_add(1), Ordering::Relaxed);
        self.refresh.notify_one();
    }
}
