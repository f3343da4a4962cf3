//! Lets a container read its own limits, from which runtimes such as the JVM size their heaps and thread pools.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use mesos_linux::KernelError;
use mesos_linux::cgroups::{Cgroup, Hierarchies, Hierarchy, Version};
use serde::{Deserialize, Serialize};

use crate::isolator::{BoxError, Launch, Subject};
use crate::launch_info::{LEAF, LaunchInfo, Mount};

/// The controllers that runtimes read. The JVM ignores cgroups v1 unless it finds the first four.
const CONTROLLERS: [&str; 5] = ["memory", "cpu", "cpuacct", "cpuset", "pids"];

/// What a container with an image has at `/sys/fs/cgroup`, read-only.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum CgroupView {
    /// Its cgroup of version 2, as the root of a cgroup namespace.
    Unified,
    /// A directory of the host for each controller of version 1.
    Separate(Vec<(String, PathBuf)>),
}

pub(crate) struct Views {
    hierarchies: Vec<(&'static str, Hierarchy)>,
    /// Keeps a launch from copying a limit that an update is replacing.
    copying: Mutex<()>,
}

/// The limits that apply to a cgroup of version 2.
#[derive(Clone, Copy)]
struct Limits {
    memory: u64,
    /// The CPU quota and its period.
    cpu: Option<(u64, u64)>,
}

impl Limits {
    const NONE: Self = Self { memory: u64::MAX, cpu: None };

    fn within(self, cgroup: &Cgroup) -> Self {
        let text = cgroup.read("cpu.max").unwrap_or_default();
        let cpu = text
            .trim()
            .split_once(' ')
            .and_then(|(quota, period)| quota.parse().ok().zip(period.parse().ok()));
        Self {
            memory: self.memory.min(cgroup.read_number("memory.max").unwrap_or(u64::MAX)),
            cpu: cpu.into_iter().chain(self.cpu).min(),
        }
    }

    fn write_to(self, leaf: &Cgroup) {
        let memory = if self.memory == u64::MAX { "max".to_owned() } else { self.memory.to_string() };
        let cpu = self.cpu.map_or("max".to_owned(), |(quota, period)| format!("{quota} {period}"));
        for (file, value) in [("memory.max", memory), ("cpu.max", cpu)] {
            // The file exists only where its controller is enabled, and the container may have just terminated.
            if let Err(error) = leaf.write(file, value)
                && leaf.has(file)
            {
                tracing::warn!(%error, "failed to copy a container's limit");
            }
        }
    }
}

impl Views {
    pub(crate) fn new() -> Self {
        let mounted = Hierarchies::mounted().unwrap_or_default();
        let hierarchies =
            CONTROLLERS.into_iter().filter_map(|name| Some((name, mounted.find(name)?))).collect();
        Self { hierarchies, copying: Mutex::new(()) }
    }

    /// Returns the version 2 cgroup of a container's root.
    fn unified(&self, subject: &Subject) -> Option<Cgroup> {
        let (_, hierarchy) =
            self.hierarchies.first().filter(|(_, hierarchy)| hierarchy.version == Version::V2)?;
        Some(subject.record.placement.cgroup(hierarchy, subject.id.root().names()))
    }

    /// Must follow all steps that add cgroups and mounts.
    pub(crate) fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let Some(target) = launch.debug_target()? {
            info.cgroup_view = target.into_workload_isolation().cgroup_view;
            return Ok(());
        }
        let view = match self.unified(launch.subject) {
            Some(root) => {
                let Some(leaf) = info.cgroups.iter().rfind(|it| it.starts_with(root.path())) else {
                    return Ok(());
                };
                enable_controllers(&root, leaf)?;
                self.update(launch.subject);
                Some(CgroupView::Unified)
            }
            None => self.separate(info),
        };
        info.cgroup_view =
            view.filter(|_| info.rootfs.is_some() && !info.mounts.iter().any(replaces_cgroups));
        Ok(())
    }

    /// A controller that does not limit the container has its whole hierarchy, where `/proc/self/cgroup` applies.
    fn separate(&self, info: &LaunchInfo) -> Option<CgroupView> {
        let joined = |hierarchy: &Hierarchy| info.cgroups.iter().rfind(|it| it.starts_with(&hierarchy.path));
        let hierarchies = self.hierarchies.iter().filter(|(_, hierarchy)| hierarchy.version == Version::V1);
        hierarchies.clone().find_map(|(_, hierarchy)| joined(hierarchy))?;
        let directories =
            hierarchies.map(|(name, it)| ((*name).to_owned(), joined(it).unwrap_or(&it.path).clone()));
        Some(CgroupView::Separate(directories.collect()))
    }

    /// In version 2, copies the limits of a container and of those nested in it to the leaves that hold their
    /// processes. Go, and the JVM before version 24, do not look at the ancestors of their cgroup.
    pub(crate) fn update(&self, subject: &Subject) {
        if let Some(root) = self.unified(subject) {
            let _copying = self.copying.lock().unwrap_or_else(PoisonError::into_inner);
            copy_limits(&root, Limits::NONE);
        }
    }
}

/// Returns whether a volume takes the place of the view.
fn replaces_cgroups(mount: &Mount) -> bool {
    let Mount::Bind { to, .. } = mount else { return false };
    let path = Path::new("/").join(&to.path);
    path.starts_with("/sys/fs/cgroup")
        || path.starts_with("/sys") && Path::new("/sys/fs/cgroup").starts_with(&path)
}

/// Gives `leaf` the control files of the limits that it is under.
fn enable_controllers(root: &Cgroup, leaf: &Path) -> Result<(), KernelError> {
    let mut path = vec![root.clone()];
    for name in leaf.strip_prefix(root.path()).into_iter().flatten() {
        path.extend(path.last().map(|parent| parent.child(&name.to_string_lossy())));
    }
    let ancestors = &path[..path.len() - 1];
    let limits = ancestors.iter().fold(Limits::NONE, Limits::within);
    for (parent, child) in ancestors.iter().zip(&path[1..]) {
        if limits.cpu.is_some() {
            parent.write("cgroup.subtree_control", "+cpu")?;
        }
        if limits.memory != u64::MAX {
            parent.write("cgroup.subtree_control", "+memory")?;
            // Otherwise it would lose its parent's protection from reclaim.
            if child.read_number("memory.low")? == 0 {
                child.write("memory.low", "max")?;
            }
        }
    }
    Ok(())
}

fn copy_limits(cgroup: &Cgroup, inherited: Limits) {
    let limits = inherited.within(cgroup);
    for child in cgroup.children().unwrap_or_default() {
        if is_leaf(&child) { limits.write_to(&child) } else { copy_limits(&child, limits) }
    }
}

/// A nested container can have the same name, but it has a leaf of its own.
fn is_leaf(cgroup: &Cgroup) -> bool {
    cgroup.path().ends_with(LEAF) && !cgroup.child(LEAF).exists()
}

/// Returns the leaves whose memory limit is a copy of this cgroup's.
pub(crate) fn leaves_limited_by(cgroup: &Cgroup) -> Vec<Cgroup> {
    let mut leaves = Vec::new();
    for child in cgroup.children().unwrap_or_default() {
        if is_leaf(&child) {
            leaves.push(child);
        } else if !child.read_number("memory.max").is_ok_and(|limit| limit != u64::MAX) {
            leaves.extend(leaves_limited_by(&child));
        }
    }
    leaves
}
