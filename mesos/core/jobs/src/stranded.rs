//! The tasks of a lost log whose framework has returned after the new server launched tasks as another one.
//!
//! The server can neither adopt nor kill them. Their jobs are held, and cannot be stopped, until those tasks are gone.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::ext::v1::agent_directory::agent::State;
use mesos_api::v1;
use stout::Time;

use crate::inventory::{Inventory, Scope};
use crate::scheduler::Scheduler;
use crate::step::Step;
use crate::task::TaskName;

const POLL_INTERVAL: Duration = Duration::from_secs(10);
const AGENTS_POLL_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(crate) struct Stranded {
    pub(crate) jobs: BTreeSet<String>,
    next_poll: Time,
}

/// Returns whether an agent has registered, or never will.
fn is_accounted_for(inventory: &Inventory, agent: &str) -> bool {
    inventory.agent(agent).is_some()
        || inventory.absent_agent(agent).is_some_and(|it| it.state == State::Gone)
}

impl Scheduler {
    pub(crate) fn has_news_of_given_up_agents(&self) -> bool {
        self.state.identity.given_up_agents.iter().any(|agent| is_accounted_for(&self.inventory, agent))
    }

    /// The operator gives up one absence of an agent. On its return, it may bring tasks and volumes that lack their jobs.
    pub(crate) fn review_given_up_agents(&mut self) {
        let identity = &mut self.state.identity;
        if identity.given_up_agents.iter().any(|agent| self.inventory.agent(agent).is_some()) {
            identity.claimed_until = 0;
        }
        identity.given_up_agents.retain(|agent| !is_accounted_for(&self.inventory, agent));
    }

    pub(crate) fn find_stranded_tasks(&mut self, tasks: &[v1::Task], now: Time) {
        let Some(id) = &self.state.identity.late_predecessor else { return };
        let live = tasks.iter().filter(|task| task.framework_id.value == *id && !task.state().is_terminal());
        let names = live.filter_map(|task| TaskName::parse(&task.task_id.value));
        self.stranded = Stranded {
            jobs: names.map(|name| name.job.to_owned()).collect(),
            next_poll: now + POLL_INTERVAL,
        };
        if self.stranded.jobs.is_empty() && !self.inventory.has_expected_agents() {
            self.state.identity.late_predecessor = None;
        }
    }

    pub(crate) fn poll_stranded_tasks(&mut self, step: &mut Step) {
        if !self.state.identity.given_up_agents.is_empty() {
            step.needs_agents = false;
            self.inventory.poll(AGENTS_POLL_INTERVAL, step);
            if step.needs_agents {
                self.inventory.want(Scope::Agents);
            }
        }
        if self.state.identity.late_predecessor.is_none() {
            return;
        }
        if self.stranded.next_poll <= step.now {
            self.stranded.next_poll = step.now + POLL_INTERVAL;
            self.inventory.want(Scope::Everything);
        }
        step.wake_at(self.stranded.next_poll);
    }

    pub(crate) fn describe_stranded_tasks(&self, job: &str) -> Option<String> {
        let id =
            self.state.identity.late_predecessor.as_ref().filter(|_| self.stranded.jobs.contains(job))?;
        Some(format!(
            "tasks of this job still run under an earlier job server's framework, which returned too late to be taken \
             over; stop them with 'mesos frameworks teardown {id}', which keeps their volumes"
        ))
    }
}
