//! File metadata.

use std::fs::{self, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, lchown};
use std::path::Path;

use mesos_linux::user_namespace::Ids;
use nix::fcntl::AT_FDCWD;
use nix::sys::stat::{UtimensatFlags, utimensat};
use nix::sys::time::{TimeSpec, TimeValLike};

/// The extended attributes that an image may set: file capabilities and the `user` namespace. In particular
/// this excludes `trusted.overlay.*`, with which a layer could reach into other layers.
const EXTENDED: [&str; 2] = ["security.capability", "user."];

/// The mode, owner, modification time and extended attributes of a file.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Attributes {
    /// Includes the setuid, setgid and sticky bits.
    pub(crate) mode: u32,
    pub(crate) uid: u32,
    pub(crate) gid: u32,
    /// Seconds since the Unix epoch.
    pub(crate) modified: i64,
    pub(crate) extended: Vec<(String, Vec<u8>)>,
}

/// Returns whether an image may set an extended attribute. The overlay attributes of [`crate::stack`] are
/// excluded even in the `user` namespace, because a directory recreated with them in a higher layer would
/// hide its previous contents.
pub(crate) fn may_be_set(name: &str) -> bool {
    !name.starts_with("user.overlay.")
        && EXTENDED.iter().any(|known| name == *known || known.ends_with('.') && name.starts_with(known))
}

impl Attributes {
    /// Reads the attributes of an existing file.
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

    /// Applies all attributes except the modification time. Ownership is changed only when running as root.
    pub(crate) fn apply(&self, path: &Path, is_link: bool) -> io::Result<()> {
        if nix::unistd::geteuid().is_root() {
            match lchown(path, Some(self.uid), Some(self.gid)) {
                // The user namespace lacks these IDs, so the file stays root's.
                Err(error) if error.kind() == io::ErrorKind::InvalidInput && Ids::current() != Ids::Host => {}
                changed => changed?,
            }
        }
        if is_link {
            return Ok(());
        }
        // This must follow the `chown`, which clears the setuid bit and file capabilities.
        fs::set_permissions(path, Permissions::from_mode(self.mode))?;
        for (name, value) in &self.extended {
            match xattr::set(path, name, value) {
                // Not all file systems support extended attributes, and not all users may set them.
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

    /// Applies the modification time. For a directory, call this after all its entries have been created.
    pub(crate) fn apply_time(&self, path: &Path) -> io::Result<()> {
        let time = TimeSpec::seconds(self.modified);
        Ok(utimensat(AT_FDCWD, path, &time, &time, UtimensatFlags::NoFollowSymlink)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn images_cannot_set_overlay_attributes() {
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
