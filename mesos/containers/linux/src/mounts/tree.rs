//! Detached mounts, which are configured before they become visible.

use std::io;
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};

use nix::errno::Errno;
use nix::mount::{MsFlags, mount};

use super::{NONE, PathHandle};

const OPEN_TREE_CLONE: libc::c_int = 1;
/// Flags that select the descriptor itself and all mounts under it.
const WHOLE: libc::c_int = libc::AT_EMPTY_PATH | libc::AT_RECURSIVE;
/// `MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH`.
const BETWEEN_DESCRIPTORS: libc::c_uint = 0x44;
const MOUNT_ATTR_RDONLY: u64 = 1;

/// The kernel's `struct mount_attr`.
#[repr(C)]
#[derive(Default)]
struct Attributes {
    set: u64,
    clear: u64,
    propagation: u64,
    user_namespace: u64,
}

/// A detached, recursive bind mount of a file or directory. It can be attached in a different mount namespace
/// from the one in which it was created.
#[derive(Debug)]
pub struct Tree(PathHandle);

impl Tree {
    /// Creates a detached bind mount of `source`.
    ///
    /// # Errors
    ///
    /// Fails if the caller is not root or `source` is not in the caller's mount namespace.
    pub fn of(source: &PathHandle) -> io::Result<Self> {
        let flags = OPEN_TREE_CLONE | libc::O_CLOEXEC | WHOLE;
        // SAFETY: the descriptor is open, and the path is NUL-terminated.
        let result = unsafe { libc::syscall(libc::SYS_open_tree, source.0.as_raw_fd(), c"".as_ptr(), flags) };
        let opened = Errno::result(result)? as RawFd;
        // SAFETY: the kernel has just created this descriptor, and nothing else owns it.
        Ok(Self(PathHandle(unsafe { OwnedFd::from_raw_fd(opened) })))
    }

    /// Returns the root of the tree.
    #[must_use]
    pub fn place(&self) -> &PathHandle {
        &self.0
    }

    /// Stops mounts and unmounts in this tree from propagating to its source.
    ///
    /// # Errors
    ///
    /// Fails on kernels older than Linux 5.12.
    pub fn isolate_propagation(&self) -> io::Result<()> {
        Ok(self.set(&Attributes { propagation: MsFlags::MS_SLAVE.bits(), ..Attributes::default() })?)
    }

    /// Attaches the tree at `target`. With `read_only`, the mount is read-only from the start, including
    /// wherever it propagates.
    ///
    /// # Errors
    ///
    /// Fails if only one of the tree and `target` is a directory, or the caller is not root.
    pub fn attach(self, target: &PathHandle, read_only: bool) -> io::Result<()> {
        match if read_only { self.make_read_only() } else { Ok(()) } {
            Ok(()) => self.move_to(target),
            // Before Linux 5.12, only the top mount can be made read-only, and only after it is attached.
            Err(Errno::ENOSYS) => {
                self.move_to(target)?;
                let flags = MsFlags::MS_BIND | MsFlags::MS_REMOUNT | MsFlags::MS_RDONLY;
                Ok(mount(NONE, &self.0.path(), NONE, flags, NONE)?)
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Makes the tree writable even if its source is mounted read-only. The source is not affected.
    ///
    /// # Errors
    ///
    /// Fails on kernels older than Linux 5.12.
    pub fn make_writable(&self) -> io::Result<()> {
        Ok(self.set(&Attributes { clear: MOUNT_ATTR_RDONLY, ..Attributes::default() })?)
    }

    pub(crate) fn make_read_only(&self) -> nix::Result<()> {
        self.set(&Attributes { set: MOUNT_ATTR_RDONLY, ..Attributes::default() })
    }

    fn set(&self, attributes: &Attributes) -> nix::Result<()> {
        let (tree, size) = (self.0.0.as_raw_fd(), size_of::<Attributes>());
        // SAFETY: the descriptor is open, the path is NUL-terminated, and `attributes` is the structure that
        // this call expects.
        let result =
            unsafe { libc::syscall(libc::SYS_mount_setattr, tree, c"".as_ptr(), WHOLE, attributes, size) };
        Errno::result(result).map(drop)
    }

    fn move_to(&self, target: &PathHandle) -> io::Result<()> {
        let (from, to, empty) = (self.0.0.as_raw_fd(), target.0.as_raw_fd(), c"".as_ptr());
        // SAFETY: both descriptors are open, and the path is NUL-terminated.
        let result =
            unsafe { libc::syscall(libc::SYS_move_mount, from, empty, to, empty, BETWEEN_DESCRIPTORS) };
        Errno::result(result)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::mounts::{bind, isolate_mount_propagation};
    use crate::namespaces::Namespace;

    /// A peer receives a mount with its initial flags. Later flag changes do not propagate.
    #[test]
    fn read_only_mount_is_read_only_in_peers_after_its_target_is_renamed_as_root() {
        if !nix::unistd::geteuid().is_root() {
            return stout::testing::skip("requires root");
        }
        let directory = tempfile::tempdir().unwrap();
        let [source, shared, peer] = ["source", "shared", "peer"].map(|name| directory.path().join(name));
        let test = move || {
            Namespace::Mount.create().unwrap();
            isolate_mount_propagation().unwrap();
            for path in [&source, &shared.join("target"), &peer] {
                fs::create_dir_all(path).unwrap();
            }
            bind(&shared, &shared).unwrap();
            mount(NONE, &shared, NONE, MsFlags::MS_SHARED, NONE).unwrap();
            bind(&shared, &peer).unwrap();
            let target = PathHandle::at(&shared.join("target")).unwrap();
            fs::rename(shared.join("target"), shared.join("moved")).unwrap();
            Tree::of(&PathHandle::at(&source).unwrap()).unwrap().attach(&target, true).unwrap();
            for seen in [shared, peer] {
                let error = fs::write(seen.join("moved/file"), "x").unwrap_err();
                assert_eq!(error.kind(), io::ErrorKind::ReadOnlyFilesystem);
            }
            fs::write(source.join("file"), "x").unwrap();
        };
        std::thread::spawn(test).join().unwrap();
    }
}
