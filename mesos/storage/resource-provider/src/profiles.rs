//! Fetching of disk profiles from a file, a URL or a module.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::http::{Client, ClientError, HeaderMap, Method};
use libprocess::{FutureError, Node};
use mesos_modules::wire::GetProfilesRequest;
use mesos_modules::{DiskProfileAdaptor, Request};
use mesos_storage::profiles::{Mapping, parse, update};
use stout::error::chain;
use tokio::sync::watch;
use tracing::{info, warn};

/// The size limit for a profile file.
const FILE_BYTES_MAX: usize = 16 << 20;

/// The timeout for fetching profiles from a URL.
const FETCH_TIMEOUT: Duration = Duration::from_secs(30);

/// The polling interval for a module.
const MODULE_POLL_INTERVAL: Duration = Duration::from_mins(1);

/// The source of disk profiles and its polling schedule.
#[derive(Debug, Clone)]
pub struct ProfileSource {
    location: Location,
    poll_interval: Option<Duration>,
    max_random_wait: Duration,
}

#[derive(Clone)]
enum Location {
    File(PathBuf),
    Url(String),
    Module(Arc<dyn DiskProfileAdaptor>),
}

impl fmt::Debug for Location {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => path.fmt(formatter),
            Self::Url(url) => url.fmt(formatter),
            Self::Module(_) => formatter.write_str("a module"),
        }
    }
}

impl ProfileSource {
    /// Creates a source that polls a module every minute.
    #[must_use]
    pub fn from_module(module: Arc<dyn DiskProfileAdaptor>) -> Self {
        let (location, max_random_wait) = (Location::Module(module), Duration::ZERO);
        Self { location, poll_interval: Some(MODULE_POLL_INTERVAL), max_random_wait }
    }

    /// Creates a source from the parameters of the module `org_apache_mesos_UriDiskProfileAdaptor`: `uri` (an
    /// absolute path or a `file://`, `http://` or `https://` URL), `poll_interval` (if unset, profiles are
    /// fetched once) and `max_random_wait` (the maximum jitter added to the interval).
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid parameter.
    pub fn from_parameters<'a>(
        parameters: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Result<Self, String> {
        let (mut location, mut poll_interval, mut max_random_wait) = (None, None, Duration::ZERO);
        for (key, value) in parameters {
            let duration = || stout::duration::parse(value).map_err(|error| format!("'{key}': {error}"));
            match key {
                "uri" => location = Some(parse_location(value)?),
                "poll_interval" => {
                    let interval = duration()?;
                    if interval.is_zero() {
                        return Err("'poll_interval' must be greater than zero".to_owned());
                    }
                    poll_interval = Some(interval);
                }
                "max_random_wait" => max_random_wait = duration()?,
                _ => return Err(format!("unknown disk profile adaptor parameter '{key}'")),
            }
        }
        let location = location.ok_or("'uri' is required")?;
        Ok(Self { location, poll_interval, max_random_wait })
    }
}

fn parse_location(uri: &str) -> Result<Location, String> {
    let path = uri.trim_prefix("file://");
    if path.starts_with('/') {
        return Ok(Location::File(PathBuf::from(path)));
    }
    if uri.starts_with("http://") || uri.starts_with("https://") {
        return Ok(Location::Url(uri.to_owned()));
    }
    Err(format!("'uri' must be an absolute path or a file://, http:// or https:// URL, got '{uri}'"))
}

/// A handle for reading the current disk profiles and watching for new ones. Clones see the same profiles.
#[derive(Debug, Clone)]
pub struct DiskProfiles {
    known: watch::Receiver<Arc<Mapping>>,
}

impl DiskProfiles {
    /// Returns a set of profiles that is always empty.
    #[must_use]
    pub fn none() -> Self {
        Self { known: watch::channel(Arc::default()).1 }
    }

    /// Returns a set of profiles that never changes, given in the format of a profile file.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid profile and field.
    pub fn fixed(json: &str) -> Result<Self, String> {
        Ok(Self { known: watch::channel(Arc::new(parse(json)?)).1 })
    }

    /// Fetches profiles in the background, polling if the source has an interval. Known profiles are never changed
    /// or removed, and an invalid profile is skipped.
    #[must_use]
    pub fn fetch(node: &Node, source: ProfileSource) -> Self {
        let (sender, known) = watch::channel(Arc::default());
        let on = node.clone();
        node.run(async move {
            let client = Client::new();
            // Poll until every handle has been dropped.
            while !sender.is_closed() {
                match read(&on, &client, &source.location).await {
                    Ok(text) => apply_update(&sender, &text),
                    Err(error) => warn!(source = ?source.location, reason = chain(&error), "failed to read disk profiles"),
                }
                let Some(interval) = source.poll_interval else { break };
                // Add jitter so that agents do not all poll at the same time.
                let wait = interval + source.max_random_wait.mul_f64(rand::random());
                let _ = on.clock().sleep(wait).await;
            }
            // Keep the channel open so that watchers do not see it close.
            sender.closed().await;
        });
        Self { known }
    }

    /// Returns the current profiles.
    #[must_use]
    pub fn known(&self) -> Arc<Mapping> {
        Arc::clone(&self.known.borrow())
    }

    /// Waits until there are profiles that this handle has not seen, and returns all profiles.
    pub async fn changed(&mut self) -> Arc<Mapping> {
        if self.known.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
        Arc::clone(&self.known.borrow_and_update())
    }
}

fn apply_update(sender: &watch::Sender<Arc<Mapping>>, text: &str) {
    let mut known = Mapping::clone(&sender.borrow());
    let count = known.len();
    for reason in update(&mut known, text) {
        warn!(reason, "ignoring part of a disk profile update");
    }
    if known.len() > count {
        info!(profiles = known.len(), "updated disk profiles");
        sender.send_replace(Arc::new(known));
    }
}

/// An error from reading profiles from their source.
#[derive(Debug, thiserror::Error)]
enum FetchError {
    /// The module's own message.
    #[error("{0}")]
    Module(String),
    #[error("timed out after {FETCH_TIMEOUT:?}")]
    Timeout,
    #[error(transparent)]
    File(#[from] std::io::Error),
    #[error(transparent)]
    Http(#[from] ClientError),
    #[error(transparent)]
    Utf8(#[from] std::string::FromUtf8Error),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

async fn read(node: &Node, client: &Client, location: &Location) -> Result<String, FetchError> {
    match location {
        Location::File(path) => {
            let path = path.clone();
            Ok(node.run_blocking(move || stout::fs::read_text(path, FILE_BYTES_MAX as u64)).await??)
        }
        Location::Module(module) => match module.get_profiles(Request::new(GetProfilesRequest {})).await {
            Ok(response) => Ok(response.into_inner().profiles),
            Err(status) => Err(FetchError::Module(status.message().to_owned())),
        },
        Location::Url(url) => {
            let fetched = async {
                let response = client.request(Method::GET, url, HeaderMap::new(), Vec::new()).await?;
                // As in Mesos, the HTTP status is ignored and only the body matters.
                Ok(String::from_utf8(response.bytes(FILE_BYTES_MAX).await?.to_vec())?)
            };
            tokio::time::timeout(FETCH_TIMEOUT, fetched).await.unwrap_or(Err(FetchError::Timeout))
        }
    }
}

#[cfg(test)]
mod tests {
    use libprocess::Clock;
    use mesos_modules::wire::GetProfilesResponse;
    use stout::Time;

    use super::*;

    const ONE: &str =
        r#"{"profile_matrix":{"a":{"volume_capabilities":{"mount":{},"access_mode":{"mode":1}}}}}"#;
    const TWO: &str = r#"{"profile_matrix":{"a":{"volume_capabilities":{"mount":{},"access_mode":{"mode":1}}},
        "b":{"volume_capabilities":{"block":{},"access_mode":{"mode":1}}}}}"#;

    #[test]
    fn uri_adaptor_parameters_are_parsed_and_validated() {
        let read = |parameters: &[(&'static str, &'static str)]| {
            ProfileSource::from_parameters(parameters.iter().copied())
        };
        let source = read(&[("uri", "file:///p"), ("poll_interval", "5secs")]).unwrap();
        assert!(matches!(source.location, Location::File(path) if path.as_os_str() == "/p"));
        assert_eq!(source.poll_interval, Some(Duration::from_secs(5)));
        for (parameters, expected) in [
            (&[][..], "'uri' is required"),
            (&[("uri", "relative")], "must be an absolute path"),
            (&[("uri", "/p"), ("poll_interval", "0secs")], "greater than zero"),
            (&[("uri", "/p"), ("color", "red")], "unknown disk profile adaptor parameter 'color'"),
        ] {
            assert!(read(parameters).unwrap_err().contains(expected), "{parameters:?}");
        }
    }

    struct Grows(std::sync::atomic::AtomicUsize);

    #[mesos_modules::async_trait]
    impl DiskProfileAdaptor for Grows {
        async fn get_profiles(
            &self,
            _: Request<GetProfilesRequest>,
        ) -> Result<mesos_modules::Response<GetProfilesResponse>, mesos_modules::Status> {
            match self.0.fetch_add(1, std::sync::atomic::Ordering::Relaxed) {
                0 => Ok(mesos_modules::Response::new(GetProfilesResponse { profiles: ONE.to_owned() })),
                1 => Err(mesos_modules::Status::unavailable("not now")),
                _ => Ok(mesos_modules::Response::new(GetProfilesResponse { profiles: TWO.to_owned() })),
            }
        }
    }

    #[tokio::test]
    async fn module_is_polled_periodically() {
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        let profiles = DiskProfiles::fetch(&node, ProfileSource::from_module(Arc::new(Grows(0.into()))));
        for expected in [1, 1, 2] {
            clock.settle().await;
            assert_eq!(profiles.known().len(), expected);
            clock.advance(MODULE_POLL_INTERVAL).await;
        }
        node.shutdown().await;
    }

    #[tokio::test]
    async fn profiles_can_be_added_but_not_removed() {
        const INTERVAL: Duration = Duration::from_secs(5);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("profiles.json");
        let clock = Clock::paused(Time::EPOCH);
        let node = Node::builder().clock(clock.clone()).start().await.unwrap();
        std::fs::write(&path, ONE).unwrap();
        let parameters = [("uri", path.to_str().unwrap()), ("poll_interval", "5secs")];
        let profiles = DiskProfiles::fetch(&node, ProfileSource::from_parameters(parameters).unwrap());
        clock.settle().await;
        assert_eq!(profiles.known().len(), 1);
        std::fs::write(&path, "{").unwrap();
        clock.advance(INTERVAL).await;
        assert_eq!(profiles.known().len(), 1);
        std::fs::write(&path, TWO).unwrap();
        clock.advance(INTERVAL).await;
        assert_eq!(profiles.known().len(), 2);
        std::fs::write(&path, ONE).unwrap();
        clock.advance(INTERVAL).await;
        assert_eq!(profiles.known().len(), 2);
        node.shutdown().await;
    }
}
