//! The status update manager actor. It executes the checkpoint, forward and retry effects of `mesos-updates`.
//!
//! An update waits for its checkpoint only while the disk works. If it cannot be stored at all, it is forwarded but
//! not yet acknowledged to its executor, which therefore repeats it to a restarted agent.

use std::collections::{HashMap, HashSet, VecDeque};
use std::path::PathBuf;

use libprocess::{Context, Node, Pid, Process};
use mesos_api::internal::StatusUpdate;
use mesos_api::v1::FrameworkId;
use mesos_updates::checkpoint::{Change, Progress};
use mesos_updates::{Effect, Input, Manager, Stream, TaskKey, Uuid, record};
use tracing::{debug, warn};

use crate::checkpoints::Checkpoints;
use crate::process::AgentProcess;

/// An event from the status update manager to the agent.
#[derive(Debug)]
pub(crate) enum UpdateEvent {
    /// The sender no longer needs to keep the update.
    Accepted(TaskKey, Uuid),
    /// The update must be forwarded to the master.
    Forward(Box<StatusUpdate>),
    /// The framework acknowledged an update. The flag is `true` if it was the task's last.
    Acknowledged(TaskKey, bool),
}

/// A handle to the agent's status update manager.
#[derive(Debug, Clone)]
pub(crate) struct Updates {
    pid: Pid<UpdatesProcess>,
}

impl Updates {
    /// Starts the manager with the recovered streams, each with the path of its checkpoint file.
    pub(crate) fn start(
        node: &Node,
        checkpoints: Checkpoints,
        recovered: Vec<(TaskKey, Stream, PathBuf)>,
    ) -> Self {
        let mut process = UpdatesProcess {
            manager: Manager::new(),
            checkpoints,
            agent: None,
            files: HashMap::new(),
            queues: HashMap::new(),
            writing: HashSet::new(),
            unstored: HashMap::new(),
        };
        for (key, stream, file) in recovered.into_iter().filter(|(_, stream, _)| !stream.finished()) {
            process.checkpoints.open(file.clone(), record::encode_updates(&stream.snapshot()));
            process.files.insert(key.clone(), file);
            process.manager.recover(key, stream);
        }
        Updates { pid: node.spawn(process) }
    }

    /// Sets the agent that receives events. No events are sent before this call.
    pub(crate) fn report_to(&self, agent: Pid<AgentProcess>) {
        self.pid.tell(move |updates, _cx| updates.agent = Some(agent));
    }

    /// Submits a status update. If `file` is set, the update is checkpointed there and survives a restart.
    pub(crate) fn update(&self, update: StatusUpdate, file: Option<PathBuf>) {
        self.pid.tell(move |updates, cx| updates.update(cx, update, file));
    }

    /// Records the framework's acknowledgement of an update.
    pub(crate) fn acknowledge(&self, key: TaskKey, uuid: Uuid) {
        self.pid.tell(move |updates, cx| updates.step(cx, Input::Acknowledge { key, uuid }));
    }

    /// Pauses forwarding while there is no master.
    pub(crate) fn pause(&self) {
        self.pid.tell(|updates, cx| updates.step(cx, Input::Pause));
    }

    /// Resumes forwarding.
    pub(crate) fn resume(&self) {
        self.pid.tell(|updates, cx| updates.step(cx, Input::Resume));
    }

    /// Resends the pending updates of a framework that has reconnected.
    pub(crate) fn resume_framework(&self, id: FrameworkId) {
        self.pid.tell(move |updates, cx| updates.step(cx, Input::ResumeFramework(id)));
    }

    /// Closes the streams of a removed framework.
    pub(crate) fn remove_framework(&self, id: FrameworkId) {
        self.pid.tell(move |updates, cx| {
            for (_, file) in updates.files.extract_if(|key, _| key.framework == id.value) {
                updates.checkpoints.close(file);
            }
            updates.unstored.retain(|key, _| key.framework != id.value);
            updates.step(cx, Input::RemoveFramework(id));
        });
    }

    /// Stops the actor.
    pub(crate) fn terminate(&self) {
        self.pid.terminate();
    }
}

struct UpdatesProcess {
    manager: Manager,
    checkpoints: Checkpoints,
    agent: Option<Pid<AgentProcess>>,
    /// The checkpoint file of each stream.
    files: HashMap<TaskKey, PathBuf>,
    /// The queued effects of each stream, which are executed in order.
    queues: HashMap<TaskKey, VecDeque<Effect>>,
    /// Streams with a record write in flight.
    writing: HashSet<TaskKey>,
    /// Streams that a restart would not recover whole, each with the newest update that its sender still keeps.
    unstored: HashMap<TaskKey, Option<Uuid>>,
}

impl Process for UpdatesProcess {
    const ID_PREFIX: &'static str = "task-status-update-manager";
    const IS_ESSENTIAL: bool = true;
}

impl UpdatesProcess {
    fn update(&mut self, cx: &mut Context<Self>, update: StatusUpdate, file: Option<PathBuf>) {
        let key = TaskKey::of(&update);
        let uuid = update.uuid.as_deref().and_then(|bytes| Uuid::from_slice(bytes).ok());
        let checkpoint = file.is_some();
        if let Some(file) = file {
            self.files.insert(key.clone(), file);
        }
        let mut effects = Vec::new();
        let input = Input::Update { update: Box::new(update), checkpoint };
        if let Err(refused) = self.manager.apply(input, &mut effects) {
            warn!(%key, %refused, "ignoring a status update");
            // Acknowledge the update anyway, so that the sender does not retry forever.
            if let Some(uuid) = uuid {
                self.notify_agent(UpdateEvent::Accepted(key, uuid));
            }
            return;
        }
        self.enqueue(cx, effects);
    }

    fn step(&mut self, cx: &mut Context<Self>, input: Input) {
        let mut effects = Vec::new();
        match self.manager.apply(input, &mut effects) {
            Ok(()) => self.enqueue(cx, effects),
            Err(refused) => warn!(%refused, "ignoring a status update acknowledgement"),
        }
    }

    fn enqueue(&mut self, cx: &mut Context<Self>, effects: Vec<Effect>) {
        let mut keys = Vec::new();
        for effect in effects {
            let key = effect.key().clone();
            self.queues.entry(key.clone()).or_default().push_back(effect);
            if !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys.iter().for_each(|key| self.drain(cx, key));
    }

    /// Executes a stream's queued effects, stopping at a record that must be written first.
    fn drain(&mut self, cx: &mut Context<Self>, key: &TaskKey) {
        while !self.writing.contains(key) {
            let Some(effect) = self.queues.get_mut(key).and_then(VecDeque::pop_front) else {
                self.queues.remove(key);
                return;
            };
            match effect {
                Effect::Checkpoint { key, record } => {
                    self.write(cx, key, Change::Append(record::encode(&*record)))
                }
                Effect::Compact { key, records } => {
                    self.write(cx, key, Change::Replace(record::encode_updates(&records)));
                }
                Effect::Accepted { key, uuid } => self.accept(key, uuid),
                Effect::Forward { update, .. } => self.notify_agent(UpdateEvent::Forward(update)),
                Effect::RetryAfter { key, retry } => {
                    cx.delay(retry.wait, move |updates, cx| {
                        updates.step(cx, Input::RetryDue { key, retry });
                    });
                }
                Effect::Acknowledged { key, finished, .. } => {
                    if finished && let Some(file) = self.files.remove(&key) {
                        self.checkpoints.close(file);
                    }
                    self.notify_agent(UpdateEvent::Acknowledged(key, finished));
                }
            }
        }
    }

    fn write(&mut self, cx: &mut Context<Self>, key: TaskKey, change: Change) {
        let Some(path) = self.files.get(&key).cloned() else {
            // The framework was removed while the record was queued, so it will never be read.
            debug!(%key, "dropping a record for a closed stream");
            return;
        };
        self.writing.insert(key.clone());
        let pid = cx.pid();
        // Unlike tasks, callbacks keep the order of the answers.
        self.checkpoints.change(path.clone(), change).on_any(move |progress| {
            let Ok(progress) = progress else { return };
            pid.tell(move |updates, cx| {
                match progress {
                    Progress::Durable => updates.stored(key.clone()),
                    Progress::InMemory | Progress::Writing => updates.await_storage(cx, key.clone(), path),
                }
                updates.writing.remove(&key);
                updates.drain(cx, &key);
            });
        });
    }

    fn await_storage(&mut self, cx: &mut Context<Self>, key: TaskKey, path: PathBuf) {
        self.unstored.entry(key.clone()).or_default();
        let pid = cx.pid();
        self.checkpoints.durable(path).on_any(move |durable| {
            if durable.is_ok() {
                pid.tell(move |updates, _cx| updates.stored(key));
            }
        });
    }

    fn stored(&mut self, key: TaskKey) {
        if let Some(uuid) = self.unstored.remove(&key).flatten() {
            self.notify_agent(UpdateEvent::Accepted(key, uuid));
        }
    }

    /// Releases the sender of an update. While the stream is not stored, it releases the previous update instead.
    fn accept(&mut self, key: TaskKey, uuid: Uuid) {
        let released = match self.unstored.get_mut(&key) {
            Some(kept) => kept.replace(uuid).filter(|previous| *previous != uuid),
            None => Some(uuid),
        };
        if let Some(uuid) = released {
            self.notify_agent(UpdateEvent::Accepted(key, uuid));
        }
    }

    fn notify_agent(&self, event: UpdateEvent) {
        if let Some(agent) = &self.agent {
            agent.tell(move |agent, cx| agent.update_event(cx, event));
        }
    }
}
