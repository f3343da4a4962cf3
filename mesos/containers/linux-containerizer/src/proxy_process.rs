//! Proxy processes: commands that represent a container in an external runtime, such as the Docker daemon.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use mesos_api::v1::ContainerStatus;
use mesos_linux::mounts::{Missing, PathHandle, Tree, unmount};

use crate::Termination;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::runtime::{ContainerDir, TerminationRecord};

/// The environment variable that gives a proxy process its runtime directory.
const DIRECTORY: &str = "MESOS_STAND_IN_DIRECTORY";

const INSTRUCTIONS: &str = "stand_in_instructions";
const STATUS: &str = "stand_in_status";
const PINNED: &str = "stand_in_pinned";
const LIMITATION: &str = "stand_in_limitation";
pub(crate) const GPUS: &str = "stand_in_gpus";

/// A [proxy process](crate::ContainerConfig::stand_in)'s channel to the containerizer. It uses files, so that
/// it works while the agent is down and status updates never wait for the external runtime.
#[derive(Debug, Clone)]
pub struct ProxyProcess(ContainerDir);

impl ProxyProcess {
    /// Returns the channel of the current process, or `None` if it was not launched as a proxy.
    pub fn from_env() -> Option<Self> {
        std::env::var_os(DIRECTORY).map(|path| Self(ContainerDir::at(path)))
    }

    /// Returns the instructions that the proxy was launched with.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn instructions(&self) -> io::Result<String> {
        Ok(self.0.read(INSTRUCTIONS)?.unwrap_or_default())
    }

    /// Returns the container's GPUs, if it has any.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn gpus(&self) -> io::Result<Option<crate::gpus::Assignment>> {
        self.0.read_json(GPUS)
    }

    /// Blocks updates of the container until the returned file is dropped. The agent updates a container
    /// before delivering a task, so an executor that starts faster than its proxy receives no task until its
    /// container status is known.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be locked.
    pub fn hold_updates(&self) -> io::Result<File> {
        let file = File::open(self.0.file(INSTRUCTIONS))?;
        file.lock()?;
        Ok(file)
    }

    /// Mounts `path` within `root` at a stable path and returns it. That path stays valid until the container
    /// terminates, regardless of symlinks later created in `root`. Creates a directory if `path` does not
    /// exist.
    ///
    /// # Errors
    ///
    /// Fails without root privileges or before Linux 5.12.
    pub fn pin(&self, root: &Path, path: &Path) -> io::Result<PathBuf> {
        let source = PathHandle::within(File::open(root)?, path, Missing::MakeDirectory)?;
        let missing = if source.is_directory()? { Missing::MakeDirectory } else { Missing::MakeFile };
        let name = Path::new(PINNED).join(self.pinned().count().to_string());
        let tree = Tree::of(&source)?;
        tree.isolate_propagation()?;
        tree.attach(&PathHandle::within(File::open(self.0.path())?, &name, missing)?, false)?;
        Ok(self.0.path().join(name))
    }

    fn pinned(&self) -> impl Iterator<Item = PathBuf> {
        std::fs::read_dir(self.0.file(PINNED)).into_iter().flatten().flatten().map(|entry| entry.path())
    }

    /// Reports the container's networks.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn report_status(&self, status: &ContainerStatus) -> io::Result<()> {
        self.0.write(STATUS, &mesos_api::json::to_string(status))
    }

    /// Reports the limit that the container exceeded.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn report_limitation(&self, limitation: &Termination) -> io::Result<()> {
        self.0.write_json(LIMITATION, &TerminationRecord::from(limitation))
    }

    /// Reports why the container could not be launched, for use in its [`Termination`].
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn report_launch_failure(&self, problem: &str) -> io::Result<()> {
        self.0.write(ContainerDir::MESSAGE, problem)
    }
}

/// The containerizer's end of the channel, which replaces all isolators for a proxy process.
pub(crate) struct ProxyIsolator;

impl Isolator for ProxyIsolator {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let directory = &launch.subject.directory;
        info.environment.insert(DIRECTORY.to_owned(), directory.path().display().to_string());
        Ok(directory.write(INSTRUCTIONS, launch.config.stand_in.as_deref().unwrap_or_default())?)
    }

    fn limitation(&self, subject: &Subject) -> Option<Termination> {
        subject.directory.read_json::<TerminationRecord>(LIMITATION).ok()?.map(Termination::from)
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        // If the file is missing, the container has just terminated and there is nothing to wait for.
        drop(ProxyProcess(subject.directory.clone()).hold_updates());
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        Ok(ProxyProcess(subject.directory.clone()).pinned().try_for_each(|path| unmount(&path))?)
    }

    fn status(&self, subject: &Subject, status: &mut ContainerStatus) -> Result<(), BoxError> {
        if let Some(text) = subject.directory.read(STATUS)? {
            status.network_infos = mesos_api::json::from_str::<ContainerStatus>(&text)?.network_infos;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pinned_path_ignores_symlinks_created_before_or_after_as_root() {
        if !nix::unistd::geteuid().is_root() {
            return mesos_testing::skip("mounting requires root");
        }
        let [runtime, volume] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let (stand_in, volume) = (ProxyProcess(ContainerDir::at(runtime.path())), volume.path());
        let pinned = stand_in.pin(volume, Path::new("part")).unwrap();
        std::fs::write(volume.join("part/passwd"), "own").unwrap();
        std::fs::rename(volume.join("part"), volume.join("away")).unwrap();
        std::os::unix::fs::symlink("/etc", volume.join("part")).unwrap();
        let seen = std::fs::read_to_string(pinned.join("passwd"));
        let again = stand_in.pin(volume, Path::new("part"));
        stand_in.pinned().for_each(|path| unmount(&path).unwrap());
        assert_eq!((seen.unwrap().as_str(), again.ok()), ("own", None));
    }
}
