//! `gpu/nvidia`: assigns each GPU exclusively to one container.
//!
//! A container may access only as many devices as it has `gpus`. NVIDIA's libraries are not used, so programs
//! and images must provide their own.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use mesos_linux::cgroups::DeviceRule;

use super::cgroups::devices::Devices;
use super::container_map::ContainerMap;
use super::{BoxError, Isolator, Launch, Subject};
use crate::isolation::IsolationOptions;
use crate::launch_info::{LaunchInfo, Mount, RootedPath};

/// Devices that every container with a GPU needs.
const SHARED: [&str; 3] = ["nvidiactl", "nvidia-uvm", "nvidia-uvm-tools"];

/// The file in a container's runtime directory that lists its GPU indexes.
const ASSIGNED: &str = "gpus";

struct Gpu {
    devices: Devices,
    /// The indexes of all available GPUs.
    all: BTreeSet<u32>,
    used: ContainerMap<BTreeSet<u32>>,
}

fn path(number: u32) -> PathBuf {
    PathBuf::from(format!("/dev/nvidia{number}"))
}

/// Returns the device paths needed to use these GPUs.
fn paths(numbers: &BTreeSet<u32>) -> impl Iterator<Item = PathBuf> {
    let shared = SHARED.iter().map(|name| Path::new("/dev").join(name)).filter(|_| !numbers.is_empty());
    numbers.iter().copied().map(path).chain(shared).filter(|path| path.exists())
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    options.require("cgroups/devices")?;
    let all: BTreeSet<u32> = match &options.nvidia_gpu_devices {
        Some(list) => {
            let number = |text: &str| {
                text.trim().parse().map_err(|_| format!("--nvidia_gpu_devices: '{text}' is not a number"))
            };
            list.split(',').map(number).collect::<Result<_, _>>()?
        }
        None => (0..256).filter(|number| DeviceRule::of(&path(*number)).is_ok()).collect(),
    };
    if all.is_empty() {
        return Err("/dev/nvidia0 does not exist: install the NVIDIA driver, or remove this isolator from \
             --isolation"
            .into());
    }
    if let Some(missing) = all.iter().find(|number| DeviceRule::of(&path(**number)).is_err()) {
        return Err(
            format!("--nvidia_gpu_devices: device {} does not exist", path(*missing).display()).into()
        );
    }
    Ok(Box::new(Gpu { devices: Devices::new(options)?, all, used: ContainerMap::default() }))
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
    /// Grows or shrinks a container's GPU assignment to match its resources.
    fn assign(&self, subject: &Subject) -> Result<(), BoxError> {
        let wanted = count(subject)?;
        let had = self.used.get(&subject.id).map(|used| BTreeSet::clone(&used)).unwrap_or_default();
        if wanted == 0 && had.is_empty() {
            return Ok(());
        }
        let now = self.used.insert_with(&subject.id, |others| {
            let others = others.iter().filter(|(id, _)| **id != subject.id);
            let taken: BTreeSet<u32> = others.flat_map(|(_, used)| used.iter().copied()).collect();
            let free = self.all.iter().filter(|number| !taken.contains(number) && !had.contains(number));
            let chosen: BTreeSet<u32> = had.iter().chain(free).take(wanted).copied().collect();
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

    fn grant(&self, subject: &Subject, numbers: &BTreeSet<u32>) -> Result<(), BoxError> {
        self.devices.grant(subject, ASSIGNED, paths(numbers).flat_map(|path| DeviceRule::of(&path)).collect())
    }
}

impl Isolator for Gpu {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        let mut granted = Ok(());
        for subject in subjects.iter().filter(|subject| subject.id.is_root()) {
            let numbers = subject.directory.read_json(ASSIGNED)?.unwrap_or_default();
            // Older agents did not checkpoint the rules, which the next grant would then remove.
            granted = granted.and(self.grant(subject, &self.used.insert(&subject.id, numbers)));
        }
        granted
    }

    /// Runs after `cgroups/devices`, which creates the cgroup. A nested container shares its root's GPUs.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if launch.subject.id.is_root() {
            self.assign(launch.subject)?;
        }
        if let (Some(rootfs), Some(numbers)) = (&info.rootfs, self.used.get(&launch.subject.id.root())) {
            for path in paths(&numbers) {
                let (from, to) = (RootedPath::at(&path), RootedPath::new(rootfs, &path));
                info.mounts.push(Mount::Bind { from, to, read_only: false, make: true });
            }
        }
        Ok(())
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        self.assign(subject)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.used.remove(&subject.id);
        Ok(())
    }
}
