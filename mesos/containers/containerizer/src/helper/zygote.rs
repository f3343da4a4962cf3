//! The process of which each supervisor is a copy: to load and link the program for each would take a quarter of what a
//! short container costs, and two megabytes that a copy shares.
//!
//! Its standard input is a socket, on which an agent sends [`Order`]s; it ends when that is closed. It knows nothing of the
//! containers, and they do not need it: one that dies is replaced at the next launch.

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

/// Its first argument.
pub(super) const STAGE: &str = "zygote";

/// No path is longer.
const PATH_BYTES_MAX: usize = 4096;

/// All file descriptors from this one on are other people's.
const FIRST_UNWANTED: i32 = 3;

/// What is answered in the place of a pid, before the reason why there is no supervisor.
pub(crate) const NO_PID: u32 = 0;

/// Its arguments. The second one is room for the directory of a container, by which a supervisor is known.
pub(crate) fn arguments() -> [String; STAGE_ARGUMENTS] {
    [STAGE.to_owned(), " ".repeat(SUPERVISE.len() + PATH_BYTES_MAX)]
}

/// The wish for a supervisor.
pub(crate) struct Order {
    pub(crate) directory: ContainerDir,
    /// Its standard input.
    pub(crate) go: PipeReader,
    /// Its standard output, which begins with the four bytes of its pid.
    pub(crate) answer: PipeWriter,
}

impl Order {
    pub(crate) fn send(self, socket: BorrowedFd<'_>) -> io::Result<()> {
        let pipes = [self.go.as_fd(), self.answer.as_fd()];
        let mut room = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
        let mut control = SendAncillaryBuffer::new(&mut room);
        control.push(SendAncillaryMessage::ScmRights(&pipes));
        let path = [IoSlice::new(self.directory.path().as_os_str().as_bytes())];
        retry_on_intr(|| sendmsg(socket, &path, &mut control, SendFlags::NOSIGNAL))?;
        Ok(())
    }

    /// `None` when no more will come.
    fn receive(socket: BorrowedFd<'_>) -> Option<Self> {
        let mut room = [MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(2))];
        let mut control = RecvAncillaryBuffer::new(&mut room);
        let mut path = [0; PATH_BYTES_MAX];
        let receive =
            || recvmsg(socket, &mut [IoSliceMut::new(&mut path)], &mut control, RecvFlags::CMSG_CLOEXEC);
        let length = retry_on_intr(receive).ok()?.bytes;
        let RecvAncillaryMessage::ScmRights(mut pipes) = control.drain().next()? else { return None };
        let directory = ContainerDir::at(OsStr::from_bytes(path.get(..length)?));
        Some(Self { directory, go: pipes.next()?.into(), answer: pipes.next()?.into() })
    }

    fn refuse(mut self, error: &io::Error) {
        // Nobody else could be told.
        let _ = self.answer.write_all(&[&NO_PID.to_ne_bytes(), error.to_string().as_bytes()].concat());
    }
}

/// Returns when its agent has gone.
pub(super) fn main() -> ExitCode {
    match serve() {
        Ok(Some(directory)) => supervisor::supervise(&directory),
        Ok(None) => ExitCode::SUCCESS,
        Err(error) => {
            while let Some(order) = Order::receive(io::stdin().as_fd()) {
                order.refuse(&error);
            }
            ExitCode::FAILURE
        }
    }
}

/// Returns the directory of its container in a copy, and nothing in the zygote.
fn serve() -> io::Result<Option<ContainerDir>> {
    // What the agent was started with, such as a lock or a secret of who started it, is not for containers.
    for inherited in close_fds::iter_open_fds(FIRST_UNWANTED).collect::<Vec<_>>() {
        let _ = nix::unistd::close(inherited);
    }
    std::env::set_current_dir("/")?;
    setsid()?;
    // One that was started by a descriptor is named after the number.
    prctl::set_name(c"mesos")?;
    let title = Title::of_last(STAGE_ARGUMENTS)?;
    title.set(&[STAGE.as_ref()])?;
    let ended = SigSet::from(Signal::SIGCHLD);
    ended.thread_block()?;
    let ended = SignalFd::with_flags(&ended, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)?;
    let socket = io::stdin();
    loop {
        let mut polled = [socket.as_fd(), ended.as_fd()].map(|file| PollFd::new(file, PollFlags::POLLIN));
        // If it was interrupted, nothing is ready.
        let _ = poll(&mut polled, PollTimeout::NONE);
        let [is_ordered, has_ended] = polled.map(|file| file.any() == Some(true));
        if has_ended {
            ended.read_signal()?;
            reap(None);
        }
        if !is_ordered {
            continue;
        }
        let Some(mut order) = Order::receive(socket.as_fd()) else { return Ok(None) };
        match fork() {
            Ok(Forked::Parent(_)) => {}
            Ok(Forked::Child) => {
                let Err(error) = take_over(&mut order, title) else { return Ok(Some(order.directory)) };
                order.refuse(&error);
                return Ok(None);
            }
            Err(error) => order.refuse(&error),
        }
    }
}

/// Makes a copy what a supervisor would be that was started by itself.
fn take_over(order: &mut Order, title: Title) -> io::Result<()> {
    title.set(&[SUPERVISE.as_ref(), order.directory.path().as_os_str()])?;
    dup2_stdin(&order.go)?;
    dup2_stdout(&order.answer)?;
    order.answer.write_all(&std::process::id().to_ne_bytes())
}
