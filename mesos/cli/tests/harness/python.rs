//! Helpers that run the Python clients.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use super::command::mesos;
use super::daemon::Daemon;
use super::scratch::Scratch;

/// Timeout for a script.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(150);

/// Returns the interpreter that has the clients installed, or reports a skip and returns `None`.
pub(crate) fn interpreter() -> Option<PathBuf> {
    let interpreter = std::env::var_os("MESOS_TEST_PYTHON").filter(|path| !path.is_empty());
    if interpreter.is_none() {
        super::skip("MESOS_TEST_PYTHON is not set");
    }
    interpreter.map(PathBuf::from)
}

/// Returns the path of a test script.
pub(crate) fn script(name: &str) -> String {
    format!("{}/tests/python/{name}", env!("CARGO_MANIFEST_DIR"))
}

/// Returns a command that runs a script.
pub(crate) fn python(scratch: &Scratch, interpreter: &Path, name: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(interpreter);
    // Write no bytecode next to the scripts, and do not buffer output.
    command.args(["-B", "-u", &script(name)]).args(arguments).env("TMPDIR", scratch.temporary());
    command
}

/// Runs a script to completion and parses its last output line as JSON.
#[track_caller]
pub(crate) fn transcript(
    scratch: &Scratch,
    interpreter: &Path,
    name: &str,
    arguments: &[&str],
) -> serde_json::Value {
    let mut daemon = Daemon::spawn(scratch, name, python(scratch, interpreter, name, arguments));
    let deadline = Instant::now() + SCRIPT_TIMEOUT;
    while daemon.is_running() {
        assert!(Instant::now() < deadline, "{name} timed out; it printed {}", daemon.output());
        std::thread::sleep(Duration::from_millis(20));
    }
    let status = daemon.wait();
    let output = daemon.output();
    assert!(status.success(), "{name}: {status}\n{output}\n{}", daemon.log());
    println!("{output}");
    serde_json::from_str(output.lines().last().unwrap_or_default()).expect("JSON in the last line")
}

/// Writes the protobuf descriptors of the binary under test to a file and returns its path.
pub(crate) fn descriptors(scratch: &Scratch) -> String {
    static DESCRIPTORS: OnceLock<Vec<u8>> = OnceLock::new();
    let bytes = DESCRIPTORS.get_or_init(|| {
        let output = mesos(scratch)
            .args(["api", "descriptors"])
            .output()
            .expect("failed to start the command under test");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    });
    let path = scratch.join("descriptors.pb");
    std::fs::write(&path, bytes).expect("a file for the descriptors");
    path
}
