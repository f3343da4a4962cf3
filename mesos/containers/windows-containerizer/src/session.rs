//! The I/O switchboard of a nested container session.

use std::io;
use std::sync::Arc;

use mesos_containerizer_api::{Connecting, Connection, DATA_SIZE_MAX, Frame, Switchboard};
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream};
use tokio::process::ChildStdin;
use tokio::sync::{Mutex, mpsc, watch};

/// The number of frames after which the command waits for the client.
const BACKLOG: usize = 4;

/// Serves a command's output to one client, and its input to one client at a time.
#[derive(Debug)]
pub(crate) struct Session {
    output: parking_lot::Mutex<Option<mpsc::Receiver<Frame>>>,
    input: Mutex<Option<ChildStdin>>,
    /// Set once the output is no longer wanted: it was delivered, the client left, or the container was destroyed.
    closed: watch::Sender<bool>,
}

impl Session {
    /// Returns the session and the sender of its output.
    pub(crate) fn new() -> (Arc<Self>, mpsc::Sender<Frame>) {
        let (sender, receiver) = mpsc::channel(BACKLOG);
        (
            Arc::new(Self {
                output: Some(receiver).into(),
                input: Mutex::default(),
                closed: watch::Sender::new(false),
            }),
            sender,
        )
    }

    pub(crate) async fn set_input(&self, stdin: Option<ChildStdin>) {
        *self.input.lock().await = stdin;
    }

    pub(crate) fn close(&self) {
        self.output.lock().take();
        self.closed.send_replace(true);
    }

    pub(crate) async fn closed(&self) {
        let _ = self.closed.subscribe().wait_for(|closed| *closed).await;
    }

    async fn serve(self: Arc<Self>, mut client: Client) -> io::Result<()> {
        let is_output = client.receive().await? == Some(Frame::AttachOutput);
        let last = if is_output {
            self.serve_output(&mut client).await
        } else {
            self.serve_input(&mut client).await
        };
        client.send(&last.unwrap_or_else(|error| Frame::Failed(error.to_string()))).await
    }

    /// Returns the final frame.
    async fn serve_output(&self, client: &mut Client) -> io::Result<Frame> {
        let Some(mut output) = self.output.lock().take() else {
            return Ok(Frame::Refused(
                "on Windows, only one client can read the output of a session".to_owned(),
            ));
        };
        let relayed = async {
            client.send(&Frame::Accepted).await?;
            while let Some(frame) = self.unless_closed(output.recv()).await.flatten() {
                self.unless_closed(client.send(&frame)).await.ok_or(io::ErrorKind::ConnectionAborted)??;
            }
            Ok(Frame::End)
        };
        let relayed = relayed.await;
        if relayed.is_err() {
            // A frame may be incomplete.
            client.stream.shutdown().await?;
        }
        self.close();
        relayed
    }

    /// Returns the final frame.
    async fn serve_input(&self, client: &mut Client) -> io::Result<Frame> {
        let Ok(mut input) = self.input.try_lock() else { return Ok(Frame::Busy) };
        client.send(&Frame::Accepted).await?;
        while let Some(frame) = self.unless_closed(client.receive()).await.transpose()?.flatten() {
            match (frame, input.as_mut()) {
                (Frame::Stdin(data), _) if data.is_empty() => *input = None,
                (Frame::Stdin(data), Some(stdin)) => {
                    // A command does not have to read all of its input.
                    if stdin.write_all(&data).await.and(stdin.flush().await).is_err() {
                        break;
                    }
                }
                (Frame::Stdin(_), None) => return Ok(Frame::Refused("standard input is closed".to_owned())),
                _ => return Ok(Frame::Refused("the container has no terminal".to_owned())),
            }
        }
        Ok(Frame::End)
    }

    async fn unless_closed<T>(&self, future: impl Future<Output = T>) -> Option<T> {
        tokio::select! {
            biased;
            output = future => Some(output),
            () = self.closed() => None,
        }
    }
}

impl Switchboard for Session {
    fn connect(self: Arc<Self>) -> Connecting {
        Box::pin(async move {
            let (connection, stream) = tokio::io::duplex(DATA_SIZE_MAX);
            tokio::spawn(self.serve(Client { stream, buffer: Vec::new() }));
            Ok(Box::new(connection) as Box<dyn Connection>)
        })
    }
}

struct Client {
    stream: DuplexStream,
    buffer: Vec<u8>,
}

impl Client {
    async fn send(&mut self, frame: &Frame) -> io::Result<()> {
        self.stream.write_all(&frame.encode()).await
    }

    async fn receive(&mut self) -> io::Result<Option<Frame>> {
        loop {
            let frame = Frame::take(&mut self.buffer)?;
            if frame.is_some() || self.stream.read_buf(&mut self.buffer).await? == 0 {
                return Ok(frame);
            }
        }
    }
}
