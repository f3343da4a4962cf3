//! HTTP and HTTPS downloads.

use std::error::Error;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::Duration;

use libprocess::http::{Client, ClientError, ClientResponse, HeaderMap, Method};
use percent_encoding::{AsciiSet, CONTROLS, percent_encode};
use tokio::fs::File;
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, timeout};

use crate::FetchError;
use crate::item::Item;
use crate::redirect;

const REDIRECTS_MAX: usize = 10;

/// Characters to percent-encode in a request, in addition to all non-ASCII bytes. Excludes `%` to avoid
/// double encoding.
const ENCODED: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'<').add(b'>').add(b'`');

/// Downloads a URL to a new file. Follows up to ten redirects and requires a final status of 200.
pub(crate) async fn download(
    item: &Item,
    client: &Client,
    url: &str,
    path: &Path,
    stall_timeout: Duration,
) -> Result<(), FetchError> {
    let transfer = Transfer { item, path, stall_timeout };
    let response = transfer.request(client, url).await?;
    transfer.receive(response).await
}

fn encoded(url: &[u8]) -> String {
    percent_encode(url, ENCODED).to_string()
}

struct Transfer<'a> {
    item: &'a Item,
    path: &'a Path,
    stall_timeout: Duration,
}

impl Transfer<'_> {
    /// Sends the request, follows redirects and returns the final response.
    async fn request(&self, client: &Client, url: &str) -> Result<ClientResponse, FetchError> {
        let mut url = encoded(url.split('#').next().unwrap_or(url).as_bytes());
        for _ in 0..=REDIRECTS_MAX {
            let request = client.request(Method::GET, &url, HeaderMap::new(), "");
            let response = timeout(self.stall_timeout, request)
                .await
                .map_err(|_| self.stalled())?
                .map_err(|error| self.failed(&error))?;
            let code = response.status.as_u16();
            match (code, response.headers.get("location").map(|location| encoded(location.as_bytes()))) {
                (200, _) => return Ok(response),
                (301 | 302 | 303 | 307 | 308, Some(location)) => {
                    url = redirect::resolve(&url, &location).ok_or_else(|| {
                        self.problem(format!(
                            "the server redirected to '{location}', which is not an HTTP URL"
                        ))
                    })?;
                }
                _ => return Err(FetchError::Status { uri: self.item.uri.clone(), code }),
            }
        }
        Err(self.problem(format!("the server redirected more than {REDIRECTS_MAX} times")))
    }

    async fn receive(&self, mut response: ClientResponse) -> Result<(), FetchError> {
        let mut options = std::fs::OpenOptions::new();
        options.write(true).create_new(true).mode(0o644);
        let options = tokio::fs::OpenOptions::from(options);
        let mut file = options.open(self.path).await.map_err(|cause| self.write_error(cause))?;
        let mut rate = RateMonitor::new(self.stall_timeout, Instant::now());
        loop {
            let chunk = timeout(self.stall_timeout, response.chunk()).await.map_err(|_| self.stalled())?;
            let Some(chunk) = chunk else { return self.finish(file).await };
            let chunk = chunk.map_err(|error| self.failed(&error))?;
            if rate.is_too_slow(chunk.len(), Instant::now()) {
                return Err(self.stalled());
            }
            file.write_all(&chunk).await.map_err(|cause| self.write_error(cause))?;
        }
    }

    async fn finish(&self, mut file: File) -> Result<(), FetchError> {
        file.flush().await.map_err(|cause| self.write_error(cause))
    }

    fn stalled(&self) -> FetchError {
        FetchError::Stalled { uri: self.item.uri.clone(), timeout: self.stall_timeout }
    }

    fn problem(&self, cause: String) -> FetchError {
        FetchError::Download { uri: self.item.uri.clone(), cause }
    }

    /// Joins the whole error chain into one line, since the root cause is usually the useful part.
    fn failed(&self, error: &ClientError) -> FetchError {
        let mut text = error.to_string();
        let mut source = error.source();
        while let Some(cause) = source {
            let cause_text = cause.to_string();
            if !text.contains(&cause_text) {
                text.push_str(": ");
                text.push_str(&cause_text);
            }
            source = cause.source();
        }
        self.problem(text)
    }

    fn write_error(&self, cause: std::io::Error) -> FetchError {
        FetchError::Write { uri: self.item.uri.clone(), path: self.path.to_owned(), cause }
    }
}

/// Detects a server that sends just enough data to avoid the stall timeout.
struct RateMonitor {
    window: Duration,
    since: Instant,
    bytes: u64,
}

impl RateMonitor {
    fn new(window: Duration, since: Instant) -> Self {
        Self { window, since, bytes: 0 }
    }

    /// Records received bytes. Returns `true` if a whole window has elapsed at less than one byte per second.
    fn is_too_slow(&mut self, bytes: usize, now: Instant) -> bool {
        self.bytes = self.bytes.saturating_add(bytes as u64);
        let passed = now - self.since;
        if passed < self.window {
            return false;
        }
        let slow = self.bytes < passed.as_secs();
        *self = Self::new(self.window, now);
        slow
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn less_than_a_byte_a_second_over_a_whole_window_is_too_slow() {
        let start = Instant::now();
        let mut rate = RateMonitor::new(Duration::from_secs(10), start);
        let arrivals = [(1, 9), (1000, 10), (1, 15), (8, 20)];
        let slow =
            arrivals.map(|(bytes, second)| rate.is_too_slow(bytes, start + Duration::from_secs(second)));
        assert_eq!(slow, [false, false, false, true]);
    }
}
