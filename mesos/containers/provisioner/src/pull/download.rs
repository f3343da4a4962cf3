//! Concurrent, resumable layer downloads.

use std::collections::HashMap;
use std::fs::{File, OpenOptions};
use std::io::{Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use futures::TryFutureExt;
use mesos_images::digest::Hasher;
use mesos_images::manifest::Blob;
use mesos_images::{Digest, Layer};
use reqwest::StatusCode;
use reqwest::header::RANGE;
use stout::Backoff;
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::registry::{Client, HttpError, RegistryError, Server, ServerErrors};
use super::{PullError, PullerMessage, Request, agent};
use crate::store::Staging;

/// Maximum number of consecutive attempts that make no progress.
const ATTEMPTS_MAX: u32 = 5;

/// Number of bytes that counts as progress.
const PROGRESS: u64 = 1 << 20;

/// Initial retry delay, which doubles on each attempt.
const RETRY_WAIT: Duration = Duration::from_millis(100);

/// A download slower than this many bytes per second counts as stalled.
const SPEED_MIN: u64 = 100;

const REPORT_INTERVAL: Duration = Duration::from_millis(250);

/// The downloads of an image.
pub(super) struct Downloads {
    tasks: HashMap<Digest, Option<JoinHandle<Result<PathBuf, ServerErrors>>>>,
    done: HashMap<Digest, PathBuf>,
}

/// Starts downloading the blobs of `layers`.
pub(super) fn start(
    runtime: &tokio::runtime::Runtime,
    request: &Request,
    servers: &Arc<[Server]>,
    staging: &Staging,
    layers: &[&Layer],
) -> Result<Downloads, PullError> {
    let permits = Arc::new(Semaphore::new(request.downloads_max.max(1)));
    let mut tasks = HashMap::new();
    let mut files = Vec::new();
    for Layer { blob, .. } in layers {
        if tasks.contains_key(&blob.digest) {
            continue; // An image can contain the same blob twice.
        }
        let path = staging
            .blob(&request.download_name(&blob.digest))
            .map_err(PullError::file("prepare the download"))?;
        files.push((path.clone(), blob.size.unwrap_or(0)));
        let download = Download {
            servers: Arc::clone(servers),
            blob: blob.clone(),
            path,
            stall_timeout: request.stall_timeout,
            size_max: request.budget.bytes_max,
        };
        let permits = Arc::clone(&permits);
        let task = runtime.spawn(async move {
            // This cannot fail, because the semaphore is never closed.
            let _permit = permits.acquire().await;
            download.run().await
        });
        tasks.insert(blob.digest.clone(), Some(task));
    }
    runtime.spawn(report_progress(files));
    Ok(Downloads { tasks, done: HashMap::new() })
}

/// Reports the sizes of the files that are being downloaded, given their final sizes.
async fn report_progress(files: Vec<(PathBuf, u64)>) {
    let total = files.iter().fold(0, |total: u64, (_, size)| total.saturating_add(*size));
    // A file is removed once it is unpacked.
    let mut lengths = vec![0; files.len()];
    loop {
        for ((path, size), length) in files.iter().zip(&mut lengths) {
            *length = path.metadata().map_or(if *length > 0 { *size } else { 0 }, |file| file.len());
        }
        let progress = super::Progress { received: lengths.iter().sum(), total };
        if agent::send(&PullerMessage::Progress(progress)).is_err() {
            return;
        }
        sleep(REPORT_INTERVAL).await;
    }
}

impl Downloads {
    /// Waits for a blob to finish downloading and returns its path.
    pub(super) async fn wait(&mut self, digest: &Digest) -> Result<PathBuf, PullError> {
        if let Some(task) = self.tasks.get_mut(digest).and_then(Option::take) {
            let downloaded = task.await.map_err(PullError::DownloadTask)?;
            let path = downloaded.map_err(|source| PullError::Download { digest: digest.clone(), source })?;
            self.done.insert(digest.clone(), path);
        }
        self.done.get(digest).cloned().ok_or_else(|| PullError::NotDownloaded(digest.clone()))
    }
}

struct Download {
    servers: Arc<[Server]>,
    blob: Blob,
    path: PathBuf,
    stall_timeout: Duration,
    size_max: u64,
}

/// The state of a partial download.
struct Progress {
    file: File,
    hasher: Hasher,
    length: u64,
}

impl Progress {
    /// Opens the file and resumes from its existing content.
    fn begin(path: &Path, digest: &Digest) -> std::io::Result<Self> {
        let mut file = OpenOptions::new().create(true).truncate(false).read(true).write(true).open(path)?;
        let mut hasher = digest.hasher();
        let length = std::io::copy(&mut file, &mut hasher)?;
        Ok(Self { file, hasher, length })
    }

    fn reset(&mut self, digest: &Digest) -> std::io::Result<()> {
        self.file.set_len(0)?;
        self.file.seek(SeekFrom::Start(0))?;
        (self.hasher, self.length) = (digest.hasher(), 0);
        Ok(())
    }

    fn add(&mut self, bytes: &[u8]) -> std::io::Result<()> {
        self.file.write_all(bytes)?;
        self.hasher.update(bytes);
        self.length += bytes.len() as u64;
        Ok(())
    }
}

impl Download {
    /// Downloads the blob from the first server that delivers it.
    async fn run(self) -> Result<PathBuf, ServerErrors> {
        let mut errors = ServerErrors::default();
        for server in self.servers.iter() {
            match server.client().and_then(|client| self.run_at(client).map_err(Arc::new)).await {
                Ok(()) => return Ok(self.path),
                Err(error) => server.report(&error, &mut errors),
            }
        }
        Err(errors)
    }

    async fn run_at(&self, client: &Client) -> Result<(), RegistryError> {
        let digest = self.blob.digest.clone();
        let mut progress = Progress::begin(&self.path, &digest).map_err(RegistryError::Write)?;
        // Another registry may have sent more than the blob's size, and such a file cannot be resumed.
        if self.blob.size.is_none_or(|size| progress.length > size) {
            progress.reset(&digest).map_err(RegistryError::Write)?;
        }
        let mut resumed = progress.length > 0;
        let (mut attempts, mut reached) = (0, progress.length);
        loop {
            let whole = self.blob.size.is_some_and(|size| progress.length == size);
            let outcome = if whole { Ok(()) } else { self.receive(client, &mut progress).await };
            match outcome {
                Ok(()) if progress.hasher.clone().finish() == digest => return Ok(()),
                // The resumed content may have been corrupt or from a malicious registry, so start over.
                Ok(()) if resumed => {
                    progress.reset(&digest).map_err(RegistryError::Write)?;
                    (resumed, reached) = (false, 0);
                    continue;
                }
                Ok(()) => {
                    let found = progress.hasher.finish();
                    return Err(RegistryError::Invalid(format!(
                        "digest mismatch: expected {digest}, got {found}"
                    )));
                }
                Err(error) if !error.is_transient() => return Err(error),
                Err(error) => {
                    if progress.length >= reached + PROGRESS {
                        (attempts, reached) = (0, progress.length);
                    }
                    attempts += 1;
                    if attempts == ATTEMPTS_MAX {
                        return Err(error);
                    }
                    sleep(Backoff::new(RETRY_WAIT, Duration::MAX).nth(attempts)).await;
                }
            }
        }
    }

    /// Downloads the remaining bytes. Returns `Ok` once the registry has sent its whole response.
    async fn receive(&self, client: &Client, progress: &mut Progress) -> Result<(), RegistryError> {
        let stalled = || RegistryError::Stalled(self.stall_timeout);
        let path = format!("blobs/{}", self.blob.digest);
        let range = (progress.length > 0).then(|| (RANGE, format!("bytes={}-", progress.length)));
        let mut response = client.get(&path, range).await?;
        if response.status() != StatusCode::PARTIAL_CONTENT && progress.length > 0 {
            progress.reset(&self.blob.digest).map_err(RegistryError::Write)?;
        }
        let size =
            self.blob.size.or(response.content_length().map(|rest| progress.length.saturating_add(rest)));
        if let (Some(size), Some(rest)) = (self.blob.size, response.content_length())
            && progress.length.saturating_add(rest) != size
        {
            let sent = progress.length.saturating_add(rest);
            return Err(RegistryError::Invalid(format!(
                "size mismatch: the manifest specifies {size} bytes, but the registry reports {sent}"
            )));
        }
        if size.is_some_and(|size| size > self.size_max) {
            return Err(RegistryError::TooLarge("the layer", self.size_max));
        }
        let (mut since, mut received) = (Instant::now(), 0);
        loop {
            let chunk =
                timeout(self.stall_timeout, response.chunk()).await.map_err(|_| stalled())?.transpose();
            let complete = size.is_some_and(|size| progress.length == size);
            let chunk = match chunk {
                None if complete || size.is_none() => return Ok(()),
                None => return Err(RegistryError::Incomplete),
                Some(Err(_)) if complete => return Ok(()),
                Some(Err(error)) => return Err(RegistryError::Connection(HttpError(error))),
                Some(Ok(chunk)) => chunk,
            };
            let length = progress.length.saturating_add(chunk.len() as u64);
            if length > size.unwrap_or(self.size_max) {
                let problem = "the registry sent more data than expected for the layer";
                return Err(RegistryError::Invalid(problem.to_owned()));
            }
            progress.add(&chunk).map_err(RegistryError::Write)?;
            received += chunk.len() as u64;
            if since.elapsed() >= self.stall_timeout {
                if received < SPEED_MIN.saturating_mul(since.elapsed().as_secs()) {
                    return Err(stalled());
                }
                (since, received) = (Instant::now(), 0);
            }
        }
    }
}
