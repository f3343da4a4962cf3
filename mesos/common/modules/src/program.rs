//! Supervision of the module programs that a daemon launches.

use std::collections::BTreeMap;
use std::io;
use std::process::{Command, Stdio};
use std::time::Duration;

use libprocess::Node;
use libprocess::subprocess::{KILL, Subprocess, TERMINATE};
use stout::Backoff;
use stout::Time;
use tempfile::TempDir;
use tokio::process::ChildStdin;
use tokio::sync::watch;
use tracing::warn;

use crate::remote::STARTUP_TIMEOUT;
use crate::stderr::Tail;
use crate::{ENDPOINT_VARIABLE, ModuleError, PARAMETERS_VARIABLE};

/// The initial delay before restarting a program that has exited. It doubles with each consecutive restart.
const RESTART_WAIT: Duration = Duration::from_secs(1);
const RESTART_WAIT_MAX: Duration = Duration::from_mins(1);

/// How long a program has to exit after SIGTERM.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);

/// The number of consecutive call timeouts, with no response in between, after which a program is considered
/// hung.
pub(crate) const MISSES_MAX: u32 = 3;

/// Tracks whether a program responds to calls. Clones share the same state.
#[derive(Clone)]
pub(crate) struct Health {
    node: Node,
    missed_calls: watch::Sender<MissedCalls>,
}

struct MissedCalls {
    misses: u32,
    /// Calls that started before this time are not counted: either the program was still starting, or they
    /// were concurrent with a call whose timeout was already counted.
    counts_from: Time,
    /// Whether its health checks keep failing.
    is_unhealthy: bool,
}

impl MissedCalls {
    fn at_start(now: Time) -> Self {
        Self { misses: 0, counts_from: now + STARTUP_TIMEOUT, is_unhealthy: false }
    }
}

impl Health {
    fn now(&self) -> Time {
        self.node.now()
    }

    /// Records that a call received a response, whether successful or not.
    pub(crate) fn record_response(&self) {
        let now = self.now();
        // Resetting the count does not need to wake the supervisor.
        self.missed_calls.send_if_modified(|missed_calls| {
            missed_calls.misses = 0;
            missed_calls.counts_from = missed_calls.counts_from.min(now);
            false
        });
    }

    /// Records that a call timed out, given the time at which it started.
    pub(crate) fn record_timeout(&self, started: Time) {
        let now = self.now();
        self.missed_calls.send_modify(|missed_calls| {
            if started >= missed_calls.counts_from {
                missed_calls.misses = missed_calls.misses.saturating_add(1);
                missed_calls.counts_from = now;
            }
        });
    }

    /// Has the program restarted because of its health checks, unless it is still starting.
    pub(crate) fn record_unhealthy(&self) {
        let now = self.now();
        self.missed_calls
            .send_modify(|missed_calls| missed_calls.is_unhealthy |= now >= missed_calls.counts_from);
    }

    /// Waits until the program must be restarted, and returns the reason.
    async fn wait_until_hung(&self) -> String {
        let mut state = self.missed_calls.subscribe();
        let hung = state.wait_for(|state| state.is_unhealthy || state.misses >= MISSES_MAX).await;
        match hung.is_ok_and(|state| state.is_unhealthy) {
            true => format!("killed after {MISSES_MAX} consecutive health checks failed"),
            false => format!("killed after {MISSES_MAX} consecutive calls timed out"),
        }
    }
}

/// A module's program, which is restarted whenever it exits or hangs. Dropping this value stops it.
pub(crate) struct Program {
    endpoint: String,
    pub(crate) health: Health,
    /// How the latest run has ended, if it exited by itself.
    exit: watch::Receiver<Option<Exit>>,
    _stop: watch::Sender<()>,
    /// The directory of the socket. It is removed immediately on drop, because the daemon may exit before the
    /// program does.
    _directory: TempDir,
}

#[derive(Clone)]
struct Exit {
    status: String,
    stderr: Vec<String>,
}

/// The command and environment used to launch a program.
struct LaunchSpec {
    command: String,
    endpoint: String,
    /// The module parameters, as JSON.
    parameters: String,
}

impl LaunchSpec {
    /// Also returns the directory of the socket.
    fn new(command: String, parameters: &BTreeMap<String, String>) -> io::Result<(Self, TempDir)> {
        let directory = crate::os::socket_directory()?;
        let endpoint = format!("unix://{}", directory.path().join("module.sock").display());
        Ok((Self { command, endpoint, parameters: serde_json::to_string(parameters)? }, directory))
    }
}

/// Starts a program with its input already closed, and returns whether it exits in time.
pub(crate) async fn exits_without_input(
    node: &Node,
    command: String,
    parameters: &BTreeMap<String, String>,
    timeout: Duration,
) -> io::Result<bool> {
    let (spec, _directory) = LaunchSpec::new(command, parameters)?;
    let mut running = Running::start(node, &spec)?;
    running.alive = None;
    Ok(node.clock().timeout(timeout, running.program.status()).await.is_some())
}

impl Program {
    /// Starts the program and passes it the endpoint to listen on.
    pub(crate) fn start(
        node: &Node,
        module: &str,
        command: String,
        parameters: &BTreeMap<String, String>,
    ) -> io::Result<Self> {
        let (spec, directory) = LaunchSpec::new(command, parameters)?;
        let (endpoint, first) = (spec.endpoint.clone(), Running::start(node, &spec)?);
        let (exits, exit) = watch::channel(None);
        let (stop, stopped) = watch::channel(());
        let health = Health {
            node: node.clone(),
            missed_calls: watch::Sender::new(MissedCalls::at_start(node.now())),
        };
        let (watched, module) = (health.clone(), module.to_owned());
        node.run(async move { supervise(&watched, &module, &spec, first, &exits, stopped).await });
        Ok(Self { endpoint, health, exit, _stop: stop, _directory: directory })
    }

    /// Returns the endpoint that the program listens on once it is ready.
    pub(crate) fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// Waits until the program has exited once.
    pub(crate) async fn exited(&self, module: &str) -> ModuleError {
        let exit = self.exit.clone().wait_for(Option::is_some).await.ok().and_then(|exit| exit.clone());
        let Some(Exit { status, stderr }) = exit else { return std::future::pending().await };
        ModuleError::Exited { module: module.to_owned(), status, stderr }
    }
}

async fn supervise(
    health: &Health,
    module: &str,
    spec: &LaunchSpec,
    first: Running,
    exits: &watch::Sender<Option<Exit>>,
    mut stopped: watch::Receiver<()>,
) {
    let node = &health.node;
    let (mut running, mut backoff) = (Ok(first), Backoff::new(RESTART_WAIT, RESTART_WAIT_MAX));
    loop {
        let (since, mut exit) = (node.now(), None);
        let reason = match running {
            Err(error) => io::Error::to_string(&error),
            Ok(mut running) => tokio::select! {
                status = running.program.status() => {
                    let status = status.map_or_else(|error| error.to_string(), |status| status.to_string());
                    let stderr = running.stderr.last_lines(node).await;
                    exit = Some(Exit { status: status.clone(), stderr });
                    status
                }
                // Dropping `running` kills the program.
                reason = health.wait_until_hung() => reason,
                _ = stopped.changed() => return running.stop(node).await,
            },
        };
        if node.now() - since > RESTART_WAIT_MAX {
            backoff.reset();
        }
        let wait = backoff.advance();
        warn!(module, reason, ?wait, "module program exited; restarting it");
        exits.send_replace(exit);
        tokio::select! {
            _ = node.clock().sleep(wait) => {}
            _ = stopped.changed() => return,
        }
        health.missed_calls.send_replace(MissedCalls::at_start(node.now()));
        running = Running::start(node, spec);
    }
}

/// A running instance of the program.
struct Running {
    program: Subprocess,
    /// The program's standard input. It reaches end of file when the daemon exits for any reason.
    alive: Option<ChildStdin>,
    stderr: Tail,
}

impl Running {
    fn start(node: &Node, spec: &LaunchSpec) -> io::Result<Self> {
        // Remove a stale socket, because not every program can bind to a path that already exists.
        let _ = std::fs::remove_file(spec.endpoint.trim_start_matches("unix://"));
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", &spec.command]).stdin(Stdio::piped()).stderr(Stdio::piped());
        // Do not leak the daemon's configuration to the module.
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("MESOS_") || text.starts_with("LIBPROCESS_") {
                shell.env_remove(&name);
            }
        }
        shell.env(ENDPOINT_VARIABLE, &spec.endpoint).env(PARAMETERS_VARIABLE, &spec.parameters);
        let mut program = Subprocess::spawn_group(shell).map_err(io::Error::other)?;
        let (alive, stderr) = (program.take_stdin(), Tail::follow(node, program.take_stderr()));
        Ok(Self { program, alive, stderr })
    }

    /// Sends SIGTERM, and kills the program if it does not exit in time.
    async fn stop(self, node: &Node) {
        let _ = self.program.signal(TERMINATE);
        let _ = node.clock().timeout(STOP_TIMEOUT, self.program.status()).await;
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.program.signal(KILL);
    }
}
