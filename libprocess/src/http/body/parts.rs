//! A body that lies in several places.

use std::fmt;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;

/// No more is given to the connection at a time.
const FRAME_BYTES_MAX: usize = 64 << 10;

/// After so many bytes other connections have their turn: one that takes a long answer as quickly as it can be given
/// would hold them up.
const TURN_BYTES_MAX: usize = 256 << 10;

/// A body in parts that follow one another. Others may hold the same parts: an answer that many get, or that is mostly
/// the same as the one before, is in memory once.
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
pub struct Parts(Box<Progress>); // In a box, since every response is as large as its largest body.

#[derive(Clone, Default)]
struct Progress {
    parts: Arc<[Bytes]>,
    /// The part to go on with, and how much of it was given.
    next: usize,
    given: usize,
    left: u64,
    /// How much was given since others had their turn.
    unbroken: usize,
}

impl Parts {
    /// How many bytes are left to be sent.
    pub fn len(&self) -> u64 {
        self.0.left
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.left == 0
    }

    /// The next piece of the body.
    pub(in crate::http) fn poll_next(&mut self, context: &mut Context<'_>) -> Poll<Option<Bytes>> {
        let progress = &mut *self.0;
        if progress.unbroken >= TURN_BYTES_MAX {
            progress.unbroken = 0;
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        while let Some(part) = progress.parts.get(progress.next) {
            let end = part.len().min(progress.given + FRAME_BYTES_MAX);
            let piece = part.slice(progress.given..end);
            if end == part.len() {
                (progress.next, progress.given) = (progress.next + 1, 0);
            } else {
                progress.given = end;
            }
            if !piece.is_empty() {
                progress.left -= piece.len() as u64;
                progress.unbroken += piece.len();
                return Poll::Ready(Some(piece));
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
    fn all_is_given_in_order_and_others_have_their_turn() {
        let long: Vec<u8> = (0..u8::MAX).cycle().take(TURN_BYTES_MAX + 10).collect();
        let mut parts: Parts = [Bytes::new(), Bytes::from("first"), long.clone().into(), Bytes::from("last")]
            .into_iter()
            .collect();
        assert_eq!(parts.len(), (5 + long.len() + 4) as u64);
        let (mut given, mut breaks) = (Vec::new(), 0);
        loop {
            match poll_fn(|context| parts.poll_next(context)).now_or_never() {
                Some(Some(piece)) => {
                    assert!(!piece.is_empty() && piece.len() <= FRAME_BYTES_MAX);
                    given.extend_from_slice(&piece);
                }
                Some(None) => break,
                None => breaks += 1,
            }
        }
        assert_eq!(given, [b"first", &long[..], b"last"].concat());
        assert_eq!((breaks, parts.is_empty()), (1, true));
    }
}
