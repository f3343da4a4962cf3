//! Runners for the commands of checks.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::BoxFuture;
use mesos_api::v1::environment::variable;
use mesos_api::v1::{CommandInfo, ContainerId};
use mesos_checks::{CommandRunner, Outcome, with_timeout, within};
use uuid::Uuid;

use crate::CallError;
use crate::command::Streams;
use crate::nested::{Containers, Session};
use crate::os::{Child, Signal};
use crate::stderr::log_line;
use crate::tasks;

/// A runner that starts commands as processes alongside the task.
pub(crate) struct Processes {
    /// The task's environment variables.
    pub(crate) environment: BTreeMap<String, String>,
    /// The task's sandbox.
    pub(crate) directory: PathBuf,
}

impl CommandRunner for Processes {
    fn run<'a>(&'a self, command: &'a CommandInfo, timeout: Option<Duration>) -> BoxFuture<'a, Outcome> {
        Box::pin(self.run_process(command, timeout))
    }
}

impl Processes {
    async fn run_process(&self, command: &CommandInfo, timeout: Option<Duration>) -> Outcome {
        let mut variables = self.environment.clone();
        variables.extend(tasks::environment(command));
        let (child, ended) = match Child::start(command, &variables, &self.directory, Streams::None) {
            Ok(started) => started,
            Err(problem) => return Outcome::Failed(problem),
        };
        let mut ended = std::pin::pin!(ended);
        let outcome = within(timeout, async { Outcome::of_wait_status(ended.as_mut().await) }).await;
        if outcome == Outcome::TimedOut {
            // Kill the process immediately, then reap it so that it does not remain a zombie.
            if child.signal(Signal::SIGKILL).is_ok() {
                ended.await;
            }
        }
        outcome
    }
}

/// A runner that starts commands as nested container sessions in the task's container.
pub(crate) struct Nested {
    /// The client for the agent's container API.
    containers: Containers,
    /// The task's container.
    parent: ContainerId,
    /// The task's command, whose environment variables the check's own override.
    task: CommandInfo,
    /// The commands that the agent has launched before, and that are therefore valid.
    launched: Mutex<Vec<CommandInfo>>,
}

impl CommandRunner for Nested {
    fn run<'a>(&'a self, command: &'a CommandInfo, timeout: Option<Duration>) -> BoxFuture<'a, Outcome> {
        Box::pin(self.run_session(command, timeout))
    }
}

impl Nested {
    pub(crate) fn new(containers: Containers, parent: ContainerId, task: CommandInfo) -> Self {
        Self { containers, parent, task, launched: Mutex::default() }
    }

    fn launched(&self) -> MutexGuard<'_, Vec<CommandInfo>> {
        self.launched.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The launch and the command each get the whole timeout, because a launch may wait for slow modules.
    async fn run_session(&self, command: &CommandInfo, timeout: Option<Duration>) -> Outcome {
        let parent = Some(Box::new(self.parent.clone()));
        let id = ContainerId { value: format!("check-{}", Uuid::new_v4()), parent };
        let launch = self.launch(&id, command, timeout).await;
        let is_launched = launch.is_ok();
        let outcome = match launch {
            Ok(session) => self.finish(&id, session, timeout).await,
            Err(outcome) => outcome,
        };
        if matches!(outcome, Outcome::TimedOut | Outcome::Interrupted) {
            // The session terminates once its client disconnects, and only a terminated container can be removed.
            let _ = self.containers.wait(id.clone()).await;
        }
        // If removal fails, the container is removed along with the task's container.
        let _ = self.containers.remove(id).await;

        let mut launched = self.launched();
        match (is_launched, launched.contains(command)) {
            (true, false) => launched.push(command.clone()),
            // The fault is in the agent or one of its modules, and says nothing about the task.
            (false, true) if outcome != Outcome::Interrupted => {
                let reason = if let Outcome::Failed(text) = &outcome { text } else { "timed out" };
                log_line(&format!("Skipping a check that the agent could not launch: {reason}"));
                return Outcome::Interrupted;
            }
            _ => {}
        }
        outcome
    }

    async fn launch(
        &self,
        id: &ContainerId,
        command: &CommandInfo,
        timeout: Option<Duration>,
    ) -> Result<Session, Outcome> {
        let command = with_variables_of(command, &self.task);
        match with_timeout(timeout, self.containers.launch_session(id.clone(), command)).await {
            Some(Ok(session)) => Ok(session),
            // The agent is unavailable, which is not a failure of the task.
            Some(Err(CallError::Unreachable { .. } | CallError::Refused { code: 503, .. })) => {
                Err(Outcome::Interrupted)
            }
            Some(Err(CallError::Refused { text, .. })) => Err(Outcome::Failed(text)),
            None => Err(Outcome::TimedOut),
        }
    }

    async fn finish(&self, id: &ContainerId, session: Session, timeout: Option<Duration>) -> Outcome {
        match with_timeout(timeout, session.finish()).await {
            Some(Ok(())) => {}
            Some(Err(_)) => return Outcome::Interrupted,
            None => return Outcome::TimedOut,
        }
        // The command has exited. The timeout does not apply to the cleanup of its container, which may call modules.
        match self.containers.wait(id.clone()).await {
            Ok(Some(ended)) => ended.exit_status.map_or_else(unknown, Outcome::of_wait_status),
            Ok(None) => unknown(),
            Err(problem) => Outcome::Failed(problem),
        }
    }
}

/// Returns the check's command with the task's environment variables prepended.
///
/// Secrets are left out. The check inherits the values that the task has, whereas a reference would be resolved again.
fn with_variables_of(check: &CommandInfo, task: &CommandInfo) -> CommandInfo {
    let mut command = check.clone();
    if let Some(variables) = task.environment.as_ref().map(|environment| &environment.variables) {
        let is_secret = |name: &str| {
            variables.iter().any(|other| other.name == name && other.r#type() == variable::Type::Secret)
        };
        let plain = variables.iter().filter(|variable| !is_secret(&variable.name));
        command.environment.get_or_insert_default().variables.splice(0..0, plain.cloned());
    }
    command
}

fn unknown() -> Outcome {
    Outcome::Failed("the agent has no exit status for the check's container".to_owned())
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::Environment;
    use mesos_api::v1::environment::Variable;

    use super::*;

    #[cfg(unix)]
    #[tokio::test]
    async fn command_reports_exit_code_and_is_killed_on_timeout() {
        let directory = tempfile::tempdir().unwrap();
        let environment = [("A".to_owned(), "7".to_owned())].into();
        let processes = Processes { environment, directory: directory.path().to_owned() };
        let run = async |script: &str, timeout| {
            let command = CommandInfo { value: Some(script.into()), ..CommandInfo::default() };
            processes.run(&command, timeout).await
        };
        assert_eq!(run("exit $A", None).await, Outcome::Exited(7));
        assert_eq!(run("kill -9 $$", None).await, Outcome::Exited(137));
        let slow = run("sleep 600 & sleep 600", Some(Duration::from_millis(50))).await;
        assert_eq!(slow, Outcome::TimedOut);
        assert!(matches!(run("", None).await, Outcome::Failed(_)));
    }

    #[test]
    fn variables_of_a_check_come_after_those_of_the_task() {
        let command = |names: &[&str]| {
            let variable = |name: &&str| Variable { name: (*name).into(), ..Variable::default() };
            let variables = names.iter().map(variable).collect();
            CommandInfo { environment: Some(Environment { variables }), ..CommandInfo::default() }
        };
        assert_eq!(with_variables_of(&command(&["c"]), &command(&["a", "b"])), command(&["a", "b", "c"]));
        let mut task = command(&["a", "secret"]);
        task.environment.as_mut().unwrap().variables[1].r#type = Some(variable::Type::Secret as i32);
        assert_eq!(with_variables_of(&command(&["c"]), &task), command(&["a", "c"]));
        let bare = CommandInfo::default();
        assert_eq!(with_variables_of(&bare, &bare), bare);
    }
}
