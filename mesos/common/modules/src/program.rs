//! Programs that a daemon starts for its modules.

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

use crate::remote::START_MAX;
use crate::{ENDPOINT_VARIABLE, PARAMETERS_VARIABLE};

/// The wait before a program that has ended is started again; it doubles while that keeps happening.
const RESTART_WAIT: Duration = Duration::from_secs(1);
const RESTART_WAIT_MAX: Duration = Duration::from_mins(1);

/// How long a program may take to end when it is told to.
const END_MAX: Duration = Duration::from_secs(5);

/// A program hangs when so many questions have passed their deadline one after the other, and none was answered meanwhile.
const MISSES_MAX: u32 = 3;

/// Whether a program answers. Clones speak of the same program.
#[derive(Clone)]
pub(crate) struct Health {
    node: Node,
    silence: watch::Sender<Silence>,
}

struct Silence {
    misses: u32,
    /// Questions that were asked earlier do not count: the program was starting, or they waited beside one that has counted.
    counts_from: Time,
}

impl Silence {
    fn of_start(now: Time) -> Self {
        Self { misses: 0, counts_from: now + START_MAX }
    }
}

impl Health {
    /// The time, for [`missed`](Self::missed).
    pub(crate) fn now(&self) -> Time {
        self.node.now()
    }

    /// A question has got an answer, good or bad.
    pub(crate) fn answered(&self) {
        let now = self.now();
        // Nobody has to wake up for this.
        self.silence.send_if_modified(|silence| {
            *silence = Silence { misses: 0, counts_from: silence.counts_from.min(now) };
            false
        });
    }

    /// A question that was asked then has passed its deadline.
    pub(crate) fn missed(&self, asked: Time) {
        let now = self.now();
        self.silence.send_modify(|silence| {
            if asked >= silence.counts_from {
                *silence = Silence { misses: silence.misses.saturating_add(1), counts_from: now };
            }
        });
    }

    async fn hangs(&self) {
        let _ = self.silence.subscribe().wait_for(|silence| silence.misses >= MISSES_MAX).await;
    }
}

/// The program of a module, which is started again whenever it ends or hangs. It ends when this is dropped.
pub(crate) struct Program {
    endpoint: String,
    pub(crate) health: Health,
    _stop: watch::Sender<()>,
    /// Where its socket is. It goes at once: the daemon may end before the program does.
    _directory: TempDir,
}

/// How it is started.
struct Recipe {
    command: String,
    endpoint: String,
    /// As JSON.
    parameters: String,
}

impl Program {
    /// Starts it, and says to it where it is to listen.
    pub(crate) fn start(
        node: &Node,
        module: &str,
        command: String,
        parameters: &BTreeMap<String, String>,
    ) -> Result<Self, String> {
        // Only this user can get at what is in it.
        let mut directory = tempfile::Builder::new();
        #[cfg(unix)]
        directory.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let directory = directory.prefix("mesos-module-").tempdir().map_err(|error| error.to_string())?;
        let endpoint = format!("unix://{}", directory.path().join("module.sock").display());
        let parameters = serde_json::to_string(parameters).map_err(|error| error.to_string())?;
        let recipe = Recipe { command, endpoint: endpoint.clone(), parameters };
        let first = Running::start(&recipe)?;
        let (stop, stopped) = watch::channel(());
        let health =
            Health { node: node.clone(), silence: watch::Sender::new(Silence::of_start(node.now())) };
        let (watched, module) = (health.clone(), module.to_owned());
        node.run(async move { keep_running(&watched, &module, &recipe, first, stopped).await });
        Ok(Self { endpoint, health, _stop: stop, _directory: directory })
    }

    /// Where it listens, once it does.
    pub(crate) fn endpoint(&self) -> &str {
        &self.endpoint
    }
}

async fn keep_running(
    health: &Health,
    module: &str,
    recipe: &Recipe,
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
                // It is killed when it is dropped.
                () = health.hangs() => format!("it was killed: {MISSES_MAX} questions in a row got no answer"),
                _ = stopped.changed() => return running.end(node).await,
            },
        };
        if node.now() - since > RESTART_WAIT_MAX {
            backoff.reset();
        }
        let wait = backoff.advance();
        warn!(module, reason, ?wait, "the program of a module has ended, and is started again");
        tokio::select! {
            _ = node.clock().sleep(wait) => {}
            _ = stopped.changed() => return,
        }
        health.silence.send_replace(Silence::of_start(node.now()));
        running = Running::start(recipe);
    }
}

/// One run of it.
struct Running {
    program: Subprocess,
    /// Its standard input: it ends when the daemon is gone, however that came about.
    _alive: Option<ChildStdin>,
}

impl Running {
    fn start(recipe: &Recipe) -> Result<Self, String> {
        // Not every program can listen where one that was killed did.
        let _ = std::fs::remove_file(recipe.endpoint.trim_start_matches("unix://"));
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", &recipe.command]).stdin(Stdio::piped());
        // What the daemon was told is not for others.
        for (name, _) in std::env::vars_os() {
            let text = name.to_string_lossy();
            if text.starts_with("MESOS_") || text.starts_with("LIBPROCESS_") {
                shell.env_remove(&name);
            }
        }
        shell.env(ENDPOINT_VARIABLE, &recipe.endpoint).env(PARAMETERS_VARIABLE, &recipe.parameters);
        let mut program = Subprocess::spawn_group(shell).map_err(|error| error.to_string())?;
        let _alive = program.take_stdin();
        Ok(Self { program, _alive })
    }

    /// Lets it end by itself, and ends it if it does not.
    async fn end(self, node: &Node) {
        let _ = self.program.signal(TERMINATE);
        let _ = node.clock().timeout(END_MAX, self.program.status()).await;
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.program.signal(KILL);
    }
}
