//! The first stage: stays beside the container until it has ended.

use std::io::{self, PipeReader, PipeWriter, Read, Write};
use std::os::fd::AsFd;
use std::thread;
use std::time::{Duration, Instant};

use mesos_linux::namespaces::start_in;
use mesos_linux::process::{Forked, exit, fork, reset_signal_actions};
use mesos_linux::program::Sealed;
use mesos_linux::reaper::{reap, take_signal};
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
use super::report::{Report, tell_agent};
use super::{FAILED, Spec};
use crate::runtime::ContainerDir;

/// How long what the command leaves behind may take to end.
const CLEANUP_WAIT_MAX: Duration = Duration::from_secs(10);

/// How often it is looked after.
const CLEANUP_INTERVAL: Duration = Duration::from_millis(5);

/// Passed on to the command. Whoever wants to end the container must not end its supervisor.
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
        Err(problem) => {
            tell_agent(&format!("{FAILED}{problem}"));
            // Read by an agent that was not there to be told, unless it has given the container up and removes its files.
            if directory.file(ContainerDir::LAUNCH_INFO).exists() {
                let _ = directory.write(ContainerDir::MESSAGE, &problem);
            }
            exit(1)
        }
    }
}

fn run(directory: &ContainerDir) -> Result<(), String> {
    let said = |what: &'static str| move |error: &dyn std::fmt::Display| format!("failed to {what}: {error}");
    setsid().map_err(|error| said("begin a session")(&error))?;
    // Before there are threads: they inherit it.
    let signals = block_signals().map_err(|error| said("block signals")(&error))?;
    reset_signal_actions().map_err(|error| said("reset signal actions")(&error))?;
    prctl::set_child_subreaper(true).map_err(|error| said("adopt orphans")(&error))?;
    let spec = Spec::read(directory)?;
    let owner = owner(&spec)?;
    // Before there are threads, and open directories of the machine, which it would take into the container.
    let mut started =
        start(directory, &spec, owner).map_err(|error| said("start the second stage")(&error))?;
    let (mut output, signals) = match get_ready(directory, &spec, owner, &signals) {
        Ok(Some(ready)) => ready,
        given_up => {
            drop(started.go);
            let _ = waitpid(started.pid, None);
            return given_up.map(drop);
        }
    };
    // Only a kill of exactly this process needs the file; it can do without.
    let _ = directory.write(ContainerDir::COMMAND_PID, &started.pid.to_string());
    // That it is gone shows in its report.
    let _ = started.go.write_all(b"g");

    output.begin(started.stdout, started.stderr);
    let mut report = Report::new(started.report, output.take_stdin());
    let status = attend(started.pid, &signals, &mut report, &mut output);
    let outcome = report.outcome();
    if let Some(problem) = outcome.problem {
        let _ = directory.write(ContainerDir::MESSAGE, &problem);
    }
    let status = outcome.status.unwrap_or(status);
    let written = directory.end(status).map_err(|error| said("write down how the command ended")(&error));
    if let Some(cgroup) = &spec.isolation.launcher
        && cgroup.is_empty().is_ok_and(|empty| !empty)
    {
        // What is left there may have escaped our sight; the agent looks again.
        let _ = cgroup.kill();
    }
    end_descendants(started.pid);
    output.finish();
    written
}

/// Does all that comes before the command may run; `None` if the agent has gone, or has changed its mind.
fn get_ready(
    directory: &ContainerDir,
    spec: &Spec,
    owner: Owner,
    signals: &SigSet,
) -> Result<Option<(Output, SignalFd)>, String> {
    let signals = SignalFd::with_flags(signals, SfdFlags::SFD_CLOEXEC | SfdFlags::SFD_NONBLOCK)
        .map_err(|error| format!("failed to listen for signals: {error}"))?;
    let output = Output::open(directory, spec, owner)?;
    if io::stdin().read_exact(&mut [0]).is_err() {
        return Ok(None);
    }
    // From here on the command may run, and whoever finds the container must know.
    directory.begin().map_err(|error| format!("failed to write down that the command begins: {error}"))?;
    Ok(Some((output, signals)))
}

pub(super) fn block_signals() -> nix::Result<SigSet> {
    let mut signals = SigSet::empty();
    FORWARDED.iter().for_each(|signal| signals.add(*signal));
    signals.add(Signal::SIGCHLD);
    signals.thread_block()?;
    Ok(signals)
}

/// Whom the sandbox files belong to.
fn owner(spec: &Spec) -> Result<Owner, String> {
    let Some(name) = spec.user.as_deref().filter(|_| nix::unistd::geteuid().is_root()) else {
        return Ok(None);
    };
    match User::from_name(name) {
        Ok(Some(user)) => Ok(Some((user.uid, user.gid))),
        Ok(None) => Err(format!("there is no user '{name}'")),
        Err(error) => Err(format!("failed to look up user '{name}': {error}")),
    }
}

struct Started {
    pid: Pid,
    /// A byte lets it go on.
    go: PipeWriter,
    stdout: PipeReader,
    stderr: PipeReader,
    report: PipeReader,
}

/// Starts the second stage, as a copy of this process: to load the program again would take longer than all that it does.
fn start(directory: &ContainerDir, spec: &Spec, owner: Owner) -> io::Result<Started> {
    if spec.isolation.leaves_machine() && !Sealed::is_running()? {
        return Err(io::Error::other("the container could write to this program"));
    }
    let ((go_reader, go), (report, report_writer)) = (io::pipe()?, io::pipe()?);
    let ((stdout, stdout_writer), (stderr, stderr_writer)) = (io::pipe()?, io::pipe()?);
    if let Some((user, group)) = owner {
        // Else the user could not open `/dev/stdout`, where many programs are told to write.
        [&stdout, &stderr].into_iter().try_for_each(|pipe| fchown(pipe, Some(user), Some(group)))?;
    }
    let theirs = Pipes { go: go_reader, report: report_writer, stdout: stdout_writer, stderr: stderr_writer };
    start_in(&spec.isolation.children, move || match fork()? {
        Forked::Parent(pid) => Ok(Started { pid, go, stdout, stderr, report }),
        Forked::Child => {
            drop((go, stdout, stderr, report));
            init(directory, spec, theirs)
        }
    })
}

/// Does all that there is to do while the command runs, and returns the wait status of the second stage.
fn attend(command: Pid, signals: &SignalFd, report: &mut Report, output: &mut Output) -> i32 {
    let mut ended: Option<(i32, Instant)> = None;
    loop {
        let timeout = match ended {
            None => PollTimeout::NONE,
            // The report ends with the second stage, unless somebody else has got hold of it.
            Some((status, at)) => match report.pipe().and(CLEANUP_WAIT_MAX.checked_sub(at.elapsed())) {
                Some(left) => left.try_into().unwrap_or(PollTimeout::ZERO),
                None => return status,
            },
        };
        let files = [signals.as_fd()].into_iter().chain(report.pipe()).chain(output.silent());
        let mut polled: Vec<_> = files.map(|file| PollFd::new(file, PollFlags::POLLIN)).collect();
        // If it was interrupted, nothing is ready.
        let _ = poll(&mut polled, timeout);
        let mut ready = polled.iter().map(|file| file.any() == Some(true));
        let is_signalled = ready.next() == Some(true);
        let is_reported = report.pipe().is_some() && ready.next() == Some(true);
        if ready.any(|is_ready| is_ready) {
            output.listen();
        }
        if is_reported {
            report.read();
        }
        if is_signalled
            && let Ok(Some(signal)) = signals.read_signal()
            && let Ok(signal) = Signal::try_from(signal.ssi_signo as i32)
            // Another process may have its pid by now.
            && ended.is_none()
        {
            ended = take_signal(command, signal).map(|status| (status, Instant::now()));
        }
    }
}

/// Kills what the command has left behind. Orphans come to us, so all of it is in sight, and when we have
/// no child there is nothing to look for among all processes of the machine.
fn end_descendants(command: Pid) {
    let me = std::process::id();
    let deadline = Instant::now() + CLEANUP_WAIT_MAX;
    loop {
        if reap(None).none_left {
            return;
        }
        match proc::signal_family(me, &[command.as_raw() as u32], Signal::SIGKILL) {
            Ok(signalled) if signalled.sent + signalled.refused > 0 && Instant::now() < deadline => {
                thread::sleep(CLEANUP_INTERVAL);
            }
            _ => return,
        }
    }
}
