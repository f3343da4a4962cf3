//! The state of a leading server, which performs each step of the model after it is durable.

use std::collections::BTreeSet;
use std::time::Duration;

use libprocess::{Context, Future, Promise, TaskHandle};
use mesos_jobs::Scheduler;
use stout::Time;

use crate::Connection;
use crate::feed::Publisher;
use crate::journal::Journal;
use crate::process::ServerProcess;

/// What a request waits for.
pub(crate) enum Condition {
    /// A list of agents from this time or later.
    AgentsSince(Time),
    /// The comparison of the log with the master, or its failure for a job file with this role.
    LogCheckSettled { role: String },
    /// That comparison.
    LogChecked,
}

pub(crate) struct Leader {
    pub(crate) scheduler: Scheduler,
    pub(crate) journal: Journal,
    pub(crate) publisher: Publisher,
    /// The jobs whose metrics are outdated.
    pub(crate) changed_jobs: BTreeSet<String>,
    pub(crate) connection: Option<Box<dyn Connection>>,
    /// Identifies the latest connection. Events of earlier ones are dropped.
    pub(crate) generation: u64,
    /// The changes to confirm when the next entry is durable.
    pub(crate) waiting: Vec<Promise<()>>,
    /// The requests that wait for the model to learn something from the master.
    suspended_requests: Vec<(Condition, Promise<()>)>,
    pub(crate) is_writing: bool,
    /// When the model must advance next.
    pub(crate) due: Time,
    /// The earliest time at which a status update causes a step.
    pub(crate) rests_until: Time,
    timer: Option<TaskHandle>,
}

impl Leader {
    pub(crate) fn new(scheduler: Scheduler, journal: Journal) -> Self {
        Self {
            scheduler,
            journal,
            publisher: Publisher::default(),
            changed_jobs: BTreeSet::new(),
            connection: None,
            generation: 0,
            waiting: Vec::new(),
            suspended_requests: Vec::new(),
            is_writing: false,
            due: Time::MAX,
            rests_until: Time::EPOCH,
            timer: None,
        }
    }

    /// Returns a future that ends when a condition holds, or after a timeout.
    pub(crate) fn wait_for(
        &mut self,
        condition: Condition,
        timeout: Duration,
        cx: &mut Context<ServerProcess>,
    ) -> Future<()> {
        let (promise, met) = Promise::pair();
        self.suspended_requests.push((condition, promise));
        self.step_by(cx.now(), cx);
        met.after(cx.node().clock(), timeout, |_| Future::ready(()))
    }

    /// Ends the waits whose conditions hold.
    pub(crate) fn resume_requests(&mut self) {
        let met = self.suspended_requests.extract_if(.., |(condition, _)| match condition {
            Condition::AgentsSince(time) => self.scheduler.has_agents_since(*time),
            Condition::LogCheckSettled { role } => self.scheduler.is_log_check_settled(role),
            Condition::LogChecked => !self.scheduler.may_lack_tasks(),
        });
        met.for_each(|(_, promise)| promise.set(()));
    }

    /// Makes sure that a step happens no later than `time`.
    pub(crate) fn step_by(&mut self, time: Time, cx: &mut Context<ServerProcess>) {
        if time < self.due {
            self.due = time;
            self.set_timer(cx);
        }
    }

    pub(crate) fn set_timer(&mut self, cx: &mut Context<ServerProcess>) {
        if let Some(timer) = self.timer.take() {
            timer.cancel();
        }
        if self.due != Time::MAX {
            let delay = self.due.checked_duration_since(cx.now()).unwrap_or_default();
            self.timer = Some(cx.spawn_timer(delay, ServerProcess::step));
        }
    }
}
