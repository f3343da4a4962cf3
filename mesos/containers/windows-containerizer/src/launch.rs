//! The life of one container: preparing its sandbox, fetching, running its command and cleaning up.

use std::collections::BTreeSet;
use std::io::{self, PipeWriter, Write};
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use mesos_containerizer_api::{ContainerConfig, ContainerError, ExitStatus, Frame, Id, Logs, Volume};
use mesos_fetcher::{CacheLink, Event, FetchPlan};
use mesos_windows::Job;
use mesos_windows::command::Spec;
use stout::error::chain;
use tokio::process::Child;
use tokio::sync::{mpsc, watch};

use crate::environment::Environment;
use crate::output::{self, Pipes};
use crate::session::Session;
use crate::{Options, volumes};

/// How long to wait for killed processes to exit and for their output to be written.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(60);

/// The parts of a container that do not change.
pub(crate) struct Launch {
    pub(crate) id: Id,
    /// The `directory` is the actual sandbox, also for a nested container.
    pub(crate) config: ContainerConfig,
    pub(crate) log_directory: PathBuf,
    pub(crate) logs: Logs,
    pub(crate) environment: Environment,
    /// The volumes of the `ContainerInfo`.
    pub(crate) sandbox_volumes: BTreeSet<Volume>,
    pub(crate) job: Job,
    pub(crate) parent: Option<Arc<Launch>>,
    pub(crate) session: Option<Arc<Session>>,
    /// Set when the container is destroyed.
    pub(crate) stop: watch::Sender<bool>,
    /// Whether the container has been sent Ctrl-C.
    pub(crate) interrupted: AtomicBool,
    /// Has receivers while output is being copied.
    pub(crate) copying: watch::Sender<()>,
}

/// A step of a launch.
pub(crate) enum Progress {
    Fetching,
    Fetched { succeeded: bool },
    Running { pid: Option<u32> },
}

impl Launch {
    /// Runs the container until its command exits or it is stopped. Fails if the command was never started.
    pub(crate) async fn run(
        self: &Arc<Self>,
        options: &Options,
        session_output: Option<mpsc::Sender<Frame>>,
        report: impl Fn(Progress),
    ) -> Result<Option<ExitStatus>, ContainerError> {
        let pipes = self.blocking(move |launch| launch.prepare(session_output)).await?;
        if !self.config.command.uris.is_empty() {
            report(Progress::Fetching);
            let fetched = self.unless_stopped(self.fetch(options, &pipes.stderr)).await?;
            report(Progress::Fetched { succeeded: fetched.is_ok() });
            fetched?;
        }
        let mut child = self.blocking(move |launch| launch.spawn(pipes)).await?;
        if let Some(session) = &self.session {
            session.set_input(child.stdin.take()).await;
        }
        report(Progress::Running { pid: child.id() });
        let _ = self.unless_stopped(child.wait()).await;
        if self.interrupted.load(Ordering::Relaxed) && !self.id.is_root() {
            // A task's shell must not cut the grace period of its children short.
            let _ = self.unless_stopped(self.job.wait()).await;
        }
        // `clean_up` repeats this, and reports a failure.
        let _ = self.job.kill();
        if let Some(session) = &self.session {
            let _ = self.unless_stopped(session.closed()).await;
        }
        let status = tokio::time::timeout(CLEANUP_TIMEOUT, child.wait()).await;
        Ok(status.ok().and_then(Result::ok).map(ExitStatus::from))
    }

    /// Kills the remaining processes, and waits until the sandbox is no longer in use.
    pub(crate) async fn clean_up(&self) -> io::Result<()> {
        self.session.iter().for_each(|session| session.close());
        self.job.kill()?;
        let idle = async { tokio::join!(self.job.wait(), self.copying.closed()) };
        tokio::time::timeout(CLEANUP_TIMEOUT, idle).await?;
        Ok(())
    }

    fn prepare(&self, session_output: Option<mpsc::Sender<Frame>>) -> Result<Pipes, ContainerError> {
        let directory = &self.log_directory;
        std::fs::create_dir_all(directory).map_err(ContainerError::file("create the sandbox", directory))?;
        volumes::change(
            &self.config.directory,
            &BTreeSet::new(),
            &(&self.config.volumes | &self.sandbox_volumes),
        )?;
        output::start(directory, &self.logs, session_output, self.copying.subscribe())
            .map_err(ContainerError::file("create stdout and stderr in", directory))
    }

    async fn fetch(&self, options: &Options, mut stderr: &PipeWriter) -> Result<(), ContainerError> {
        let plan = FetchPlan::new(self.config.command.uris.clone(), &self.config.directory);
        let plan = FetchPlan { options: options.fetcher.clone(), ..plan };
        let cache = options.fetcher_cache.clone().and_then(|cache| CacheLink::in_process(cache).ok());
        // A session's pipes are not drained before it has launched.
        let mut log = |line: &str| {
            if self.session.is_none() {
                let _ = stderr.write_all(format!("{line}\n").as_bytes());
            }
        };
        let report = |event: Event| {
            if let Event::Log(line) = event {
                log(&line);
            }
        };
        let fetched = mesos_fetcher::fetch(&plan, cache, report).await.map_err(|error| chain(&error));
        fetched.inspect_err(|problem| log(problem)).map_err(|problem| self.failed(problem))
    }

    fn spawn(&self, pipes: Pipes) -> Result<Child, ContainerError> {
        if *self.stop.borrow() {
            return Err(ContainerError::Destroyed { id: self.id.to_string() });
        }
        let info = &self.config.command;
        let spec = Spec {
            value: info.value(),
            shell: info.shell.unwrap_or(true),
            arguments: &info.arguments,
            environment: &self.environment,
            directory: &self.config.directory,
        };
        let ancestors: Vec<&Self> =
            std::iter::successors(Some(self), |launch| launch.parent.as_deref()).collect();
        let spawned = spec.command().and_then(|mut command| {
            let stdin = if self.session.is_some() { Stdio::piped() } else { Stdio::null() };
            command.stdin(stdin).stdout(pipes.stdout).stderr(pipes.stderr);
            let jobs = ancestors.iter().rev().map(|launch| &launch.job);
            mesos_windows::spawn(command, mesos_windows::Console::Own, jobs)
        });
        let child =
            spawned.map_err(|error| self.failed(format!("Failed to exec '{}': {error}", spec.program())))?;
        if let Some(path) = &self.config.pid_checkpoint {
            let pid = child.id().unwrap_or_default().to_string();
            let created = path.parent().map_or(Ok(()), stout::fs::create_dir_durable);
            created
                .and_then(|()| stout::fs::write_atomic(path, pid.as_bytes()))
                .map_err(ContainerError::file("checkpoint the pid in", path))?;
        }
        Ok(child)
    }

    async fn unless_stopped<T>(&self, future: impl Future<Output = T>) -> Result<T, ContainerError> {
        let mut stop = self.stop.subscribe();
        tokio::select! {
            output = future => Ok(output),
            _ = stop.wait_for(|stop| *stop) => Err(ContainerError::Destroyed { id: self.id.to_string() }),
        }
    }

    pub(crate) async fn blocking<T: Send + 'static>(
        self: &Arc<Self>,
        work: impl FnOnce(&Self) -> Result<T, ContainerError> + Send + 'static,
    ) -> Result<T, ContainerError> {
        let launch = Arc::clone(self);
        libprocess::run_blocking(move || work(&launch))
            .await
            .map_err(|error| self.failed(error.to_string()))?
    }

    fn failed(&self, problem: String) -> ContainerError {
        ContainerError::Launch { id: self.id.to_string(), problem }
    }
}
