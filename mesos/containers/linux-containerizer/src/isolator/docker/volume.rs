//! `docker/volume`: volumes that a Docker volume plugin mounts on the host.
//!
//! Each container mounts a volume separately, and reference counting is left to the plugin. Volumes are never
//! removed.

use std::collections::BTreeMap;
use std::path::PathBuf;

use mesos_api::v1::volume::source::{DockerVolume, Type};
use mesos_containerizer_api::Id;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::driver::Driver;
use crate::ContainerError;
use crate::isolation::IsolationOptions;
use crate::isolator::InputError;
use crate::isolator::pending_cleanups::{PendingCleanups, Releaser};
use crate::isolator::volumes::{bind, volumes};
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::{LaunchInfo, RootedPath};
use crate::runtime::{ContainerDir, RuntimeDir};
use crate::sandbox;
use crate::volumes::change_owner;

struct Volumes {
    cleanups: PendingCleanups<Plugins>,
    changes_owner: bool,
}

/// The plugin search path.
struct Plugins(String);

/// A volume that a plugin may have mounted for a container.
#[derive(Serialize, Deserialize)]
struct Mounted {
    driver: String,
    name: String,
    /// A unique ID for this use of the volume.
    user: String,
}

impl Mounted {
    fn request(&self) -> Value {
        json!({ "Name": self.name, "ID": self.user })
    }
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("filesystem/linux")?;
    let plugins = Plugins(options.docker_volume_plugins_dir.clone());
    Ok(Box::new(Volumes {
        cleanups: PendingCleanups::new(options, "docker_volume", plugins),
        changes_owner: options.docker_volume_chown,
    }))
}

/// Validates a name, which is used in paths both here and in plugins.
fn checked(field: &str, name: &str) -> Result<String, String> {
    let is_plain =
        name.starts_with(|first: char| first.is_ascii_alphanumeric()) && !name.contains(['/', '\0']);
    is_plain
        .then(|| name.to_owned())
        .ok_or_else(|| format!("'{field}' must start with a letter or digit and must not contain a slash"))
}

/// Creates the volume if it does not exist. Driver options only apply to a new volume.
fn create_if_missing(driver: &Driver, volume: &DockerVolume) -> Result<(), BoxError> {
    let exists = || driver.call("VolumeDriver.Get", &json!({ "Name": volume.name })).map(|got| got.is_ok());
    if exists()? {
        return Ok(());
    }
    let options = volume.driver_options.iter().flat_map(|options| &options.parameter);
    let options: BTreeMap<_, _> = options.map(|option| (&option.key, &option.value)).collect();
    match driver.call("VolumeDriver.Create", &json!({ "Name": volume.name, "Opts": options }))? {
        // Another container may have created it concurrently.
        Err(refusal) if !exists()? => Err(refusal.into()),
        _ => Ok(()),
    }
}

impl Volumes {
    /// Mounts the volume and returns its host path.
    fn mount(
        &self,
        subject: &Subject,
        volume: &DockerVolume,
        acquired: &mut Vec<Mounted>,
    ) -> Result<PathBuf, BoxError> {
        let mounted = Mounted {
            driver: checked("driver", volume.driver())?,
            name: checked("name", &volume.name)?,
            user: format!("mesos-{}-{}", subject.id, acquired.len()),
        };
        let (driver, request) =
            (Driver::find(&self.cleanups.releaser.0, &mounted.driver)?, mounted.request());
        driver.call("Plugin.Activate", &json!({}))??;
        create_if_missing(&driver, volume)?;
        if acquired.is_empty() {
            self.cleanups.open(subject)?;
        }
        acquired.push(mounted);
        self.cleanups.checkpoint(&subject.id, acquired)?;
        let response = driver.call("VolumeDriver.Mount", &request)?;
        if response.is_err() {
            // Unmounting after a rejected mount could take the volume away from another container.
            acquired.pop();
            self.cleanups.checkpoint(&subject.id, acquired)?;
        }
        let path = response?["Mountpoint"].as_str().map(PathBuf::from);
        Ok(path
            .filter(|path| path.is_absolute() && path.exists())
            .ok_or("the driver did not return a mount point that exists on this host")?)
    }
}

impl Releaser for Plugins {
    type Resource = Mounted;

    fn release(&self, id: &Id, _: &ContainerDir, mounted: &Mounted) -> Result<(), BoxError> {
        let response =
            Driver::find(&self.0, &mounted.driver)?.call("VolumeDriver.Unmount", &mounted.request())?;
        // Do not retry: plugins permanently reject mounts that they have forgotten, and some count every
        // call.
        if let Err(refusal) = response {
            tracing::warn!(
                container = %id, volume = mounted.name, refusal,
                "driver rejected the unmount; the volume may still be mounted"
            );
        }
        Ok(())
    }
}

impl Isolator for Volumes {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let mut acquired = Vec::new();
        for (index, volume) in volumes(launch) {
            let source = volume.source.as_ref().filter(|source| source.r#type() == Type::DockerVolume);
            let Some(source) = source.and_then(|source| source.docker_volume.as_ref()) else { continue };
            let path = self.mount(launch.subject, source, &mut acquired);
            let path = path.map_err(|error| InputError::volume(volume, error))?;
            if self.changes_owner
                && let Some((user, group)) = sandbox::owner(launch.subject.record.user.as_deref())?
            {
                change_owner(&path, (user.as_raw(), group.as_raw()))
                    .map_err(ContainerError::file("change the owner of", &path))?;
            }
            bind(launch, info, volume, RootedPath::at(path))?;
            info.volumes.insert(index);
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.cleanups.close(subject)
    }

    fn retry_cleanup(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        self.cleanups.release_due(runtime)
    }
}
