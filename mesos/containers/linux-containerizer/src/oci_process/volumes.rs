//! Makes a container's volumes and files usable by its user, and fills a new volume from the image.
//!
//! Another container may already be writing to a volume, so every change there goes through a descriptor, and no
//! symbolic link is followed.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

use mesos_api::v1::volume::Mode;
use mesos_api::v1::volume::source::sandbox_path::Type;
use mesos_linux::mounts::{Missing, PathHandle};
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, openat};
use nix::sys::stat::{self, mkdirat};
use nix::unistd::{UnlinkatFlags, fchownat, symlinkat, unlinkat};
use rustix::fs::{XattrFlags, fsetxattr, lgetxattr};

use super::NET_BIND_SERVICE;
use crate::image_accounts::Ids;
use crate::isolator::{BoxError, Launch, persistent_volume};
use crate::runtime::Record;
use crate::volumes::resolve_links;
use crate::{ContainerError, rootless, sandbox};

/// Exists in a volume until the image's files are complete, so that a crash cannot leave a part of them.
const MARKER: &str = ".mesos-copying";
/// The maximum nesting of the directories that are copied.
const DEPTH_MAX: usize = 256;
/// The extended attribute with a file's capabilities.
const CAPABILITIES: &str = "security.capability";

pub(super) fn prepare(launch: &Launch<'_>, rootfs: &Path, ids: &Ids) -> Result<(), BoxError> {
    let mounted = launch.config.container.iter().flat_map(|container| &container.volumes);
    for volume in mounted.filter(|volume| volume.mode() != Mode::Ro) {
        let Some(source) = volume.source.as_ref().and_then(|source| source.sandbox_path.as_ref()) else {
            continue;
        };
        let origin = launch.parent.filter(|_| source.r#type() == Type::Parent).unwrap_or(launch.subject);
        let in_image = directory_in_image(rootfs, Path::new(&volume.container_path));
        prepare_entry(&origin.record, Path::new(&source.path), in_image.as_ref(), ids)
            .map_err(ContainerError::file("prepare the volume", &volume.container_path))?;
    }
    let own = &launch.subject.record;
    for volume in &own.volumes {
        prepare_entry(own, &volume.path, None, ids)
            .map_err(ContainerError::file("prepare the volume", &volume.path))?;
    }
    Ok(())
}

fn directory_in_image(rootfs: &Path, path: &Path) -> Option<PathHandle> {
    let found = PathHandle::within(File::open(rootfs).ok()?, path, Missing::Fail).ok()?;
    (path.is_absolute() && found.is_directory().ok()?).then_some(found)
}

/// Prepares what a sandbox has at `path`.
fn prepare_entry(origin: &Record, path: &Path, in_image: Option<&PathHandle>, ids: &Ids) -> io::Result<()> {
    if let Some((place, is_read_only)) = persistent_volume(origin, path) {
        let found = resolve_links(&place.root)?.filter(|(_, found)| found.is_dir());
        return match found.filter(|_| !is_read_only && place.path.is_empty()) {
            Some((directory, _)) => {
                prepare_persistent(&File::open(directory)?, is_shared(origin, path), in_image, ids)
            }
            None => Ok(()),
        };
    }
    let sandbox = File::from(sandbox::open_directory(&origin.directory)?);
    let Ok(entry) = PathHandle::within(&sandbox, path, Missing::Fail) else { return Ok(()) };
    let found = fs::metadata(entry.path())?;
    if found.is_dir() {
        let directory = File::open(entry.path())?;
        if let Some(in_image) = in_image.filter(|_| is_new(&directory)) {
            fill(&directory, in_image, ids)?;
        }
    } else if found.is_file() && found.nlink() == 1 {
        let is_writer_root = sandbox.metadata()?.uid() == 0 && rootless::is_privileged();
        give_file(&File::open(entry.path())?, &found, is_writer_root, ids)?;
    }
    Ok(())
}

fn is_shared(origin: &Record, path: &Path) -> bool {
    let shared = origin.resources.iter().filter(|resource| resource.shared.is_some());
    shared
        .filter_map(|it| it.disk.as_ref()?.volume.as_ref())
        .any(|volume| Path::new(&volume.container_path) == path)
}

/// Root leaves the owner of a volume with data as it is. Another user gets its top directory, unless it is shared.
fn prepare_persistent(
    volume: &File,
    is_shared: bool,
    in_image: Option<&PathHandle>,
    ids: &Ids,
) -> io::Result<()> {
    let (is_new, found) = (is_new(volume), volume.metadata()?);
    if let Some(in_image) = in_image.filter(|_| is_new) {
        let model = fs::metadata(in_image.path())?;
        let (user, group) = owner_of_copy(&model, ids);
        fchown(volume, Some(user), Some(group))?;
        // The agent may have closed the volume to the host's other users.
        let mode = if ids.user == 0 { model.mode() } else { model.mode() & (found.mode() | 0o7770) | 0o700 };
        volume.set_permissions(Permissions::from_mode(mode & 0o7777))?;
        return fill(volume, in_image, ids);
    }
    if found.uid() != ids.user && (is_new || ids.user != 0 && !is_shared) {
        return match fchown(volume, Some(ids.user), Some(ids.group)) {
            Err(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => Ok(()),
            changed => changed,
        };
    }
    Ok(())
}

/// An executor without root must stay the owner of a file that it rewrites, so the process gets it through its group.
fn give_file(file: &File, found: &Metadata, is_writer_root: bool, ids: &Ids) -> io::Result<()> {
    if is_writer_root || found.uid() == ids.user {
        return fchown(file, Some(ids.user), Some(ids.group));
    }
    fchown(file, None, Some(ids.group))?;
    file.set_permissions(Permissions::from_mode(found.mode() & 0o777 | (found.mode() & 0o500) >> 3))
}

fn path_of(file: &File) -> PathBuf {
    PathBuf::from(format!("/proc/self/fd/{}", file.as_raw_fd()))
}

fn is_new(directory: &File) -> bool {
    let path = path_of(directory);
    let is_empty =
        |mut entries: fs::ReadDir| entries.all(|it| it.is_ok_and(|it| it.file_name() == "lost+found"));
    path.join(MARKER).symlink_metadata().is_ok() || fs::read_dir(&path).is_ok_and(is_empty)
}

/// Only root keeps the image's owners. Otherwise an image could put a setuid program of any user on the host.
fn owner_of_copy(original: &Metadata, ids: &Ids) -> (u32, u32) {
    if ids.user == 0 { (original.uid(), original.gid()) } else { (ids.user, ids.group) }
}

fn fill(volume: &File, source: &PathHandle, ids: &Ids) -> io::Result<()> {
    if fs::read_dir(source.path())?.next().is_none() {
        return Ok(());
    }
    create_file(volume, MARKER.as_ref())?;
    volume.sync_all()?;
    copy_entries(&source.path(), volume, ids, 0)?;
    nix::unistd::syncfs(volume)?;
    Ok(unlinkat(volume, MARKER, UnlinkatFlags::NoRemoveDir)?)
}

fn create_file(directory: &File, name: &OsStr) -> io::Result<File> {
    remove_leftover(directory, name)?;
    let flags = OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_WRONLY | OFlag::O_CLOEXEC;
    Ok(openat(directory, name, flags, stat::Mode::S_IRUSR)?.into())
}

/// Removes a file of an interrupted copy.
fn remove_leftover(directory: &File, name: &OsStr) -> io::Result<()> {
    match unlinkat(directory, name, UnlinkatFlags::NoRemoveDir) {
        Ok(()) | Err(Errno::ENOENT) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Copies directories, files and symbolic links.
fn copy_entries(from: &Path, to: &File, ids: &Ids, depth: usize) -> io::Result<()> {
    if depth == DEPTH_MAX {
        return Err(io::Error::other(format!("the image's directory has more than {DEPTH_MAX} levels")));
    }
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (name, original) = (entry.file_name(), entry.metadata()?);
        let (user, group) = owner_of_copy(&original, ids);
        let copy = if original.is_dir() {
            match mkdirat(to, name.as_os_str(), stat::Mode::S_IRWXU) {
                Ok(()) | Err(Errno::EEXIST) => {}
                Err(error) => return Err(error.into()),
            }
            let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
            let directory = File::from(openat(to, name.as_os_str(), flags, stat::Mode::empty())?);
            copy_entries(&entry.path(), &directory, ids, depth + 1)?;
            directory
        } else if original.is_file() {
            let mut file = create_file(to, &name)?;
            io::copy(&mut File::open(entry.path())?, &mut file)?;
            file
        } else {
            if original.is_symlink() {
                remove_leftover(to, &name)?;
                symlinkat(&fs::read_link(entry.path())?, to, name.as_os_str())?;
                give_link(to, &name, (user, group))?;
            }
            continue;
        };
        fchown(&copy, Some(user), Some(group))?;
        copy.set_permissions(original.permissions())?;
        if original.is_file() {
            copy_capabilities(&entry.path(), &copy, ids)?;
        }
        copy.set_modified(original.modified()?)?;
    }
    Ok(())
}

/// Must follow the change of owner, which clears them.
fn copy_capabilities(original: &Path, copy: &File, ids: &Ids) -> io::Result<()> {
    let mut buffer = [0_u8; 24];
    // Most files have none.
    let Ok(length) = lgetxattr(original, CAPABILITIES, &mut buffer[..]) else { return Ok(()) };
    let value = buffer.get(..length).unwrap_or_default();
    // They also apply on the host, so a user other than root keeps only the one that any container may have.
    if ids.user != 0 && !grants_only_low_ports(value) {
        return Ok(());
    }
    match fsetxattr(copy, CAPABILITIES, value, XattrFlags::empty()) {
        // Not all file systems support them, and not all agents may set them.
        Ok(()) | Err(rustix::io::Errno::NOTSUP | rustix::io::Errno::PERM) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// `value` is the kernel's `vfs_cap_data`: a version, then the permitted and the inheritable set for the low
/// capabilities, and both for the high ones.
fn grants_only_low_ports(value: &[u8]) -> bool {
    let [_, sets @ ..] = value.as_chunks::<4>().0 else { return false };
    let allowed: [u32; 4] = [1 << NET_BIND_SERVICE, 1 << NET_BIND_SERVICE, 0, 0];
    sets.iter().zip(allowed).all(|(set, allowed)| u32::from_le_bytes(*set) & !allowed == 0)
}

/// Changes the owner of a symbolic link, unless something else has replaced it.
fn give_link(directory: &File, name: &OsStr, (user, group): (u32, u32)) -> io::Result<()> {
    let flags = OFlag::O_PATH | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
    let link = File::from(openat(directory, name, flags, stat::Mode::empty())?);
    if link.metadata()?.is_symlink() {
        fchownat(&link, "", Some(user.into()), Some(group.into()), AtFlags::AT_EMPTY_PATH)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copy_keeps_the_file_capabilities_that_its_user_may_have() {
        const SYS_ADMIN: u8 = 21;
        if !rootless::is_privileged() {
            return mesos_testing::skip("setting file capabilities requires root");
        }
        for (user, capability, is_kept) in
            [(0, SYS_ADMIN, true), (7, NET_BIND_SERVICE, true), (7, SYS_ADMIN, false)]
        {
            let [image, volume] = [(); 2].map(|()| tempfile::tempdir().unwrap());
            let value = [0x0200_0001, 1 << capability, 0, 0, 0].map(u32::to_le_bytes).concat();
            let original = File::create(image.path().join("f")).unwrap();
            fsetxattr(original, CAPABILITIES, &value, XattrFlags::empty()).unwrap();
            copy_entries(image.path(), &File::open(volume.path()).unwrap(), &Ids::new(user, 0), 0).unwrap();
            let mut found = [0_u8; 20];
            let length = lgetxattr(volume.path().join("f"), CAPABILITIES, &mut found[..]);
            assert_eq!(length.is_ok() && value == found, is_kept, "{user}, {capability}");
        }
    }

    #[test]
    fn interrupted_copy_is_completed_and_data_is_left_alone() {
        let [image, volume] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        fs::create_dir(image.path().join("d")).unwrap();
        fs::write(image.path().join("d/f"), "whole").unwrap();
        std::os::unix::fs::symlink("/etc", image.path().join("link")).unwrap();
        fs::create_dir(volume.path().join("d")).unwrap();
        fs::write(volume.path().join("d/f"), "wh").unwrap();
        fs::write(volume.path().join(MARKER), "").unwrap();
        let ids = Ids::new(nix::unistd::geteuid().as_raw(), nix::unistd::getegid().as_raw());
        let prepare = || {
            let source = PathHandle::at(image.path()).unwrap();
            prepare_persistent(&File::open(volume.path()).unwrap(), false, Some(&source), &ids).unwrap();
            fs::read_to_string(volume.path().join("d/f")).unwrap()
        };
        assert_eq!(prepare(), "whole");
        assert_eq!(fs::read_link(volume.path().join("link")).unwrap(), Path::new("/etc"));
        fs::write(volume.path().join("d/f"), "changed").unwrap();
        assert_eq!(prepare(), "changed");
    }
}
