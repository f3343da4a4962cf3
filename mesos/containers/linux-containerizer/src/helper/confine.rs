//! Applies the isolators' launch settings to a container's first process.

use std::fs::{File, OpenOptions, Permissions};
use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt, chown, fchown, symlink};
use std::path::{Path, PathBuf};

use mesos_linux::mounts::{self, Missing, PathHandle, Tree};
use mesos_linux::namespaces::{Namespace, create_cgroup_namespace, with_mounts_of};
use mesos_linux::process::Identity;
use mesos_linux::{KernelError, cgroups, limits};
use nix::fcntl::{OFlag, open};
use nix::sys::stat::{Mode, SFlag, makedev, mknod, umask};

use super::HelperError;
use super::hooks::PendingHooks;
use crate::cgroup_view::CgroupView;
use crate::launch_info::{DeviceMount, LaunchInfo, Mount, RootedPath};
use crate::sandbox;

const CGROUPS: &str = "sys/fs/cgroup";
const SHARED_MEMORY: &str = "/dev/shm";

/// Symbolic links that programs expect in `/dev`.
const DEVICE_LINKS: [(&str, &str); 5] = [
    ("pts/ptmx", "/dev/ptmx"),
    ("/proc/self/fd", "/dev/fd"),
    ("/proc/self/fd/0", "/dev/stdin"),
    ("/proc/self/fd/1", "/dev/stdout"),
    ("/proc/self/fd/2", "/dev/stderr"),
];

/// Joins the container's cgroups, so that all further resource usage is charged to the container.
pub(super) fn join_cgroups(info: &LaunchInfo) -> Result<(), KernelError> {
    info.cgroups.iter().try_for_each(|cgroup| cgroups::join(cgroup))
}

/// Enters the container's namespaces and sets up its mounts and root filesystem.
pub(super) fn enter(info: &LaunchInfo) -> Result<(), KernelError> {
    // Any user must be able to pass the mount points, and an image expects the umask that it has in Docker.
    let inherited = umask(crate::umask::STANDARD);
    enter_namespaces(info)?;
    if info.sandbox.is_none() {
        umask(info.umask.map_or(inherited, Mode::from_bits_truncate));
    }
    Ok(())
}

fn enter_namespaces(info: &LaunchInfo) -> Result<(), KernelError> {
    let shared_memory = info.shared_memory_of.as_deref().map_or(Ok(None), copy_shared_memory)?;
    let hooks = info.hooks.as_ref().map_or(Ok(None), PendingHooks::of)?;
    // Enter the mount namespace last, because paths resolve differently afterward.
    let (mounts, others): (Vec<_>, Vec<_>) =
        info.enter.iter().partition(|(kind, _)| *kind == Namespace::Mount);
    others.into_iter().chain(mounts).try_for_each(|(kind, path)| kind.enter(path))?;
    info.create.iter().try_for_each(|kind| kind.create())?;
    if let Some(name) = &info.hostname {
        let path = Path::new("/proc/sys/kernel/hostname");
        nix::unistd::sethostname(name).map_err(|error| KernelError::new("write", path, error.into()))?;
    }
    if info.cgroup_view == Some(CgroupView::Unified) {
        create_cgroup_namespace()?;
    }
    if !info.has_mounts() {
        return Ok(());
    }
    // Clone these while the namespace still propagates mounts.
    let shared: Vec<Tree> = info.shared.iter().map(|path| copy(path)).collect::<Result<_, _>>()?;
    mounts::isolate_mount_propagation()?;
    info.mounts.iter().try_for_each(|it| mount(it, info))?;
    if let Some((view, rootfs)) = info.cgroup_view.as_ref().zip(info.rootfs.as_ref()) {
        mount_cgroups(view, rootfs, info)?;
    }
    if let Some(tree) = shared_memory {
        let target = find(&RootedPath::new(info.root(), SHARED_MEMORY), Missing::MakeDirectory)?;
        tree.attach(&target, false)
            .map_err(|cause| KernelError::new("mount on", Path::new(SHARED_MEMORY), cause))?;
    }
    hooks.map_or(Ok(()), PendingHooks::run)?;
    info.rootfs.as_deref().map_or(Ok(()), mounts::change_root)?;
    // Attach only after the old root is detached. Otherwise their submounts would be unmounted with it,
    // on the host too.
    for (path, tree) in info.shared.iter().zip(shared) {
        let target =
            std::fs::create_dir_all(path).and_then(|()| PathHandle::at(path).map_err(|error| error.cause));
        let attached = target.and_then(|target| tree.attach(&target, false));
        attached.map_err(|cause| KernelError::new("mount on", path, cause))?;
    }
    if info.rootfs.is_some() {
        for (target, link) in DEVICE_LINKS {
            // An existing entry is acceptable.
            let _ = symlink(target, link);
        }
        if let Some(directory) = info.working_directory() {
            // A failure is reported later, when the command changes into this directory.
            let _ = in_root(&directory, Missing::MakeDirectory);
        }
    }
    Ok(())
}

fn mount_cgroups(view: &CgroupView, rootfs: &Path, info: &LaunchInfo) -> Result<(), KernelError> {
    let place = RootedPath::new(rootfs, CGROUPS);
    let target = || find(&place, Missing::Fail);
    let CgroupView::Separate(controllers) = view else {
        return mounts::virtual_file_system("cgroup2", &target()?.path(), "ro");
    };
    mounts::virtual_file_system("tmpfs", &target()?.path(), "mode=755")?;
    for (name, directory) in controllers {
        let to = RootedPath::new(rootfs, place.path.join(name));
        mount(&Mount::Bind { from: RootedPath::at(directory), to, read_only: true, make: true }, info)?;
    }
    mounts::restrict(&target()?.path(), &["ro", "nosuid", "nodev", "noexec"].map(str::to_owned))
}

fn copy_shared_memory(namespace: &Path) -> Result<Option<Tree>, KernelError> {
    let mut tree = None;
    let copy = || {
        tree = Some(Tree::of(&in_root(Path::new(SHARED_MEMORY), Missing::Fail)?)?);
        Ok(())
    };
    let copied = File::open(namespace).and_then(|namespace| with_mounts_of(&namespace, copy));
    copied.map(|()| tree).map_err(|cause| KernelError::new("share /dev/shm of", namespace, cause))
}

fn copy(directory: &Path) -> Result<Tree, KernelError> {
    Tree::of(&PathHandle::at(directory)?)
        .map_err(|cause| KernelError::new("copy the mounts of", directory, cause))
}

/// Resolves a path supplied by an image, confined to the current root. The process is still privileged enough
/// that `/proc/<pid>/root` would otherwise lead to the host's files.
pub(super) fn in_root(path: &Path, missing: Missing) -> io::Result<PathHandle> {
    PathHandle::within(open("/", OFlag::O_PATH | OFlag::O_CLOEXEC, Mode::empty())?, path, missing)
}

/// Resolves a path without following symlinks out of its root, or symlinks to the root if that is a nested
/// sandbox.
fn find(RootedPath { root, path }: &RootedPath, missing: Missing) -> Result<PathHandle, KernelError> {
    if path.is_empty() {
        return PathHandle::at(root);
    }
    let found = sandbox::open_directory(root).and_then(|root| PathHandle::within(root, path, missing));
    let whole = root.join(path.trim_prefix("/"));
    found.map_err(|cause| KernelError::new("open", &whole, cause))
}

fn mount(mount: &Mount, info: &LaunchInfo) -> Result<(), KernelError> {
    match mount {
        Mount::Virtual { kind, to, options } => {
            let target = find(to, Missing::MakeDirectory)?;
            mounts::virtual_file_system(kind, &target.path(), options)
        }
        Mount::Mask { directory, except, others } => {
            mask(directory, &Vec::from_iter([except].into_iter().chain(others)))
        }
        Mount::Secret { data, to, make, user, staging } => {
            mounts::virtual_file_system("tmpfs", staging, "mode=0700")?;
            let file = staging.join("secret");
            write_secret(&file, data, user.as_deref(), info)
                .map_err(|cause| KernelError::new("write", &file, cause))?;
            let target = find(to, if *make { Missing::MakeFile } else { Missing::Fail })?;
            mounts::bind(&file, &target.path())?;
            mounts::unmount(staging)
        }
        Mount::Device(device) => {
            // The container's `/dev` does not permit devices.
            mounts::virtual_file_system("tmpfs", &device.staging, "dev,mode=0700")?;
            let node = device.staging.join("node");
            create_node(&node, device, info)
                .map_err(|cause| KernelError::new("create", &device.to.path, cause))?;
            mounts::bind(&node, &find(&device.to, Missing::MakeFile)?.path())?;
            mounts::unmount(&device.staging)
        }
        Mount::HostFile { from, to, options } => {
            let bind =
                Mount::Bind { from: RootedPath::at(from), to: to.clone(), read_only: false, make: true };
            self::mount(&bind, info)?;
            mounts::restrict(&find(to, Missing::Fail)?.path(), options)
        }
        Mount::Bind { from, to, read_only, make } => {
            // A path in a sandbox may not exist yet.
            let source = find(from, Missing::MakeDirectory)?;
            let missing = match (make, source.is_directory().unwrap_or(true)) {
                (false, _) => Missing::Fail,
                (true, true) => Missing::MakeDirectory,
                (true, false) => Missing::MakeFile,
            };
            let target = find(to, missing)?;
            let attached = Tree::of(&source).and_then(|tree| tree.attach(&target, *read_only));
            attached.map_err(|cause| KernelError::new("mount on", &to.path, cause))
        }
    }
}

fn mask(directory: &Path, visible: &[&PathBuf]) -> Result<(), KernelError> {
    let failed = |path: &Path, cause| KernelError::new("mount on", path, cause);
    let copy = |path: &&PathBuf| {
        // Only the agent can place a link at a volume's path.
        let is_nested_sandbox = path.parent().is_some_and(|parent| parent.ends_with("containers"));
        let source = if is_nested_sandbox { RootedPath::new(path, "") } else { RootedPath::at(path) };
        Tree::of(&find(&source, Missing::Fail)?).map_err(|cause| failed(path, cause))
    };
    let trees: Vec<Tree> = visible.iter().map(copy).collect::<Result<_, _>>()?;
    mounts::virtual_file_system("tmpfs", directory, "mode=0755")?;
    for (path, tree) in visible.iter().zip(trees) {
        let is_directory = tree.place().is_directory().map_err(|cause| failed(path, cause))?;
        let target = in_root(path, if is_directory { Missing::MakeDirectory } else { Missing::MakeFile });
        target.and_then(|target| tree.attach(&target, false)).map_err(|cause| failed(path, cause))?;
    }
    Ok(())
}

fn create_node(path: &Path, mount: &DeviceMount, info: &LaunchInfo) -> io::Result<()> {
    let kind = if mount.device.kind == cgroups::DeviceKind::Block { SFlag::S_IFBLK } else { SFlag::S_IFCHR };
    let [major, minor] =
        [mount.device.major, mount.device.minor].map(|number| u64::from(number.unwrap_or_default()));
    mknod(path, kind, Mode::empty(), makedev(major, minor))?;
    let owner =
        mount.user.as_deref().map(Identity::of).transpose()?.flatten().map(|owner| info.identity(owner));
    let (user, group) = owner.map(|owner| (owner.user.as_raw(), owner.group.as_raw())).unzip();
    chown(path, mount.uid.or(user), mount.gid.or(group))?;
    std::fs::set_permissions(path, Permissions::from_mode(mount.mode))
}

fn write_secret(path: &Path, data: &[u8], user: Option<&str>, info: &LaunchInfo) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o400).open(path)?;
    file.write_all(data)?;
    match user.map(Identity::of).transpose()?.flatten().map(|owner| info.identity(owner)) {
        Some(owner) => fchown(&file, Some(owner.user.as_raw()), Some(owner.group.as_raw())),
        None => Ok(()),
    }
}

/// Applies the limits that need privileges, keeping those needed to switch users.
pub(super) fn limit(info: &LaunchInfo) -> Result<(), HelperError> {
    for (name, soft, hard) in &info.rlimits {
        let value = |limit: &Option<u64>| limit.map_or("unlimited".to_owned(), |limit| limit.to_string());
        let operation = format!("set {name} to soft limit {} and hard limit {}", value(soft), value(hard));
        limits::set(name, *soft, *hard).map_err(HelperError::setup(operation))?;
    }
    if let Some(bounding) = info.bounding_capabilities {
        bounding.limit_bounding_set().map_err(HelperError::setup("set the capability bounding set"))?;
    }
    info.image_seccomp.apply_as_root().map_err(HelperError::setup("apply the seccomp filter"))
}

/// Drops the remaining privileges. This must be the last step before executing the command.
pub(super) fn drop_privileges(info: &LaunchInfo) -> Result<(), HelperError> {
    if let Some(effective) = info.effective_capabilities {
        effective.assume().map_err(HelperError::setup(format!("set the capabilities {effective}")))?;
    }
    if info.no_new_privileges {
        nix::sys::prctl::set_no_new_privs().map_err(HelperError::system_call("set no_new_privs"))?;
    }
    info.seccomp.apply().map_err(HelperError::setup("apply the seccomp filter"))
}
