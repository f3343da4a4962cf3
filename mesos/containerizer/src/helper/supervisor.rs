//! The first stage: stays beside the container until it has ended.

use std::io::{self, BufRead, BufReader, PipeReader, PipeWriter, Read, Write};
use std::process::ExitCode;
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use mesos_linux::namespaces::start_in;
use mesos_linux::process::{Forked, fork};
use mesos_linux::program::Sealed;
use nix::sys::prctl;
use nix::sys::signal::{SigSet, Signal, kill};
use nix::sys::wait::waitpid;
use nix::unistd::{Pid, User, dup2_stdout, fchown, setsid};
use rustix::process::{WaitOptions, wait};
use stout::proc;

use super::init::{Pipes, init};
use super::log::Owner;
use super::output::Output;
use super::{ENDED, FAILED, FETCHED, Spec};
use crate::runtime::ContainerDir;

/// How long what the command leaves behind may take to end.
const CLEANUP_WAIT_MAX: Duration = Duration::from_secs(10);

/// How often it is looked after.
const CLEANUP_INTERVAL: Duration = Duration::from_millis(5);

/// A longer reason for a failed launch is cut.
const REPORT_SIZE_MAX: u64 = 64 * 1024;

/// All file descriptors from this one on are other people's.
const FIRST_UNWANTED: i32 = 3;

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
pub(super) fn supervise(directory: &ContainerDir) -> ExitCode {
    match run(directory) {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            tell_agent(&format!("{FAILED}{problem}"));
            // Read by an agent that was not there to be told, unless it has given the container up and removes its files.
            if directory.file(ContainerDir::LAUNCH_INFO).exists() {
                let _ = directory.write(ContainerDir::MESSAGE, &problem);
            }
            ExitCode::FAILURE
        }
    }
}

fn run(directory: &ContainerDir) -> Result<(), String> {
    let said = |what: &'static str| move |error: &dyn std::fmt::Display| format!("failed to {what}: {error}");
    // What the agent was started with, such as a lock or a secret of who started it, is not for the container.
    for inherited in close_fds::iter_open_fds(FIRST_UNWANTED).collect::<Vec<_>>() {
        let _ = nix::unistd::close(inherited);
    }
    std::env::set_current_dir("/").map_err(|error| said("leave the agent's directory")(&error))?;
    setsid().map_err(|error| said("begin a session")(&error))?;
    // Before there are threads: they inherit it.
    let signals = block_signals().map_err(|error| said("block signals")(&error))?;
    prctl::set_child_subreaper(true).map_err(|error| said("adopt orphans")(&error))?;
    let spec = Spec::read(directory)?;
    let owner = owner(&spec)?;
    // Before there are threads, and open directories of the machine, which it would take into the container.
    let mut started =
        start(directory, &spec, owner).map_err(|error| said("start the second stage")(&error))?;
    let mut output = match get_ready(directory, &spec, owner) {
        Ok(Some(output)) => output,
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
    let (reported, report) = mpsc::channel();
    let (relay, stdin) = (started.report, output.take_stdin());
    thread::spawn(move || reported.send(relay_report(relay, || drop(stdin))));

    let mut status = wait_for_command(started.pid, &signals);
    // The report ends with the second stage, at the latest when that has ended.
    if let Ok(report) = report.recv_timeout(CLEANUP_WAIT_MAX) {
        status = report.status.unwrap_or(status);
        if let Some(problem) = report.problem {
            let _ = directory.write(ContainerDir::MESSAGE, &problem);
        }
    }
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
fn get_ready(directory: &ContainerDir, spec: &Spec, owner: Owner) -> Result<Option<Output>, String> {
    let output = Output::open(directory, spec, owner)?;
    if io::stdin().read_exact(&mut [0]).is_err() {
        return Ok(None);
    }
    // From here on the command may run, and whoever finds the container must know.
    directory.begin().map_err(|error| format!("failed to write down that the command begins: {error}"))?;
    Ok(Some(output))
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
    if spec.isolation.leaves_machine() {
        if !Sealed::is_running()? {
            return Err(io::Error::other("the container could write to this program"));
        }
        // It was started by a descriptor, and is named after the number.
        prctl::set_name(c"mesos")?;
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

/// What the second stage had to say.
#[derive(Default)]
struct Report {
    /// Why the launch failed.
    problem: Option<String>,
    /// How the command ended, if the second stage is not the command itself.
    status: Option<i32>,
}

impl Report {
    fn parse(text: &[u8]) -> Self {
        let text = String::from_utf8_lossy(text);
        let (problem, status) = match text.rsplit_once(ENDED) {
            Some((problem, status)) => (problem, status.parse().ok()),
            None => (&*text, None),
        };
        Self { problem: (!problem.is_empty()).then(|| problem.to_owned()), status }
    }
}

/// Tells the agent how the launch went, and returns all that was said. Ends when the command runs, or with the second
/// stage. Calls `begun` as soon as that has all that it needs of this one.
fn relay_report(report: PipeReader, begun: impl FnOnce()) -> Report {
    let mut report = BufReader::new(report.take(REPORT_SIZE_MAX));
    let mut text = Vec::new();
    let _ = report.read_until(b'\n', &mut text);
    begun();
    if text == FETCHED.as_bytes() {
        tell_agent(FETCHED);
        text.clear();
        let _ = report.read_to_end(&mut text);
        return Report::parse(&text);
    }
    let _ = report.read_to_end(&mut text);
    let mut report = Report::parse(&text);
    let problem =
        report.problem.get_or_insert_with(|| "it was ended before its command could start".to_owned());
    tell_agent(&format!("{FAILED}{problem}"));
    report
}

/// Says the one thing that an agent is told, which may have gone meanwhile.
fn tell_agent(text: &str) {
    let mut stdout = io::stdout();
    let _ = stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush());
    if let Ok(null) = std::fs::OpenOptions::new().write(true).open("/dev/null") {
        let _ = dup2_stdout(&null);
    }
}

/// Waits until the command has ended, passing signals on and reaping orphans, and returns the wait
/// status.
pub(super) fn wait_for_command(command: Pid, signals: &SigSet) -> i32 {
    loop {
        match signals.wait() {
            Ok(Signal::SIGCHLD) => {
                if let Some(status) = reap(Some(command)).status {
                    return status;
                }
            }
            Ok(signal) => {
                let _ = kill(command, signal);
            }
            Err(_) => {}
        }
    }
}

/// What a round of waiting has found.
#[derive(Default)]
struct Reaped {
    /// The wait status of the command, if it is among those that have ended.
    status: Option<i32>,
    /// No child is left, whether it runs or not.
    none_left: bool,
}

/// Waits for all children that have ended.
fn reap(command: Option<Pid>) -> Reaped {
    let mut reaped = Reaped::default();
    loop {
        // Not by nix, which has no names for real-time signals, and loses the end of a child that one has killed.
        let (pid, status) = match wait(WaitOptions::NOHANG) {
            // A child that has made this process its tracer is also told of when it stops.
            Ok(Some((_, status))) if status.stopped() => continue,
            Ok(Some((pid, status))) => (Pid::from_raw(pid.as_raw_nonzero().get()), status.as_raw()),
            Ok(None) => return reaped,
            Err(rustix::io::Errno::CHILD) => return Reaped { none_left: true, ..reaped },
            Err(_) => continue,
        };
        if Some(pid) == command {
            reaped.status = Some(status);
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
