//! The agent's side of a connection to the parent of a container.

use std::io;
use std::path::PathBuf;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};

use super::{DATA_SIZE_MAX, Frame, short_path};
use crate::WindowSize;
use crate::runtime::ContainerDir;

/// A way to the input and the output of a container that runs.
#[derive(Debug, Clone)]
pub struct Attachment {
    directory: PathBuf,
}

/// Why one cannot go on with the input or output of a container.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AttachError {
    /// Somebody else writes the input of the container.
    #[error("Multiple input connections are not allowed")]
    Busy,
    /// What was asked for makes no sense for this container.
    #[error("{0}")]
    Refused(String),
    /// The parent of the container cannot do it.
    #[error("{0}")]
    Failed(String),
    /// The parent of the container is gone, or does not answer as one.
    #[error("failed to speak to the parent of the container: {0}")]
    Connection(#[from] io::Error),
}

impl Attachment {
    pub(crate) fn new(directory: PathBuf) -> Self {
        Self { directory }
    }

    async fn connect(&self, first: Frame) -> Result<(UnixStream, Vec<u8>), AttachError> {
        let (_held, path) = short_path(&self.directory, ContainerDir::SWITCHBOARD)?;
        let mut stream = UnixStream::connect(path).await?;
        stream.write_all(&first.encode()).await?;
        let mut read = Vec::new();
        loop {
            if let Some(frame) = Frame::take(&mut read)? {
                return match refusal(frame) {
                    Some(refused) => Err(refused),
                    None => Ok((stream, read)),
                };
            }
            if stream.read_buf(&mut read).await? == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            }
        }
    }

    /// The output of the container from now on; of a session, from its beginning if nobody had it before.
    ///
    /// # Errors
    ///
    /// Why there is none, as when the container has just ended.
    pub async fn output(&self) -> Result<ContainerOutput, AttachError> {
        let (stream, read) = self.connect(Frame::WantOutput).await?;
        Ok(ContainerOutput { stream, read })
    }

    /// The input of the container, which has one writer at a time.
    ///
    /// # Errors
    ///
    /// [`AttachError::Busy`] if there is one, or why there is no way to it.
    pub async fn input(&self) -> Result<ContainerInput, AttachError> {
        let (stream, read) = self.connect(Frame::WantInput).await?;
        let (answers, stream) = stream.into_split();
        Ok(ContainerInput { stream, answers, read })
    }
}

/// What a frame says against what was asked for.
fn refusal(frame: Frame) -> Option<AttachError> {
    match frame {
        Frame::Busy => Some(AttachError::Busy),
        Frame::Refused(text) => Some(AttachError::Refused(text)),
        Frame::Failed(text) => Some(AttachError::Failed(text)),
        _ => None,
    }
}

/// A piece of what a container prints.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Its standard output, or its terminal.
    Stdout(Vec<u8>),
    /// Its standard error.
    Stderr(Vec<u8>),
}

/// What a container prints, as it comes.
///
/// A session waits for who reads this; another container goes on, and drops a reader that leaves more
/// than some megabytes unread.
#[derive(Debug)]
pub struct ContainerOutput {
    stream: UnixStream,
    read: Vec<u8>,
}

impl ContainerOutput {
    /// The next piece, or `None` when the container has ended and all was read.
    ///
    /// # Errors
    ///
    /// The output is cut off: the reader was too slow, or the parent of the container was killed.
    ///
    /// # Cancel safety
    ///
    /// Nothing is lost when the future is dropped.
    pub async fn next(&mut self) -> Result<Option<Output>, AttachError> {
        loop {
            match Frame::take(&mut self.read)? {
                Some(Frame::Stdout(data)) => return Ok(Some(Output::Stdout(data))),
                Some(Frame::Stderr(data)) => return Ok(Some(Output::Stderr(data))),
                Some(Frame::End) => return Ok(None),
                Some(frame) => match refusal(frame) {
                    Some(refused) => return Err(refused),
                    None => continue,
                },
                None => {}
            }
            self.read.reserve(DATA_SIZE_MAX);
            if self.stream.read_buf(&mut self.read).await? == 0 {
                return Err(AttachError::Failed("the output of the container was cut off".to_owned()));
            }
        }
    }
}

/// The input of a container. Dropping it lets somebody else write, and ends nothing.
#[derive(Debug)]
pub struct ContainerInput {
    stream: OwnedWriteHalf,
    answers: OwnedReadHalf,
    read: Vec<u8>,
}

impl ContainerInput {
    /// Writes to the standard input of the command, or types on its terminal. Waits for as long as the
    /// command reads nothing.
    ///
    /// # Errors
    ///
    /// The parent of the container does not listen any more; [`ContainerInput::answer`] may know why.
    pub async fn write(&mut self, mut data: &[u8]) -> io::Result<()> {
        while !data.is_empty() {
            let (piece, rest) = data.split_at(data.len().min(DATA_SIZE_MAX));
            self.send(&Frame::Stdin(piece.to_vec())).await?;
            data = rest;
        }
        Ok(())
    }

    /// Ends the standard input of the command. A terminal has no such end.
    ///
    /// # Errors
    ///
    /// As [`ContainerInput::write`].
    pub async fn close(&mut self) -> io::Result<()> {
        self.send(&Frame::Stdin(Vec::new())).await
    }

    /// Tells the terminal of the container its size.
    ///
    /// # Errors
    ///
    /// As [`ContainerInput::write`].
    pub async fn resize(&mut self, size: WindowSize) -> io::Result<()> {
        self.send(&Frame::Resize(size)).await
    }

    async fn send(&mut self, frame: &Frame) -> io::Result<()> {
        self.stream.write_all(&frame.encode()).await
    }

    /// Says that there is no more. [`ContainerInput::answer`] then tells when all was written.
    ///
    /// # Errors
    ///
    /// As [`ContainerInput::write`].
    pub async fn finish(&mut self) -> io::Result<()> {
        self.stream.shutdown().await
    }

    /// Ready when no more input is taken: because all was written after [`ContainerInput::finish`], or
    /// the container has ended.
    ///
    /// # Errors
    ///
    /// Why the input goes no further.
    ///
    /// # Cancel safety
    ///
    /// Nothing is lost when the future is dropped.
    pub async fn answer(&mut self) -> Result<(), AttachError> {
        loop {
            if let Some(frame) = Frame::take(&mut self.read)? {
                return refusal(frame).map_or(Ok(()), Err);
            }
            match self.answers.read_buf(&mut self.read).await {
                // Its parent leaves with the container.
                Ok(0) => return Ok(()),
                Ok(_) => {}
                Err(error) if error.kind() == io::ErrorKind::ConnectionReset => return Ok(()),
                Err(error) => return Err(error.into()),
            }
        }
    }
}
