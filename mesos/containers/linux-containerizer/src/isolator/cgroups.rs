//! Isolators that limit and measure containers using cgroups.
//!
//! A root container has its own cgroup in each hierarchy, shared by all of its nested containers. A direct
//! child that has resources gets its own CPU and memory cgroups below the root's.

pub(super) mod blkio;
pub(super) mod cpu;
pub(super) mod devices;
pub(super) mod mem;
pub(super) mod net_cls;
pub(super) mod passthrough;
pub(super) mod perf_event;
pub(super) mod pids;

use std::path::PathBuf;
use std::time::Duration;

use mesos_linux::cgroups::{Cgroup, Hierarchies, Hierarchy, Version};

use super::{BoxError, Launch, Subject};
use crate::isolation::IsolationOptions;
use crate::launch_info::LaunchInfo;
use crate::launcher::linux::cgroup_of;

/// The timeout for removing a cgroup whose processes have exited.
const REMOVE_TIMEOUT: Duration = Duration::from_secs(10);

/// The features that need no controller in cgroups v2.
const BUILT_IN: [&str; 2] = ["devices", "perf_event"];

/// The cgroups of all containers in one hierarchy.
#[derive(Debug, Clone)]
pub(super) struct Controller {
    hierarchy: Hierarchy,
    /// The parent of the cgroups of new containers.
    root: PathBuf,
    /// The controller's name in cgroups v2.
    name: String,
    /// Whether nested containers with resources get their own cgroups.
    nests: bool,
}

/// Returns the cgroups v2 hierarchy for a feature that needs no controller there, if the host or the operator
/// has selected v2.
pub(crate) fn built_in(
    options: &IsolationOptions,
    hierarchies: &Hierarchies,
    name: &str,
) -> Option<Hierarchy> {
    let unified = hierarchies.unified().filter(|_| BUILT_IN.contains(&name))?;
    let is_usual = hierarchies.find(name).is_none() && hierarchies.find("memory").as_ref() == Some(&unified);
    (is_usual || unified.path == options.cgroups_hierarchy).then_some(unified)
}

impl Controller {
    /// Finds a controller. `name_v2` is its name in cgroups v2, if it exists there.
    pub(super) fn new(
        options: &IsolationOptions,
        name: &str,
        name_v2: Option<&str>,
    ) -> Result<Self, BoxError> {
        if !crate::rootless::is_privileged() {
            return Err("cgroups require root privileges: start the agent as root".into());
        }
        let mut hierarchies = Hierarchies::mounted()?;
        if let Some(hierarchy) = built_in(options, &hierarchies, name) {
            Cgroup::new(&hierarchy, &options.cgroups_root).create()?;
            return Ok(Self {
                hierarchy,
                root: options.cgroups_root.clone(),
                name: name.to_owned(),
                nests: false,
            });
        }
        // Check v2 first: mounting an unused controller in v1 would remove it from v2.
        let found = match name_v2.and_then(|name| hierarchies.find(name)) {
            Some(found) => Some(found),
            None => hierarchies.find_or_mount(name, &options.cgroups_hierarchy)?,
        };
        let found = found.ok_or_else(|| {
            format!(
                "cgroup controller '{name}' is not available: check /proc/cgroups and the cgroup_disable \
                 kernel parameter"
            )
        })?;
        let name = name_v2.unwrap_or(name).to_owned();
        found.prepare(&options.cgroups_root, &name)?;
        Ok(Self { hierarchy: found, root: options.cgroups_root.clone(), name, nests: false })
    }

    /// Enables separate cgroups for nested containers that have resources.
    fn nesting(self) -> Self {
        Self { nests: true, ..self }
    }

    fn version(&self) -> Version {
        self.hierarchy.version
    }

    /// Returns the ID components of the container that owns this container's cgroup, which may be the
    /// container itself.
    fn owner<'a>(&self, subject: &'a Subject) -> &'a [String] {
        let names = subject.id.names();
        let depth = if self.nests && subject.record.bounded_apart { 2 } else { 1 };
        names.get(..depth).unwrap_or(names)
    }

    /// Returns whether the container has its own cgroup.
    fn is_own(&self, subject: &Subject) -> bool {
        self.owner(subject) == subject.id.names()
    }

    /// Returns the cgroup of the container's root.
    fn outermost(&self, subject: &Subject) -> Cgroup {
        subject.record.placement.cgroup(&self.hierarchy, subject.id.root().names())
    }

    /// Returns the cgroup that the container runs in.
    pub(super) fn cgroup(&self, subject: &Subject) -> Cgroup {
        subject.record.placement.cgroup(&self.hierarchy, self.owner(subject))
    }

    /// Creates and returns the container's cgroup if it has its own. Other containers join the enclosing
    /// cgroup.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<Option<Cgroup>, BoxError> {
        let subject = launch.subject;
        let (cgroup, is_own) = (self.cgroup(subject), self.is_own(subject));
        if is_own {
            if subject.id.is_root() {
                self.restore_root()?;
            } else if let Some(above) = cgroup_of(subject.id.names()).parent() {
                self.hierarchy.prepare(&subject.record.placement.root.join(above), &self.name)?;
            }
            cgroup.create()?;
        }
        info.join(&cgroup)?;
        Ok(is_own.then_some(cgroup))
    }

    /// Enables the controller again if the root cgroup was removed while it was empty, as systemd does with the
    /// cgroup of a unit that has no process.
    fn restore_root(&self) -> Result<(), BoxError> {
        if self.version() == Version::V1 || BUILT_IN.contains(&self.name.as_str()) {
            return Ok(());
        }
        let enabled =
            Cgroup::new(&self.hierarchy, &self.root).read("cgroup.subtree_control").unwrap_or_default();
        if !enabled.split_ascii_whitespace().any(|enabled| enabled == self.name) {
            self.hierarchy.prepare(&self.root, &self.name)?;
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        if self.is_own(subject) {
            self.cgroup(subject).destroy(REMOVE_TIMEOUT)?;
        }
        Ok(())
    }
}
