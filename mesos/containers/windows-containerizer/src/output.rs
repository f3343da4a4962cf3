//! Copies a container's output to the files in its sandbox.

use std::fs::{self, File};
use std::io::{self, PipeWriter, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use mesos_containerizer_api::{DATA_SIZE_MAX, Frame, Log, LogDirectory, Logs};
use tokio::sync::{mpsc, watch};
use tracing::warn;

/// The pipes that a container writes to.
pub(crate) struct Pipes {
    pub(crate) stdout: PipeWriter,
    pub(crate) stderr: PipeWriter,
}

/// Creates `stdout` and `stderr` in a directory, and a thread for each that runs until its pipe is closed. The threads
/// also send the output to a `session`, and drop `copying` when they are done.
pub(crate) fn start(
    directory: &Path,
    logs: &Logs,
    session: Option<mpsc::Sender<Frame>>,
    copying: watch::Receiver<()>,
) -> io::Result<Pipes> {
    let start = |name, rotation, frame: fn(Vec<u8>) -> Frame| {
        let log = Log::open(Arc::new(Directory(directory.to_owned())), name, rotation)?;
        let ((reader, writer), session, copying) = (io::pipe()?, session.clone(), copying.clone());
        std::thread::Builder::new().name(name.to_owned()).spawn(move || {
            // A session's client may have disconnected.
            copy(reader, log, |data| {
                session.iter().for_each(|session| drop(session.blocking_send(frame(data.to_vec()))))
            });
            drop(copying);
        })?;
        io::Result::Ok(writer)
    };
    Ok(Pipes {
        stdout: start("stdout", logs.stdout, Frame::Stdout)?,
        stderr: start("stderr", logs.stderr, Frame::Stderr)?,
    })
}

fn copy(mut reader: impl Read, log: Log, forward: impl Fn(&[u8])) {
    let (log, mut buffer) = (&Mutex::new(log), vec![0; DATA_SIZE_MAX]);
    std::thread::scope(|scope| {
        // Set at the first failure. Dropping it ends the thread that marks gaps.
        let mut marking = None;
        while let Ok(length @ 1..) = reader.read(&mut buffer) {
            // Keep reading, so that a full disk does not block the container.
            if let Err(error) = lock(log).append(&buffer[..length])
                && marking.is_none()
            {
                warn!(%error, "failed to write a container's output");
                let (running, ended) = sync_channel(0);
                // Without the thread, the marker waits for the next output.
                let _ = std::thread::Builder::new().spawn_scoped(scope, move || mark_gaps(log, &ended));
                marking = Some(running);
            }
            forward(&buffer[..length]);
        }
    });
    lock(log).finish();
}

/// Marks lost output while the container prints nothing. A read from a pipe cannot time out.
fn mark_gaps(log: &Mutex<Log>, ended: &Receiver<()>) {
    while ended.recv_timeout(Log::RETRY_INTERVAL) == Err(RecvTimeoutError::Timeout) {
        let _ = lock(log).mark_gap();
    }
}

fn lock(log: &Mutex<Log>) -> MutexGuard<'_, Log> {
    log.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Directory(PathBuf);

impl LogDirectory for Directory {
    fn append(&self, name: &str) -> io::Result<File> {
        // A file that is opened for appending cannot be truncated.
        let mut file = File::options().write(true).create(true).truncate(false).open(self.0.join(name))?;
        file.seek(io::SeekFrom::End(0))?;
        Ok(file)
    }

    fn read(&self, name: &str) -> io::Result<File> {
        File::open(self.0.join(name))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let (from, to) = (self.0.join(from), self.0.join(to));
        // Most programs that read a file prevent its renaming, but not its truncation.
        fs::rename(&from, &to).or_else(|_| {
            io::copy(&mut File::open(&from)?, &mut File::create(to)?)?;
            File::options().write(true).open(&from)?.set_len(0)
        })
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.0.join(name))
    }
}

#[cfg(test)]
mod tests {
    use std::os::windows::fs::OpenOptionsExt;

    use mesos_containerizer_api::Rotation;

    use super::*;

    #[test]
    fn rotation_keeps_the_output_while_a_reader_prevents_renaming() {
        let directory = tempfile::tempdir().unwrap();
        let rotation = Rotation { size_max: Some(1), kept: 2, ..Rotation::default() };
        let mut log = Log::open(Arc::new(Directory(directory.path().into())), "stdout", rotation).unwrap();
        let _reader = File::options().read(true).share_mode(3).open(directory.path().join("stdout")).unwrap();
        log.append(b"abcd").unwrap();
        let read = |name| fs::read_to_string(directory.path().join(name)).unwrap();
        assert_eq!(["stdout.2", "stdout.1", "stdout"].map(read), ["b", "c", "d"]);
    }
}
