//! The negotiation of the API version.

use std::fmt;

use serde_json::Value;

use super::Cause;

/// The oldest version that supports one-shot container statistics (Docker 20.10).
const OLDEST: ApiVersion = ApiVersion(1, 41);

/// The last version that reports `NetworkSettings.IPAddress`, which frameworks read.
const PREFERRED: ApiVersion = ApiVersion(1, 51);

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ApiVersion(pub(super) u32, pub(super) u32);

impl ApiVersion {
    fn parse(text: &Value) -> Option<Self> {
        let (major, minor) = text.as_str()?.split_once('.')?;
        Some(Self(major.parse().ok()?, minor.parse().ok()?))
    }

    /// Returns the version that is nearest to the preferred one, among those in the response to `/version`.
    pub(super) fn negotiate(response: &Value) -> Result<Self, Cause> {
        let Some(newest) = Self::parse(&response["ApiVersion"]).filter(|newest| *newest >= OLDEST) else {
            let found = response["ApiVersion"].as_str().unwrap_or_default();
            return Err(Cause::transport(format!(
                "found API version '{found}', but Docker 20.10 or later is required"
            )));
        };
        Ok(PREFERRED.max(Self::parse(&response["MinAPIVersion"]).unwrap_or(OLDEST)).min(newest))
    }
}

impl fmt::Display for ApiVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}
