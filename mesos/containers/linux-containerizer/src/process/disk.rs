//! Measures the disk usage of containers on request. The agent decides what follows from it.

use std::collections::BTreeSet;
use std::path::PathBuf;

use libprocess::{Context, Future, Promise};
use mesos_api::footprint::{DiskUsage, Footprint, VolumeUsage, bytes_of, is_for_sandbox};
use mesos_api::v1;
use mesos_containerizer_api::Id;

use super::{Container, ContainerizerProcess, State};
use crate::footprint::{count, count_volume};
use crate::isolator::disk::quotas;
use crate::runtime::Record;

/// The measurements of a root container.
#[derive(Default)]
pub(super) struct Measurements {
    pub(super) latest: Option<DiskUsage>,
    /// The requests that share the one in progress. A hung disk thus holds only one thread.
    waiting: Vec<Promise<Option<DiskUsage>>>,
}

impl Drop for Measurements {
    fn drop(&mut self) {
        self.waiting.drain(..).for_each(|promise| promise.set(None));
    }
}

impl ContainerizerProcess {
    pub(crate) fn measure_disk(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
    ) -> Future<Option<DiskUsage>> {
        let Some(id) = Id::new(id).ok().filter(Id::is_root) else { return Future::ready(None) };
        let found = self.containers.get_mut(&id).filter(|it| !matches!(it.state, State::Launching(_)));
        let Some(container) = found else { return Future::ready(None) };
        let (promise, measured) = Promise::pair();
        container.disk.waiting.push(promise);
        if container.disk.waiting.len() > 1 {
            return measured;
        }
        let record = container.record.clone();
        let live = id.subtree(&self.containers).map(|(id, _)| id.clone());
        let members: Vec<Id> = live.chain(id.subtree(&self.terminated).map(|(id, _)| id.clone())).collect();
        let layers = members.iter().map(|member| match &self.options.provisioner {
            Some(provisioner) => provisioner.written_layers(&member.to_wire()),
            None => Future::ready(Vec::new()),
        });
        let (node, root) = (cx.node().clone(), id.clone());
        let usage = libprocess::collect(layers.collect::<Vec<_>>()).and_then(move |layers| {
            let members: Vec<_> = members.into_iter().zip(layers).collect();
            node.run_blocking(move || measure(&root, &record, &members))
        });
        cx.spawn(usage, move |p, _cx, usage| {
            let Some(Container { disk, .. }) = p.containers.get_mut(&id) else { return };
            disk.latest = usage.ok();
            disk.waiting.drain(..).for_each(|promise| promise.set(disk.latest.clone()));
        });
        measured
    }
}

/// Blocks. `members` has each container of the tree with the layers that it writes to.
fn measure(root: &Id, record: &Record, members: &[(Id, Vec<PathBuf>)]) -> DiskUsage {
    let nothing = BTreeSet::new();
    let layers_of = |is_counted: &dyn Fn(&Id) -> bool| -> Footprint {
        let layers = members.iter().filter(|(id, _)| is_counted(id)).flat_map(|(_, layers)| layers);
        layers.map(|layer| count(layer, &nothing)).sum()
    };
    let (mut nested, mut sandboxes) = (Vec::new(), BTreeSet::new());
    for (child, _) in members {
        let [_, name] = child.names() else { continue };
        let sandbox = record.directory.join("containers").join(name);
        // The parent's user can replace these directories with links.
        let is_directory = !sandbox.is_symlink() && !record.directory.join("containers").is_symlink();
        let files = if is_directory { count(&sandbox, &nothing) } else { Footprint::default() };
        let layers = layers_of(&|id| id == child || id.is_within(child));
        nested.push((child.to_wire(), [files, layers].into_iter().sum()));
        sandboxes.insert(sandbox);
    }
    let volumes = quotas(record).into_iter().filter(|quota| !quota.is_sandbox).filter_map(|quota| {
        // Each task that uses a shared volume brings a copy of its resource.
        let resource = quota.resources.into_iter().next()?;
        let used = count_volume(&quota.directory, bytes_of([&resource]));
        Some(VolumeUsage { resource, directory: quota.directory, used })
    });
    DiskUsage {
        is_inherited: !record.has_enforced_size,
        resources: record.resources.iter().filter(|it| is_for_sandbox(it)).cloned().collect(),
        own: [count(&record.directory, &sandboxes), layers_of(&|id| id == root)].into_iter().sum(),
        nested,
        volumes: volumes.collect(),
    }
}

/// Adds the sizes of a root container and its latest measurement to its statistics.
pub(super) fn report(record: &Record, latest: Option<&DiskUsage>, statistics: &mut v1::ResourceStatistics) {
    statistics.disk_used_bytes = latest.map(|usage| usage.sandboxes().bytes);
    for quota in quotas(record) {
        let volume = latest.and_then(|usage| usage.volumes.iter().find(|it| it.directory == quota.directory));
        let used = if quota.is_sandbox { statistics.disk_used_bytes } else { volume.map(|it| it.used.bytes) };
        quota.report(used, statistics);
    }
}
