//! The chain of hooks that decorates task labels and executor environments.

use std::collections::BTreeMap;

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{AgentInfo, ExecutorInfo, FrameworkInfo, Labels, TaskInfo};
use tonic::Request;
use tracing::warn;

use crate::wire::{DecorateExecutorRequest, DecorateTaskRequest, ExecutorRemovedRequest};
use crate::{CallError, Extension, Hook};

/// The hooks of an agent, in call order. A hook that does not implement a method has no effect on that call.
#[derive(Debug, Clone, Default)]
pub struct Hooks {
    hooks: Vec<Extension<dyn Hook>>,
}

impl Hooks {
    /// Appends a hook to the chain.
    #[must_use]
    pub fn with(mut self, hook: Extension<dyn Hook>) -> Self {
        self.hooks.push(hook);
        self
    }

    /// Returns whether the chain is empty, in which case callers need not wait for it.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.hooks.is_empty()
    }

    /// Runs the hooks on tasks that are about to launch. Returns the new labels, by task ID, of the tasks
    /// whose labels were replaced.
    ///
    /// # Errors
    ///
    /// Fails if a call to a module that fails closed is unsuccessful.
    pub async fn decorate_tasks(
        &self,
        tasks: &[TaskInfo],
        framework: &FrameworkInfo,
        agent: &AgentInfo,
    ) -> Result<BTreeMap<String, Labels>, String> {
        self.try_decorate_tasks(tasks, framework, agent).await.map_err(|error| error.to_string())
    }

    /// Like [`decorate_tasks`](Self::decorate_tasks), with an error that tells a rejection from a failure.
    ///
    /// # Errors
    ///
    /// Fails if a call to a module that fails closed is unsuccessful.
    pub async fn try_decorate_tasks(
        &self,
        tasks: &[TaskInfo],
        framework: &FrameworkInfo,
        agent: &AgentInfo,
    ) -> Result<BTreeMap<String, Labels>, CallError> {
        let mut changed = BTreeMap::new();
        for task in tasks {
            let mut task = Box::new(task.clone());
            for hook in &self.hooks {
                let request = DecorateTaskRequest {
                    task: Some(task.clone()),
                    framework: Some(Box::new(framework.clone())),
                    agent: Some(Box::new(agent.clone())),
                };
                let response =
                    hook.with_failure_policy(hook.service.decorate_task(Request::new(request)).await)?;
                if let Some(labels) = response.labels {
                    task.labels = Some(labels.clone());
                    changed.insert(task.task_id.value.clone(), labels);
                }
            }
        }
        Ok(changed)
    }

    /// Returns the environment variables to add to an executor. Later variables override earlier ones.
    ///
    /// # Errors
    ///
    /// Fails if a call to a module that fails closed is unsuccessful.
    pub async fn decorate_executor(
        &self,
        executor: &ExecutorInfo,
        framework: &FrameworkInfo,
    ) -> Result<Vec<Variable>, String> {
        let (mut executor, mut added) = (Box::new(executor.clone()), Vec::new());
        for hook in &self.hooks {
            let (info, framework) = (Some(executor.clone()), Some(Box::new(framework.clone())));
            let request = DecorateExecutorRequest { executor: info, framework };
            let response =
                hook.apply_failure_policy(hook.service.decorate_executor(Request::new(request)).await)?;
            let variables = response.environment.unwrap_or_default().variables;
            let command = executor.command.get_or_insert_default();
            command.environment.get_or_insert_default().variables.extend(variables.iter().cloned());
            added.extend(variables);
        }
        Ok(added)
    }

    /// Notifies the hooks that an executor was removed.
    pub async fn executor_removed(&self, executor: &ExecutorInfo, framework: &FrameworkInfo) {
        for hook in &self.hooks {
            let (executor, framework) = (Some(Box::new(executor.clone())), Some(Box::new(framework.clone())));
            let request = ExecutorRemovedRequest { executor, framework };
            if let Err(reason) =
                hook.apply_failure_policy(hook.service.executor_removed(Request::new(request)).await)
            {
                warn!(reason, "failed to notify hook of executor removal");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use mesos_api::v1::{Environment, Label};
    use tonic::{Response, Status};

    use super::*;
    use crate::OnFailure;
    use crate::wire::{DecorateExecutorResponse, DecorateTaskResponse};

    /// A hook that adds a task label and does not implement the executor methods.
    struct AddsLabel(&'static str);

    #[tonic::async_trait]
    impl Hook for AddsLabel {
        async fn decorate_task(
            &self,
            request: Request<DecorateTaskRequest>,
        ) -> Result<Response<DecorateTaskResponse>, Status> {
            let task = request.into_inner().task.unwrap_or_default();
            let mut labels = task.labels.unwrap_or_default();
            labels.labels.push(Label { key: self.0.to_owned(), value: None });
            Ok(Response::new(DecorateTaskResponse { labels: Some(labels) }))
        }
    }

    /// A hook that rejects tasks and gives each executor a variable with the number of variables that it
    /// already has.
    struct RejectsTasks;

    #[tonic::async_trait]
    impl Hook for RejectsTasks {
        async fn decorate_task(
            &self,
            _: Request<DecorateTaskRequest>,
        ) -> Result<Response<DecorateTaskResponse>, Status> {
            Err(Status::permission_denied("not today"))
        }

        async fn decorate_executor(
            &self,
            request: Request<DecorateExecutorRequest>,
        ) -> Result<Response<DecorateExecutorResponse>, Status> {
            let command = request.into_inner().executor.and_then(|executor| executor.command);
            let known = command.and_then(|command| command.environment).unwrap_or_default().variables.len();
            let (name, value) = ("KNOWN".to_owned(), Some(known.to_string()));
            let variables = vec![Variable { name, value, ..Variable::default() }];
            Ok(Response::new(DecorateExecutorResponse { environment: Some(Environment { variables }) }))
        }
    }

    fn hook(module: &str, on_failure: OnFailure, hook: impl Hook) -> Extension<dyn Hook> {
        Extension { module: module.to_owned(), on_failure, service: Arc::new(hook) }
    }

    async fn labels(hooks: Hooks) -> Result<Vec<String>, String> {
        let task = TaskInfo { task_id: "t".into(), ..TaskInfo::default() };
        let decorated =
            hooks.decorate_tasks(&[task], &FrameworkInfo::default(), &AgentInfo::default()).await?;
        let labels = decorated.get("t").into_iter().flat_map(|labels| &labels.labels);
        Ok(labels.map(|label| label.key.clone()).collect())
    }

    #[tokio::test]
    async fn each_hook_sees_the_changes_of_earlier_hooks() {
        let both = Hooks::default().with(hook("a", OnFailure::Closed, AddsLabel("first")));
        let both = both.with(hook("b", OnFailure::Closed, AddsLabel("second")));
        assert_eq!(labels(both).await.unwrap(), ["first", "second"]);
        let twice = Hooks::default().with(hook("a", OnFailure::Closed, RejectsTasks));
        let twice = twice.with(hook("b", OnFailure::Closed, RejectsTasks));
        let added =
            twice.decorate_executor(&ExecutorInfo::default(), &FrameworkInfo::default()).await.unwrap();
        assert_eq!(added.iter().map(|variable| variable.value()).collect::<Vec<_>>(), ["0", "1"]);
    }

    #[tokio::test]
    async fn hook_failure_follows_the_on_failure_policy() {
        let with = |on_failure| Hooks::default().with(hook("no", on_failure, RejectsTasks));
        let closed = labels(with(OnFailure::Closed)).await.unwrap_err();
        assert_eq!(closed, "call to module 'no' failed: not today");
        let open = with(OnFailure::Open).with(hook("a", OnFailure::Closed, AddsLabel("first")));
        assert_eq!(labels(open).await.unwrap(), ["first"]);
    }

    #[tokio::test]
    async fn unimplemented_hook_method_changes_nothing() {
        let hooks = Hooks::default().with(hook("a", OnFailure::Closed, AddsLabel("first")));
        assert_eq!(
            hooks.decorate_executor(&ExecutorInfo::default(), &FrameworkInfo::default()).await,
            Ok(Vec::new())
        );
    }
}
