//! The I/O switchboard server, which connects clients to a container's input and output.
//!
//! Apache Mesos starts a separate server process for this. Here the supervisor, which already holds the pipes
//! or the terminal, listens on a socket in the runtime directory, and the agent only converts its frames to
//! API records. A terminal therefore survives an agent restart. A session applies backpressure to its
//! command; a slow reader of any other container is disconnected.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::OwnedFd;
use std::os::unix::fs::symlink;
use std::os::unix::net::{UnixListener, UnixStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use mesos_containerizer_api::Frame;
use nix::errno::Errno;
use nix::fcntl::{OFlag, open};
use nix::sys::stat::Mode;
use nix::unistd::mkfifo;
use rustix::event::{PollFd, PollFlags, poll};

use super::hub::Hub;
use super::log::Owner;
use super::spec::SwitchboardSpec;
use crate::runtime::ContainerDir;
use crate::sandbox;
use crate::switchboard::short_path;
use crate::terminal::{self, Terminal};

/// The timeout for a client's first frame.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

/// The number of bytes that a writable pipe accepts without blocking.
const CHUNK_SIZE: usize = 4096;

/// The delay after a failure to accept a connection.
const ACCEPT_RETRY_WAIT: Duration = Duration::from_millis(100);

/// The supervisor's side of a container's input and output.
pub(super) struct Switchboard {
    pub(super) hub: Arc<Hub>,
    /// The terminal's master side, and its slave side, which is held open so that the master does not reach
    /// end of file before the command starts.
    pub(super) terminal: Option<(File, OwnedFd)>,
    /// The read end of standard input, held open until the command has opened its own.
    pub(super) stdin: Option<OwnedFd>,
}

impl Switchboard {
    /// Creates the container's standard input and starts listening for clients.
    pub(super) fn open(directory: &ContainerDir, spec: &SwitchboardSpec, owner: Owner) -> io::Result<Self> {
        let place = directory.file(ContainerDir::STDIN);
        let (input, terminal, stdin) = if spec.terminal {
            let Terminal { master, slave, path } = Terminal::open(owner, spec.window)?;
            symlink(path, place)?;
            let terminal_output = File::from(master.try_clone()?);
            (Input::new(master, true), Some((terminal_output, slave)), None)
        } else {
            mkfifo(&place, Mode::S_IRUSR | Mode::S_IWUSR)?;
            // Opening for both reading and writing avoids blocking until the other end is opened.
            let reader = open(&place, OFlag::O_RDWR | OFlag::O_CLOEXEC, Mode::empty())?;
            sandbox::set_owner(&reader, owner)?;
            let writer = open(&place, OFlag::O_WRONLY | OFlag::O_CLOEXEC, Mode::empty())?;
            (Input::new(writer, false), None, Some(reader))
        };
        let (_held, path) = short_path(directory.path(), ContainerDir::SWITCHBOARD)?;
        let listener = UnixListener::bind(path)?;
        let hub = Arc::new(Hub::new(spec.session));
        let (served, input) = (Arc::clone(&hub), Arc::new(input));
        thread::Builder::new().spawn(move || accept(&listener, &served, &input))?;
        Ok(Self { hub, terminal, stdin })
    }
}

fn accept(listener: &UnixListener, hub: &Arc<Hub>, input: &Arc<Input>) {
    for socket in listener.incoming() {
        let (hub, input) = (Arc::clone(hub), Arc::clone(input));
        let served =
            socket.and_then(|socket| thread::Builder::new().spawn(move || serve(socket, &hub, &input)));
        if served.is_err() {
            thread::sleep(ACCEPT_RETRY_WAIT);
        }
    }
}

fn serve(mut socket: UnixStream, hub: &Arc<Hub>, input: &Input) {
    if socket.set_read_timeout(Some(HANDSHAKE_TIMEOUT)).is_err() {
        return;
    }
    let first = Frame::read(&mut socket);
    if socket.set_read_timeout(None).is_err() {
        return;
    }
    match first {
        Ok(Some(Frame::AttachOutput)) => hub.serve(socket),
        Ok(Some(Frame::AttachInput)) => input.serve(socket),
        Ok(_) | Err(_) => {}
    }
}

/// The container's input, which accepts one writer at a time.
struct Input {
    /// The destination of the input, or `None` after end of file.
    sink: Mutex<Option<File>>,
    has_terminal: bool,
    taken: AtomicBool,
}

impl Input {
    fn new(sink: OwnedFd, has_terminal: bool) -> Self {
        Self { sink: Mutex::new(Some(File::from(sink))), has_terminal, taken: AtomicBool::new(false) }
    }

    fn serve(&self, mut socket: UnixStream) {
        if self.taken.swap(true, Ordering::AcqRel) {
            let _ = socket.write_all(&Frame::Busy.encode());
            return;
        }
        // A disconnected client is detected by the next read.
        let _ = socket.write_all(&Frame::Accepted.encode());
        let response = match self.relay(&mut socket) {
            Ok(()) => Frame::End,
            Err(refused) => refused,
        };
        // Release the input before responding, because the client may reconnect as soon as it has the
        // response.
        self.taken.store(false, Ordering::Release);
        let _ = socket.write_all(&response.encode());
    }

    /// Forwards a client's frames until it stops sending.
    fn relay(&self, socket: &mut UnixStream) -> Result<(), Frame> {
        loop {
            let Ok(Some(frame)) = Frame::read(socket) else { return Ok(()) };
            let mut sink = self.sink.lock().unwrap_or_else(PoisonError::into_inner);
            match frame {
                Frame::Stdin(data) if data.is_empty() && !self.has_terminal => *sink = None,
                Frame::Stdin(data) => {
                    let Some(sink) = &mut *sink else {
                        return Err(Frame::Refused("the standard input has been closed".to_owned()));
                    };
                    match write_input(sink, &data, socket) {
                        // The command has stopped reading, so discard the remaining input.
                        Err(error) if is_closed(&error) => return Ok(()),
                        written => {
                            written.map_err(|error| {
                                Frame::Failed(format!("Failed writing to stdin: {error}"))
                            })?;
                        }
                    }
                }
                Frame::Resize(size) => {
                    let sink = sink.as_ref().filter(|_| self.has_terminal);
                    let resized = match sink {
                        Some(terminal) => terminal::resize(terminal, size).map_err(|error| error.to_string()),
                        None => Err("the container has no terminal".to_owned()),
                    };
                    resized.map_err(|problem| {
                        Frame::Refused(format!("Unable to set the window size: {problem}"))
                    })?;
                }
                _ => {
                    return Err(Frame::Refused(
                        "invalid frame: expected input data or a window size".to_owned(),
                    ));
                }
            }
        }
    }
}

/// Returns whether the error means that the other end of a pipe or terminal is closed.
fn is_closed(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::BrokenPipe || error.raw_os_error() == Some(Errno::EIO as i32)
}

/// Writes at the rate the command reads, stopping if the client disconnects.
fn write_input(sink: &mut File, data: &[u8], client: &UnixStream) -> io::Result<()> {
    for chunk in data.chunks(CHUNK_SIZE) {
        loop {
            let mut waited = [PollFd::new(&*sink, PollFlags::OUT), PollFd::new(client, PollFlags::empty())];
            match poll(&mut waited, None) {
                Err(rustix::io::Errno::INTR) => continue,
                polled => polled?,
            };
            let [sink, client] = &waited;
            if !sink.revents().is_empty() {
                break;
            }
            if !client.revents().is_empty() {
                return Ok(());
            }
        }
        sink.write_all(chunk)?;
    }
    Ok(())
}
