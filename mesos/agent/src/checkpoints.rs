//! Writes the checkpoints that must not hold the agent up: status updates, completion marks, the boot ID and the like.
//!
//! Their content in memory is the truth. [`Checkpoint`] decides how each file follows it, and this actor performs
//! the writes.

mod fallback;

use std::collections::{HashMap, HashSet};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::{Context, Future, Node, Pid, Process, Promise};
use mesos_updates::checkpoint::{Change, Checkpoint, Place, Progress, Write};
use mesos_workload::File;
use tracing::{info, warn};

pub(crate) use self::fallback::Fallback;
use crate::disk;

/// How long anything waits for a write that neither succeeds nor fails.
pub(crate) const WRITE_WAIT_MAX: Duration = Duration::from_secs(3);

/// The delay before retrying a failed write.
const WRITE_RETRY_WAIT: Duration = Duration::from_secs(1);

/// A handle to the actor.
#[derive(Debug, Clone)]
pub(crate) struct Checkpoints {
    pid: Pid<CheckpointsProcess>,
}

impl Checkpoints {
    /// Starts the actor, which catches up with the files that an earlier agent has left in the fallback.
    pub(crate) fn start(node: &Node, fallback: Fallback, left: HashMap<PathBuf, Vec<u8>>) -> Self {
        let entry = |(path, content)| (path, Entry::new(Checkpoint::from_fallback(content)));
        let process = CheckpointsProcess {
            fallback,
            entries: left.into_iter().map(entry).collect(),
            writes: 0,
            timely: HashSet::new(),
            stalled: HashMap::new(),
        };
        Checkpoints { pid: node.spawn(process) }
    }

    /// Changes a file. The future completes when the change is durable, or is no longer worth waiting for.
    pub(crate) fn change(&self, path: PathBuf, change: Change) -> Future<Progress> {
        let (promise, progress) = Promise::pair();
        self.pid.tell(move |checkpoints, cx| {
            let entry = checkpoints.entries.entry(path.clone()).or_default();
            entry.is_open |= matches!(change, Change::Append(_));
            entry.checkpoint.change(change);
            entry.waiting.push(promise);
            checkpoints.advance(cx, &path);
        });
        progress
    }

    /// Replaces a file, like [`change`](Self::change).
    pub(crate) fn store(&self, file: File) -> Future<Progress> {
        self.change(file.path, Change::Replace(file.content))
    }

    /// Prepares for appending to an existing file whose content is equivalent to `content`.
    pub(crate) fn open(&self, path: PathBuf, content: Vec<u8>) {
        self.pid.tell(move |checkpoints, _cx| {
            let entry = checkpoints.entries.entry(path).or_insert(Entry::new(Checkpoint::stored(content)));
            entry.is_open = true;
        });
    }

    /// Ends the appends to a file. Its content leaves the memory once it is written.
    pub(crate) fn close(&self, path: PathBuf) {
        self.pid.tell(move |checkpoints, cx| {
            if let Some(entry) = checkpoints.entries.get_mut(&path) {
                entry.is_open = false;
                checkpoints.advance(cx, &path);
            }
        });
    }

    /// Removes a closed file instead of catching up with it.
    pub(crate) fn abandon(&self, path: PathBuf) {
        self.pid.tell(move |checkpoints, cx| {
            if let Some(entry) = checkpoints.entries.get_mut(&path).filter(|entry| !entry.is_open) {
                entry.checkpoint.change(Change::Remove);
                checkpoints.advance(cx, &path);
            }
        });
    }

    /// Completes when all changes of a file are durable. The future of an earlier call is abandoned.
    pub(crate) fn durable(&self, path: PathBuf) -> Future<()> {
        let (promise, durable) = Promise::pair();
        self.pid.tell(move |checkpoints, cx| {
            let Some(entry) = checkpoints.entries.get_mut(&path) else { return promise.set(()) };
            entry.waiting_until_durable = Some(promise);
            checkpoints.advance(cx, &path);
        });
        durable
    }

    /// Stops the actor.
    pub(crate) fn terminate(&self) {
        self.pid.terminate();
    }
}

#[derive(Default)]
struct Entry {
    checkpoint: Checkpoint,
    /// Whether more will be appended.
    is_open: bool,
    waiting: Vec<Promise<Progress>>,
    waiting_until_durable: Option<Promise<()>>,
}

impl Entry {
    fn new(checkpoint: Checkpoint) -> Self {
        Entry { checkpoint, ..Entry::default() }
    }
}

struct CheckpointsProcess {
    fallback: Fallback,
    entries: HashMap<PathBuf, Entry>,
    /// Numbers the writes.
    writes: u64,
    /// The writes in progress that are not overdue.
    timely: HashSet<u64>,
    /// The overdue writes.
    stalled: HashMap<u64, Place>,
}

impl Process for CheckpointsProcess {
    const ID_PREFIX: &'static str = "checkpoints";
    const IS_ESSENTIAL: bool = true;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        let mut paths: Vec<PathBuf> = self.entries.keys().cloned().collect();
        paths.sort();
        for path in paths {
            self.advance(cx, &path);
        }
    }
}

impl CheckpointsProcess {
    /// Begins the writes that a file needs, and answers those who wait for it.
    fn advance(&mut self, cx: &mut Context<Self>, path: &Path) {
        while let Some(write) = self.entries.get_mut(path).and_then(|entry| entry.checkpoint.next_write()) {
            self.begin(cx, path, write);
        }
        let Some(entry) = self.entries.get_mut(path) else { return };
        let progress = entry.checkpoint.progress();
        if progress != Progress::Writing {
            entry.waiting.drain(..).for_each(|promise| promise.set(progress));
        }
        if let Some(promise) = entry.waiting_until_durable.take_if(|_| progress == Progress::Durable) {
            promise.set(());
        }
        if entry.checkpoint.is_settled() && !entry.is_open {
            self.entries.remove(path);
        }
    }

    fn begin(&mut self, cx: &mut Context<Self>, path: &Path, Write { place, change }: Write) {
        // Each write to a stalled disk would hold a thread.
        if self.stalled.values().any(|stalled| *stalled == place) {
            let error = io::Error::new(io::ErrorKind::TimedOut, "an earlier write has not returned");
            return self.record(cx, path, place, Err(error));
        }
        self.writes += 1;
        let number = self.writes;
        self.timely.insert(number);
        let is_late = self.entries.get(path).is_some_and(|entry| entry.checkpoint.is_behind());
        let (fallback, target) = (self.fallback.clone(), path.to_owned());
        let work = move || match place {
            Place::Fallback => fallback.apply(&target, &change),
            // Nothing would collect a directory that has been collected in the meantime.
            Place::File if is_late && fallback.is_collected(&target) => Ok(()),
            Place::File => disk::apply(&target, &change),
        };
        let timer = cx.spawn_timer(WRITE_WAIT_MAX, {
            let path = path.to_owned();
            move |checkpoints, cx| checkpoints.overdue(cx, &path, place, number)
        });
        let path = path.to_owned();
        cx.run_blocking(work, move |checkpoints, cx, outcome| {
            timer.cancel();
            checkpoints.timely.remove(&number);
            checkpoints.stalled.remove(&number);
            checkpoints.record(cx, &path, place, outcome);
            checkpoints.advance(cx, &path);
        });
    }

    fn overdue(&mut self, cx: &mut Context<Self>, path: &Path, place: Place, number: u64) {
        if self.timely.remove(&number)
            && let Some(entry) = self.entries.get_mut(path)
        {
            warn!(path = %path.display(), ?place, "the write of a checkpoint has stalled; going on without it");
            self.stalled.insert(number, place);
            entry.checkpoint.overdue(place);
            self.advance(cx, path);
        }
    }

    fn record(&mut self, cx: &mut Context<Self>, path: &Path, place: Place, outcome: io::Result<()>) {
        let Some(Entry { checkpoint, .. }) = self.entries.get_mut(path) else { return };
        let was_behind = checkpoint.is_behind();
        let Err(reason) = outcome else {
            checkpoint.written(place);
            if was_behind && !checkpoint.is_behind() {
                info!(path = %path.display(), "a checkpoint has caught up");
            }
            return;
        };
        checkpoint.failed(place);
        if !was_behind && place == Place::File {
            warn!(path = %path.display(), %reason, "failed to write a checkpoint; going on, and retrying");
        }
        let path = path.to_owned();
        cx.delay(WRITE_RETRY_WAIT, move |checkpoints, cx| {
            if let Some(entry) = checkpoints.entries.get_mut(&path) {
                entry.checkpoint.retry(place);
                checkpoints.advance(cx, &path);
            }
        });
    }
}
