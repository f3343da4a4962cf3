//! Sends Ctrl-C to a container. A helper process does this, because the sender loses its own console.

use std::ffi::OsString;
use std::io;
use std::process::{Command, ExitCode, Stdio};

use mesos_containerizer_api::Helper;
use mesos_windows::{Console, Job, console};

/// The most process IDs that are passed to the helper. It needs only one that has a console.
const PIDS_MAX: usize = 100;

/// Uses the console of the `first` process, or of another one if it has exited.
pub(crate) async fn send(helper: &Helper, first: Option<u32>, job: &Job) -> io::Result<()> {
    let mut pids = job.pids()?;
    pids.sort_by_key(|pid| Some(*pid) != first);
    let mut command = Command::new(&helper.program);
    command.args(&helper.arguments).args(pids.iter().take(PIDS_MAX).map(u32::to_string));
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::piped());
    let output = mesos_windows::spawn(command, Console::Detached, [])?.wait_with_output().await?;
    if output.status.success() {
        return Ok(());
    }
    Err(io::Error::other(format!(
        "failed to send Ctrl-C: {}",
        String::from_utf8_lossy(&output.stderr).trim()
    )))
}

/// The `main` of the [`Helper`]. The arguments are the container's process IDs.
pub fn launch_main(arguments: Vec<OsString>) -> ExitCode {
    let pids: Vec<u32> = arguments.iter().filter_map(|pid| pid.to_str()?.parse().ok()).collect();
    match console::interrupt(&pids) {
        Ok(_) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
