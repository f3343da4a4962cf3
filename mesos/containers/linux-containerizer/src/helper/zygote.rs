//! The process from which supervisors are forked. Loading and linking the program for each one would account
//! for a quarter of the cost of a short-lived container, plus two megabytes that a fork shares.
//!
//! Its standard input is a socket on which the agent sends [`ForkRequest`]s, and it exits when that socket closes.
//! It keeps no container state and running containers do not depend on it, so a dead zygote is simply
//! replaced at the next launch.
//!
//! Each forked supervisor writes its container's directory into its command line, by which it can be
//! identified.

use std::ffi::OsStr;
use std::io::{self, IoSlice, IoSliceMut, PipeReader, PipeWriter, Write};
use std::mem::MaybeUninit;
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use mesos_linux::process::{Forked, Title, fork};
use mesos_linux::reaper::reap;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::unistd::{dup2_stdin, dup2_stdout, setsid};
use rustix::io::retry_on_intr;
use rustix::net::{
    RecvAncillaryBuffer, RecvAncillaryMessage, RecvFlags, SendAncillaryBuffer, SendAncillaryMessage,
    SendFlags, recvmsg, sendmsg,
};

use super::{STAGE_ARGUMENTS, SUPERVISE, supervisor};
use crate::runtime::ContainerDir;

/// The zygote's first argument.
pub(super) const STAGE: &str = "zygote";

/// The maximum length of a path.
const PATH_BYTES_MAX: usize = 4096;

/// File descriptors from this number up are inherited and must be closed.
const FIRST_INHERITED_FD: i32 = 3;

/// Sent instead of a pid if the supervisor could not be started, followed by the reason.
pub(crate) const NO_PID: u32 = 0;

/// Returns the zygote's arguments. The second one reserves space for the container directory, which
/// identifies a supervisor in its command line.
pub(crate) fn arguments() -> [String; STAGE_ARGUMENTS] {
    [STAGE.to_owned(), " ".repeat(SUPERVISE.len() + PATH_BYTES_MAX)]
}

/// A request to fork a supervisor.
pub(crate) struct ForkRequest {
    pub(crate) directory: ContainerDir,
    /// The supervisor's standard input.
    pub(crate) go: PipeReader,
    /// The supervisor's standard output, which starts with its four-byte pid.
    pub(crate) response: PipeWriter,
}

impl ForkRequest {
    pub(crate) fn send(self, socket: BorrowedFd<'_>) -> io::Result<()> {
        let pipes = [self.go.as_fd(), self.response.as_fd()];
        let mut buffer = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
        let mut control = SendAncillaryBuffer::new(&mut buffer);
        control.push(SendAncillaryMessage::ScmRights(&pipes));
        let path = [IoSlice::new(self.directory.path().as_os_str().as_bytes())];
        retry_on_intr(|| sendmsg(socket, &path, &mut control, SendFlags::NOSIGNAL))?;
        Ok(())
    }

    /// Receives the next request, or `None` if there will be no more.
    fn receive(socket: BorrowedFd<'_>) -> Option<Self> {
        let mut buffer = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
        let mut control = RecvAncillaryBuffer::new(&mut buffer);
        let mut path = [0; PATH_BYTES_MAX];
        let receive =
            || recvmsg(socket, &mut [IoSliceMut::new(&mut path)], &mut control, RecvFlags::CMSG_CLOEXEC);
        let length = retry_on_intr(receive).ok()?.bytes;
        let RecvAncillaryMessage::ScmRights(mut pipes) = control.drain().next()? else { return None };
        let directory = ContainerDir::at(OsStr::from_bytes(path.get(..length)?));
        Some(Self { directory, go: pipes.next()?.into(), response: pipes.next()?.into() })
    }

    fn reject(mut self, error: &io::Error) {
        // There is nowhere else to report the error.
        let _ = self.response.write_all(&[&NO_PID.to_ne_bytes(), error.to_string().as_bytes()].concat());
    }
}

/// Runs the zygote until the agent disconnects.
pub(super) fn main() -> ExitCode {
    match serve() {
        Ok(Some(directory)) => supervisor::supervise(&directory),
        Ok(None) => ExitCode::SUCCESS,
        Err(error) => {
            while let Some(request) = ForkRequest::receive(io::stdin().as_fd()) {
                request.reject(&error);
            }
            ExitCode::FAILURE
        }
    }
}

/// Serves requests. Returns the container directory in a forked child, and `None` in the zygote.
fn serve() -> io::Result<Option<ContainerDir>> {
    // Descriptors that the agent inherited, such as locks or secrets, must not leak into containers.
    for inherited in close_fds::iter_open_fds(FIRST_INHERITED_FD).collect::<Vec<_>>() {
        let _ = nix::unistd::close(inherited);
    }
    std::env::set_current_dir("/")?;
    setsid()?;
    // A process executed from a file descriptor is named after the descriptor's number.
    prctl::set_name(c"mesos")?;
    let title = Title::of_last(STAGE_ARGUMENTS)?;
    title.set(&[STAGE.as_ref()])?;
    let child_exits = SigSet::from(Signal::SIGCHLD);
    child_exits.thread_block()?;
    let child_exits = SignalFd::with_flags(&child_exits, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)?;
    let socket = io::stdin();
    loop {
        let mut polled =
            [socket.as_fd(), child_exits.as_fd()].map(|file| PollFd::new(file, PollFlags::POLLIN));
        // If the poll is interrupted, no descriptor is ready.
        let _ = poll(&mut polled, PollTimeout::NONE);
        let [has_request, has_exited] = polled.map(|file| file.any() == Some(true));
        if has_exited {
            child_exits.read_signal()?;
            reap(None);
        }
        if !has_request {
            continue;
        }
        let Some(mut request) = ForkRequest::receive(socket.as_fd()) else { return Ok(None) };
        match fork() {
            Ok(Forked::Parent(_)) => {}
            Ok(Forked::Child) => {
                let Err(error) = become_supervisor(&mut request, title) else {
                    return Ok(Some(request.directory));
                };
                request.reject(&error);
                return Ok(None);
            }
            Err(error) => request.reject(&error),
        }
    }
}

/// Gives a forked child the command line and standard streams of a directly started supervisor.
fn become_supervisor(request: &mut ForkRequest, title: Title) -> io::Result<()> {
    title.set(&[SUPERVISE.as_ref(), request.directory.path().as_os_str()])?;
    dup2_stdin(&request.go)?;
    dup2_stdout(&request.response)?;
    request.response.write_all(&std::process::id().to_ne_bytes())
}
