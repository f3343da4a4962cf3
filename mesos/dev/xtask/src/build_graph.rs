//! Checks what the README's two commands compile, according to Cargo's unit graph.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::workspace::{packages, read, root};

/// Builds what `cargo run` does, which cannot print its graph.
const FIRST_COMMAND: [&str; 3] = ["build", "--bin", "mesos"];
const TEST_COMMAND: [&str; 2] = ["test", "--workspace"];

/// Returns the compiler runs that a Cargo command needs.
fn units(command: &[&str]) -> Vec<Value> {
    let output = Command::new(env!("CARGO"))
        .args(command)
        .args(["--locked", "--unit-graph", "-Zunstable-options"])
        // Permits the unstable option. Nothing is compiled.
        .env("RUSTC_BOOTSTRAP", "1")
        .current_dir(root())
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let graph: Value = serde_json::from_slice(&output.stdout).unwrap();
    graph["units"].as_array().unwrap().clone()
}

/// Describes each unit by its package, target, mode and features.
fn variants(command: &[&str]) -> BTreeSet<String> {
    let describe = |unit: &Value| {
        format!("{} {} {} {}", unit["pkg_id"], unit["target"]["name"], unit["mode"], unit["features"])
    };
    units(command).iter().map(describe).collect()
}

#[test]
fn tests_reuse_the_build_of_the_first_command() {
    let first = variants(&FIRST_COMMAND);
    assert!(first.iter().any(|unit| unit.contains("mesos_master")));
    let repeated = &first - &variants(&TEST_COMMAND);
    assert!(
        repeated.is_empty(),
        "the tests use other features of these crates; remove the cause, or request the features in \
         mesos/dev/features: {repeated:#?}"
    );
}

#[test]
fn installed_binary_needs_no_test_feature_or_code_generator() {
    for unit in variants(&["build", "--package", "mesos-cli"]) {
        for unwanted in ["test-util", "prost-build", "protox", "rusty-leveldb", "schemars"] {
            assert!(!unit.contains(unwanted), "{unit}");
        }
    }
}

#[test]
fn there_are_at_most_85_test_binaries() {
    let count = units(&TEST_COMMAND).iter().filter(|unit| unit["mode"] == "test").count();
    assert!(
        count <= 85,
        "there are {count}; add tests to an existing binary, because each is compiled and linked"
    );
}

/// Returns the text of all files under a directory.
fn sources(path: &Path) -> String {
    match std::fs::read_dir(path) {
        Ok(entries) => entries.map(|entry| sources(&entry.unwrap().path())).collect(),
        Err(_) => read(path),
    }
}

#[test]
fn disabled_test_targets_hide_no_tests() {
    let settings =
        [("\ntest = false", ["#[test]", "#[tokio::test"]), ("\ndoctest = false", ["/// ```", "//! ```"])];
    for package in packages() {
        let manifest = read(package.directory.join("Cargo.toml"));
        for (setting, markers) in settings.iter().filter(|(setting, _)| manifest.contains(setting)) {
            let text = sources(&root().join(&package.directory).join("src"));
            let has_tests =
                text.lines().any(|line| markers.iter().any(|marker| line.trim().starts_with(marker)));
            assert!(!has_tests, "{} has tests; remove '{}' from its manifest", package.name, setting.trim());
        }
    }
}
