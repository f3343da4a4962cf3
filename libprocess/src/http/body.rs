//! Bodies of responses and client requests.

pub(super) mod event_stream;
pub(super) mod gzip;
pub(super) mod parts;
pub(super) mod pipe;
pub(super) mod reader;

use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Bytes;
use hyper::body::{Frame, SizeHint};

use super::Parts;
use crate::http::body::pipe::{PipeError, Reader};

/// The body of an HTTP message.
#[derive(Debug, Default)]
pub enum Body {
    /// No body.
    #[default]
    Empty,
    /// A complete body in one buffer.
    Full(Bytes),
    /// A complete body in several buffers, which may be shared. It is sent as is and never compressed.
    Parts(Parts),
    /// A streaming body read from a pipe, one chunk per write.
    Stream(Reader),
}

impl Body {
    /// Returns the bytes of a [`Body::Full`], or `None` for any other kind of body.
    pub fn full(&self) -> Option<&[u8]> {
        match self {
            Self::Full(bytes) => Some(bytes),
            Self::Empty | Self::Parts(_) | Self::Stream(_) => None,
        }
    }
}

impl<B: Into<Bytes>> From<B> for Body {
    fn from(bytes: B) -> Self {
        let bytes = bytes.into();
        if bytes.is_empty() { Self::Empty } else { Self::Full(bytes) }
    }
}

impl hyper::body::Body for Body {
    type Data = Bytes;
    type Error = PipeError;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, PipeError>>> {
        match &mut *self {
            Self::Empty => Poll::Ready(None),
            Self::Full(bytes) => {
                let bytes = std::mem::take(bytes);
                *self = Self::Empty;
                Poll::Ready(if bytes.is_empty() { None } else { Some(Ok(Frame::data(bytes))) })
            }
            Self::Parts(parts) => {
                parts.poll_next(context).map(|piece| piece.map(|piece| Ok(Frame::data(piece))))
            }
            Self::Stream(reader) => {
                reader.poll_read(context).map(|read| read.map(|read| read.map(Frame::data)))
            }
        }
    }

    fn is_end_stream(&self) -> bool {
        match self {
            Self::Empty => true,
            Self::Parts(parts) => parts.is_empty(),
            Self::Full(_) | Self::Stream(_) => false,
        }
    }

    fn size_hint(&self) -> SizeHint {
        match self {
            Self::Empty => SizeHint::with_exact(0),
            Self::Full(bytes) => SizeHint::with_exact(bytes.len() as u64),
            Self::Parts(parts) => SizeHint::with_exact(parts.len()),
            Self::Stream(_) => SizeHint::default(),
        }
    }
}
