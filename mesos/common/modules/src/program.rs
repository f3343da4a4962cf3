//! Supervision of the module programs that a daemon launches.

use std::collections::BTreeMap;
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
use crate::{ENDPOINT_VARIABLE, PARAMETERS_VARIABLE};

/// The initial delay before restarting a program that has exited. It doubles with each consecutive restart.
const RESTART_WAIT: Duration = Duration::from_secs(1);
const RESTART_WAIT_MAX: Duration = Duration::from_mins(1);

/// How long a program has to exit after SIGTERM.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);

/// The number of consecutive call timeouts, with no response in between, after which a program is considered
/// hung.
const MISSES_MAX: u32 = 3;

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
}

impl MissedCalls {
    fn at_start(now: Time) -> Self {
        Self { misses: 0, counts_from: now + STARTUP_TIMEOUT }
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
            *missed_calls = MissedCalls { misses: 0, counts_from: missed_calls.counts_from.min(now) };
            false
        });
    }

    /// Records that a call timed out, given the time at which it started.
    pub(crate) fn record_timeout(&self, started: Time) {
        let now = self.now();
        self.missed_calls.send_modify(|missed_calls| {
            if started >= missed_calls.counts_from {
                *missed_calls =
                    MissedCalls { misses: missed_calls.misses.saturating_add(1), counts_from: now };
            }
        });
    }

    async fn wait_until_hung(&self) {
        let _ =
            self.missed_calls.subscribe().wait_for(|missed_calls| missed_calls.misses >= MISSES_MAX).await;
    }
}

/// A module's program, which is restarted whenever it exits or hangs. Dropping this value stops it.
pub(crate) struct Program {
    endpoint: String,
    pub(crate) health: Health,
    _stop: watch::Sender<()>,
    /// The directory of the socket. It is removed immediately on drop, because the daemon may exit before the
    /// program does.
    _directory: TempDir,
}

/// The command and environment used to launch a program.
struct LaunchSpec {
    command: String,
    endpoint: String,
    /// The module parameters, as JSON.
    parameters: String,
}

impl Program {
    /// Starts the program and passes it the endpoint to listen on.
    pub(crate) fn start(
        node: &Node,
        module: &str,
        command: String,
        parameters: &BTreeMap<String, String>,
    ) -> Result<Self, String> {
        let directory = crate::os::socket_directory().map_err(|error| error.to_string())?;
        let endpoint = format!("unix://{}", directory.path().join("module.sock").display());
        let parameters = serde_json::to_string(parameters).map_err(|error| error.to_string())?;
        let spec = LaunchSpec { command, endpoint: endpoint.clone(), parameters };
        let first = Running::start(&spec)?;
        let (stop, stopped) = watch::channel(());
        let health = Health {
            node: node.clone(),
            missed_calls: watch::Sender::new(MissedCalls::at_start(node.now())),
        };
        let (watched, module) = (health.clone(), module.to_owned());
        node.run(async move { supervise(&watched, &module, &spec, first, stopped).await });
        Ok(Self { endpoint, health, _stop: stop, _directory: directory })
    }

    /// Returns the endpoint that the program listens on once it is ready.
    pub(crate) fn endpoint(&self) -> &str {
        &self.endpoint
    }
}

async fn supervise(
    health: &Health,
    module: &str,
    spec: &LaunchSpec,
    first: Running,
    mut stopped: watch::Receiver<()>,
) {
    let node = &health.node;
    let (mut running, mut backoff) = (Ok(first), Backoff::new(RESTART_WAIT, RESTART_WAIT_MAX));
    loop {
        let since = node.now();
        let reason = match running {
            Err(reason) => reason,
            Ok(running) => tokio::select! {
                status = running.program.status() => {
                    status.map_or_else(|error| error.to_string(), |status| status.to_string())
                }
                // Dropping `running` kills the program.
                () = health.wait_until_hung() => format!("killed after {MISSES_MAX} consecutive calls timed out"),
                _ = stopped.changed() => return running.stop(node).await,
            },
        };
        if node.now() - since > RESTART_WAIT_MAX {
            backoff.reset();
        }
        let wait = backoff.advance();
        warn!(module, reason, ?wait, "module program exited; restarting it");
        tokio::select! {
            _ = node.clock().sleep(wait) => {}
            _ = stopped.changed() => return,
        }
        health.missed_calls.send_replace(MissedCalls::at_start(node.now()));
        running = Running::start(spec);
    }
}

/// A running instance of the program.
struct Running {
    program: Subprocess,
    /// The program's standard input. It reaches end of file when the daemon exits for any reason.
    _alive: Option<ChildStdin>,
}

impl Running {
    fn start(spec: &LaunchSpec) -> Result<Self, String> {
        // Remove a stale socket, because not every program can bind to a path that already exists.
        let _ = std::fs::remove_file(spec.endpoint.trim_start_matches("unix://"));
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", &spec.command]).stdin(Stdio::piped());
        // Do not leak the daemon's configuration to the module.
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("MESOS_") || text.starts_with("LIBPROCESS_") {
                shell.env_remove(&name);
            }
        }
        shell.env(ENDPOINT_VARIABLE, &spec.endpoint).env(PARAMETERS_VARIABLE, &spec.parameters);
        let mut program = Subprocess::spawn_group(shell).map_err(|error| error.to_string())?;
        let _alive = program.take_stdin();
        Ok(Self { program, _alive })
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
