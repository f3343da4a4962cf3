//! Dependency layering rules for the workspace: a package may depend only on lower layers.

use crate::workspace::Package;

/// The layers, lowest first. A package may depend on packages in lower layers, and on those in its own layer
/// only if [`SAME_LAYER`] lists the dependency. The diagram in `ARCHITECTURE.md` must show the same layers.
pub const LAYERS: [&[&str]; 13] = [
    &["libprocess-stout", "stout", "mesos-heap", "mesos-webui", "mesos-windows", "bars"],
    &["libprocess", "mesos-api", "mesos-os"],
    &[
        "mesos-resources",
        "mesos-api-client",
        "mesos-task-options",
        "mesos-discovery",
        "libprocess-cluster",
        "libprocess-grpc",
        "libprocess-test",
    ],
    &[
        "mesos-access",
        "mesos-allocation",
        "mesos-registry",
        "mesos-cluster",
        "mesos-images",
        "mesos-jobs",
        "mesos-job-api",
        "mesos-job-import",
        "mesos-paxos",
        "mesos-updates",
        "mesos-storage",
        "mesos-workload",
    ],
    &["mesos-log"],
    &["mesos-state", "mesos-linux", "mesos-archive"],
    &[
        "mesos-auth",
        "mesos-coordination",
        "mesos-registrar",
        "mesos-state-backends",
        "mesos-allocator",
        "mesos-fetcher",
        "mesos-provisioner",
        "mesos-checks",
        "mesos-modules",
        "mesos-csi",
    ],
    &["mesos-containerizer-api", "mesos-authority"],
    &[
        "mesos-linux-containerizer",
        "mesos-windows-containerizer",
        "mesos-csi-plugin",
        "mesos-executor",
        "mesos-resource-provider",
        "mesos-scheduler",
        "mesos-daemon",
        "mesos-dns",
    ],
    &["mesos-docker", "mesos-driver"],
    &["mesos-master", "mesos-agent", "mesos-job-server", "mesos-jni"],
    &["mesos-local", "bench-support"],
    &[
        "mesos-cli",
        "mesos-examples",
        "actors-examples",
        "mesos-benches",
        "actors-benches",
        "cluster-benches",
        "mesos-testing",
        "mesos-fuzz-targets",
        "mesos-xtask",
        "mesos-codegen",
        "mesos-compat",
        "mesos-features",
    ],
];

/// Permitted dependencies within a layer, each with its reason.
pub const SAME_LAYER: [(&str, &str, &str); 10] = [
    ("mesos-cluster", "mesos-registry", "the effects of the master's model use the registry's types"),
    ("mesos-cluster", "mesos-allocation", "they also use the allocator's types, to avoid duplicating them"),
    (
        "mesos-cluster",
        "mesos-access",
        "authorization requests use the actions and objects of the access table",
    ),
    ("mesos-jobs", "mesos-job-api", "the scheduler takes the API's requests, and builds its responses"),
    ("libprocess-cluster", "libprocess-grpc", "etcd's API is gRPC"),
    ("stout", "libprocess-stout", "it is a re-export"),
    ("mesos-workload", "mesos-updates", "the agent's model holds the status update streams of its tasks"),
    ("mesos-workload", "mesos-access", "an executor runs as the user that was authorized"),
    ("mesos-modules", "mesos-auth", "a module can act as the authorizer"),
    (
        "mesos-resource-provider",
        "mesos-daemon",
        "resource providers use the same event streams as frameworks and executors",
    ),
];

/// Crates that a pure package must not depend on.
pub const IMPURE: [&str; 8] =
    ["libprocess", "mesos-os", "tokio", "futures", "hyper", "rand", "nix", "tempfile"];

/// Returns the layering rules that a package's dependencies violate.
pub fn violations(package: &Package) -> Vec<String> {
    let layer = |name: &str| LAYERS.iter().position(|layer| layer.contains(&name));
    let Some(own) = layer(&package.name) else {
        return vec![format!("{} is not assigned to a layer", package.name)];
    };
    let mut violations = Vec::new();
    for dependency in &package.dependencies {
        let Some(dependency_layer) = layer(dependency) else { continue };
        let is_exempt = SAME_LAYER.iter().any(|(from, to, _)| *from == package.name && to == dependency);
        if dependency_layer >= own && !is_exempt {
            violations.push(format!("{} must not depend on {dependency}", package.name));
        }
    }
    if package.directory.starts_with("mesos/core") || package.name == "mesos-api" {
        let impure = package.dependencies.iter().filter(|name| IMPURE.contains(&name.as_str()));
        violations.extend(
            impure.map(|name| format!("{} is a pure package and must not depend on {name}", package.name)),
        );
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::{packages, read};

    #[test]
    fn all_dependencies_respect_the_layers() {
        let violations: Vec<String> = packages().iter().flat_map(violations).collect();
        assert!(violations.is_empty(), "{violations:#?}");
    }

    #[test]
    fn layers_list_each_package_once() {
        let mut listed = LAYERS.concat();
        listed.sort_unstable();
        let names: Vec<String> = packages().into_iter().map(|package| package.name).collect();
        assert_eq!(listed, names, "left: the layers, right: the packages");
    }

    /// Returns a layer's row in the diagram.
    fn row(layer: &[&str]) -> String {
        let names: Vec<&str> = layer.iter().map(|name| name.trim_start_matches("mesos-")).collect();
        names.join("  ")
    }

    #[test]
    fn architecture_shows_the_layers() {
        let rows: Vec<String> = LAYERS.into_iter().rev().map(row).collect();
        let diagram = format!("```text\n{}\n```\n", rows.join("\n"));
        let page = read("ARCHITECTURE.md");
        assert!(page.contains(&diagram), "ARCHITECTURE.md must contain this diagram:\n{diagram}");
    }

    #[test]
    fn upward_and_impure_dependencies_are_reported() {
        let mut package = packages().into_iter().find(|package| package.name == "mesos-cluster").unwrap();
        package.dependencies.extend(["mesos-master".to_owned(), "tokio".to_owned()]);
        assert_eq!(violations(&package).len(), 2);
    }
}
