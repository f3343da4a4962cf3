//! `--private_sandboxes`: hides each sandbox even from containers of the same user.
//!
//! On the host, only root can enter the directories that hold sandboxes and images. A container gets an empty
//! file system in place of that directory, with its own sandbox mounted at the usual path. A persistent volume
//! is closed to other users, unless the container has a shared one.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::PathBuf;

use super::{BoxError, Isolator, Launch, Subject};
use crate::IsolationOptions;
use crate::launch_info::{LaunchInfo, Mount};
use crate::volumes::resolve_links;

const DIRECTORIES: [&str; 3] = ["slaves", "containers", "provisioner"];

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
        self.update(launch.subject)
    }

    fn update(&self, Subject { record, .. }: &Subject) -> Result<(), BoxError> {
        if record.resources.iter().any(|resource| resource.shared.is_some()) {
            return Ok(());
        }
        let roots = record.volumes.iter().filter_map(|volume| resolve_links(&volume.directory).ok()?);
        for (path, metadata) in roots.filter(|(_, it)| it.is_dir() && it.mode() & 0o007 != 0) {
            if let Err(error) = fs::set_permissions(&path, Permissions::from_mode(metadata.mode() & 0o7770)) {
                tracing::warn!(path = %path.display(), %error, "failed to close a volume to other users");
            }
        }
        Ok(())
    }
}
