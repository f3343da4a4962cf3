//! The changes to a container that a device needs: the `containerEdits` of CDI.

use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use mesos_linux::cgroups::{DeviceKind, DeviceRule};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::GpuError;

/// The options of a bind mount that are applied, or that describe what is done anyway.
const BIND_OPTIONS: &str = "bind rbind ro rw nosuid suid nodev dev noexec exec private rprivate relatime";

/// The mode of a device node that neither its file nor the host describes.
const DEFAULT_MODE: u32 = 0o666;

/// Changes to a container.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Edits {
    /// Variables, as `NAME=value`.
    pub env: Vec<String>,
    /// Devices to create and allow.
    pub device_nodes: Vec<DeviceNode>,
    /// Files and directories to mount.
    pub mounts: Vec<Mount>,
    /// Programs to run.
    pub hooks: Vec<Hook>,
    /// Supplementary groups.
    #[serde(alias = "additionalGIDs")]
    pub additional_gids: Vec<u32>,
    intel_rdt: Option<Value>,
    net_devices: Vec<Value>,
}

/// A device in a container. What is omitted is taken from the host's node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DeviceNode {
    /// Its path in the container.
    pub path: PathBuf,
    host_path: Option<PathBuf>,
    #[serde(rename = "type")]
    kind: Option<String>,
    major: Option<u32>,
    minor: Option<u32>,
    file_mode: Option<u32>,
    permissions: Option<String>,
    pub(crate) uid: Option<u32>,
    pub(crate) gid: Option<u32>,
}

/// A mount in a container.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Mount {
    /// The source.
    pub host_path: PathBuf,
    /// The target.
    pub container_path: PathBuf,
    /// The type of the file system.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Options of `mount(8)`.
    #[serde(default)]
    pub options: Vec<String>,
}

/// A program of the host that runs during the creation of a container, as the OCI runtime specification describes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Hook {
    pub(crate) hook_name: HookStage,
    pub(crate) path: PathBuf,
    /// Includes the program's name.
    #[serde(default)]
    pub(crate) args: Vec<String>,
    #[serde(default)]
    pub(crate) env: Vec<String>,
    /// In seconds.
    pub(crate) timeout: Option<std::num::NonZeroU32>,
}

/// When a hook runs, in that order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum HookStage {
    /// The former name of [`CreateRuntime`](Self::CreateRuntime).
    Prestart,
    /// After the mounts, in the host's mount namespace.
    CreateRuntime,
    /// After the mounts, in the container's mount namespace and before its root is changed.
    CreateContainer,
    /// Not supported.
    StartContainer,
    /// Not supported.
    Poststart,
    /// Not supported.
    Poststop,
}

impl Edits {
    pub(super) fn of_nodes(paths: impl IntoIterator<Item = PathBuf>) -> Self {
        let device_nodes =
            paths.into_iter().map(|path| DeviceNode { path, ..DeviceNode::default() }).collect();
        Self { device_nodes, ..Self::default() }
    }

    /// Returns only the devices and groups of `other`.
    #[must_use]
    pub fn with_devices_of(other: Self) -> Self {
        Self { device_nodes: other.device_nodes, additional_gids: other.additional_gids, ..Self::default() }
    }

    /// Returns whether one of the devices is a GPU of NVIDIA.
    #[must_use]
    pub fn has_nvidia_device(&self) -> bool {
        self.device_nodes.iter().any(|node| super::nvidia::minor_of(&node.path).is_some())
    }

    /// Adds the edits that are not there yet. A device or mount replaces one with the same path.
    pub fn append(&mut self, other: &Self) {
        self.device_nodes.retain(|own| other.device_nodes.iter().all(|new| new.path != own.path));
        self.device_nodes.extend(other.device_nodes.iter().cloned());
        self.mounts.retain(|own| other.mounts.iter().all(|new| new.container_path != own.container_path));
        self.mounts.extend(other.mounts.iter().cloned());
        // A mount must not hide one below it.
        self.mounts.sort_by_key(|mount| mount.container_path.components().count());
        add_missing(&mut self.env, &other.env);
        add_missing(&mut self.hooks, &other.hooks);
        add_missing(&mut self.additional_gids, &other.additional_gids);
        self.additional_gids.retain(|group| *group != 0);
    }

    /// Returns the names and values of the variables.
    pub fn variables(&self) -> impl Iterator<Item = (&str, &str)> {
        self.env.iter().filter_map(|variable| variable.split_once('='))
    }

    /// Checks that all edits can be applied on this host.
    pub(crate) fn check(&self) -> Result<(), GpuError> {
        let unsupported = |what: String| Err(GpuError::Unsupported(what));
        if self.intel_rdt.is_some() || !self.net_devices.is_empty() {
            return unsupported("'intelRdt' or 'netDevices'".to_owned());
        }
        if let Some(variable) = self.env.iter().find(|it| it.find('=').is_none_or(|index| index == 0)) {
            return unsupported(format!("the variable '{variable}' without a name and a value"));
        }
        for node in &self.device_nodes {
            node.resolve()?;
        }
        for mount in self.mounts.iter().filter(|mount| mount.is_bind()) {
            if let Some(option) =
                mount.options.iter().find(|it| BIND_OPTIONS.split(' ').all(|known| known != *it))
            {
                return unsupported(format!("the mount option '{option}'"));
            }
            require(&mount.host_path)?;
        }
        for hook in &self.hooks {
            if hook.hook_name > HookStage::CreateContainer {
                return unsupported(format!("a hook of the stage {:?}", hook.hook_name));
            }
            require(&hook.path)?;
        }
        Ok(())
    }
}

fn add_missing<T: Clone + PartialEq>(list: &mut Vec<T>, more: &[T]) {
    for item in more {
        if !list.contains(item) {
            list.push(item.clone());
        }
    }
}

fn require(path: &Path) -> Result<(), GpuError> {
    let found =
        if path.is_absolute() { path.metadata() } else { Err(io::Error::other("the path is not absolute")) };
    found.map(drop).map_err(|error| GpuError::File(path.to_owned(), error))
}

impl Mount {
    pub(super) fn read_only(host_path: PathBuf, container_path: PathBuf) -> Self {
        let options = ["ro", "nosuid", "nodev", "bind"].map(str::to_owned).into();
        Self { host_path, container_path, kind: None, options }
    }

    /// Returns whether the source is a path of the host.
    #[must_use]
    pub fn is_bind(&self) -> bool {
        matches!(self.kind.as_deref(), None | Some("" | "bind" | "none"))
            || self.options.iter().any(|option| option == "bind" || option == "rbind")
    }
}

impl DeviceNode {
    /// Returns the path of the host's node.
    #[must_use]
    pub fn host_path(&self) -> &Path {
        self.host_path.as_deref().filter(|path| *path != Path::new("")).unwrap_or(&self.path)
    }

    /// Returns the letters of the access that the container gets.
    #[must_use]
    pub fn permissions(&self) -> &str {
        match self.permissions.as_deref() {
            None | Some("") => "rwm",
            Some("none") => "",
            Some(letters) => letters,
        }
    }

    /// Returns the device's numbers with the access that the container gets, and the mode of its node.
    pub(crate) fn resolve(&self) -> Result<(DeviceRule, u32), GpuError> {
        let failed = |error| GpuError::File(self.host_path().to_owned(), error);
        let kind = match self.kind.as_deref() {
            None | Some("") => None,
            Some("c" | "u") => Some(DeviceKind::Character),
            Some("b") => Some(DeviceKind::Block),
            Some(other) => return Err(GpuError::Unsupported(format!("the device type '{other}'"))),
        };
        let device = match (kind, self.major.filter(|major| *major != 0)) {
            (Some(kind), Some(major)) => DeviceRule::new(kind, Some(major), self.minor.or(Some(0))),
            _ => DeviceRule::of(self.host_path()).map_err(failed)?,
        };
        // The numbers of a dynamic driver can change with a reboot.
        let differs = DeviceRule::of(self.host_path()).is_ok_and(|found| found != device);
        if differs || kind.is_some_and(|kind| kind != device.kind) {
            return Err(failed(io::Error::other("the host's device has another type or number")));
        }
        let access = self.permissions();
        if !access.chars().all(|letter| "rwm".contains(letter)) {
            return Err(GpuError::Unsupported(format!("the access '{access}' to a device")));
        }
        let mode =
            self.file_mode.or_else(|| Some(self.host_path().metadata().ok()?.mode())).unwrap_or(DEFAULT_MODE);
        let rule = DeviceRule {
            read: access.contains('r'),
            write: access.contains('w'),
            mknod: access.contains('m'),
            ..device
        };
        Ok((rule, mode & 0o777))
    }
}
