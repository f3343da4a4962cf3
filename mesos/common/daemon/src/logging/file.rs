//! A log file with size-based rotation. A full, read-only or stalled disk costs lines, and never stops the daemon.

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tracing::{Level, Metadata, warn};
use tracing_subscriber::fmt::MakeWriter;

/// Size at which the log file is rotated to `NAME.1`, replacing the previous one.
const SIZE_MAX: u64 = 1 << 30;

/// The most bytes that wait for the disk.
const QUEUED_BYTES_MAX: usize = 4 << 20;

/// The longest wait for the disk. After one has timed out, nobody waits until the disk has caught up.
const WAIT_MAX: Duration = Duration::from_millis(250);

/// An append-only file that a thread of its own writes. Clones write to the same file.
#[derive(Clone, Debug, Default)]
pub(super) struct LogFile {
    shared: Arc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    queue: Mutex<Queue>,
    has_lines: Condvar,
    has_written: Condvar,
}

#[derive(Debug, Default)]
struct Queue {
    bytes: Vec<u8>,
    /// The number of lines that were ever queued, and of those that the thread is done with.
    queued: u64,
    done: u64,
    /// The number of lost lines that have not been reported.
    lost: u64,
    is_stalled: bool,
}

impl LogFile {
    /// Opens the file, creating its directory if necessary. On a full or read-only disk, later lines try again.
    pub(super) fn open(path: PathBuf) -> io::Result<LogFile> {
        LogFile::with_size_max(path, SIZE_MAX)
    }

    fn with_size_max(path: PathBuf, size_max: u64) -> io::Result<LogFile> {
        let mut file = RotatingFile { path, file: None, size: 0, size_max, is_torn: false };
        match file.open() {
            Err(error) if stout::fs::reserve::is_full(&error) => {}
            Err(error) if error.kind() == ErrorKind::ReadOnlyFilesystem => {}
            opened => drop(opened?),
        }
        let log = LogFile::default();
        let writer = log.clone();
        std::thread::Builder::new().name("log-file".to_owned()).spawn(move || writer.drain_into(file))?;
        Ok(log)
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.shared.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn push(&self, line: &[u8]) {
        let mut queue = self.queue();
        if queue.bytes.len() >= QUEUED_BYTES_MAX {
            queue.lost += 1;
            return;
        }
        queue.bytes.extend_from_slice(line);
        queue.queued += 1;
        self.shared.has_lines.notify_one();
    }

    /// Waits until the lines so far are written, unless the disk is stalled.
    pub(super) fn wait(&self) {
        let queue = self.queue();
        let last = queue.queued;
        let is_pending = |queue: &mut Queue| queue.done < last && !queue.is_stalled;
        let waited = self.shared.has_written.wait_timeout_while(queue, WAIT_MAX, is_pending);
        let (mut queue, outcome) = waited.unwrap_or_else(PoisonError::into_inner);
        queue.is_stalled |= outcome.timed_out();
    }

    fn drain_into(&self, mut file: impl Write) {
        loop {
            let waited = self.shared.has_lines.wait_while(self.queue(), |queue| queue.done == queue.queued);
            let mut queue = waited.unwrap_or_else(PoisonError::into_inner);
            let (bytes, last) = (std::mem::take(&mut queue.bytes), queue.queued);
            drop(queue);
            let is_written = file.write_all(&bytes).is_ok();

            let mut queue = self.queue();
            if !is_written {
                queue.lost += last - queue.done;
            }
            queue.done = last;
            let lines = if is_written { std::mem::take(&mut queue.lost) } else { 0 };
            // The warning below must not wait for this thread.
            queue.is_stalled = lines > 0;
            drop(queue);
            self.shared.has_written.notify_all();
            if lines > 0 {
                warn!(lines, "the log file lacks lines, because its disk was full, failed or stalled");
            }
        }
    }
}

/// Writes the line of one event.
pub(super) struct LineWriter<'a> {
    log: &'a LogFile,
    /// Whether the line may be the last before an exit.
    is_urgent: bool,
}

impl Write for LineWriter<'_> {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.log.push(line);
        if self.is_urgent {
            self.log.wait();
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl<'a> MakeWriter<'a> for LogFile {
    type Writer = LineWriter<'a>;

    fn make_writer(&'a self) -> LineWriter<'a> {
        LineWriter { log: self, is_urgent: false }
    }

    fn make_writer_for(&'a self, metadata: &Metadata<'_>) -> LineWriter<'a> {
        LineWriter { log: self, is_urgent: *metadata.level() <= Level::WARN }
    }
}

struct RotatingFile {
    path: PathBuf,
    file: Option<File>,
    size: u64,
    size_max: u64,
    /// Whether a failed write has left part of a line.
    is_torn: bool,
}

impl RotatingFile {
    fn open(&mut self) -> io::Result<&mut File> {
        let file = match self.file.take() {
            Some(file) => file,
            None => {
                self.path.parent().map_or(Ok(()), fs::create_dir_all)?;
                let file = append_to(&self.path)?;
                self.size = file.metadata()?.len();
                file
            }
        };
        Ok(self.file.insert(file))
    }

    fn rotate(&mut self) -> io::Result<()> {
        fs::rename(&self.path, self.path.with_added_extension("1"))?;
        self.file = Some(append_to(&self.path)?);
        self.size = 0;
        Ok(())
    }
}

fn append_to(path: &Path) -> io::Result<File> {
    OpenOptions::new().append(true).create(true).open(path)
}

impl Write for RotatingFile {
    fn write(&mut self, lines: &[u8]) -> io::Result<usize> {
        let written = self.open()?.write(lines)?;
        self.size += written as u64;
        self.is_torn = lines[..written].last().is_some_and(|byte| *byte != b'\n');
        Ok(written)
    }

    fn write_all(&mut self, mut lines: &[u8]) -> io::Result<()> {
        if self.is_torn {
            self.write(b"\n").map(drop)?;
        }
        if self.size >= self.size_max {
            // If rotation fails, let the file keep growing rather than lose messages.
            let _ = self.rotate();
        }
        while !lines.is_empty() {
            match self.write(lines)? {
                0 => return Err(ErrorKind::WriteZero.into()),
                written => lines = &lines[written..],
            }
        }
        Ok(())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(log: &LogFile, line: &str) {
        log.push(line.as_bytes());
        let last = log.queue().queued;
        while log.queue().done < last {
            log.wait();
        }
    }

    #[test]
    fn file_is_rotated_at_size_limit() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("logs/test.INFO");
        let log = LogFile::with_size_max(path.clone(), 8).unwrap();
        for line in ["first\n", "second\n", "third\n"] {
            write(&log, line);
        }
        assert_eq!(fs::read_to_string(path.with_extension("INFO.1")).unwrap(), "first\nsecond\n");
        assert_eq!(fs::read_to_string(&path).unwrap(), "third\n");
        // Reopening keeps the existing contents.
        write(&LogFile::with_size_max(path.clone(), 8).unwrap(), "more\n");
        assert_eq!(fs::read_to_string(&path).unwrap(), "third\nmore\n");
    }

    #[test]
    fn stalled_disk_costs_one_wait_and_bounded_memory() {
        // Nothing drains this one.
        let log = LogFile::default();
        let line = vec![b'x'; QUEUED_BYTES_MAX / 4];
        for _ in 0..10 {
            LineWriter { log: &log, is_urgent: true }.write_all(&line).unwrap();
            assert!(log.queue().is_stalled);
        }
        assert_eq!(log.queue().bytes.len(), QUEUED_BYTES_MAX);
        assert_eq!(log.queue().lost, 6);
    }

    #[test]
    fn lines_that_meet_a_full_disk_are_counted() {
        let log = LogFile::default();
        let (writer, no_room) = (log.clone(), io::Cursor::new([0; 0]));
        std::thread::spawn(move || writer.drain_into(no_room));
        write(&log, "first\n");
        write(&log, "second\n");
        assert_eq!(log.queue().lost, 2);
    }
}
