//! `--private_sandboxes`: hides each sandbox even from containers of the same user.
//!
//! On the host, only root can enter the directories that hold sandboxes, images and volumes. A container gets an
//! empty file system in place of that directory, with its own sandbox mounted at the usual path.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::PathBuf;

use super::{BoxError, Isolator, Launch};
use crate::IsolationOptions;
use crate::launch_info::{LaunchInfo, Mount};

const DIRECTORIES: [&str; 5] = ["slaves", "containers", "provisioner", "volumes", "csi"];

/// The sticky bit distinguishes this mode from one that an operator has set.
const CLOSED: u32 = 0o1700;

struct PrivateSandboxes(Vec<PathBuf>);

/// Closes the directories, or opens them again if the flag has been removed.
pub(crate) fn create(options: &IsolationOptions) -> Result<Option<Box<dyn Isolator>>, BoxError> {
    let directories = DIRECTORIES.map(|name| options.work_dir.join(name));
    if !options.private_sandboxes {
        for path in directories.iter().filter(|it| it.metadata().is_ok_and(|it| it.mode() & 0o7777 == CLOSED))
        {
            fs::set_permissions(path, Permissions::from_mode(0o755))?;
        }
        return Ok(None);
    }
    if !options.uses("filesystem/linux") {
        return Err(
            "filesystem/linux is required: add it to --isolation, or set --no-private_sandboxes".into()
        );
    }
    let mut closed = Vec::new();
    for path in directories {
        fs::create_dir_all(&path)?;
        fs::set_permissions(&path, Permissions::from_mode(CLOSED))?;
        closed.extend([path.canonicalize()?, path]);
    }
    Ok(Some(Box::new(PrivateSandboxes(closed))))
}

impl Isolator for PrivateSandboxes {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let sandbox = &launch.subject.record.directory;
        if info.has_mounts()
            && info.rootfs.is_none()
            && let Some(directory) = self.0.iter().find(|it| sandbox.starts_with(it))
        {
            info.mounts.push(Mount::Mask { directory: directory.clone(), except: sandbox.clone() });
        }
        Ok(())
    }
}
