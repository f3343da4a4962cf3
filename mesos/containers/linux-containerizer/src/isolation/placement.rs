//! The cgroups of a container. They are fixed at its launch, whatever the flags of a later agent are.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use mesos_containerizer_api::Id;
use mesos_linux::cgroups::{Cgroup, Hierarchies, Hierarchy, Version};
use serde::{Deserialize, Serialize};

use super::is_limiting;
use super::names::controller_of;
use crate::isolator::ISOLATORS;
use crate::launch_info::LaunchInfo;
use crate::launcher::linux::cgroup_of;

/// The weight of a version 2 cgroup that nobody has set.
const UNSET_WEIGHT: u64 = 100;

/// Memory limits from here up mean "unlimited".
const UNLIMITED: u64 = 1 << 62;

/// Where the cgroups of a root container and its nested containers are, and what they enforce.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Placement {
    /// `--cgroups_root`.
    pub(crate) root: PathBuf,
    /// Whether the Linux launcher tracks its processes.
    pub(crate) is_tracked: bool,
    /// The `cgroups/` isolators that apply to it.
    pub(crate) isolators: BTreeSet<String>,
    /// `--cgroups_enable_cfs`.
    pub(crate) caps_cpu: bool,
    /// `--cgroups_limit_swap`.
    pub(crate) limits_swap: bool,
}

impl Placement {
    /// Returns whether this was read from a record that has none, as those of release 0.1.3.
    pub(crate) fn is_unknown(&self) -> bool {
        self.root.is_empty()
    }

    /// Returns the cgroup of the container with these names, which may not exist.
    pub(crate) fn cgroup(&self, hierarchy: &Hierarchy, names: &[String]) -> Cgroup {
        Cgroup::new(hierarchy, self.root.join(cgroup_of(names)))
    }

    /// Finds the placement of a running root container from the cgroups that it has joined. Returns `None` if it has
    /// joined none.
    pub(crate) fn observe(id: &Id, info: &LaunchInfo, hierarchies: &Hierarchies) -> Option<Self> {
        let joined = |hierarchy: &Hierarchy| {
            let path = info.cgroups.iter().find_map(|path| path.strip_prefix(&hierarchy.path).ok())?;
            let own = path.ancestors().find(|path| path.ends_with(cgroup_of(id.names())))?;
            Some(own.to_owned())
        };
        let root = hierarchies.all().iter().find_map(joined)?.parent().map(Path::to_owned)?;
        let cgroup = |isolator: &str| {
            let hierarchy = hierarchies.find(controller_of(isolator, hierarchies));
            let hierarchy = hierarchy.or_else(|| hierarchies.unified())?;
            Some(Cgroup::new(&hierarchy, joined(&hierarchy)?))
        };
        let number = |isolator, file| cgroup(isolator)?.read_number(file).ok();
        // In version 2 all controllers share the launcher's cgroup, so only a value shows that an isolator has set it.
        let has_memory = number("cgroups/mem", "memory.low").is_some_and(|low| low > 0);
        let has_weight = number("cgroups/cpu", "cpu.weight").is_some_and(|weight| weight != UNSET_WEIGHT);
        let applies = |isolator: &&str| match (cgroup(isolator).map(|it| it.version()), *isolator) {
            (None, _) => false,
            (Some(Version::V2), "cgroups/mem") => has_memory,
            (Some(Version::V2), "cgroups/cpu") => has_weight || has_memory,
            (Some(_), _) => true,
        };
        let names = ISOLATORS.iter().map(|row| row.name).filter(|name| is_limiting(name));
        let quota = cgroup("cgroups/cpu").and_then(|it| it.read("cpu.max").ok());
        Some(Self {
            root,
            is_tracked: info.launcher.is_some(),
            isolators: names.filter(applies).map(str::to_owned).collect(),
            caps_cpu: number("cgroups/cpu", "cpu.cfs_quota_us").is_some()
                || quota.is_some_and(|quota| !quota.starts_with("max")),
            limits_swap: number("cgroups/mem", "memory.swap.max") == Some(0)
                || number("cgroups/mem", "memory.memsw.limit_in_bytes").is_some_and(|it| it < UNLIMITED),
        })
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    /// Observes a container in a directory that looks like a hierarchy of version 2.
    fn observe(files: &[(&str, &str)]) -> Placement {
        let directory = tempfile::tempdir().unwrap();
        let own = directory.path().join("a.slice/containers/c");
        fs::create_dir_all(own.join("leaf")).unwrap();
        fs::write(directory.path().join("cgroup.controllers"), "cpu memory pids").unwrap();
        files.iter().for_each(|(name, text)| fs::write(own.join(name), text).unwrap());
        let hierarchy = Hierarchy { version: Version::V2, path: directory.path().to_owned() };
        let launcher = Some(Cgroup::new(&hierarchy, "a.slice/containers/c"));
        let info = LaunchInfo { cgroups: vec![own.join("leaf")], launcher, ..LaunchInfo::default() };
        let id = Id::from_names(vec!["c".to_owned()]).unwrap();
        Placement::observe(&id, &info, &Hierarchies::of_unified(directory.path())).unwrap()
    }

    #[test]
    fn tracked_container_gets_no_limits_from_controllers_that_were_enabled_later() {
        let found = observe(&[("memory.low", "0"), ("cpu.weight", "100"), ("cpu.max", "max 100000")]);
        assert_eq!((found.root.to_str(), found.is_tracked), (Some("a.slice/containers"), true));
        assert!(!found.isolators.contains("cgroups/mem") && !found.isolators.contains("cgroups/cpu"));
        assert!(!found.caps_cpu && !found.limits_swap);
    }

    #[test]
    fn limited_container_keeps_its_limits() {
        let found = observe(&[
            ("memory.low", "67108864"),
            ("memory.swap.max", "0"),
            ("cpu.weight", "39"),
            ("cpu.max", "110000 100000"),
        ]);
        assert!(found.isolators.contains("cgroups/mem") && found.isolators.contains("cgroups/cpu"));
        assert!(found.caps_cpu && found.limits_swap);
    }
}
