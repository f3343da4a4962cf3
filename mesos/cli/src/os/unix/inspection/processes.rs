//! Finds the daemons that run on this machine.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use anyhow::Context as _;
use mesos_auth::Role;
use procfs_core::FromRead;
use procfs_core::process::{LimitValue, Limits};

use crate::aliases;
use crate::os::facts::DaemonProcess;

/// Returns the running daemons, ordered by process ID.
pub(crate) fn daemons() -> anyhow::Result<Vec<DaemonProcess>> {
    // With the mount option `hidepid`, the list would silently lack the processes of other users.
    fs::read("/proc/1/cmdline").context("cannot see the processes of other users in /proc")?;
    let entries = fs::read_dir("/proc").context("cannot list /proc")?;
    let pids = entries.flatten().filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let mut daemons: Vec<_> = pids.filter_map(daemon).collect();
    daemons.sort_by_key(|daemon| daemon.pid);
    Ok(daemons)
}

/// Returns `None` if the process is not a daemon, or has exited.
fn daemon(pid: u32) -> Option<DaemonProcess> {
    let directory = PathBuf::from(format!("/proc/{pid}"));
    let arguments = aliases::expand(strings(&directory.join("cmdline"))?);
    let role = role(&arguments)?;
    let open_files_max = open_files_max(&directory);
    if open_files_max.is_err() && !directory.exists() {
        return None;
    }
    let work_dir = work_dir_flag(&arguments).or_else(|| work_dir_variable(&directory));
    let work_dir = work_dir.map(|path| {
        let link = directory.join("cwd");
        // An absolute path replaces the current directory.
        as_seen_by(&directory, fs::read_link(&link).unwrap_or(link).join(path))
    });
    Some(DaemonProcess { role, pid, open_files_max, work_dir })
}

/// Returns the path at which this command reaches the file that another process has at `path`. The two differ
/// if that process has other mounts, as in a container.
fn as_seen_by(process: &Path, path: PathBuf) -> PathBuf {
    let through_root = process.join("root").join(path.trim_prefix("/"));
    let identity = |path: &Path| fs::metadata(path).ok().map(|file| (file.dev(), file.ino()));
    match identity(&through_root) {
        Some(file) if identity(&path) != Some(file) => through_root,
        _ => path,
    }
}

/// Reads a file of NUL-terminated strings.
fn strings(path: &Path) -> Option<Vec<String>> {
    let bytes = fs::read(path).ok()?;
    Some(String::from_utf8_lossy(&bytes).split_terminator('\0').map(str::to_owned).collect())
}

fn role(arguments: &[String]) -> Option<Role> {
    let (program, rest) = arguments.split_first()?;
    let name = Path::new(program).file_name()?.to_str()?;
    if !matches!(name, "mesos" | "mesos-master" | "mesos-agent" | "mesos-slave") {
        return None;
    }
    match rest {
        [command, ..] if command == "master" => Some(Role::Master),
        [command, ..] if command == "agent" => Some(Role::Agent),
        [command, verb, ..] if command == "job" && verb == "serve" => Some(Role::Framework),
        _ => None,
    }
}

fn work_dir_flag(arguments: &[String]) -> Option<String> {
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        match argument.split_once('=') {
            Some(("--work_dir" | "--work-dir", value)) => return Some(value.to_owned()),
            None if argument == "--work_dir" || argument == "--work-dir" => return arguments.next().cloned(),
            _ => {}
        }
    }
    None
}

fn work_dir_variable(process: &Path) -> Option<String> {
    let variables = strings(&process.join("environ"))?;
    variables.iter().find_map(|variable| variable.strip_prefix("MESOS_WORK_DIR=")).map(str::to_owned)
}

/// Returns the soft limit, if there is one.
fn open_files_max(process: &Path) -> io::Result<Option<u64>> {
    let limits = Limits::from_file(process.join("limits")).map_err(io::Error::other)?;
    Ok(match limits.max_open_files.soft_limit {
        LimitValue::Unlimited => None,
        LimitValue::Value(max) => Some(max),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arguments(line: &str) -> Vec<String> {
        aliases::expand(line.split(' ').map(str::to_owned).collect())
    }

    #[test]
    fn daemons_are_recognized_under_all_their_names() {
        for (line, expected) in [
            ("/usr/bin/mesos master --port=1", Some(Role::Master)),
            ("/usr/sbin/mesos-slave --port=1", Some(Role::Agent)),
            ("mesos job serve", Some(Role::Framework)),
            ("mesos agent list", None),
            ("mesos job status", None),
            ("consul agent", None),
            ("", None),
        ] {
            assert_eq!(role(&arguments(line)), expected, "{line}");
        }
    }

    #[test]
    fn work_dir_of_a_daemon_with_other_mounts_is_reached_through_its_root() {
        let process = tempfile::tempdir().unwrap();
        let inside = process.path().join("root/only/in/the/container");
        fs::create_dir_all(&inside).unwrap();
        assert_eq!(as_seen_by(process.path(), "/only/in/the/container".into()), inside);
        assert_eq!(as_seen_by(Path::new("/proc/self"), inside.clone()), inside);
        assert_eq!(as_seen_by(process.path(), "/absent".into()), Path::new("/absent"));
    }

    #[test]
    fn work_dir_is_found_in_both_flag_forms() {
        assert_eq!(work_dir_flag(&arguments("mesos agent --work_dir=/a=b")).as_deref(), Some("/a=b"));
        assert_eq!(work_dir_flag(&arguments("mesos agent --work_dir /a")).as_deref(), Some("/a"));
        assert_eq!(work_dir_flag(&arguments("mesos agent --work_dir")), None);
    }
}
