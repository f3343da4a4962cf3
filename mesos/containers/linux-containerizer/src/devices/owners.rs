//! Makes a container's user the owner of its device nodes, for as long as the container has them.
//!
//! A node belongs to the host, so its original permissions are checkpointed under `--work_dir` before they
//! change. If several containers use a node, it belongs to the user of the oldest one.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use mesos_containerizer_api::Id;
use mesos_linux::mounts::{PathHandle, Tree};
use rustix::fs::{XattrFlags, getxattr, removexattr, setxattr};
use rustix::io::Errno;
use serde::{Deserialize, Serialize};

use super::Device;
use crate::isolator::Subject;
use crate::runtime::{ContainerDir, RuntimeDir};
use crate::sandbox;

const FILE: &str = "device_owners";

/// The extended attribute that holds a file's access control list.
const ACL: &str = "system.posix_acl_access";

/// The kernel's limit on the size of an extended attribute.
const ACL_SIZE_MAX: usize = 64 << 10;

/// The device nodes whose owner has been changed.
pub(crate) struct DeviceOwners {
    directory: ContainerDir,
    lock: Mutex<()>,
}

/// A node and the containers that use it, oldest first.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Node {
    identity: NodeIdentity,
    original: Access,
    leases: Vec<Lease>,
}

/// The filesystem, inode and device number of a node, which are the same through any bind mount.
type NodeIdentity = (u64, u64, u64);

/// Everything that the owner of a node could change to keep its access.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Access {
    owner: (u32, u32),
    mode: u32,
    acl: Option<Vec<u8>>,
}

/// One container's use of a node.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct Lease {
    container: Vec<String>,
    user: u32,
    device: Device,
}

impl DeviceOwners {
    pub(crate) fn new(work_dir: &Path) -> Self {
        Self { directory: ContainerDir::at(work_dir.join("isolators")), lock: Mutex::default() }
    }

    /// Assigns a container's devices to its user, and restores those that it no longer has.
    pub(crate) fn assign(&self, subject: &Subject) -> io::Result<()> {
        let devices = super::of(subject)?;
        let user = subject.record.user.as_deref().filter(|_| !devices.is_empty());
        let Some((user, _)) = sandbox::owner(user)?.filter(|(user, _)| !user.is_root()) else {
            return self.restore(&subject.id);
        };
        let (container, user) = (subject.id.names(), user.as_raw());
        let lease = |device| Lease { container: container.to_vec(), user, device };
        let wanted: Vec<Lease> = devices.into_iter().map(lease).collect();
        self.change(&wanted, |lease| lease.container == container && !wanted.contains(lease))
    }

    /// Takes all devices away from a container's user.
    pub(crate) fn restore(&self, id: &Id) -> io::Result<()> {
        self.change(&[], |lease| lease.container == id.names())
    }

    /// Takes the devices away from the users of all containers that no longer exist.
    pub(crate) fn restore_due(&self, runtime: &RuntimeDir) -> io::Result<()> {
        let is_live = |id: Id| {
            let directory = runtime.container(&id);
            directory.file(ContainerDir::CONFIG).exists()
                && !directory.file(ContainerDir::TERMINATION).exists()
        };
        self.change(&[], |lease| !Id::from_names(lease.container.clone()).is_some_and(is_live))
    }

    /// Adds and ends leases. A lease is checkpointed before it takes effect and until it has been undone.
    fn change(&self, wanted: &[Lease], ends: impl Fn(&Lease) -> bool) -> io::Result<()> {
        if !crate::rootless::is_privileged() {
            return Ok(());
        }
        let _lock = self.lock.lock().unwrap_or_else(PoisonError::into_inner);
        let before: Vec<Node> = self.directory.read_json(FILE)?.unwrap_or_default();
        let mut nodes = before.clone();
        for lease in wanted {
            add(&mut nodes, lease).map_err(|error| failed(&lease.device.path, &error))?;
        }
        self.checkpoint(&before, &nodes)?;
        let (added, mut applied) = (nodes.clone(), Ok(()));
        for node in &mut nodes {
            let staying: Vec<Lease> = node.leases.iter().filter(|lease| !ends(lease)).cloned().collect();
            if staying.len() < node.leases.len() || staying.iter().any(|lease| wanted.contains(lease)) {
                applied = applied.and(node.apply(&staying).map(|()| node.leases = staying));
            }
        }
        nodes.retain(|node| !node.leases.is_empty());
        self.checkpoint(&added, &nodes).and(applied)
    }

    fn checkpoint(&self, before: &[Node], nodes: &[Node]) -> io::Result<()> {
        if before == nodes {
            return Ok(());
        }
        stout::fs::create_dir_durable(self.directory.path())?;
        self.directory.write_json(FILE, &nodes)
    }
}

fn add(nodes: &mut Vec<Node>, lease: &Lease) -> io::Result<()> {
    let identity = identity(&lease.device.path)?;
    match nodes.iter_mut().find(|node| node.identity == identity) {
        Some(node) if node.leases.contains(lease) => {}
        Some(node) => node.leases.push(lease.clone()),
        None => {
            nodes.push(Node {
                identity,
                original: Access::of(&lease.device.path)?,
                leases: vec![lease.clone()],
            });
        }
    }
    Ok(())
}

fn identity(path: &Path) -> io::Result<NodeIdentity> {
    path.symlink_metadata().map(|found| (found.dev(), found.ino(), found.rdev()))
}

fn failed(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("failed to change the owner of device {}: {error}", path.display()))
}

impl Node {
    /// Sets the permissions that these leases call for. Does nothing if the node no longer exists.
    fn apply(&self, leases: &[Lease]) -> io::Result<()> {
        let mut paths = self.leases.iter().map(|lease| &lease.device.path);
        let Some(path) = paths.find(|path| identity(path).is_ok_and(|found| found == self.identity)) else {
            return Ok(());
        };
        let mut access = self.original.clone();
        if let Some(&Lease { user, .. }) = leases.first() {
            let writes = leases.iter().any(|lease| lease.user == user && !lease.device.read_only);
            // Keep the group, whose permissions would otherwise go to other users.
            access.owner.0 = user;
            access.mode = access.mode & 0o077 | if writes { 0o600 } else { 0o400 };
        }
        let is_read_only = |error: &io::Error| error.kind() == io::ErrorKind::ReadOnlyFilesystem;
        let applied = match access.set(path) {
            // Plugins publish a read-only device as a read-only bind mount.
            Err(error) if is_read_only(&error) => {
                writable(path).and_then(|tree| access.set(&tree.place().path()))
            }
            applied => applied,
        };
        applied.or_else(|error| if is_read_only(&error) { Ok(()) } else { Err(failed(path, &error)) })
    }
}

/// Returns a private, writable mount of `path`.
fn writable(path: &Path) -> io::Result<Tree> {
    let tree = Tree::of(&PathHandle::at(path).map_err(|error| error.cause)?)?;
    tree.make_writable().map(|()| tree)
}

impl Access {
    fn of(path: &Path) -> io::Result<Self> {
        let (metadata, mut acl) = (path.metadata()?, vec![0; ACL_SIZE_MAX]);
        let acl = match getxattr(path, ACL, &mut acl[..]) {
            Ok(length) => acl.get(..length).map(<[u8]>::to_vec),
            Err(Errno::NODATA | Errno::NOTSUP) => None,
            Err(error) => return Err(error.into()),
        };
        Ok(Self { owner: (metadata.uid(), metadata.gid()), mode: metadata.mode() & 0o7777, acl })
    }

    fn set(&self, path: &Path) -> io::Result<()> {
        // Change the owner first, so that the previous one cannot undo the other changes.
        chown(path, Some(self.owner.0), Some(self.owner.1))?;
        let acl = match &self.acl {
            Some(acl) => setxattr(path, ACL, acl, XattrFlags::empty()),
            None => removexattr(path, ACL),
        };
        match acl {
            Ok(()) | Err(Errno::NODATA | Errno::NOTSUP) => {
                fs::set_permissions(path, Permissions::from_mode(self.mode))
            }
            Err(error) => Err(error.into()),
        }
    }
}
