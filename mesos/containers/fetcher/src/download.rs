//! Downloads over HTTP and FTP, with the behavior of curl.

mod connector;
mod ftp;
mod http;
mod proxy;

use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use connector::Connector;
use ftp::FtpError;
use futures::TryFutureExt;
use futures::future::Either;
use percent_encoding::{CONTROLS, percent_decode_str, percent_encode};
pub use proxy::Proxies;
use proxy::Proxy;
use reqwest::header::LOCATION;
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, timeout};
use tower::BoxError;
use url::{Position, Url};

use crate::FetchPlan;
use crate::error::ItemError;
use crate::progress::Size;

/// The schemes that can be downloaded, and that a redirect can lead to.
pub(crate) const SCHEMES: [&str; 4] = ["http", "https", "ftp", "ftps"];

const REDIRECTS_MAX: usize = 50;

/// An error requesting or receiving a file.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DownloadError {
    #[error("invalid {0}: expected [SCHEME://]HOST[:PORT], where SCHEME is one of {schemes}", schemes = proxy::SCHEMES.join(", "))]
    ProxyVariable(String),
    #[error("the request to {route} failed")]
    Request { route: String, source: BoxError },
    #[error("failed to load {}", path.display())]
    CaFile { path: PathBuf, source: BoxError },
    #[error("TLS handshake failed")]
    Handshake(#[source] BoxError),
    #[error(transparent)]
    Body(reqwest::Error),
    #[error(transparent)]
    Ftp(#[from] FtpError),
    #[error("the server responded with status {0}, expected 200")]
    Status(u16),
    #[error("the server redirected to '{0}', which is not an HTTP or FTP URL")]
    Redirect(String),
    #[error("the server redirected more than {REDIRECTS_MAX} times")]
    TooManyRedirects,
    #[error("the download stalled for {0:?}")]
    Stalled(Duration),
}

impl DownloadError {
    /// Returns a constructor for use with `map_err`.
    fn request(target: &str, proxy: Option<&Proxy>) -> impl FnOnce(BoxError) -> Self + use<> {
        let route = match proxy {
            Some(proxy) => format!("{target} through the proxy {}", server(&proxy.url)),
            None => target.to_owned(),
        };
        move |source| Self::Request { route, source }
    }
}

/// Returns the host of a URL, and its port unless that is the default.
fn server(url: &Url) -> &str {
    &url[Position::BeforeHost..Position::AfterPort]
}

/// Downloads a URL to a new file.
pub(crate) async fn download(url: &Url, path: &Path, plan: &FetchPlan, size: &Size) -> Result<(), ItemError> {
    let stall_timeout = plan.options.stall_timeout;
    let mut body = open(url, plan).await?;
    if let Some(bytes) = body.size() {
        size.get_or_init(|| bytes);
    }
    let file = mesos_os::create_file(path, 0o644).map_err(ItemError::write(path))?;
    let mut file = tokio::fs::File::from_std(file);
    let mut rate = RateMonitor::new(stall_timeout, Instant::now());
    while let Some(chunk) = unless_stalled(stall_timeout, body.chunk()).await? {
        if rate.is_too_slow(chunk.len(), Instant::now()) {
            return Err(DownloadError::Stalled(stall_timeout).into());
        }
        file.write_all(&chunk).await.map_err(ItemError::write(path))?;
    }
    file.flush().await.map_err(ItemError::write(path))
}

/// The decoded user name and password of a URL.
struct Login {
    user: Vec<u8>,
    password: Vec<u8>,
}

impl Login {
    fn of(url: &Url) -> Option<Self> {
        let decode = |text| percent_decode_str(text).collect();
        (!url.username().is_empty() || url.password().is_some()).then(|| Self {
            user: decode(url.username()),
            password: decode(url.password().unwrap_or_default()),
        })
    }
}

enum Body {
    Http(reqwest::Response),
    Ftp(Box<ftp::Retrieval>),
}

impl Body {
    /// Returns the announced size. Call it before the first chunk.
    fn size(&self) -> Option<u64> {
        match self {
            Self::Http(response) => response.content_length(),
            Self::Ftp(retrieval) => retrieval.remaining,
        }
    }

    async fn chunk(&mut self) -> Result<Option<Bytes>, DownloadError> {
        match self {
            Self::Http(response) => {
                response.chunk().await.map_err(|error| DownloadError::Body(error.without_url()))
            }
            Self::Ftp(retrieval) => Ok(retrieval.chunk().await?),
        }
    }
}

/// Requests the file and follows redirects.
async fn open(first: &Url, plan: &FetchPlan) -> Result<Body, DownloadError> {
    let connector = Connector::new(&plan.options);
    let stall_timeout = plan.options.stall_timeout;
    let mut url = first.clone();
    for _ in 0..=REDIRECTS_MAX {
        // Credentials follow a redirect only to the same server.
        let login = Login::of(&url).or_else(|| Login::of(first).filter(|_| url.origin() == first.origin()));
        let proxy = plan.proxies.select(&url)?;
        // Credentials go in a header. A URL without a host has none to remove.
        let mut bare = url.clone();
        let _ = bare.set_username("").and(bare.set_password(None));
        let request = match (url.scheme(), &proxy) {
            ("http" | "https", proxy) => Either::Left(http::get(&bare, login, proxy.as_ref(), &plan.options)),
            ("ftp", Some(proxy)) if proxy.is_http() => {
                Either::Right(http::get_ftp(&bare, login, proxy, &connector))
            }
            (_, proxy) => {
                let retrieval = ftp::Retrieval::start(&connector, &url, login, proxy.as_ref());
                return Ok(Body::Ftp(Box::new(unless_stalled(stall_timeout, retrieval).await?)));
            }
        };
        let request = request.map_err(DownloadError::request(server(&url), proxy.as_ref()));
        let response = unless_stalled(stall_timeout, request).await?;
        url = match (response.status().as_u16(), response.headers().get(LOCATION)) {
            (200, _) => return Ok(Body::Http(response)),
            (300..400, Some(location)) => redirect(&url, location.as_bytes())?,
            (code, _) => return Err(DownloadError::Status(code)),
        };
    }
    Err(DownloadError::TooManyRedirects)
}

/// Runs one step of the download under the stall timeout.
async fn unless_stalled<T>(
    stall_timeout: Duration,
    step: impl Future<Output = Result<T, DownloadError>>,
) -> Result<T, DownloadError> {
    timeout(stall_timeout, step).await.map_err(|_| DownloadError::Stalled(stall_timeout))?
}

/// Resolves a `Location` header against the URL of its request.
fn redirect(base: &Url, location: &[u8]) -> Result<Url, DownloadError> {
    let location = percent_encode(location, CONTROLS).to_string();
    let url = base.join(&location).ok().filter(|url| SCHEMES.contains(&url.scheme()) && !location.is_empty());
    url.ok_or_else(|| DownloadError::Redirect(mesos_api::redact::uri(&location).into_owned()))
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
    fn location_is_resolved_against_the_request_url() {
        let base = "http://h:81/a/b/c.tgz?q=1".parse().unwrap();
        for (location, expected) in [
            ("https://other/x", Some("https://other/x")),
            ("//other/x", Some("http://other/x")),
            ("/x/y z?é", Some("http://h:81/x/y%20z?%C3%A9")),
            ("x", Some("http://h:81/a/b/x")),
            ("../x?u=/..", Some("http://h:81/a/x?u=/..")),
            ("./../../../x", Some("http://h:81/x")),
            ("?v=2", Some("http://h:81/a/b/c.tgz?v=2")),
            ("ftp://other/x", Some("ftp://other/x")),
            ("file:///etc/passwd", None),
            ("", None),
        ] {
            let url = redirect(&base, location.as_bytes()).ok();
            assert_eq!(url.as_ref().map(Url::as_str), expected, "{location}");
        }
    }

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
