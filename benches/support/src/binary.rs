//! The `mesos` binary under test, and the paths that name other programs.

use std::path::PathBuf;
use std::process::{Command, Stdio};

/// Names the binary under test. A benchmark that re-executes itself passes it on this way.
pub const VARIABLE: &str = "MESOS_BENCH_BINARY";

/// Returns the absolute path that follows `flag` on the command line, or follows it after `=`.
///
/// # Panics
///
/// Panics if the flag has no path, or the path does not exist.
pub fn path_argument(flag: &str) -> Option<PathBuf> {
    let mut arguments = std::env::args().skip_while(|argument| argument.split('=').next() != Some(flag));
    let path = match arguments.next()?.split_once('=') {
        Some((_, path)) => path.to_owned(),
        None => arguments.next().unwrap_or_default(),
    };
    let found = std::fs::canonicalize(&path);
    Some(found.unwrap_or_else(|error| panic!("{flag} needs an absolute path, not '{path}': {error}")))
}

/// Returns the binary that [`VARIABLE`] names, or else makes an optimized build of this workspace.
///
/// # Panics
///
/// Panics if the build fails.
pub fn mesos() -> PathBuf {
    if let Some(path) = std::env::var_os(VARIABLE) {
        return path.into();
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
