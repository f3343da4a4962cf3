//! Stores which volumes are from before sizes were enforced.

use libprocess::{Context, Node};
use mesos_api::footprint::DiskUsage;
use mesos_workload::sizes::InheritedVolumes;
use mesos_workload::{File, Layout};
use tracing::warn;

use crate::disk::write_files;
use crate::process::AgentProcess;

pub(super) struct Inheritance {
    pub(super) volumes: InheritedVolumes,
    file: Stored,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stored {
    Current,
    Writing,
    /// The last write has failed.
    Behind,
}

impl Inheritance {
    /// Without a readable file, the volumes that exist now are inherited.
    pub(super) async fn read(node: &Node, layout: &Layout) -> Self {
        let path = layout.inherited_volumes();
        let read = move || serde_json::from_slice(&std::fs::read(path).ok()?).ok();
        let volumes = InheritedVolumes(node.run_blocking(read).await.ok().flatten().unwrap_or_default());
        Self { volumes, file: Stored::Current }
    }
}

impl AgentProcess {
    /// Inherits the volumes of new providers. Must be called before an operation can add to them.
    pub(crate) fn inherit_volumes(&mut self, cx: &mut Context<Self>) {
        if self.disks.inheritance.volumes.add_new_sources(&self.workload) {
            self.store_inheritance(cx);
        }
    }

    /// Inherits the volumes of a container that an earlier release has started.
    pub(super) fn inherit_volumes_of(&mut self, cx: &mut Context<Self>, usage: &DiskUsage) {
        for volume in usage.volumes.iter().filter(|_| usage.is_inherited) {
            if self.disks.inheritance.volumes.adopt(&self.workload, &volume.resource) {
                self.store_inheritance(cx);
            }
        }
    }

    pub(super) fn review_inheritance(&mut self, cx: &mut Context<Self>) {
        let Inheritance { volumes, file } = &mut self.disks.inheritance;
        if volumes.forget_changed(&self.workload) || *file == Stored::Behind {
            self.store_inheritance(cx);
        }
    }

    fn store_inheritance(&mut self, cx: &mut Context<Self>) {
        let before = std::mem::replace(&mut self.disks.inheritance.file, Stored::Writing);
        if before == Stored::Writing {
            return;
        }
        let (path, volumes) =
            (self.workload.layout().inherited_volumes(), self.disks.inheritance.volumes.clone());
        let write = move || {
            let content = serde_json::to_vec(&volumes.0)?;
            write_files(&[File { path, content }]).map(|()| volumes)
        };
        cx.run_blocking(write, move |agent, cx, written| match written {
            Ok(volumes) => {
                agent.disks.inheritance.file = Stored::Current;
                if volumes != agent.disks.inheritance.volumes {
                    agent.store_inheritance(cx);
                }
            }
            Err(error) => {
                agent.disks.inheritance.file = Stored::Behind;
                if before != Stored::Behind {
                    warn!(%error, "failed to record the volumes whose sizes are not enforced; will retry");
                }
            }
        });
    }
}
