//! The volumes among a container's resources, and the users of each volume.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::storage_volume::User;
use mesos_api::v1::resource::disk_info::source::Type;
use mesos_api::v1::{Resource, TaskId};
use mesos_containerizer_api::Volume;
use mesos_workload::{Framework, Layout, Workload};

/// The paths of the storage providers' volumes, by provider ID.
pub(crate) type StorageLayouts = BTreeMap<String, mesos_csi::Layout>;

/// Returns the persistent volumes in `resources` that have a directory on this agent.
pub(crate) fn volumes(layout: &Layout, resources: &[Resource]) -> BTreeSet<Volume> {
    let found = resources.iter().filter_map(|proto| {
        let path = &proto.disk.as_ref()?.volume.as_ref()?.container_path;
        let resource = mesos_resources::Resource::from_proto(proto.clone()).ok()?;
        Some(Volume { path: path.into(), directory: layout.volume(&resource)? })
    });
    found.collect()
}

/// Returns the devices of the BLOCK disks in `resources`. Only a storage provider's have a known path.
pub(crate) fn devices<'a>(
    layouts: &'a StorageLayouts,
    resources: &'a [Resource],
) -> impl Iterator<Item = Volume> {
    resources.iter().filter_map(|resource| {
        let source =
            resource.disk.as_ref()?.source.as_ref().filter(|source| source.r#type() == Type::Block)?;
        let directory = layouts.get(&resource.provider_id.as_ref()?.value)?.target(source.id.as_ref()?);
        Some(Volume { path: resource.sandbox_volume()?.container_path.into(), directory })
    })
}

/// Returns each use of a volume by a task or executor, including those that are about to start.
pub(crate) fn uses(workload: &Workload) -> Vec<(mesos_resources::Resource, &Framework, User)> {
    let mut uses = Vec::new();
    for framework in workload.frameworks().values() {
        let mut add = |resources: &[Resource], task_id: Option<&TaskId>, executor_id: Option<_>| {
            let user = User {
                framework_id: Some(framework.id()),
                task_id: task_id.cloned(),
                executor_id,
                container_id: None,
            };
            let disks = resources.iter().filter(|resource| resource.disk.is_some());
            let disks = disks.filter_map(|disk| mesos_resources::Resource::from_proto(disk.clone()).ok());
            uses.extend(disks.map(|disk| (disk, &**framework, user.clone())));
        };
        for launch in framework.launches.iter().filter(|launch| !launch.tasks.is_empty()) {
            add(&launch.executor.resources, None, Some(launch.executor.executor_id.clone()));
            launch.tasks.iter().for_each(|task| add(&task.resources, Some(&task.task_id), None));
        }
        for executor in framework.executors.values() {
            add(&executor.info.resources, None, Some(executor.info.executor_id.clone()));
            executor.queued.iter().for_each(|task| add(&task.resources, Some(&task.task_id), None));
            executor.launched.values().for_each(|task| add(&task.resources, Some(&task.task_id), None));
        }
    }
    uses
}

/// Returns the tasks and executors that use a CSI volume, for error messages.
pub(crate) fn describe_users(workload: &Workload, volume_id: &str) -> Vec<String> {
    let uses = uses(workload)
        .into_iter()
        .filter(|(disk, ..)| mesos_storage::disks::volume_id(disk) == Some(volume_id));
    let describe = |(_, framework, user): (_, &Framework, User)| match user.task_id {
        Some(task) => format!("task '{task}' of framework {}", framework.id()),
        None => {
            format!("executor '{}' of framework {}", user.executor_id.unwrap_or_default(), framework.id())
        }
    };
    uses.map(describe).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn volumes_are_found_among_the_resources() {
        let parse = |text: &str| mesos_api::json::from_slice::<Resource>(text.as_bytes()).unwrap();
        let disk = r#"{"name":"disk","type":"SCALAR","scalar":{"value":8},
            "reservations":[{"type":"DYNAMIC","role":"a/b"}],
            "disk":{"persistence":{"id":"v"},"volume":{"container_path":"data","mode":"RW"}}}"#;
        let cpus = r#"{"name":"cpus","type":"SCALAR","scalar":{"value":1}}"#;
        let layout = Layout::new("/work");
        let volume = Volume { path: "data".into(), directory: "/work/volumes/roles/a b/v".into() };
        assert_eq!(volumes(&layout, &[parse(cpus), parse(disk)]), [volume].into());
        assert_eq!(volumes(&layout, &[parse(cpus)]), BTreeSet::new());
    }
}
