//! Forwards a copy of a container's output to a logger's socket.

use std::io::Write;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::thread;
use std::time::{Duration, Instant};

/// The maximum number of queued chunks. Further chunks are dropped.
const QUEUED_CHUNKS_MAX: usize = 64;

/// The interval between connection attempts.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// Sends a stream to a Unix socket. A receiver that is slow, disconnects or restarts never blocks the
/// container.
pub(super) struct Forwarder {
    chunks: mpsc::SyncSender<Vec<u8>>,
    /// Disconnects when everything has been sent.
    sending: mpsc::Receiver<()>,
    /// The sending loop, until a thread could be started for it.
    unstarted: Arc<Mutex<Option<Sending>>>,
}

type Sending = Box<dyn FnOnce() + Send>;

impl Forwarder {
    pub(super) fn to(socket: PathBuf) -> Self {
        let (chunks, queued) = mpsc::sync_channel::<Vec<u8>>(QUEUED_CHUNKS_MAX);
        let (running, sending) = mpsc::sync_channel(0);
        let send_queued: Sending = Box::new(move || {
            let (mut stream, mut tried) = (None::<UnixStream>, None::<Instant>);
            for chunk in queued {
                if stream.is_none() && tried.is_none_or(|tried| tried.elapsed() >= RETRY_INTERVAL) {
                    tried = Some(Instant::now());
                    stream = UnixStream::connect(&socket).ok();
                }
                if stream.as_mut().is_some_and(|stream| stream.write_all(&chunk).is_err()) {
                    stream = None;
                }
            }
            drop(running);
        });
        let forwarder = Self { chunks, sending, unstarted: Arc::new(Mutex::new(Some(send_queued))) };
        forwarder.start();
        forwarder
    }

    /// Starts the sending thread unless it runs. If that fails, the next chunk tries again.
    fn start(&self) {
        if self.unstarted.lock().unwrap_or_else(PoisonError::into_inner).is_none() {
            return;
        }
        let unstarted = Arc::clone(&self.unstarted);
        let _ = thread::Builder::new().spawn(move || {
            let send_queued = unstarted.lock().unwrap_or_else(PoisonError::into_inner).take();
            if let Some(send_queued) = send_queued {
                send_queued();
            }
        });
    }

    pub(super) fn send(&self, bytes: &[u8]) {
        self.start();
        let _ = self.chunks.try_send(bytes.to_vec());
    }

    /// Waits up to `timeout` for the queued output to be sent.
    pub(super) fn finish(self, timeout: Duration) {
        self.start();
        drop(self.chunks);
        let _ = self.sending.recv_timeout(timeout);
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::os::unix::net::UnixListener;

    use super::*;

    #[test]
    fn restarted_receiver_gets_later_output_and_slow_receiver_does_not_block() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("socket");
        let forwarder = Forwarder::to(path.clone());
        forwarder.send(b"nobody is there\n");
        let listener = UnixListener::bind(&path).unwrap();
        listener.set_nonblocking(true).unwrap();
        let accept = |text: &[u8]| loop {
            forwarder.send(text);
            match listener.accept() {
                Ok((stream, _)) => {
                    stream.set_nonblocking(false).unwrap();
                    return stream;
                }
                Err(_) => thread::sleep(Duration::from_millis(20)),
            }
        };
        let mut first = accept(b"first\n");
        first.read_exact(&mut [0; 6]).unwrap();
        // The receiver stops reading.
        let chunk = vec![b'x'; 64 << 10];
        (0..10 * QUEUED_CHUNKS_MAX).for_each(|_| forwarder.send(&chunk));
        drop(first);
        let mut second = accept(b"second\n");
        let reader = thread::spawn(move || {
            let mut text = Vec::new();
            second.read_to_end(&mut text).unwrap();
            text
        });
        // A blocking send, so that this chunk is not dropped even if the queue is full.
        forwarder.chunks.send(b"again\n".to_vec()).unwrap();
        forwarder.finish(Duration::from_secs(20));
        assert!(reader.join().unwrap().ends_with(b"again\n"));
    }
}
