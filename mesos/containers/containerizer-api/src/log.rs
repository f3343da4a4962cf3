//! A size-limited, rotating log file.

use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use flate2::Compression;
use flate2::write::GzEncoder;

use crate::Rotation;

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
}

/// Writes to `<name>` and renames it to `<name>.1` when it would exceed its size limit.
pub struct Log {
    directory: Arc<dyn LogDirectory>,
    name: &'static str,
    rotation: Rotation,
    file: File,
    size: u64,
    /// The thread that is compressing a rotated file.
    compression: Option<JoinHandle<()>>,
}

impl Log {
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
        Ok(Self { directory, name, rotation, file, size, compression: None })
    }

    /// Appends bytes to the file, rotating first if they would exceed the size limit.
    pub fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        for chunk in bytes.chunks(usize::try_from(size_max).unwrap_or(usize::MAX).max(1)) {
            let length = chunk.len() as u64;
            if self.size > 0 && self.size.saturating_add(length) > size_max {
                self.rotate()?;
            }
            self.file.write_all(chunk)?;
            self.size = self.size.saturating_add(length);
        }
        Ok(())
    }

    /// Returns the name of the rotated file of the given age.
    fn rotated_name(&self, age: u32) -> String {
        format!("{}.{age}", self.name)
    }

    /// Adds bytes that have left the current file to the [count](Self::count_name).
    fn count(&self, bytes: u64) -> io::Result<()> {
        let name = Self::count_name(self.name);
        let mut file = self.directory.append(&name)?;
        let text = io::read_to_string(self.directory.read(&name)?.take(COUNT_BYTES_MAX))?;
        let count = text.parse::<u64>().unwrap_or_default().saturating_add(bytes);
        file.set_len(0)?;
        file.rewind()?;
        file.write_all(count.to_string().as_bytes())
    }

    fn rotate(&mut self) -> io::Result<()> {
        self.finish_compression();
        // The output matters more than its count.
        let _ = self.count(self.size);
        if self.rotation.kept == 0 || !self.shift() {
            self.file.set_len(0)?;
            self.file.rewind()?;
            self.size = 0;
            return Ok(());
        }
        self.file = self.directory.append(self.name)?;
        self.size = self.file.metadata()?.len();
        self.start_compression();
        Ok(())
    }

    /// Increments the number of each rotated file and renames the current file to `<name>.1`. Returns `false`
    /// if something, such as a directory, blocks that rename.
    fn shift(&self) -> bool {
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
        ignore_missing(self.directory.rename(self.name, &self.rotated_name(1))).is_ok()
    }

    /// Compresses the newest eligible rotated file in the background.
    fn start_compression(&mut self) {
        let age = 1 + u32::from(self.rotation.delays_compression);
        if !self.rotation.compresses || age > self.rotation.kept {
            return;
        }
        let (name, directory) = (self.rotated_name(age), Arc::clone(&self.directory));
        let size_max = self.rotation.size_max.unwrap_or(u64::MAX);
        // A file that cannot be compressed is left as is.
        let compression = thread::Builder::new().spawn(move || drop(compress(&*directory, &name, size_max)));
        self.compression = compression.ok();
    }

    /// Ends the log. Bytes that the task has taken out of the file, by truncating or replacing it, count as rotated.
    pub fn finish(&mut self) {
        self.finish_compression();
        let present = || self.directory.read(self.name)?.metadata().map(|file| file.len());
        if self.size > 0
            && let Ok(present) = present()
            && present < self.size
        {
            // Nothing is left to tell of a failure.
            let _ = self.count(self.size - present);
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

fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
