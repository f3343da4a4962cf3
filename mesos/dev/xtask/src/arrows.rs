//! Which of our packages may depend on which: only downwards.

use crate::workspace::Package;

/// The layers, from the ground up. A package may depend on those of lower layers, and within a
/// layer only where [`SIDEWAYS`] says so.
pub const LAYERS: [&[&str]; 12] = [
    &["stout", "mesos-heap", "mesos-webui", "bars"],
    &["libprocess", "mesos-api"],
    &["mesos-resources", "libprocess-grpc", "libprocess-test"],
    &[
        "mesos-access",
        "mesos-allocation",
        "mesos-registry",
        "mesos-cluster",
        "mesos-images",
        "mesos-paxos",
        "mesos-updates",
        "mesos-storage",
        "mesos-workload",
    ],
    &["mesos-log"],
    &["mesos-state", "mesos-linux"],
    &[
        "mesos-auth",
        "mesos-coordination",
        "mesos-registrar",
        "mesos-allocator",
        "mesos-fetcher",
        "mesos-provisioner",
        "mesos-checks",
        "mesos-modules",
        "mesos-csi",
    ],
    &[
        "mesos-containerizer",
        "mesos-csi-plugin",
        "mesos-executor",
        "mesos-resource-provider",
        "mesos-scheduler",
        "mesos-daemon",
    ],
    &["mesos-docker"],
    &["mesos-master", "mesos-agent"],
    &["mesos-local", "bench-support"],
    &[
        "mesos-cli",
        "mesos-examples",
        "actors-examples",
        "mesos-benches",
        "actors-benches",
        "cluster-benches",
        "mesos-testing",
        "mesos-xtask",
    ],
];

/// Arrows within a layer, each with its reason.
pub const SIDEWAYS: [(&str, &str, &str); 6] = [
    ("mesos-cluster", "mesos-registry", "the effects of the master's model speak the registry's vocabulary"),
    ("mesos-cluster", "mesos-allocation", "and the allocator's, rather than copies of them"),
    (
        "mesos-cluster",
        "mesos-access",
        "what the authorizer is asked is said in the table's actions and objects",
    ),
    ("mesos-workload", "mesos-updates", "the agent's model holds the streams of its tasks' updates"),
    ("mesos-modules", "mesos-auth", "a module can be who decides what somebody may do"),
    ("mesos-resource-provider", "mesos-daemon", "providers get their events as frameworks and executors do"),
];

/// What a pure package may not use.
pub const IMPURE: [&str; 7] = ["libprocess", "tokio", "futures", "hyper", "rand", "nix", "tempfile"];

/// What is wrong with the arrows of a package.
pub fn faults(package: &Package) -> Vec<String> {
    let layer = |name: &str| LAYERS.iter().position(|layer| layer.contains(&name));
    let Some(own) = layer(&package.name) else {
        return vec![format!("{} is in no layer", package.name)];
    };
    let mut faults = Vec::new();
    for dependency in &package.dependencies {
        let Some(below) = layer(dependency) else { continue };
        let sideways = SIDEWAYS.iter().any(|(from, to, _)| *from == package.name && to == dependency);
        if below >= own && !sideways {
            faults.push(format!("{} must not depend on {dependency}", package.name));
        }
    }
    if package.directory.starts_with("mesos/core") || package.name == "mesos-api" {
        let impure = package.dependencies.iter().filter(|name| IMPURE.contains(&name.as_str()));
        faults.extend(impure.map(|name| format!("{} is pure, and must not use {name}", package.name)));
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::packages;

    #[test]
    fn all_arrows_point_downwards() {
        let faults: Vec<String> = packages().iter().flat_map(faults).collect();
        assert!(faults.is_empty(), "{faults:#?}");
    }

    #[test]
    fn an_arrow_upwards_is_found() {
        let mut package = packages().into_iter().find(|package| package.name == "mesos-cluster").unwrap();
        package.dependencies.extend(["mesos-master".to_owned(), "tokio".to_owned()]);
        assert_eq!(faults(&package).len(), 2);
    }
}
