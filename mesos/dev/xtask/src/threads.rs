//! Checks that the programs use no function that panics if a thread cannot be started. Tests may use them, which is
//! why this is no rule of clippy.

use std::fs;
use std::path::{Path, PathBuf};

use crate::workspace::root;

/// Each function, and its substitute.
const PANICKING: [(&str, &str); 6] = [
    ("task::spawn_blocking", "libprocess::run_blocking"),
    ("tokio::fs", "std::fs in libprocess::run_blocking"),
    ("net::lookup_host", "libprocess::resolve"),
    ("block_in_place", "libprocess::run_blocking"),
    ("thread::spawn", "thread::Builder::spawn"),
    ("scope.spawn(", "thread::Builder::spawn_scoped"),
];

/// Tools for tests, and the helper processes of one download, whose failure is that of the download.
/// `runtime/context.rs` leaves tokio's context on threads of its own, which starts none, or on a tokio worker, whose
/// pool has threads and so lets the work wait.
const EXEMPT: [&str; 4] = [
    "mesos/dev",
    "mesos/containers/fetcher",
    "mesos/containers/provisioner/src/pull",
    "libprocess/src/runtime/context.rs",
];

fn sources(directory: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        let is_test =
            ["tests", "tests.rs", "models.rs", "node_modules"].iter().any(|name| path.ends_with(name));
        if is_test || EXEMPT.iter().any(|exempt| path.ends_with(exempt)) {
            continue;
        }
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

#[test]
fn no_program_panics_for_lack_of_a_thread() {
    let mut files = Vec::new();
    for directory in ["libprocess/src", "libprocess/grpc/src", "libprocess/cluster/src", "mesos"] {
        sources(&root().join(directory), &mut files);
    }
    let mut uses = Vec::new();
    for file in files {
        let text = fs::read_to_string(&file).unwrap();
        let code = text.lines().take_while(|line| !line.ends_with("mod tests {"));
        for line in code.filter(|line| !line.trim_start().starts_with("//")) {
            for (function, substitute) in PANICKING.iter().filter(|(function, _)| line.contains(function)) {
                uses.push(format!("{}: replace {function} with {substitute}", file.display()));
            }
        }
    }
    assert!(uses.is_empty(), "{uses:#?}");
}
