//! The kernel baseline: only the system calls that create the container. It executes nothing but the command,
//! checkpoints nothing and captures no output.

use std::convert::Infallible;
use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use anyhow::{Result, ensure};
use mesos_linux::cgroups::{self, Cgroup, Hierarchies};
use mesos_linux::mounts;
use mesos_linux::namespaces::{Children, Namespace, fork_in};
use mesos_linux::process::Forked;
use nix::sys::wait::{WaitStatus, waitpid};

use crate::workspace::{COMMAND, DEVICES, FILES, MEMORY_BYTES, READ_ONLY, SANDBOX, VIRTUAL, Workspace};

/// The argument that runs this program as the baseline loop.
pub(crate) const LOOP: &str = "bare-loop";

pub(crate) fn run(workspace: &Workspace, count: usize) -> Result<()> {
    let mounted = Hierarchies::mounted()?;
    let hierarchies =
        ["cpu", "cpuacct", "memory", "freezer"].into_iter().filter_map(|name| mounted.find(name));
    let mut roots: Vec<Cgroup> = hierarchies.map(|hierarchy| workspace.cgroup(&hierarchy)).collect();
    roots.dedup();
    let limits = [
        ("cpu.shares", 1024),
        ("cpu.weight", 39),
        ("memory.limit_in_bytes", MEMORY_BYTES),
        ("memory.max", MEMORY_BYTES),
    ];
    let limits: Vec<_> = roots
        .iter()
        .map(|root| limits.iter().filter(|(file, _)| root.has(file)).collect::<Vec<_>>())
        .collect();
    workspace.for_each_bundle(count, |name, bundle| {
        let cgroups: Vec<Cgroup> = roots.iter().map(|root| root.child(name)).collect();
        for (cgroup, limits) in cgroups.iter().zip(&limits) {
            fs::create_dir(cgroup.path())?;
            limits.iter().try_for_each(|(file, value)| cgroup.write(file, value))?;
        }
        let Forked::Parent(child) = fork_in(&Children::New)? else {
            let Err(error) = enter_container(&cgroups, bundle);
            return Err(error);
        };
        ensure!(waitpid(child, None)? == WaitStatus::Exited(child, 0), "the command failed");
        Ok(cgroups.iter().try_for_each(|cgroup| fs::remove_dir(cgroup.path()))?)
    })
}

fn enter_container(cgroups: &[Cgroup], bundle: &Path) -> Result<Infallible> {
    cgroups.iter().try_for_each(|cgroup| cgroups::join(cgroup.path()))?;
    Namespace::Mount.create()?;
    Namespace::Ipc.create()?;
    mounts::isolate_mount_propagation()?;
    let root = bundle.join("rootfs");
    for (kind, place, options) in VIRTUAL {
        fs::create_dir_all(root.join(place))?;
        mounts::virtual_file_system(kind, &root.join(place), options)?;
    }
    for place in READ_ONLY.map(|place| root.join(place)).iter().filter(|place| place.exists()) {
        mounts::bind(place, place)?;
    }
    for file in DEVICES.into_iter().chain(FILES) {
        File::create(root.join(file))?;
        mounts::bind(&Path::new("/").join(file), &root.join(file))?;
    }
    fs::create_dir_all(root.join(SANDBOX))?;
    mounts::bind(&bundle.join("sandbox"), &root.join(SANDBOX))?;
    mounts::change_root(&root)?;
    Err(Command::new(COMMAND).env_clear().exec().into())
}
