//! Finds containers by their processes, for when the files that describe them are damaged or missing.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

use mesos_api::v1::ContainerId;
use mesos_containerizer_api::{Id, LostRecord};
use stout::proc;

use crate::helper::SUPERVISE;
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::watch::Identity;

/// The supervisors that are running on this host, by the runtime directory of their container.
#[derive(Debug, Default)]
pub struct Supervisors(BTreeMap<PathBuf, Identity>);

impl Supervisors {
    /// Searches all processes. Blocks the calling thread.
    ///
    /// # Errors
    ///
    /// Fails if the processes cannot be listed.
    pub fn find() -> io::Result<Self> {
        let mut leaders = proc::snapshot()?;
        leaders.retain(|stat| stat.session == stat.pid && !stat.has_exited());
        let directories: BTreeMap<u32, PathBuf> =
            leaders.iter().filter_map(|stat| Some((stat.pid, supervised_directory(stat.pid)?))).collect();
        let supervisor = |stat: &proc::Stat| {
            let directory = directories.get(&stat.pid)?;
            // The init stage is a fork with the same command line, and can outlive its supervisor.
            let command = ContainerDir::at(directory).read_number(ContainerDir::COMMAND_PID).ok().flatten();
            let is_init = directories.get(&stat.ppid) == Some(directory) || command == Some(stat.pid);
            (!is_init).then(|| (directory.clone(), Identity { pid: stat.pid, start_ticks: stat.start_ticks }))
        };
        Ok(Self(leaders.iter().filter_map(supervisor).collect()))
    }

    pub(crate) fn of(&self, directory: &ContainerDir) -> Option<Identity> {
        self.0.get(directory.path()).copied()
    }

    /// Returns the process ID of each supervisor, by the last part of its container's ID.
    pub fn pids(&self) -> BTreeMap<String, u32> {
        let name = |directory: &Path| Some(directory.file_name()?.to_str()?.to_owned());
        self.0.iter().filter_map(|(directory, process)| Some((name(directory)?, process.pid))).collect()
    }
}

/// Returns the runtime directory in the command line of a supervisor.
pub(crate) fn supervised_directory(pid: u32) -> Option<PathBuf> {
    let line = std::fs::read(format!("/proc/{pid}/cmdline")).ok()?;
    let mut arguments = line.rsplit(|byte| *byte == 0).skip_while(|argument| argument.is_empty());
    let directory = arguments.next()?;
    (arguments.next()? == SUPERVISE.as_bytes()).then(|| OsStr::from_bytes(directory).into())
}

/// Returns the running containers whose record under `runtime_dir` cannot be read. `expected` lists the root
/// containers that the agent has checkpointed. Blocks the calling thread.
///
/// # Errors
///
/// Fails if the containers or processes cannot be listed.
pub fn lost_records(runtime_dir: &Path, expected: &[ContainerId]) -> io::Result<Vec<LostRecord>> {
    let runtime = RuntimeDir::new(runtime_dir);
    let expected: Vec<Id> = expected.iter().filter_map(|id| Id::new(id).ok()).collect();
    let mut suspects = [runtime.list()?, expected.clone()].concat();
    suspects.sort();
    suspects.dedup();
    suspects
        .retain(|id| !matches!(runtime.container(id).read_json::<Record>(ContainerDir::CONFIG), Ok(Some(_))));
    if suspects.is_empty() {
        return Ok(Vec::new());
    }
    let supervisors = Supervisors::find()?;
    let lost = |id: Id| {
        let directory = runtime.container(&id);
        let is_expected = expected.contains(&id);
        // An expected container is also found if `runtime_dir` has changed.
        let by_name = || supervisors.pids().remove(&id.to_string()).filter(|_| is_expected);
        let pid = supervisors.of(&directory).map(|process| process.pid).or_else(by_name)?;
        let is_recoverable = directory.path().is_dir() && (is_expected || !id.is_root());
        Some(LostRecord { path: directory.file(ContainerDir::CONFIG), pid, is_recoverable })
    };
    Ok(suspects.into_iter().filter_map(lost).collect())
}
