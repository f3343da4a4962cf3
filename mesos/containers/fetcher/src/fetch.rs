//! Working through the URIs of a command.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use libprocess::http::Client;
use mesos_api::v1::command_info::Uri;

use crate::archive::{self, ArchiveError, ArchiveLimits, Kind};
use crate::cache::Answer;
use crate::item::{Item, Source, Treatment};
use crate::{CacheLink, FetchError, FetchOptions, download, hadoop, local};

/// What to fetch, and where to.
#[derive(Debug, Clone, PartialEq)]
pub struct FetchPlan {
    /// The URIs, in the order in which they are fetched.
    pub uris: Vec<Uri>,
    /// The directory that gets the files; it must exist.
    pub sandbox: PathBuf,
    /// How sources are found and reached.
    pub options: FetchOptions,
    /// How much one archive may unpack to.
    pub limits: ArchiveLimits,
}

impl FetchPlan {
    /// Fetches `uris` into `sandbox`, with the defaults for the rest.
    pub fn new(uris: Vec<Uri>, sandbox: impl Into<PathBuf>) -> Self {
        Self {
            uris,
            sandbox: sandbox.into(),
            options: FetchOptions::default(),
            limits: ArchiveLimits::default(),
        }
    }
}

/// Checks the URIs without fetching any.
///
/// # Errors
///
/// [`FetchError::Invalid`] for the first URI that breaks a rule.
pub fn validate(uris: &[Uri], frameworks_home: Option<&Path>) -> Result<(), FetchError> {
    uris.iter().try_for_each(|uri| Item::new(uri, frameworks_home).map(drop))
}

/// Fetches everything a plan names, in order; `progress` gets a line for the log of the task at
/// each step. A `cache` that fails is done without.
///
/// # Errors
///
/// The first URI that could not be fetched. All URIs are checked before the first is fetched. What
/// was fetched before stays.
///
/// # Cancel safety
///
/// Dropping the future stops the download under way; an extraction under way goes on.
pub async fn fetch(
    plan: &FetchPlan,
    cache: Option<CacheLink>,
    mut progress: impl FnMut(&str),
) -> Result<(), FetchError> {
    let home = plan.options.frameworks_home.as_deref();
    let items: Vec<Item> = plan.uris.iter().map(|uri| Item::new(uri, home)).collect::<Result<_, _>>()?;
    let mut sources = Sources { plan, client: plan.options.client(), cache };
    for item in &items {
        progress(&format!("Fetching '{}'", item.uri));
        let path = place(item, &plan.sandbox)?;
        let how = sources.obtain(item, &path).await?;
        let what = treat(item, &path, plan).await?;
        progress(&format!("Fetched '{}' to '{}'{how}{what}", item.uri, path.display()));
    }
    Ok(())
}

/// Whether Hadoop's client would be started for one of these URIs.
///
/// ```
/// use mesos_api::v1::command_info::Uri;
///
/// let uri = |value: &str| Uri { value: value.to_owned(), ..Uri::default() };
/// assert!(mesos_fetcher::needs_hadoop(&[uri("/a"), uri("hdfs://name/b")]));
/// assert!(!mesos_fetcher::needs_hadoop(&[uri("/a"), uri("https://example.org/b")]));
/// ```
#[must_use]
pub fn needs_hadoop(uris: &[Uri]) -> bool {
    uris.iter().any(|uri| Item::new(uri, None).is_ok_and(|item| matches!(item.source, Source::Hadoop(_))))
}

/// Where files come from.
struct Sources<'a> {
    plan: &'a FetchPlan,
    client: Client,
    cache: Option<CacheLink>,
}

impl Sources<'_> {
    /// Brings the file to `path`; says what the cache had to do with it.
    async fn obtain(&mut self, item: &Item, path: &Path) -> Result<&'static str, FetchError> {
        if !item.wants_cache {
            return self.transfer(item, path).await.map(|()| "");
        }
        let (uri, to) = (item.uri.clone(), path.to_owned());
        let answer = self.with_cache(move |cache| cache.ask(&uri, &to)).await;
        if answer == Some(Answer::Present) && verify(item, path).await.is_ok() {
            return Ok(" from the cache");
        }
        // The cache may have left half a file there.
        let path = place(item, &self.plan.sandbox)?;
        self.transfer(item, &path).await?;
        let is_kept = answer == Some(Answer::Wanted)
            && self.with_cache(move |cache| cache.offer(&path)).await == Some(true);
        Ok(if is_kept { " and to the cache" } else { " without the cache" })
    }

    /// After an error the two ends are out of step, so the link is given up.
    async fn with_cache<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&CacheLink) -> io::Result<T> + Send + 'static,
    ) -> Option<T> {
        let cache = self.cache.take()?;
        let (output, cache) = blocking(move || work(&cache).map(|output| (output, cache))).await.ok()?;
        self.cache = Some(cache);
        Some(output)
    }

    async fn transfer(&self, item: &Item, path: &Path) -> Result<(), FetchError> {
        let options = &self.plan.options;
        match &item.source {
            Source::Local(from) => local::copy(item, from, path).await,
            Source::Web(url) => {
                download::download(item, &self.client, url, path, options.stall_timeout).await
            }
            Source::Hadoop(url) => hadoop::copy(item, url, path, options).await,
        }?;
        verify(item, path).await
    }
}

/// Removes a file that does not have the checksum of its URI.
async fn verify(item: &Item, path: &Path) -> Result<(), FetchError> {
    let Some(checksum) = item.checksum.clone() else { return Ok(()) };
    let path = path.to_owned();
    blocking(move || checksum.verify(&path).inspect_err(|_| drop(fs::remove_file(&path))))
        .await
        .map_err(|problem| FetchError::Checksum { uri: item.uri.clone(), problem })
}

/// Where the file goes, with the directories above it made, and what lay there removed.
fn place(item: &Item, sandbox: &Path) -> Result<PathBuf, FetchError> {
    archive::place(sandbox, &item.output).map_err(|error| {
        let path = sandbox.join(&item.output);
        match error {
            ArchiveError::Write { path, cause } => FetchError::Write { uri: item.uri.clone(), path, cause },
            error => FetchError::Write { uri: item.uri.clone(), path, cause: io::Error::other(error) },
        }
    })
}

/// Unpacks the file or makes it executable; says what was done.
async fn treat(item: &Item, path: &Path, plan: &FetchPlan) -> Result<&'static str, FetchError> {
    match (item.treatment, Kind::of(path)) {
        (Treatment::Keep, _) => Ok(""),
        (Treatment::MakeExecutable, _) => {
            fs::set_permissions(path, Permissions::from_mode(0o755)).map_err(|cause| FetchError::Write {
                uri: item.uri.clone(),
                path: path.to_owned(),
                cause,
            })?;
            Ok(" and made it executable")
        }
        (Treatment::Extract, None) => Ok(" (kept as it is: its name is not that of an archive)"),
        (Treatment::Extract, Some(kind)) => {
            let (archive, sandbox, limits) = (path.to_owned(), plan.sandbox.clone(), plan.limits);
            let inode = || path.symlink_metadata().map(|metadata| metadata.ino()).ok();
            let before = inode();
            blocking(move || archive::extract(kind, &archive, &sandbox, limits)).await.map_err(|cause| {
                FetchError::Extract { uri: item.uri.clone(), path: path.to_owned(), cause }
            })?;
            // As in Mesos, a cached archive takes no room in the sandbox. One of its entries may have its name by now.
            if item.wants_cache && inode() == before {
                let _ = fs::remove_file(path);
            }
            Ok(" and extracted it")
        }
    }
}

/// Runs what blocks on a thread made for that.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(work).await {
        Ok(output) => output,
        Err(error) => match error.try_into_panic() {
            Ok(panic) => std::panic::resume_unwind(panic),
            // Only when the runtime shuts down; then nobody polls this again.
            Err(_) => std::future::pending().await,
        },
    }
}

#[cfg(test)]
mod tests;
