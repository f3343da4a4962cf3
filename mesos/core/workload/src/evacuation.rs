//! Evacuation: the agent kills its tasks with their grace periods, reports that, and exits.
//!
//! Unlike a shutdown, it sends status updates and keeps the agent's ID, so frameworks replace the tasks at
//! once and the agent returns after a reboot.

use std::time::Duration;

use mesos_api::v1::{DrainConfig, FrameworkId};
use stout::Time;

use crate::environment::shutdown_grace_period;
use crate::model::{Executor, ExecutorState};
use crate::workload::key_of;
use crate::{Effect, Input, Phase, RunKey, Workload};

/// How long the agent waits for its last updates to be acknowledged. It sends checkpointed ones again when
/// it returns.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);

/// The progress of an evacuation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Evacuation {
    /// It starts when recovery has finished.
    Requested,
    /// Executors are still running.
    Killing,
    /// All executors have terminated, and updates await acknowledgement.
    Reporting,
    Finished,
}

impl Workload {
    /// Takes the next steps of an evacuation, if there is one.
    pub(crate) fn continue_evacuation(&mut self, now: Time, out: &mut Vec<Effect>) {
        if self.evacuation == Some(Evacuation::Requested) && self.phase != Phase::Recovering {
            self.evacuation = Some(Evacuation::Killing);
            self.kill_all_tasks(now, out);
        }
        if self.evacuation == Some(Evacuation::Killing) {
            self.stop_idle_executors(out);
            if self.executors().all(|executor| executor.state == ExecutorState::Terminated) {
                self.evacuation = Some(Evacuation::Reporting);
                out.push(Effect::After(REPORT_TIMEOUT, Box::new(Input::EvacuationReportTimeout)));
            }
        }
        if self.frameworks.is_empty() {
            self.finish_evacuation(out);
        }
    }

    pub(crate) fn finish_evacuation(&mut self, out: &mut Vec<Effect>) {
        if self.evacuation == Some(Evacuation::Reporting) {
            self.evacuation = Some(Evacuation::Finished);
            out.push(Effect::Finished);
        }
    }

    /// Shuts down an executor that has not killed its tasks in time.
    pub(crate) fn evacuation_kill_timeout(&mut self, run: &RunKey, out: &mut Vec<Effect>) {
        self.stop_executor(&run.framework, &run.executor.value, out);
    }

    fn executors(&self) -> impl Iterator<Item = &Executor> {
        self.frameworks.values().flat_map(|framework| framework.executors.values()).map(AsRef::as_ref)
    }

    fn kill_all_tasks(&mut self, now: Time, out: &mut Vec<Effect>) {
        for executor in self.executors() {
            let periods = executor.launched.values().filter_map(|task| task.kill_policy?.grace_period);
            let longest = periods.map(|period| u64::try_from(period.nanoseconds).unwrap_or(0)).max();
            let tasks = Duration::from_nanos(longest.unwrap_or(0)) + self.options.shutdown_grace_period;
            let timeout =
                tasks.max(shutdown_grace_period(self.options.shutdown_grace_period, &executor.info));
            out.push(Effect::After(timeout, Box::new(Input::EvacuationKillTimeout(key_of(executor)))));
        }
        self.start_drain(DrainConfig::default(), now, out);
    }

    /// Shuts down the executors without tasks. A custom executor would otherwise keep running.
    fn stop_idle_executors(&mut self, out: &mut Vec<Effect>) {
        let is_idle = |executor: &&Executor| {
            executor.state == ExecutorState::Running
                && executor.launched.is_empty()
                && executor.queued.is_empty()
        };
        let idle: Vec<(FrameworkId, String)> = self
            .executors()
            .filter(is_idle)
            .map(|executor| (executor.framework_id.clone(), executor.id().to_owned()))
            .collect();
        for (framework, executor) in idle {
            self.stop_executor(&framework, &executor, out);
        }
    }
}
