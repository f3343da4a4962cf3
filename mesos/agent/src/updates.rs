//! The status update manager actor. It executes the checkpoint, forward and retry effects of `mesos-updates`.

use std::collections::{HashMap, HashSet, VecDeque};
use std::path::PathBuf;
use std::time::Duration;

use libprocess::{Context, Node, Pid, Process};
use mesos_api::internal::StatusUpdate;
use mesos_api::v1::FrameworkId;
use mesos_updates::{Effect, Input, Manager, Stream, TaskKey, Uuid, record};
use stout::error::chain;
use tracing::{debug, error, warn};

use crate::disk::append_record;
use crate::process::AgentProcess;

/// The delay before retrying a failed record write.
const WRITE_RETRY_WAIT: Duration = Duration::from_secs(1);

/// An event from the status update manager to the agent.
#[derive(Debug)]
pub(crate) enum UpdateEvent {
    /// The update was accepted, and checkpointed if required.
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
    pub(crate) fn start(node: &Node, recovered: Vec<(TaskKey, Stream, PathBuf)>) -> Self {
        let mut process = UpdatesProcess::default();
        for (key, stream, file) in recovered {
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
            updates.files.retain(|key, _| key.framework != id.value);
            updates.step(cx, Input::RemoveFramework(id));
        });
    }

    /// Stops the actor.
    pub(crate) fn terminate(&self) {
        self.pid.terminate();
    }
}

#[derive(Default)]
struct UpdatesProcess {
    manager: Manager,
    agent: Option<Pid<AgentProcess>>,
    /// The checkpoint file of each stream.
    files: HashMap<TaskKey, PathBuf>,
    /// The queued effects of each stream, which are executed in order.
    queues: HashMap<TaskKey, VecDeque<Effect>>,
    /// Streams with a record write in flight.
    writing: HashSet<TaskKey>,
}

impl Process for UpdatesProcess {
    const ID_PREFIX: &'static str = "task-status-update-manager";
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
                Effect::Checkpoint { key, record } => self.write(cx, key, record::encode(&*record)),
                Effect::Accepted { key, uuid } => self.notify_agent(UpdateEvent::Accepted(key, uuid)),
                Effect::Forward { update, .. } => self.notify_agent(UpdateEvent::Forward(update)),
                Effect::RetryAfter { key, retry } => {
                    cx.delay(retry.wait, move |updates, cx| {
                        updates.step(cx, Input::RetryDue { key, retry });
                    });
                }
                Effect::Acknowledged { key, finished, .. } => {
                    if finished {
                        self.files.remove(&key);
                    }
                    self.notify_agent(UpdateEvent::Acknowledged(key, finished));
                }
            }
        }
    }

    fn write(&mut self, cx: &mut Context<Self>, key: TaskKey, bytes: Vec<u8>) {
        let Some(path) = self.files.get(&key).cloned() else {
            // The framework was removed while the record was queued, so it will never be read.
            debug!(%key, "dropping a record for a closed stream");
            return;
        };
        self.writing.insert(key.clone());
        let work = move || {
            let written = append_record(&path, &bytes);
            (bytes, written)
        };
        cx.run_blocking(work, move |updates, cx, (bytes, written)| match written {
            Ok(()) => {
                updates.writing.remove(&key);
                updates.drain(cx, &key);
            }
            Err(error) => {
                // The stream is blocked until the record is written.
                error!(%key, reason = %chain(&error), "failed to checkpoint a status update; retrying");
                cx.delay(WRITE_RETRY_WAIT, move |updates, cx| {
                    updates.writing.remove(&key);
                    updates.write(cx, key.clone(), bytes);
                    updates.drain(cx, &key);
                });
            }
        });
    }

    fn notify_agent(&self, event: UpdateEvent) {
        if let Some(agent) = &self.agent {
            agent.tell(move |agent, cx| agent.update_event(cx, event));
        }
    }
}
