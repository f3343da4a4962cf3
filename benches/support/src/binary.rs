//! The `mesos` binary under test.

use std::path::PathBuf;
use std::process::{Command, Stdio};

use crate::arguments::{program, refuse};

/// Names the binary under test. A benchmark that re-executes itself passes it on this way.
pub const VARIABLE: &str = "MESOS_BENCH_BINARY";

/// Returns the binary that [`VARIABLE`] names, or else makes an optimized build of this workspace.
///
/// # Panics
///
/// Panics if the build fails.
pub fn mesos() -> PathBuf {
    if let Some(path) = std::env::var_os(VARIABLE) {
        return program(VARIABLE, path.as_ref()).unwrap_or_else(|error| refuse(error));
    }
    let build = Command::new(env!("CARGO"))
        .args(["build", "--release", "--package=mesos-cli", "--message-format=json-render-diagnostics"])
        .stderr(Stdio::inherit())
        .output()
        .expect("failed to start cargo");
    assert!(build.status.success(), "failed to build mesos");
    let messages = serde_json::Deserializer::from_slice(&build.stdout).into_iter::<serde_json::Value>();
    let executables = messages.filter_map(|message| message.ok()?["executable"].as_str().map(PathBuf::from));
    executables.last().expect("cargo named no executable")
}
