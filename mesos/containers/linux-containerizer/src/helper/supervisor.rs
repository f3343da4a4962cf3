//! The supervisor stage, which runs alongside the container until it terminates.

use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::fd::AsFd;
use std::thread;
use std::time::{Duration, Instant};

use mesos_linux::namespaces::fork_in;
use mesos_linux::process::{Forked, exit, reset_signal_actions};
use mesos_linux::program::Sealed;
use mesos_linux::reaper::{Reaper, reap};
use mesos_os::ProcessList;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};
use nix::sys::wait::waitpid;
use nix::unistd::{Pid, User, fchown, setsid};
use stout::proc;

use super::init::{Pipes, init};
use super::log::Owner;
use super::output::Output;
use super::report::{Report, report_to_agent};
use super::{FAILED, HelperError, Spec};
use crate::runtime::ContainerDir;

/// How long to wait for the command's leftover processes to exit.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(10);

/// The interval between checks for leftover processes.
const CLEANUP_INTERVAL: Duration = Duration::from_millis(5);

/// Signals forwarded to the command. A signal meant to stop the container must not kill its supervisor.
const FORWARDED: [Signal; 8] = [
    Signal::SIGHUP,
    Signal::SIGINT,
    Signal::SIGQUIT,
    Signal::SIGTERM,
    Signal::SIGUSR1,
    Signal::SIGUSR2,
    Signal::SIGALRM,
    Signal::SIGWINCH,
];

/// Runs the container of `directory`.
pub(super) fn supervise(directory: &ContainerDir) -> ! {
    match run(directory) {
        Ok(()) => exit(0),
        Err(error) => {
            let problem = stout::error::chain(&error);
            report_to_agent(&format!("{FAILED}{problem}"));
            // For an agent that missed the report. Skipped if the agent aborted the launch and is removing
            // the files.
            if directory.file(ContainerDir::LAUNCH_INFO).exists() {
                let _ = directory.write(ContainerDir::MESSAGE, &problem);
            }
            exit(1)
        }
    }
}

fn run(directory: &ContainerDir) -> Result<(), HelperError> {
    setsid().map_err(HelperError::setup("create a session"))?;
    // Block signals before spawning threads, which inherit the mask.
    let signals = block_signals().map_err(HelperError::setup("block signals"))?;
    reset_signal_actions().map_err(HelperError::setup("reset signal actions"))?;
    prctl::set_child_subreaper(true).map_err(HelperError::setup("become a child subreaper"))?;
    let spec = Spec::read(directory)?;
    let owner = owner(&spec)?;
    // Fork before spawning threads or opening host directories, which the child would carry into the
    // container.
    let mut started = start(directory, &spec, owner).map_err(HelperError::setup("start the init stage"))?;
    let (mut output, signals) = match wait_for_release(directory, &spec, owner, &signals) {
        Ok(Some(ready)) => ready,
        aborted => {
            drop(started.go);
            let _ = waitpid(started.pid, None);
            return aborted.map(drop);
        }
    };
    // Best effort: the file is only needed to signal exactly this process.
    let _ = directory.write(ContainerDir::COMMAND_PID, &started.pid.to_string());
    // If the init stage has exited, its report shows that.
    let _ = started.go.write_all(b"g");

    output.begin(started.stdout, started.stderr);
    let mut report = Report::new(started.report, output.take_stdin());
    let signal_orphans = |signal| {
        let mut processes = ProcessList::parse(&spec.process_list);
        let _ = proc::signal_tree_among(&mut || processes.read(), std::process::id(), &[], signal);
    };
    let reaper = Reaper::new(started.pid, spec.waits_for_orphans.then_some(signal_orphans))
        .with_stop_signal(spec.isolation.first_process_stop_signal());
    let status = event_loop(reaper, &signals, &mut report, &mut output);
    let outcome = report.outcome();
    if let Some(problem) = outcome.problem {
        let _ = directory.write(ContainerDir::MESSAGE, &problem);
    }
    let status = outcome.status.unwrap_or(status);
    let written = directory.end(status).map_err(HelperError::setup("checkpoint the command's exit status"));
    if let Some(cgroup) = &spec.isolation.launcher
        && cgroup.is_empty().is_ok_and(|empty| !empty)
    {
        // The cgroup may hold processes that the descendant scan misses. The agent checks it again.
        let _ = cgroup.kill();
    }
    kill_descendants(started.pid, ProcessList::parse(&spec.process_list));
    output.finish();
    written
}

/// Finishes the setup and waits for the agent to release the command. Returns `None` if the agent exited or
/// canceled the launch.
fn wait_for_release(
    directory: &ContainerDir,
    spec: &Spec,
    owner: Owner,
    signals: &SigSet,
) -> Result<Option<(Output, SignalFd)>, HelperError> {
    let signals = SignalFd::with_flags(signals, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)
        .map_err(HelperError::setup("listen for signals"))?;
    let output = Output::open(directory, spec, owner)?;
    if io::stdin().read_exact(&mut [0]).is_err() {
        return Ok(None);
    }
    // From here on the command may run, and a recovering agent must be able to see that.
    directory.begin().map_err(HelperError::setup("checkpoint the start of the command"))?;
    Ok(Some((output, signals)))
}

pub(super) fn block_signals() -> nix::Result<SigSet> {
    let mut signals = SigSet::empty();
    FORWARDED.iter().for_each(|signal| signals.add(*signal));
    signals.add(Signal::SIGCHLD);
    signals.thread_block()?;
    Ok(signals)
}

/// Returns the owner for the sandbox files.
fn owner(spec: &Spec) -> Result<Owner, HelperError> {
    if let Some((user, group)) = spec.workload_isolation().image_user {
        return Ok(Some((user.into(), group.into())));
    }
    let Some(name) = spec.user.as_deref().filter(|_| nix::unistd::geteuid().is_root()) else {
        return Ok(None);
    };
    let user = User::from_name(name).map_err(HelperError::setup(format!("look up user '{name}'")))?;
    let user = user.ok_or_else(|| HelperError::Precondition(format!("user '{name}' does not exist")))?;
    Ok(Some((user.uid, user.gid)))
}

struct Started {
    pid: Pid,
    /// Writing a byte releases the init stage.
    go: PipeWriter,
    stdout: PipeReader,
    stderr: PipeReader,
    report: PipeReader,
}

/// Forks the init stage. Executing the program again would take longer than all of that stage's work.
fn start(directory: &ContainerDir, spec: &Spec, owner: Owner) -> io::Result<Started> {
    if spec.isolation.leaves_host_root() && !Sealed::is_running()? {
        return Err(io::Error::other(
            "the helper executable is not sealed, so the container could overwrite it",
        ));
    }
    let ((go_reader, go), (report, report_writer)) = (io::pipe()?, io::pipe()?);
    let ((stdout, stdout_writer), (stderr, stderr_writer)) = (io::pipe()?, io::pipe()?);
    if let Some((user, group)) = owner {
        // Otherwise the user could not open `/dev/stdout`, which many programs are configured to write to.
        [&stdout, &stderr].into_iter().try_for_each(|pipe| fchown(pipe, Some(user), Some(group)))?;
    }
    let child_pipes =
        Pipes { go: go_reader, report: report_writer, stdout: stdout_writer, stderr: stderr_writer };
    match fork_in(&spec.isolation.children)? {
        Forked::Parent(pid) => Ok(Started { pid, go, stdout, stderr, report }),
        Forked::Child => {
            drop((go, stdout, stderr, report));
            init(directory, spec, child_pipes)
        }
    }
}

/// Runs the supervisor's event loop while the command runs, and returns the init stage's wait status.
fn event_loop(
    mut reaper: Reaper<impl Fn(Signal) + Copy>,
    signals: &SignalFd,
    report: &mut Report,
    output: &mut Output,
) -> i32 {
    let mut exited: Option<(i32, Instant)> = None;
    loop {
        let timeout = match exited {
            None => PollTimeout::NONE,
            // The report ends when the init stage exits, unless another process holds the pipe open.
            Some((status, at)) => match report.pipe().and(CLEANUP_TIMEOUT.checked_sub(at.elapsed())) {
                Some(left) => left.try_into().unwrap_or(PollTimeout::ZERO),
                None => return status,
            },
        };
        let files = [signals.as_fd()].into_iter().chain(report.pipe()).chain(output.idle_streams());
        let mut polled: Vec<_> = files.map(|file| PollFd::new(file, PollFlags::POLLIN)).collect();
        // If the poll is interrupted, no descriptor is ready.
        let _ = poll(&mut polled, timeout);
        let mut ready = polled.iter().map(|file| file.any() == Some(true));
        let is_signalled = ready.next() == Some(true);
        let is_reported = report.pipe().is_some() && ready.next() == Some(true);
        if ready.any(|is_ready| is_ready) {
            output.start_pumps();
        }
        if is_reported {
            report.read();
        }
        if is_signalled
            && let Ok(Some(signal)) = signals.read_signal()
            && let Ok(signal) = Signal::try_from(signal.ssi_signo as i32)
            // After the command exits, its pid may be reused.
            && exited.is_none()
        {
            exited = reaper.handle_signal(signal).map(|status| (status, Instant::now()));
        }
    }
}

/// Kills the command's leftover processes. Orphans are reparented to this subreaper, so all of them are its
/// descendants, and there are none if it has no children.
fn kill_descendants(command: Pid, mut processes: ProcessList) {
    let (me, leaders) = (std::process::id(), [command.as_raw() as u32]);
    let deadline = Instant::now() + CLEANUP_TIMEOUT;
    while !reap(None).none_left {
        let killed = proc::signal_tree_among(&mut || processes.read(), me, &leaders, Signal::SIGKILL);
        let is_any_left = killed.is_ok_and(|killed| !killed.sent.is_empty() || !killed.refused.is_empty());
        if Instant::now() >= deadline || (!is_any_left && processes == ProcessList::Host) {
            return;
        }
        if !is_any_left {
            // A child that remains after the pause has left the container's cgroup.
            processes = ProcessList::Host;
        }
        thread::sleep(CLEANUP_INTERVAL);
    }
}
