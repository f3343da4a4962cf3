//! Resolves the `--isolation` flag to a list of isolators.

use std::collections::BTreeSet;

use mesos_linux::cgroups::Hierarchies;

use super::IsolationOptions;
use crate::isolator::{Creation, ISOLATORS, built_in};

/// Aliases and their expansions.
const ALIASES: [(&str, &str); 4] = [
    ("process", "posix/cpu,posix/mem"),
    ("posix", "posix/cpu,posix/mem"),
    ("cgroups", "cgroups/cpu,cgroups/mem"),
    ("posix/disk", "disk/du"),
];

/// Volume isolators that a filesystem isolator enables implicitly.
const VOLUMES: [(&str, &str); 6] = [
    ("filesystem/linux", "volume/host_path"),
    ("filesystem/linux", "volume/image"),
    ("filesystem/linux", "volume/sandbox_path"),
    ("filesystem/posix", "volume/sandbox_path"),
    ("filesystem/shared", "volume/host_path"),
    ("filesystem/shared", "volume/sandbox_path"),
];

/// The name in `--isolation` that adds the isolators for images, only to the containers that have one.
pub(super) const IMAGES_AUTO: &str = "images/auto";

const FOR_IMAGES: [&str; 10] = [
    "filesystem/linux",
    "docker/runtime",
    "docker/seccomp",
    "volume/host_path",
    "volume/image",
    "volume/sandbox_path",
    "namespaces/pid",
    "namespaces/ipc",
    "cgroups/cpu",
    "cgroups/mem",
];

/// Returns the isolators that [`IMAGES_AUTO`] adds to `listed`, if the flag has it: those that work on this host.
pub(super) fn for_images(options: &IsolationOptions, listed: &[&str]) -> Vec<&'static str> {
    let is_wanted = options.isolation.split(',').any(|name| name.trim() == IMAGES_AUTO);
    let added = FOR_IMAGES.into_iter().filter(|name| is_wanted && !listed.contains(name));
    added.filter(|name| super::defaults::try_for_images(name, options).is_ok()).collect()
}

/// Returns the isolators that the flag selects for all containers, in the order in which they prepare a container.
pub(super) fn resolve(options: &IsolationOptions) -> Result<Vec<&'static str>, String> {
    let mut chosen = BTreeSet::new();
    for name in options.isolation.split(',').flat_map(|name| expand_alias(name.trim()).split(',')) {
        if name == IMAGES_AUTO {
            continue;
        }
        if name == "cgroups/all" {
            chosen.extend(all_cgroups(options));
            continue;
        }
        let row = ISOLATORS.iter().find(|row| row.name == name).ok_or_else(|| unknown(name))?;
        match row.creation {
            Creation::Isolator(_) | Creation::Gpu => {}
            Creation::Unsupported(reason) => return Err(format!("'{name}' is not supported: {reason}")),
            Creation::Ignored(reason) => {
                tracing::warn!("ignoring {name} in --isolation: {reason}");
                continue;
            }
        }
        if !chosen.insert(row.name) {
            return Err(format!("'{name}' is listed more than once"));
        }
    }
    let of_kind =
        |kind: &str| chosen.iter().filter(|name| name.starts_with(kind)).copied().collect::<Vec<_>>();
    let file_systems = of_kind("filesystem/");
    let networks: Vec<_> = of_kind("network/").into_iter().filter(|name| *name != "network/ports").collect();
    for names in [&file_systems, &networks, &of_kind("disk/")] {
        if names.len() > 1 {
            return Err(format!("only one of {} can be used", names.join(" and ")));
        }
    }
    let has_bridge = options.bridge_network.is_some();
    if file_systems.is_empty() {
        chosen.insert(if has_bridge { "filesystem/linux" } else { "filesystem/posix" });
    }
    chosen.insert("environment_secret");
    // Mesos always enables this isolator, so existing agent configurations do not list it.
    if options.network_cni_config_dir.is_some() || has_bridge {
        chosen.insert("network/cni");
    }
    for (file_system, volume) in VOLUMES {
        if chosen.contains(file_system) {
            chosen.insert(volume);
        }
    }
    Ok(ISOLATORS.iter().map(|row| row.name).filter(|name| chosen.contains(name)).collect())
}

/// Expands an alias. Other names are returned unchanged.
fn expand_alias(name: &str) -> &str {
    ALIASES.iter().find(|(short, _)| *short == name).map_or(name, |(_, names)| *names)
}

fn unknown(name: &str) -> String {
    let known = ISOLATORS.iter().filter(|row| matches!(row.creation, Creation::Isolator(_) | Creation::Gpu));
    let known: Vec<_> = known.map(|row| row.name).collect();
    format!("unknown isolator '{name}': expected one of {}", known.join(", "))
}

/// Returns the controller of a cgroups isolator.
pub(super) fn controller_of<'a>(isolator: &'a str, hierarchies: &Hierarchies) -> &'a str {
    match isolator.trim_prefix("cgroups/") {
        "mem" => "memory",
        "blkio" if hierarchies.find("blkio").is_none() => "io",
        name => name,
    }
}

/// Returns the cgroups isolators whose controllers this host has. `perf_event` is included only if events are
/// configured.
fn all_cgroups(options: &IsolationOptions) -> Vec<&'static str> {
    let hierarchies = Hierarchies::mounted().unwrap_or_default();
    let all = ISOLATORS.iter().filter_map(|row| Some((row.name, row.name.strip_prefix("cgroups/")?)));
    let is_available = |name| {
        let controller = controller_of(name, &hierarchies);
        match hierarchies.find(controller) {
            Some(hierarchy) => hierarchy.may_use(&options.cgroups_root, controller),
            None => built_in(options, &hierarchies, name).is_some(),
        }
    };
    let all = all.filter(|(_, name)| *name != "perf_event" || options.perf_events.is_some());
    all.filter(|&(_, name)| is_available(name)).map(|(name, _)| name).collect()
}

#[cfg(test)]
mod tests {
    fn resolve(flag: &str) -> Result<Vec<&'static str>, String> {
        super::resolve(&super::IsolationOptions { isolation: flag.into(), ..Default::default() })
    }

    #[test]
    fn flag_expands_aliases_and_adds_implied_isolators() {
        let names = |flag| resolve(flag).unwrap().join(",");
        assert_eq!(
            names("process"),
            "filesystem/posix,posix/cpu,posix/mem,volume/sandbox_path,environment_secret"
        );
        assert_eq!(
            names("cgroups, filesystem/linux"),
            "filesystem/linux,cgroups/cpu,cgroups/mem,volume/image,volume/host_path,volume/sandbox_path,environment_secret"
        );
    }

    #[test]
    fn cni_config_dir_enables_the_cni_isolator() {
        let network_cni_config_dir = Some("/etc/networks".into());
        let options = super::IsolationOptions { network_cni_config_dir, ..Default::default() };
        assert!(super::resolve(&options).unwrap().contains(&"network/cni"));
    }

    #[test]
    fn invalid_isolator_lists_are_rejected_by_name() {
        for (flag, text) in [
            ("cgroups/cpu,cgroups/cpu", "'cgroups/cpu' is listed more than once"),
            ("posix/disk,disk/du", "'disk/du' is listed more than once"),
            ("filesystem/linux,filesystem/posix", "only one of filesystem/linux and filesystem/posix"),
            ("posix/cpu,nonsense", "unknown isolator 'nonsense': expected one of filesystem/linux,"),
            ("", "unknown isolator ''"),
            ("network/port_mapping", "'network/port_mapping' is not supported"),
        ] {
            let error = resolve(flag).unwrap_err();
            assert!(error.contains(text), "{flag}: {error}");
        }
    }
}
