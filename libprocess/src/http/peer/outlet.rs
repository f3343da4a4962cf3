//! Chunks that the writer of a stream sends itself, while the connection has nothing else to send.
//!
//! To wake the task of a connection, and to go through hyper, takes nearly as long again as the kernel does for a short write.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use parking_lot::Mutex;
use tokio::io::AsyncWrite;

use super::{JOINED, Sending, State};
use crate::http::pipe::{Outlet, Sent};

impl Outlet for Mutex<State> {
    fn send(&self, chunks: &VecDeque<Bytes>) -> Sent {
        // The task of the connection takes this lock before that of the pipe, which is held here.
        let Some(mut state) = self.try_lock() else { return Sent::Nothing };
        JOINED.with_borrow_mut(|joined| {
            joined.clear();
            for chunk in chunks {
                // RFC 9112, section 7.1. Memory takes all that is written to it.
                let _ = write!(joined, "{:X}\r\n", chunk.len());
                joined.extend_from_slice(chunk);
                joined.extend_from_slice(b"\r\n");
            }
            match state.transport.write_at_once(joined) {
                0 => Sent::Nothing,
                all if all == joined.len() => Sent::All,
                some => {
                    state.owed = Bytes::copy_from_slice(&joined[some..]);
                    Sent::Begun
                }
            }
        })
    }
}

impl State {
    /// Sends the rest of what the writer of a stream has begun to send: nothing else may come in between.
    pub(super) fn poll_owed(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.owed.is_empty() && self.sending == Sending::Open {
            let written = Pin::new(&mut self.transport).poll_write(context, &self.owed);
            match ready!(self.written(context, written, self.owed.len()))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                bytes => self.owed.advance(bytes),
            }
        }
        Poll::Ready(Ok(()))
    }
}
