//! `filesystem/linux`: gives a container a private mount namespace, and its own root filesystem if it has an
//! image.

use std::path::{Path, PathBuf};

use mesos_linux::namespaces::Namespace;
use mesos_linux::user_namespace::Ids;

use crate::ContainerClass;
use crate::ContainerError;
use crate::isolation::IsolationOptions;
use crate::isolator::namespaces::of;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::{LaunchInfo, Mount, RootedPath};
use crate::volumes::{has_own_root, set_modes};

/// Host devices that are mounted into a container with its own root filesystem.
const DEVICES: [&str; 6] = ["null", "zero", "full", "random", "urandom", "tty"];

struct Linux {
    /// The sandbox's mount point in a container with its own root filesystem.
    sandbox_directory: PathBuf,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    if !nix::unistd::geteuid().is_root() {
        return Err(
            "mounting requires root privileges: start the agent as root, or use filesystem/posix".into()
        );
    }
    if !options.sandbox_directory.is_absolute() {
        return Err("--sandbox_directory must be an absolute path".into());
    }
    Ok(Box::new(Linux { sandbox_directory: options.sandbox_directory.clone() }))
}

impl Linux {
    /// Adds the standard mounts that programs expect, and the sandbox.
    fn add_standard_mounts(&self, launch: &Launch<'_>, info: &mut LaunchInfo, rootfs: &Path) {
        let inside = |path: &str| RootedPath::new(rootfs, path);
        let bind =
            |from: RootedPath, to: RootedPath, read_only| Mount::Bind { from, to, read_only, make: true };
        info.mounts.push(match Ids::current() {
            Ids::Host => Mount::Virtual { kind: "sysfs".into(), to: inside("sys"), options: "ro".into() },
            // Only the owner of the network namespace can mount a new one.
            _ => bind(RootedPath::at("/sys"), inside("sys"), true),
        });
        let mut add = |kind: &str, path: &str, options: &str| {
            info.mounts.push(Mount::Virtual { kind: kind.into(), to: inside(path), options: options.into() });
        };
        add("proc", "proc", "");
        add("tmpfs", "dev", "mode=755");
        add("devpts", "dev/pts", "dev,newinstance,ptmxmode=0666,mode=0620");
        add("tmpfs", "dev/shm", "mode=1777");
        // Make these read-only, because any root user could change host-wide settings through them.
        for path in ["proc/sys", "proc/sysrq-trigger"] {
            if Path::new("/").join(path).exists() {
                info.mounts.push(bind(inside(path), inside(path), true));
            }
        }
        for device in DEVICES {
            info.mounts.push(bind(RootedPath::new("/dev", device), inside(&format!("dev/{device}")), false));
        }
        for file in ["hosts", "hostname", "resolv.conf"] {
            // This may be a symlink out of `/etc`, as with systemd-resolved.
            let path = Path::new("/etc").join(file);
            if path.exists() {
                info.mounts.push(bind(RootedPath::at(path), inside(&format!("etc/{file}")), true));
            }
        }
        let sandbox = launch.subject.record.directory.clone();
        info.mounts.push(bind(
            RootedPath::new(sandbox, ""),
            RootedPath::new(rootfs, &self.sandbox_directory),
            false,
        ));
        // Mount the volumes, because symlinks to them would dangle in the new root.
        for volume in &launch.config.volumes {
            let to = RootedPath::new(rootfs, self.sandbox_directory.join(&volume.path));
            info.mounts.push(bind(
                RootedPath::at(&volume.directory),
                to,
                launch.subject.record.is_read_only(volume),
            ));
        }
    }
}

impl Isolator for Linux {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let (ContainerClass::Debug, Some(parent)) = (launch.config.class, launch.parent) {
            let mounts = of(Namespace::Mount, parent)?;
            // The executor of a task with an image sees the host filesystem, which the task must not reach
            // through a neighboring process. The debug container therefore gets the task's root, as the
            // task's checks do.
            if let Some(task) = launch.debug_target()?.and_then(|spec| spec.task) {
                info.create.push(Namespace::Mount);
                (info.mounts, info.rootfs, info.sandbox) = (task.mounts, task.rootfs, task.sandbox);
                return Ok(());
            }
            if parent.record.rootfs.is_some() {
                // Until its command starts, the parent's first process sees the host filesystem.
                if !has_own_root(parent)? {
                    return Err("the parent's command is not running yet".into());
                }
                info.sandbox = Some(self.sandbox_directory.clone());
            }
            info.enter.push((Namespace::Mount, mounts));
            return Ok(());
        }
        info.create.push(Namespace::Mount);
        for directory in &launch.config.shared_directories {
            std::fs::create_dir_all(directory).map_err(ContainerError::file("create", directory))?;
            mesos_linux::mounts::share(directory)?;
            info.shared.push(directory.clone());
        }
        if let Some(rootfs) = &launch.config.rootfs {
            info.sandbox = Some(self.sandbox_directory.clone());
            info.rootfs = Some(rootfs.clone());
            self.add_standard_mounts(launch, info, rootfs);
            return Ok(());
        }
        // A symlink cannot be read-only, so remount its target instead. A nested container can also reach its
        // parent's symlinks.
        for volume in launch.parent.unwrap_or(launch.subject).record.read_only_volumes() {
            let place = RootedPath::at(&volume.directory);
            info.mounts.push(Mount::Bind { from: place.clone(), to: place, read_only: true, make: false });
        }
        Ok(())
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        if subject.record.rootfs.is_none() && !subject.record.volumes.is_empty() {
            let sandbox = &subject.record.directory;
            set_modes(subject)
                .map_err(ContainerError::file("set the access modes of the volumes in", sandbox))?;
        }
        Ok(())
    }
}
