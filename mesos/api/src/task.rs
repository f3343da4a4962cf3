//! Properties of tasks that masters, agents and executors share.

use crate::v1::environment::Variable;
use crate::v1::task_status::Reason;
use crate::v1::{CommandInfo, ContainerInfo, DrainConfig, KillPolicy};
use crate::v1::{TaskState, TaskStatus};

/// The request travels as a variable, because executors pass those on and older agents accept them.
const HOOK_VARIABLES: &str = "MESOS_INHERIT_HOOK_VARIABLES";

impl CommandInfo {
    /// Requests, for a nested container, the variables that hooks have given to its executor.
    pub fn inherit_hook_variables(&mut self) {
        let request =
            Variable { name: HOOK_VARIABLES.into(), value: Some("1".into()), ..Variable::default() };
        self.environment.get_or_insert_default().variables.push(request);
    }

    /// Returns whether the command has [requested](Self::inherit_hook_variables) the variables of hooks.
    #[must_use]
    pub fn inherits_hook_variables(&self) -> bool {
        let mut variables = self.environment.iter().flat_map(|environment| &environment.variables);
        variables.any(|variable| variable.name == HOOK_VARIABLES)
    }
}

impl ContainerInfo {
    /// Returns whether a nested container shares its parent's cgroups, which is the default.
    #[must_use]
    pub fn shares_cgroups(&self) -> bool {
        self.linux_info.as_ref().and_then(|linux| linux.share_cgroups).unwrap_or(true)
    }
}

impl DrainConfig {
    /// Returns the policy that replaces a task's `own` during this drain, if any.
    #[must_use]
    pub fn kill_policy(&self, own: Option<KillPolicy>) -> Option<KillPolicy> {
        let limit = self.max_grace_period?;
        let shorter = own.and_then(|it| it.grace_period).filter(|it| it.nanoseconds < limit.nanoseconds);
        Some(KillPolicy { grace_period: shorter.or(Some(limit)) })
    }
}

impl TaskState {
    /// Returns whether a task never leaves this state.
    ///
    /// `TASK_UNREACHABLE` and `TASK_UNKNOWN` are not terminal, because the agent may come back.
    #[must_use]
    pub fn is_terminal(self) -> bool {
        match self {
            Self::TaskFinished
            | Self::TaskFailed
            | Self::TaskKilled
            | Self::TaskError
            | Self::TaskLost
            | Self::TaskDropped
            | Self::TaskGone
            | Self::TaskGoneByOperator => true,
            Self::TaskStaging
            | Self::TaskStarting
            | Self::TaskRunning
            | Self::TaskKilling
            | Self::TaskUnreachable
            | Self::TaskUnknown => false,
        }
    }
}

/// On `TASK_KILLED`: the principal of the operator who has killed the task. It is empty without authentication.
const KILLED_BY_LABEL: &str = "mesos.ext.killed_by";

impl TaskStatus {
    /// Names the operator's principal if this status reports a completed kill.
    pub fn attribute_kill_to_operator(&mut self, principal: &str) {
        if self.state() == TaskState::TaskKilled {
            let label =
                crate::v1::Label { key: KILLED_BY_LABEL.to_owned(), value: Some(principal.to_owned()) };
            self.labels.get_or_insert_default().labels.push(label);
        }
    }

    /// Returns the principal of the operator who has killed the task, which is empty without authentication.
    #[must_use]
    pub fn killed_by(&self) -> Option<&str> {
        self.labels.as_ref()?.labels.iter().rfind(|label| label.key == KILLED_BY_LABEL)?.value.as_deref()
    }

    /// Sets `REASON_AGENT_DRAINING` if this status reports a kill.
    pub fn attribute_kill_to_drain(&mut self) {
        if matches!(self.state(), TaskState::TaskKilling | TaskState::TaskKilled) {
            self.set_reason(Reason::AgentDraining);
        }
    }
}
