//! The agent's side of the [zygote processes](crate::helper::zygote) from which supervisors are forked.

use std::io::{self, PipeReader, PipeWriter, Read};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use mesos_linux::program::Sealed;
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustix::net::{AddressFamily, SocketFlags, SocketType, socketpair};
use stout::proc;
use tracing::warn;

use super::RESPONSE_SIZE_MAX;
use crate::Helper;
use crate::helper::zygote::{self, ForkRequest, NO_PID};
use crate::runtime::ContainerDir;
use crate::watch::Identity;

/// A zygote that takes longer to respond is considered hung. The first response includes the time to load the
/// program.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// The zygotes of one containerizer. Each starts on first use and is killed on drop.
#[derive(Default)]
pub(crate) struct Zygotes {
    plain: Slot,
    /// Runs from a read-only executable, which requires root privileges or a copy of the program.
    sealed: Slot,
}

type Slot = Mutex<Option<Arc<Zygote>>>;

/// A newly started supervisor, with its standard input and output.
pub(super) struct Supervisor {
    pub(super) process: Identity,
    pub(super) go: PipeWriter,
    pub(super) response: PipeReader,
}

impl Zygotes {
    /// Starts a container's supervisor. Set `sealed` if a fork of it will enter an image. Blocks.
    pub(super) fn supervisor(
        &self,
        helper: &Helper,
        sealed: bool,
        directory: &ContainerDir,
    ) -> io::Result<Supervisor> {
        let slot = if sealed { &self.sealed } else { &self.plain };
        let mut is_last_try = false;
        loop {
            let zygote = match &mut *lock(slot) {
                Some(zygote) => Arc::clone(zygote),
                none => Arc::clone(none.insert(Arc::new(Zygote::start(helper, sealed)?))),
            };
            let error = match zygote.fork(directory)? {
                Ok(supervisor) => return Ok(supervisor),
                Err(error) => error,
            };
            // Kill it now, because other launches may be waiting for it too.
            zygote.kill();
            if lock(slot).take_if(|current| Arc::ptr_eq(current, &zygote)).is_some() {
                warn!(%error, "replacing the failed zygote process that starts containers");
            }
            if std::mem::replace(&mut is_last_try, true) {
                return Err(error);
            }
        }
    }
}

fn lock(slot: &Slot) -> MutexGuard<'_, Option<Arc<Zygote>>> {
    slot.lock().unwrap_or_else(PoisonError::into_inner)
}

fn read_pid(response: &mut PipeReader) -> io::Result<u32> {
    let deadline = Instant::now() + RESPONSE_TIMEOUT;
    loop {
        let left = deadline.saturating_duration_since(Instant::now());
        let mut polled = [PollFd::new(response.as_fd(), PollFlags::POLLIN)];
        match poll(&mut polled, left.try_into().unwrap_or(PollTimeout::ZERO)) {
            Ok(0) => return Err(io::Error::new(io::ErrorKind::TimedOut, "timed out waiting for a response")),
            Ok(_) => break,
            Err(Errno::EINTR) => {}
            Err(error) => return Err(error.into()),
        }
    }
    let mut pid = [0; 4];
    response.read_exact(&mut pid).map_err(|_| io::Error::other("it exited without responding"))?;
    Ok(u32::from_ne_bytes(pid))
}

/// Reads the reason why the supervisor could not be started.
fn read_error(response: PipeReader) -> io::Error {
    io::read_to_string(response.take(RESPONSE_SIZE_MAX)).map_or_else(|error| error, io::Error::other)
}

pub(crate) struct Zygote {
    socket: OwnedFd,
    process: Child,
}

impl Zygote {
    pub(crate) fn start(helper: &Helper, sealed: bool) -> io::Result<Self> {
        let (socket, child_socket) =
            socketpair(AddressFamily::UNIX, SocketType::SEQPACKET, SocketFlags::CLOEXEC, None)?;
        let sealed = sealed.then(|| Sealed::of(&helper.program)).transpose()?;
        let mut command = Command::new(sealed.as_ref().map_or_else(|| helper.program.clone(), Sealed::path));
        if let Some(name) = std::env::args_os().next() {
            command.arg0(name);
        }
        command.args(&helper.arguments).args(zygote::arguments());
        let process = command.stdin(child_socket).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        Ok(Self { socket, process })
    }

    /// Starts a container's supervisor. The inner error is a failure of the zygote itself, and the outer one any
    /// other, such as a lack of file descriptors.
    pub(super) fn fork(&self, directory: &ContainerDir) -> io::Result<io::Result<Supervisor>> {
        let ((go_reader, go), (mut response, response_writer)) = (io::pipe()?, io::pipe()?);
        let request = ForkRequest { directory: directory.clone(), go: go_reader, response: response_writer };
        match request.send(self.socket.as_fd()).and_then(|()| read_pid(&mut response)) {
            Ok(NO_PID) => Err(read_error(response)),
            Ok(pid) => {
                // A supervisor that has already exited reports its failure in the usual way.
                let start_ticks = proc::stat(pid)?.map_or(0, |stat| stat.start_ticks);
                Ok(Ok(Supervisor { process: Identity { pid, start_ticks }, go, response }))
            }
            Err(error) => Ok(Err(error)),
        }
    }

    fn kill(&self) {
        // The pid cannot be reused until the process has been reaped.
        let _ = kill(Pid::from_raw(self.process.id() as i32), Signal::SIGKILL);
    }
}

impl Drop for Zygote {
    fn drop(&mut self) {
        self.kill();
        let _ = self.process.wait();
    }
}
