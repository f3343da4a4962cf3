//! Mounts and unmounts volumes in a running container when a symlink is not enough: the container has its own
//! root filesystem, it does not see the host's volumes, or the volume is read-only.

use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use mesos_linux::mounts::{Missing, PathHandle, Tree, unmount};
use mesos_linux::namespaces::{Namespace, with_mounts_of};

use super::VolumeChange;
use crate::ContainerError;
use crate::helper::Spec;
use crate::isolator::Subject;
use crate::runtime::ContainerDir;

impl VolumeChange {
    /// Applies the change to a container's mounts. Idempotent and blocking.
    pub(crate) fn mount(&self, subject: &Subject) -> Result<(), ContainerError> {
        if self.add.is_empty() && self.remove.is_empty() {
            return Ok(());
        }

        let found = MountNamespace::of(subject)
            .map_err(ContainerError::file("enter the container of", &subject.record.directory))?;
        let Some(MountNamespace { mounts, sandbox }) = found else { return Ok(()) };
        for volume in &self.remove {
            detach(&mounts, &volume.directory, &sandbox.join(&volume.path))
                .map_err(ContainerError::file("unmount", &volume.directory))?;
        }
        self.change_owner(&subject.record.directory)?;
        for volume in &self.add {
            let read_only = subject.record.is_read_only(volume);
            attach(&mounts, &volume.directory, &sandbox.join(&volume.path), read_only)
                .map_err(ContainerError::file("mount", &volume.directory))?;
        }
        Ok(())
    }

    /// Makes the targets of the links follow the change, in a container that sees the host's files but only its own
    /// volumes. Idempotent and blocking.
    pub(crate) fn reveal(&self, subject: &Subject) -> Result<(), ContainerError> {
        let record = &subject.record;
        if self.remove.is_empty() && record.volumes.is_empty() {
            return Ok(());
        }
        let found = subject.directory.read_json::<Spec>(ContainerDir::LAUNCH_INFO).and_then(|spec| {
            let may_hide = spec.is_some_and(|spec| spec.isolation.has_mounts() && spec.task.is_none());
            if may_hide { own_mounts(&subject.directory) } else { Ok(None) }
        });
        let found = found.map_err(ContainerError::file("enter the container of", &record.directory))?;
        let Some(mounts) = found else { return Ok(()) };
        let is_kept = |directory| record.volumes.iter().any(|volume| volume.directory == directory);
        for directory in self.remove.iter().map(|it| it.directory.as_path()).filter(|it| !is_kept(*it)) {
            // A read-only mount can cover the writable one.
            detach(&mounts, directory, directory)
                .and_then(|()| detach(&mounts, directory, directory))
                .map_err(ContainerError::file("unmount", directory))?;
        }
        for volume in &record.volumes {
            attach(&mounts, &volume.directory, &volume.directory, record.is_read_only(volume))
                .map_err(ContainerError::file("mount", &volume.directory))?;
        }
        Ok(())
    }
}

/// A handle to a container's mount namespace.
struct MountNamespace {
    mounts: File,
    /// The sandbox path inside the container.
    sandbox: std::path::PathBuf,
}

impl MountNamespace {
    /// Opens the container's mount namespace. Returns `None` if its command has exited.
    fn of(subject: &Subject) -> io::Result<Option<Self>> {
        let directory = &subject.directory;
        if directory.progress()?.status().is_some() {
            return Ok(None);
        }
        let early = || io::Error::other("its command has not started yet");
        let command = directory.read_number(ContainerDir::COMMAND_PID)?.ok_or_else(early)?;
        let mounts = match has_own_root(subject)
            .and_then(|own| Ok((own, File::open(Namespace::Mount.of(command))?)))
        {
            Ok((true, mounts)) => mounts,
            Ok((false, _)) => return Err(early()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let is_command = is_command(directory, command)?;
        let spec = directory.read_json::<Spec>(ContainerDir::LAUNCH_INFO)?.filter(|_| is_command);
        Ok(spec.and_then(|spec| spec.isolation.sandbox).map(|sandbox| Self { mounts, sandbox }))
    }
}

/// Returns whether `pid` is still the container's command. The pid may have been reused, so this checks that
/// it is the helper's child.
fn is_command(directory: &ContainerDir, pid: u32) -> io::Result<bool> {
    let helper = directory.read_number(ContainerDir::PID)?;
    Ok(stout::proc::stat(pid).ok().flatten().is_some_and(|stat| Some(stat.ppid) == helper))
}

/// Makes the targets of a container's volume symlinks read-only or writable inside the container, according
/// to its resources.
pub(crate) fn set_modes(subject: &Subject) -> io::Result<()> {
    let Some(mounts) = own_mounts(&subject.directory)? else { return Ok(()) };
    for volume in &subject.record.volumes {
        let directory = &volume.directory.canonicalize()?;
        let source = place(directory)?;
        let wanted = subject.record.is_read_only(volume) || source.is_read_only()?;
        let tree = Tree::of(&source)?;
        with_mounts_of(&mounts, || {
            // Leave anything else that the container has put at this path.
            let Ok(target) = place(directory) else { return Ok(()) };
            if !target.is_same(&source)? {
                return Ok(());
            }
            match (target.is_read_only()?, wanted) {
                (false, true) => tree.isolate_propagation().and_then(|()| tree.attach(&target, true)),
                (true, false) => unmount_target(&target, directory),
                _ => Ok(()),
            }
        })?;
    }
    Ok(())
}

/// Returns a container's mount namespace, if its command is running in a different one than the agent.
pub(crate) fn own_mounts(directory: &ContainerDir) -> io::Result<Option<File>> {
    let Some(pid) = directory.read_number(ContainerDir::COMMAND_PID)? else { return Ok(None) };
    let opened = File::open(Namespace::Mount.of(pid));
    let mounts = match opened {
        _ if !is_command(directory, pid)? => return Ok(None),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        opened => opened?,
    };
    let ours = Namespace::Mount.of(std::process::id()).metadata()?;
    Ok((mounts.metadata()?.ino() != ours.ino()).then_some(mounts))
}

/// Returns whether a container's first process has switched its root, which it does after creating all its
/// mounts.
pub(crate) fn has_own_root(subject: &Subject) -> io::Result<bool> {
    let Some(pid) = subject.directory.read_number::<u32>(ContainerDir::COMMAND_PID)? else {
        return Ok(false);
    };
    Ok(!place(format!("/proc/{pid}/root"))?.is_same(&place("/")?)?)
}

fn place(path: impl AsRef<Path>) -> io::Result<PathHandle> {
    PathHandle::at(path.as_ref()).map_err(|error| error.cause)
}

fn attach(mounts: &File, directory: &Path, path: &Path, read_only: bool) -> io::Result<()> {
    let tree = Tree::of(&place(directory)?)?;
    tree.isolate_propagation()?;
    let missing = if tree.place().is_directory()? { Missing::MakeDirectory } else { Missing::MakeFile };
    with_mounts_of(mounts, || {
        let target = PathHandle::within(File::open("/")?, path, missing)?;
        if target.is_same(tree.place())? { Ok(()) } else { tree.attach(&target, read_only) }
    })
}

/// Unmounts a volume, leaving anything else that the container has put at its path.
fn detach(mounts: &File, directory: &Path, path: &Path) -> io::Result<()> {
    // The volume may have been destroyed already.
    let volume = place(directory).ok();
    with_mounts_of(mounts, || {
        let Ok(target) = PathHandle::within(File::open("/")?, path, Missing::Fail) else { return Ok(()) };
        if volume.map_or(Ok(true), |volume| target.is_same(&volume))? {
            unmount_target(&target, path)?;
        }
        Ok(())
    })
}

/// Unmounts `target`, which was opened at `path`. Uses the working directory, because a container's `/proc`
/// cannot be trusted to resolve a handle.
fn unmount_target(target: &PathHandle, path: &Path) -> io::Result<()> {
    let name = match (path.parent(), path.file_name()) {
        (Some(parent), Some(name)) if !target.is_directory()? => {
            PathHandle::within(File::open("/")?, parent, Missing::Fail)?.enter()?;
            Path::new(name)
        }
        _ => target.enter().map(|()| Path::new("."))?,
    };
    unmount(name).map_err(|error| error.cause)
}
