//! Downloading layers: several at once, and each from where it was left.

use std::collections::HashMap;
use std::fs::{File, OpenOptions};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use mesos_images::digest::Hasher;
use mesos_images::manifest::Blob;
use mesos_images::{Digest, Layer};
use reqwest::StatusCode;
use reqwest::header::RANGE;
use stout::Backoff;
use tokio::sync::Semaphore;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::registry::{Server, chain};
use super::{Request, shown};
use crate::store::Staging;

/// How often a download is taken up again that gets nowhere.
const ATTEMPTS_MAX: u32 = 5;

/// What counts as getting somewhere.
const PROGRESS: u64 = 1 << 20;

/// The wait before the second attempt; later ones double.
const RETRY_WAIT: Duration = Duration::from_millis(100);

/// Slower than this, in bytes a second, a download stands still.
const SPEED_MIN: u64 = 100;

/// The downloads of an image.
pub(super) struct Downloads {
    tasks: HashMap<Digest, Option<JoinHandle<Result<PathBuf, String>>>>,
    done: HashMap<Digest, PathBuf>,
}

/// Starts to download what some layers are made of.
pub(super) fn start(
    runtime: &tokio::runtime::Runtime,
    request: &Request,
    server: &Server,
    staging: &Staging,
    layers: &[&Layer],
) -> Result<Downloads, String> {
    let permits = Arc::new(Semaphore::new(request.downloads_max.max(1)));
    let mut tasks = HashMap::new();
    for Layer { blob, .. } in layers {
        if tasks.contains_key(&blob.digest) {
            continue; // An image may have the same archive twice.
        }
        let path =
            staging.blob(&blob.digest).map_err(|error| format!("nothing can be downloaded: {error}"))?;
        let download = Download {
            server: server.clone(),
            blob: blob.clone(),
            path,
            stall_timeout: request.stall_timeout,
            size_max: request.budget.bytes_max,
        };
        let permits = Arc::clone(&permits);
        let task = runtime.spawn(async move {
            let _permit = permits.acquire().await.map_err(|error| error.to_string())?;
            download.run().await
        });
        tasks.insert(blob.digest.clone(), Some(task));
    }
    Ok(Downloads { tasks, done: HashMap::new() })
}

impl Downloads {
    /// The file with what a layer is made of, once it is whole.
    pub(super) async fn wait(&mut self, digest: &Digest) -> Result<PathBuf, String> {
        if let Some(task) = self.tasks.get_mut(digest).and_then(Option::take) {
            let path = task.await.map_err(|error| format!("the download has ended: {error}"))?;
            self.done.insert(digest.clone(), path.map_err(|problem| format!("layer {digest}: {problem}"))?);
        }
        self.done.get(digest).cloned().ok_or_else(|| format!("layer {digest} was not downloaded"))
    }
}

struct Download {
    server: Server,
    blob: Blob,
    path: PathBuf,
    stall_timeout: Duration,
    size_max: u64,
}

/// How far a download is.
struct Progress {
    file: File,
    hasher: Hasher,
    length: u64,
}

impl Progress {
    /// Takes up what the file holds.
    fn begin(path: &Path, digest: &Digest) -> std::io::Result<Self> {
        let mut file = OpenOptions::new().create(true).truncate(false).read(true).write(true).open(path)?;
        let mut progress = Self { hasher: digest.hasher(), length: 0, file: file.try_clone()? };
        let mut buffer = vec![0; 64 * 1024];
        loop {
            let count = file.read(&mut buffer)?;
            if count == 0 {
                return Ok(progress);
            }
            progress.hasher.update(buffer.get(..count).unwrap_or_default());
            progress.length += count as u64;
        }
    }

    fn forget(&mut self, digest: &Digest) -> std::io::Result<()> {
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

/// Why an attempt has ended before the end.
enum Problem {
    /// Another attempt may go better.
    Passing(String),
    Final(String),
}

impl Download {
    async fn run(self) -> Result<PathBuf, String> {
        let digest = self.blob.digest.clone();
        let unwritten = |error: std::io::Error| format!("it cannot be written: {error}");
        let mut progress = Progress::begin(&self.path, &digest).map_err(unwritten)?;
        // Another registry may have sent more than there is, and nothing follows that.
        if self.blob.size.is_none_or(|size| progress.length > size) {
            progress.forget(&digest).map_err(unwritten)?;
        }
        let mut resumed = progress.length > 0;
        let (mut attempts, mut reached) = (0, progress.length);
        loop {
            let whole = self.blob.size.is_some_and(|size| progress.length == size);
            let outcome = if whole { Ok(()) } else { self.receive(&mut progress).await };
            match outcome {
                Ok(()) if progress.hasher.clone().finish() == digest => return Ok(self.path),
                // What was there may have been damaged, or from a registry that lied.
                Ok(()) if resumed => {
                    progress.forget(&digest).map_err(unwritten)?;
                    (resumed, reached) = (false, 0);
                    continue;
                }
                Ok(()) => return Err("what the registry sends has another digest".to_owned()),
                Err(Problem::Final(problem)) => return Err(problem),
                Err(Problem::Passing(problem)) => {
                    if progress.length >= reached + PROGRESS {
                        (attempts, reached) = (0, progress.length);
                    }
                    attempts += 1;
                    if attempts == ATTEMPTS_MAX {
                        return Err(problem);
                    }
                    sleep(Backoff::new(RETRY_WAIT, Duration::MAX).nth(attempts)).await;
                }
            }
        }
    }

    /// Receives what is missing. `Ok` when the registry has sent all that it has.
    async fn receive(&self, progress: &mut Progress) -> Result<(), Problem> {
        let stalled = || {
            let wait = stout::duration::format(self.stall_timeout);
            Problem::Final(format!("the download stands still for {wait}"))
        };
        let unwritten = |error: std::io::Error| Problem::Final(format!("it cannot be written: {error}"));
        let path = format!("blobs/{}", self.blob.digest);
        let range = (progress.length > 0).then(|| (RANGE, format!("bytes={}-", progress.length)));
        let response = timeout(self.stall_timeout, self.server.client.get(&path, range)).await;
        let mut response = response.map_err(|_| stalled())?.map_err(Problem::Passing)?;
        if response.status() != StatusCode::PARTIAL_CONTENT && progress.length > 0 {
            progress.forget(&self.blob.digest).map_err(unwritten)?;
        }
        let size =
            self.blob.size.or(response.content_length().map(|rest| progress.length.saturating_add(rest)));
        if let (Some(size), Some(rest)) = (self.blob.size, response.content_length())
            && progress.length.saturating_add(rest) != size
        {
            let sent = progress.length.saturating_add(rest);
            return Err(Problem::Final(format!("the registry has {sent} bytes, and the image says {size}")));
        }
        if size.is_some_and(|size| size > self.size_max) {
            return Err(Problem::Final(format!("it is longer than {} bytes", self.size_max)));
        }
        let (mut since, mut received) = (Instant::now(), 0);
        loop {
            let chunk =
                timeout(self.stall_timeout, response.chunk()).await.map_err(|_| stalled())?.transpose();
            let complete = size.is_some_and(|size| progress.length == size);
            let chunk = match chunk {
                None if complete || size.is_none() => return Ok(()),
                None => return Err(Problem::Passing("the connection ended before the layer did".to_owned())),
                Some(Err(_)) if complete => return Ok(()),
                Some(Err(error)) => return Err(Problem::Passing(chain(&error))),
                Some(Ok(chunk)) => chunk,
            };
            let length = progress.length.saturating_add(chunk.len() as u64);
            if length > size.unwrap_or(self.size_max) {
                return Err(Problem::Final(shown("the registry sends more than the image says")));
            }
            progress.add(&chunk).map_err(unwritten)?;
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
