//! The retry policy for registries that are busy or failing.

use std::time::{Duration, SystemTime};

use reqwest::StatusCode;
use stout::Backoff;

const ATTEMPTS_MAX: u32 = 6;

/// The delays between attempts. A registry that asks for more than the maximum is not waited for.
const DELAYS: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_mins(1));

/// Returns the delay before the next attempt, or `None` if the response is final. `attempts` counts those made.
pub(super) fn delay(
    status: StatusCode,
    retry_after: Option<&str>,
    attempts: u32,
    now: SystemTime,
) -> Option<Duration> {
    if attempts >= ATTEMPTS_MAX || !matches!(status.as_u16(), 408 | 429 | 500 | 502..=504 | 506..) {
        return None;
    }
    let requested = retry_after.map(str::trim).and_then(|text| match text.parse() {
        Ok(seconds) => Some(Duration::from_secs(seconds)),
        Err(_) => httpdate::parse_http_date(text).ok()?.duration_since(now).ok(),
    });
    Some(requested.unwrap_or_default().max(DELAYS.nth(attempts))).filter(|delay| *delay <= DELAYS.max())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_follows_retry_after_and_backs_off() {
        for (status, retry_after, attempts, milliseconds) in [
            (503, None, 1, Some(250)),
            (502, Some("soon"), 3, Some(1000)),
            (500, None, 6, None),
            (429, Some("3"), 1, Some(3000)),
            (429, Some("0"), 2, Some(500)),
            (429, Some("Thu, 01 Jan 1970 00:00:07 GMT"), 1, Some(7000)),
            (429, Some("21600"), 1, None),
            (404, Some("1"), 1, None),
            (501, None, 1, None),
        ] {
            let found =
                delay(StatusCode::from_u16(status).unwrap(), retry_after, attempts, SystemTime::UNIX_EPOCH);
            assert_eq!(found, milliseconds.map(Duration::from_millis), "{status} {retry_after:?}");
        }
    }
}
