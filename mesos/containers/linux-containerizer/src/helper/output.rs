//! Routes a container's output to its sandbox files and to attached clients.

use std::fs::File;
use std::io::{self, PipeReader, Read};
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use mesos_containerizer_api::{DATA_SIZE_MAX, Frame, Log};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};

use super::forwarder::Forwarder;
use super::hub::Hub;
use super::log::{self, Owner};
use super::switchboard::Switchboard;
use super::{HelperError, Spec};
use crate::Rotation;
use crate::runtime::ContainerDir;

/// How long to wait for the remaining output to make progress.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);

/// The interval between progress checks.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The read size for a stream that has no pump thread.
const INLINE_READ_BYTES: usize = 1024;

/// The output of one container.
pub(super) struct Output {
    stdout: Arc<Sink>,
    stderr: Arc<Sink>,
    readers: Option<Arc<Hub>>,
    /// The master side of the terminal, from which its output is read.
    terminal_output: Option<File>,
    /// The slave side of the terminal, held open so that the master does not reach end of file before the
    /// command starts.
    terminal: Option<OwnedFd>,
    /// The read end of standard input, held open until the command has opened its own.
    stdin: Option<OwnedFd>,
    /// One receiver per pump thread, which disconnects when that thread finishes.
    pumps: Vec<mpsc::Receiver<()>>,
    /// Streams that have no pump thread because they have not produced output yet.
    idle_streams: Vec<Stream>,
}

impl Output {
    /// Opens the log files and listens for clients that attach to the output or input.
    pub(super) fn open(directory: &ContainerDir, spec: &Spec, owner: Owner) -> Result<Self, HelperError> {
        let log = |name, rotation: Rotation| {
            let log = log::open(&spec.log_directory, name, rotation, owner);
            let path = spec.log_directory.join(name);
            log.map_err(HelperError::setup(format!("open {}", path.display())))
        };
        let (stdout, stderr) = (log("stdout", spec.stdout)?, log("stderr", spec.stderr)?);
        let switchboard = spec.switchboard.as_ref();
        let switchboard = switchboard.map(|wanted| Switchboard::open(directory, wanted, owner)).transpose();
        let switchboard =
            switchboard.map_err(HelperError::setup("set up the container's I/O switchboard"))?;
        let (readers, terminal_output, terminal, stdin) = match switchboard {
            Some(Switchboard { hub, terminal: Some((terminal_output, slave)), stdin }) => {
                (Some(hub), Some(terminal_output), Some(slave), stdin)
            }
            Some(Switchboard { hub, terminal: None, stdin }) => (Some(hub), None, None, stdin),
            None => (None, None, None, None),
        };
        let sink = |log, forwarder: &Option<PathBuf>, frame| {
            let forwarder = Mutex::new(forwarder.clone().map(Forwarder::to));
            Arc::new(Sink { log: Mutex::new(log), forwarder, readers: readers.clone(), frame })
        };
        let stdout = sink(stdout, &spec.copies.stdout, Frame::Stdout);
        let stderr = sink(stderr, &spec.copies.stderr, Frame::Stderr);
        Ok(Self {
            stdout,
            stderr,
            readers,
            terminal_output,
            terminal,
            stdin,
            pumps: Vec::new(),
            idle_streams: Vec::new(),
        })
    }

    /// Starts consuming the command's output.
    pub(super) fn begin(&mut self, stdout: PipeReader, stderr: PipeReader) {
        let file = |pipe: PipeReader| File::from(OwnedFd::from(pipe));
        let terminal_output =
            self.terminal_output.take().map(|terminal_output| (&self.stdout, terminal_output));
        for (sink, file) in
            terminal_output.into_iter().chain([(&self.stdout, file(stdout)), (&self.stderr, file(stderr))])
        {
            let stream = Stream { sink: Arc::clone(sink), file: Arc::new(file) };
            // A session waits for its reader even if it produces no output.
            match self.readers.as_ref().and_then(|_| stream.start_pump()) {
                Some(pump) => self.pumps.push(pump),
                None => self.idle_streams.push(stream),
            }
        }
    }

    /// Returns the streams to poll. Call [`start_pumps`](Self::start_pumps) when one becomes readable.
    pub(super) fn idle_streams(&self) -> impl Iterator<Item = BorrowedFd<'_>> {
        self.idle_streams.iter().map(|stream| stream.file.as_fd())
    }

    /// Starts a pump thread for each stream that has output, and drops streams that closed without any.
    /// Returns whether it read data itself, in which case more may be available.
    pub(super) fn start_pumps(&mut self) -> bool {
        let mut has_read = false;
        self.idle_streams.retain(|stream| {
            let mut polled = [PollFd::new(stream.file.as_fd(), PollFlags::POLLIN)];
            if !poll(&mut polled, PollTimeout::ZERO).is_ok_and(|ready| ready > 0) {
                return true;
            }
            let has_output = polled[0].all() == Some(true);
            let Some(pump) = has_output.then(|| stream.start_pump()).flatten() else {
                // Either the stream closed, which only a read can confirm, or no thread can be spawned right
                // now.
                let is_open = stream.sink.take(&*stream.file, &mut [0; INLINE_READ_BYTES]);
                has_read |= is_open;
                return is_open;
            };
            self.pumps.push(pump);
            false
        });
        has_read
    }

    /// Returns the descriptor to drop once the command has opened its own end of standard input.
    pub(super) fn take_stdin(&mut self) -> Option<OwnedFd> {
        self.stdin.take()
    }

    /// Waits until all output has been delivered or progress stalls. The command and its descendants must
    /// have exited.
    pub(super) fn finish(mut self) {
        while self.start_pumps() {}
        drop(self.terminal);
        let exited = Instant::now();
        if let Some(readers) = &self.readers {
            readers.command_exited();
        }
        let idle = || self.readers.as_ref().map_or_else(|| exited.elapsed(), |readers| readers.idle());
        for pump in self.pumps {
            while pump.recv_timeout(POLL_INTERVAL) == Err(mpsc::RecvTimeoutError::Timeout) {
                if idle() > IDLE_TIMEOUT {
                    // A log that is locked is stuck in a write.
                    let logs = [&self.stdout, &self.stderr].map(|sink| sink.log.try_lock());
                    logs.into_iter().flatten().for_each(|mut log| drop(log.mark_gap()));
                    return;
                }
            }
        }
        if let Some(readers) = &self.readers {
            readers.finish(IDLE_TIMEOUT);
        }
        for sink in [self.stdout, self.stderr] {
            sink.log().finish();
            if let Some(forwarder) = sink.forwarder().take() {
                forwarder.finish(IDLE_TIMEOUT);
            }
        }
    }
}

/// A source of output and its destination.
#[derive(Clone)]
struct Stream {
    sink: Arc<Sink>,
    file: Arc<File>,
}

impl Stream {
    fn start_pump(&self) -> Option<mpsc::Receiver<()>> {
        let (running, finished) = mpsc::sync_channel(0);
        let Self { sink, file } = self.clone();
        let pump = move || {
            sink.pump(&file);
            drop(running);
        };
        thread::Builder::new().spawn(pump).ok().map(|_| finished)
    }
}

/// The destinations of one output stream of a container.
struct Sink {
    log: Mutex<Log>,
    /// The copy for a container logger, if any.
    forwarder: Mutex<Option<Forwarder>>,
    readers: Option<Arc<Hub>>,
    /// Builds the frame that identifies this stream.
    frame: fn(Vec<u8>) -> Frame,
}

impl Sink {
    fn log(&self) -> std::sync::MutexGuard<'_, Log> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn forwarder(&self) -> std::sync::MutexGuard<'_, Option<Forwarder>> {
        self.forwarder.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Copies the stream until it ends. Data that cannot be written to the file is dropped, so that a full
    /// disk does not block the writer.
    fn pump(&self, stream: &File) {
        if let Some(readers) = &self.readers {
            readers.wait_for_reader();
        }
        let mut buffer = vec![0; DATA_SIZE_MAX];
        while self.take(stream, &mut buffer) {
            self.mark_gap_while_idle(stream);
        }
    }

    /// Keeps trying to mark lost output until that succeeds or the stream is readable.
    fn mark_gap_while_idle(&self, stream: &File) {
        let timeout = PollTimeout::try_from(Log::RETRY_INTERVAL).unwrap_or(PollTimeout::MAX);
        while self.log().has_gap()
            && poll(&mut [PollFd::new(stream.as_fd(), PollFlags::POLLIN)], timeout) == Ok(0)
        {
            let _ = self.log().mark_gap();
        }
    }

    /// Forwards the data from a single read. Returns `false` at the end of the stream.
    fn take(&self, mut stream: impl Read, buffer: &mut [u8]) -> bool {
        let bytes = match stream.read(buffer) {
            Ok(0) => return false,
            Ok(count) => buffer.get(..count).unwrap_or_default(),
            // A terminal signals its end with an error.
            Err(error) => return error.kind() == io::ErrorKind::Interrupted,
        };
        // The log itself records what it loses.
        let _ = self.log().append(bytes);
        if let Some(forwarder) = &*self.forwarder() {
            forwarder.send(bytes);
        }
        if let Some(readers) = &self.readers {
            readers.publish(&(self.frame)(bytes.to_vec()));
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    #[test]
    fn pump_copies_whole_stream_and_appends_to_existing_file() {
        let directory = tempfile::tempdir().unwrap();
        for text in ["first\n", "second\n"] {
            let log = Mutex::new(log::open(directory.path(), "stderr", Rotation::default(), None).unwrap());
            let (reader, mut writer) = io::pipe().unwrap();
            writer.write_all(text.as_bytes()).unwrap();
            drop(writer);
            let sink = Sink { log, forwarder: Mutex::default(), readers: None, frame: Frame::Stderr };
            sink.pump(&OwnedFd::from(reader).into());
        }
        assert_eq!(std::fs::read_to_string(directory.path().join("stderr")).unwrap(), "first\nsecond\n");
    }
}
