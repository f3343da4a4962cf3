//! Hands what a container prints to all who read it.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::net::UnixStream;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use crate::switchboard::Frame;

/// So much may be on its way to one reader.
const PENDING_BYTES_MAX: usize = 4 << 20;

/// So much may be on its way to the reader of a session, which holds the command up.
const HELD_BYTES_MAX: usize = 256 << 10;

/// So many may read at a time.
const READERS_MAX: usize = 64;

/// How long a session waits for its first reader while its command runs, and after its end.
const FIRST_READER_WAIT_MAX: Duration = Duration::from_secs(60);
const FIRST_READER_LAST_WAIT: Duration = Duration::from_secs(5);

/// Readers of the output of one container.
///
/// Who reads a session holds its command up, so that nothing is lost; who reads another container and is
/// too slow is cut off.
pub(super) struct Hub {
    session: bool,
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    readers: BTreeMap<u64, Reader>,
    /// How many there ever were.
    count: u64,
    /// When a session stops to wait for its first reader.
    give_up: Instant,
    /// When a reader last got something.
    moved: Instant,
    /// There is no more output.
    over: bool,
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
            give_up: now + FIRST_READER_WAIT_MAX,
            moved: now,
            over: false,
        };
        Self { session, state: Mutex::new(state), changed: Condvar::new() }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait<'a>(&self, state: MutexGuard<'a, State>) -> MutexGuard<'a, State> {
        self.changed.wait(state).unwrap_or_else(PoisonError::into_inner)
    }

    /// Holds back the output of a session until somebody reads it, or nobody does for too long.
    pub(super) fn wait_for_reader(&self) {
        let mut state = self.lock();
        while self.session && state.count == 0 {
            let left = state.give_up.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return;
            }
            state = self.changed.wait_timeout(state, left).unwrap_or_else(PoisonError::into_inner).0;
        }
    }

    /// Hands a piece of output to all who read.
    pub(super) fn publish(&self, output: &Frame) {
        let mut state = self.lock();
        while self.session && state.readers.values().any(|reader| reader.bytes >= HELD_BYTES_MAX) {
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

    /// Sends the output to a new reader until it leaves, or there is no more.
    pub(super) fn serve(self: &Arc<Self>, socket: UnixStream) {
        let Ok(watched) = socket.try_clone() else { return };
        let Some(number) = self.admit(&socket) else { return };
        let hub = Arc::clone(self);
        let watch = thread::Builder::new().spawn(move || {
            // It has nothing more to say: this is its end.
            let _ = (&watched).read(&mut [0]);
            hub.dismiss(number);
        });
        if watch.is_ok() {
            while let Some(frame) = self.next(number) {
                if (&socket).write_all(&frame).is_err() {
                    break;
                }
                self.written(number, frame.len());
            }
        }
        self.dismiss(number);
    }

    fn admit(&self, socket: &UnixStream) -> Option<u64> {
        let mut state = self.lock();
        if state.readers.len() >= READERS_MAX {
            let text = format!("{READERS_MAX} clients read the output of this container already");
            let _ = say(socket, &Frame::Failed(text));
            return None;
        }
        // Before anything else can be written.
        say(socket, &Frame::Welcome).ok()?;
        let reader = Reader { socket: socket.try_clone().ok()?, frames: VecDeque::new(), bytes: 0 };
        let number = state.count;
        state.count += 1;
        state.moved = Instant::now();
        state.readers.insert(number, reader);
        self.changed.notify_all();
        Some(number)
    }

    /// What a reader gets next: at last the word that there is no more. `None` once it has been dismissed.
    fn next(&self, number: u64) -> Option<Arc<[u8]>> {
        let mut state = self.lock();
        loop {
            let over = state.over;
            let reader = state.readers.get_mut(&number)?;
            if let Some(frame) = reader.frames.pop_front() {
                return Some(frame);
            }
            if over {
                let socket = reader.socket.try_clone().ok()?;
                drop(state);
                let _ = say(&socket, &Frame::End);
                return None;
            }
            state = self.wait(state);
        }
    }

    fn written(&self, number: u64, length: usize) {
        let mut state = self.lock();
        state.moved = Instant::now();
        if let Some(reader) = state.readers.get_mut(&number) {
            reader.bytes = reader.bytes.saturating_sub(length);
        }
        self.changed.notify_all();
    }

    fn dismiss(&self, number: u64) {
        let mut state = self.lock();
        if let Some(reader) = state.readers.remove(&number) {
            // What was written before is still read.
            let _ = reader.socket.shutdown(Shutdown::Both);
        }
        self.changed.notify_all();
    }

    /// The command has ended: a first reader must come soon.
    pub(super) fn command_ended(&self) {
        let mut state = self.lock();
        state.moved = Instant::now();
        state.give_up = state.moved + FIRST_READER_LAST_WAIT;
        self.changed.notify_all();
    }

    /// For how long no reader has got anything.
    pub(super) fn idle(&self) -> Duration {
        self.lock().moved.elapsed()
    }

    /// There is no more output. Waits until all who read have it, or none gets on for so long.
    pub(super) fn finish(&self, idle_max: Duration) {
        let mut state = self.lock();
        state.over = true;
        self.changed.notify_all();
        while !state.readers.is_empty() {
            let left = idle_max.saturating_sub(state.moved.elapsed());
            if left.is_zero() {
                return;
            }
            state = self.changed.wait_timeout(state, left).unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}

fn say(mut socket: &UnixStream, frame: &Frame) -> io::Result<()> {
    socket.write_all(&frame.encode())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(socket: &mut UnixStream) -> Option<Frame> {
        Frame::read(socket).ok().flatten()
    }

    fn attach(hub: &Arc<Hub>) -> UnixStream {
        let (ours, mut theirs) = UnixStream::pair().unwrap();
        let hub = Arc::clone(hub);
        thread::spawn(move || hub.serve(ours));
        assert_eq!(read(&mut theirs), Some(Frame::Welcome));
        theirs
    }

    #[test]
    fn all_readers_get_all_and_the_end() {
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
    fn slow_reader_is_cut_off_and_holds_up_nobody() {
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
    fn reader_of_a_session_gets_all_however_slow_it_is() {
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
    fn session_goes_on_when_its_reader_has_left() {
        let hub = Arc::new(Hub::new(true));
        drop(attach(&hub));
        for _ in 0..100 {
            hub.publish(&Frame::Stdout(vec![0; 32 << 10]));
        }
        hub.finish(Duration::from_secs(20));
    }
}
