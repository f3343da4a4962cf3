//! Volumes that come and go while a container runs, where a link is not enough: it has a root of its own, or may only read.

use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use mesos_linux::mounts::{Missing, Place, Tree, unmount};
use mesos_linux::namespaces::{Namespace, with_mounts_of};
use nix::sys::statvfs::{FsFlags, statvfs};

use super::VolumeChange;
use crate::ContainerError;
use crate::helper::Spec;
use crate::isolator::Subject;
use crate::runtime::ContainerDir;

impl VolumeChange {
    /// Brings the mounts of a container to where they shall be; what is so already is left alone. It blocks.
    pub(crate) fn mount(&self, subject: &Subject) -> Result<(), ContainerError> {
        if self.add.is_empty() && self.remove.is_empty() {
            return Ok(());
        }
        let failed = |doing, path: &Path| {
            let path = path.to_owned();
            move |cause| ContainerError::File { doing, path, cause }
        };
        let found =
            Inside::of(subject).map_err(failed("enter the container of", &subject.record.directory))?;
        let Some(Inside { mounts, sandbox }) = found else { return Ok(()) };
        for volume in &self.remove {
            detach(&mounts, &volume.directory, &sandbox.join(&volume.path))
                .map_err(failed("unmount", &volume.directory))?;
        }
        self.give(&subject.record.directory)?;
        for volume in &self.add {
            let read_only = subject.record.is_read_only(volume);
            attach(&mounts, &volume.directory, &sandbox.join(&volume.path), read_only)
                .map_err(failed("mount", &volume.directory))?;
        }
        Ok(())
    }
}

/// A way into a container.
struct Inside {
    mounts: File,
    /// Where it sees its sandbox.
    sandbox: std::path::PathBuf,
}

impl Inside {
    /// `None` if its command has ended.
    fn of(subject: &Subject) -> io::Result<Option<Self>> {
        let directory = &subject.directory;
        if directory.progress()?.status().is_some() {
            return Ok(None);
        }
        let early = || io::Error::other("its command does not run yet");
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

/// Another process may have the pid by now; the helper's child cannot be another.
fn is_command(directory: &ContainerDir, pid: u32) -> io::Result<bool> {
    let helper = directory.read_number(ContainerDir::PID)?;
    Ok(stout::proc::stat(pid).ok().flatten().is_some_and(|stat| Some(stat.ppid) == helper))
}

/// Makes what the links of a container lead to read-only for it, or writable again, as its resources say.
pub(crate) fn set_modes(subject: &Subject) -> io::Result<()> {
    let Some(mounts) = own_mounts(&subject.directory)? else { return Ok(()) };
    let is_read_only = |path: &Path| statvfs(path).map(|found| found.flags().contains(FsFlags::ST_RDONLY));
    for volume in &subject.record.volumes {
        let directory = volume.directory.as_path();
        let wanted = subject.record.is_read_only(volume) || is_read_only(directory)?;
        let (source, tree) = (place(directory)?, Tree::of(&place(directory)?)?);
        with_mounts_of(&mounts, || {
            // Whatever else the container has put in the place stays.
            let Ok(target) = place(directory) else { return Ok(()) };
            if !target.is_same(&source)? {
                return Ok(());
            }
            target.enter()?;
            match (is_read_only(Path::new("."))?, wanted) {
                (false, true) => tree.keep_to_itself().and_then(|()| tree.attach(&target, true)),
                (true, false) => unmount(Path::new(".")).map_err(|error| error.cause),
                _ => Ok(()),
            }
        })?;
    }
    Ok(())
}

/// The mount namespace of a container, if its command runs, and in another one than the agent.
fn own_mounts(directory: &ContainerDir) -> io::Result<Option<File>> {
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

/// Whether the first process of a container has left the machine's root, which it does after all its mounts.
pub(crate) fn has_own_root(subject: &Subject) -> io::Result<bool> {
    let Some(pid) = subject.directory.read_number::<u32>(ContainerDir::COMMAND_PID)? else {
        return Ok(false);
    };
    Ok(!place(format!("/proc/{pid}/root"))?.is_same(&place("/")?)?)
}

fn place(path: impl AsRef<Path>) -> io::Result<Place> {
    Place::at(path.as_ref()).map_err(|error| error.cause)
}

fn attach(mounts: &File, directory: &Path, path: &Path, read_only: bool) -> io::Result<()> {
    let tree = Tree::of(&place(directory)?)?;
    tree.keep_to_itself()?;
    with_mounts_of(mounts, || {
        let target = Place::within(File::open("/")?, path, Missing::MakeDirectory)?;
        if target.is_same(tree.place())? { Ok(()) } else { tree.attach(&target, read_only) }
    })
}

/// Whatever else the container has put in the place stays.
fn detach(mounts: &File, directory: &Path, path: &Path) -> io::Result<()> {
    // It may have been destroyed already.
    let volume = place(directory).ok();
    with_mounts_of(mounts, || {
        let Ok(target) = Place::within(File::open("/")?, path, Missing::Refuse) else { return Ok(()) };
        if volume.map_or_else(|| target.is_directory(), |volume| target.is_same(&volume))? {
            target.enter()?;
            unmount(Path::new(".")).map_err(|error| error.cause)?;
        }
        Ok(())
    })
}
