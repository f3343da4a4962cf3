//! Isolation tests against the real kernel. They require root.

mod block_disks;
mod bounds;
pub(crate) mod crashes;
mod csi;
mod devices;
mod drivers;
mod files;
mod guest;
mod images;
mod launcher;
mod modules;
mod networks;
mod privileges;
mod rootfs;
mod tasks;
mod volumes;

use std::fs;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};

use mesos_api::v1::{ContainerId, ContainerInfo, Resource, container_info, value};
use mesos_linux_containerizer::{Isolation, IsolationOptions};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::fixture::{Fixture, run_with, until};

pub(crate) fn tests() -> Vec<mesos_testing::Test> {
    [
        block_disks::tests(),
        bounds::tests(),
        crashes::tests(),
        csi::tests(),
        devices::tests(),
        drivers::tests(),
        files::tests(),
        guest::tests_if_in_guest(),
        images::tests(),
        launcher::tests(),
        modules::tests(),
        networks::tests(),
        privileges::tests(),
        rootfs::tests(),
        tasks::tests(),
        volumes::tests(),
    ]
    .concat()
}

/// The root cgroup of one test, which must be empty when the test ends.
struct Cgroups(String);

impl Cgroups {
    fn new() -> Self {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        Self(format!("mesos_test_{}_{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed)))
    }

    /// Returns its directory in each hierarchy.
    fn directories(&self) -> Vec<PathBuf> {
        let hierarchies = fs::read_dir("/sys/fs/cgroup").unwrap();
        let directories = hierarchies.map(|entry| entry.unwrap().path().join(&self.0));
        directories.filter(|path| path.is_dir()).collect()
    }
}

impl Drop for Cgroups {
    fn drop(&mut self) {
        let left: Vec<_> =
            self.directories().into_iter().filter(|path| fs::remove_dir(path).is_err()).collect();
        if !std::thread::panicking() {
            assert!(left.is_empty(), "cgroups were left behind in {left:?}");
        }
    }
}

/// Runs a test with these isolators and the Linux launcher. Skipped without root.
pub(crate) fn isolated<T: Future<Output = Fixture>>(isolation: &str, test: impl FnOnce(Fixture) -> T) {
    isolated_with(IsolationOptions { isolation: isolation.into(), ..IsolationOptions::default() }, test);
}

fn isolated_with<T: Future<Output = Fixture>>(options: IsolationOptions, test: impl FnOnce(Fixture) -> T) {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("container isolation requires root");
    }
    let cgroups = Cgroups::new();
    let options =
        IsolationOptions { cgroups_root: (&cgroups.0).into(), launcher: Some("linux".into()), ..options };
    run_with(Isolation::new(options).unwrap(), test);
}

/// Removes the processes, cgroups and runtime directory of a running container, as a reboot does.
async fn lose_in_reboot(f: &Fixture, id: &ContainerId) {
    let pid = |name| fs::read_to_string(f.runtime(id).join(name)).unwrap().trim().parse::<i32>().unwrap();
    let (helper, command) = (pid("pid"), pid("command_pid"));
    let cgroups = fs::read_to_string(format!("/proc/{command}/cgroup")).unwrap();
    for pid in [helper, command] {
        let _ = kill(Pid::from_raw(pid), Signal::SIGKILL);
    }
    for line in cgroups.lines().filter(|line| line.contains("mesos_test_")) {
        let (controller, path) = line.split_once(':').and_then(|(_, rest)| rest.split_once(':')).unwrap();
        let path = PathBuf::from(format!("/sys/fs/cgroup/{controller}{path}"));
        until(|| fs::remove_dir(&path).is_ok()).await;
    }
    until(|| fs::remove_dir_all(f.runtime(id)).is_ok()).await;
}

fn resource(name: &str, value: f64) -> Resource {
    Resource { name: name.into(), scalar: Some(value::Scalar { value }), ..Default::default() }
}

fn container(change: impl FnOnce(&mut ContainerInfo)) -> Option<ContainerInfo> {
    let mut container = ContainerInfo { r#type: container_info::Type::Mesos as i32, ..Default::default() };
    change(&mut container);
    Some(container)
}
