//! `volume/csi`: pre-provisioned volumes that a CSI plugin publishes on the host.
//!
//! Each container publishes and releases a volume separately, and reference counting is left to the volume
//! manager. Secrets are passed to the manager and never checkpointed.

mod requests;

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::path::PathBuf;

use libprocess::Future;
use mesos_containerizer_api::Id;
use requests::{Request, requests};
use serde::{Deserialize, Serialize};

use super::{bind, place};
use crate::ContainerError;
use crate::devices::{self, Device};
use crate::isolation::IsolationOptions;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::module::wait;
use crate::isolator::pending_cleanups::{PendingCleanups, Releaser};
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::{LaunchInfo, RootedPath};
use crate::runtime::{ContainerDir, RuntimeDir};
use crate::{CsiVolumesHandle, sandbox, volumes};

struct Csi {
    cleanups: PendingCleanups<CsiVolumesHandle>,
    /// The volumes that are published for each container.
    used: ContainerMap<BTreeSet<VolumeKey>>,
}

/// Identifies a volume on this host.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(in crate::isolator) struct VolumeKey {
    plugin: String,
    volume_id: String,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    let manager =
        options.csi_volumes.clone().ok_or("no CSI plugins are configured: set --csi_plugin_config_dir")?;
    let cleanups = PendingCleanups::new(options, "csi_volume", manager);
    Ok(Box::new(Csi { cleanups, used: ContainerMap::default() }))
}

impl Releaser for CsiVolumesHandle {
    type Resource = VolumeKey;

    fn release(&self, id: &Id, _: &ContainerDir, key: &VolumeKey) -> Result<(), BoxError> {
        let VolumeKey { plugin, volume_id } = key;
        let released = wait(self.0.release(&id.to_string(), plugin, volume_id))?;
        let released = released.unwrap_or_else(|error| Err(error.to_string()));
        Ok(released.map_err(|problem| {
            format!("failed to release volume '{volume_id}' of plugin '{plugin}': {problem}")
        })?)
    }
}

impl Csi {
    /// Publishes all volumes concurrently and returns their host paths. Stops at the first failure, or when
    /// the container is destroyed.
    fn publish(&self, launch: &Launch<'_>, requests: &[Request<'_>]) -> Result<Vec<PathBuf>, BoxError> {
        let id = &launch.subject.id;
        let keys: Vec<_> = requests.iter().map(|request| request.key.clone()).collect();
        self.cleanups.open(launch.subject)?;
        self.cleanups.checkpoint(id, &keys)?;
        let publish = |request: &Request<'_>| {
            let VolumeKey { plugin, volume_id } = &request.key;
            let failed = format!("failed to publish volume '{volume_id}' of plugin '{plugin}'");
            let published =
                self.cleanups.releaser.0.publish(&id.to_string(), request.volume, request.is_read_only());
            published.recover(|error| Future::ready(Err(error.to_string()))).and_then(move |path| {
                path.map_or_else(|problem| Future::failed(format!("{failed}: {problem}")), Future::ready)
            })
        };
        let mut published = libprocess::collect(requests.iter().map(publish));
        let destroyed = launch.destroyed();
        let paths = wait(async move {
            let paths = tokio::select! {
                paths = &mut published => Some(paths),
                () = destroyed => None,
            };
            published.discard();
            paths
        });
        Ok(paths?.ok_or("the container was destroyed while its volumes were being published")??)
    }

    /// Records that a container uses these volumes, and returns those that other containers use too.
    fn register(&self, id: &Id, requests: &[Request<'_>]) -> BTreeSet<VolumeKey> {
        let own: BTreeSet<_> = requests.iter().map(|request| request.key.clone()).collect();
        let mut shared = BTreeSet::new();
        let Ok(_) = self.used.insert_with(id, |all| {
            let others = all.iter().filter(|(other, _)| *other != id);
            shared.extend(others.flat_map(|(_, keys)| keys.intersection(&own)).cloned());
            Ok::<_, Infallible>(own)
        });
        shared
    }
}

impl Isolator for Csi {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        let mut recovered = Ok(());
        for Subject { id, .. } in subjects {
            let keys = self.cleanups.resources(id);
            recovered =
                recovered.and(keys.map(|keys| drop(self.used.insert(id, keys.into_iter().collect()))));
        }
        recovered
    }

    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let (subject, requests) = (launch.subject, requests(launch)?);
        if requests.is_empty() {
            return Ok(());
        }
        // Reject invalid mount points before anything is published.
        for (_, mount) in requests.iter().flat_map(|request| &request.mounts) {
            place(launch, info, mount.container_path.as_ref())?;
        }
        let paths = self.publish(launch, &requests)?;
        let shared = self.register(&subject.id, &requests);
        let owner = sandbox::owner(subject.record.user.as_deref())?.filter(|(user, _)| !user.is_root());
        let (mut mounts, mut devices) = (Vec::new(), Vec::new());
        for (request, path) in requests.iter().zip(&paths) {
            request.check_published(path)?;
            if request.is_block {
                devices.extend(Device::at(path, request.is_read_only()));
            } else if let Some((user, group)) = owner
                && !request.is_read_only()
                && !shared.contains(&request.key)
            {
                volumes::change_owner(path, (user.as_raw(), group.as_raw()))
                    .map_err(ContainerError::file("change the owner of", path))?;
            }
            mounts.extend(request.mounts.iter().map(|&(index, mount)| (index, mount, path)));
        }
        // Keep the container's order, because one mount point can be inside another volume.
        mounts.sort_by_key(|(index, ..)| *index);
        for (index, mount, path) in mounts {
            bind(launch, info, mount, RootedPath::at(path))?;
            info.volumes.insert(index);
        }
        Ok(devices::checkpoint_published(subject, &devices)?)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.used.remove(&subject.id);
        self.cleanups.close(subject)
    }

    fn retry_cleanup(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        self.cleanups.release_due(runtime)
    }
}
