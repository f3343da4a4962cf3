//! The actor that stores variables in a log.

use std::collections::{BTreeSet, VecDeque};

use libprocess::{Context, Future, FutureError, Process, Promise};
use mesos_log::{Entry, Log, Reader, Writer};
use tracing::{info, warn};

use super::snapshots::{Change, Snapshots};
use crate::{Variable, Version};

/// An operation on variables. Operations run one at a time.
pub(super) enum Operation {
    Get { name: String, done: Promise<Option<Variable>> },
    Names { done: Promise<BTreeSet<String>> },
    Set { variable: Variable, replaced: Version, done: Promise<bool> },
    Expunge { variable: Variable, done: Promise<bool> },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// This process is not the elected writer.
    NotWriter,
    /// An election, a read or a write is in progress.
    Busy,
    /// This process is the writer and has loaded the variables.
    Ready,
}

pub(super) struct LogStorageProcess {
    reader: Reader,
    writer: Writer,
    stage: Stage,
    waiting: VecDeque<Operation>,
    snapshots: Snapshots,
}

impl Process for LogStorageProcess {
    const ID_PREFIX: &'static str = "log-storage";
}

impl LogStorageProcess {
    pub(super) fn new(log: &Log) -> Self {
        Self {
            reader: log.reader(),
            writer: log.writer(),
            stage: Stage::NotWriter,
            waiting: VecDeque::new(),
            snapshots: Snapshots::default(),
        }
    }

    pub(super) fn submit<T>(
        &mut self,
        cx: &mut Context<Self>,
        operation: impl FnOnce(Promise<T>) -> Operation,
    ) -> Future<T> {
        let (promise, future) = Promise::pair();
        self.waiting.push_back(operation(promise));
        self.work(cx);
        future
    }

    fn work(&mut self, cx: &mut Context<Self>) {
        if self.waiting.is_empty() {
            return;
        }
        match self.stage {
            Stage::Busy => {}
            Stage::NotWriter => self.start(cx),
            Stage::Ready => {
                while self.stage == Stage::Ready
                    && let Some(operation) = self.waiting.pop_front()
                {
                    self.perform(cx, operation);
                }
            }
        }
    }

    /// Becomes the only writer and loads the variables from the log.
    fn start(&mut self, cx: &mut Context<Self>) {
        self.stage = Stage::Busy;
        cx.run(self.writer.start(), |process, cx, started| match started {
            Ok(Some(end)) => process.read(cx, end),
            Ok(None) => process.start(cx),
            Err(error) => process.fail(&error.to_string()),
        });
    }

    fn read(&mut self, cx: &mut Context<Self>, end: u64) {
        let reader = self.reader.clone();
        let entries = self.reader.beginning().and_then(move |begin| reader.read(begin, end));
        cx.run(entries, move |process, cx, entries| {
            match entries.map_err(|error| error.to_string()).and_then(replay) {
                Ok(snapshots) => {
                    info!(end, variables = snapshots.names().count(), "read the state from the log");
                    process.snapshots = snapshots;
                    process.stage = Stage::Ready;
                    process.work(cx);
                }
                Err(reason) => process.fail(&reason),
            }
        });
    }

    fn fail(&mut self, reason: &str) {
        self.stage = Stage::NotWriter;
        for operation in self.waiting.drain(..) {
            match operation {
                Operation::Get { done, .. } => done.fail(reason.to_owned()),
                Operation::Names { done } => done.fail(reason.to_owned()),
                Operation::Set { done, .. } | Operation::Expunge { done, .. } => done.fail(reason.to_owned()),
            }
        }
    }

    fn perform(&mut self, cx: &mut Context<Self>, operation: Operation) {
        match operation {
            Operation::Get { name, done } => done.set(self.snapshots.get(&name).cloned()),
            Operation::Names { done } => done.set(self.snapshots.names().cloned().collect()),
            Operation::Set { variable, replaced, done } => {
                let stored = self.snapshots.get(&variable.name);
                if stored.is_some_and(|stored| stored.version != replaced) {
                    return done.set(false);
                }
                self.append(cx, Change::Set(variable), done);
            }
            Operation::Expunge { variable, done } => {
                let stored = self.snapshots.get(&variable.name);
                if stored.is_none_or(|stored| stored.version != variable.version) {
                    return done.set(false);
                }
                self.append(cx, Change::Expunge(variable.name), done);
            }
        }
    }

    fn append(&mut self, cx: &mut Context<Self>, change: Change, done: Promise<bool>) {
        self.stage = Stage::Busy;
        let entry = bytes::Bytes::from(change.encode());
        let bytes = entry.len() as u64;
        cx.run(self.writer.append(entry), move |process, cx, appended| {
            process.appended(change, bytes, appended, done);
            process.work(cx);
        });
    }

    fn appended(
        &mut self,
        change: Change,
        bytes: u64,
        appended: Result<Option<u64>, FutureError>,
        done: Promise<bool>,
    ) {
        // Unless the append succeeded, the cached state may be stale.
        self.stage = Stage::NotWriter;
        let position = match appended {
            Ok(Some(position)) => position,
            Ok(None) => {
                info!("another writer has taken over the log");
                return done.set(false);
            }
            Err(error) => return done.fail(error.to_string()),
        };
        self.snapshots.change(change, position, bytes);
        self.stage = Stage::Ready;
        done.set(true);
        if let Some(to) = self.snapshots.truncation(position.saturating_add(1)) {
            // Truncate in the background. If that fails, the next operation fails too.
            self.writer.truncate(to).on_any(move |truncated| {
                if let Err(error) = truncated {
                    warn!(to, %error, "failed to truncate the log");
                }
            });
        }
    }
}

fn replay(entries: Vec<Entry>) -> Result<Snapshots, String> {
    let mut snapshots = Snapshots::default();
    for entry in entries {
        snapshots.apply(entry.position, &entry.data).map_err(|error| error.to_string())?;
    }
    Ok(snapshots)
}
