//! `--private_sandboxes`: keeps sandboxes and volumes from the host's accounts and from other containers.
//!
//! The directories that hold them are closed, so that only the agent's user can enter. A container gets an empty file
//! system in place of each, with its own sandbox and volumes mounted at their usual paths.
//!
//! A container without such mounts needs those directories open. While there is one, each sandbox and volume is closed
//! by its own mode instead, which does not stop other containers of the same user.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

use mesos_containerizer_api::Id;
use mesos_linux::trial::Trial;
use nix::sys::stat::{FchmodatFlags, Mode, fchmodat};

use super::{BoxError, Isolator, Launch, Subject};
use crate::helper::Spec;
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::volumes::resolve_links;
use crate::{IsolationOptions, rootless, sandbox};

/// The directories of `--work_dir` with data of containers.
const DIRECTORIES: [&str; 6] = ["slaves", "containers", "provisioner", "meta", "volumes", "csi"];

/// The sticky bit distinguishes this mode from one that an operator has set.
const CLOSED: u32 = 0o1700;

/// The permissions of accounts that are neither the owner nor in its group.
const OTHERS: u32 = 0o007;

/// The one of them that lets an account reach a file whose name it knows.
const OTHERS_PASS: u32 = 0o001;

struct PrivateSandboxes {
    directories: Vec<PathBuf>,
    /// They are hidden like the directories, but belong to their volumes' users.
    mount_disks: Vec<PathBuf>,
    access: Access,
    allows_setuid: bool,
    /// The directories that are still to be closed.
    open: Mutex<Vec<PathBuf>>,
}

/// How containers reach their own sandboxes and volumes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// They run as the agent's user.
    AsOwner,
    /// Through their own mounts.
    Mounted,
    /// Through the host's directories, which must stay open.
    Direct,
}

/// Opens the directories again if containers need that, or if the flag is off.
pub(crate) fn create(options: &IsolationOptions, all_have_mounts: bool) -> Option<Box<dyn Isolator>> {
    let access = match rootless::is_privileged() {
        false => Access::AsOwner,
        true if all_have_mounts && Trial::of_host().mounts.is_ok() => Access::Mounted,
        true => Access::Direct,
    };
    let work_dir = options.work_dir.canonicalize().unwrap_or_else(|_| options.work_dir.clone());
    let mut directories = Vec::from(DIRECTORIES.map(|name| work_dir.join(name)));
    directories.extend(options.volume_directories.iter().filter(|it| !work_dir.starts_with(it)).cloned());
    if !options.private_sandboxes || access == Access::Direct {
        for directory in directories.iter().filter(|it| is_closed(it)) {
            match options.private_sandboxes {
                true => open_for_tasks(directory),
                false => change_mode(directory, |_| 0o755),
            }
        }
    }
    if !options.private_sandboxes {
        return None;
    }
    // A container can hide only a directory that exists at its launch. The parts that use one report a failure.
    directories.iter().for_each(|path| drop(fs::create_dir(path)));
    let mount_disks = options.mount_disks.iter().filter(|it| !work_dir.starts_with(it)).cloned().collect();
    let open = directories.iter().filter(|it| access != Access::Direct && !is_closed(it)).cloned().collect();
    let allows_setuid = !options.uses("linux/nnp");
    Some(Box::new(PrivateSandboxes {
        directories,
        mount_disks,
        access,
        allows_setuid,
        open: Mutex::new(open),
    }))
}

/// Lets tasks pass a closed directory, after closing each sandbox or volume in it by its own mode.
fn open_for_tasks(directory: &Path) {
    let patterns: &[&str] = match directory.file_name().and_then(|name| name.to_str()) {
        Some("meta" | "provisioner") => return,
        Some("slaves") => &["*/frameworks/*/executors/*/runs/*"],
        Some("csi") => &["*/volumes/*/data", "*/snapshots/*/data", "*/*/mounts/*/target"],
        Some("volumes") if directory.join("roles").exists() => &["roles/*/*"],
        _ => &["*"],
    };
    for path in patterns.iter().flat_map(|pattern| matches(directory, pattern)) {
        let Some(found) = path.symlink_metadata().ok().filter(fs::Metadata::is_dir) else { continue };
        // The task of a directory that root owns may change its user.
        let withheld = if found.uid() == 0 { OTHERS & !OTHERS_PASS } else { OTHERS };
        change_mode(&path, |mode| mode & !withheld);
        if directory.ends_with("slaves") || directory.ends_with("containers") {
            close_output(&path);
        }
    }
    change_mode(directory, |_| 0o755);
}

/// Closes the output files of a sandbox, if it has them. A link that its task has put there is not followed.
fn close_output(sandbox: &Path) {
    let Ok(sandbox) = sandbox::open_directory(sandbox) else { return };
    for name in ["stdout", "stderr"] {
        let _ = fchmodat(&sandbox, name, Mode::from_bits_truncate(0o640), FchmodatFlags::NoFollowSymlink);
    }
}

/// Returns the paths below `directory` that match a pattern, in which `*` stands for any one name.
fn matches(directory: &Path, pattern: &str) -> Vec<PathBuf> {
    let children = |path: &PathBuf| fs::read_dir(path).into_iter().flatten().flatten().map(|it| it.path());
    pattern.split('/').fold(vec![directory.to_owned()], |paths, name| match name {
        "*" => paths.iter().flat_map(children).collect(),
        name => paths.iter().map(|path| path.join(name)).collect(),
    })
}

fn is_closed(directory: &Path) -> bool {
    directory.metadata().is_ok_and(|it| it.mode() & 0o7777 == CLOSED)
}

/// A failure is only logged, because a file system without modes must not stop a task.
fn change_mode(path: &Path, change: impl Fn(u32) -> u32) {
    let apply = || -> io::Result<()> {
        let directory = fs::File::from(sandbox::open_directory(path)?);
        let mode = directory.metadata()?.mode() & 0o7777;
        if change(mode) == mode {
            Ok(())
        } else {
            directory.set_permissions(Permissions::from_mode(change(mode)))
        }
    };
    match apply() {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            tracing::warn!(path = %path.display(), %error, "failed to set who may enter a directory");
        }
        _ => {}
    }
}

/// Returns whether a running container reaches its files through `directory` on the host.
fn passes_through(subject: &Subject, directory: &Path) -> bool {
    if !own_paths(subject).any(|path| path.starts_with(directory)) {
        return false;
    }
    let Ok(Some(spec)) = subject.directory.read_json::<Spec>(ContainerDir::LAUNCH_INFO) else { return false };
    let is_plugin = spec.user.is_none() && subject.record.standalone;
    let has_own_root = spec.stand_in || spec.task.is_some() || spec.isolation.rootfs.is_some();
    !is_plugin && !has_own_root && !spec.isolation.mounts.iter().any(|mount| mount.hides(directory))
}

impl PrivateSandboxes {
    fn open(&self) -> MutexGuard<'_, Vec<PathBuf>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_needed_by(&self, subject: &Subject, directory: &Path) -> bool {
        self.access == Access::Mounted && subject.id.is_root() && passes_through(subject, directory)
    }

    /// Closes the directories that none of these containers needs.
    fn close(&self, subjects: &[Subject]) {
        self.open().retain(|directory| {
            let is_needed = subjects.iter().any(|subject| self.is_needed_by(subject, directory));
            if !is_needed {
                change_mode(directory, |_| CLOSED);
            }
            is_needed || !directory.exists()
        });
    }

    /// Closes the directories that no container needs, apart from one that has ended.
    fn close_unused(&self, runtime: &RuntimeDir, ended: Option<&Id>) -> io::Result<()> {
        if self.open().iter().any(|directory| directory.exists()) {
            let subject = |id| {
                let record = runtime.container(id).read_json(ContainerDir::CONFIG).ok()??;
                Some(Subject::new(runtime, id, record))
            };
            let ids = runtime.list()?;
            self.close(&Vec::from_iter(ids.iter().filter(|id| Some(*id) != ended).filter_map(subject)));
        }
        Ok(())
    }

    /// Returns whether a container's programs may change their user, who then counts among the others.
    fn may_change_user(&self, record: &Record) -> bool {
        self.allows_setuid && (record.has_image || record.user.as_deref().is_none_or(|user| user == "root"))
    }

    /// Closes a container's sandbox or volume by its own mode.
    fn close_own(&self, path: &Path, record: &Record) {
        let withheld = if self.may_change_user(record) { OTHERS & !OTHERS_PASS } else { OTHERS };
        change_mode(path, |mode| mode & !withheld);
    }

    /// Returns the directory that holds a path.
    fn directory_of(&self, path: &Path) -> Option<&PathBuf> {
        self.directories.iter().find(|it| path.starts_with(it))
    }

    /// Returns the directories that no host path may show: those with data of containers, and with their secrets.
    fn unmountable<'a>(&'a self, launch: &Launch<'a>) -> impl Iterator<Item = PathBuf> {
        let directories =
            self.directories.iter().map(PathBuf::as_path).chain(launch.subject.root.path().parent());
        directories.filter_map(|it| it.canonicalize().ok())
    }

    /// Returns the mounts that hide those directories in a host path that is above them.
    fn hide_below(&self, launch: &Launch<'_>, mount: &Mount) -> Vec<Mount> {
        let Mount::Bind { from, to, .. } = mount else { return Vec::new() };
        let real = |place: &RootedPath| place.root.join(place.path.trim_prefix("/")).canonicalize().ok();
        // A path that is mounted on itself shows only what the container sees there anyway.
        let Some(source) = real(from).filter(|source| real(to).as_ref() != Some(source)) else {
            return Vec::new();
        };
        let disks = self.mount_disks.iter().filter_map(|it| it.canonicalize().ok());
        let hidden = self.unmountable(launch).chain(disks);
        let below = hidden.filter_map(|it| Some(it.strip_prefix(&source).ok()?.to_owned()));
        let empty = |path| Mount::Virtual {
            kind: "tmpfs".into(),
            to: RootedPath::new(&to.root, to.path.join(path)),
            options: "ro".into(),
        };
        below.filter(|path| !path.is_empty()).map(empty).collect()
    }

    /// Refuses a host path that leads into the data of another container.
    fn check_host_paths(&self, launch: &Launch<'_>) -> Result<(), BoxError> {
        let own: Vec<&Path> = launch.parent.into_iter().chain([launch.subject]).flat_map(own_paths).collect();
        for volume in launch.config.container.iter().flat_map(|container| &container.volumes) {
            let typed = volume.source.as_ref().and_then(|source| source.host_path.as_ref());
            let path = typed.map(|it| &it.path).or(volume.host_path.as_ref()).map(Path::new);
            let Some(Ok(real)) = path.filter(|it| it.is_absolute()).map(Path::canonicalize) else { continue };
            let is_within = |directory: &Path| directory.canonicalize().is_ok_and(|it| real.starts_with(it));
            if self.unmountable(launch).any(|it| real.starts_with(it)) && !own.iter().any(|it| is_within(it))
            {
                return Err(format!(
                    "volume source '{}' holds data of other containers, which requires --no-private_sandboxes",
                    real.display()
                )
                .into());
            }
        }
        Ok(())
    }
}

fn own_paths(Subject { record, .. }: &Subject) -> impl Iterator<Item = &Path> {
    let volumes = record.volumes.iter().map(|volume| volume.directory.as_path());
    [record.directory.as_path()].into_iter().chain(volumes)
}

impl Isolator for PrivateSandboxes {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        self.close(subjects);
        Ok(())
    }

    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        // A storage plugin is part of the agent.
        if launch.config.privileged || !launch.config.shared_directories.is_empty() {
            return Ok(());
        }
        self.check_host_paths(launch)?;
        if launch.config.container.as_ref().is_some_and(|container| !container.volumes.is_empty()) {
            let hiding = Vec::from_iter(info.mounts.iter().flat_map(|mount| self.hide_below(launch, mount)));
            info.mounts.extend(hiding);
        }
        let record = &launch.subject.record;
        if self.access == Access::Mounted && info.has_mounts() && info.rootfs.is_none() {
            let own: Vec<&Path> = own_paths(launch.subject).collect();
            let hidden = self.directories.iter().chain(&self.mount_disks).filter(|it| it.is_dir());
            info.mounts.extend(hidden.map(|directory| Mount::hiding(directory, &own)));
        }
        if !record.debug && !self.directory_of(&record.directory).is_some_and(|it| is_closed(it)) {
            self.close_own(&record.directory, record);
        }
        // Its sandbox is in that of its parent.
        if let Some(parent) = launch.parent.filter(|parent| parent.record.user != record.user) {
            change_mode(&parent.record.directory, |mode| mode | OTHERS_PASS);
        }
        self.update(launch.subject)
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        let record = &subject.record;
        // An executor that has started without its own mounts can get its first volume.
        let with_volumes = self.directories.iter().filter(|_| !record.volumes.is_empty());
        for directory in with_volumes.filter(|it| is_closed(it) && self.is_needed_by(subject, it)) {
            open_for_tasks(directory);
            self.open().push(directory.clone());
        }
        if record.resources.iter().any(|resource| resource.shared.is_some()) {
            return Ok(());
        }
        // A change of mode is permanent, so skip volumes whose directory will be closed later.
        let waits = self.access == Access::Mounted && self.may_change_user(record);
        let is_covered = |path| self.directory_of(path).is_some_and(|it| waits || is_closed(it));
        let open = record.volumes.iter().filter(|volume| !is_covered(&volume.directory));
        let roots = open.filter_map(|volume| resolve_links(&volume.directory).ok()?);
        roots.filter(|(_, it)| it.is_dir()).for_each(|(path, _)| self.close_own(&path, record));
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        let runtime = subject.root.path().ancestors().nth(2).filter(|_| subject.id.is_root());
        Ok(runtime.map_or(Ok(()), |path| self.close_unused(&RuntimeDir::new(path), Some(&subject.id)))?)
    }

    fn retry_cleanup(&self, runtime: &RuntimeDir) -> Result<(), BoxError> {
        Ok(self.close_unused(runtime, None)?)
    }
}
