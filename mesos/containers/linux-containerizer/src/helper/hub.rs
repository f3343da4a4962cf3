//! Broadcasts a container's output to attached clients.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use mesos_containerizer_api::Frame;

/// The maximum number of bytes queued for one reader.
const PENDING_BYTES_MAX: usize = 4 << 20;

/// The number of bytes queued for a session's reader at which the command's output blocks.
const SESSION_PENDING_BYTES_MAX: usize = 256 << 10;

/// The maximum number of concurrent readers.
const READERS_MAX: usize = 64;

/// How long a session waits for its first reader, while the command runs and after it exits.
const FIRST_READER_TIMEOUT: Duration = Duration::from_secs(60);
const FIRST_READER_TIMEOUT_AFTER_EXIT: Duration = Duration::from_secs(5);

/// The readers of one container's output.
///
/// A session's readers apply backpressure to the command, so that no output is lost. Slow readers of other
/// containers are disconnected.
pub(super) struct Hub {
    session: bool,
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    readers: BTreeMap<u64, Reader>,
    /// The total number of readers admitted so far.
    count: u64,
    /// The deadline for a session's first reader.
    first_reader_deadline: Instant,
    /// The last time a reader made progress.
    last_progress: Instant,
    /// Whether the output has ended.
    closed: bool,
}

struct Reader {
    socket: UnixStream,
    frames: VecDeque<Arc<[u8]>>,
    bytes: usize,
}

impl Hub {
    pub(super) fn new(session: bool) -> Self {
        let now = Instant::now();
        let state = State {
            readers: BTreeMap::new(),
            count: 0,
            first_reader_deadline: now + FIRST_READER_TIMEOUT,
            last_progress: now,
            closed: false,
        };
        Self { session, state: Mutex::new(state), changed: Condvar::new() }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait<'a>(&self, state: MutexGuard<'a, State>) -> MutexGuard<'a, State> {
        self.changed.wait(state).unwrap_or_else(PoisonError::into_inner)
    }

    /// Holds back a session's output until a reader attaches or the deadline passes.
    pub(super) fn wait_for_reader(&self) {
        let mut state = self.lock();
        while self.session && state.count == 0 {
            let left = state.first_reader_deadline.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return;
            }
            state = self.changed.wait_timeout(state, left).unwrap_or_else(PoisonError::into_inner).0;
        }
    }

    /// Sends a chunk of output to all readers.
    pub(super) fn publish(&self, output: &Frame) {
        let mut state = self.lock();
        while self.session && state.readers.values().any(|reader| reader.bytes >= SESSION_PENDING_BYTES_MAX) {
            state = self.wait(state);
        }
        if state.readers.is_empty() {
            return;
        }
        let frame: Arc<[u8]> = output.encode().into();
        state.readers.retain(|_, reader| {
            if reader.bytes + frame.len() > PENDING_BYTES_MAX {
                let _ = reader.socket.shutdown(Shutdown::Both);
                return false;
            }
            reader.frames.push_back(Arc::clone(&frame));
            reader.bytes += frame.len();
            true
        });
        self.changed.notify_all();
    }

    /// Streams the output to a new reader until it disconnects or the output ends.
    pub(super) fn serve(self: &Arc<Self>, socket: UnixStream) {
        let Ok(watched) = socket.try_clone() else { return };
        let Some(number) = self.add_reader(&socket) else { return };
        let hub = Arc::clone(self);
        let watch = thread::Builder::new().spawn(move || {
            // The client sends nothing more, so this read returns when it disconnects.
            let _ = (&watched).read(&mut [0]);
            hub.remove_reader(number);
        });
        if watch.is_ok() {
            while let Some(frame) = self.next(number) {
                if (&socket).write_all(&frame).is_err() {
                    break;
                }
                self.written(number, frame.len());
            }
        }
        self.remove_reader(number);
    }

    fn add_reader(&self, socket: &UnixStream) -> Option<u64> {
        let mut state = self.lock();
        if state.readers.len() >= READERS_MAX {
            let text = format!(
                "too many clients are attached to this container's output: the limit is {READERS_MAX}"
            );
            let _ = send_frame(socket, &Frame::Failed(text));
            return None;
        }
        // This must be the first frame written.
        send_frame(socket, &Frame::Accepted).ok()?;
        let reader = Reader { socket: socket.try_clone().ok()?, frames: VecDeque::new(), bytes: 0 };
        let number = state.count;
        state.count += 1;
        state.last_progress = Instant::now();
        state.readers.insert(number, reader);
        self.changed.notify_all();
        Some(number)
    }

    /// Returns the reader's next frame, or `None` if the reader was removed. At the end of the output, sends
    /// the end frame and returns `None`.
    fn next(&self, number: u64) -> Option<Arc<[u8]>> {
        let mut state = self.lock();
        loop {
            let closed = state.closed;
            let reader = state.readers.get_mut(&number)?;
            if let Some(frame) = reader.frames.pop_front() {
                return Some(frame);
            }
            if closed {
                let socket = reader.socket.try_clone().ok()?;
                drop(state);
                let _ = send_frame(&socket, &Frame::End);
                return None;
            }
            state = self.wait(state);
        }
    }

    fn written(&self, number: u64, length: usize) {
        let mut state = self.lock();
        state.last_progress = Instant::now();
        if let Some(reader) = state.readers.get_mut(&number) {
            reader.bytes = reader.bytes.saturating_sub(length);
        }
        self.changed.notify_all();
    }

    fn remove_reader(&self, number: u64) {
        let mut state = self.lock();
        if let Some(reader) = state.readers.remove(&number) {
            // The client can still read data that was already written.
            let _ = reader.socket.shutdown(Shutdown::Both);
        }
        self.changed.notify_all();
    }

    /// Records that the command exited, which leaves only a short wait for a first reader.
    pub(super) fn command_exited(&self) {
        let mut state = self.lock();
        state.last_progress = Instant::now();
        state.first_reader_deadline = state.last_progress + FIRST_READER_TIMEOUT_AFTER_EXIT;
        self.changed.notify_all();
    }

    /// Returns the time since any reader last made progress.
    pub(super) fn idle(&self) -> Duration {
        self.lock().last_progress.elapsed()
    }

    /// Marks the end of the output and waits until all readers have received it, or none has progressed for
    /// `idle_timeout`.
    pub(super) fn finish(&self, idle_timeout: Duration) {
        let mut state = self.lock();
        state.closed = true;
        self.changed.notify_all();
        while !state.readers.is_empty() {
            let left = idle_timeout.saturating_sub(state.last_progress.elapsed());
            if left.is_zero() {
                return;
            }
            state = self.changed.wait_timeout(state, left).unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}

fn send_frame(mut socket: &UnixStream, frame: &Frame) -> io::Result<()> {
    socket.write_all(&frame.encode())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(socket: &mut UnixStream) -> Option<Frame> {
        Frame::read(socket).ok().flatten()
    }

    fn attach(hub: &Arc<Hub>) -> UnixStream {
        let (server, mut client) = UnixStream::pair().unwrap();
        let hub = Arc::clone(hub);
        thread::spawn(move || hub.serve(server));
        assert_eq!(read(&mut client), Some(Frame::Accepted));
        client
    }

    #[test]
    fn every_reader_receives_all_output_and_the_end_frame() {
        let hub = Arc::new(Hub::new(false));
        let mut readers = [attach(&hub), attach(&hub)];
        while hub.lock().readers.len() < 2 {
            thread::yield_now();
        }
        let output = Frame::Stdout(b"x".to_vec());
        hub.publish(&output);
        let finished = Arc::clone(&hub);
        let end = thread::spawn(move || finished.finish(Duration::from_secs(20)));
        for reader in &mut readers {
            assert_eq!(read(reader), Some(output.clone()));
            assert_eq!(read(reader), Some(Frame::End));
        }
        end.join().unwrap();
    }

    #[test]
    fn slow_reader_is_disconnected_without_blocking_the_publisher() {
        let hub = Arc::new(Hub::new(false));
        let mut slow = attach(&hub);
        let output = Frame::Stdout(vec![0; 64 << 10]);
        for _ in 0..(2 * PENDING_BYTES_MAX / (64 << 10)) {
            hub.publish(&output);
        }
        while read(&mut slow).is_some_and(|frame| frame != Frame::End) {}
        assert!(hub.lock().readers.is_empty());
    }

    #[test]
    fn slow_session_reader_receives_all_output() {
        const FRAMES: usize = 100;
        let hub = Arc::new(Hub::new(true));
        let publisher = Arc::clone(&hub);
        let publish = thread::spawn(move || {
            publisher.wait_for_reader();
            for number in 0..FRAMES {
                publisher.publish(&Frame::Stdout(vec![number as u8; 32 << 10]));
            }
            publisher.finish(Duration::from_secs(20));
        });
        let mut reader = attach(&hub);
        for number in 0..FRAMES {
            let Some(Frame::Stdout(data)) = read(&mut reader) else { panic!("no frame {number}") };
            assert_eq!(data[0], number as u8);
        }
        assert_eq!(read(&mut reader), Some(Frame::End));
        publish.join().unwrap();
    }

    #[test]
    fn session_continues_after_its_reader_disconnects() {
        let hub = Arc::new(Hub::new(true));
        drop(attach(&hub));
        for _ in 0..100 {
            hub.publish(&Frame::Stdout(vec![0; 32 << 10]));
        }
        assert!(hub.lock().readers.is_empty());
        let mut second = attach(&hub);
        let output = Frame::Stdout(b"later".to_vec());
        hub.publish(&output);
        assert_eq!(read(&mut second), Some(output));
    }
}
