//! Writes the message of a lone ask on the thread that sends it.
//!
//! Handing it to the connection's task would cost a wakeup, and from an actor's thread a thread switch. With more asks in
//! flight, that task's batches are cheaper.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use tokio::io::AsyncWrite;
use tokio::sync::OwnedMutexGuard;

use super::{Channel, Writer};
use crate::http::{OptionalHeaders, append_message};
use crate::trace;

/// The largest body that is written this way. A connection keeps a buffer of about this size.
const BODY_BYTES_MAX: usize = 1024;

/// The exclusive right to write the next message.
pub(in crate::remote) struct DirectWrite {
    channel: Arc<Channel>,
    writer: OwnedMutexGuard<Writer>,
}

impl Channel {
    /// Returns `None` if the body is large, or if anything else is waiting to be written.
    pub(in crate::remote) fn direct_write(self: &Arc<Self>, body: &[u8]) -> Option<DirectWrite> {
        let mut state = self.state.lock();
        let is_usable = state.is_duplex && !state.has_said_goodbye && !state.is_aborted;
        if !is_usable || state.queue.bytes() > 0 || body.len() > BODY_BYTES_MAX {
            return None;
        }
        let writer = Arc::clone(&self.writer).try_lock_owned().ok();
        let writer = writer.filter(|writer| !writer.is_interrupted && writer.rest.is_empty())?;
        state.has_written = true;
        state.has_written_directly = true;
        Some(DirectWrite { channel: Arc::clone(self), writer })
    }
}

impl DirectWrite {
    /// Never blocks. The connection's task writes what the socket does not take.
    pub(in crate::remote) fn write(mut self, to_id: &str, name: &str, body: &[u8]) {
        let Writer { stream, rest, .. } = &mut *self.writer;
        let headers = OptionalHeaders { trace: trace::outgoing(), token: self.channel.token.as_deref() };
        append_message(rest, &self.channel.asks_pid, to_id, name, body, headers);
        // The task's own write reports an error again.
        if let Poll::Ready(Ok(written)) =
            Pin::new(stream).poll_write(&mut Context::from_waker(Waker::noop()), rest)
        {
            rest.drain(..written);
        }
        if !rest.is_empty() {
            self.channel.state.lock().has_rest = true;
            self.channel.work.notify_one();
        }
    }
}
