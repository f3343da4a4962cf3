//! The workspace's packages, parsed from their manifests.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// A workspace package.
#[derive(Debug, Clone)]
pub struct Package {
    /// The package name, such as `mesos-cluster`.
    pub name: String,
    /// The package directory, relative to the workspace root.
    pub directory: PathBuf,
    /// The names under `[dependencies]`.
    pub dependencies: BTreeSet<String>,
    /// The names under `[dev-dependencies]` and `[build-dependencies]`.
    pub other_dependencies: BTreeSet<String>,
}

/// Returns the workspace root.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..")
}

/// Reads a workspace file as text.
///
/// # Panics
///
/// Panics if the file cannot be read. The checks call this only for files that must exist.
pub fn read(path: impl AsRef<Path>) -> String {
    let path = root().join(path);
    std::fs::read_to_string(&path)
        .unwrap_or_else(|error| panic!("failed to read {}: {error}", path.display()))
}

/// Returns all workspace packages.
///
/// # Panics
///
/// Panics if a manifest cannot be read.
pub fn packages() -> Vec<Package> {
    let mut packages = Vec::new();
    let manifest = read("Cargo.toml");
    let members = manifest.lines().skip_while(|line| *line != "members = [").skip(1);
    for member in members.take_while(|line| *line != "]").map(|line| line.trim_matches([' ', '"', ','])) {
        let Some(group) = member.strip_suffix("/*") else {
            packages.push(package(member.into()));
            continue;
        };
        let entries = std::fs::read_dir(root().join(group)).expect("the group's directory exists").flatten();
        let directories = entries.map(|entry| Path::new(group).join(entry.file_name()));
        packages.extend(directories.filter(|directory| root().join(directory).is_dir()).map(package));
    }
    packages.sort_by(|a, b| a.name.cmp(&b.name));
    packages
}

fn package(directory: PathBuf) -> Package {
    let manifest = read(directory.join("Cargo.toml"));
    let mut package = Package {
        name: String::new(),
        directory,
        dependencies: BTreeSet::new(),
        other_dependencies: BTreeSet::new(),
    };
    let mut section = "";
    for line in manifest.lines() {
        if let Some(header) = line.strip_prefix('[') {
            section = header.trim_end_matches(']');
            continue;
        }
        let Some((key, value)) = line.split_once('=') else { continue };
        let key = key.trim().trim_end_matches(".workspace").to_owned();
        // The sections for one platform end like the general ones.
        match section.rsplit('.').next().unwrap_or(section) {
            "package" if key == "name" => package.name = value.trim().trim_matches('"').to_owned(),
            "dependencies" => drop(package.dependencies.insert(key)),
            "dev-dependencies" | "build-dependencies" => drop(package.other_dependencies.insert(key)),
            _ => {}
        }
    }
    package
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn third_party_notes_match_the_dependencies() {
        let ours: BTreeSet<String> = packages().into_iter().map(|package| package.name).collect();
        // These are not workspace members, but have third-party dependencies of their own.
        let outside = ["mesos/dev/xtask/fuzz", "benches/peers"].map(|directory| package(directory.into()));
        let used: BTreeSet<String> = packages()
            .into_iter()
            .chain(outside)
            // It only selects features of crates that other packages bring in.
            .filter(|package| package.name != "mesos-features")
            .flat_map(|package| package.dependencies.into_iter().chain(package.other_dependencies))
            .filter(|name| !ours.contains(name))
            .collect();
        let notes = std::fs::read_dir(root().join("3rdparty-notes")).unwrap().flatten();
        let noted: BTreeSet<String> = notes
            .filter_map(|entry| entry.file_name().to_str()?.strip_suffix(".md").map(str::to_owned))
            .collect();
        // Related crates share one note.
        let covered = |name: &String| match name.as_str() {
            "clap_complete" | "clap_mangen" => "clap".to_owned(),
            "prost-build" | "prost-types" => "prost".to_owned(),
            "tracing-subscriber" => "tracing".to_owned(),
            "http" | "http-body" | "http-body-util" | "hyper-util" | "tower-service" => "hyper".to_owned(),
            "hyper-openssl" | "openssl-probe" | "tokio-openssl" => "openssl".to_owned(),
            "futures-core" => "futures".to_owned(),
            "tokio-tungstenite" => "axum".to_owned(),
            "tokio-stream" => "tokio".to_owned(),
            "tonic-health" | "tonic-prost" | "tonic-prost-build" | "tonic-reflection" | "tower" => {
                "tonic".to_owned()
            }
            "toml_parser" | "toml_writer" => "toml".to_owned(),
            "idna_adapter" => "url".to_owned(),
            "equivalent" => "imbl".to_owned(),
            "serde" => "serde_json".to_owned(),
            "ryu" | "heck" => "small-crates".to_owned(),
            _ => name.clone(),
        };
        let wanted: BTreeSet<String> = used.iter().map(covered).collect();
        assert_eq!(noted, wanted, "left: the notes, right: the dependencies");
    }

    #[test]
    fn every_workspace_dependency_is_used() {
        let manifest = read("Cargo.toml");
        let declared: BTreeSet<&str> = manifest
            .lines()
            .skip_while(|line| *line != "[workspace.dependencies]")
            .skip(1)
            .take_while(|line| !line.starts_with('['))
            .filter_map(|line| line.split_once(" = ").map(|(name, _)| name))
            .collect();
        let used: BTreeSet<String> = packages()
            .into_iter()
            .flat_map(|package| package.dependencies.into_iter().chain(package.other_dependencies))
            .collect();
        let unused: Vec<_> = declared.iter().filter(|name| !used.contains(**name)).collect();
        assert!(unused.is_empty(), "declared in the root manifest but unused: {unused:?}");
    }

    #[test]
    fn every_package_is_listed_in_the_architecture() {
        let page = read("ARCHITECTURE.md");
        for package in packages() {
            let row = format!("| `{}` |", package.directory.display());
            assert!(page.contains(&row), "ARCHITECTURE.md has no row that begins with {row}");
        }
    }

    #[test]
    fn only_low_level_packages_allow_unsafe_code() {
        for package in packages() {
            let lib = root().join(&package.directory).join("src/lib.rs");
            let main = root().join(&package.directory).join("src/main.rs");
            for file in [lib, main].iter().filter(|file| file.is_file()) {
                let forbids = std::fs::read_to_string(file).unwrap().contains("#![forbid(unsafe_code)]");
                let is_low_level = matches!(
                    package.name.as_str(),
                    "libprocess" | "mesos-linux" | "mesos-windows" | "mesos-heap" | "mesos-jni"
                );
                assert!(forbids || is_low_level, "{} does not forbid unsafe code", file.display());
            }
        }
    }

    #[test]
    fn packages_inherit_version_license_and_lints() {
        for package in packages() {
            let manifest = read(package.directory.join("Cargo.toml"));
            for line in ["version.workspace = true", "license.workspace = true", "[lints]\nworkspace = true"]
            {
                assert!(manifest.contains(line), "{} is missing '{line}'", package.name);
            }
        }
    }
}
