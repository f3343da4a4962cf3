//! `gpu/nvidia`: assigns each GPU exclusively to one container, and gives the container what it needs to use it.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use serde_json::json;

use super::cgroups::devices::Devices;
use super::container_map::ContainerMap;
use super::{BoxError, Isolator, Launch, Subject};
use crate::gpus::{Driver, Edits, GpuId, Gpus};
use crate::isolation::IsolationOptions;
use crate::launch_info::{DeviceMount, Hooks, LaunchInfo, Mount, RootedPath};
use crate::proxy_process;

/// The file in a container's runtime directory that lists its GPUs.
const ASSIGNED: &str = "gpus";

/// The OCI configuration in which hooks find the container's root.
const BUNDLE_CONFIG: &str = "config.json";

/// A directory in a container's runtime directory on which its devices are created.
const STAGING: &str = "gpu_devices";

/// Clones share their assignments, so that proxy processes and other containers draw from the same GPUs.
#[derive(Clone)]
pub(crate) struct Gpu(Arc<Shared>);

struct Shared {
    devices: Devices,
    all: Gpus,
    used: ContainerMap<BTreeSet<GpuId>>,
}

/// Returns the number of GPUs in a container's resources.
fn count(subject: &Subject) -> Result<usize, BoxError> {
    let gpus = subject.record.resources.iter().filter(|resource| resource.name == "gpus");
    let sum: f64 = gpus.filter_map(|resource| resource.scalar.as_ref()).map(|scalar| scalar.value).sum();
    match sum.fract() == 0.0 && sum >= 0.0 {
        true => Ok(sum as usize),
        false => Err(format!("cannot allocate {sum} gpus: the amount must be a whole number").into()),
    }
}

impl Gpu {
    pub(crate) fn new(options: &IsolationOptions) -> Result<Self, BoxError> {
        options.require("cgroups/devices")?;
        let all = match &options.gpus {
            Some(gpus) => gpus.clone(),
            None => Gpus::discover(&[], options.nvidia_gpu_devices.as_deref())?,
        };
        Ok(Self(Arc::new(Shared { devices: Devices::new(options)?, all, used: ContainerMap::default() })))
    }

    /// Grows or shrinks a container's GPU assignment to match its resources.
    fn assign(&self, subject: &Subject) -> Result<(), BoxError> {
        let Shared { all, used, .. } = &*self.0;
        let wanted = count(subject)?;
        let had = used.get(&subject.id).map(|used| BTreeSet::clone(&used)).unwrap_or_default();
        if wanted == 0 && had.is_empty() {
            return Ok(());
        }
        let now = used.insert_with(&subject.id, |others| {
            let others = others.iter().filter(|(id, _)| **id != subject.id);
            let taken: BTreeSet<&GpuId> = others.flat_map(|(_, used)| used.iter()).collect();
            let free = all.ids().filter(|id| !taken.contains(id) && !had.contains(id));
            let chosen: BTreeSet<GpuId> = had.iter().chain(free).take(wanted).cloned().collect();
            match chosen.len() == wanted {
                true => Ok(chosen),
                false => {
                    Err(format!("{wanted} gpus were requested, but only {} are available", chosen.len()))
                }
            }
        })?;
        // Checkpoint the union first, so that after a crash no GPU that the container can access is
        // considered free.
        subject.directory.write_json(ASSIGNED, &(&had | &*now))?;
        self.grant(subject, &now)?;
        Ok(subject.directory.write_json(ASSIGNED, &*now)?)
    }

    /// Allows the devices that exist. An external runtime does that for the container of a proxy process.
    fn grant(&self, subject: &Subject, ids: &BTreeSet<GpuId>) -> Result<(), BoxError> {
        if subject.record.stand_in {
            return Ok(());
        }
        let nodes = self.0.all.assignment(ids).edits.device_nodes;
        let rules = nodes.iter().filter_map(|node| Some(node.resolve().ok()?.0));
        self.0.devices.grant(subject, ASSIGNED, rules.filter(|it| it.read || it.write || it.mknod).collect())
    }
}

/// Adds devices, mounts and hooks to a container with its own root filesystem.
fn edit_rootfs(
    launch: &Launch<'_>,
    edits: &Edits,
    rootfs: &Path,
    info: &mut LaunchInfo,
) -> Result<(), BoxError> {
    edits.check()?;
    let directory = &launch.subject.directory;
    std::fs::create_dir_all(directory.file(STAGING))?;
    for node in &edits.device_nodes {
        let (device, mode) = node.resolve()?;
        info.mounts.push(Mount::Device(DeviceMount {
            to: RootedPath::new(rootfs, &node.path),
            device,
            mode,
            uid: node.uid,
            gid: node.gid,
            user: launch.config.user.clone(),
            staging: directory.file(STAGING),
        }));
    }
    for mount in &edits.mounts {
        let to = RootedPath::new(rootfs, &mount.container_path);
        info.mounts.push(match mount.kind.clone().filter(|_| !mount.is_bind()) {
            None => Mount::HostFile { from: mount.host_path.clone(), to, options: mount.options.clone() },
            Some(kind) => {
                let is_default = |option: &&String| ["nosuid", "nodev", "noexec"].contains(&option.as_str());
                let options: Vec<_> = mount.options.iter().filter(|it| !is_default(it)).cloned().collect();
                Mount::Virtual { kind, to, options: options.join(",") }
            }
        });
    }
    if !edits.hooks.is_empty() {
        let config = json!({ "ociVersion": Hooks::OCI_VERSION, "root": { "path": rootfs } });
        directory.write_json(BUNDLE_CONFIG, &config)?;
        let (id, bundle) = (launch.subject.id.to_string(), directory.path().to_owned());
        info.hooks = Some(Hooks { id, bundle, hooks: edits.hooks.clone() });
    }
    Ok(())
}

/// Returns the edits that give NVIDIA's driver to a container whose image or command asks for it.
fn driver_for(launch: &Launch<'_>) -> Result<Edits, BoxError> {
    let mut variables = launch.config.image.as_ref().map(|image| image.environment()).unwrap_or_default();
    let own = launch.config.command.environment.iter().flat_map(|environment| &environment.variables);
    // The command's search paths replace the result anyway.
    let request = own.filter(|variable| variable.name == "NVIDIA_VISIBLE_DEVICES");
    variables.extend(request.map(|variable| (variable.name.clone(), variable.value().to_owned())));
    Ok(Driver::edits_for(&variables)?)
}

impl Isolator for Gpu {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        let mut granted = Ok(());
        for subject in subjects.iter().filter(|subject| subject.id.is_root()) {
            let ids = subject.directory.read_json(ASSIGNED)?.unwrap_or_default();
            // Older agents did not checkpoint the rules, which the next grant would then remove.
            granted = granted.and(self.grant(subject, &self.0.used.insert(&subject.id, ids)));
        }
        granted
    }

    /// Runs after `cgroups/devices`, which creates the cgroup. A nested container shares its root's GPUs.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let subject = launch.subject;
        if subject.id.is_root() {
            self.assign(subject)?;
        }
        let Some(ids) = self.0.used.get(&subject.id.root()).filter(|ids| !ids.is_empty()) else {
            return Ok(());
        };
        let mut assignment = self.0.all.assignment(&ids);
        if subject.record.stand_in {
            return Ok(subject.directory.write_json(proxy_process::GPUS, &assignment)?);
        }
        info.groups.extend(&assignment.edits.additional_gids);
        // A debug container has the mounts and variables of its parent.
        if subject.record.debug {
            return Ok(());
        }
        if let Some(rootfs) = info.rootfs.clone() {
            if assignment.cdi_names.is_empty() {
                assignment.edits.append(&driver_for(launch)?);
            }
            edit_rootfs(launch, &assignment.edits, &rootfs, info)?;
        }
        info.environment
            .extend(assignment.edits.variables().map(|(name, value)| (name.into(), value.into())));
        Ok(())
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        if !subject.record.stand_in {
            return self.assign(subject);
        }
        // The external runtime cannot change its container's devices.
        match count(subject)? > self.0.used.get(&subject.id).map_or(0, |ids| ids.len()) {
            true => Err("a running Docker container cannot get more gpus; give them to its executor".into()),
            false => Ok(()),
        }
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.0.used.remove(&subject.id);
        Ok(())
    }
}
