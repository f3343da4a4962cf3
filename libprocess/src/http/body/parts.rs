//! A body made of multiple shared buffers.

use std::fmt;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;

/// The maximum number of bytes passed to the connection at once.
const FRAME_BYTES_MAX: usize = 64 << 10;

/// The body yields to other connections after this many bytes. Otherwise a fast client that downloads a large
/// response would starve them.
const YIELD_INTERVAL_BYTES: usize = 256 << 10;

/// A body made of a sequence of buffers. The buffers can be shared, so a response that goes to many clients,
/// or is mostly the same as the previous one, is stored in memory only once.
///
/// ```
/// use bytes::Bytes;
/// use libprocess::http::{Body, Parts};
///
/// let greeting = Bytes::from("hello, ");
/// let parts: Parts = [greeting.clone(), Bytes::from("world")].into_iter().collect();
/// assert_eq!(parts.len(), 12);
/// let body = Body::Parts(parts);
/// # drop(body);
/// ```
#[derive(Clone, Default)]
pub struct Parts(Box<Progress>); // Boxed, because every response is as large as the largest `Body` variant.

#[derive(Clone, Default)]
struct Progress {
    parts: Arc<[Bytes]>,
    /// The index of the current part; the next field is the offset within it.
    next: usize,
    sent: usize,
    left: u64,
    /// The number of bytes sent since the last yield.
    since_yield: usize,
}

impl Parts {
    /// Returns the number of bytes that remain to be sent.
    pub fn len(&self) -> u64 {
        self.0.left
    }

    /// Returns whether no bytes remain.
    pub fn is_empty(&self) -> bool {
        self.0.left == 0
    }

    /// Returns all buffers, including those that have been sent.
    pub(in crate::http) fn buffers(&self) -> Arc<[Bytes]> {
        Arc::clone(&self.0.parts)
    }

    /// Polls for the next chunk of the body.
    pub(in crate::http) fn poll_next(&mut self, context: &mut Context<'_>) -> Poll<Option<Bytes>> {
        let progress = &mut *self.0;
        if progress.since_yield >= YIELD_INTERVAL_BYTES {
            progress.since_yield = 0;
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        while let Some(part) = progress.parts.get(progress.next) {
            let end = part.len().min(progress.sent + FRAME_BYTES_MAX);
            let chunk = part.slice(progress.sent..end);
            if end == part.len() {
                (progress.next, progress.sent) = (progress.next + 1, 0);
            } else {
                progress.sent = end;
            }
            if !chunk.is_empty() {
                progress.left -= chunk.len() as u64;
                progress.since_yield += chunk.len();
                return Poll::Ready(Some(chunk));
            }
        }
        Poll::Ready(None)
    }
}

impl From<Arc<[Bytes]>> for Parts {
    fn from(parts: Arc<[Bytes]>) -> Self {
        let left = parts.iter().map(|part| part.len() as u64).sum();
        Self(Box::new(Progress { parts, left, ..Progress::default() }))
    }
}

impl FromIterator<Bytes> for Parts {
    fn from_iter<I: IntoIterator<Item = Bytes>>(parts: I) -> Self {
        parts.into_iter().collect::<Arc<[Bytes]>>().into()
    }
}

impl fmt::Debug for Parts {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Parts").field("left", &self.0.left).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;

    use futures::FutureExt;

    use super::*;

    #[test]
    fn parts_are_sent_in_order_with_periodic_yields() {
        let long: Vec<u8> = (0..u8::MAX).cycle().take(YIELD_INTERVAL_BYTES + 10).collect();
        let mut parts: Parts = [Bytes::new(), Bytes::from("first"), long.clone().into(), Bytes::from("last")]
            .into_iter()
            .collect();
        assert_eq!(parts.len(), (5 + long.len() + 4) as u64);
        let (mut sent, mut breaks) = (Vec::new(), 0);
        loop {
            match poll_fn(|context| parts.poll_next(context)).now_or_never() {
                Some(Some(chunk)) => {
                    assert!(!chunk.is_empty() && chunk.len() <= FRAME_BYTES_MAX);
                    sent.extend_from_slice(&chunk);
                }
                Some(None) => break,
                None => breaks += 1,
            }
        }
        assert_eq!(sent, [b"first", &long[..], b"last"].concat());
        assert_eq!((breaks, parts.is_empty()), (1, true));
    }
}
