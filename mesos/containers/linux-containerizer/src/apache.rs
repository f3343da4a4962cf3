//! Detection of containers that an Apache Mesos agent left running. They cannot be recovered.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use nix::unistd::{SysconfVar, sysconf};
use procfs_core::{FromRead, Uptime};
use stout::proc;

use crate::runtime::{ContainerDir, RuntimeDir};
use crate::supervisors::supervised_directory;

/// The tolerance for comparing a process's start with a file's modification time.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(5);

/// Returns the process IDs of the running containers of Apache Mesos: those under `--runtime_dir`, and those in
/// `pid_files` that this containerizer did not start. Blocks the calling thread.
///
/// # Errors
///
/// Fails if the directory cannot be listed.
pub fn apache_mesos_processes(runtime_dir: &Path, mut pid_files: Vec<PathBuf>) -> io::Result<BTreeSet<u32>> {
    let (runtime, mut own) = (RuntimeDir::new(runtime_dir), BTreeSet::new());
    for directory in runtime.list()?.iter().map(|id| runtime.container(id)) {
        match directory.is_from_apache_mesos() {
            true => pid_files.push(directory.file(ContainerDir::PID)),
            false => own.extend(directory.read_number::<u32>(ContainerDir::PID).ok().flatten()),
        }
    }
    let is_foreign = |pid: &u32| !own.contains(pid) && supervised_directory(*pid).is_none();
    Ok(pid_files.iter().filter_map(|file| running(file)).filter(is_foreign).collect())
}

fn running(pid_file: &Path) -> Option<u32> {
    let pid = std::fs::read_to_string(pid_file).ok()?.trim().parse().ok()?;
    let stat = proc::stat(pid).ok()?.filter(|stat| !stat.has_exited())?;
    let file_age = pid_file.metadata().ok()?.modified().ok()?.elapsed().unwrap_or_default();
    // A process that is younger than the file has only reused the ID.
    age(&stat).is_none_or(|age| age + CLOCK_TOLERANCE >= file_age).then_some(pid)
}

fn age(stat: &proc::Stat) -> Option<Duration> {
    let uptime = Uptime::from_file("/proc/uptime").ok()?.uptime_duration().as_secs();
    let ticks_per_second = u64::try_from(sysconf(SysconfVar::CLK_TCK).ok()??).ok()?;
    Some(Duration::from_secs(uptime.saturating_sub(stat.start_ticks.checked_div(ticks_per_second)?)))
}
