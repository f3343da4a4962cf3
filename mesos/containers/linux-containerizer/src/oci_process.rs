//! Resolves the identity, variables, directory, privileges and stop signal of a process with
//! [`ProcessOptions`].
//!
//! The result is the same whether the process is a container's command, the task of a command executor, a check or a
//! debug session, and neither executor decides any of it.

mod identity;
mod volumes;

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

pub use identity::owner_for;
use mesos_api::oci::{self, ProcessOptions};
use mesos_linux::capabilities::Capabilities;
use mesos_linux::mounts::{Missing, PathHandle};
use mesos_linux::namespaces::Namespace;
use mesos_linux::user_namespace::{self, IdMapping};
use nix::sys::signal::Signal;
use serde::{Deserialize, Serialize};

use crate::helper::Spec;
use crate::image_accounts::{Accounts, Ids};
use crate::isolator::{BoxError, Launch};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::launcher::{DEFAULT_PATH, plain_variables};
use crate::sandbox;

/// Docker's defaults: CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, SETPCAP, NET_BIND_SERVICE, NET_RAW,
/// SYS_CHROOT, MKNOD, AUDIT_WRITE and SETFCAP.
const CAPABILITIES: [u8; 14] = [0, 1, 3, 4, 5, 6, 7, 8, NET_BIND_SERVICE, 13, 18, 27, 29, 31];
const NET_BIND_SERVICE: u8 = 10;

/// What Docker makes read-only, beyond the paths that every container has read-only.
const READ_ONLY_PATHS: [&str; 3] = ["proc/bus", "proc/fs", "proc/irq"];
/// What Docker hides.
const MASKED_PATHS: [&str; 12] = [
    "proc/acpi",
    "proc/asound",
    "proc/interrupts",
    "proc/kcore",
    "proc/keys",
    "proc/latency_stats",
    "proc/sched_debug",
    "proc/scsi",
    "proc/timer_list",
    "proc/timer_stats",
    "sys/firmware",
    "sys/devices/virtual/powercap",
];

/// The resolved settings of a process.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct OciProcess {
    /// Its IDs in the agent's user namespace. A debug session without them runs as the user of its container.
    pub(crate) ids: Option<Ids>,
    /// The user and group that it sees as its own, if the agent's user namespace has only root.
    pub(crate) apparent_ids: Option<(u32, u32)>,
    /// All its variables.
    pub(crate) environment: BTreeMap<String, String>,
    pub(crate) directory: PathBuf,
    pub(crate) stop_signal: i32,
}

/// Completes what the isolators have prepared, if the container or the one that it debugs has options.
pub(crate) fn resolve(launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
    if let Some(target) = launch.debug_target()?.map(Spec::into_workload_isolation) {
        inherit(launch, target, info)?;
    } else if let Some((options, rootfs)) = launch.process.zip(info.rootfs.clone()) {
        create(launch, options, &rootfs, info)?;
    }
    Ok(())
}

fn create(
    launch: &Launch<'_>,
    options: &ProcessOptions,
    rootfs: &Path,
    info: &mut LaunchInfo,
) -> Result<(), BoxError> {
    let image = info.image.clone().unwrap_or_default();
    let accounts = Accounts::of_image(rootfs);
    let mut ids = identity::choose(launch, &options.user, image.user.as_deref(), &accounts)?;

    let mut environment = BTreeMap::from([
        ("PATH".to_owned(), DEFAULT_PATH.to_owned()),
        ("HOME".to_owned(), accounts.home(ids.user).to_owned()),
        ("HOSTNAME".to_owned(), info.hostname.clone().or_else(mesos_os::hostname).unwrap_or_default()),
    ]);
    let sandbox = info.sandbox.clone().unwrap_or_default();
    environment.extend(image.environment());
    environment.insert("MESOS_SANDBOX".to_owned(), sandbox.display().to_string());
    environment.extend(hook_variables(launch, info)?);
    // The isolators' variables include the image's, which must not override a hook's.
    let of_image = image.environment();
    let of_isolators = info.environment.iter().filter(|(name, value)| of_image.get(*name) != Some(value));
    add_own_variables(&mut environment, of_isolators, launch);

    let directory = match &options.working_dir {
        Some(path) => sandbox.join(path),
        None => Path::new("/").join(image.working_dir.as_deref().unwrap_or_default()),
    };
    let stop_signal = stop_signal(launch, options, image.stop_signal.as_deref())?;

    let mut apparent_ids = None;
    match user_namespace::Ids::current() {
        user_namespace::Ids::Host => {}
        user_namespace::Ids::Subordinate => {
            IdMapping::current().map_or(Ok(()), |it| it.require(ids.user, ids.groups.iter().copied()))?;
        }
        user_namespace::Ids::RootOnly => {
            apparent_ids = Some((ids.user, ids.group));
            ids = Ids::new(0, 0);
        }
    }
    let own_sandbox = sandbox::open_directory(&launch.subject.record.directory)?;
    sandbox::set_owner(own_sandbox, Some((ids.user.into(), ids.group.into())))?;
    if options.prepares_volumes {
        volumes::prepare(launch, rootfs, &ids)?;
    }
    limit_capabilities(launch, info);
    mount_outer_volumes_first(launch, info);
    add_mounts(rootfs, info);
    // The root file system may be read-only, or have a link already.
    let _ = link_mount_table(rootfs);
    info.image_user = Some((ids.user, ids.group));
    info.process = Some(OciProcess { ids: Some(ids), apparent_ids, environment, directory, stop_signal });
    Ok(())
}

/// Makes `/etc/mtab` a link to the kernel's table, as Docker does. `df` and `mount` read it.
fn link_mount_table(rootfs: &Path) -> io::Result<()> {
    let directory = PathHandle::within(File::open(rootfs)?, "etc".as_ref(), Missing::MakeDirectory)?;
    let path = directory.path().join("mtab");
    if path.symlink_metadata().is_ok_and(|found| found.is_file()) {
        fs::remove_file(&path)?;
    }
    symlink("/proc/mounts", path)
}

/// Reorders the mounts of the volumes so that none hides another, whichever isolators have added them.
fn mount_outer_volumes_first(launch: &Launch<'_>, info: &mut LaunchInfo) {
    let sandbox = info.sandbox.clone().unwrap_or_default();
    let volumes = launch.config.container.iter().flat_map(|container| &container.volumes);
    let paths: Vec<_> = volumes.map(|volume| sandbox.join(&volume.container_path)).collect();
    let depth = |mount: &Mount| match mount {
        Mount::Bind { to, .. } | Mount::Secret { to, .. } if paths.contains(&to.path) => {
            Some(to.path.components().count())
        }
        _ => None,
    };
    let mut sorted: Vec<_> = info.mounts.iter().filter(|mount| depth(mount).is_some()).cloned().collect();
    sorted.sort_by_key(depth);
    for (slot, mount) in info.mounts.iter_mut().filter(|mount| depth(mount).is_some()).zip(sorted) {
        *slot = mount;
    }
}

/// Gives a debug container the settings of its target.
fn inherit(launch: &Launch<'_>, target: LaunchInfo, info: &mut LaunchInfo) -> Result<(), BoxError> {
    let Some(mut process) = target.process else { return Ok(()) };
    let keeps_user = launch.config.command.user.is_none();
    process.ids = match process.ids.filter(|_| keeps_user) {
        Some(ids) => identity::permitted(launch, ids)?,
        None => None,
    };
    process.apparent_ids = process.apparent_ids.filter(|_| keeps_user);
    process.stop_signal = Signal::SIGTERM as i32;
    add_own_variables(&mut process.environment, info.environment.iter(), launch);
    info.effective_capabilities = info.effective_capabilities.or(target.effective_capabilities);
    info.bounding_capabilities = info.bounding_capabilities.or(target.bounding_capabilities);
    info.image_user = process.ids.as_ref().map(|ids| (ids.user, ids.group));
    info.process = Some(process);
    Ok(())
}

/// Returns the variables that hooks have given to the container's executor, which may be the container itself.
fn hook_variables(launch: &Launch<'_>, info: &LaunchInfo) -> Result<BTreeMap<String, String>, BoxError> {
    match launch.parent {
        Some(_) => Ok(crate::launcher::root_hook_variables(launch.subject)?),
        None => Ok(crate::launcher::hook_variables(launch.config, info)),
    }
}

fn add_own_variables<'a>(
    environment: &mut BTreeMap<String, String>,
    of_isolators: impl Iterator<Item = (&'a String, &'a String)>,
    launch: &Launch<'_>,
) {
    // That one is for executors.
    let of_isolators = of_isolators.filter(|(name, _)| *name != "LIBPROCESS_IP");
    environment.extend(of_isolators.map(|(name, value)| (name.clone(), value.clone())));
    environment.extend(plain_variables(&launch.config.command));
    environment.retain(|name, _| !name.starts_with(oci::VARIABLE_PREFIX));
}

fn stop_signal(
    launch: &Launch<'_>,
    options: &ProcessOptions,
    of_image: Option<&str>,
) -> Result<i32, BoxError> {
    if let Some(name) = &options.stop_signal {
        return Ok(oci::signal_number(name).ok_or_else(|| format!("unknown stop signal '{name}'"))?);
    }
    let Some(name) = of_image.filter(|name| !name.is_empty()) else { return Ok(Signal::SIGTERM as i32) };
    Ok(oci::signal_number(name).unwrap_or_else(|| {
        tracing::warn!(container = %launch.subject.id, signal = name, "using SIGTERM in place of the image's stop signal");
        Signal::SIGTERM as i32
    }))
}

/// Applies Docker's defaults within the agent's bounding set, unless the container or the agent selects others.
fn limit_capabilities(launch: &Launch<'_>, info: &mut LaunchInfo) {
    let has_own_bounds = launch.linux_info().is_some_and(|linux| linux.bounding_capabilities.is_some());
    if launch.config.privileged || has_own_bounds || info.effective_capabilities.is_some() {
        return;
    }
    let defaults = Capabilities::from_iter(CAPABILITIES);
    let low_ports = Capabilities::from_iter([NET_BIND_SERVICE]);
    let is_unprivileged = info.bounding_capabilities == Some(low_ports);
    // Neither root nor a file capability can give it here, and the agent allows any container to ask for it.
    if is_unprivileged && info.no_new_privileges {
        info.effective_capabilities = Some(low_ports);
    }
    info.bounding_capabilities =
        Some(info.bounding_capabilities.map_or(defaults, |it| it.intersection(defaults)));
}

fn add_mounts(rootfs: &Path, info: &mut LaunchInfo) {
    let inside = |path: &str| RootedPath::new(rootfs, path);
    let on_host = |path: &str| Path::new("/").join(path).metadata().ok();
    let mut added = Vec::new();
    for path in READ_ONLY_PATHS.into_iter().filter(|path| on_host(path).is_some()) {
        added.push(Mount::Bind { from: inside(path), to: inside(path), read_only: true, make: false });
    }
    for (path, found) in MASKED_PATHS.into_iter().filter_map(|path| Some((path, on_host(path)?))) {
        added.push(match found.is_dir() {
            true => Mount::Virtual { kind: "tmpfs".into(), to: inside(path), options: "ro".into() },
            false => Mount::Bind {
                from: RootedPath::at("/dev/null"),
                to: inside(path),
                read_only: false,
                make: false,
            },
        });
    }
    if info.create.contains(&Namespace::Ipc) && on_host("proc/sys/fs/mqueue").is_some() {
        added.push(Mount::Virtual {
            kind: "mqueue".into(),
            to: inside("dev/mqueue"),
            options: String::new(),
        });
    }
    // They follow the last of the virtual file systems, so that a volume can replace them.
    let terminals =
        info.mounts.iter().position(|it| matches!(it, Mount::Virtual { kind, .. } if kind == "devpts"));
    let Some(terminals) = terminals else { return };
    if let Mount::Virtual { options, .. } = &mut info.mounts[terminals]
        && user_namespace::Ids::current() != user_namespace::Ids::RootOnly
    {
        *options += ",gid=5";
    }
    info.mounts.splice(terminals + 1..terminals + 1, added);
}
