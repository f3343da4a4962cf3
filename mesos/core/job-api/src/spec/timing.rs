//! The times that an update derives from a definition.

use std::time::Duration;

use super::Spec;

const SETTLING_TIME_MAX: Duration = Duration::from_secs(20);

/// A new version succeeds when its tasks have been healthy for this multiple of `healthy_for`, so that one which
/// crashes soon after its start does not. The extension ends at [`OBSERVATION_MAX`].
const OBSERVATION_FACTOR: u32 = 4;
const OBSERVATION_MAX: Duration = Duration::from_secs(10);

impl Spec {
    /// Returns how long the tasks of a new version must be healthy for it to succeed.
    pub fn observation_time(&self) -> Duration {
        let healthy_for = self.update.healthy_for.0;
        (healthy_for * OBSERVATION_FACTOR).min(OBSERVATION_MAX).max(healthy_for)
    }

    /// Returns how long a task that has been healthy can fail its checks before an update treats it as broken.
    pub fn settling_time(&self) -> Duration {
        SETTLING_TIME_MAX.min(self.update.timeout.0 / 4)
    }
}
