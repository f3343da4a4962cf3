//! What a file is beside its content.

use std::fs::{self, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, lchown};
use std::path::Path;

use nix::fcntl::AT_FDCWD;
use nix::sys::stat::{UtimensatFlags, utimensat};
use nix::sys::time::{TimeSpec, TimeValLike};

/// All that can be set: what a program may do beyond its user's rights, and what users write themselves.
/// Above all not `trusted.overlay.*`, by which a layer could reach into others.
const EXTENDED: [&str; 2] = ["security.capability", "user."];

/// Mode, owner, time and extended attributes of a file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Attributes {
    /// With set-user-id, set-group-id and sticky bits.
    pub(crate) mode: u32,
    pub(crate) uid: u32,
    pub(crate) gid: u32,
    /// Seconds since 1970.
    pub(crate) modified: i64,
    pub(crate) extended: Vec<(String, Vec<u8>)>,
}

/// Whether an image may set an extended attribute. Those of [`crate::stack`] are no user's, whoever may write them: a
/// directory that is made anew in a higher layer would hide what it had.
pub(crate) fn may_be_set(name: &str) -> bool {
    !name.starts_with("user.overlay.")
        && EXTENDED.iter().any(|known| name == *known || known.ends_with('.') && name.starts_with(known))
}

impl Attributes {
    /// Those of a file that is there.
    pub(crate) fn of(path: &Path, metadata: &Metadata) -> io::Result<Self> {
        let mut extended = Vec::new();
        if !metadata.is_symlink() {
            for name in xattr::list(path).into_iter().flatten() {
                let Some(name) = name.to_str().filter(|name| may_be_set(name)) else { continue };
                if let Some(value) = xattr::get(path, name)? {
                    extended.push((name.to_owned(), value));
                }
            }
        }
        Ok(Self {
            mode: metadata.mode() & 0o7777,
            uid: metadata.uid(),
            gid: metadata.gid(),
            modified: metadata.mtime(),
            extended,
        })
    }

    /// Gives all but the time to a file. Only root can give files away; for others they stay theirs.
    pub(crate) fn apply(&self, path: &Path, is_link: bool) -> io::Result<()> {
        if nix::unistd::geteuid().is_root() {
            lchown(path, Some(self.uid), Some(self.gid))?;
        }
        if is_link {
            return Ok(());
        }
        // After the owner: a change of that takes the set-user-id bit and the capabilities away.
        fs::set_permissions(path, Permissions::from_mode(self.mode))?;
        for (name, value) in &self.extended {
            match xattr::set(path, name, value) {
                // Not every file system has them, and not everybody may set them.
                Err(error)
                    if matches!(
                        error.kind(),
                        io::ErrorKind::Unsupported | io::ErrorKind::PermissionDenied
                    ) => {}
                result => result?,
            }
        }
        Ok(())
    }

    /// Gives the time to a file; for a directory once nothing more is made in it.
    pub(crate) fn apply_time(&self, path: &Path) -> io::Result<()> {
        let time = TimeSpec::seconds(self.modified);
        Ok(utimensat(AT_FDCWD, path, &time, &time, UtimensatFlags::NoFollowSymlink)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_of_the_overlay_file_system_are_not_for_images() {
        for (name, expected) in [
            ("user.color", true),
            ("security.capability", true),
            ("user.overlay.opaque", false),
            ("trusted.overlay.opaque", false),
            ("security.capabilities", false),
        ] {
            assert_eq!(may_be_set(name), expected, "{name}");
        }
    }
}
