//! Spawning and managing operating system child processes.

mod error;
mod signal;

pub use error::SubprocessError;
pub use signal::{KILL, Signal, TERMINATE};

use std::fmt;
use std::future::{Future as _, poll_fn};
use std::io;
use std::pin::pin;
use std::process::{Command, ExitStatus};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::process::{Child, ChildStderr, ChildStdin, ChildStdout};

use crate::{Future, Promise, os};
use signal::Target;

/// A running child program. It is reaped when it exits, whether or not its status is awaited.
///
/// Configure the arguments, environment, working directory and standard streams with a [`Command`]. Piped
/// streams can be taken from this handle and used with `tokio::io`. Dropping the handle closes any streams
/// that were not taken and leaves the program running. The current tokio runtime reaps it.
///
/// Use [`Subprocess::status`] to wait for the program to exit; discarding that future kills the program. A
/// test clock does not wait for subprocesses.
///
/// ```
/// use std::process::{Command, Stdio};
/// use libprocess::subprocess::Subprocess;
/// use tokio::io::{AsyncReadExt, AsyncWriteExt};
///
/// # fn main() -> Result<(), Box<dyn std::error::Error>> {
/// # tokio::runtime::Runtime::new()?.block_on(async {
/// let mut sort = Command::new("sort");
/// sort.stdin(Stdio::piped()).stdout(Stdio::piped());
/// let mut sort = Subprocess::spawn(sort)?;
/// let (mut input, mut output) = (sort.take_stdin().unwrap(), sort.take_stdout().unwrap());
/// input.write_all(b"pear\napple\n").await?;
/// drop(input);
/// let mut sorted = String::new();
/// output.read_to_string(&mut sorted).await?;
/// assert_eq!(sorted, "apple\npear\n");
/// assert!(sort.status().await?.success());
/// # Ok(()) })
/// # }
/// ```
pub struct Subprocess {
    id: u32,
    shared: Arc<Shared>,
    stdin: Option<ChildStdin>,
    stdout: Option<ChildStdout>,
    stderr: Option<ChildStderr>,
}

struct Shared {
    target: Target,
    /// Reaping and signaling share this lock, so a signal is never sent to a reused process id.
    child: Mutex<Child>,
    state: Mutex<Status>,
}

enum Status {
    Running(Vec<Promise<ExitStatus>>),
    /// The program was killed because a status future was discarded.
    Killed(Vec<Promise<ExitStatus>>),
    Ended(Result<ExitStatus, SubprocessError>),
}

impl Subprocess {
    /// Spawns a program. Signals are sent only to the program itself.
    ///
    /// # Errors
    ///
    /// Fails if the program cannot be started, or if called outside a tokio runtime.
    ///
    /// # Panics
    ///
    /// Panics if the tokio runtime does not have I/O enabled.
    pub fn spawn(command: Command) -> Result<Self, SubprocessError> {
        Self::start(command, Target::Process)
    }

    /// Spawns a program in a new process group. Until the program exits, signals are sent to the whole group,
    /// which includes the processes that it starts.
    ///
    /// # Errors
    ///
    /// Fails if the program cannot be started, or if called outside a tokio runtime.
    ///
    /// # Panics
    ///
    /// Panics if the tokio runtime does not have I/O enabled.
    /// It always fails on Windows.
    pub fn spawn_group(command: Command) -> Result<Self, SubprocessError> {
        Self::start(command, Target::Group)
    }

    fn start(mut command: Command, target: Target) -> Result<Self, SubprocessError> {
        let program = command.get_program().to_owned();
        let runtime = match tokio::runtime::Handle::try_current() {
            Ok(runtime) => runtime,
            Err(source) => return Err(SubprocessError::no_runtime(program, source)),
        };
        let prepared = if target == Target::Group { os::start_group(&mut command) } else { Ok(()) };
        let mut child = match prepared.and_then(|()| tokio::process::Command::from(command).spawn()) {
            Ok(child) => child,
            Err(source) => return Err(SubprocessError::start(program, source)),
        };
        let id = child.id().unwrap_or_default();
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let state = Mutex::new(Status::Running(Vec::new()));
        let shared = Arc::new(Shared { target, child: Mutex::new(child), state });
        runtime.spawn(reap(Reaper { shared: Arc::clone(&shared), id }));
        Ok(Self { id, shared, stdin, stdout, stderr })
    }

    /// Returns the operating system's process id, which may be reused after the program exits.
    pub fn id(&self) -> u32 {
        self.id
    }

    /// Takes the program's standard input, if it is piped and has not been taken yet. The program sees end of
    /// file when the returned handle is dropped.
    pub fn take_stdin(&mut self) -> Option<ChildStdin> {
        self.stdin.take()
    }

    /// Takes the program's standard output, if it is piped and has not been taken yet. If the output is not
    /// read, the program blocks once the pipe is full.
    pub fn take_stdout(&mut self) -> Option<ChildStdout> {
        self.stdout.take()
    }

    /// Takes the program's standard error, if it is piped and has not been taken yet. If the output is not
    /// read, the program blocks once the pipe is full.
    pub fn take_stderr(&mut self) -> Option<ChildStderr> {
        self.stderr.take()
    }

    /// Returns a future of the program's exit status. This can be called any number of times.
    ///
    /// Discarding the future kills the program. The future then completes as discarded once the program has
    /// been reaped.
    ///
    /// ```
    /// use std::process::Command;
    /// use libprocess::FutureError;
    /// use libprocess::subprocess::Subprocess;
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let mut sleep = Command::new("sleep");
    /// sleep.arg("1000");
    /// let status = Subprocess::spawn_group(sleep)?.status();
    /// status.discard();
    /// assert_eq!(status.await, Err(FutureError::Discarded));
    /// # Ok::<(), libprocess::subprocess::SubprocessError>(())
    /// # }).unwrap();
    /// ```
    pub fn status(&self) -> Future<ExitStatus> {
        let (promise, future) = Promise::pair();
        let shared = Arc::downgrade(&self.shared);
        promise.on_discard(move || kill(&shared));
        let mut state = self.shared.state.lock();
        match &mut *state {
            Status::Running(waiting) | Status::Killed(waiting) => {
                // Prune dropped futures. Discarded ones must still complete when the program exits.
                waiting.retain(|waiting| waiting.discard_requested() || waiting.is_wanted());
                waiting.push(promise);
            }
            Status::Ended(status) => {
                let status = status.clone();
                drop(state);
                end(promise, status);
            }
        }
        future
    }

    /// Sends a signal. Returns `false` if the program has already exited.
    ///
    /// # Errors
    ///
    /// Fails if the operating system rejects the signal, for example because the program now runs as another
    /// user.
    pub fn signal(&self, signal: Signal) -> Result<bool, SubprocessError> {
        self.shared.signal(signal)
    }
}

fn kill(shared: &Weak<Shared>) {
    let Some(shared) = shared.upgrade() else { return };
    {
        let mut state = shared.state.lock();
        if let Status::Running(waiting) = &mut *state {
            *state = Status::Killed(std::mem::take(waiting));
        }
    }
    if let Err(error) = shared.signal(KILL) {
        tracing::warn!(
            error = &error as &dyn std::error::Error,
            "failed to kill a subprocess whose status future was discarded"
        );
    }
}

fn end(promise: Promise<ExitStatus>, status: Result<ExitStatus, SubprocessError>) {
    match status {
        Ok(status) => promise.set(status),
        Err(error) => promise.fail(error),
    }
}

impl Shared {
    fn signal(&self, signal: Signal) -> Result<bool, SubprocessError> {
        let mut child = self.child.lock();
        match child.id() {
            Some(id) => os::signal(&mut child, self.target == Target::Group, signal)
                .map_err(|error| SubprocessError::signal(id, signal, error)),
            None => Ok(false),
        }
    }
}

/// Waits for the program to exit and notifies the waiters.
async fn reap(reaper: Reaper) {
    let status = poll_fn(|cx| {
        let mut child = reaper.shared.child.lock();
        // `wait` is cancel safe, so it can be recreated for each poll.
        pin!(child.wait()).poll(cx)
    });
    reaper.end(status.await);
}

/// Publishes a program's exit status. If it is dropped first, it fails the waiters instead.
struct Reaper {
    shared: Arc<Shared>,
    id: u32,
}

impl Reaper {
    fn end(&self, status: io::Result<ExitStatus>) {
        let status = status.map_err(|source| SubprocessError::wait(self.id, source));
        let (waiting, killed) = {
            let mut state = self.shared.state.lock();
            let (waiting, killed) = match &mut *state {
                Status::Running(waiting) => (std::mem::take(waiting), false),
                Status::Killed(waiting) => (std::mem::take(waiting), true),
                Status::Ended(_) => return,
            };
            *state = Status::Ended(status.clone());
            (waiting, killed)
        };
        for promise in waiting {
            if killed && promise.discard_requested() {
                promise.discard();
            } else {
                end(promise, status.clone());
            }
        }
    }
}

impl Drop for Reaper {
    fn drop(&mut self) {
        self.end(Err(io::Error::other("the tokio runtime that was waiting for it has shut down")));
    }
}

impl fmt::Debug for Subprocess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ended = match &*self.shared.state.lock() {
            Status::Running(_) | Status::Killed(_) => None,
            Status::Ended(status) => status.as_ref().ok().copied(),
        };
        f.debug_struct("Subprocess").field("id", &self.id).field("ended", &ended).finish_non_exhaustive()
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests;
