//! A size-limited, rotating log file.

mod gap;

use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::Rotation;
use gap::{Gap, MARKER_BYTES_MAX};

/// The file name suffix of a compressed log.
const GZIP_SUFFIX: &str = ".gz";

/// The maximum number of digits in a byte count.
const COUNT_BYTES_MAX: u64 = 20;

/// The directory of a [`Log`].
pub trait LogDirectory: Send + Sync {
    /// Opens or creates a file for writing at its end.
    fn append(&self, name: &str) -> io::Result<File>;
    /// Opens a file for reading.
    fn read(&self, name: &str) -> io::Result<File>;
    /// Renames a file, replacing `to`.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    /// Removes a file.
    fn remove(&self, name: &str) -> io::Result<()>;
    /// Returns a file without a name that occupies a block until it is closed, if that is possible.
    fn spare_block(&self) -> Option<File> {
        None
    }
}

/// Writes to `<name>` and renames it to `<name>.1` when it would exceed its size limit. Output that cannot be written
/// is dropped, and a line in its place says how much and why.
pub struct Log {
    directory: Arc<dyn LogDirectory>,
    name: &'static str,
    rotation: Rotation,
    file: File,
    size: u64,
    /// Whether `file` has been rotated, and its successor could not be created yet.
    is_renamed: bool,
    /// The [count](Self::count_name), once it has been read.
    rotated: Option<u64>,
    gap: Gap,
    /// Space for the marker of a log that ends on a full disk.
    spare: Option<File>,
    /// The thread that is compressing a rotated file.
    compression: Option<JoinHandle<()>>,
}

impl Log {
    /// How often to call [`mark_gap`](Self::mark_gap) while a log [has a gap](Self::has_gap) and gets no output.
    pub const RETRY_INTERVAL: Duration = Duration::from_secs(1);

    /// Returns the name of the file that has the decimal number of bytes that were rotated out of the log
    /// `name`. Rotated files can be identical, so only this count shows a reader whether it has missed one.
    #[must_use]
    pub fn count_name(name: &str) -> String {
        format!(".{name}.rotated")
    }

    /// Opens or creates the file.
    pub fn open(
        directory: Arc<dyn LogDirectory>,
        name: &'static str,
        rotation: Rotation,
    ) -> io::Result<Self> {
        let file = directory.append(name)?;
        let size = file.metadata()?.len();
        Ok(Self {
            spare: directory.spare_block(),
            directory,
            name,
            rotation,
            file,
            size,
            is_renamed: false,
            rotated: None,
            gap: Gap::default(),
            compression: None,
        })
    }

    /// Appends bytes to the file, rotating first if they would exceed the size limit. After an error, the bytes that
    /// were not written are lost, and the log [has a gap](Self::has_gap).
    pub fn append(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        self.append_chunks(&mut bytes).inspect_err(|error| self.gap.widen(bytes.len() as u64, error))
    }

    /// Advances `bytes` past what it writes.
    fn append_chunks(&mut self, bytes: &mut &[u8]) -> io::Result<()> {
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        for chunk in bytes.chunks(usize::try_from(size_max).unwrap_or(usize::MAX).max(1)) {
            if !self.is_renamed && self.size > 0 && self.size.saturating_add(chunk.len() as u64) > size_max {
                self.rotate()?;
            }
            self.mark_gap()?;
            let (written, result) = self.gap.write(&mut self.file, chunk);
            self.size = self.size.saturating_add(written as u64);
            *bytes = &bytes[written..];
            result?;
        }
        Ok(())
    }

    /// Returns whether output has been lost, and the file does not say so yet.
    #[must_use]
    pub fn has_gap(&self) -> bool {
        self.gap.is_open()
    }

    /// Writes the marker for lost output, if there is any. It may exceed the size limit.
    pub fn mark_gap(&mut self) -> io::Result<()> {
        self.open_successor()?;
        self.write_marker()
    }

    fn write_marker(&mut self) -> io::Result<()> {
        let (written, result) = self.gap.mark(&mut self.file);
        self.size = self.size.saturating_add(written as u64);
        result
    }

    /// Returns the name of the rotated file of the given age.
    fn rotated_name(&self, age: u32) -> String {
        format!("{}.{age}", self.name)
    }

    /// Writes the [count](Self::count_name), with `bytes` more that leave the current file, and returns it.
    fn count(&mut self, bytes: u64) -> u64 {
        let name = Self::count_name(self.name);
        let read = || io::read_to_string(self.directory.read(&name)?.take(COUNT_BYTES_MAX));
        let before =
            *self.rotated.get_or_insert_with(|| read().ok().and_then(|it| it.parse().ok()).unwrap_or(0));
        let count = before.saturating_add(bytes);
        // The output matters more than its count.
        let _ = self.directory.append(&name).and_then(|mut file| {
            truncate(&mut file)?;
            file.write_all(count.to_string().as_bytes())
        });
        count
    }

    fn rotate(&mut self) -> io::Result<()> {
        self.finish_compression();
        let count = self.count(self.size);
        let shifted = (self.rotation.kept > 0).then(|| self.shift());
        if let Some(Ok(())) = shifted {
            self.is_renamed = true;
        } else {
            if let Err(error) = truncate(&mut self.file) {
                self.count(0);
                return Err(error);
            }
            self.gap.start_line();
            if let Some(Err(error)) = shifted {
                self.gap.widen(self.size, &format_args!("failed to rotate '{}': {error}", self.name));
            }
            self.size = 0;
        }
        self.rotated = Some(count);
        Ok(())
    }

    /// Completes a rotation. Repeating all of it would remove a rotated file with each attempt.
    fn open_successor(&mut self) -> io::Result<()> {
        if self.is_renamed {
            let file = self.directory.append(self.name)?;
            self.size = file.metadata()?.len();
            self.file = file;
            self.is_renamed = false;
            self.start_compression();
        }
        Ok(())
    }

    /// Increments the number of each rotated file and renames the current file to `<name>.1`. Fails if something,
    /// such as a directory, blocks that rename.
    fn shift(&self) -> io::Result<()> {
        // Remove the oldest file explicitly, because renaming a compressed file would not overwrite it.
        let _ = self.directory.remove(&self.rotated_name(self.rotation.kept));
        for age in (1..self.rotation.kept).rev() {
            let (from, to) = (self.rotated_name(age), self.rotated_name(age + 1));
            for suffix in ["", GZIP_SUFFIX] {
                let (from, to) = (format!("{from}{suffix}"), format!("{to}{suffix}"));
                // The user may have removed the file.
                let _ = self.directory.rename(&from, &to);
            }
        }
        ignore_missing(self.directory.rename(self.name, &self.rotated_name(1)))
    }

    /// Compresses the newest eligible rotated file in the background.
    fn start_compression(&mut self) {
        let age = 1 + u32::from(self.rotation.delays_compression);
        if !self.rotation.compresses || age > self.rotation.kept {
            return;
        }
        let (name, directory) = (self.rotated_name(age), Arc::clone(&self.directory));
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX).saturating_add(MARKER_BYTES_MAX);
        // A file that cannot be compressed is left as is.
        let compression = thread::Builder::new().spawn(move || drop(compress(&*directory, &name, size_max)));
        self.compression = compression.ok();
    }

    /// Ends the log. Bytes that the task has taken out of the file, by truncating or replacing it, count as rotated.
    pub fn finish(&mut self) {
        self.spare = None;
        // The rotated file is the last place for the marker. Nothing is left to tell of a failure.
        let _ = self.mark_gap().or_else(|_| self.write_marker());
        self.finish_compression();
        let present = || self.directory.read(self.name)?.metadata().map(|file| file.len());
        if self.size > 0
            && let Ok(present) = present()
            && present < self.size
        {
            self.count(self.size - present);
        }
    }

    /// Waits for any compression in progress to finish.
    fn finish_compression(&mut self) {
        if let Some(compression) = self.compression.take() {
            let _ = compression.join();
        }
    }
}

/// Replaces a file with its compressed version. A file over the size limit was enlarged by the user and is
/// rejected: it could keep this process, which is outside the container's resource limits, busy for days.
fn compress(directory: &dyn LogDirectory, name: &str, size_max: u64) -> io::Result<()> {
    let file = directory.read(name)?;
    if file.metadata()?.len() > size_max {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    let compressed = format!("{name}{GZIP_SUFFIX}");
    ignore_missing(directory.remove(&compressed))?;
    let mut encoder = GzEncoder::new(directory.append(&compressed)?, Compression::default());
    if let Err(error) = io::copy(&mut file.take(size_max), &mut encoder).and_then(|_| encoder.finish()) {
        // Remove the partial output.
        let _ = directory.remove(&compressed);
        return Err(error);
    }
    directory.remove(name)
}

fn truncate(file: &mut File) -> io::Result<()> {
    file.set_len(0)?;
    file.rewind()
}

fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    /// A directory in which no file can be opened for writing while it is full.
    struct Directory {
        path: tempfile::TempDir,
        is_full: AtomicBool,
    }

    impl LogDirectory for Directory {
        fn append(&self, name: &str) -> io::Result<File> {
            if self.is_full.load(Ordering::Relaxed) {
                return Err(io::Error::other("no inodes"));
            }
            let mut file = File::options().write(true).create(true).truncate(false).open(self.at(name))?;
            file.seek(io::SeekFrom::End(0)).map(|_| file)
        }

        fn read(&self, name: &str) -> io::Result<File> {
            File::open(self.at(name))
        }

        fn rename(&self, from: &str, to: &str) -> io::Result<()> {
            fs::rename(self.at(from), self.at(to))
        }

        fn remove(&self, name: &str) -> io::Result<()> {
            fs::remove_file(self.at(name))
        }
    }

    impl Directory {
        fn at(&self, name: &str) -> std::path::PathBuf {
            self.path.path().join(name)
        }

        fn text(&self, name: &str) -> String {
            fs::read_to_string(self.at(name)).unwrap()
        }
    }

    /// Returns a log whose next output rotates it.
    fn filled_log() -> (Arc<Directory>, Log) {
        let directory = Arc::new(Directory { path: tempfile::tempdir().unwrap(), is_full: false.into() });
        let rotation = Rotation { size_max: Some(4), ..Rotation::default() };
        let mut log = Log::open(directory.clone(), "stdout", rotation).unwrap();
        log.append(b"one\n").unwrap();
        (directory, log)
    }

    #[test]
    fn rotation_without_a_new_file_keeps_the_old_one_and_marks_the_gap() {
        let (directory, mut log) = filled_log();
        directory.is_full.store(true, Ordering::Relaxed);
        log.append(b"two\n").unwrap_err();
        log.append(b"three\n").unwrap_err();
        directory.is_full.store(false, Ordering::Relaxed);
        log.append(b"4\n").unwrap();
        assert_eq!(directory.text("stdout.1"), "one\n");
        assert_eq!(directory.text("stdout"), "[mesos: 10 bytes of output were lost: no inodes]\n4\n");
    }

    #[test]
    fn log_that_ends_without_a_new_file_marks_the_old_one() {
        let (directory, mut log) = filled_log();
        directory.is_full.store(true, Ordering::Relaxed);
        log.append(b"two\n").unwrap_err();
        log.finish();
        assert_eq!(directory.text("stdout.1"), "one\n[mesos: 4 bytes of output were lost: no inodes]\n");
    }

    #[test]
    fn file_that_cannot_be_renamed_is_emptied_with_a_marker() {
        let (directory, mut log) = filled_log();
        fs::create_dir_all(directory.at("stdout.1/blocker")).unwrap();
        log.append(b"two\n").unwrap();
        let text = directory.text("stdout");
        assert!(
            text.starts_with("[mesos: 4 bytes of output were lost: failed to rotate 'stdout': "),
            "{text}"
        );
        assert!(text.ends_with("]\ntwo\n"), "{text}");
    }
}
