//! Checkpoints the UUID of each DESTROY operation before the agent acts on it.
//!
//! A new master repeats a DESTROY from its registry only if this UUID shows that the agent has not received it. A
//! checkpoint that is behind would erase the volume that was created in the old one's place.

use libprocess::{Context, Node};
use mesos_api::v1::offer::operation::Type;
use mesos_workload::registration::QUEUED_MESSAGES_MAX;
use mesos_workload::{File, Input, Layout};
use rand::RngExt;
use tracing::warn;

use crate::disk;
use crate::process::AgentProcess;

const UUID_BYTES: usize = 16;

#[derive(Debug, Default)]
pub(crate) struct LatestDestroy {
    /// `None` if there is no checkpoint.
    pub(crate) uuid: Option<Vec<u8>>,
    /// The master's messages that wait for the checkpoint, in order.
    held: Vec<Input>,
    /// If a write is in progress: how many of those it covers.
    covered: Option<usize>,
}

impl LatestDestroy {
    pub(crate) async fn read(node: &Node, layout: &Layout) -> Self {
        let path = layout.latest_destroy();
        let stored = node.run_blocking(move || std::fs::read(path).ok()).await.ok().flatten();
        Self { uuid: stored.filter(|uuid| uuid.len() == UUID_BYTES), ..Self::default() }
    }

    /// Drops the messages of an earlier registration, as a broken connection would.
    pub(crate) fn drop_held(&mut self) {
        self.held.clear();
        self.covered = self.covered.map(|_| 0);
    }
}

fn destroy_uuid(input: &Input) -> Option<&Vec<u8>> {
    match input {
        Input::ApplyOperation(message) if message.operation_info.r#type() == Type::Destroy => {
            Some(&message.operation_uuid.value)
        }
        _ => None,
    }
}

impl AgentProcess {
    /// Gives an agent without a checkpoint a UUID that no operation has.
    pub(crate) fn ensure_latest_destroy(&mut self, cx: &mut Context<Self>) {
        if self.latest_destroy.uuid.is_none() {
            let uuid: [u8; UUID_BYTES] = self.rng.random();
            self.write_latest_destroy(cx, uuid.to_vec());
        }
    }

    /// Applies a message of the master, once each DESTROY up to it is checkpointed. The kill of a known task does
    /// not wait, because the disk may have stalled.
    pub(crate) fn step_in_order(&mut self, cx: &mut Context<Self>, input: Input) {
        if let Input::KillTask { framework, task, .. } = &input
            && self.workload.framework(framework).is_some_and(|known| known.has_task(&task.value))
        {
            return self.step(cx, input);
        }
        if self.latest_destroy.held.len() >= QUEUED_MESSAGES_MAX {
            warn!("too many messages wait for a checkpoint; reregistering");
            return self.reregister(cx);
        }
        self.latest_destroy.held.push(input);
        self.release_held(cx);
    }

    fn release_held(&mut self, cx: &mut Context<Self>) {
        if self.latest_destroy.covered.is_some() {
            return;
        }
        if let Some(uuid) = self.latest_destroy.held.iter().rev().find_map(destroy_uuid).cloned() {
            return self.write_latest_destroy(cx, uuid);
        }
        for input in std::mem::take(&mut self.latest_destroy.held) {
            self.step(cx, input);
        }
    }

    fn write_latest_destroy(&mut self, cx: &mut Context<Self>, uuid: Vec<u8>) {
        let path = self.workload.layout().latest_destroy();
        let file = File { path: path.clone(), content: uuid.clone() };
        self.latest_destroy.uuid = Some(uuid);
        self.latest_destroy.covered = Some(self.latest_destroy.held.len());
        let write = move || {
            if let Err(reason) = disk::write_files(&[file]) {
                // A DESTROY must work on a full disk, and without a checkpoint none is repeated.
                warn!(%reason, "failed to checkpoint the latest DESTROY operation");
                let _ = std::fs::remove_file(path);
            }
        };
        cx.run_blocking(write, |agent, cx, ()| {
            let covered = agent.latest_destroy.covered.take().unwrap_or(0);
            for input in agent.latest_destroy.held.drain(..covered).collect::<Vec<_>>() {
                agent.step(cx, input);
            }
            agent.release_held(cx);
        });
    }
}
