//! The part of the schedule that is kept on disk, so that the agent's memory does not grow with its sandboxes.
//!
//! The files are only meaningful to the process that wrote them. A restarted agent finds its garbage again.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use libprocess::{Context, Time};
use mesos_workload::Garbage;
use tracing::warn;

use super::GcProcess;

/// The number of paths in a file. The schedule in memory holds up to twice as many.
pub(super) const BATCH_SIZE: usize = 4096;

/// The paths on disk.
#[derive(Debug, Default)]
pub(super) struct Overflow {
    /// The number of paths in each file, by their earliest deadline and the file's number.
    batches: BTreeMap<(Time, u64), usize>,
    next_number: u64,
    /// Whether a transfer from or to the disk is in progress.
    is_busy: bool,
    /// Whether a transfer has failed since the last check of the disk.
    pub(super) has_failed: bool,
}

impl Overflow {
    /// Returns the number of paths.
    pub(super) fn len(&self) -> usize {
        self.batches.values().sum()
    }
}

impl GcProcess {
    fn overflow_directory(&self) -> PathBuf {
        self.options.work_dir.join("meta/gc")
    }

    /// Removes the files of the previous agent process.
    pub(super) fn clear_overflow(&mut self, cx: &mut Context<Self>) {
        let directory = self.overflow_directory();
        self.overflow.is_busy = true;
        cx.run_blocking(
            move || stout::fs::remove_dir(directory),
            |gc, cx, removed| gc.transferred(cx, removed),
        );
    }

    /// Returns when to read the next file, or `None` if there is none or other work must finish first.
    pub(super) fn next_reload(&self) -> Option<Time> {
        let has_room = self.aging.len() + self.removing.len() < BATCH_SIZE;
        let ((time, _), _) = self.overflow.batches.first_key_value()?;
        (has_room && !self.overflow.is_busy).then_some(*time)
    }

    /// Moves the last paths of a long schedule to a file.
    pub(super) fn spill(&mut self, cx: &mut Context<Self>) {
        if self.overflow.is_busy || self.overflow.has_failed || self.schedule.len() <= 2 * BATCH_SIZE {
            return;
        }
        let Some((time, paths)) = self.schedule.take_last(BATCH_SIZE) else { return };
        let number = self.overflow.next_number;
        self.overflow.next_number += 1;
        self.overflow.is_busy = true;
        self.overflow.batches.insert((time, number), paths.len());
        let directory = self.overflow_directory();
        cx.run_blocking(
            move || (write(&directory, number, &paths), paths),
            move |gc, cx, (written, paths)| {
                if written.is_err() {
                    gc.overflow.batches.remove(&(time, number));
                    (gc.return_unused)(paths);
                }
                gc.transferred(cx, written);
            },
        );
    }

    /// Reads the file that is due first. Its paths may have been reused since, which only the agent knows.
    pub(super) fn reload(&mut self, cx: &mut Context<Self>) {
        let Some(((_, number), count)) = self.overflow.batches.pop_first() else { return };
        self.overflow.is_busy = true;
        let file = self.overflow_directory().join(number.to_string());
        cx.run_blocking(
            move || take(&file),
            move |gc, cx, paths| match paths {
                Ok(paths) => (gc.return_unused)(paths),
                Err(error) => {
                    if error.kind() != io::ErrorKind::NotFound {
                        let retry = gc.horizon.max(cx.now()) + gc.options.watch_interval;
                        gc.overflow.batches.insert((retry, number), count);
                    }
                    gc.transferred(cx, Err(error));
                }
            },
        );
    }

    /// Schedules paths from a file again, by their modification times.
    pub(super) fn restore(&mut self, cx: &mut Context<Self>, mut paths: Vec<PathBuf>) {
        paths.retain(|path| {
            !self.aging.contains_key(path) && !self.schedule.contains(path) && !self.spared.contains(path)
        });
        self.collect(
            cx,
            paths.into_iter().map(|path| Garbage { path, fresh: false }).collect(),
            Duration::ZERO,
        );
        self.transferred(cx, Ok(()));
    }

    fn transferred(&mut self, cx: &mut Context<Self>, outcome: io::Result<()>) {
        self.overflow.is_busy = false;
        if let Err(error) = outcome {
            let directory = self.overflow_directory();
            warn!(path = %directory.display(), %error, "failed to access the garbage collection schedule");
            self.overflow.has_failed = true;
        }
        self.advance(cx);
    }
}

fn write(directory: &Path, number: u64, paths: &[PathBuf]) -> io::Result<()> {
    fs::create_dir_all(directory)?;
    let file = directory.join(number.to_string());
    fs::write(&file, serde_json::to_vec(paths)?).inspect_err(|_| drop(fs::remove_file(&file)))
}

fn take(file: &Path) -> io::Result<Vec<PathBuf>> {
    let paths = serde_json::from_slice(&fs::read(file)?)?;
    fs::remove_file(file)?;
    Ok(paths)
}
