//! Polls a sandbox for file rotations.

use std::collections::VecDeque;
use std::time::Duration;

use anyhow::Context as _;
use libprocess::http::ClientResponse;
use mesos_api::v1::FileInfo;
use tokio::sync::{mpsc, oneshot, watch as signal};
use tokio::time::Instant;

use crate::api::NotFound;
use crate::sandbox::Sandbox;

/// Poll intervals while the file grows fast, and otherwise. With rotation at 100 MB, this keeps up with 2
/// GB/s.
const POLL_INTERVAL_FAST: Duration = Duration::from_millis(5);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Growth between two polls at which a file counts as growing fast.
const FAST_BYTES: u64 = 1 << 20;

/// While the file grows slowly, the pause between polls is at least this multiple of a poll's duration, so
/// that polling does not monopolize the agent.
const THROTTLE_FACTOR: u32 = 4;

/// Maximum number of rotated files kept readable through open downloads. They use disk space on the agent.
pub(super) const COPIES_MAX: usize = 16;

/// No further download is opened once the open ones have this total size.
const COPIES_BYTES_MAX: u64 = 1600 << 20;

/// Number of leading bytes kept to identify a file.
const HEAD_BYTES: usize = 256;

/// Maximum number of rotated files tracked, so that the size of a loss can be reported.
const ROTATED_MAX: usize = 10_000;

/// The result of a poll.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct View {
    /// The number of rotations so far, which is also the generation of the current file.
    pub(super) generation: u64,
    /// Whether a file was rotated before its first bytes were known, which would hide an earlier rotation.
    pub(super) has_unverified_rotation: bool,
}

/// A rotated file.
pub(super) struct RotatedFile {
    pub(super) size: u64,
    /// A download of the whole file, or `None` if it was lost.
    pub(super) copy: Option<ClientResponse>,
    /// Whether earlier rotations were missed between polls.
    pub(super) missed: bool,
}

/// A handle to the polling task, which stops when the handle is dropped.
pub(super) struct Watch {
    requests: mpsc::UnboundedSender<Request>,
    latest: signal::Receiver<View>,
}

enum Request {
    Poll(oneshot::Sender<anyhow::Result<View>>),
    Take(u64, oneshot::Sender<Option<RotatedFile>>),
    ReadThrough(u64),
}

impl Watch {
    /// Polls once and starts the polling task. With `from_beginning`, an existing rotated file counts as the
    /// first generation.
    pub(super) async fn start(
        sandbox: Sandbox,
        name: &str,
        from_beginning: bool,
    ) -> anyhow::Result<(Self, View)> {
        let (requests, received) = mpsc::unbounded_channel();
        let (sender, latest) = signal::channel(View::default());
        let (directory, name) = name.rsplit_once('/').unwrap_or(("", name));
        let mut watcher = Watcher {
            sandbox,
            directory: directory.to_owned(),
            name: name.to_owned(),
            view: View::default(),
            renamed: None,
            size: 0,
            fast: false,
            rotated: VecDeque::new(),
            head: Vec::new(),
            latest: sender,
        };
        if !from_beginning {
            watcher.renamed = watcher.list().await?.renamed;
        }
        watcher.poll().await?;
        let view = watcher.view;
        tokio::spawn(watcher.run(received));
        Ok((Self { requests, latest }, view))
    }

    /// Returns the result of the latest poll.
    pub(super) fn latest(&self) -> View {
        *self.latest.borrow()
    }

    /// Polls immediately.
    pub(super) async fn poll(&self) -> anyhow::Result<View> {
        self.ask(Request::Poll).await?
    }

    /// Removes and returns the rotated file of a generation.
    pub(super) async fn take(&self, generation: u64) -> anyhow::Result<Option<RotatedFile>> {
        self.ask(|reply| Request::Take(generation, reply)).await
    }

    /// Releases the files older than `generation`.
    pub(super) fn read_through(&self, generation: u64) {
        // The polling task lives as long as this handle.
        let _ = self.requests.send(Request::ReadThrough(generation));
    }

    async fn ask<T>(&self, request: impl FnOnce(oneshot::Sender<T>) -> Request) -> anyhow::Result<T> {
        let (reply, received_reply) = oneshot::channel();
        let _ = self.requests.send(request(reply));
        received_reply.await.context("the file watcher has stopped")
    }
}

/// Distinguishes rotated files that had the same name. A rotated file is never modified.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Identity {
    size: u64,
    modified: i64,
}

struct Listing {
    size: u64,
    renamed: Option<Identity>,
}

struct Watcher {
    sandbox: Sandbox,
    directory: String,
    name: String,
    view: View,
    renamed: Option<Identity>,
    size: u64,
    fast: bool,
    /// The rotated files with their generations, oldest first.
    rotated: VecDeque<(u64, RotatedFile)>,
    /// The first bytes of the current file, once known, used to recognize it after rotation.
    head: Vec<u8>,
    latest: signal::Sender<View>,
}

impl Watcher {
    async fn run(mut self, mut requests: mpsc::UnboundedReceiver<Request>) {
        let mut pause = POLL_INTERVAL_FAST;
        loop {
            let request = tokio::time::timeout(pause, requests.recv()).await;
            let reply = match request {
                Ok(None) => return,
                Ok(Some(Request::Poll(reply))) => Some(reply),
                Ok(Some(Request::Take(generation, reply))) => {
                    let _ = reply.send(self.take(generation));
                    continue;
                }
                Ok(Some(Request::ReadThrough(generation))) => {
                    self.rotated.retain(|(number, _)| *number >= generation);
                    continue;
                }
                Err(_) => None,
            };
            let start = Instant::now();
            let polled = self.poll().await;
            let usual = if self.fast { POLL_INTERVAL_FAST } else { POLL_INTERVAL };
            pause = if self.fast { usual } else { usual.max(start.elapsed() * THROTTLE_FACTOR) };
            // A failed background poll is simply retried.
            if let Some(reply) = reply {
                let _ = reply.send(polled.map(|()| self.view));
            }
        }
    }

    fn take(&mut self, generation: u64) -> Option<RotatedFile> {
        let at = self.rotated.iter().position(|(number, _)| *number == generation)?;
        self.rotated.remove(at).map(|(_, rotated)| rotated)
    }

    async fn poll(&mut self) -> anyhow::Result<()> {
        let mut seen = self.list().await?;
        while let Some(rotated) = seen.renamed.filter(|renamed| Some(*renamed) != self.renamed) {
            let copy = match self.can_keep_copy() {
                true => self.sandbox.download(&self.path(&format!("{}.1", self.name))).await.ok(),
                false => None,
            };
            let begins = self.head_matches().await;
            self.view.has_unverified_rotation |= begins.is_none();
            // The download is valid only if no further rotation has happened since.
            seen = self.list().await?;
            let copy = copy.filter(|_| seen.renamed == Some(rotated));
            if self.rotated.len() < ROTATED_MAX {
                let rotated =
                    RotatedFile { size: rotated.size, copy, missed: begins.is_some_and(|same| !same) };
                self.rotated.push_back((self.view.generation, rotated));
            }
            self.head.clear();
            self.view.generation += 1;
            self.renamed = Some(rotated);
        }
        self.remember_head(&seen).await;
        self.fast = seen.size.abs_diff(self.size) >= FAST_BYTES;
        self.size = seen.size;
        self.latest.send_replace(self.view);
        Ok(())
    }

    fn can_keep_copy(&self) -> bool {
        let copies = self.rotated.iter().filter(|(_, rotated)| rotated.copy.is_some());
        let sizes: Vec<u64> = copies.map(|(_, rotated)| rotated.size).collect();
        sizes.len() < COPIES_MAX && sizes.iter().sum::<u64>() < COPIES_BYTES_MAX
    }

    /// Records the first bytes of the current file, unless it was rotated during the read.
    async fn remember_head(&mut self, seen: &Listing) {
        if !self.head.is_empty() || seen.size == 0 {
            return;
        }
        let Ok(head) = self.head_of(&self.name).await else { return };
        let same = self.list().await.is_ok_and(|after| after.renamed == seen.renamed);
        if same && head.len() == HEAD_BYTES {
            self.head = head;
        }
    }

    /// Returns whether the rotated file is the previously current one, or `None` if that is unknown.
    async fn head_matches(&self) -> Option<bool> {
        if self.head.is_empty() {
            return None;
        }
        let head = self.head_of(&format!("{}.1", self.name)).await.ok()?;
        Some(head == self.head)
    }

    async fn head_of(&self, name: &str) -> anyhow::Result<Vec<u8>> {
        let (mut head, _) = self.sandbox.read(&self.path(name), 0).await?;
        head.truncate(HEAD_BYTES);
        Ok(head)
    }

    async fn list(&self) -> anyhow::Result<Listing> {
        let files = match self.sandbox.list(&self.directory).await {
            // Nothing has been written yet.
            Err(error) if error.is::<NotFound>() => Vec::new(),
            listed => listed?,
        };
        let find = |name: &str| files.iter().find(|file| file.path.rsplit('/').next() == Some(name));
        let renamed = find(&format!("{}.1", self.name)).map(|file| Identity {
            size: file.size(),
            modified: file.mtime.as_ref().map_or(0, |time| time.nanoseconds),
        });
        Ok(Listing { size: find(&self.name).map_or(0, FileInfo::size), renamed })
    }

    fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.directory)
    }
}
