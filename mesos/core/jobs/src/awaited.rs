//! The wait for absent agents after the log was restored or lost.
//!
//! Such a log is older than the cluster, and any absent agent may have the task or the volume that shows it. Until
//! those agents have registered, the server starts no instance with a volume and stops no task.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::ext::v1::agent_directory::agent::State;
use mesos_job_api::view::{AgentWait, AwaitedAgent};
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::header::Goal;
use crate::inventory::{AbsentAgent, Scope};
use crate::job::Job;
use crate::recovery::Verification;
use crate::rollout::Progress;
use crate::run::time_of;
use crate::scheduler::Scheduler;
use crate::step::Step;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How long an agent that the master does not know may take to register. Agents retry at least once a minute.
const UNKNOWN_AGENTS_WAIT: Duration = Duration::from_secs(60);

/// What the log stores about a wait. The agents follow from the master's lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StoredWait {
    /// Decisions with at least this serial number were made by the operator during the wait.
    pub(crate) first_serial: u64,
    /// Whether the log is known to be behind. An empty one may also be that of a new server, which holds back only
    /// the jobs with volumes.
    pub(crate) is_behind: bool,
    /// When the copy was made, in seconds since the epoch.
    pub(crate) copied_at: Option<i64>,
    /// When the first leader of the copy took over, in seconds since the epoch. The log is complete from then on.
    #[serde(default)]
    pub(crate) restored_at: Option<i64>,
}

/// Which jobs must leave their tasks and volumes as they are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Hold {
    #[default]
    NoJob,
    /// The log may be that of a new server, or no known agent is awaited but others may exist.
    StatefulJobs {
        first_serial: u64,
    },
    AllJobs {
        first_serial: u64,
    },
}

impl Hold {
    pub(crate) fn applies_to(self, job: &Job) -> bool {
        let first_serial = match self {
            Self::NoJob => return false,
            Self::StatefulJobs { .. } if !job.spec().is_stateful() => return false,
            Self::StatefulJobs { first_serial } | Self::AllJobs { first_serial } => first_serial,
        };
        let is_stopped_by_operator = job.header.goal != Goal::Run
            && job.header.stopped_at_serial.is_some_and(|serial| serial >= first_serial);
        !is_stopped_by_operator
    }
}

/// The leader's view of a wait.
#[derive(Debug, Default)]
pub(crate) struct Awaited {
    /// The hostnames of the agents that a master has listed as absent, by ID. An unknown one is empty.
    listed: BTreeMap<String, String>,
    /// Set for a while if the log has a task on an agent that the master does not know. Unless that agent was removed,
    /// the registry was lost, and lacks others too.
    doubts_registry_until: Option<Time>,
    /// The agents whose tasks and volumes have been compared with the log.
    answered: BTreeSet<String>,
    /// Whether this leader has compared them at all.
    is_reviewed: bool,
}

impl Scheduler {
    pub(crate) fn hold(&self) -> Hold {
        let Some(StoredWait { first_serial, is_behind, .. }) = self.state.identity.wait else {
            return Hold::NoJob;
        };
        if !is_behind || self.awaited.listed.is_empty() && self.awaited.is_reviewed {
            Hold::StatefulJobs { first_serial }
        } else {
            Hold::AllJobs { first_serial }
        }
    }

    /// Starts a wait, or turns that of a new server into that of an outdated log.
    pub(crate) fn begin_wait(&mut self, is_behind: bool, restored_at: Time) {
        let identity = &mut self.state.identity;
        let first_serial = self.first_serial;
        let copied_at = identity.copied_at.take();
        let wait =
            identity.wait.get_or_insert(StoredWait { first_serial, is_behind, copied_at, restored_at: None });
        wait.restored_at = Some(restored_at.as_secs());
        wait.is_behind |= is_behind;
    }

    /// Returns since when the log has had a leader, as far as the current wait is concerned.
    pub(crate) fn restored_at(&self) -> Time {
        let seconds = self.state.identity.wait.and_then(|wait| wait.restored_at);
        seconds.map_or(self.taken_over_at, time_of)
    }

    /// Notes the agents that the master expects, in case it forgets them before the wait begins.
    pub(crate) fn remember_expected_agents(&mut self) {
        let expected = self.inventory.absent_agents().filter(|(_, agent)| agent.state == State::Expected);
        self.awaited.listed.extend(expected.map(|(id, agent)| (id.clone(), agent.hostname.clone())));
    }

    /// Returns the agents that the master lists as absent, unless they are gone or the operator has given them up.
    pub(crate) fn missed_agents(&self) -> impl Iterator<Item = (&String, &AbsentAgent)> {
        let given_up = &self.state.identity.given_up_agents;
        let may_return = self.inventory.absent_agents().filter(|(_, agent)| agent.state != State::Gone);
        may_return.filter(|(id, _)| !given_up.contains(*id))
    }

    /// Returns whether there is such an agent, or an absent one that an earlier master has listed.
    pub(crate) fn misses_agents(&self) -> bool {
        let is_missed = |id: &String| {
            self.inventory.agent(id).is_none() && !self.state.identity.given_up_agents.contains(id)
        };
        self.missed_agents().next().is_some() || self.awaited.listed.keys().any(is_missed)
    }

    /// Updates the awaited agents from an inventory whose tasks are about to be compared with the log. Returns whether
    /// there was a wait.
    pub(crate) fn review_wait(&mut self, now: Time) -> bool {
        let Some(wait) = self.state.identity.wait else {
            self.awaited.listed.clear();
            return false;
        };
        let Awaited { listed, doubts_registry_until, answered, is_reviewed } = &mut self.awaited;
        let is_first = !std::mem::replace(is_reviewed, true);
        let inventory = &self.inventory;
        answered.extend(inventory.agents().map(|(id, _)| id.clone()));
        for (id, agent) in inventory.absent_agents() {
            // An agent that has been cut off since before the copy has nothing that the copy lacks.
            let is_older =
                agent.since.zip(wait.copied_at).is_some_and(|(since, copied)| since.as_secs() < copied);
            let is_awaited = match agent.state {
                State::Gone => false,
                State::Unreachable => !is_older,
                _ => true,
            };
            if is_awaited {
                listed.entry(id.clone()).or_insert_with(|| agent.hostname.clone());
            } else {
                answered.insert(id.clone());
            }
        }
        for task in self.state.jobs.values().flat_map(Job::tasks) {
            match listed.get_mut(&task.agent) {
                Some(hostname) if hostname.is_empty() => hostname.clone_from(&task.hostname),
                None if is_first && !answered.contains(&task.agent) => {
                    *doubts_registry_until = Some(now + UNKNOWN_AGENTS_WAIT);
                }
                _ => {}
            }
        }
        listed.retain(|id, _| !answered.contains(id));
        doubts_registry_until.take_if(|until| *until <= now);
        match self.describe_wait() {
            Some(text) if is_first => self.step.warn(text),
            Some(_) => {}
            None => self.end_wait(now),
        }
        true
    }

    /// Returns whether the latest list of agents may change the wait.
    pub(crate) fn has_news_for_wait(&self, now: Time) -> bool {
        if self.state.identity.wait.is_none() {
            return false;
        }
        let Awaited { listed, doubts_registry_until, answered, .. } = &self.awaited;
        let has_left =
            |id: &String| self.inventory.absent_agent(id).is_some_and(|agent| agent.state == State::Gone);
        self.inventory.agents().any(|(id, _)| !answered.contains(id))
            || listed.keys().any(has_left)
            || doubts_registry_until.is_some_and(|until| until <= now)
            || self.describe_wait().is_none()
    }

    pub(crate) fn poll_awaited_agents(&mut self, step: &mut Step) {
        if self.state.identity.wait.is_none() {
            return;
        }
        step.needs_agents = false;
        self.inventory.poll(POLL_INTERVAL, step);
        if step.needs_agents {
            self.inventory.want(Scope::Agents);
        }
    }

    /// Stops waiting for absent agents, and returns what was awaited. Report success only after the next log entry is
    /// durable.
    ///
    /// # Errors
    ///
    /// Fails if the log has not been compared with the master yet.
    pub fn stop_waiting(&mut self, now: Time) -> Result<Option<AgentWait>, crate::Error> {
        let identity = &self.state.identity;
        let is_unread = identity.is_backup
            || identity.wait.is_some() && !self.awaited.is_reviewed
            || identity.may_have_unclaimed() && self.verification == Verification::Pending;
        crate::error::require(
            !is_unread,
            "the server has not read the master's agents yet; try again in a moment",
        )?;
        let Some(wait) = self.agent_wait().or_else(|| self.agents_with_missed_jobs()) else {
            return Ok(None);
        };
        self.step.warn("an operator has ended the wait for absent agents".to_owned());
        self.inventory.give_up_absent_agents();
        let mut given_up: Vec<_> = self.missed_agents().map(|(id, _)| id.clone()).collect();
        given_up.extend(wait.agents.iter().map(|agent| agent.id.clone()));
        self.state.identity.given_up_agents.extend(given_up);
        self.were_agents_absent = false;
        if self.state.identity.wait.is_some() {
            self.end_wait(now);
        }
        self.inventory.want(Scope::Everything);
        Ok(Some(wait))
    }

    fn end_wait(&mut self, now: Time) {
        self.state.identity.wait = None;
        self.awaited = Awaited::default();
        self.volume_watch.early_since = Some(now);
        self.step.log("no agent is awaited: instances with volumes can start, and tasks can stop".to_owned());
        // It repeats the kills that were held back.
        self.reconciliation.restart(now);
        self.agenda.wake_all(now);
        for job in self.state.jobs.values_mut() {
            job.progress = Progress::new(now);
            for instance in job.instances.values_mut() {
                instance.renew_request();
            }
        }
    }

    pub(crate) fn agent_wait(&self) -> Option<AgentWait> {
        self.state.identity.wait?;
        let Awaited { listed, doubts_registry_until, .. } = &self.awaited;
        let agents = listed.iter().map(|(id, hostname)| AwaitedAgent {
            id: id.clone(),
            hostname: (!hostname.is_empty()).then(|| hostname.clone()),
        });
        let unknown_agents = self.inventory.may_lack_agents() || doubts_registry_until.is_some();
        let wait = AgentWait { agents: agents.collect(), unknown_agents };
        (!wait.agents.is_empty() || wait.unknown_agents).then_some(wait)
    }

    pub(crate) fn describe_wait(&self) -> Option<String> {
        self.agent_wait().map(|wait| wait.to_string())
    }
}
