//! The agent's client for a container's I/O switchboard.

use std::fmt::Debug;
use std::io;
use std::pin::Pin;
use std::sync::Arc;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadHalf, WriteHalf};

use crate::{DATA_SIZE_MAX, Frame, WindowSize};

/// A byte stream that carries [`Frame`]s.
pub trait Connection: AsyncRead + AsyncWrite + Debug + Send + Sync + Unpin {}

impl<T: AsyncRead + AsyncWrite + Debug + Send + Sync + Unpin> Connection for T {}

/// The result of [`Switchboard::connect`].
pub type Connecting = Pin<Box<dyn Future<Output = io::Result<Box<dyn Connection>>> + Send>>;

/// The server of a container's input and output.
pub trait Switchboard: Debug + Send + Sync {
    /// Opens a connection.
    fn connect(self: Arc<Self>) -> Connecting;
}

/// A handle for attaching to the input and output of a running container.
#[derive(Debug, Clone)]
pub struct Attachment(Arc<dyn Switchboard>);

/// An error while attaching to or streaming a container's input or output.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AttachError {
    /// Another client is attached to the container's input.
    #[error("Multiple input connections are not allowed")]
    Busy,
    /// The request is invalid for this container.
    #[error("{0}")]
    Refused(String),
    /// The container's supervisor failed to carry out the request.
    #[error("{0}")]
    Failed(String),
    /// The container's supervisor is unreachable or violated the protocol.
    #[error("failed to communicate with the container's I/O switchboard: {0}")]
    Connection(#[from] io::Error),
}

impl Attachment {
    /// Creates a client for a switchboard.
    pub fn new(switchboard: Arc<dyn Switchboard>) -> Self {
        Self(switchboard)
    }

    async fn connect(&self, first: Frame) -> Result<(Box<dyn Connection>, Vec<u8>), AttachError> {
        let mut stream = Arc::clone(&self.0).connect().await?;
        stream.write_all(&first.encode()).await?;
        let mut read = Vec::new();
        loop {
            if let Some(frame) = Frame::take(&mut read)? {
                return match frame_error(frame) {
                    Some(error) => Err(error),
                    None => Ok((stream, read)),
                };
            }
            if stream.read_buf(&mut read).await? == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            }
        }
    }

    /// Attaches to the container's output from this point on. A session's first reader receives it from the
    /// beginning.
    ///
    /// # Errors
    ///
    /// Fails if the output is unavailable, for example because the container has just terminated.
    pub async fn output(&self) -> Result<ContainerOutput, AttachError> {
        let (stream, read) = self.connect(Frame::AttachOutput).await?;
        Ok(ContainerOutput { stream, read })
    }

    /// Attaches to the container's input, which accepts one writer at a time.
    ///
    /// # Errors
    ///
    /// Fails with [`AttachError::Busy`] if another writer is attached, or with another error if the input is
    /// unreachable.
    pub async fn input(&self) -> Result<ContainerInput, AttachError> {
        let (stream, read) = self.connect(Frame::AttachInput).await?;
        let (responses, stream) = tokio::io::split(stream);
        Ok(ContainerInput { stream, responses, read })
    }
}

/// Converts an error frame to an error. Returns `None` for other frames.
fn frame_error(frame: Frame) -> Option<AttachError> {
    match frame {
        Frame::Busy => Some(AttachError::Busy),
        Frame::Refused(text) => Some(AttachError::Refused(text)),
        Frame::Failed(text) => Some(AttachError::Failed(text)),
        _ => None,
    }
}

/// A chunk of container output.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Output {
    /// Data from standard output or the terminal.
    Stdout(Vec<u8>),
    /// Data from standard error.
    Stderr(Vec<u8>),
}

/// A stream of container output.
///
/// A session blocks until its reader catches up. Other containers keep running and disconnect a reader that
/// falls more than a few megabytes behind.
#[derive(Debug)]
pub struct ContainerOutput {
    stream: Box<dyn Connection>,
    read: Vec<u8>,
}

impl ContainerOutput {
    /// Returns the next chunk, or `None` once the container has terminated and all output has been read.
    ///
    /// # Errors
    ///
    /// Fails if the stream is cut off because the reader was too slow or the container's supervisor was
    /// killed.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no data.
    pub async fn next(&mut self) -> Result<Option<Output>, AttachError> {
        loop {
            match Frame::take(&mut self.read)? {
                Some(Frame::Stdout(data)) => return Ok(Some(Output::Stdout(data))),
                Some(Frame::Stderr(data)) => return Ok(Some(Output::Stderr(data))),
                Some(Frame::End) => return Ok(None),
                Some(frame) => match frame_error(frame) {
                    Some(error) => return Err(error),
                    None => continue,
                },
                None => {}
            }
            self.read.reserve(DATA_SIZE_MAX);
            if self.stream.read_buf(&mut self.read).await? == 0 {
                return Err(AttachError::Failed(
                    "the container's output stream closed unexpectedly".to_owned(),
                ));
            }
        }
    }
}

/// A writer for a container's input. Dropping it lets another client attach and does not close standard
/// input.
#[derive(Debug)]
pub struct ContainerInput {
    stream: WriteHalf<Box<dyn Connection>>,
    responses: ReadHalf<Box<dyn Connection>>,
    read: Vec<u8>,
}

impl ContainerInput {
    /// Writes to the command's standard input or terminal. Waits while the command is not reading.
    ///
    /// # Errors
    ///
    /// Fails if the supervisor has closed the connection. [`ContainerInput::response`] may return the reason.
    pub async fn write(&mut self, mut data: &[u8]) -> io::Result<()> {
        while !data.is_empty() {
            let (chunk, rest) = data.split_at(data.len().min(DATA_SIZE_MAX));
            self.send(&Frame::Stdin(chunk.to_vec())).await?;
            data = rest;
        }
        Ok(())
    }

    /// Closes the command's standard input. Has no effect on a terminal.
    ///
    /// # Errors
    ///
    /// See [`ContainerInput::write`].
    pub async fn close(&mut self) -> io::Result<()> {
        self.send(&Frame::Stdin(Vec::new())).await
    }

    /// Sets the window size of the container's terminal.
    ///
    /// # Errors
    ///
    /// See [`ContainerInput::write`].
    pub async fn resize(&mut self, size: WindowSize) -> io::Result<()> {
        self.send(&Frame::Resize(size)).await
    }

    async fn send(&mut self, frame: &Frame) -> io::Result<()> {
        self.stream.write_all(&frame.encode()).await
    }

    /// Signals that this client has no more input. [`ContainerInput::response`] then completes once everything
    /// has been written.
    ///
    /// # Errors
    ///
    /// See [`ContainerInput::write`].
    pub async fn finish(&mut self) -> io::Result<()> {
        self.stream.shutdown().await
    }

    /// Waits until no more input is accepted, either because everything was written after
    /// [`ContainerInput::finish`] or because the container terminated.
    ///
    /// # Errors
    ///
    /// Fails with the reason if the input was rejected or could not be delivered.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no data.
    pub async fn response(&mut self) -> Result<(), AttachError> {
        loop {
            if let Some(frame) = Frame::take(&mut self.read)? {
                return frame_error(frame).map_or(Ok(()), Err);
            }
            match self.responses.read_buf(&mut self.read).await {
                // The supervisor exits when the container terminates.
                Ok(0) => return Ok(()),
                Ok(_) => {}
                Err(error) if error.kind() == io::ErrorKind::ConnectionReset => return Ok(()),
                Err(error) => return Err(error.into()),
            }
        }
    }
}
