//! The defaults that depend on the host.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use mesos_linux_containerizer::{DefaultIsolation, IsolationOptions, has_containers_in};
use nix::unistd::geteuid;

use crate::AgentFlags;

/// The name in `--isolation` that stands for the default isolators.
const DEFAULT: &str = "default";

/// The cgroup that systemd delegates to the package's unit on cgroups v2.
const UNIT_CGROUP: &str = "mesos.slice/mesos-containers.service";

/// An agent's own limit is often a million, and some programs walk all possible descriptors.
const OPEN_FILES_MAX: u64 = 65_536;

/// Returns the default of `--isolation` on a host that can enforce all of it.
pub(crate) fn complete_isolation() -> String {
    DefaultIsolation::complete()
}

/// Sets the directories that were not given. Blocks.
pub(crate) fn settle_directories(flags: &mut AgentFlags) {
    if flags.docker_store_dir.is_empty() {
        flags.docker_store_dir = flags.work_dir.join("docker");
    }
    if flags.runtime_dir.is_empty() {
        flags.runtime_dir = match geteuid().is_root() {
            true => PathBuf::from("/var/run/mesos"),
            false => runtime_dir_in_use(&flags.work_dir).unwrap_or_else(|| flags.work_dir.join("run")),
        };
    }
}

/// Returns the default runtime directory of release 0.1.3, if containers of this agent still have their state there.
fn runtime_dir_in_use(work_dir: &Path) -> Option<PathBuf> {
    let parent = std::env::temp_dir().join(format!("mesos-{}", geteuid()));
    let is_own = parent.symlink_metadata().is_ok_and(|it| it.uid() == geteuid().as_raw());
    Some(parent.join("runtime")).filter(|runtime| is_own && has_containers_in(runtime, work_dir))
}

/// Sets the isolation flags that were not given, and returns the defaults that this host cannot enforce. Blocks.
pub(crate) fn settle_isolation(flags: &mut AgentFlags) -> Option<String> {
    if flags.cgroups_root.is_empty() {
        let unit = flags.cgroups_hierarchy.join(UNIT_CGROUP);
        let has_unit = unit.join("cgroup.controllers").exists();
        flags.cgroups_root = if has_unit { format!("{UNIT_CGROUP}/containers") } else { "mesos".to_owned() };
    }
    let host = IsolationOptions {
        launcher: flags.launcher.clone(),
        cgroups_hierarchy: flags.cgroups_hierarchy.clone(),
        cgroups_root: flags.cgroups_root.clone().into(),
        ..IsolationOptions::default()
    };
    let mut unenforced = None;
    if flags.isolation.is_empty() || lists(flags, &[DEFAULT]) {
        let default = DefaultIsolation::of_host(&host);
        let mut names: Vec<&str> = default.isolation.split(',').collect();
        if flags.csi_plugin_config_dir.is_some() && names.contains(&"filesystem/linux") {
            names.push("volume/csi");
        }
        let added = flags.isolation.split(',').map(str::trim).filter(|name| !["", DEFAULT].contains(name));
        names.extend(Vec::from_iter(added.filter(|name| !names.contains(name))));
        flags.isolation = names.join(",");
        unenforced = Some(default.unenforced).filter(|it| !it.is_empty()).map(|it| it.to_string());
    }
    if flags.image_providers.is_none() && lists(flags, &["docker/runtime", "images/auto"]) {
        flags.image_providers = Some("docker".to_owned());
    }
    if flags.cgroups_limit_swap.is_none() {
        let limits_memory = lists(flags, &["cgroups/mem", "cgroups/all", "cgroups"]);
        flags.cgroups_limit_swap = Some(limits_memory && host.can_limit_swap());
    }
    // Containers do not inherit the limit that the agent has raised for itself.
    let open_files = mesos_os::inherited_open_files().map(|inherited| inherited.min(OPEN_FILES_MAX));
    if mesos_os::open_files_max() > open_files {
        flags.default_container_open_files = flags.default_container_open_files.or(open_files);
    }
    unenforced
}

/// Returns whether `--isolation` has one of these names.
fn lists(flags: &AgentFlags, names: &[&str]) -> bool {
    flags.isolation.split(',').any(|name| names.contains(&name.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn given_flags_are_kept() {
        let given = AgentFlags {
            isolation: "posix/cpu,docker/runtime".into(),
            image_providers: Some(String::new()),
            cgroups_root: "own".into(),
            cgroups_limit_swap: Some(true),
            default_container_open_files: Some(100_000),
            docker_store_dir: "/store".into(),
            runtime_dir: "/runtime".into(),
            ..AgentFlags::default()
        };
        let mut settled = given.clone();
        settle_directories(&mut settled);
        assert_eq!(settle_isolation(&mut settled), None);
        assert_eq!(stout::flags::to_json(&settled), stout::flags::to_json(&given));
    }

    #[test]
    fn isolators_can_be_added_to_the_default() {
        let isolation = "disk/du, default,posix/mem".to_owned();
        let mut flags = AgentFlags { launcher: Some("posix".into()), isolation, ..AgentFlags::default() };
        settle_isolation(&mut flags);
        assert_eq!(flags.isolation.replace(",images/auto", ""), "posix/cpu,posix/mem,disk/du");
    }

    #[test]
    fn posix_launcher_lowers_the_default_and_says_so() {
        let mut flags =
            AgentFlags { launcher: Some("posix".into()), work_dir: "/w".into(), ..AgentFlags::default() };
        settle_directories(&mut flags);
        let unenforced = settle_isolation(&mut flags).unwrap();
        assert!(flags.isolation.starts_with("posix/cpu,posix/mem"), "{}", flags.isolation);
        assert!(unenforced.contains("no memory limits"), "{unenforced}");
        assert_eq!(flags.docker_store_dir, Path::new("/w/docker"));
        assert!(!flags.runtime_dir.starts_with(std::env::temp_dir()));
    }
}
