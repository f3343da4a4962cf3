//! The frame format of the I/O switchboard protocol.

use std::borrow::Cow;
use std::io::{self, Read};

use crate::WindowSize;

/// The header size: the frame kind and the payload length.
const HEAD_SIZE: usize = 5;

/// The maximum payload size of a frame.
pub const DATA_SIZE_MAX: usize = 64 * 1024;

/// A protocol message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Frame {
    /// The first frame of a client that reads the output.
    AttachOutput,
    /// The first frame of a client that writes the input.
    AttachInput,
    /// Accepts a client's first frame.
    Accepted,
    /// Rejects a client because another one is writing the input.
    Busy,
    /// Reports a failure, in response to the first frame or later.
    Failed(String),
    /// Rejects a request that is invalid for this container.
    Refused(String),
    /// Data for the command's standard input. An empty payload means end of file.
    Stdin(Vec<u8>),
    /// The terminal's new window size.
    Resize(WindowSize),
    /// Data from the command's standard output or terminal.
    Stdout(Vec<u8>),
    /// Data from the command's standard error.
    Stderr(Vec<u8>),
    /// The end of the stream: there is no more output, or all input has been written.
    End,
}

impl Frame {
    fn kind(&self) -> u8 {
        match self {
            Self::AttachOutput => 1,
            Self::AttachInput => 2,
            Self::Accepted => 3,
            Self::Busy => 4,
            Self::Failed(_) => 5,
            Self::Refused(_) => 6,
            Self::Stdin(_) => 7,
            Self::Resize(_) => 8,
            Self::Stdout(_) => 9,
            Self::Stderr(_) => 10,
            Self::End => 11,
        }
    }

    /// Encodes the frame. A payload beyond [`DATA_SIZE_MAX`] is truncated.
    pub fn encode(&self) -> Vec<u8> {
        let content: Cow<'_, [u8]> = match self {
            Self::Failed(text) | Self::Refused(text) => text.as_bytes().into(),
            Self::Stdin(data) | Self::Stdout(data) | Self::Stderr(data) => data.into(),
            Self::Resize(size) => [size.rows.to_be_bytes(), size.columns.to_be_bytes()].concat().into(),
            Self::AttachOutput | Self::AttachInput | Self::Accepted | Self::Busy | Self::End => {
                Cow::default()
            }
        };
        let content = content.get(..DATA_SIZE_MAX).unwrap_or(&content);
        let mut bytes = Vec::with_capacity(HEAD_SIZE + content.len());
        bytes.push(self.kind());
        bytes.extend_from_slice(&(content.len() as u32).to_be_bytes());
        bytes.extend_from_slice(content);
        bytes
    }

    fn decode(kind: u8, content: Vec<u8>) -> io::Result<Self> {
        let text = |content: Vec<u8>| String::from_utf8_lossy(&content).into_owned();
        Ok(match (kind, content.as_slice()) {
            (1, _) => Self::AttachOutput,
            (2, _) => Self::AttachInput,
            (3, _) => Self::Accepted,
            (4, _) => Self::Busy,
            (5, _) => Self::Failed(text(content)),
            (6, _) => Self::Refused(text(content)),
            (7, _) => Self::Stdin(content),
            (8, &[a, b, c, d]) => {
                let (rows, columns) = (u16::from_be_bytes([a, b]), u16::from_be_bytes([c, d]));
                Self::Resize(WindowSize { rows, columns })
            }
            (9, _) => Self::Stdout(content),
            (10, _) => Self::Stderr(content),
            (11, _) => Self::End,
            _ => return Err(invalid()),
        })
    }

    /// Reads the next frame. Returns `None` at the end of the stream.
    pub fn read(stream: &mut impl Read) -> io::Result<Option<Self>> {
        let mut head = [0; HEAD_SIZE];
        let [kind, length @ ..] = &mut head;
        match stream.read_exact(std::slice::from_mut(kind)) {
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
            read => read?,
        }
        stream.read_exact(length)?;
        let mut content = vec![0; content_length(*length)?];
        stream.read_exact(&mut content)?;
        Self::decode(*kind, content).map(Some)
    }

    /// Removes and returns the first frame in the buffer, if it is complete.
    pub fn take(read: &mut Vec<u8>) -> io::Result<Option<Self>> {
        let &[kind, a, b, c, d, ref rest @ ..] = read.as_slice() else { return Ok(None) };
        let length = content_length([a, b, c, d])?;
        let Some(content) = rest.get(..length) else { return Ok(None) };
        let frame = Self::decode(kind, content.to_vec());
        read.drain(..HEAD_SIZE + length);
        frame.map(Some)
    }
}

fn content_length(length: [u8; 4]) -> io::Result<usize> {
    let length = u32::from_be_bytes(length) as usize;
    if length > DATA_SIZE_MAX { Err(invalid()) } else { Ok(length) }
}

fn invalid() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "received an invalid I/O switchboard frame")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_round_trip_across_arbitrary_chunk_boundaries() {
        let frames = [
            Frame::AttachOutput,
            Frame::AttachInput,
            Frame::Accepted,
            Frame::Busy,
            Frame::Failed("why".into()),
            Frame::Refused("what".into()),
            Frame::Stdin(Vec::new()),
            Frame::Resize(WindowSize { rows: 300, columns: 2 }),
            Frame::Stdout(vec![0; DATA_SIZE_MAX]),
            Frame::Stderr(b"\n".to_vec()),
            Frame::End,
        ];
        let bytes: Vec<u8> = frames.iter().flat_map(Frame::encode).collect();
        let mut stream = bytes.as_slice();
        let read: Vec<Frame> = std::iter::from_fn(|| Frame::read(&mut stream).unwrap()).collect();
        assert_eq!(read, frames);
        let (mut held, mut taken) = (Vec::new(), Vec::new());
        for chunk in bytes.chunks(7) {
            held.extend_from_slice(chunk);
            taken.extend(std::iter::from_fn(|| Frame::take(&mut held).unwrap()));
        }
        assert_eq!((taken.as_slice(), held.len()), (&frames[..], 0));
    }

    #[test]
    fn malformed_frames_are_rejected() {
        for bytes in [&[0, 0, 0, 0, 0][..], &[7, 0xff, 0, 0, 0], &[8, 0, 0, 0, 1, 9], &[7, 0, 0]] {
            assert!(Frame::read(&mut &*bytes).is_err(), "{bytes:?}");
        }
        assert!(Frame::take(&mut vec![7, 0xff, 0, 0, 0]).is_err());
    }
}
