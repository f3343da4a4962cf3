//! Fetches the URIs of a command.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use mesos_api::v1::command_info::Uri;

use crate::archive::{self, ArchiveError, ArchiveLimits, Kind};
use crate::cache::CacheResponse;
use crate::error::ItemError;
use crate::item::{Item, PostAction, Source};
use crate::progress::{Event, Size, report_while};
use crate::{CacheLink, FetchError, FetchOptions, Proxies, download, local, os};

/// The URIs to fetch and their destination.
#[derive(Debug, Clone, PartialEq)]
pub struct FetchPlan {
    /// The URIs, in the order in which they are fetched.
    pub uris: Vec<Uri>,
    /// The destination directory, which must exist.
    pub sandbox: PathBuf,
    /// Options for locating and accessing sources.
    pub options: FetchOptions,
    /// Extraction limits for each archive.
    pub limits: ArchiveLimits,
    /// The proxies for downloads.
    pub proxies: Proxies,
}

impl FetchPlan {
    /// Creates a plan that fetches `uris` into `sandbox` with default options and limits, and with the proxies
    /// of this process.
    pub fn new(uris: Vec<Uri>, sandbox: impl Into<PathBuf>) -> Self {
        Self {
            uris,
            sandbox: sandbox.into(),
            options: FetchOptions::default(),
            limits: ArchiveLimits::default(),
            proxies: Proxies::from_environment(),
        }
    }
}

/// Validates the URIs without fetching them.
///
/// # Errors
///
/// Returns the error of the first invalid URI.
pub fn validate(uris: &[Uri], frameworks_home: Option<&Path>) -> Result<(), FetchError> {
    uris.iter().try_for_each(|uri| Item::new(uri, frameworks_home).map(drop))
}

/// Fetches the plan's URIs in order, calling `report` at each step and during long transfers. If the
/// `cache` fails, fetching continues without it.
///
/// # Errors
///
/// Returns the error of the first URI that fails. All URIs are validated before any is fetched. Files that
/// were already fetched are kept.
///
/// # Cancel safety
///
/// Dropping the future cancels a download in flight, but an extraction in progress continues.
pub async fn fetch(
    plan: &FetchPlan,
    cache: Option<CacheLink>,
    mut report: impl FnMut(Event),
) -> Result<(), FetchError> {
    let home = plan.options.frameworks_home.as_deref();
    let items: Vec<Item> = plan.uris.iter().map(|uri| Item::new(uri, home)).collect::<Result<_, _>>()?;
    let mut sources = Sources { plan, cache };
    for item in &items {
        report(Event::Log(format!("Fetching '{}'", item.uri)));
        let failed = |source| FetchError { uri: item.uri.clone(), source };
        let path = place(item, &plan.sandbox).map_err(failed)?;
        let size = Size::new();
        let work = async {
            let how = sources.obtain(item, &path, &size).await?;
            Ok((how, post_process(item, &path, plan).await?))
        };
        let (how, what) = report_while(work, &item.uri, &path, &size, &mut report).await.map_err(failed)?;
        report(Event::Log(format!("Fetched '{}' to '{}'{how}{what}", item.uri, path.display())));
    }
    Ok(())
}

/// Returns whether any of these URIs requires the Hadoop client.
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

/// Obtains files from the cache or from their source.
struct Sources<'a> {
    plan: &'a FetchPlan,
    cache: Option<CacheLink>,
}

impl Sources<'_> {
    /// Fetches the file to `path`. Returns a suffix for the progress line that describes how the cache was
    /// used.
    async fn obtain(&mut self, item: &Item, path: &Path, size: &Size) -> Result<&'static str, ItemError> {
        let Some(uri) = item.cache_key.clone() else {
            return self.transfer(item, path, size).await.map(|()| "");
        };
        let to = path.to_owned();
        let response = self.with_cache(move |cache| cache.lookup(&uri, &to)).await;
        if response == Some(CacheResponse::Present) && verify(item, path).await.is_ok() {
            return Ok(" from the cache");
        }
        // The cache may have left a partial file.
        let path = place(item, &self.plan.sandbox)?;
        self.transfer(item, &path, size).await?;
        let is_kept = response == Some(CacheResponse::Wanted)
            && self.with_cache(move |cache| cache.offer(&path)).await == Some(true);
        Ok(if is_kept { " and to the cache" } else { " without the cache" })
    }

    /// Runs `work` on the cache connection. An error leaves the protocol out of sync, so the connection is
    /// then dropped.
    async fn with_cache<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&CacheLink) -> io::Result<T> + Send + 'static,
    ) -> Option<T> {
        let cache = self.cache.take()?;
        let (output, cache) = blocking(move || work(&cache).map(|output| (output, cache))).await.ok()?;
        self.cache = Some(cache);
        Some(output)
    }

    async fn transfer(&self, item: &Item, path: &Path, size: &Size) -> Result<(), ItemError> {
        let options = &self.plan.options;
        match &item.source {
            Source::Local(from) => local::copy(from, path, options.stall_timeout).await,
            Source::Web(url) => download::download(url, path, self.plan, size).await,
            Source::Hadoop(url) => os::copy_with_hadoop(url, path, options).await,
        }?;
        verify(item, path).await
    }
}

/// Verifies the URI's checksum, if any, and removes the file if verification fails.
async fn verify(item: &Item, path: &Path) -> Result<(), ItemError> {
    let Some(checksum) = item.checksum.clone() else { return Ok(()) };
    let path = path.to_owned();
    blocking(move || checksum.verify(&path).inspect_err(|_| drop(fs::remove_file(&path)))).await
}

/// Returns the item's path in the sandbox, after creating its parent directories and removing any existing
/// file.
fn place(item: &Item, sandbox: &Path) -> Result<PathBuf, ItemError> {
    archive::place(sandbox, &item.output).map_err(|error| match error {
        ArchiveError::Write { path, source } => ItemError::Write { path, source },
        error => ItemError::Write { path: sandbox.join(&item.output), source: io::Error::other(error) },
    })
}

/// Extracts the file or makes it executable. Returns a suffix for the progress line that describes the
/// action.
async fn post_process(item: &Item, path: &Path, plan: &FetchPlan) -> Result<&'static str, ItemError> {
    match (item.action, Kind::of(path)) {
        (PostAction::Keep, _) => Ok(""),
        (PostAction::MakeExecutable, _) => {
            mesos_os::set_mode(path, 0o755).map_err(ItemError::write(path))?;
            Ok(" and made it executable")
        }
        (PostAction::Extract, None) => Ok(" (kept as it is: its name is not that of an archive)"),
        (PostAction::Extract, Some(kind)) => {
            let (archive, sandbox, limits) = (path.to_owned(), plan.sandbox.clone(), plan.limits);
            let inode = || mesos_os::file_index(path).ok();
            let before = inode();
            let extracted = blocking(move || archive::extract(kind, &archive, &sandbox, limits)).await;
            extracted.map_err(|source| ItemError::Extract { path: path.to_owned(), source })?;
            // As in Mesos, a cached archive is not kept in the sandbox. Compare inodes, since an extracted
            // entry may have replaced it.
            if item.cache_key.is_some() && inode() == before {
                let _ = fs::remove_file(path);
            }
            Ok(" and extracted it")
        }
    }
}

/// Runs `work` on the blocking thread pool.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match tokio::task::spawn_blocking(work).await {
        Ok(output) => output,
        Err(error) => match error.try_into_panic() {
            Ok(panic) => std::panic::resume_unwind(panic),
            // This happens only during runtime shutdown, after which the future is never polled again.
            Err(_) => std::future::pending().await,
        },
    }
}

#[cfg(test)]
mod tests;
