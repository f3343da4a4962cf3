//! Runs a task's checks inside its container.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use mesos_api::v1::CommandInfo;
use mesos_checks::{CommandRunner, Outcome};
use mesos_linux::namespaces::Namespace;
use serde_json::Value;
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::BoxError;
use super::container::Container;
use super::process::ContainerProcess;
use crate::engine::{Cause, EngineError};
use crate::translate::command;

/// The engine has no call that waits for an exec, so it is polled with a backoff in this range.
const POLL_WAIT_MIN: Duration = Duration::from_millis(20);
const POLL_WAIT_MAX: Duration = Duration::from_millis(500);

pub(super) struct ContainerCheckRunner(pub(super) Arc<Container>);

impl CommandRunner for ContainerCheckRunner {
    fn run<'a>(&'a self, command: &'a CommandInfo, timeout: Option<Duration>) -> BoxFuture<'a, Outcome> {
        Box::pin(async move {
            let outcome = match command::check_config(command) {
                Ok(config) => self.exec(config, timeout).await,
                Err(problem) => return Outcome::Failed(problem),
            };
            self.discard_if_exited(outcome.unwrap_or_else(|error| match error.cause {
                Cause::Rejected { .. } => Outcome::Failed(error.to_string()),
                // Not a failure, or a hung engine would make every task on the host unhealthy.
                Cause::TimedOut(_) | Cause::Transport(_) => Outcome::Interrupted,
            }))
        })
    }

    fn in_network(&self, probe: BoxFuture<'static, Outcome>) -> BoxFuture<'_, Outcome> {
        let network = self.0.inspected["HostConfig"]["NetworkMode"].as_str();
        Box::pin(async move {
            let outcome =
                if network == Some("host") { Ok(probe.await) } else { self.probe_in_namespace(probe).await };
            self.discard_if_exited(outcome.unwrap_or_else(|problem| {
                Outcome::Failed(format!("failed to enter the container's network namespace: {problem}"))
            }))
        })
    }
}

impl ContainerCheckRunner {
    /// Discards the outcome if the container has exited. The engine reports exits late, and a task that has
    /// finished in the meantime must not be marked unhealthy.
    fn discard_if_exited(&self, outcome: Outcome) -> Outcome {
        if self.0.has_exited() { Outcome::Interrupted } else { outcome }
    }

    async fn exec(&self, config: Value, timeout: Option<Duration>) -> Result<Outcome, EngineError> {
        let Container { engine, name, inspected, .. } = &*self.0;
        let id = engine.exec(name, config).await?;
        let started = Instant::now();
        loop {
            tokio::time::sleep(started.elapsed().clamp(POLL_WAIT_MIN, POLL_WAIT_MAX)).await;
            let exec = engine.inspect_exec(&id).await?;
            if let (Some(false), Some(code)) = (exec["Running"].as_bool(), exec["ExitCode"].as_i64()) {
                return Ok(Outcome::Exited(i32::try_from(code).unwrap_or(i32::MAX)));
            }
            if timeout.is_some_and(|timeout| started.elapsed() >= timeout) {
                // The engine has no call to kill an exec either.
                if let Some(process) = ContainerProcess::find(&exec["Pid"], &inspected["Id"]) {
                    process.kill();
                }
                return Ok(Outcome::TimedOut);
            }
        }
    }

    /// Runs `probe` in the container's network namespace, on a dedicated thread that never leaves that
    /// namespace.
    async fn probe_in_namespace(&self, probe: BoxFuture<'static, Outcome>) -> Result<Outcome, BoxError> {
        let process =
            self.0.process.ok_or("the container's process is not visible in the agent's pid namespace")?;
        let work = move || -> Result<Outcome, BoxError> {
            Namespace::Network.enter(&Namespace::Network.of(process.pid))?;
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            let outcome = runtime.block_on(probe);
            // A DNS lookup may still be in flight.
            runtime.shutdown_background();
            Ok(outcome)
        };
        let (sender, receiver) = oneshot::channel();
        if std::thread::Builder::new().spawn(move || drop(sender.send(work()))).is_err() {
            // The host is short of processes, which says nothing about the task.
            return Ok(Outcome::Interrupted);
        }
        receiver.await?
    }
}
