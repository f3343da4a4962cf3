//! A watchdog process that cleans up if the test process is killed.

use std::io::Write;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{LazyLock, Mutex, PoisonError};

/// Reads directory names until the test process exits. For those that still exist it then does the cleanup
/// that was missed: it kills the processes started in them, unmounts what a killed agent has left, and
/// removes them.
const SCRIPT: &str = r#"
directories=
while read -r directory; do directories="$directories $directory"; done
for directory in $directories; do
    [ -d "$directory" ] || continue
    for process in /proc/[0-9]*; do
        if grep -qsa -e "$directory" "$process/environ" "$process/cmdline"; then kill -9 "${process#/proc/}"; fi
    done
    cut -d ' ' -f 5 /proc/self/mountinfo | grep "^$directory/" | sort -r | xargs -r -n 1 umount --lazy
    rm -rf --one-file-system "$directory"
done
"#;

/// Registers a directory for removal when the test process exits.
pub(crate) fn watch(directory: &Path) {
    static WATCHDOG: LazyLock<Mutex<Child>> = LazyLock::new(|| {
        let mut command = Command::new("sh");
        command.args(["-c", SCRIPT]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        // Use a separate process group, so that interrupting the tests does not interrupt the watchdog.
        Mutex::new(command.process_group(0).spawn().expect("failed to start the watchdog"))
    });
    let mut child = WATCHDOG.lock().unwrap_or_else(PoisonError::into_inner);
    let pipe = child.stdin.as_mut().expect("a pipe");
    writeln!(pipe, "{}", directory.display()).expect("failed to write to the watchdog");
}
