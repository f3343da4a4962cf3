//! Executors that are not connected: the wait for them after a restart, and kills of their tasks.
//!
//! A late executor keeps running, and its tasks keep their last state. It is destroyed only if a task has to be
//! killed and the executor does not return within the grace period.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::{FrameworkId, KillPolicy, TaskId, executor, task_status::Reason};
use stout::{Time, duration};

use crate::environment::shutdown_grace_period;
use crate::executors::send;
use crate::model::PendingKill;
use crate::{
    Effect, Executor, ExecutorState, Input, LateExecutors, Link, Phase, RunKey, Termination, Workload,
};

impl Workload {
    /// Finishes recovery early once no recovered executor is still expected to reregister.
    pub(crate) fn finish_recovery_if_all_reregistered(&mut self) {
        if self.phase == Phase::Recovering && self.unregistered_executors().next().is_none() {
            self.phase = Phase::Disconnected;
        }
    }

    fn unregistered_executors(&self) -> impl Iterator<Item = &Arc<Executor>> {
        let executors = self.frameworks.values().flat_map(|framework| framework.executors.values());
        executors.filter(|executor| executor.state == ExecutorState::Registering)
    }

    /// Starts a wait for the recovered executors to reregister.
    pub(crate) fn await_executors(&mut self, out: &mut Vec<Effect>) {
        self.awaited_executors = self.unregistered_executors().count();
        out.push(Effect::After(self.reregistration_wait(), Box::new(Input::ReregistrationTimeout)));
    }

    fn reregistration_wait(&self) -> Duration {
        match self.options.late_executors {
            LateExecutors::Keep => self.options.reregistration_timeout,
            LateExecutors::Kill => {
                self.options.reregistration_timeout + self.options.authentication_delay_max
            }
        }
    }

    pub(crate) fn reregistration_timeout(&mut self, out: &mut Vec<Effect>) {
        if self.phase != Phase::Recovering {
            return; // All recovered executors have reregistered; any that is registering now is new.
        }
        let late: Vec<Arc<Executor>> = self.unregistered_executors().cloned().collect();
        // Hundreds of executors take longer than one timeout.
        if (1..self.awaited_executors).contains(&late.len()) {
            return self.await_executors(out);
        }
        self.phase = Phase::Disconnected;
        let wait = duration::format(self.reregistration_wait());
        for executor in late {
            let (name, framework) = (executor.id(), &executor.framework_id);
            let who = format!("executor '{name}' of framework {framework}");
            // An executor that has never subscribed has received no task.
            if self.options.late_executors == LateExecutors::Keep && executor.link != Link::None {
                out.push(Effect::Log(format!("{who} has not reregistered within {wait}; it keeps running")));
            } else {
                out.push(Effect::Log(format!("killing {who}, which did not reregister within {wait}")));
                let message = format!("Executor did not re-register within {wait}");
                self.destroy_disconnected(framework, name, message, out);
            }
        }
    }

    fn destroy_disconnected(
        &mut self,
        framework: &FrameworkId,
        executor: &str,
        message: String,
        out: &mut Vec<Effect>,
    ) {
        let state = self.gone_state(framework);
        let Some(executor) = self.executor_mut(framework, executor) else { return };
        executor.state = ExecutorState::Terminating;
        executor.pending_termination =
            Some(Termination::by_agent(state, Reason::ExecutorReregistrationTimeout, message));
        out.push(Effect::Destroy(executor.container_id.clone()));
    }

    /// Keeps the kill of a task until its executor reconnects, for at most the longest grace period that applies.
    pub(crate) fn defer_kill(
        &mut self,
        run: RunKey,
        task: &TaskId,
        policy: Option<KillPolicy>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let (default, delay) = (self.options.shutdown_grace_period, self.options.authentication_delay_max);
        let Some(executor) = self.run_mut(&run) else { return };
        if executor.pending_kills.get(&task.value).is_some_and(|kill| kill.deadline().is_some()) {
            return self.watch_kill(&run, task, policy, now, out);
        }
        let Some(launched) = executor.launched.get(&task.value) else { return };
        let period = policy.or(launched.kill_policy).and_then(|policy| policy.grace_period);
        let nanos = period.and_then(|period| u64::try_from(period.nanoseconds).ok());
        let grace =
            shutdown_grace_period(default, &executor.info).max(Duration::from_nanos(nanos.unwrap_or(0)));
        // Schedulers repeat their kills.
        let kill = PendingKill::Deferred { policy };
        if executor.pending_kills.insert(task.value.clone(), kill) != Some(kill) {
            let timeout = Input::PendingKillTimeout(run, task.clone());
            out.push(Effect::After(grace.saturating_add(delay), Box::new(timeout)));
        }
    }

    /// Sends the kills that an executor may have missed while it was disconnected. Their grace periods start now.
    pub(crate) fn send_pending_kills(&mut self, run: &RunKey, now: Time, out: &mut Vec<Effect>) {
        let Some(executor) = self.run_mut(run) else { return };
        let link = executor.link.clone();
        let mut missed = Vec::new();
        executor.pending_kills.retain(|task, kill| match *kill {
            PendingKill::Deferred { policy } | PendingKill::Sent { policy, .. } => {
                missed.push((TaskId { value: task.clone() }, policy));
                false
            }
            PendingKill::Forced { .. } => true,
        });
        for (task, kill_policy) in missed {
            let event = executor::Event::kill(executor::event::Kill { task_id: task.clone(), kill_policy });
            out.push(send(&run.framework, &run.executor, &link, event));
            self.watch_kill(run, &task, kill_policy, now, out);
        }
    }

    pub(crate) fn pending_kill_timeout(&mut self, run: &RunKey, task: &TaskId, out: &mut Vec<Effect>) {
        let Some(executor) = self.run_mut(run) else { return };
        let is_live = matches!(executor.state, ExecutorState::Registering | ExecutorState::Running);
        let id = &task.value;
        if is_live && matches!(executor.pending_kills.get(id), Some(PendingKill::Deferred { .. })) {
            let message = format!("Executor did not reconnect to the agent in time to kill task '{id}'");
            self.destroy_disconnected(&run.framework, &run.executor.value, message, out);
        }
    }
}

impl Executor {
    /// Returns the pending kills of a terminated executor, if the agent has carried them out by destroying it.
    pub(crate) fn take_completed_kills(&mut self) -> BTreeMap<String, PendingKill> {
        let kills = std::mem::take(&mut self.pending_kills);
        if self.pending_termination.is_some() { kills } else { BTreeMap::new() }
    }
}
