//! `cgroups/devices`: controls which devices a container may access.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use mesos_api::v1::DeviceAccess;
use mesos_linux::cgroups::DeviceKind::{Block, Character};
use mesos_linux::cgroups::{Cgroup, DeviceRule, Version};

use super::Controller;
use crate::devices::{self, Device};
use crate::isolation::IsolationOptions;
use crate::isolator::InputError;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;

/// The file in a root container's runtime directory that lists the rules added to its cgroup.
const GRANTS: &str = "device_grants";

/// The devices that every container may access.
const DEFAULT_RULES: [DeviceRule; 14] = [
    // Device nodes can be created, which does not grant access to them.
    DeviceRule { read: false, write: false, ..DeviceRule::new(Character, None, None) },
    DeviceRule { read: false, write: false, ..DeviceRule::new(Block, None, None) },
    DeviceRule::new(Character, Some(5), Some(1)),    // console
    DeviceRule::new(Character, Some(4), Some(0)),    // tty0
    DeviceRule::new(Character, Some(4), Some(1)),    // tty1
    DeviceRule::new(Character, Some(136), None),     // pts/*
    DeviceRule::new(Character, Some(5), Some(2)),    // ptmx
    DeviceRule::new(Character, Some(10), Some(200)), // net/tun
    DeviceRule::new(Character, Some(1), Some(3)),    // null
    DeviceRule::new(Character, Some(1), Some(5)),    // zero
    DeviceRule::new(Character, Some(1), Some(7)),    // full
    DeviceRule::new(Character, Some(5), Some(0)),    // tty
    DeviceRule::new(Character, Some(1), Some(9)),    // urandom
    DeviceRule::new(Character, Some(1), Some(8)),    // random
];

pub(crate) struct Devices {
    devices: Controller,
    allowed: Vec<DeviceRule>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let isolator = Devices::new(options)?;
    let Controller { hierarchy, root, .. } = &isolator.devices;
    if hierarchy.version == Version::V2 {
        // No file indicates whether the kernel accepts BPF programs, so probe for it. The name cannot collide
        // with a container, because IDs contain no periods.
        let probe = Cgroup::new(hierarchy, root.join(format!("probe.{}", std::process::id())));
        let tried = probe.create().and_then(|()| probe.allow_only(&isolator.allowed));
        probe.destroy(super::REMOVE_TIMEOUT)?;
        tried.map_err(|error| {
            format!("{error}: CAP_SYS_ADMIN and a kernel with CONFIG_CGROUP_BPF are required")
        })?;
    }
    Ok(Box::new(isolator))
}

impl Devices {
    pub(crate) fn new(options: &IsolationOptions) -> Result<Self, BoxError> {
        let more = options.allowed_devices.iter().flat_map(|list| &list.allowed_devices);
        let allowed = DEFAULT_RULES.into_iter().map(Ok).chain(more.map(entry)).collect::<Result<_, _>>()?;
        Ok(Self { devices: Controller::new(options, "devices", None)?, allowed })
    }

    /// Replaces the rules that `holder` adds to a container's cgroup. A root container and its nested
    /// containers share one cgroup, so the rules of all holders are checkpointed together.
    pub(crate) fn grant(
        &self,
        subject: &Subject,
        holder: &str,
        rules: Vec<DeviceRule>,
    ) -> Result<(), BoxError> {
        static LOCK: Mutex<()> = Mutex::new(());
        let cgroup = self.devices.cgroup(subject);
        if rules.is_empty() && !(subject.root.file(GRANTS).exists() && cgroup.path().exists()) {
            return Ok(());
        }
        let _lock = LOCK.lock().unwrap_or_else(PoisonError::into_inner);
        let mut grants: BTreeMap<String, Vec<DeviceRule>> =
            subject.root.read_json(GRANTS)?.unwrap_or_default();
        grants.insert(holder.to_owned(), rules);
        grants.retain(|_, rules| !rules.is_empty());
        subject.root.write_json(GRANTS, &grants)?;
        let all: Vec<_> = self.allowed.iter().chain(grants.values().flatten()).copied().collect();
        Ok(cgroup.allow_only(&all)?)
    }

    /// Replaces the rules for a container's volumes.
    fn grant_volumes(&self, subject: &Subject, volumes: &[Device]) -> Result<(), BoxError> {
        if subject.record.debug {
            return Ok(());
        }
        // A regular file needs no rule.
        let rule = |device: &Device| {
            Some(DeviceRule { write: !device.read_only, ..DeviceRule::of(&device.path).ok()? })
        };
        self.grant(subject, &format!("volumes/{}", subject.id), volumes.iter().filter_map(rule).collect())
    }
}

/// Converts an `--allowed_devices` entry to a rule.
fn entry(allowed: &DeviceAccess) -> Result<DeviceRule, BoxError> {
    let path = allowed.device.path.as_deref().ok_or("an entry of --allowed_devices has no path")?;
    let (read, write, mknod) = (allowed.access.read(), allowed.access.write(), allowed.access.mknod());
    if !(read || write || mknod) {
        return Err(
            format!("--allowed_devices grants no access to '{path}': set read, write or mknod").into()
        );
    }
    let device = DeviceRule::of(Path::new(path))
        .map_err(|error| InputError::flag(format!("--allowed_devices, '{path}'"), error))?;
    Ok(DeviceRule { read, write, mknod, ..device })
}

impl Isolator for Devices {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let Some(cgroup) = self.devices.prepare(launch, info)? {
            cgroup.allow_only(&self.allowed)?;
        }
        self.update(launch.subject)
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        self.grant_volumes(subject, &devices::of(subject)?)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        if !subject.id.is_root() {
            self.grant_volumes(subject, &[])?;
        }
        self.devices.cleanup(subject)
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::json::from_str;

    use super::entry;

    #[test]
    fn devices_are_allowed_by_their_numbers() {
        let entry =
            |text: &str| entry(&from_str(text).unwrap()).map_err(|problem| stout::error::chain(&*problem));
        let null = r#"{"device":{"path":"/dev/null"},"access":{"read":true,"mknod":true}}"#;
        assert_eq!(entry(null).unwrap().to_string(), "c 1:3 rm");
        for (text, problem) in [
            (r#"{"device":{"path":"/dev/null"},"access":{}}"#, "grants no access"),
            (r#"{"device":{"path":"/etc"},"access":{"read":true}}"#, "not a device"),
            (r#"{"device":{"path":"/dev/absent"},"access":{"read":true}}"#, "'/dev/absent': No such file"),
            (r#"{"device":{},"access":{"read":true}}"#, "has no path"),
        ] {
            let error = entry(text).unwrap_err();
            assert!(error.contains(problem), "{error}");
        }
    }
}
