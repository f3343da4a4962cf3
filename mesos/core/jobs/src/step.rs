//! The context of one pass over the jobs, which collects its effects and timers.

use mesos_api::v1::scheduler::{Call, call};
use mesos_api::v1::{AgentId, TaskId};
use stout::Time;

use crate::scheduler::Effect;

#[derive(Debug, Default)]
pub(crate) struct Step {
    pub(crate) now: Time,
    /// The earliest time that a decision is waiting for.
    pub(crate) due: Time,
    pub(crate) is_subscribed: bool,
    /// Whether the server's own disk is full.
    pub(crate) is_disk_full: bool,
    /// Whether the log has been compared with the master's inventory since the takeover.
    pub(crate) is_log_verified: bool,
    /// Whether the job that is advancing must stop no task and start none with a volume, because agents are awaited.
    pub(crate) is_holding: bool,
    /// Whether the limit of instances allows that job a run beside its active ones.
    pub(crate) has_room_for_run: bool,
    /// The principal whose change of that job is in progress.
    pub(crate) author: Option<String>,
    /// Whether a decision is waiting for a current list of agents.
    pub(crate) needs_agents: bool,
    pub(crate) effects: Vec<Effect>,
}

impl Step {
    /// Requests a step at a time, unless that time has come.
    pub(crate) fn wake_at(&mut self, time: Time) {
        if time > self.now {
            self.due = self.due.min(time);
        }
    }

    /// Requests another step right after this one.
    pub(crate) fn repeat(&mut self) {
        self.due = self.now;
    }

    pub(crate) fn call(&mut self, call: Call) {
        self.effects.push(Effect::Call(Box::new(call)));
    }

    pub(crate) fn kill(&mut self, task_id: TaskId, agent_id: Option<AgentId>) {
        self.call(Call::kill(call::Kill { task_id, agent_id, kill_policy: None }));
    }

    pub(crate) fn log(&mut self, message: String) {
        self.effects.push(Effect::Log(message));
    }

    pub(crate) fn warn(&mut self, message: String) {
        self.effects.push(Effect::Warn(message));
    }
}
