//! Relays standard input and output between this process and a container.

use std::io::Read;
use std::time::Duration;

use anyhow::{Context as _, bail};
use libprocess::http::{ClientResponse, Writer, pipe};
use mesos_api::v1::agent::call::AttachContainerInput;
use mesos_api::v1::agent::process_io::{Control, Data, control, data};
use mesos_api::v1::agent::{Call, ProcessIo};
use mesos_api::v1::{ContainerId, DurationInfo, TtyInfo, tty_info};
use mesos_api::{ContentType, recordio};
use tokio::sync::mpsc;

use crate::api::Api;
use crate::os::terminal;
use crate::output::{Stream, write};

/// Size of each read from standard input.
const INPUT_BYTES: usize = 16 << 10;

/// Maximum input in flight. Reading pauses until it has been sent (backpressure).
const PENDING_BYTES_MAX: usize = 256 << 10;

/// Interval between heartbeats on an idle input stream.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(30);

/// Maximum size of an output record.
const RECORD_BYTES_MAX: usize = 64 << 20;

/// The key sequence that detaches from a container's terminal without stopping it: Ctrl-P Ctrl-Q.
const DETACH_KEYS: [u8; 2] = [0x10, 0x11];

/// Prints a container's output until the stream ends.
pub(crate) async fn print(mut response: ClientResponse) -> anyhow::Result<()> {
    let mut decoder = recordio::Decoder::new(RECORD_BYTES_MAX);
    while let Some(chunk) = response.chunk().await {
        let chunk = chunk.context("the output stream from the agent was interrupted")?;
        for record in decoder.push(&chunk).context("the agent sent a malformed output stream")? {
            let record: ProcessIo = ContentType::Protobuf.decode(&record)?;
            let Some(data) = record.data else { continue };
            let stream = if data.r#type() == data::Type::Stderr { Stream::Err } else { Stream::Out };
            write(stream, data.data.unwrap_or_default()).await?;
        }
    }
    Ok(())
}

/// The input stream to a container.
pub(crate) struct Input {
    writer: Writer,
    /// Whether the container has a terminal.
    terminal: bool,
    /// Whether the detach keys are enabled.
    detachable: bool,
}

/// The reason that input forwarding stopped.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum InputEnd {
    /// End of input, or the agent stopped accepting it.
    Eof,
    /// The user pressed the detach keys.
    Detached,
}

impl Input {
    /// Opens the input stream. The returned future resolves when the agent responds, with an error if it
    /// rejects the input.
    pub(crate) fn open(
        agent: &Api,
        id: &ContainerId,
        terminal: bool,
        detachable: bool,
    ) -> (Self, impl Future<Output = anyhow::Result<()>> + use<>) {
        let (writer, reader) = pipe(PENDING_BYTES_MAX);
        let input = Self { writer, terminal, detachable };
        input.send(AttachContainerInput::container_id(id.clone()));
        let agent = agent.clone();
        (input, async move { agent.send_stream(reader).await })
    }

    fn send(&self, attach: AttachContainerInput) -> bool {
        let call = Call::attach_container_input(attach);
        self.writer.write(recordio::encode(&ContentType::Protobuf.encode(&call)))
    }

    fn process_io(&self, process_io: ProcessIo) -> bool {
        self.send(AttachContainerInput::process_io(process_io))
    }

    fn data(&self, bytes: &[u8]) -> bool {
        let data = Data { r#type: Some(data::Type::Stdin as i32), data: Some(bytes.to_vec()) };
        self.process_io(ProcessIo::data(data))
    }

    fn control(&self, control: Control) -> bool {
        self.process_io(ProcessIo::control(control))
    }

    /// Sends the size of the local terminal.
    fn resize(&self) -> bool {
        let Some(tty_info) = tty_info() else { return true };
        self.control(Control::tty_info(tty_info))
    }

    fn heartbeat(&self) -> bool {
        let nanoseconds = HEARTBEAT_INTERVAL.as_nanos() as i64;
        let heartbeat = control::Heartbeat { interval: Some(DurationInfo { nanoseconds }) };
        self.control(Control::heartbeat(heartbeat))
    }

    /// Forwards standard input until it ends or the agent stops accepting it.
    pub(crate) async fn relay(self) -> anyhow::Result<InputEnd> {
        let mut typed = stdin()?;
        let mut resized = crate::os::resize_events()?;
        if self.terminal {
            self.resize();
        }
        let mut keys = DetachKeys::default();
        loop {
            let taken = tokio::select! {
                bytes = typed.recv() => match bytes {
                    Some(bytes) if self.detachable => match keys.press(&bytes) {
                        Some(bytes) => bytes.is_empty() || self.data(&bytes),
                        None => return Ok(InputEnd::Detached),
                    },
                    Some(bytes) => self.data(&bytes),
                    None => break,
                },
                _ = resized.recv(), if self.terminal => self.resize(),
                () = tokio::time::sleep(HEARTBEAT_INTERVAL) => self.heartbeat(),
            };
            if !taken {
                break;
            }
            self.writer.drained().await;
        }
        // An empty chunk signals EOF; a terminal takes Ctrl-D instead.
        self.data(if self.terminal { &[0x04] } else { &[] });
        self.writer.drained().await;
        Ok(InputEnd::Eof)
    }
}

/// Returns the size of the local terminal as a `TtyInfo`.
pub(crate) fn tty_info() -> Option<TtyInfo> {
    let (rows, columns) = terminal::size()?;
    Some(TtyInfo { window_size: Some(tty_info::WindowSize { rows, columns }) })
}

/// Streams standard input from a dedicated thread. The blocking read cannot be canceled, so the thread may
/// run until the process exits.
fn stdin() -> std::io::Result<mpsc::Receiver<Vec<u8>>> {
    let (sender, receiver) = mpsc::channel(1);
    std::thread::Builder::new().spawn(move || {
        let mut buffer = vec![0; INPUT_BYTES];
        let mut stdin = std::io::stdin().lock();
        while let Ok(count @ 1..) = stdin.read(&mut buffer) {
            if sender.blocking_send(buffer.get(..count).unwrap_or_default().to_vec()).is_err() {
                return;
            }
        }
    })?;
    Ok(receiver)
}

/// Detector for the detach key sequence.
#[derive(Default)]
struct DetachKeys {
    /// Whether the first key of the sequence was the last one pressed.
    first_pressed: bool,
}

impl DetachKeys {
    /// Returns the bytes to forward, or `None` if the detach sequence was completed.
    fn press(&mut self, bytes: &[u8]) -> Option<Vec<u8>> {
        let mut rest = Vec::with_capacity(bytes.len() + 1);
        for byte in bytes {
            match (std::mem::take(&mut self.first_pressed), *byte) {
                (true, key) if key == DETACH_KEYS[1] => return None,
                (first_pressed, key) => {
                    rest.extend(first_pressed.then_some(DETACH_KEYS[0]));
                    if key == DETACH_KEYS[0] {
                        self.first_pressed = true;
                    } else {
                        rest.push(key);
                    }
                }
            }
        }
        Some(rest)
    }
}

/// Checks that a launch response is an output stream. Any other success status means that the container
/// exists.
pub(crate) fn streamed(response: ClientResponse) -> anyhow::Result<ClientResponse> {
    if response.status.as_u16() != 200 {
        bail!("a container with this ID already exists");
    }
    Ok(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detach_sequence_is_detected_and_single_keys_are_forwarded() {
        let mut keys = DetachKeys::default();
        assert_eq!(keys.press(b"a\x11b"), Some(b"a\x11b".to_vec()));
        assert_eq!(keys.press(b"c\x10"), Some(b"c".to_vec()));
        assert_eq!(keys.press(b"d"), Some(b"\x10d".to_vec()));
        assert_eq!(keys.press(b"\x10\x10"), Some(b"\x10".to_vec()));
        assert_eq!(keys.press(b"\x11"), None);
    }
}
