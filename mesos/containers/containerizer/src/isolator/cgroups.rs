//! Isolators that bound and measure a container by its cgroups.
//!
//! A root container has a cgroup of its own in each hierarchy, which all containers nested in it share. One right below it
//! that has resources gets cgroups for processors and memory within those.

pub(super) mod blkio;
pub(super) mod cpu;
pub(super) mod devices;
pub(super) mod joined;
pub(super) mod mem;
pub(super) mod net_cls;
pub(super) mod perf_event;
pub(super) mod pids;

use std::path::PathBuf;
use std::time::Duration;

use mesos_linux::cgroups::{Cgroup, Hierarchies, Hierarchy, Version};

use super::{Launch, Problem, Subject};
use crate::isolation::IsolationOptions;
use crate::launch_info::LaunchInfo;
use crate::launcher::linux::cgroup_of;

/// How long a cgroup may take to be removed whose processes have ended.
const REMOVE_WAIT_MAX: Duration = Duration::from_secs(10);

/// The cgroups of all containers in one hierarchy.
#[derive(Debug, Clone)]
pub(super) struct Controller {
    hierarchy: Hierarchy,
    root: PathBuf,
    /// Its name in version 2.
    name: String,
    /// Whether nested containers with resources have cgroups of their own.
    nests: bool,
}

/// Version 2, for what each of its cgroups can do without a controller, if the machine or the operator has chosen it.
pub(crate) fn built_in(
    options: &IsolationOptions,
    hierarchies: &Hierarchies,
    name: &str,
) -> Option<Hierarchy> {
    let unified = hierarchies.unified().filter(|_| ["devices", "perf_event"].contains(&name))?;
    let is_usual = hierarchies.find(name).is_none() && hierarchies.find("memory").as_ref() == Some(&unified);
    (is_usual || unified.path == options.cgroups_hierarchy).then_some(unified)
}

impl Controller {
    /// Finds a controller, which has another name in version 2, if it is there at all.
    pub(super) fn new(
        options: &IsolationOptions,
        name: &str,
        name_v2: Option<&str>,
    ) -> Result<Self, Problem> {
        if !nix::unistd::geteuid().is_root() {
            return Err("cgroups take root: start the agent as root".into());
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
        // Mounted in version 1, a controller that nobody uses yet would be missing in version 2.
        let found = match name_v2.and_then(|name| hierarchies.find(name)) {
            Some(found) => Some(found),
            None => hierarchies.find_or_mount(name, &options.cgroups_hierarchy)?,
        };
        let found = found.ok_or_else(|| {
            format!(
                "the kernel offers no cgroup controller '{name}': see /proc/cgroups, and whether the kernel was \
                 started with cgroup_disable"
            )
        })?;
        let name = name_v2.unwrap_or(name).to_owned();
        found.prepare(&options.cgroups_root, &name)?;
        Ok(Self { hierarchy: found, root: options.cgroups_root.clone(), name, nests: false })
    }

    /// The same, with cgroups for nested containers that have resources.
    fn nesting(self) -> Self {
        Self { nests: true, ..self }
    }

    fn version(&self) -> Version {
        self.hierarchy.version
    }

    /// The names of the container whose cgroup a container is in, which may be itself.
    fn owner<'a>(&self, subject: &'a Subject) -> &'a [String] {
        let names = subject.id.names();
        let depth = if self.nests && subject.record.bounded_apart { 2 } else { 1 };
        names.get(..depth).unwrap_or(names)
    }

    /// Whether a container has a cgroup of its own.
    fn is_own(&self, subject: &Subject) -> bool {
        self.owner(subject) == subject.id.names()
    }

    fn cgroup_of(&self, names: &[String]) -> Cgroup {
        Cgroup::new(&self.hierarchy, self.root.join(cgroup_of(names)))
    }

    /// The cgroup that a container is in.
    pub(super) fn cgroup(&self, subject: &Subject) -> Cgroup {
        self.cgroup_of(self.owner(subject))
    }

    /// Makes the cgroup of a container that has its own, and gives it back; any other joins the one around it.
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<Option<Cgroup>, Problem> {
        let subject = launch.subject;
        let (cgroup, is_own) = (self.cgroup(subject), self.is_own(subject));
        if is_own {
            if !subject.id.is_root()
                && let Some(above) = cgroup_of(subject.id.names()).parent()
            {
                self.hierarchy.prepare(&self.root.join(above), &self.name)?;
            }
            cgroup.create()?;
        }
        info.join(&cgroup)?;
        Ok(is_own.then_some(cgroup))
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), Problem> {
        if self.is_own(subject) {
            self.cgroup(subject).destroy(REMOVE_WAIT_MAX)?;
        }
        Ok(())
    }
}
