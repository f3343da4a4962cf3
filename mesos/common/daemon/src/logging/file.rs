//! A log file with size-based rotation.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use tracing_subscriber::fmt::MakeWriter;

/// Size at which the log file is rotated to `NAME.1`, replacing the previous one.
const SIZE_MAX: u64 = 1 << 30;

/// An append-only file that is rotated at a size limit. Clones write to the same file.
#[derive(Clone, Debug)]
pub(super) struct LogFile {
    inner: Arc<Mutex<Inner>>,
}

#[derive(Debug)]
struct Inner {
    path: PathBuf,
    file: File,
    size: u64,
    size_max: u64,
}

impl LogFile {
    /// Opens the file, creating its directory if necessary.
    pub(super) fn open(path: PathBuf) -> io::Result<LogFile> {
        LogFile::with_size_max(path, SIZE_MAX)
    }

    fn with_size_max(path: PathBuf, size_max: u64) -> io::Result<LogFile> {
        if let Some(dir) = path.parent() {
            fs::create_dir_all(dir)?;
        }
        let file = append_to(&path)?;
        let size = file.metadata()?.len();
        Ok(LogFile { inner: Arc::new(Mutex::new(Inner { path, file, size, size_max })) })
    }
}

fn append_to(path: &Path) -> io::Result<File> {
    OpenOptions::new().append(true).create(true).open(path)
}

impl Inner {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.size >= self.size_max {
            // If rotation fails, let the file keep growing rather than lose messages.
            let _ = self.rotate();
        }
        self.file.write_all(line)?;
        self.size += line.len() as u64;
        Ok(line.len())
    }

    fn rotate(&mut self) -> io::Result<()> {
        let mut rotated = self.path.clone().into_os_string();
        rotated.push(".1");
        fs::rename(&self.path, rotated)?;
        self.file = append_to(&self.path)?;
        self.size = 0;
        Ok(())
    }
}

impl Write for LogFile {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.inner.lock().unwrap_or_else(PoisonError::into_inner).write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl<'a> MakeWriter<'a> for LogFile {
    type Writer = LogFile;

    fn make_writer(&'a self) -> LogFile {
        self.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_is_rotated_at_size_limit() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("logs/test.INFO");
        let mut log = LogFile::with_size_max(path.clone(), 8).unwrap();
        for line in ["first\n", "second\n", "third\n"] {
            log.write_all(line.as_bytes()).unwrap();
        }
        assert_eq!(fs::read_to_string(path.with_extension("INFO.1")).unwrap(), "first\nsecond\n");
        assert_eq!(fs::read_to_string(&path).unwrap(), "third\n");
        // Reopening keeps the existing contents.
        LogFile::with_size_max(path.clone(), 8).unwrap().write_all(b"more\n").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "third\nmore\n");
    }
}
