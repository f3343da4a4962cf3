//! The state of a leading server, which performs each step of the model after it is durable.

use std::collections::BTreeSet;

use libprocess::{Context, Promise, TaskHandle};
use mesos_jobs::Scheduler;
use stout::Time;

use crate::Connection;
use crate::feed::Publisher;
use crate::journal::Journal;
use crate::process::ServerProcess;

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
    /// The requests that wait for a list of agents from this time or later.
    pub(crate) awaiting_agents: Vec<(Time, Promise<()>)>,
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
            awaiting_agents: Vec::new(),
            is_writing: false,
            due: Time::MAX,
            rests_until: Time::EPOCH,
            timer: None,
        }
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
