//! The deadline of a kill: the agent destroys the container of a task that outlives its grace period.
//!
//! This applies only to the bundled executors. A custom executor may ignore a kill, and has its own idea of a
//! grace period.
//!
//! Deadlines are not checkpointed. The master repeats its kills when the agent reregisters, which sets them again.

use std::time::Duration;

use mesos_api::internal::StatusUpdate;
use mesos_api::v1::{ContainerId, KillPolicy, Task, TaskId, TaskState, task_status::Reason};
use stout::Time;

use crate::environment::shutdown_grace_period;
use crate::model::PendingKill;
use crate::{Effect, Executor, ExecutorState, Input, Options, RunKey, Termination, Workload};

/// The time that an executor has after the grace period, to kill a task and report that.
const MARGIN: Duration = Duration::from_secs(15);

/// The time that an executor has to report a destroyed nested container. It is long, because the executor's other
/// tasks end with it.
const REPORT_MARGIN: Duration = Duration::from_secs(60);

impl Workload {
    /// Sets or advances the deadline of a kill that a bundled executor has been sent.
    pub(crate) fn watch_kill(
        &mut self,
        run: &RunKey,
        task: &TaskId,
        policy: Option<KillPolicy>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Some(executor) = self.executor(&run.framework, &run.executor) else { return };
        let Some(launched) = executor.launched.get(&task.value).filter(|_| executor.is_bundled()) else {
            return;
        };
        let wait = grace_period(&self.options, executor, launched, policy)
            .saturating_add(others_grace_period(&self.options, executor, task))
            .saturating_add(MARGIN + self.options.authentication_delay_max);
        let deadline = now + wait;
        match executor.pending_kills.get(&task.value) {
            Some(PendingKill::Sent { deadline: known, .. }) if *known <= deadline => {}
            Some(PendingKill::Forced { .. }) => {}
            Some(PendingKill::Sent { .. } | PendingKill::Deferred { .. }) | None => {
                self.set_kill(run, task, PendingKill::Sent { policy, deadline });
                let overdue = Input::KillOverdue { run: run.clone(), task: task.clone(), deadline };
                out.push(Effect::After(wait, Box::new(overdue)));
            }
        }
    }

    /// Destroys the task's own container if it has one beside other tasks, and else that of its executor.
    pub(crate) fn kill_overdue(
        &mut self,
        run: &RunKey,
        task: &TaskId,
        deadline: Time,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Some(executor) = self.executor(&run.framework, &run.executor) else { return };
        let Some(kill) = executor.pending_kills.get(&task.value) else { return };
        let is_current = executor.container_id == run.container && kill.deadline() == Some(deadline);
        if !is_current || executor.state != ExecutorState::Running {
            return;
        }
        let has_others = executor.launched.len() > 1 || !executor.queued.is_empty();
        let is_first_step = matches!(kill, PendingKill::Sent { .. });
        let nested = nested_container(executor, task).filter(|_| has_others && is_first_step);
        let wait = others_grace_period(&self.options, executor, task).saturating_add(REPORT_MARGIN);

        let (id, framework) = (&task.value, &run.framework);
        out.push(Effect::Log(format!(
            "task '{id}' of framework {framework} has outlived its grace period; destroying its container"
        )));
        let deadline = now + wait;
        self.set_kill(run, task, PendingKill::Forced { deadline });
        if let Some(container) = nested {
            out.push(Effect::Destroy(container));
            let overdue = Input::KillOverdue { run: run.clone(), task: task.clone(), deadline };
            out.push(Effect::After(wait, Box::new(overdue)));
            return;
        }
        let state = self.gone_state(framework);
        let Some(executor) = self.run_mut(run) else { return };
        executor.state = ExecutorState::Terminating;
        let termination = Termination::by_agent(state, Reason::ExecutorTerminated, explanation(task));
        executor.pending_termination.get_or_insert(termination);
        out.push(Effect::Destroy(run.container.clone()));
    }

    /// Adds the cause to the status with which an executor reports a task whose container the agent has destroyed.
    pub(crate) fn explain_forced_kill(&self, update: &mut StatusUpdate) {
        let task = &update.status.task_id;
        let executor = self.framework(&update.framework_id).and_then(|it| it.executor_of(&task.value));
        let kill = executor.and_then(|executor| executor.pending_kills.get(&task.value));
        if matches!(kill, Some(PendingKill::Forced { .. })) && update.status.state().is_terminal() {
            update.status.message = Some(explanation(task));
            update.status.set_state(TaskState::TaskKilled);
        }
    }

    fn set_kill(&mut self, run: &RunKey, task: &TaskId, kill: PendingKill) {
        if let Some(executor) = self.run_mut(run) {
            executor.pending_kills.insert(task.value.clone(), kill);
        }
    }
}

fn explanation(task: &TaskId) -> String {
    format!("The agent destroyed the container because task '{}' outlived its grace period", task.value)
}

/// Returns the grace period of a task, or an upper bound of its executor's default.
fn grace_period(options: &Options, executor: &Executor, task: &Task, policy: Option<KillPolicy>) -> Duration {
    match [policy, task.kill_policy].into_iter().find_map(|policy| policy?.grace_period) {
        Some(period) => Duration::from_nanos(u64::try_from(period.nanoseconds).unwrap_or(0)),
        None => shutdown_grace_period(options.shutdown_grace_period, &executor.info)
            .max(options.docker_stop_timeout),
    }
}

/// Returns the longest grace period of the executor's other tasks. The main task of a group is reported only after
/// its sidecars have stopped.
fn others_grace_period(options: &Options, executor: &Executor, task: &TaskId) -> Duration {
    let others = executor.launched.values().filter(|other| other.task_id != *task);
    others.map(|other| grace_period(options, executor, other, None)).max().unwrap_or_default()
}

/// Returns the container that the executor has last named for a task, if that is nested in its own.
fn nested_container(executor: &Executor, task: &TaskId) -> Option<ContainerId> {
    let status = executor.launched.get(&task.value)?.statuses.last()?;
    let container = status.container_status.as_ref()?.container_id.clone()?;
    (container.parent.as_deref() == Some(&executor.container_id)).then_some(container)
}
