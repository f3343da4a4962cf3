//! Checks that a build for an unsupported system stops with one message, from the build script of `mesos-os`.

use std::process::Command;

use crate::workspace::{Package, packages, root};

/// Crates that wrap system calls.
const SYSTEM_CRATES: [&str; 5] = ["caps", "libc", "nix", "rustix", "syscalls"];

/// Libraries that must stay available on other Unix systems.
const PORTABLE: [&str; 9] = [
    "libprocess",
    "libprocess-cluster",
    "libprocess-grpc",
    "libprocess-stout",
    "libprocess-test",
    "mesos-api",
    "mesos-log",
    "mesos-state",
    "stout",
];

/// Returns whether Cargo runs the check before it compiles `package`.
fn is_guarded(package: &Package, all: &[Package]) -> bool {
    let mut dependencies = all.iter().filter(|other| package.dependencies.contains(&other.name));
    package.name == "mesos-os" || dependencies.any(|dependency| is_guarded(dependency, all))
}

#[test]
fn system_calls_are_portable_or_behind_the_check() {
    let all = packages();
    // `mesos-features` has no code, so it compiles everywhere.
    for package in all.iter().filter(|package| package.name != "mesos-features") {
        let name = package.name.as_str();
        if PORTABLE.contains(&name) {
            assert!(!is_guarded(package, &all), "{name} must not depend on mesos-os");
        } else if SYSTEM_CRATES.iter().any(|system| package.dependencies.contains(*system)) {
            assert!(is_guarded(package, &all), "{name} must depend on mesos-os on unsupported systems");
        }
    }
}

#[test]
fn only_unsupported_systems_get_the_message() {
    let scratch = tempfile::tempdir().unwrap();
    let script = scratch.path().join("build-script");
    let mut rustc = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.args(["--edition=2024", "-o"]).arg(&script).arg(root().join("mesos/common/os/build.rs"));
    assert!(rustc.status().unwrap().success());
    for (system, errors) in [("linux", 0), ("windows", 0), ("macos", 1), ("freebsd", 1)] {
        let output = Command::new(&script).env("CARGO_CFG_TARGET_OS", system).output().unwrap();
        assert!(output.status.success());
        let printed = String::from_utf8(output.stdout).unwrap();
        assert_eq!(printed.matches("cargo::error=").count(), errors, "{system}: {printed}");
    }
}
