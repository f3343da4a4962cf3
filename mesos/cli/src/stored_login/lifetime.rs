//! How long a bearer token is valid.

use std::time::{Duration, SystemTime};

use mesos_daemon::security::oidc::unverified_claims;
use mesos_scheduler::Token;

/// The times in a token, by this machine's clock.
pub(crate) struct Lifetime {
    /// Zero once it has expired.
    pub(crate) left: Duration,
    /// The longest duration if the token does not say when it was issued.
    pub(crate) total: Duration,
}

impl Lifetime {
    /// Returns `None` if the token cannot be read, or is not a JWT that expires.
    pub(crate) fn of(token: &Token) -> Option<Self> {
        let header = token.authorization().ok()?;
        let claims = unverified_claims(header.to_str().ok()?.split_once(' ')?.1)?;
        let time = |name: &str| Duration::try_from_secs_f64(claims.get(name)?.as_f64()?).ok();
        let expires = time("exp")?;
        Some(Self {
            left: expires.saturating_sub(SystemTime::UNIX_EPOCH.elapsed().ok()?),
            total: time("iat").map_or(Duration::MAX, |issued| expires.saturating_sub(issued)),
        })
    }
}
