//! `filesystem/shared`: containers share the host filesystem, with private directories mounted over selected
//! paths such as `/tmp`.

use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::Path;

use mesos_linux::mounts::{Missing, PathHandle};

use crate::isolation::IsolationOptions;
use crate::isolator::InputError;
use crate::isolator::volumes::{self, volumes};
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::sandbox;

/// Delegates namespace creation to `filesystem/linux`. Volumes are mounted by their own isolators.
struct Shared(Box<dyn Isolator>);

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Shared(super::linux::create(options)?)))
}

/// Creates a sandbox directory, if missing, with the owner and mode of the directory that it will be mounted
/// over.
fn make_like(sandbox: &Path, path: &Path, hidden: &Metadata) -> io::Result<()> {
    let sandbox = sandbox::open_directory(sandbox)?;
    if PathHandle::within(&sandbox, path, Missing::Fail).is_ok() {
        return Ok(());
    }
    let made = PathHandle::within(&sandbox, path, Missing::MakeDirectory)?;
    // The sandbox's user may have created a file there in the meantime.
    if !made.is_directory()? {
        return Err(io::ErrorKind::NotADirectory.into());
    }
    chown(made.path(), Some(hidden.uid()), Some(hidden.gid()))?;
    fs::set_permissions(made.path(), hidden.permissions())
}

impl Isolator for Shared {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if launch.config.rootfs.is_some() {
            return Err(
                "a container with its own root filesystem requires --isolation=filesystem/linux".into()
            );
        }
        let record = &launch.subject.record;
        for (_, volume) in volumes(launch).filter(|(_, volume)| volume.container_path.starts_with('/')) {
            let failed = |error: io::Error| InputError::volume(volume, error);
            let hidden = fs::canonicalize(&volume.container_path).map_err(failed)?;
            if record.directory.canonicalize()?.starts_with(&hidden) {
                return Err(failed(io::Error::other("it would hide the sandbox")).into());
            }
            if let Some(path) = volume.host_path.as_deref().map(Path::new)
                && path.is_relative()
                && hidden.is_dir()
                && volumes::persistent(record, path).is_none()
            {
                make_like(&record.directory, path, &hidden.metadata()?).map_err(failed)?;
            }
        }
        self.0.prepare(launch, info)
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        self.0.update(subject)
    }
}
