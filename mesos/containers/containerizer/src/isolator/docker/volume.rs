//! `docker/volume`: volumes that a plugin of Docker mounts on the machine.
//!
//! Each container asks for itself; it is for the plugin to count who uses a volume. No volume is ever removed.

use std::collections::BTreeMap;
use std::path::PathBuf;

use mesos_api::v1::volume::source::{DockerVolume, Type};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::driver::Driver;
use crate::id::Id;
use crate::isolation::IsolationOptions;
use crate::isolator::debts::{Debts, Payer};
use crate::isolator::volumes::{bind, volumes};
use crate::isolator::{Isolator, Launch, Problem, Subject};
use crate::launch_info::{LaunchInfo, Within};
use crate::runtime::{ContainerDir, RuntimeDir};

struct Volumes(Debts<Plugins>);

/// The directories in which plugins are looked for.
struct Plugins(String);

/// A volume that a plugin may have mounted for a container.
#[derive(Serialize, Deserialize)]
struct Mounted {
    driver: String,
    name: String,
    /// Tells this use of the volume from all others.
    user: String,
}

impl Mounted {
    fn request(&self) -> Value {
        json!({ "Name": self.name, "ID": self.user })
    }
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    if !options.uses("filesystem/linux") {
        return Err("it needs filesystem/linux: add that to --isolation".into());
    }
    let plugins = Plugins(options.docker_volume_plugins_dir.clone());
    Ok(Box::new(Volumes(Debts::new(options, "docker_volume", plugins))))
}

/// Names end up in paths, here and in plugins.
fn checked(field: &str, name: &str) -> Result<String, String> {
    let is_plain =
        name.starts_with(|first: char| first.is_ascii_alphanumeric()) && !name.contains(['/', '\0']);
    is_plain
        .then(|| name.to_owned())
        .ok_or_else(|| format!("'{field}' must begin with a letter or digit, and have no slash"))
}

/// Options count only for a volume that is new.
fn create_if_missing(driver: &Driver, volume: &DockerVolume) -> Result<(), Problem> {
    let is_there = || driver.call("VolumeDriver.Get", &json!({ "Name": volume.name })).map(|got| got.is_ok());
    if is_there()? {
        return Ok(());
    }
    let options = volume.driver_options.iter().flat_map(|options| &options.parameter);
    let options: BTreeMap<_, _> = options.map(|option| (&option.key, &option.value)).collect();
    match driver.call("VolumeDriver.Create", &json!({ "Name": volume.name, "Opts": options }))? {
        // Another container may have been quicker.
        Err(refusal) if !is_there()? => Err(refusal.into()),
        _ => Ok(()),
    }
}

impl Volumes {
    /// Returns where the volume is on the machine.
    fn mount(
        &self,
        subject: &Subject,
        volume: &DockerVolume,
        owed: &mut Vec<Mounted>,
    ) -> Result<PathBuf, Problem> {
        let mounted = Mounted {
            driver: checked("driver", volume.driver())?,
            name: checked("name", &volume.name)?,
            user: format!("mesos-{}-{}", subject.id, owed.len()),
        };
        let (driver, request) = (Driver::find(&self.0.payer.0, &mounted.driver)?, mounted.request());
        driver.call("Plugin.Activate", &json!({}))??;
        create_if_missing(&driver, volume)?;
        if owed.is_empty() {
            self.0.open(subject)?;
        }
        owed.push(mounted);
        self.0.note(&subject.id, owed)?;
        let answer = driver.call("VolumeDriver.Mount", &request)?;
        if answer.is_err() {
            // To unmount it all the same could take it from another container.
            owed.pop();
            self.0.note(&subject.id, owed)?;
        }
        let path = answer?["Mountpoint"].as_str().map(PathBuf::from);
        Ok(path
            .filter(|path| path.is_absolute() && path.exists())
            .ok_or("its driver tells no path of this machine")?)
    }
}

impl Payer for Plugins {
    type Debt = Mounted;

    fn pay(&self, id: &Id, _: &ContainerDir, mounted: &Mounted) -> Result<(), Problem> {
        let answer =
            Driver::find(&self.0, &mounted.driver)?.call("VolumeDriver.Unmount", &mounted.request())?;
        // Plugins refuse what they have forgotten, for ever, and some count each call: it is not asked again.
        if let Err(refusal) = answer {
            tracing::warn!(container = %id, volume = mounted.name, refusal, "a volume may still be mounted");
        }
        Ok(())
    }
}

impl Isolator for Volumes {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem> {
        let mut owed = Vec::new();
        for (index, volume) in volumes(launch) {
            let source = volume.source.as_ref().filter(|source| source.r#type() == Type::DockerVolume);
            let Some(source) = source.and_then(|source| source.docker_volume.as_ref()) else { continue };
            let path = self.mount(launch.subject, source, &mut owed);
            let path = path.map_err(|problem| format!("volume '{}': {problem}", volume.container_path))?;
            bind(launch, info, volume, Within::at(path))?;
            info.volumes.insert(index);
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), Problem> {
        self.0.close(subject)
    }

    fn tidy(&self, runtime: &RuntimeDir) -> Result<(), Problem> {
        self.0.pay_due(runtime)
    }
}
