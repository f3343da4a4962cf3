//! What became of each task, as its scheduler and its executor know it. It outlives both.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use mesos_api::internal::StatusUpdate;
use mesos_api::v1::task_status::Source;
use mesos_api::v1::{AgentId, FrameworkId, TaskState};
use mesos_cluster::{Snapshot, is_terminal};
use parking_lot::Mutex;

/// Everybody writes into the same one.
pub(crate) type SharedLedger = Arc<Mutex<Ledger>>;

#[derive(Default)]
pub(crate) struct Ledger {
    /// What schedulers must remember over a crash, by their names.
    pub(crate) frameworks: BTreeMap<String, FrameworkId>,
    pub(crate) tasks: BTreeMap<String, Entry>,
    /// Counts the updates of agents that schedulers were told, those that came again among them.
    pub(crate) told: u64,
    /// Whether schedulers launch nothing more.
    pub(crate) closed: bool,
}

/// A task that a scheduler has launched.
pub(crate) struct Entry {
    pub(crate) scheduler: String,
    pub(crate) agent: AgentId,
    /// Whether it runs until it is killed.
    pub(crate) service: bool,
    /// Whether an executor has begun with it.
    begun: bool,
    /// What its scheduler was told last.
    pub(crate) state: TaskState,
    /// Whether its agent has told the scheduler that it is over.
    ended: bool,
    /// The updates of its agent, in the order in which they came first.
    told: Vec<Vec<u8>>,
    /// Those of its executor, in the order in which it made them.
    made: Vec<Vec<u8>>,
    /// Those that the agent has taken on.
    accepted: BTreeSet<Vec<u8>>,
}

impl Ledger {
    pub(crate) fn launch(&mut self, task: &str, scheduler: &str, agent: AgentId, service: bool) {
        let entry = Entry {
            scheduler: scheduler.to_owned(),
            agent,
            service,
            begun: false,
            state: TaskState::TaskStaging,
            ended: false,
            told: Vec::new(),
            made: Vec::new(),
            accepted: BTreeSet::new(),
        };
        assert!(self.tasks.insert(task.to_owned(), entry).is_none(), "{task} was launched before");
    }

    /// An executor begins with a task, which nobody may have done before.
    pub(crate) fn begin(&mut self, task: &str) {
        let entry = self.tasks.get_mut(task);
        let entry = entry.unwrap_or_else(|| panic!("{task} runs, which nobody has launched"));
        assert!(!std::mem::replace(&mut entry.begun, true), "{task} runs a second time");
    }

    /// An executor has news.
    pub(crate) fn make(&mut self, update: &StatusUpdate) {
        self.entry(update).made.push(update.uuid.clone().unwrap_or_default());
    }

    /// The agent has taken on an update of an executor: from now on it must not get lost.
    pub(crate) fn accept(&mut self, task: &str, uuid: &[u8]) {
        if let Some(entry) = self.tasks.get_mut(task) {
            entry.accepted.insert(uuid.to_vec());
        }
    }

    /// A scheduler is told something, by the agent or by the master alone.
    pub(crate) fn tell(&mut self, update: &StatusUpdate, by_agent: bool) {
        let task = update.status.task_id.value.clone();
        self.told += u64::from(by_agent);
        let entry = self.entry(update);
        let state = update.status.state();
        if !by_agent {
            if !entry.ended {
                entry.state = state;
            }
            return;
        }
        let uuid = update.uuid.clone().unwrap_or_default();
        // It comes until the agent has the acknowledgement, and the next one only then.
        if entry.told.last() == Some(&uuid) {
            return;
        }
        assert!(!entry.told.contains(&uuid), "{state:?} of {task} came again after a later update");
        assert!(!entry.ended, "{task} has ended as {:?}, and is {state:?} now", entry.state);
        if update.status.source() == Source::Executor {
            let next = entry.made.iter().find(|made| !entry.told.contains(made));
            assert_eq!(Some(&uuid), next, "{state:?} of {task} is not the next that its executor said");
        }
        entry.told.push(uuid);
        entry.state = state;
        entry.ended = is_terminal(state);
    }

    fn entry(&mut self, update: &StatusUpdate) -> &mut Entry {
        let task = &update.status.task_id.value;
        self.tasks
            .get_mut(task)
            .unwrap_or_else(|| panic!("there is news of {task}, which nobody has launched"))
    }

    /// The tasks of a scheduler that it counts on.
    pub(crate) fn live<'a>(&'a self, scheduler: &'a str) -> impl Iterator<Item = (&'a String, &'a Entry)> {
        self.tasks.iter().filter(move |(_, entry)| {
            !is_terminal(entry.state) && !entry.is_missing() && entry.scheduler == scheduler
        })
    }

    /// Those, and those that only a master has given up: they may come back with their agent.
    pub(crate) fn open<'a>(&'a self, scheduler: &'a str) -> impl Iterator<Item = (&'a String, &'a Entry)> {
        self.tasks.iter().filter(move |(_, entry)| !entry.ended && entry.scheduler == scheduler)
    }

    /// Whether schedulers have got all that agents have taken on. Mesos lets an update go only with its framework or
    /// its agent, and none of these ends for good here.
    pub(crate) fn all_told(&self) -> Result<(), String> {
        let lacks = |entry: &Entry| entry.accepted.iter().any(|uuid| !entry.told.contains(uuid));
        match self.tasks.iter().find(|(_, entry)| lacks(entry)) {
            Some((task, entry)) => Err(format!("an update of {task}, which is {:?}, got lost", entry.state)),
            None => Ok(()),
        }
    }
}

impl Entry {
    fn is_missing(&self) -> bool {
        matches!(self.state, TaskState::TaskUnreachable | TaskState::TaskUnknown)
    }

    /// Whether it went to an agent that never heard its id, and has got another one. No master can know that the first
    /// one will not come back, so that this is its last word.
    pub(crate) fn is_stranded(&self, state: &Snapshot) -> bool {
        self.is_missing() && !self.begun && state.agent(&self.agent).is_none()
    }
}
